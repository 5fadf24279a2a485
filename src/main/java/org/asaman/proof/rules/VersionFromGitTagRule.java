package org.asaman.proof.rules;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.CommitFileTree;
import org.asaman.proof.tree.FileContentClassifier;

/// A release job writes the tag's version over the one in the commit. Nothing else in the file may
/// change. [RewrittenTomlManifestRule] does the same for TOML.
public final class VersionFromGitTagRule implements HarmlessDifferenceRule {
  private static final Pattern NOTHING =
      Pattern.compile(
          "(?i)v?0(\\.0){1,3}([.+-]?[a-z][\\w.+-]{0,30})?|[\\W_]*+(\\w+_)?(version|dev|placeholder|tag|unknown)\\w*+\\W*+|");
  private static final Pattern FIRST = Pattern.compile("0\\.(1|1\\.0|0\\.1)(\\.dev0)?");

  /// The files in which a project states its own version, and not that of something it bundles.
  private static final Pattern OWN_FILE =
      Pattern.compile(
          "(?i)(src/|lib/|python/)?([^/]+/)?(_*+(init|version|about|meta(data)?|constants?|setup|conf)_*+(\\.(py|txt))?|package\\.json)|(src/)?[^/]+");

  private static final Pattern STATED =
      Pattern.compile(
          "(?<head>(?<indent>\\s*+)(?<call>.*[(,] ?(?=version))?(?:_*+version_*+ = (?=_*+version))?\"?(?<name>__version__|__VERSION__|_?version|_?VERSION)\"?(?:: str)? *+[=:] *+['\"]?+)"
              + "(?<value>\\{\\{ \\w++ }}|[^'\"\\\\\\s]*+)(?<tail>.*+)");
  private static final Pattern TUPLE =
      Pattern.compile(
          "((?:__version_(?:tuple|info)__|VERSION) = \\()((?:(?:\\d++|\"[\\w.+]++\")(?:, ?)?){1,9})(\\).*+)");

  /// Whether the commit's own tag names the release, and so outweighs the version in its files. In
  /// a subfolder the tag may be another project's, so it must have the name, or the files a
  /// placeholder.
  public static boolean outweighs(StaticallyAnalyzedProject project, String stated) {
    return project.files() instanceof CommitFileTree commit
        && commit.commit().tag().isPresent()
        && (commit.folder().isEmpty()
            || ProjectName.normalize(commit.commit().tag().orElseThrow())
                .matches(Pattern.quote(project.release().name().value()) + "\\W+v?\\d.*")
            || NOTHING.matcher(stated).matches()
            || FIRST.matcher(stated).matches());
  }

  @Override
  public boolean explains(PublishedAndExpectedFileTrees sides, String path) {
    if (!path.matches("(?is)(.*/)?(_*+version(\\.txt)?|package\\.json|(Cargo|uv)\\.lock|.*\\.py)")
        || !sides.expected.has(path)
        || sides.project().metadata().version().filter(stated -> isNew(sides, stated)).isPresent()
        || !outweighs(sides.project(), sides.project().metadata().version().orElse(""))) {
      return false;
    }
    return sides.both(
        path,
        (content, stored) -> {
          String found = FileContentClassifier.withLf(content);
          String expected = FileContentClassifier.withLf(stored);
          if (ArchiveMemberPaths.name(path).matches("(?i)_*+version(\\.txt)?")) {
            return expected.strip().matches("\\S{0,40}")
                && isNew(sides, found.strip())
                && isOld(sides, path, expected.strip(), true);
          }
          List<String> now = List.of(found.split("\n", -1));
          List<String> before = List.of(expected.split("\n", -1));
          return now.size() == before.size()
              && IntStream.range(0, now.size())
                  .filter(line -> !now.get(line).equals(before.get(line)))
                  .allMatch(line ->
                      now.get(line).length() + before.get(line).length() < 1000
                          && !isOfRegistry(before, line)
                          && (isWritten(sides, path, before.get(line), now.get(line))
                              || isTuple(sides, path, before.get(line), now.get(line))));
        });
  }

  /// In a lock, the line after a dependency's version says where it comes from.
  private static boolean isOfRegistry(List<String> lines, int line) {
    return line + 1 < lines.size()
        && lines.get(line + 1).matches("source = (\"|\\{ (registry|git|url)).*");
  }

  /// Any other `version` may be that of a protocol, so it must have held the project's version.
  private static boolean isWritten(
      PublishedAndExpectedFileTrees sides, String path, String before, String now) {
    Matcher old = STATED.matcher(before);
    if (!old.matches()
        || !now.startsWith(old.group("head"))
        || !now.endsWith(old.group("tail"))
        || now.length() < old.group("head").length() + old.group("tail").length()) {
      return false;
    }
    String value = old.group("value");
    boolean inCode = path.endsWith(".py") && !path.equals("setup.py");
    boolean own = old.group("name").startsWith("__");
    return isNew(
            sides,
            now.substring(old.group("head").length(), now.length() - old.group("tail").length()))
        && (!path.endsWith(".py") || old.group("head").matches(".*['\"]"))
        && (!inCode || (old.group("call") == null && (own || old.group("indent").isEmpty())))
        && isOld(sides, path, value, own);
  }

  /// @param named whether the place can mean nothing but a project's version
  private static boolean isOld(
      PublishedAndExpectedFileTrees sides, String path, String value, boolean named) {
    Optional<String> stated = sides.project().metadata().version();
    return outweighs(sides.project(), value)
        && (stated.equals(Optional.of(value))
            || (OWN_FILE.matcher(path).matches()
                && (NOTHING.matcher(value).matches()
                    || (named && stated.isEmpty() && value.contains(".")))));
  }

  private static boolean isTuple(
      PublishedAndExpectedFileTrees sides, String path, String before, String now) {
    Matcher old = TUPLE.matcher(before);
    Matcher found = TUPLE.matcher(now);
    return old.matches()
        && found.matches()
        && isOld(sides, path, dotted(old.group(2)), old.group(1).startsWith("__"))
        && (old.group(1) + old.group(3)).equals(found.group(1) + found.group(3))
        && isNew(sides, dotted(found.group(2)));
  }

  private static String dotted(String tuple) {
    return tuple.replace("\"", "").replaceAll(", ?", ".").replaceFirst("\\.$", "");
  }

  static boolean isNew(PublishedAndExpectedFileTrees sides, String text) {
    return text.matches("[\\w.+!-]{1,100}")
        && Version.tryParse(text).equals(Optional.of(sides.release().version()));
  }
}
