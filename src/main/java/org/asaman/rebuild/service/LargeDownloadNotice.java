package org.asaman.rebuild.service;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.WheelToVerify;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.index.DistributionFile;

/// Creates a notice for the user when verification is about to download at least 100 MB or 200
/// files.
final class LargeDownloadNotice {
  private static final long BYTES_PER_MEGABYTE = 1_000_000;
  private static final long NOTICE_THRESHOLD_BYTES = 100 * BYTES_PER_MEGABYTE;
  private static final int NOTICE_THRESHOLD_FILES = 200;

  private LargeDownloadNotice() {}

  static Optional<ProgressEvent> forWheels(
      List<List<WheelToVerify>> wheelsByRelease, PublishedDistributionFetcher fetcher)
      throws InterruptedException {
    List<List<DistributionFile>> files =
        ParallelTasks.mapIo(
            wheelsByRelease,
            wheels ->
                wheels.stream()
                    .flatMap(wheel -> listRequiredDownloads(wheel, fetcher))
                    .distinct()
                    .toList());
    return forFileSizes(
        files.stream()
            .flatMap(List::stream)
            .filter(file -> file.sha256().flatMap(fetcher.store()::findBySha256).isEmpty())
            .map(DistributionFile::size)
            .toList());
  }

  static Optional<ProgressEvent> forFileSizes(List<OptionalLong> sizes) {
    long totalBytes = sizes.stream().mapToLong(size -> size.orElse(0)).sum();
    long unknownSizeCount = sizes.stream().filter(OptionalLong::isEmpty).count();
    if (totalBytes < NOTICE_THRESHOLD_BYTES && sizes.size() < NOTICE_THRESHOLD_FILES) {
      return Optional.empty();
    }
    String sizeDescription =
        unknownSizeCount == sizes.size()
            ? "total size unknown"
            : (unknownSizeCount > 0 ? "at least " : "") + totalBytes / BYTES_PER_MEGABYTE + " MB";
    return Optional.of(
        new ProgressEvent.Note(
            "files to download: " + sizes.size() + " (" + sizeDescription + ")"));
  }

  private static Stream<DistributionFile> listRequiredDownloads(
      WheelToVerify wheel, PublishedDistributionFetcher fetcher) {
    try {
      PublishedDistributionFetcher.WheelAndSdist files = fetcher.findWheelAndSdist(wheel);
      return Stream.concat(
          Stream.of(files.sdist()),
          files.wheel().filter(_ -> wheel instanceof WheelToVerify.Published).stream());
    } catch (AsamanException _) {
      return Stream.empty(); // The error is reported later, when the wheel is verified.
    }
  }
}
