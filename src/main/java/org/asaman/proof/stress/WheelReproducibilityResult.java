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
/// @param naked what it would depend on without the protection that builds have here, if that was
///   asked
/// @param record what the wheel was built from
/// @param notes what could not be varied, and why, and what is odd about the wheel: sentences
public record WheelReproducibilityResult(
    String name,
    String version,
    String filename,
    String sha256,
    List<Rebuild> rebuilds,
    List<NondeterminismFinding> causes,
    Optional<List<NondeterminismFinding>> naked,
    List<String> notes,
    Optional<BuildRecord> record,
    Optional<Problem> problem,
    Duration time) {
  /// The verdict on a package whose build failed. A bug of asaman is thrown instead.
  public static WheelReproducibilityResult of(PackageBuildOutcome.Failed failure) {
    if (failure.problem() instanceof Problem.Bug bug) {
      throw bug.cause();
    }
    String[] subject = failure.subject().split(" ", 2);
    return new WheelReproducibilityResult(
        subject[0],
        subject.length < 2 ? "" : subject[1],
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
  public record Rebuild(String variation, String sha256) {}

  public enum Result {
    REPRODUCIBLE,
    DIFFERENT,
    UNBUILDABLE;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public Result result() {
    return problem.isPresent()
        ? Result.UNBUILDABLE
        : causes.isEmpty() ? Result.REPRODUCIBLE : Result.DIFFERENT;
  }

  public boolean isReproducible() {
    return result() == Result.REPRODUCIBLE;
  }

  public String subject() {
    return name + " " + version;
  }

  public boolean isSdist() {
    return filename.endsWith(".tar.gz");
  }

  /// Whether a given wheel differs from rebuilds that all agree.
  public boolean differsFromEqualRebuilds() {
    return rebuilds.size() > 1
        && record
            .map(built -> built.wheel().sha256())
            .filter(hash ->
                !hash.equals(sha256)
                    && rebuilds.stream().allMatch(one -> one.sha256().equals(hash)))
            .isPresent();
  }
}
