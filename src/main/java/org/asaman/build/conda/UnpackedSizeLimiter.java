package org.asaman.build.conda;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LongSummaryStatistics;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.pins.CondaPackage;

/// Limits the unpacked size of a toolchain's conda packages, both per package and in total.
final class UnpackedSizeLimiter {
  private static final long MAX_PACKAGE_BYTES = 2L << 30;
  private static final long MAX_TOOLCHAIN_BYTES = 8L << 30;
  private static final int MAX_PACKAGE_FILES = 100_000;

  private final AtomicLong completedBytes = new AtomicLong();

  /// Adds the size of a fully unpacked package to the total. Throws if a limit is exceeded.
  void add(CondaPackage pkg, Path folder) {
    completedBytes.addAndGet(check(pkg, folder));
  }

  /// Returns how many bytes of a package have been unpacked so far. Throws if the package, or all
  /// packages together, are too large.
  long check(CondaPackage pkg, Path folder) {
    LongSummaryStatistics fileSizes = new LongSummaryStatistics();
    // Sum the file sizes inside the predicate of `Files.find`, which receives each file's
    // attributes without a second `stat` call. The predicate matches, and so ends the walk, once
    // there are too many files.
    try (Stream<Path> surplusFiles =
        Files.find(
            folder,
            Integer.MAX_VALUE,
            (_, attributes) -> {
              fileSizes.accept(attributes.isSymbolicLink() ? 0 : attributes.size());
              return fileSizes.getCount() > MAX_PACKAGE_FILES;
            })) {
      var _ = surplusFiles.findFirst();
    } catch (IOException | UncheckedIOException _) {
      return 0; // the folder does not exist yet, or a file was just replaced
    }
    if (fileSizes.getCount() > MAX_PACKAGE_FILES
        || fileSizes.getSum() > MAX_PACKAGE_BYTES
        || completedBytes.get() + fileSizes.getSum() > MAX_TOOLCHAIN_BYTES) {
      throw AsamanException.badFile(
          pkg.fileName(),
          Message.of("the conda package is too large to unpack")
              .withCause(
                  "the limits are %d GiB and %d files per package, and %d GiB in total"
                      .formatted(
                          MAX_PACKAGE_BYTES >> 30, MAX_PACKAGE_FILES, MAX_TOOLCHAIN_BYTES >> 30))
              .withDetail("it provides a compiler or library for building your dependencies")
              .withHints(
                  Hint.of("check who added this package to the build lock"),
                  Hint.of("if you added it, choose fewer or smaller native libraries")));
    }
    return fileSizes.getSum();
  }
}
