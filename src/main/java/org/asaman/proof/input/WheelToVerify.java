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

/// A wheel to verify: a wheel on an index, a local file, or a wheel named in a file of saved
/// rebuild settings.
public sealed interface WheelToVerify {

  Release release();

  /// A wheel that is published on a package index.
  ///
  /// @param source the SHA-256 of the sdist that the wheel must be built from; empty if the release
  ///   has no sdist
  /// @param earlierSdist if the release has no sdist, the newest earlier version that has one
  /// @param lockedTime the upload time from the lock file; present only if the index reports none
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

  /// A local wheel file, which may differ from the published wheel of the same name.
  ///
  /// @param unpublishedSdist the sdist in the same directory; present only if the release is not
  ///   published yet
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
