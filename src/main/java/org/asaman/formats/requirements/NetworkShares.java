package org.asaman.formats.requirements;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;

/// Refuses the network shares that a project's files name. Windows logs in to a share's host with
/// the user's credentials even to see whether a file exists, so this class reads only the text.
public final class NetworkShares {
  /// Matches a `file:` URL, also in a requirement such as `demo @ git+file://host/share`. The group
  /// is its path, or its host and path. An unexpanded variable is no host.
  private static final Pattern FILE_URL_PATTERN =
      Pattern.compile(
          "(?s)(?:[^@/]*@\\s*)?(?:\\w+\\+)?file:(?://(?:localhost|\\$\\{\\w+})?(?=/))?(.*)");

  private static final Pattern DEVICE_PREFIX_PATTERN = Pattern.compile("^(//[?.]|/\\?\\?)/(unc/)?");
  private static final Pattern SHARE_PATTERN = Pattern.compile("//++(?![a-z]:/)([^/]+)/*([^/]*)");

  private NetworkShares() {}

  /// Returns the share that Windows opens for a path or `file:` URL, as `\\host\share` in lower
  /// case. Returns empty for any other text.
  public static Optional<String> find(String location) {
    String path = location.strip().toLowerCase(Locale.ROOT).replace('\\', '/');
    Matcher url = FILE_URL_PATTERN.matcher(path);
    if (url.matches()) {
      path = UrlOrPathRequirement.percentDecode(url.group(1)).replace('\\', '/');
    }
    Matcher share = SHARE_PATTERN.matcher(DEVICE_PREFIX_PATTERN.matcher(path).replaceFirst("//"));
    return share.lookingAt()
        ? Optional.of("\\\\" + share.group(1) + "\\" + share.group(2))
        : Optional.empty();
  }

  /// Returns `location`, a path or URL in the project's `file`. On Windows, throws if it is on a
  /// share that holds neither that file nor the working directory.
  public static String requireAllowed(String location, Path file) {
    if (!file.getFileSystem().getSeparator().equals("\\")) {
      return location;
    }
    Optional<String> share = find(location);
    Path workingFolder = file.getFileSystem().getPath("").toAbsolutePath();
    if (share.isPresent()
        && Stream.of(file.toAbsolutePath(), workingFolder)
            .noneMatch(known -> find(known.toString()).equals(share))) {
      throw AsamanException.badFile(
          file,
          Message.of("refusing to open the network share " + share.get())
              .withCause("Windows would send your credentials to its host")
              .withHints(
                  Hint.of("if you trust the share, map it to a drive letter, and use that path")));
    }
    return location;
  }
}
