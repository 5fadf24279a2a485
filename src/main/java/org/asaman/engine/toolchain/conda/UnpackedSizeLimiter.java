package org.asaman.engine.toolchain.conda;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LongSummaryStatistics;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;

/// Limits what the packages of one toolchain unpack to.
final class UnpackedSizeLimiter {
  private static final long MOST_OF_ONE = 2L << 30;
  private static final long MOST_OF_ALL = 8L << 30;
  private static final int MOST_FILES = 100_000;

  private final AtomicLong finished = new AtomicLong();

  /// Counts a package that is unpacked completely.
  void add(CondaPackage one, Path folder) {
    finished.addAndGet(check(one, folder));
  }

  /// The bytes in the folder of a package, which may still grow.
  long check(CondaPackage one, Path folder) {
    LongSummaryStatistics files;
    try (Stream<Path> all = Files.walk(folder)) {
      files =
          all.limit(MOST_FILES + 1)
              .mapToLong(file -> Files.isSymbolicLink(file) ? 0 : file.toFile().length())
              .summaryStatistics();
    } catch (IOException | UncheckedIOException _) {
      return 0; // it is not there yet, or a file was just replaced
    }
    if (files.getCount() > MOST_FILES
        || files.getSum() > MOST_OF_ONE
        || finished.get() + files.getSum() > MOST_OF_ALL) {
      throw AsamanException.badFile(
          one.fileName(),
          "unpacks to too much: a package may have %d GiB in %d files, and a toolchain %d GiB"
              .formatted(MOST_OF_ONE >> 30, MOST_FILES, MOST_OF_ALL >> 30),
          "pin other packages");
    }
    return files.getSum();
  }
}
