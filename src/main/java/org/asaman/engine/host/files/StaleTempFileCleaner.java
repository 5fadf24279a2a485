package org.asaman.engine.host.files;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.asaman.formats.problem.ExceptionTranslator;

/// Removes the temporary files of [AtomicFile] that a killed run has left.
///
/// It opens no file, which could be another user's or a pipe. It deletes only entries with a
/// temporary name, so a swapped link cannot make it delete anything else.
public final class StaleTempFileCleaner {
  /// A temporary file that has not changed for this long has no writer any more.
  private static final Duration IDLE_TIME = Duration.ofSeconds(2);

  private StaleTempFileCleaner() {}

  /// Removes all leftovers of a folder, and returns whether it had any. It first waits if one is so
  /// recent that another command may still be writing it.
  public static boolean removeAll(Path folder) throws InterruptedException {
    if (!hasAny(folder)) {
      return false;
    }
    Instant start = Instant.now();
    ExceptionTranslator.quietly(() -> removeOlderThan(folder, start.minus(IDLE_TIME)));
    if (hasAny(folder)) {
      Thread.sleep(IDLE_TIME);
      ExceptionTranslator.quietly(() -> removeOlderThan(folder, start));
    }
    return true;
  }

  public static void removeOlderThan(Path folder, Instant cutoff) throws IOException {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder, AtomicFile::isTemporary)) {
      for (Path entry : entries) {
        // This fails if another run was faster, or if the entry belongs to another user.
        ExceptionTranslator.quietly(() -> removeIfOlder(entry, cutoff));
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

  private static boolean hasAny(Path folder) {
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder, AtomicFile::isTemporary)) {
      return entries.iterator().hasNext();
    } catch (IOException _) {
      return false;
    }
  }
}
