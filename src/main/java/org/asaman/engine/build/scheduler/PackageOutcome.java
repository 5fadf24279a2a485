package org.asaman.engine.build.scheduler;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.loadtest.LoadTestResult;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// How one package of a run ended.
public sealed interface PackageOutcome {

  /// The package, such as `six 1.16.0`.
  String subject();

  Duration time();

  /// The wheel is in the output folder; `cached` if nothing had to be built for it.
  record Wheel(
      String name,
      String version,
      Path file,
      Digest digest,
      Digest record,
      boolean cached,
      Duration time,
      WheelCheckResults checks)
      implements PackageOutcome {
    /// A newly built wheel for which neither a build time nor checks are recorded.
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

    /// This wheel as the outcome of a later request that reuses it.
    public Wheel asReused() {
      return new Wheel(
          name, version, file, digest, record, /* cached= */ true, Duration.ZERO, checks);
    }

    @Override
    public String subject() {
      return name + " " + version;
    }
  }

  /// The published wheel is in the output folder, because of `only-binary`.
  record Published(Release release, Path file, Digest digest, Duration time) implements PackageOutcome {
    @Override
    public String subject() {
      return release.subject();
    }
  }

  /// Its wheel in the output folder.
  default Optional<Path> placed() {
    return switch (this) {
      case Wheel wheel -> Optional.of(wheel.file());
      case Published wheel -> Optional.of(wheel.file());
      case Failed _ -> Optional.empty();
    };
  }

  /// The failures among them. A bug of asaman is thrown.
  static List<Failed> failures(List<PackageOutcome> all) {
    List<Failed> failures = new ArrayList<>();
    for (PackageOutcome outcome : all) {
      if (outcome instanceof Failed failed) {
        if (failed.problem().innermost() instanceof Problem.Bug bug) {
          throw bug.cause();
        }
        failures.add(failed);
      }
    }
    return failures;
  }

  /// The wheels among them that were built.
  static List<Wheel> wheels(List<PackageOutcome> all) {
    return all.stream().filter(Wheel.class::isInstance).map(Wheel.class::cast).toList();
  }

  /// There is no wheel, and why.
  ///
  /// @param project empty if its input names none
  /// @param load the load test, if that refused the wheel
  record Failed(
      String subject,
      Optional<ProjectName> project,
      Problem problem,
      Duration time,
      Optional<LoadTestResult> load)
      implements PackageOutcome {
    public Failed(String subject, Optional<ProjectName> project, Problem problem, Duration time) {
      this(subject, project, problem, time, Optional.empty());
    }
  }
}
