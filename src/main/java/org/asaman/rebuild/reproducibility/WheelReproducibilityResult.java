package org.asaman.rebuild.reproducibility;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.asaman.build.steps.scheduler.PackageBuildOutcome;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.problem.Problem;

/// The result of checking whether one wheel is reproducible.
///
/// @param filename the wheel's file name, or an empty string if the build failed
/// @param sha256 the wheel's hash, or an empty string if the build failed
/// @param causes the reasons why the wheel is not reproducible, or an empty list
/// @param causesWithoutAsaman the reasons why the wheel would not be reproducible with an ordinary
///   build frontend such as pip, if that was checked
/// @param notes build warnings and explanations of skipped checks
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
  /// Creates the result for a package whose build failed. If the failure was a bug in asaman,
  /// rethrows the original exception instead.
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

  /// The conditions and outcome of one rebuild, as shown in reports.
  ///
  /// @param variation a description of the changed conditions, such as `clock=+400d, jobs=1`
  /// @param sha256 the hex SHA-256 of the rebuilt wheel, or an empty string if the build failed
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

  /// Returns true if two or more rebuilds are identical to each other but differ from the wheel
  /// being checked.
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
