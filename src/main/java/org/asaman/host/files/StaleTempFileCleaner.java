package org.asaman.host.files;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.asaman.formats.problem.ExceptionTranslator;

/// Removes the `.asaman-UUID` temporary files that a killed process left behind.
///
/// The cleaner is safe to use in a folder that an attacker can write to:
/// - It never opens a file, so a named pipe cannot make it hang.
/// - Even if a symlink leads it to another folder, it deletes only files named `.asaman-UUID`.
public final class StaleTempFileCleaner {
  /// A temporary file that has not changed for this long is considered abandoned.
  private static final Duration STALE_AFTER = Duration.ofSeconds(2);

  private StaleTempFileCleaner() {}

  /// Removes abandoned temporary files from a folder. Another process may still be writing a very
  /// recent file, so such a file is removed only if it stays unchanged for two more seconds.
  ///
  /// @return true if the folder had any temporary files
  public static boolean removeAll(Path folder) throws InterruptedException {
    if (!hasTempFiles(folder)) {
      return false;
    }
    Instant start = Instant.now();
    ExceptionTranslator.runQuietly(() -> removeOlderThan(folder, start.minus(STALE_AFTER)));
    if (hasTempFiles(folder)) {
      Thread.sleep(STALE_AFTER);
      ExceptionTranslator.runQuietly(() -> removeOlderThan(folder, start));
    }
    return true;
  }

  public static void removeOlderThan(Path folder, Instant cutoff) throws IOException {
    try (DirectoryStream<Path> entries =
        Files.newDirectoryStream(folder, AtomicFile::isTemporary)) {
      for (Path entry : entries) {
        // Ignore errors: the temporary file may be gone already, or may belong to another user.
        ExceptionTranslator.runQuietly(() -> removeIfOlder(entry, cutoff));
      }
    }
  }

  private static void removeIfOlder(Path entry, Instant cutoff) throws IOException {
    if (Files.getLastModifiedTime(entry, NOFOLLOW_LINKS).toInstant().isBefore(cutoff)) {
      if (Files.isDirectory(entry, NOFOLLOW_LINKS)) {
        removeOlderThan(entry, cutoff);
      }
      Files.deleteIfExists(entry);
    }
  }

  private static boolean hasTempFiles(Path folder) {
    try (DirectoryStream<Path> entries =
        Files.newDirectoryStream(folder, AtomicFile::isTemporary)) {
      return entries.iterator().hasNext();
    } catch (IOException _) {
      return false;
    }
  }
}
