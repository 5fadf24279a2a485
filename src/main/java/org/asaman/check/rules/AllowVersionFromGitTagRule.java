package org.asaman.check.rules;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.filetree.CommitFileTree;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;

/// Accepts a file whose only change is that the release workflow replaced the committed version
/// number with the version from the Git tag.
public final class AllowVersionFromGitTagRule implements HarmlessDifferenceRule {
  private static final Pattern PLACEHOLDER_VERSION_PATTERN =
      Pattern.compile(
          "(?i)v?0(\\.0){1,3}([.+-]?[a-z][\\w.+-]{0,30})?|[\\W_]*+(\\w+_)?(version|dev|placeholder|tag|unknown)\\w*+\\W*+|");
  private static final Pattern INITIAL_VERSION_PATTERN =
      Pattern.compile("0\\.(1|1\\.0|0\\.1)(\\.dev0)?");

  /// Matches the files where a project usually declares its own version, such as `pkg/__init__.py`
  /// but not `pkg/_vendor/lib/__init__.py`.
  private static final Pattern PROJECT_VERSION_FILE_PATTERN =
      Pattern.compile(
          "(?i)(src/|lib/|python/)?([^/]+/)?(_*+(init|version|about|meta(data)?|constants?|setup|conf)_*+(\\.(py|txt))?|package\\.json)|(src/)?[^/]+");

  private static final Pattern VERSION_ASSIGNMENT_PATTERN =
      Pattern.compile(
          "(?<head>(?<indent>\\s*+)(?<call>.*[(,] ?(?=version))?(?:_*+version_*+ = (?=_*+version))?\"?(?<name>__version__|__VERSION__|_?version|_?VERSION)\"?(?:: str)? *+[=:] *+['\"]?+)"
              + "(?<value>\\{\\{ \\w++ }}|[^'\"\\\\\\s]*+)(?<tail>.*+)");
  private static final Pattern TUPLE_ASSIGNMENT_PATTERN =
      Pattern.compile(
          "((?:__version_(?:tuple|info)__|VERSION) = \\()((?:(?:\\d++|\"[\\w.+]++\")(?:, ?)?){1,9})(\\).*+)");

  /// Returns true if the release may take its version from the Git tag instead of from the
  /// committed files.
  ///
  /// @param declaredVersion the version in the committed files, such as `0.0.0`
  public static boolean mayTagOverrideVersion(
      StaticallyAnalyzedProject project, String declaredVersion) {
    // For a project in a subdirectory, the tag could belong to a sibling project. So the tag must
    // name this project, or the declared version must be a placeholder.
    return project.files() instanceof CommitFileTree commit
        && commit.commit().tag().isPresent()
        && (commit.projectDirectory().isEmpty()
            || ProjectName.normalize(commit.commit().tag().orElseThrow())
                .matches(Pattern.quote(project.release().name().value()) + "\\W+v?\\d.*")
            || PLACEHOLDER_VERSION_PATTERN.matcher(declaredVersion).matches()
            || INITIAL_VERSION_PATTERN.matcher(declaredVersion).matches());
  }

  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    // `pyproject.toml` and `Cargo.toml` are handled by AllowRewrittenTomlManifestRule.
    if (!path.matches("(?is)(.*/)?(_*+version(\\.txt)?|package\\.json|(Cargo|uv)\\.lock|.*\\.py)")
        || !trees.expected.hasFile(path)) {
      return false;
    }
    String declaredVersion = trees.project().metadata().version().orElse("");
    return !isReleaseVersion(trees, declaredVersion)
        && mayTagOverrideVersion(trees.project(), declaredVersion)
        && trees.testPublishedAndExpected(
            path, (published, committed) -> changesOnlyVersion(trees, path, published, committed));
  }

  private static boolean changesOnlyVersion(
      PublishedAndExpectedFileTrees trees, String path, byte[] published, byte[] committed) {
    String publishedText = FileContentClassifier.decodeLatin1WithLf(published);
    String committedText = FileContentClassifier.decodeLatin1WithLf(committed);
    if (ArchiveMemberPaths.fileName(path).matches("(?i)_*+version(\\.txt)?")) {
      return committedText.strip().matches("\\S{0,40}")
          && isReleaseVersion(trees, publishedText.strip())
          && isReplaceableVersion(trees, path, committedText.strip(), true);
    }
    List<String> publishedLines = List.of(publishedText.split("\n", -1));
    List<String> committedLines = List.of(committedText.split("\n", -1));
    return publishedLines.size() == committedLines.size()
        && IntStream.range(0, publishedLines.size())
            .allMatch(lineIndex -> {
              String publishedLine = publishedLines.get(lineIndex);
              String committedLine = committedLines.get(lineIndex);
              return publishedLine.equals(committedLine)
                  || (publishedLine.length() + committedLine.length() < 1000
                      && !isDependencyVersionLine(committedLines, lineIndex)
                      && (isVersionAssignmentUpdate(trees, path, committedLine, publishedLine)
                          || isVersionTupleUpdate(trees, path, committedLine, publishedLine)));
            });
  }

  /// Returns true if a line in `Cargo.lock` or `uv.lock` holds the version of an external
  /// dependency. Such a line is followed by a `source = ...` line.
  private static boolean isDependencyVersionLine(List<String> lines, int lineIndex) {
    return lineIndex + 1 < lines.size()
        && lines.get(lineIndex + 1).matches("source = (\"|\\{ (registry|git|url)).*");
  }

  /// Returns true if the two lines differ only in that the project's old version was replaced with
  /// the release's version.
  private static boolean isVersionAssignmentUpdate(
      PublishedAndExpectedFileTrees trees,
      String path,
      String committedLine,
      String publishedLine) {
    Matcher committedMatcher = VERSION_ASSIGNMENT_PATTERN.matcher(committedLine);
    if (!committedMatcher.matches()) {
      return false;
    }
    String head = committedMatcher.group("head");
    String tail = committedMatcher.group("tail");
    int valueEnd = publishedLine.length() - tail.length();
    // Check the old value too, because a variable named `version` could hold something else, such
    // as a protocol version.
    String oldVersion = committedMatcher.group("value");
    boolean isPythonModule = path.endsWith(".py") && !path.equals("setup.py");
    boolean isDunderVersion = committedMatcher.group("name").startsWith("__");
    return publishedLine.startsWith(head)
        && publishedLine.endsWith(tail)
        && valueEnd >= head.length()
        && isReleaseVersion(trees, publishedLine.substring(head.length(), valueEnd))
        && (!path.endsWith(".py") || head.matches(".*['\"]"))
        && (!isPythonModule
            || (committedMatcher.group("call") == null
                && (isDunderVersion || committedMatcher.group("indent").isEmpty())))
        && isReplaceableVersion(trees, path, oldVersion, isDunderVersion);
  }

  /// Returns true if a release workflow may overwrite `oldVersion`, because it is the project's own
  /// version or a placeholder such as `0.0.0`.
  ///
  /// @param isDunderVersionOrVersionFile true if `oldVersion` was read from `__version__` or a
  ///   `VERSION` file
  private static boolean isReplaceableVersion(
      PublishedAndExpectedFileTrees trees,
      String path,
      String oldVersion,
      boolean isDunderVersionOrVersionFile) {
    // `__version__` and a `VERSION` file can only hold a project version, so they count even if the
    // build configuration declares no version.
    Optional<String> declaredVersion = trees.project().metadata().version();
    return mayTagOverrideVersion(trees.project(), oldVersion)
        && (declaredVersion.equals(Optional.of(oldVersion))
            || (PROJECT_VERSION_FILE_PATTERN.matcher(path).matches()
                && (PLACEHOLDER_VERSION_PATTERN.matcher(oldVersion).matches()
                    || (isDunderVersionOrVersionFile
                        && declaredVersion.isEmpty()
                        && oldVersion.contains(".")))));
  }

  private static boolean isVersionTupleUpdate(
      PublishedAndExpectedFileTrees trees,
      String path,
      String committedLine,
      String publishedLine) {
    Matcher committedMatcher = TUPLE_ASSIGNMENT_PATTERN.matcher(committedLine);
    Matcher publishedMatcher = TUPLE_ASSIGNMENT_PATTERN.matcher(publishedLine);
    return committedMatcher.matches()
        && publishedMatcher.matches()
        && isReplaceableVersion(
            trees,
            path,
            tupleToVersionString(committedMatcher.group(2)),
            committedMatcher.group(1).startsWith("__"))
        && (committedMatcher.group(1) + committedMatcher.group(3))
            .equals(publishedMatcher.group(1) + publishedMatcher.group(3))
        && isReleaseVersion(trees, tupleToVersionString(publishedMatcher.group(2)));
  }

  private static String tupleToVersionString(String tuple) {
    return tuple.replace("\"", "").replaceAll(", ?", ".").replaceFirst("\\.$", "");
  }

  static boolean isReleaseVersion(PublishedAndExpectedFileTrees trees, String text) {
    return text.matches("[\\w.+!-]{1,100}")
        && Version.tryParse(text).equals(Optional.of(trees.release().version()));
  }
}
