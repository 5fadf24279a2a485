package org.asaman.proof.policy;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.RebuildCheckResult;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.WheelVerificationResult;

/// An exception in the settings that no longer applies. Being unused is not enough: a run may leave
/// a wheel out, or check it in another way.
public record ObsoleteAllowEntry(VerificationConfig.AllowEntry exception, Why why) {
  /// What shows that the exception is out of date.
  public enum Why {
    OTHER_RESULT,
    OTHER_VERSION,
    REMOVED
  }

  /// Finds them all.
  ///
  /// @param inputs the lock and requirements files of the run
  public static List<ObsoleteAllowEntry> in(
      VerificationConfig config, VerificationRunResult run, List<Path> inputs) {
    List<VerificationConfig.AllowEntry> used = run.exceptions();
    return config.allow().stream()
        .filter(exception -> !used.contains(exception))
        .flatMap(exception -> of(exception, run, inputs).stream())
        .toList();
  }

  static Optional<ObsoleteAllowEntry> of(
      VerificationConfig.AllowEntry unused, VerificationRunResult run, List<Path> inputs) {
    List<WheelVerificationResult> ofPackage =
        run.results().stream()
            .filter(wheel -> wheel.artifact().project().equals(unused.name().value()))
            .toList();
    List<WheelVerificationResult> ofRelease =
        ofPackage.stream()
            .filter(wheel ->
                wheel.artifact().release().map(release -> names(unused, release)).orElse(true))
            .toList();
    boolean leftOut = run.coverage().leftOut().stream().anyMatch(one -> mayCover(unused, one));
    if (!ofRelease.isEmpty()) {
      List<WheelVerificationResult> covered =
          ofRelease.stream()
              .filter(wheel -> unused.sha256().map(wheel.artifact().sha256()::equals).orElse(true))
              .toList();
      boolean allSeen = !covered.isEmpty() && (unused.sha256().isPresent() || !leftOut);
      return allSeen && covered.stream().allMatch(wheel -> contradicts(wheel, unused))
          ? Optional.of(new ObsoleteAllowEntry(unused, Why.OTHER_RESULT))
          : Optional.empty();
    }
    if (leftOut || inputs.isEmpty()) {
      return Optional.empty();
    }
    if (!ofPackage.isEmpty()) {
      return Optional.of(new ObsoleteAllowEntry(unused, Why.OTHER_VERSION));
    }
    // A requirements file may be one of several that share the settings.
    return inputs.stream().anyMatch(file -> PackageManager.ofLockName(file).isPresent())
        ? Optional.of(new ObsoleteAllowEntry(unused, Why.REMOVED))
        : Optional.empty();
  }

  private static boolean names(VerificationConfig.AllowEntry exception, Release release) {
    return release.name().equals(exception.name())
        && exception.version().map(release.version()::equals).orElse(true);
  }

  private static boolean mayCover(
      VerificationConfig.AllowEntry exception, VerificationCoverage.LeftOut leftOut) {
    try {
      return names(exception, WheelName.parse(leftOut.name()).release());
    } catch (IllegalArgumentException _) {
      return ProjectName.normalize(leftOut.name().replaceFirst("[^\\w.-].*", ""))
          .equals(exception.name().value());
    }
  }

  /// Whether the check that the exception is for ran, and gave another result.
  private static boolean contradicts(
      WheelVerificationResult wheel, VerificationConfig.AllowEntry exception) {
    // A strict run still needs the exception.
    if (!wheel.notes().isEmpty()) {
      return false;
    }
    boolean unexplained = wheel.screening().filter(one -> !one.isTraced()).isPresent();
    // A build may explain what a quick run still needs the exception for.
    return switch (exception.result()) {
      case REPOSITORY_DIFFERS, REPOSITORY_UNKNOWN, GENERATED ->
          wheel.outcome() instanceof QuickCheckResult
              && wheel.source().word() == VerificationResultLabel.REPOSITORY_VERIFIED;
      case UNEXPLAINED -> wheel.screening().isPresent() && !unexplained;
      case TRACED -> false;
      default ->
          !(exception.result() == VerificationResultLabel.DIFFERS && unexplained)
              && !wheel.isAltered()
              && wheel.outcome() instanceof RebuildCheckResult rebuild
              && rebuild.word() != exception.result();
    };
  }
}
