package org.asaman.engine.run;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Release;

/// How one package of a run ended.
public sealed interface Outcome {

  /// The package, such as `six 1.16.0`.
  String subject();

  Duration time();

  /// The wheel is in the output folder; `cached` if nothing had to be built for it.
  ///
  /// @param lacks the files that only the published wheel has; absent if none was compared
  record Wheel(
      String name,
      String version,
      Path file,
      Digest digest,
      Digest record,
      boolean cached,
      Duration time,
      Optional<List<String>> lacks)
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
  record Failed(String subject, Problem problem, Duration time) implements Outcome {}
}
