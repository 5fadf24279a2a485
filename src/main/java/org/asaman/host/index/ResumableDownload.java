package org.asaman.host.index;

import java.io.BufferedOutputStream;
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
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ReasonCode;
import org.asaman.formats.requirements.Hash;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.http.HttpResponse;
import org.asaman.host.index.http.NetworkErrorClassifier;
import org.asaman.host.index.http.Urls;

/// Downloads one file to disk and verifies its hashes. A retry resumes the transfer if the server
/// supports range requests. Closing deletes the file unless it was verified.
public final class ResumableDownload implements IndexHttpClient.FileRequest<Void>, AutoCloseable {
  /// The maximum download size, which protects against a server that never stops sending. It is far
  /// above the upload limit of any index.
  static final long MAX_FILE_BYTES = 8L << 30;

  /// Matches a strong ETag (RFC 9110, section 8.8.3). Only printable ASCII is accepted, because the
  /// tag is sent back in an `If-Range` header.
  private static final Pattern STRONG_ETAG_PATTERN = Pattern.compile("\"[!#-~]*\"");

  /// Download progress is reported each time this many bytes have arrived. Files below this size
  /// report no progress.
  private static final long PROGRESS_STEP_BYTES = 1_000_000;

  private static final String SHA256 = "sha256";

  private final DistributionFile file;
  private final List<Hash> expectedHashes;
  private final Path target;
  private final FileHasher hasher;
  private final ProgressListener listener;
  private OutputStream out = OutputStream.nullOutputStream();

  /// The size limit for a file whose size the index does not list.
  public long maxBytes = MAX_FILE_BYTES;

  private boolean tooLarge;
  private int lastStatus;
  private long bytesWritten;
  private long totalBytes;
  private Optional<String> strongEtag = Optional.empty();
  private Optional<Digest> verifiedDigest = Optional.empty();

  public ResumableDownload(
      DistributionFile file, List<Hash> expectedHashes, Path target, ProgressListener listener) {
    this.listener = listener;
    this.file = file;
    this.expectedHashes = expectedHashes;
    this.target = target;
    this.hasher =
        new FileHasher(
            Stream.concat(
                    Stream.of(SHA256),
                    Stream.concat(expectedHashes.stream(), file.hashes().stream())
                        .map(Hash::algorithm))
                .toList());
  }

  @Override
  public Map<String, String> requestHeaders() {
    Map<String, String> headers = new HashMap<>(Map.of("Accept-Encoding", "identity"));
    if (bytesWritten > 0 && strongEtag.isPresent()) {
      headers.put("Range", "bytes=" + bytesWritten + "-");
      headers.put("If-Range", strongEtag.get());
    }
    return headers;
  }

  /// Only saves the HTTP status code. Always returns false, so that the HTTP client handles error
  /// statuses as usual.
  @Override
  public boolean handlesStatus(int status) {
    lastStatus = status;
    return false;
  }

  int lastStatus() {
    return lastStatus;
  }

  boolean isTooLarge() {
    return tooLarge;
  }

  @Override
  public Void read(HttpResponse response) throws IOException {
    if (response.isNotFound()) {
      throw notFoundError(file, response.url());
    }
    if (response.status() != 206 || !resumesDownload(response)) {
      restart();
      if (response.status() != 200) {
        throw new NetworkErrorClassifier.TransferException(
            ReasonCode.RESUME_FAILED.with(), "the server failed to resume the download");
      }
    }
    strongEtag = response.header("ETag").filter(tag -> STRONG_ETAG_PATTERN.matcher(tag).matches());
    append(response);
    verifyHashes();
    return null;
  }

  static AsamanException notFoundError(DistributionFile file, URI url) {
    return new AsamanException(
        new Problem.NotFound(
                file.filename(),
                "at " + Urls.redact(url),
                Hint.of("try again later, or pass another index with `--index-url`"))
            .withCause("the index links to the file, but the server does not have it")
            .withReason(ReasonCode.DEAD_LINK.with(file.filename(), Urls.redact(url))));
  }

  private boolean resumesDownload(HttpResponse response) {
    return bytesWritten > 0
        && response.header("Content-Range").orElse("").startsWith("bytes " + bytesWritten + "-")
        && strongEtag.equals(response.header("ETag"));
  }

  private void restart() {
    bytesWritten = 0;
    List<Hash> _ = hasher.finish();
    runDiskOperation(out::close);
    runDiskOperation(
        () -> out = hasher.wrap(new BufferedOutputStream(Files.newOutputStream(target), 1 << 16)));
  }

  private void append(HttpResponse response) throws IOException {
    long sizeLimit = file.size().orElse(maxBytes);
    byte[] buffer = new byte[1 << 14];
    totalBytes =
        file.size()
            .orElse(
                bytesWritten
                    + response
                        .header("Content-Length")
                        .filter(text -> text.matches("[0-9]{1,15}"))
                        .map(Long::valueOf)
                        .orElse(0L));
    for (int count; (count = response.body().read(buffer)) >= 0; ) {
      if (bytesWritten + count > sizeLimit) {
        tooLarge = true;
        throw NetworkErrorClassifier.responseError(
            response.url(),
            ReasonCode.DOWNLOAD_TOO_LARGE.with(sizeLimit),
            Message.of("the download is larger than the expected " + sizeLimit + " bytes")
                .withDetails(
                    file.size().isPresent()
                        ? List.of(
                            "that is the size that the lock file or the server lists for this file",
                            "the download was discarded, since the file may have been replaced")
                        : List.of("that is asaman's limit for this download")));
      }
      if (totalBytes >= PROGRESS_STEP_BYTES
          && (bytesWritten == 0
              || bytesWritten / PROGRESS_STEP_BYTES
                  < (bytesWritten + count) / PROGRESS_STEP_BYTES)) {
        listener.onEvent(
            new ProgressEvent.Download(
                file.filename(), bytesWritten == 0 ? 0 : bytesWritten + count, totalBytes));
      }
      write(buffer, count);
    }
    if (file.size().isPresent() && bytesWritten < sizeLimit) {
      throw new NetworkErrorClassifier.TransferException(
          ReasonCode.DOWNLOAD_INCOMPLETE.with(bytesWritten, sizeLimit),
          "received only " + bytesWritten + " of " + sizeLimit + " bytes");
    }
  }

  private void write(byte[] buffer, int count) {
    runDiskOperation(() -> out.write(buffer, 0, count));
    bytesWritten += count;
  }

  /// Throws if the downloaded file has a wrong hash. It must match at least one of
  /// `expectedHashes`, if there are any. It must also match every hash that the index lists.
  private void verifyHashes() {
    runDiskOperation(out::close);
    List<Hash> actualHashes = hasher.finish();
    FileHasher.requireAnyMatch(file.filename(), expectedHashes, actualHashes);
    file.hashes()
        .forEach(hash -> FileHasher.requireAnyMatch(file.filename(), List.of(hash), actualHashes));
    verifiedDigest =
        actualHashes.stream()
            .filter(hash -> hash.algorithm().equals(SHA256))
            .findFirst()
            .map(hash -> new Digest(hash.hex(), bytesWritten));
  }

  /// Returns the file's digest. Call this only after the download has succeeded.
  public Digest digest() {
    return verifiedDigest.orElseThrow();
  }

  @Override
  public void close() {
    if (totalBytes >= PROGRESS_STEP_BYTES) {
      listener.onEvent(new ProgressEvent.Waiting(file.filename()));
    }
    if (verifiedDigest.isEmpty()) {
      IOUtils.closeQuietly(out);
      runDiskOperation(() -> Files.deleteIfExists(target));
    }
  }

  /// Runs a local file operation. A failure is reported as a disk error, so that it is neither
  /// blamed on the server nor retried.
  private void runDiskOperation(IORunnable action) {
    ExceptionTranslator.write(
        target, Hint.of("check the directory's permissions and the free disk space"), action);
  }
}
