package org.asaman.sync.verifiedfile;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.project.GitMergeConflictParser;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.host.git.GitRemote;
import org.asaman.sync.verifiedfile.CheckComment.Scope;
import org.asaman.sync.verifiedfile.CheckComment.Status;
import org.jspecify.annotations.Nullable;

/// Reads and writes the comments that hold a [CheckComment]:
///
/// ```text
/// # checked: six 1.17.0 repository=URL commit=ID sdist=SHA256
/// # unchecked: idna 3.11 reason=unreachable repository=URL
/// # previous: idna 3.10 repository=URL commit=ID sdist=SHA256 wheel=SHA256
/// ```
public final class CheckCommentFormat {
  private static final int MAX_URL_LENGTH = 1000;
  private static final String URL_CHARACTERS = "\\w.:/@~%+-";
  private static final Pattern LINE_PATTERN =
      Pattern.compile(
          "# (?:checked|unchecked|previous): (?<name>[\\w-]{1,255}) (?<version>[\\w.!]{1,255})"
              + "(?: reason=(?<reason>[a-z-]{1,40}))?"
              + "(?: repository=(?<repository>[%s]{0,%s}))?"
                  .formatted(URL_CHARACTERS, MAX_URL_LENGTH)
              + "(?: commit=(?<commit>[0-9a-f]{40,64}))?"
              + "(?: sdist=(?<sdists>[0-9a-f,]{64,6500}))?"
              + "(?<scope> scope=wheels)?"
              + "(?: wheel=(?<wheels>[0-9a-f,]{64,6500}))?");

  private CheckCommentFormat() {}

  /// Returns the lines of a comment, without indentation.
  public static List<String> format(CheckComment comment) {
    return Stream.concat(
            Stream.of(
                (comment.status() == Status.COMPARED ? "# checked: " : "# unchecked: ")
                    + formatFields(comment)),
            comment.previous().stream().map(CheckCommentFormat::formatPrevious))
        .toList();
  }

  private static String formatPrevious(ListedRelease previous) {
    return "# previous: "
        + formatFields(previous.comment())
        + formatHashes("wheel", previous.wheels());
  }

  private static String formatFields(CheckComment comment) {
    return comment.release().name()
        + " "
        + comment.release().version()
        + (comment.status() == Status.COMPARED ? "" : " reason=" + comment.status())
        + comment.repository().map(" repository="::concat).orElse("")
        + comment.commit().map(" commit="::concat).orElse("")
        + formatHashes("sdist", comment.sdists())
        + (comment.scope() == Scope.WHEELS ? " scope=wheels" : "");
  }

  private static String formatHashes(String key, Set<Hash> hashes) {
    return hashes.isEmpty()
        ? ""
        : hashes.stream()
            .map(Hash::hex)
            .sorted()
            .collect(Collectors.joining(",", " " + key + "=", ""));
  }

  /// Returns a repository's URL without credentials, machine-specific paths, or characters that
  /// could make pip read the line as more than a comment.
  static String formatRepository(String url) {
    boolean isLocal = url.matches("(?s)(file://|[/\\\\]|[A-Za-z]:[/\\\\]).*");
    String text =
        isLocal
            ? url.replaceFirst("(?s).*[/\\\\](?=.)", "")
            : GitRemote.withoutCredentials(url).replaceFirst("(?s)\\?.*", "");
    return text.substring(0, Math.min(text.length(), MAX_URL_LENGTH))
        .replaceAll("[^" + URL_CHARACTERS + "]", "_");
  }

  /// Parses the check comments of a verified file, and skips malformed ones. If the two sides of a
  /// merge conflict disagree about a release, an unfinished check wins, so that the release is
  /// checked again.
  public static Map<Release, CheckComment> parse(String text) {
    Map<Release, CheckComment> comments = new HashMap<>();
    for (String side : GitMergeConflictParser.splitSides(text)) {
      List<String> lines = (side + "\n\n").lines().map(String::strip).toList();
      for (int i = 0; i + 1 < lines.size(); i++) {
        parseComment(lines.get(i), lines.get(i + 1))
            .ifPresent(comment ->
                comments.merge(
                    comment.release(),
                    comment,
                    (first, second) -> first.isPending() ? first : second));
      }
    }
    return comments;
  }

  private static Optional<CheckComment> parseComment(String line, String nextLine) {
    return parseLine(line)
        .map(ListedRelease::comment)
        .filter(comment -> comment.isInFile() && format(comment).equals(List.of(line)))
        .map(comment ->
            comment.withPrevious(
                parseLine(nextLine)
                    .filter(previous ->
                        comment.isPending()
                            && previous.release().name().equals(comment.release().name())
                            && !previous.comment().isPending()
                            && !previous.wheels().isEmpty())));
  }

  private static Optional<ListedRelease> parseLine(String line) {
    Matcher fields = LINE_PATTERN.matcher(line);
    return !fields.matches()
        ? Optional.empty()
        : ExceptionTranslator.tryParse(() ->
            new ListedRelease(
                new CheckComment(
                    Release.parse(fields.group("name") + "==" + fields.group("version")),
                    Optional.ofNullable(fields.group("reason"))
                        .map(reason ->
                            Status.valueOf(reason.toUpperCase(Locale.ROOT).replace('-', '_')))
                        .orElse(Status.COMPARED),
                    Optional.ofNullable(fields.group("repository")),
                    Optional.ofNullable(fields.group("commit")),
                    parseHashes(fields.group("sdists")),
                    fields.group("scope") == null ? Scope.SDIST : Scope.WHEELS,
                    Optional.empty()),
                parseHashes(fields.group("wheels"))));
  }

  private static Set<Hash> parseHashes(@Nullable String text) {
    return text == null
        ? Set.of()
        : Stream.of(text.split(",")).map(Hash::sha256).collect(Collectors.toSet());
  }
}
