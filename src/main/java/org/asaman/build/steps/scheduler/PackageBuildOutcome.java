package org.asaman.build.steps.scheduler;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.build.steps.loadtest.WheelLoadResult;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// The result of building or downloading one package.
public sealed interface PackageBuildOutcome {

  /// Returns the text that identifies the package in messages, such as `numpy 2.0.0`.
  String subject();

  /// Returns the package's name. A failed requirement may have none.
  Optional<ProjectName> project();

  Duration time();

  /// A built wheel in the output folder.
  ///
  /// @param record the digest of the wheel's `.build.json` file
  /// @param cached true if the wheel was reused without a build
  record Wheel(
      String name,
      String version,
      Path file,
      Digest digest,
      Digest record,
      boolean cached,
      Duration time,
      WheelCheckResults checks)
      implements PackageBuildOutcome {
    /// Creates the outcome for a new wheel on which no checks, such as the import test, have run.
    /// The build duration is set to zero.
    public static Wheel unchecked(
        String name, String version, Path file, Digest digest, Digest record) {
      return new Wheel(
          name,
          version,
          file,
          digest,
          record,
          /* cached= */ false,
          Duration.ZERO,
          WheelCheckResults.NONE);
    }

    /// Returns a copy that is marked as cached, for a later request that reuses this wheel.
    public Wheel asReused() {
      return new Wheel(
          name, version, file, digest, record, /* cached= */ true, Duration.ZERO, checks);
    }

    @Override
    public String subject() {
      return name + " " + version;
    }

    @Override
    public Optional<ProjectName> project() {
      return Optional.of(ProjectName.of(name));
    }
  }

  /// A published wheel that was downloaded to the output folder because of `only-binary`.
  record Published(Release release, Path file, Digest digest, Duration time)
      implements PackageBuildOutcome {
    @Override
    public String subject() {
      return release.displayName();
    }

    @Override
    public Optional<ProjectName> project() {
      return Optional.of(release.name());
    }
  }

  /// Returns the wheel's path in the output folder, or empty if the package failed.
  default Optional<Path> outputFile() {
    return switch (this) {
      case Wheel wheel -> Optional.of(wheel.file());
      case Published wheel -> Optional.of(wheel.file());
      case Failed _ -> Optional.empty();
    };
  }

  /// Returns the failed outcomes. If one was caused by a bug in asaman, rethrows its exception
  /// instead.
  static List<Failed> failures(List<PackageBuildOutcome> outcomes) {
    List<Failed> failures = new ArrayList<>();
    for (PackageBuildOutcome outcome : outcomes) {
      if (outcome instanceof Failed failed) {
        if (failed.problem().rootCause() instanceof Problem.Bug bug) {
          throw bug.cause();
        }
        failures.add(failed);
      }
    }
    return failures;
  }

  /// Throws one error with the problems of all failed outcomes, if there are any.
  static void throwIfAnyFailed(List<PackageBuildOutcome> outcomes) {
    AsamanException.throwIfAny(failures(outcomes).stream().map(Failed::problem).toList());
  }

  static List<Wheel> builtWheels(List<PackageBuildOutcome> outcomes) {
    return outcomes.stream().filter(Wheel.class::isInstance).map(Wheel.class::cast).toList();
  }

  /// A package that could not be downloaded or built, or whose wheel was rejected.
  ///
  /// @param project the package name; empty if unknown, for example if the requirement is just a
  ///   URL or path
  /// @param load the result of the import test, if that test caused the failure
  record Failed(
      String subject,
      Optional<ProjectName> project,
      Problem problem,
      Duration time,
      Optional<WheelLoadResult> load)
      implements PackageBuildOutcome {
    public Failed(String subject, Optional<ProjectName> project, Problem problem, Duration time) {
      this(subject, project, problem, time, Optional.empty());
    }

    /// Creates the outcome for a release whose wheel a check has rejected. The duration is zero.
    public static Failed rejected(Release release, Problem problem) {
      return new Failed(release.displayName(), Optional.of(release.name()), problem, Duration.ZERO);
    }
  }
}
