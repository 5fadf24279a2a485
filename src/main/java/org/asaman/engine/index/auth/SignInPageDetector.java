package org.asaman.engine.index.auth;

import org.asaman.engine.index.http.HttpResponse;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.asaman.formats.requirements.ProjectName;

/// Recognises the web page that some servers send in place of status 401.
public final class SignInPageDetector {
  private static final int MOST_BYTES = 256 << 10;
  private static final Pattern HTML = Pattern.compile("\\uFEFF?\\s*+<");
  private static final Pattern PASSWORD = Pattern.compile("(?i)type\\s?=\\s?[\"']?password");
  private static final Pattern ARCHIVE =
      Pattern.compile("\\.(whl|tar\\.\\w{2,3}|tgz|zip)[#?\"'<>]");

  private SignInPageDetector() {}

  /// Such a page links to no package. It asks for a password, or a redirect has led away from what
  /// was asked for. The body stays unread.
  public static boolean is(HttpResponse answer, URI asked) throws IOException {
    if (answer.status() >= 300
        || !answer.header("Content-Type").orElse("").startsWith("text/html")) {
      return false;
    }
    String text = start(answer);
    String name = asked.getPath().replaceFirst("/$", "").replaceFirst(".*/", "");
    return HTML.matcher(text).lookingAt()
        && !ARCHIVE.matcher(text).find()
        && (PASSWORD.matcher(text).find()
            || !ProjectName.normalise(answer.url().getPath())
                .contains(ProjectName.normalise(name)));
  }

  private static String start(HttpResponse answer) throws IOException {
    answer.body().mark(MOST_BYTES);
    byte[] start = answer.body().readNBytes(MOST_BYTES);
    answer.body().reset();
    try (InputStream packed = new GZIPInputStream(new ByteArrayInputStream(start))) {
      return new String(packed.readNBytes(MOST_BYTES), UTF_8);
    } catch (IOException _) {
      return new String(start, UTF_8);
    }
  }
}
