package org.asaman.engine.run;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.asaman.engine.load.LoadResult;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;

/// How one package of a run ended.
public sealed interface Outcome {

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
      WheelChecks checks)
      implements Outcome {
    @Override
    public String subject() {
      return name + " " + version;
    }
  }

  /// The published wheel is in the output folder, because of `only-binary`.
  record Published(Release release, Path file, Digest digest, Duration time) implements Outcome {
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

  /// There is no wheel, and why.
  ///
  /// @param load the load test, if that refused the wheel
  record Failed(String subject, Problem problem, Duration time, Optional<LoadResult> load)
      implements Outcome {
    public Failed(String subject, Problem problem, Duration time) {
      this(subject, problem, time, Optional.empty());
    }
  }
}
