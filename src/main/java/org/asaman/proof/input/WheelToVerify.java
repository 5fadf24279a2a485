package org.asaman.proof.input;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.recipe.RebuildRecipe;

/// One wheel to verify.
public sealed interface WheelToVerify {

  Release release();

  /// A wheel of an index.
  ///
  /// @param source the SHA-256 of the source distribution that it must come from; empty if there is
  ///   none
  /// @param earlierSdist without a source, the newest earlier version that had one
  /// @param lockedTime the upload time in the lock, where the index states none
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

  /// A wheel on this machine, which may be the published one or not.
  ///
  /// @param sdist the source distribution beside it, for a release that is not published yet
  record OnDisk(Path path, WheelName name, Optional<DistributionFile> sdist)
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
          reason -> AsamanException.badFile(path, reason));
    }

    @Override
    public Release release() {
      return name.release();
    }
  }

  /// Whatever a recipe says, and nothing else.
  ///
  /// @param file of the recipe, for messages
  record ByRecipe(Path file, RebuildRecipe recipe) implements WheelToVerify {
    @Override
    public Release release() {
      return new Release(ProjectName.of(recipe.name()), Version.parse(recipe.version()));
    }
  }
}
