package org.asaman.proof.verify;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.formats.problem.AsamanException;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.WheelToVerify;

/// Says how much a run will download, if that is much.
final class LargeDownloadNotice {
  private static final long MEGABYTE = 1_000_000;
  private static final long MANY_BYTES = 100 * MEGABYTE;
  private static final int MANY_FILES = 200;

  private LargeDownloadNotice() {}

  static Optional<ProgressEvent> of(
      List<List<WheelToVerify>> releases, PublishedDistributionFetcher hosted)
      throws InterruptedException {
    List<List<DistributionFile>> files =
        ParallelTasks.mapIo(
            releases,
            wheels -> wheels.stream().flatMap(wheel -> files(wheel, hosted)).distinct().toList());
    return of(
        files.stream()
            .flatMap(List::stream)
            .filter(file -> file.sha256().flatMap(hosted.store()::findBySha256).isEmpty())
            .map(DistributionFile::size)
            .toList());
  }

  static Optional<ProgressEvent> of(List<OptionalLong> sizes) {
    long bytes = sizes.stream().mapToLong(size -> size.orElse(0)).sum();
    long unstated = sizes.stream().filter(OptionalLong::isEmpty).count();
    if (bytes < MANY_BYTES && sizes.size() < MANY_FILES) {
      return Optional.empty();
    }
    String size =
        unstated == sizes.size()
            ? "the index states no sizes"
            : (unstated > 0 ? "at least " : "") + bytes / MEGABYTE + " MB";
    return Optional.of(
        new ProgressEvent.Note("files to download: " + sizes.size() + " (" + size + ")"));
  }

  private static Stream<DistributionFile> files(
      WheelToVerify wheel, PublishedDistributionFetcher hosted) {
    try {
      PublishedDistributionFetcher.Files files = hosted.find(wheel);
      return Stream.concat(
          Stream.of(files.sdist()),
          files.wheel().filter(_ -> wheel instanceof WheelToVerify.Published).stream());
    } catch (AsamanException _) {
      return Stream.empty(); // the check reports it
    }
  }
}
