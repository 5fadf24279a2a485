package org.asaman.build.source.patch;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.archive.ArchiveMemberPaths;

/// Reads the file names in the headers of a patch.
final class PatchPaths {
  private static final Pattern EPOCH_DATE_PATTERN = Pattern.compile("(1970-01-01|1969-12-31) ");
  private static final Pattern ESCAPE_PATTERN = Pattern.compile("\\\\([0-3][0-7]{2}|[\"\\\\])");

  private static final Pattern BY_PRODUCT_PATTERN =
      Pattern.compile(
          "(.*/)?([^/]*(\\.(orig|rej|bak|sw[op]|py[co]|o|egg-info)|~)|#[^/]*#|\\.#[^/]*|__pycache__|\\.(git|hg|svn|pc|DS_Store|idea|vscode|tox|nox|venv|eggs|coverage|\\w+_cache))(/.*)?|build|dist|target|venv|[^/]*\\.(patch|diff)");

  private PatchPaths() {}

  /// Whether a path is a leftover of an editor, a build or another tool, such as `a.py.orig`.
  static boolean isByProduct(String path) {
    return BY_PRODUCT_PATTERN.matcher(path).matches();
  }

  /// Returns the path of a `---` or `+++` line without its first directory, as `patch -p1` does.
  ///
  /// Returns empty if the line marks the file as absent, with `/dev/null` or with the 1970
  /// timestamp that `diff -N` writes. This is the [Strictness#LENIENT] form of [FileHeaderReader].
  static Optional<String> ofFileHeader(String line) {
    String[] parts = line.substring(4).split("\t", 2);
    String name = parts[0].strip();
    return isDevNull(name)
            || (parts.length == 2 && EPOCH_DATE_PATTERN.matcher(parts[1]).lookingAt())
        ? Optional.empty()
        : Optional.of(withoutFirstDirectory(name));
  }

  static boolean isDevNull(String name) {
    return name.equals("/dev/null");
  }

  /// Returns the first name in `a/NAME b/NAME`. Names may contain spaces, so this splits the text
  /// in the middle, relying on both names having the same length.
  static String firstNameOfGitHeader(String names) {
    return names.substring(0, names.length() / 2);
  }

  /// Returns the path of a line such as `rename from NAME`.
  static String ofPlainName(String name) {
    return requireInsideSource(decode(name), name);
  }

  static String withoutFirstDirectory(String name) {
    return requireInsideSource(decode(name).replaceFirst("^[^/]*/", ""), name);
  }

  /// Removes git's quotes and escapes, and reads the bytes as UTF-8.
  static String decode(String name) {
    String bytes = name;
    if (name.length() > 1 && name.startsWith("\"") && name.endsWith("\"")) {
      bytes =
          ESCAPE_PATTERN
              .matcher(name.substring(1, name.length() - 1))
              .replaceAll(escape ->
                  Matcher.quoteReplacement(
                      escape.group(1).length() == 1
                          ? escape.group(1)
                          : Character.toString(Integer.parseInt(escape.group(1), 8))));
    }
    return Hunk.decodeUtf8(bytes);
  }

  static String requireInsideSource(String path, String name) {
    if (path.chars().anyMatch(Character::isISOControl)
        || !ArchiveMemberPaths.hasOnlyPlainSegments(path)) {
      throw new IllegalArgumentException(
          "'" + name + "' must be a path inside the source, without '.' or '..'");
    }
    return path;
  }
}
