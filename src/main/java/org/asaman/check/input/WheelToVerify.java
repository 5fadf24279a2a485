package org.asaman.check.input;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.asaman.check.result.LocalSdist;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.snapshot.FileDigests;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.DistributionFile;

/// A wheel to verify, such as a wheel on a package index or a local file.
public sealed interface WheelToVerify {

  Release release();

  /// Returns the local sdist that this wheel is compared with instead of a published one.
  default Optional<LocalSdist> localSdist() {
    return Optional.empty();
  }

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
  /// @param sdist the sdist to compare the wheel with, in place of the one on the index
  /// @param localSdist describes `sdist` for reports, unless a lock vouches for it, as in a bundle
  record OnDisk(
      Path path, WheelName name, Optional<DistributionFile> sdist, Optional<LocalSdist> localSdist)
      implements WheelToVerify {
    public OnDisk(Path path, WheelName name) {
      this(path, name, Optional.empty(), Optional.empty());
    }

    public Digest digest() {
      return ExceptionTranslator.read(path, () -> FileDigests.of(path));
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
