package org.asaman.apps.serve;

import io.helidon.http.HeaderNames;
import io.helidon.http.Method;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Ways to answer a request.
final class HttpResponseSender {
  static final String BYTES = "application/octet-stream";
  private static final Pattern RANGE = Pattern.compile("bytes=(\\d{0,18})-(\\d{0,18})");

  private HttpResponseSender() {}

  /// Says in a line that something went wrong.
  static void refuse(ServerResponse answer, Status status, String why) {
    // What was meant for another answer.
    answer.headers().remove(HeaderNames.CONTENT_LENGTH);
    answer.headers().remove(HeaderNames.ETAG);
    answer.status(status);
    send(answer, "text/plain", why + "\n");
  }

  static void send(ServerResponse answer, String type, String text) {
    answer.header(HeaderNames.CONTENT_TYPE, type + "; charset=utf-8");
    answer.header(HeaderNames.X_CONTENT_TYPE_OPTIONS, "nosniff");
    answer.send(text);
  }

  static void redirect(ServerResponse answer, Status status, String location) {
    answer.status(status).header(HeaderNames.LOCATION, location).send();
  }

  /// Whether a client says that it has this already; then that is the answer.
  static boolean isKnown(ServerRequest request, ServerResponse answer, String tag) {
    answer.header(HeaderNames.ETAG, tag);
    boolean known =
        request.headers().contains(HeaderNames.IF_NONE_MATCH)
            && request.headers().get(HeaderNames.IF_NONE_MATCH).get().contains(tag);
    if (known) {
      answer.status(Status.NOT_MODIFIED_304).send();
    }
    return known;
  }

  /// Sends a file, or the part of it that is asked for.
  static void send(Path path, ServerRequest request, ServerResponse answer) throws IOException {
    try (FileChannel file = FileChannel.open(path)) {
      long size = file.size();
      long start = 0;
      long end = size;
      answer.header(HeaderNames.ACCEPT_RANGES, "bytes");
      Matcher range = RANGE.matcher(request.headers().first(HeaderNames.RANGE).orElse("").strip());
      if (range.matches() && !range.group().equals("bytes=-")) {
        if (range.group(1).isEmpty()) {
          start = Math.max(0, size - Long.parseLong(range.group(2)));
        } else {
          start = Long.parseLong(range.group(1));
          end =
              range.group(2).isEmpty() ? size : Math.min(size, Long.parseLong(range.group(2)) + 1);
        }
        if (start >= end) {
          answer.header(HeaderNames.CONTENT_RANGE, "bytes */" + size);
          refuse(answer, Status.REQUESTED_RANGE_NOT_SATISFIABLE_416, "it has " + size + " bytes");
          return;
        }
        answer.status(Status.PARTIAL_CONTENT_206);
        answer.header(HeaderNames.CONTENT_RANGE, "bytes " + start + "-" + (end - 1) + "/" + size);
      }
      answer.contentLength(end - start);
      if (request.prologue().method().equals(Method.HEAD)) {
        answer.send();
        return;
      }
      try (OutputStream out = answer.outputStream();
          WritableByteChannel channel = Channels.newChannel(out)) {
        long sent = 1;
        for (long at = start; at < end && sent > 0; at += sent) {
          sent = file.transferTo(at, Math.min(end - at, 1 << 16), channel);
        }
      }
    }
  }
}
