package org.asaman.engine.index;

import org.asaman.engine.index.http.HttpResponse;
import org.asaman.engine.index.http.ResponseBodyStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.io.IOUtils;
import org.asaman.formats.archive.ZipArchive;

/// Reads the names in a ZIP archive. If the server allows it, only the end of the archive is
/// fetched.
///
/// @param copy gets what was fetched, at its place in the archive
/// @param tail how many bytes to ask for
record RemoteZipListing(DistributionFile file, Path copy, long tail)
    implements IndexTransport.Exchange<Boolean> {
  private static final long MOST_BYTES = 256L << 20;
  private static final Pattern RANGE = Pattern.compile("bytes (\\d{1,10})-.*");

  /// Empty if the archive is missing, damaged or too large.
  static Optional<List<String>> names(DistributionFile file, IndexTransport transport, Path copy) {
    for (long tail = 64 << 10; tail < MOST_BYTES; tail *= 16) {
      boolean more = transport.get(file.url(), new RemoteZipListing(file, copy, tail));
      Optional<List<String>> names = ZipArchive.listFileNames(copy);
      if (names.isPresent() || !more) {
        return names;
      }
    }
    return Optional.empty();
  }

  @Override
  public Map<String, String> requestHeaders() {
    // Some servers refuse a range that counts from the end.
    String range =
        file.size().isPresent() ? Math.max(0, file.size().getAsLong() - tail) + "-" : "-" + tail;
    return Map.of("Accept-Encoding", "identity", "Range", "bytes=" + range);
  }

  @Override
  public ResponseBodyStream.TimeLimit pace() {
    return ResponseBodyStream.TimeLimit.FILE_DOWNLOAD;
  }

  @Override
  public boolean takes(int status) {
    return status == 400 || status == 501;
  }

  /// Returns whether the archive has more than what came.
  @Override
  public Boolean read(HttpResponse answer) throws IOException {
    Matcher range = RANGE.matcher(answer.header("Content-Range").orElse(""));
    long start = answer.status() == 206 && range.matches() ? Long.parseLong(range.group(1)) : 0;
    Files.deleteIfExists(copy);
    if (answer.status() == 206 || (answer.status() == 200 && file.size().orElse(0) <= MOST_BYTES)) {
      try (FileChannel out =
          FileChannel.open(
              copy,
              StandardOpenOption.CREATE_NEW,
              StandardOpenOption.WRITE,
              StandardOpenOption.SPARSE)) {
        IOUtils.copyLarge(
            answer.body(), Channels.newOutputStream(out.position(start)), 0, MOST_BYTES);
      }
    }
    return start > 0;
  }
}
