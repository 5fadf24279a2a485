package org.asaman.host.index.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.index.http.HttpResponse;

/// Detects the HTML sign-in page that some servers return instead of status 401.
public final class SignInPageDetector {
  private static final int MAX_PEEK_BYTES = 256 << 10;
  private static final Pattern HTML_START = Pattern.compile("\\uFEFF?\\s*+<");
  private static final Pattern PASSWORD_FIELD = Pattern.compile("(?i)type\\s?=\\s?[\"']?password");
  private static final Pattern ARCHIVE_LINK =
      Pattern.compile("\\.(whl|tar\\.\\w{2,3}|tgz|zip)[#?\"'<>]");

  private SignInPageDetector() {}

  /// Returns true if the response looks like a sign-in page. Does not consume the response body.
  ///
  /// A sign-in page is HTML without links to wheels or sdists. It also has a password field, or was
  /// reached by a redirect to an unrelated path such as `/login`.
  public static boolean isSignInPage(HttpResponse response, URI requestedUrl) throws IOException {
    if (response.status() >= 300
        || !response.header("Content-Type").orElse("").startsWith("text/html")) {
      return false;
    }
    String text = peekBody(response);
    String requestedName = requestedUrl.getPath().replaceFirst("/$", "").replaceFirst(".*/", "");
    return HTML_START.matcher(text).lookingAt()
        && !ARCHIVE_LINK.matcher(text).find()
        && (PASSWORD_FIELD.matcher(text).find()
            || !ProjectName.normalize(response.url().getPath())
                .contains(ProjectName.normalize(requestedName)));
  }

  private static String peekBody(HttpResponse response) throws IOException {
    response.body().mark(MAX_PEEK_BYTES);
    byte[] prefix = response.body().readNBytes(MAX_PEEK_BYTES);
    response.body().reset();
    try (InputStream gzipStream = new GZIPInputStream(new ByteArrayInputStream(prefix))) {
      return new String(gzipStream.readNBytes(MAX_PEEK_BYTES), UTF_8);
    } catch (IOException _) {
      return new String(prefix, UTF_8);
    }
  }
}
