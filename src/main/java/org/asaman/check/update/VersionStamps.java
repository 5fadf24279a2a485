package org.asaman.check.update;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.FindingFingerprint;
import org.asaman.gate.facts.VerificationFinding;

/// Recognizes the changes with which a release job writes the release's version or commit ID into a
/// file. A version number may be replaced only where the line assigns to a name such as `version`,
/// so `LIMIT = 1.0` cannot become `LIMIT = 9.0` in release 9.0.
///
/// @param commit the ID of the release's commit
/// @param declaredVersion the version in the commit's build settings
/// @param replacedVersions a regular expression for the old version numbers that the release job
///   may overwrite
record VersionStamps(
    Release release,
    Optional<String> commit,
    Optional<String> declaredVersion,
    String replacedVersions) {
  static final String RULE_NAME = "own-version";
  static final String ANY_VERSION = "\\d[\\w.+!-]{0,40}";

  private static final int MAX_LINE_CHARS = 500;
  private static final String DEVELOPMENT_VERSION = "\\d[\\d.]{1,20}-?dev\\d{0,9}";
  private static final String VERSION_NAME =
      "v|ver|release|tag|((full|short|git|pkg|package|release|build)_?)?version(_str(ing)?)?";
  private static final String COMMIT_NAME =
      "((full|short|git|build|vcs)[_-]?)?(commit|revision|rev|sha|hash)(_?(id|hash|sha))?";

  private static final Pattern COMPARISON_PATTERN = Pattern.compile("([<>]|[=!]=|[-+*/%]=)\\W*v?$");

  /// Whether the file equals its source, except for an inserted version or commit ID.
  boolean explains(FileTree files, VerificationFinding finding) {
    if (!finding.isModifiedFile() || !files.fingerprint(finding.path()).isText()) {
      return false;
    }
    // The finding's diff may be truncated. So revert the lines that it shows, and check that the
    // whole file then has the source's hash.
    String text = "\n" + files.readText(finding.path()) + "\n";
    for (ArchiveDifference line : finding.differences()) {
      if (!isStamped(line.right(), line.left()) || isOtherVersion(finding.path(), line.right())) {
        return false;
      }
      text = text.replace("\n" + line.left() + "\n", "\n" + line.right() + "\n");
    }
    return finding
        .fingerprint()
        .map(FindingFingerprint::source)
        .equals(Optional.of(Digest.ofUtf8(text.substring(1, text.length() - 1)).hash()));
  }

  /// Whether the old and the new text differ only in the version or the commit ID.
  boolean explains(byte[] oldContent, byte[] newContent) {
    String[] before = FileContentClassifier.decodeLatin1WithLf(oldContent).split("\n", -1);
    String[] after = FileContentClassifier.decodeLatin1WithLf(newContent).split("\n", -1);
    boolean hasOnlyVersion = String.join("", after).strip().equals(release.version().toString());
    return hasOnlyVersion
        ? String.join("", before).strip().matches(replacedVersions)
        : before.length == after.length
            && IntStream.range(0, after.length)
                .allMatch(i -> before[i].equals(after[i]) || isStamped(before[i], after[i]));
  }

  /// Whether a committed module's line may be about another thing's version, such as a protocol's.
  /// Unless the name is the package's own, the line must be at the top level and must not have the
  /// old release's number by chance.
  private boolean isOtherVersion(String path, String line) {
    return path.endsWith(".py")
        && !path.equals("setup.py")
        && line.matches("(?i)\\W*(v|ver|release|tag|version)\\b.*")
        && !line.matches(".*(" + DEVELOPMENT_VERSION + ").*")
        && (Character.isWhitespace(line.charAt(0))
            || declaredVersion.filter(line::contains).isEmpty());
  }

  private boolean isStamped(String before, String after) {
    if (before.length() + after.length() > 2 * MAX_LINE_CHARS) {
      return false;
    }
    if (before.matches("# *__version__\\b.*")
        && after.matches(
            "__version__ = ([\"'])" + Pattern.quote(release.version().toString()) + "\\1")) {
      return true;
    }
    String ownName = release.name().value().replace("-", "[-_.]");
    Matcher stamps =
        Pattern.compile(
                "(?<![\\d.])(?<version>%s)(?!\\.?\\d)|[0-9a-f]{7,64}"
                    .formatted(Pattern.quote(release.version().toString())))
            .matcher(after);
    // Build a regular expression for the old line: the new line, with alternatives in place of each
    // version number or commit ID.
    StringBuilder pattern = new StringBuilder();
    int end = 0;
    while (stamps.find()) {
      String head = after.substring(0, stamps.start());
      String replaced = Pattern.quote(stamps.group());
      if (stamps.group("version") != null) {
        replaced += "|" + DEVELOPMENT_VERSION;
        if (endsWithName(head, VERSION_NAME + "|" + ownName + "(_version)?", "v?")
            || head.matches("(?i)(.*\\W)?" + ownName + "==")
            || after.strip().matches("# *v?" + Pattern.quote(stamps.group()))) {
          replaced += "|" + replacedVersions;
        }
      } else if (commit.orElse("").startsWith(stamps.group())
          && endsWithName(head, COMMIT_NAME + "|" + VERSION_NAME, "(v?\\d[\\w.+-]*[.+-]g?)?")) {
        replaced += "|\\w{0,64}+";
      }
      pattern.append(Pattern.quote(after.substring(end, stamps.start())));
      pattern.append("(?:").append(replaced).append(')');
      end = stamps.end();
    }
    return before.matches(pattern + Pattern.quote(after.substring(end)));
  }

  /// Whether `head`, the start of a line, ends in an assignment to one of `names`, as `__version__:
  /// str = "` does. Returns false for a comparison such as `version >= "`.
  private static boolean endsWithName(String head, String names, String valuePrefix) {
    return head.matches("(?i)(.*\\W)?_*(%s)_*(: ?\\w+)?\\W+%s".formatted(names, valuePrefix))
        && !COMPARISON_PATTERN.matcher(head.replaceAll("<\\w+>|=>", "=")).find();
  }
}
