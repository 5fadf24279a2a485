package org.asaman.check.result.policy;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.RebuildCheckResult;

/// An entry that the user can remove from the `allow` setting, because the verification failure it
/// waives no longer occurs.
public record ObsoleteAllowlistEntry(
    VerificationConfig.AllowEntry allowEntry, ObsoleteReason reason) {
  /// The reason why an entry in the `allow` setting is no longer needed.
  public enum ObsoleteReason {
    OTHER_RESULT,
    OTHER_VERSION,
    REMOVED
  }

  /// Returns the entries of the `allow` setting that are no longer needed for verification to pass.
  ///
  /// @param inputFiles the lock and requirements files that were verified
  public static List<ObsoleteAllowlistEntry> findAll(
      VerificationConfig config, VerificationRunResult run, List<Path> inputFiles) {
    // An unused entry is not necessarily obsolete, because a run may skip the wheel or use a
    // different check.
    List<VerificationConfig.AllowEntry> usedEntries = run.usedAllowEntries();
    return config.allow().stream()
        .filter(allowEntry -> !usedEntries.contains(allowEntry))
        .flatMap(allowEntry -> checkUnusedEntry(allowEntry, run, inputFiles).stream())
        .toList();
  }

  static Optional<ObsoleteAllowlistEntry> checkUnusedEntry(
      VerificationConfig.AllowEntry unusedEntry, VerificationRunResult run, List<Path> inputFiles) {
    List<WheelVerificationResult> packageWheels =
        run.results().stream()
            .filter(wheel -> wheel.artifact().normalizedName().equals(unusedEntry.name().value()))
            .toList();
    List<WheelVerificationResult> releaseWheels =
        packageWheels.stream()
            .filter(wheel ->
                wheel
                    .artifact()
                    .release()
                    .map(release -> matchesRelease(unusedEntry, release))
                    .orElse(true))
            .toList();
    boolean mayCoverSkippedItem =
        run.coverage().skippedItems().stream()
            .anyMatch(skippedItem -> mayCover(unusedEntry, skippedItem));
    if (!releaseWheels.isEmpty()) {
      List<WheelVerificationResult> coveredWheels =
          releaseWheels.stream()
              .filter(
                  wheel -> unusedEntry.sha256().map(wheel.artifact().sha256()::equals).orElse(true))
              .toList();
      boolean allWheelsChecked =
          !coveredWheels.isEmpty() && (unusedEntry.sha256().isPresent() || !mayCoverSkippedItem);
      return allWheelsChecked
              && coveredWheels.stream().allMatch(wheel -> noLongerNeedsEntry(wheel, unusedEntry))
          ? Optional.of(new ObsoleteAllowlistEntry(unusedEntry, ObsoleteReason.OTHER_RESULT))
          : Optional.empty();
    }
    if (mayCoverSkippedItem || inputFiles.isEmpty()) {
      return Optional.empty();
    }
    if (!packageWheels.isEmpty()) {
      return Optional.of(new ObsoleteAllowlistEntry(unusedEntry, ObsoleteReason.OTHER_VERSION));
    }
    // Only a lock file proves that the package was removed. With requirements files, another file
    // that shares these settings may still list the package.
    return inputFiles.stream().anyMatch(file -> PackageManager.ofLockName(file).isPresent())
        ? Optional.of(new ObsoleteAllowlistEntry(unusedEntry, ObsoleteReason.REMOVED))
        : Optional.empty();
  }

  private static boolean matchesRelease(VerificationConfig.AllowEntry allowEntry, Release release) {
    return release.name().equals(allowEntry.name())
        && allowEntry.version().map(release.version()::equals).orElse(true);
  }

  private static boolean mayCover(
      VerificationConfig.AllowEntry allowEntry, VerificationScope.SkippedItem skippedItem) {
    try {
      return matchesRelease(allowEntry, WheelName.parse(skippedItem.name()).release());
    } catch (IllegalArgumentException _) {
      return ProjectName.normalize(skippedItem.name().replaceFirst("[^\\w.-].*", ""))
          .equals(allowEntry.name().value());
    }
  }

  /// Returns true if the wheel was checked and no longer has the failure that `allowEntry`
  /// tolerates.
  private static boolean noLongerNeedsEntry(
      WheelVerificationResult wheel, VerificationConfig.AllowEntry allowEntry) {
    // Minor findings fail under `--strict`, so the allow entry may still be needed.
    if (!wheel.minorFindings().isEmpty()) {
      return false;
    }
    boolean quickCheckFailed =
        wheel.quickCheck().filter(quickCheck -> !quickCheck.isExplainedBySdist()).isPresent();
    // A successful rebuild alone does not make the entry obsolete, because `--quick` runs may still
    // need the entry.
    return switch (allowEntry.result()) {
      case REPOSITORY_DIFFERS, REPOSITORY_UNKNOWN, GENERATED ->
          wheel.wheelComparison() instanceof QuickVerificationResult
              && wheel.repositoryCheck().filter(GitRepositoryCheckResult::isVerified).isPresent();
      case UNEXPLAINED -> wheel.quickCheck().isPresent() && !quickCheckFailed;
      case TRACED -> false;
      default ->
          !(allowEntry.result() == VerificationResultLabel.DIFFERS && quickCheckFailed)
              && !wheel.isAltered()
              && wheel.wheelComparison() instanceof RebuildCheckResult rebuild
              && rebuild.label() != allowEntry.result();
    };
  }
}
