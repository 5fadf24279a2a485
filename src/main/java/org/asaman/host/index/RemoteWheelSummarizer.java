package org.asaman.host.index;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.io.IOUtils;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.host.index.http.HttpResponse;

/// Lists the entries of a remote wheel, and reads its metadata. If the server supports range
/// requests, only the end of the archive is downloaded.
///
/// @param sparseCopy a local file that receives the downloaded bytes at their original offset
/// @param tailBytes how many bytes to request from the end of the archive
record RemoteWheelSummarizer(DistributionFile file, Path sparseCopy, long tailBytes)
    implements IndexHttpClient.FileRequest<Boolean> {
  private static final long MAX_DOWNLOAD_BYTES = 256L << 20;
  private static final Pattern CONTENT_RANGE_PATTERN = Pattern.compile("bytes (\\d{1,10})-.*");

  /// Returns the wheel's summary, or empty if the wheel is missing, corrupt or too large. Downloads
  /// ever larger ranges from the end of the wheel, until a range contains the ZIP central directory
  /// and the metadata.
  static Optional<WheelContents> fetchSummary(
      DistributionFile file, IndexHttpClient httpClient, Path sparseCopy) {
    // The requests grow from 64 KiB to 1, 16 and 256 MiB. Skip the last one for a wheel over 256
    // MiB: so large a download is worthwhile only if it yields the whole wheel.
    long maxTailBytes =
        file.size().orElse(0) <= MAX_DOWNLOAD_BYTES ? MAX_DOWNLOAD_BYTES : MAX_DOWNLOAD_BYTES / 16;
    Optional<WheelContents> summary = Optional.empty();
    for (long tailBytes = 64 << 10; tailBytes <= maxTailBytes; tailBytes *= 16) {
      boolean isPartial =
          httpClient.get(file.url(), new RemoteWheelSummarizer(file, sparseCopy, tailBytes));
      Optional<WheelContents> newSummary = WheelContents.read(sparseCopy);
      summary = newSummary.isPresent() ? newSummary : summary;
      if (!isPartial || summary.flatMap(WheelContents::metadata).isPresent()) {
        break;
      }
    }
    return summary;
  }

  @Override
  public Map<String, String> requestHeaders() {
    // Some servers reject suffix ranges (`bytes=-N`), so use an absolute offset if the size is
    // known.
    String range =
        file.size().isPresent()
            ? Math.max(0, file.size().getAsLong() - tailBytes) + "-"
            : "-" + tailBytes;
    return Map.of("Accept-Encoding", "identity", "Range", "bytes=" + range);
  }

  @Override
  public boolean handlesStatus(int status) {
    return status == 400 || status == 501;
  }

  /// Writes the downloaded part of the ZIP archive to a local sparse file, at its original offset.
  /// Returns true if the server sent only the end of the archive.
  @Override
  public Boolean read(HttpResponse response) throws IOException {
    Matcher range = CONTENT_RANGE_PATTERN.matcher(response.header("Content-Range").orElse(""));
    long start = response.status() == 206 && range.matches() ? Long.parseLong(range.group(1)) : 0;
    Files.deleteIfExists(sparseCopy);
    if (response.status() == 206
        || (response.status() == 200 && file.size().orElse(0) <= MAX_DOWNLOAD_BYTES)) {
      try (FileChannel out =
          FileChannel.open(
              sparseCopy,
              StandardOpenOption.CREATE_NEW,
              StandardOpenOption.WRITE,
              StandardOpenOption.SPARSE)) {
        IOUtils.copyLarge(
            response.body(), Channels.newOutputStream(out.position(start)), 0, MAX_DOWNLOAD_BYTES);
      }
    }
    return start > 0;
  }
}
