package org.asaman.engine.index;

import org.asaman.engine.index.http.NetworkErrors;
import org.asaman.engine.index.http.HttpResponse;
import org.asaman.engine.index.http.ResponseBodyStream;
import org.asaman.engine.index.http.Urls;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.io.IOUtils;
import org.apache.commons.io.function.IORunnable;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Hash;

/// One file on its way to disk, taken up where it broke off if the server can do that. Closing
/// removes it unless all was right.
public final class ResumableDownload implements IndexTransport.Exchange<Void>, AutoCloseable {
  /// Far more than any index takes; a server that never ends is cut off here.
  static final long MOST_BYTES = 8L << 30;

  /// RFC 9110, section 8.8.3, without what cannot be sent back.
  private static final Pattern STRONG_TAG = Pattern.compile("\"[!#-~]*\"");

  /// Progress is shown in such steps, and not for a smaller file.
  private static final long MEGABYTE = 1_000_000;

  private static final String SHA256 = "sha256";

  private final DistributionFile file;
  private final List<Hash> expected;
  private final Path target;
  private final FileHasher hashes;
  private final ProgressListener listener;
  private OutputStream out = OutputStream.nullOutputStream();

  /// The most bytes of a file whose size the index does not state.
  public long limit = MOST_BYTES;

  private boolean tooLong;
  private int status;
  private long written;
  private long size;
  private Optional<String> strongTag = Optional.empty();
  private Optional<Digest> right = Optional.empty();

  public ResumableDownload(DistributionFile file, List<Hash> expected, Path target, ProgressListener listener) {
    this.listener = listener;
    this.file = file;
    this.expected = expected;
    this.target = target;
    this.hashes =
        new FileHasher(
            Stream.concat(
                    Stream.of(SHA256),
                    Stream.concat(expected.stream(), file.hashes().stream()).map(Hash::algorithm))
                .toList());
  }

  @Override
  public Map<String, String> requestHeaders() {
    Map<String, String> headers = new HashMap<>(Map.of("Accept-Encoding", "identity"));
    if (written > 0 && strongTag.isPresent()) {
      headers.put("Range", "bytes=" + written + "-");
      headers.put("If-Range", strongTag.get());
    }
    return headers;
  }

  @Override
  public ResponseBodyStream.TimeLimit pace() {
    return ResponseBodyStream.TimeLimit.FILE_DOWNLOAD;
  }

  /// It takes no unusual status, and only notes the last one.
  @Override
  public boolean takes(int answered) {
    status = answered;
    return false;
  }

  int status() {
    return status;
  }

  boolean isTooLong() {
    return tooLong;
  }

  @Override
  public Void read(HttpResponse answer) throws IOException {
    if (answer.isNotFound()) {
      throw missing(file, answer.url());
    }
    if (answer.status() != 206 || !goesOn(answer)) {
      startAnew();
      if (answer.status() != 200) {
        throw new IOException("no useful answer to a request for the rest");
      }
    }
    strongTag = answer.header("ETag").filter(tag -> STRONG_TAG.matcher(tag).matches());
    append(answer);
    check();
    return null;
  }

  static AsamanException missing(DistributionFile file, URI url) {
    return AsamanException.notFound(
        file.filename(),
        "at " + Urls.redact(url),
        "the index lists it but does not have it; try again later, or use another --index-url");
  }

  private boolean goesOn(HttpResponse answer) {
    return written > 0
        && answer.header("Content-Range").orElse("").startsWith("bytes " + written + "-")
        && strongTag.equals(answer.header("ETag"));
  }

  private void startAnew() {
    written = 0;
    List<Hash> _ = hashes.finish();
    onDisk(out::close);
    onDisk(
        () -> out = hashes.watch(new BufferedOutputStream(Files.newOutputStream(target), 1 << 16)));
  }

  private void append(HttpResponse answer) throws IOException {
    long most = file.size().orElse(limit);
    byte[] buffer = new byte[1 << 14];
    size =
        file.size()
            .orElse(
                written
                    + answer
                        .header("Content-Length")
                        .filter(text -> text.matches("[0-9]{1,15}"))
                        .map(Long::valueOf)
                        .orElse(0L));
    for (int count; (count = answer.body().read(buffer)) >= 0; ) {
      if (written + count > most) {
        tooLong = true;
        throw NetworkErrors.requestError(
            answer.url(), "sends more than the " + most + " bytes that are expected", "");
      }
      if (size >= MEGABYTE && (written == 0 || written / MEGABYTE < (written + count) / MEGABYTE)) {
        listener.onEvent(new ProgressEvent.Download(file.filename(), written == 0 ? 0 : written + count, size));
      }
      write(buffer, count);
    }
    if (file.size().isPresent() && written < most) {
      throw new EOFException(written + " of " + most + " bytes were sent");
    }
  }

  private void write(byte[] received, int count) {
    onDisk(() -> out.write(received, 0, count));
    written += count;
  }

  /// It must have one of the expected hashes, and all that the index states.
  private void check() {
    onDisk(out::close);
    List<Hash> actual = hashes.finish();
    FileHasher.requireAny(file.filename(), expected, actual);
    file.hashes().forEach(hash -> FileHasher.requireAny(file.filename(), List.of(hash), actual));
    right =
        actual.stream()
            .filter(hash -> hash.algorithm().equals(SHA256))
            .findFirst()
            .map(hash -> new Digest(hash.hex(), written));
  }

  /// Call it once the file has arrived.
  public Digest digest() {
    return right.orElseThrow();
  }

  @Override
  public void close() {
    if (size >= MEGABYTE) {
      listener.onEvent(new ProgressEvent.Waiting(file.filename()));
    }
    if (right.isEmpty()) {
      IOUtils.closeQuietly(out);
      onDisk(() -> Files.deleteIfExists(target));
    }
  }

  /// What fails here is not the server's fault, and no other try follows.
  private void onDisk(IORunnable action) {
    ExceptionTranslator.write(target, "check the disk", action);
  }
}
