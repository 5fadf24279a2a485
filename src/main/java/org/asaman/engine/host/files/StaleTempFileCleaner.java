package org.asaman.engine.host.files;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.asaman.formats.problem.ExceptionTranslator;

/// Removes the temporary files of [AtomicFile] that a killed run left behind.
///
/// Files are never opened, because one could belong to another user or be a pipe. Only entries with
/// a temporary name are deleted, so a swapped-in symlink cannot cause other files to be deleted.
public final class StaleTempFileCleaner {
  /// A temporary file that has not changed for this long is considered abandoned.
  private static final Duration STALE_AFTER = Duration.ofSeconds(2);

  private StaleTempFileCleaner() {}

  /// Removes the stale temporary files in a folder, and returns true if it had any temporary files.
  /// Waits first if one is so recent that another command may still be writing it.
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
        // The removal fails if another run has already removed the entry, or if another user owns
        // it.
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
