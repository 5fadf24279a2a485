package org.asaman.server;

import io.helidon.http.HeaderNames;
import io.helidon.http.Method;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.io.IOUtils;

/// Sends text, files, redirects and errors as HTTP responses.
final class HttpResponseSender {
  static final String OCTET_STREAM_TYPE = "application/octet-stream";
  private static final Pattern RANGE_HEADER_PATTERN =
      Pattern.compile("bytes=(\\d{0,18})-(\\d{0,18})");

  private HttpResponseSender() {}

  /// Sends an error status with a one-line plain-text message.
  static void sendError(ServerResponse response, Status status, String message) {
    // Remove headers that the handler may have set for a successful response.
    response.headers().remove(HeaderNames.CONTENT_LENGTH);
    response.headers().remove(HeaderNames.ETAG);
    response.status(status);
    sendText(response, "text/plain", message + "\n");
  }

  static void sendText(ServerResponse response, String contentType, String text) {
    response.header(HeaderNames.CONTENT_TYPE, contentType + "; charset=utf-8");
    response.header(HeaderNames.X_CONTENT_TYPE_OPTIONS, "nosniff");
    response.send(text);
  }

  static void redirect(ServerResponse response, Status status, String location) {
    response.status(status).header(HeaderNames.LOCATION, location).send();
  }

  /// Sets the ETag header, and sends 304 Not Modified if the request's `If-None-Match` header
  /// contains that ETag.
  ///
  /// @return true if the 304 response was sent
  static boolean sendNotModifiedIfCached(
      ServerRequest request, ServerResponse response, String etag) {
    response.header(HeaderNames.ETAG, etag);
    boolean etagMatches =
        request.headers().contains(HeaderNames.IF_NONE_MATCH)
            && request.headers().get(HeaderNames.IF_NONE_MATCH).get().contains(etag);
    if (etagMatches) {
      response.status(Status.NOT_MODIFIED_304).send();
    }
    return etagMatches;
  }

  /// Sends a file, or only the bytes that the request's `Range` header selects.
  static void sendFile(Path path, ServerRequest request, ServerResponse response)
      throws IOException {
    try (FileChannel file = FileChannel.open(path)) {
      long size = file.size();
      long start = 0;
      long end = size;
      response.header(HeaderNames.ACCEPT_RANGES, "bytes");
      Matcher range =
          RANGE_HEADER_PATTERN.matcher(
              request.headers().first(HeaderNames.RANGE).orElse("").strip());
      if (range.matches() && !range.group().equals("bytes=-")) {
        if (range.group(1).isEmpty()) {
          start = Math.max(0, size - Long.parseLong(range.group(2)));
        } else {
          start = Long.parseLong(range.group(1));
          end =
              range.group(2).isEmpty() ? size : Math.min(size, Long.parseLong(range.group(2)) + 1);
        }
        if (start >= end) {
          response.header(HeaderNames.CONTENT_RANGE, "bytes */" + size);
          sendError(
              response,
              Status.REQUESTED_RANGE_NOT_SATISFIABLE_416,
              "invalid Range header for a file of " + size + " bytes");
          return;
        }
        response.status(Status.PARTIAL_CONTENT_206);
        response.header(HeaderNames.CONTENT_RANGE, "bytes " + start + "-" + (end - 1) + "/" + size);
      }
      response.contentLength(end - start);
      if (request.prologue().method().equals(Method.HEAD)) {
        response.send();
        return;
      }
      try (OutputStream out = response.outputStream()) {
        IOUtils.copyLarge(
            Channels.newInputStream(file.position(start)), out, 0, end - start, new byte[1 << 16]);
      }
    }
  }
}
