package org.asaman.proof.stress;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.asaman.engine.build.scheduler.PackageBuildOutcome;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.Problem;

/// What the rebuilds of one wheel came to.
///
/// `filename` and `sha256` are those of the wheel that the rebuilds are held against, empty if it
/// could not be built.
///
/// @param rebuilds those that decide the verdict
/// @param causes what the wheel depends on and must not; empty if it is reproducible
/// @param causesWithoutAsaman what it would depend on without the protection that builds have here,
///   if that was asked
/// @param buildRecord what the wheel was built from
/// @param notes what could not be varied, and why, and what is odd about the wheel: sentences
public record WheelReproducibilityResult(
    String name,
    String version,
    String filename,
    String sha256,
    List<RebuildSummary> rebuilds,
    List<NondeterminismFinding> causes,
    Optional<List<NondeterminismFinding>> causesWithoutAsaman,
    List<String> notes,
    Optional<BuildRecord> buildRecord,
    Optional<Problem> problem,
    Duration duration) {
  /// The verdict on a package whose build failed. A bug of asaman is thrown instead.
  public static WheelReproducibilityResult fromBuildFailure(PackageBuildOutcome.Failed failure) {
    if (failure.problem() instanceof Problem.Bug bug) {
      throw bug.cause();
    }
    String[] nameAndVersion = failure.subject().split(" ", 2);
    return new WheelReproducibilityResult(
        nameAndVersion[0],
        nameAndVersion.length < 2 ? "" : nameAndVersion[1],
        "",
        "",
        List.of(),
        List.of(),
        Optional.empty(),
        List.of(),
        Optional.empty(),
        Optional.of(failure.problem()),
        failure.time());
  }

  /// One rebuild and what came out of it.
  ///
  /// @param variation what was varied, such as `clock=+400d, jobs=1`, or `nothing`
  /// @param sha256 of the wheel, 64 hexadecimal digits; empty if there was none
  public record RebuildSummary(String variation, String sha256) {}

  public enum Verdict {
    REPRODUCIBLE,
    DIFFERENT,
    UNBUILDABLE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public Verdict verdict() {
    return problem.isPresent()
        ? Verdict.UNBUILDABLE
        : causes.isEmpty() ? Verdict.REPRODUCIBLE : Verdict.DIFFERENT;
  }

  public boolean isReproducible() {
    return verdict() == Verdict.REPRODUCIBLE;
  }

  public String displayName() {
    return name + " " + version;
  }

  public boolean isSdist() {
    return filename.endsWith(".tar.gz");
  }

  /// Whether a given wheel differs from rebuilds that all agree.
  public boolean differsFromConsistentRebuilds() {
    return rebuilds.size() > 1
        && buildRecord
            .map(rebuildRecord -> rebuildRecord.wheel().sha256())
            .filter(rebuiltHash ->
                !rebuiltHash.equals(sha256)
                    && rebuilds.stream().allMatch(rebuild -> rebuild.sha256().equals(rebuiltHash)))
            .isPresent();
  }
}
