package org.asaman.proof.input;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.result.recipe.RebuildRecipe;

/// A wheel to verify, such as a wheel on a package index or a local file.
public sealed interface WheelToVerify {

  Release release();

  /// A wheel that is published on a package index.
  ///
  /// @param source the SHA-256 of the release's sdist, if there is one
  /// @param earlierSdist the last version that had an sdist, shown to the user if this release has
  ///   none
  /// @param lockedTime the upload time from the lock file, as a fallback if the index reports none
  record Published(
      String filename,
      String sha256,
      Optional<String> source,
      Optional<String> earlierSdist,
      Optional<Instant> lockedTime)
      implements WheelToVerify {
    public Published(String filename, String sha256, Optional<String> source) {
      this(filename, sha256, source, Optional.empty(), Optional.empty());
    }

    public WheelName name() {
      return WheelName.parse(filename);
    }

    @Override
    public Release release() {
      return name().release();
    }
  }

  /// A local wheel file.
  ///
  /// @param unpublishedSdist the local sdist to compare the wheel with, if the release is not on
  ///   the index yet
  record OnDisk(Path path, WheelName name, Optional<DistributionFile> unpublishedSdist)
      implements WheelToVerify {
    public OnDisk(Path path, WheelName name) {
      this(path, name, Optional.empty());
    }

    public Digest digest() {
      return ExceptionTranslator.read(path, () -> Digest.ofFile(path));
    }

    public static OnDisk of(Path path) {
      return ExceptionTranslator.parse(
          () -> new OnDisk(path, WheelName.of(path)),
          reason ->
              AsamanException.badFile(
                  path,
                  Message.of("invalid wheel file name")
                      .withCause(reason)
                      .withHints(Hint.of("check the path, or give the wheel its original name"))));
    }

    @Override
    public Release release() {
      return name.release();
    }
  }

  /// A wheel to rebuild with the exact settings saved in a `.recipe.json` file.
  ///
  /// @param file the path of that file, used in messages
  record ByRecipe(Path file, RebuildRecipe recipe) implements WheelToVerify {
    @Override
    public Release release() {
      return new Release(ProjectName.of(recipe.name()), Version.parse(recipe.version()));
    }
  }
}
