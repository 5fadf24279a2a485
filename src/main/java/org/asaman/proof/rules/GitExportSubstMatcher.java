package org.asaman.proof.rules;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.engine.source.git.GitCommitTree;

/// Checks what `git archive` writes for `$Format:...$`. Most values follow from the commit. The
/// others depend on the publisher's tags and branches, and may hold nothing but their names.
record GitExportSubstMatcher(GitCommitTree commit) {
  private static final int MOST_PLACEHOLDERS = 50;
  private static final Pattern FORMAT = Pattern.compile("\\$Format:([^$]{0,500}+)\\$");
  private static final Pattern PLACEHOLDER =
      Pattern.compile("%(\\([^)]*+\\)|x\\p{XDigit}{2}|[ac].|.)|[^%]++");
  private static final String NAME = "\\w[\\w./+#@-]{0,100}";

  /// Whether `found` is the template with all of its places filled in.
  boolean fills(String template, String found) {
    List<MatchResult> formats = FORMAT.matcher(template).results().toList();
    if (formats.stream().flatMap(one -> PLACEHOLDER.matcher(one.group(1)).results()).count()
        > MOST_PLACEHOLDERS) {
      return false;
    }
    int from = 0;
    int at = 0;
    for (MatchResult format : formats) {
      String before = template.substring(from, format.start());
      Matcher value =
          Pattern.compile(
                  PLACEHOLDER
                      .matcher(format.group(1))
                      .results()
                      .map(part -> pattern(part.group()))
                      .collect(Collectors.joining()))
              .matcher(found);
      if (!found.startsWith(before, at)
          || !value.region(at + before.length(), found.length()).lookingAt()) {
        return false;
      }
      from = format.end();
      at = value.end();
    }
    return found.substring(at).equals(template.substring(from));
  }

  private String pattern(String part) {
    if (part.startsWith("%(describe")) {
      // Git fills in only one of these in an archive, and none before 2.32.
      return "(?>%s|%s-\\d{1,6}-g%s|%s|)"
          .formatted(Pattern.quote(part), NAME, shortened(commit.commit()), tags());
    }
    return switch (part) {
      case "%d" -> "(?: \\(" + refs() + "\\))?+";
      case "%D" -> "(?:" + refs() + ")?+";
      case "%h", "%t", "%p" ->
          Stream.of(
                  commit.expandPlaceholder(part.toUpperCase(Locale.ROOT)).orElseThrow().split(" "))
              .map(GitExportSubstMatcher::shortened)
              .collect(Collectors.joining(" "));
      // Git 2.45 changed how it writes UTC.
      case "%cI", "%aI" ->
          commit
              .expandPlaceholder(part)
              .orElseThrow()
              .replaceFirst("(Z|\\+00:00)$", "(?:Z|+00:00)")
              .replace("+", "\\+");
      default ->
          Pattern.quote(part.startsWith("%") ? commit.expandPlaceholder(part).orElse(part) : part);
    };
  }

  private String tags() {
    return commit.tags().stream()
        .sorted(Comparator.comparingInt(String::length).reversed())
        .limit(200)
        .map(tag -> "|" + Pattern.quote(tag))
        .collect(Collectors.joining("", "(?:(?!)", ")"));
  }

  /// Tools take the version from the tags. The branches of that day are gone.
  private String refs() {
    String ref = "(?>tag: " + tags() + "|(?!tag: )(?:HEAD -> )?+" + NAME + ")";
    return ref + "(?:, " + ref + "){0,50}+";
  }

  /// The start of an id, with at least four digits.
  private static String shortened(String id) {
    return id.isEmpty()
        ? ""
        : IntStream.rangeClosed(4, id.length()).boxed().toList().reversed().stream()
            .map(length -> id.substring(0, length))
            .collect(Collectors.joining("|", "(?>", ")"));
  }
}
