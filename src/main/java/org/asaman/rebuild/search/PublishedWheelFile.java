package org.asaman.rebuild.search;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.cache.DiskCacheStore;

/// A published wheel on disk, ready to be compared with rebuilt wheels.
///
/// @param validationProblem an inconsistency within the wheel, such as a `RECORD` that does not
///   match the files
record PublishedWheelFile(
    WheelName name,
    Path file,
    Digest digest,
    WheelArchiveProperties properties,
    Optional<Problem> validationProblem) {

  /// Copies a wheel from the cache into the new directory `directory`, and reads details such as
  /// its file hashes and timestamps.
  static PublishedWheelFile copyFromCache(
      Digest digest, WheelName name, Path directory, DiskCacheStore cache) {
    try {
      Path file = Files.createDirectory(directory).resolve(name.fileName());
      cache.materialize(digest, file);
      return new PublishedWheelFile(
          name, file, digest, WheelArchiveProperties.read(file), findValidationProblem(file, name));
    } catch (IOException e) {
      throw AsamanException.badFile(
          directory, "failed to copy the wheel into the cache", e, BuildHints.CHECK_CACHE);
    } catch (AsamanException e) {
      throw new AsamanException(withWheelName(e.problem(), name), e);
    }
  }

  WheelFileTree open() {
    return new WheelFileTree(name.fileName(), file);
  }

  private static Optional<Problem> findValidationProblem(Path file, WheelName name) {
    try (ValidatedWheel _ = ValidatedWheel.open(file, ArchiveLimits.DEFAULT)) {
      return Optional.empty();
    } catch (AsamanException e) {
      return Optional.of(withWheelName(e.problem(), name));
    }
  }

  /// Rewrites a problem so that its message shows the wheel's file name instead of a cache path.
  private static Problem withWheelName(Problem problem, WheelName name) {
    return switch (problem) {
      case Problem.BadArchive(String _, String member, String message, _) ->
          new Problem.BadWheel(name.fileName(), member, message);
      case Problem.BadWheel(String _, String member, String message, _) ->
          new Problem.BadWheel(name.fileName(), member, message);
      default -> problem;
    };
  }
}
