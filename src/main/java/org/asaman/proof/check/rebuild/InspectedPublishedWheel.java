package org.asaman.proof.check.rebuild;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.wheel.ValidatedWheel;
import org.asaman.formats.wheel.WheelName;

/// A wheel that what is made is held against.
///
/// @param file the wheel under its own name
/// @param refusal in what it does not agree with itself, such as RECORD with what is there
record InspectedPublishedWheel(
    WheelName name,
    Path file,
    Digest digest,
    WheelArchiveProperties facts,
    Optional<Problem> refusal) {

  /// @param folder is made, and holds the file
  static InspectedPublishedWheel of(
      Digest digest, WheelName name, Path folder, DiskCacheStore store) {
    try {
      Path file = Files.createDirectory(folder).resolve(name.fileName());
      store.materialize(digest, file);
      return new InspectedPublishedWheel(
          name, file, digest, WheelArchiveProperties.of(file), refusal(file, name));
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot be used", e);
    } catch (AsamanException e) {
      throw new AsamanException(named(e.problem(), name), e);
    }
  }

  private static Optional<Problem> refusal(Path file, WheelName name) {
    try (ValidatedWheel _ = ValidatedWheel.open(file, ArchiveLimits.DEFAULT)) {
      return Optional.empty();
    } catch (AsamanException e) {
      return Optional.of(named(e.problem(), name));
    }
  }

  /// The problem of a wheel under its own name, not that of a file of the store.
  private static Problem named(Problem problem, WheelName name) {
    return switch (problem) {
      case Problem.BadArchive(String _, String member, String what) ->
          new Problem.BadWheel(name.fileName(), member, what);
      case Problem.BadWheel(String _, String member, String what) ->
          new Problem.BadWheel(name.fileName(), member, what);
      default -> problem;
    };
  }
}
