package org.asaman.check.rules;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.host.git.GitCommitTree;

/// Checks that a file's `$Format:...$` placeholders were expanded the way `git archive` would
/// expand them for the given commit.
record GitArchivePlaceholderMatcher(GitCommitTree commit) {
  private static final int MAX_PLACEHOLDERS = 50;
  private static final Pattern FORMAT_DIRECTIVE_PATTERN =
      Pattern.compile("\\$Format:([^$]{0,500}+)\\$");
  private static final Pattern PLACEHOLDER_OR_TEXT_PATTERN =
      Pattern.compile("%(\\([^)]*+\\)|x\\p{XDigit}{2}|[ac].|.)|[^%]++");
  private static final String REF_NAME_REGEX = "\\w[\\w./+#@-]{0,100}";

  /// Returns true if `publishedText` equals `template` with every `$Format:...$` placeholder
  /// expanded.
  boolean matchesExpansion(String template, String publishedText) {
    List<MatchResult> directives = FORMAT_DIRECTIVE_PATTERN.matcher(template).results().toList();
    if (directives.stream()
            .flatMap(directive -> PLACEHOLDER_OR_TEXT_PATTERN.matcher(directive.group(1)).results())
            .count()
        > MAX_PLACEHOLDERS) {
      return false;
    }
    int templateOffset = 0;
    int publishedOffset = 0;
    for (MatchResult directive : directives) {
      String literalPrefix = template.substring(templateOffset, directive.start());
      Matcher expansionMatcher =
          Pattern.compile(
                  PLACEHOLDER_OR_TEXT_PATTERN
                      .matcher(directive.group(1))
                      .results()
                      .map(formatToken -> buildExpansionRegex(formatToken.group()))
                      .collect(Collectors.joining()))
              .matcher(publishedText);
      if (!publishedText.startsWith(literalPrefix, publishedOffset)
          || !expansionMatcher
              .region(publishedOffset + literalPrefix.length(), publishedText.length())
              .lookingAt()) {
        return false;
      }
      templateOffset = directive.end();
      publishedOffset = expansionMatcher.end();
    }
    return publishedText.substring(publishedOffset).equals(template.substring(templateOffset));
  }

  private String buildExpansionRegex(String formatToken) {
    if (formatToken.startsWith("%(describe")) {
      // `%(describe)` may stay unexpanded: Git expands only one per archive, and none before
      // version 2.32.
      return "(?>%s|%s-\\d{1,6}-g%s|%s|)"
          .formatted(
              Pattern.quote(formatToken),
              REF_NAME_REGEX,
              buildAbbreviatedIdRegex(commit.commit()),
              buildTagRegex());
    }
    return switch (formatToken) {
      case "%d" -> "(?: \\(" + buildRefListRegex() + "\\))?+";
      case "%D" -> "(?:" + buildRefListRegex() + ")?+";
      case "%h", "%t", "%p" ->
          Stream.of(
                  commit
                      .expandPlaceholder(formatToken.toUpperCase(Locale.ROOT))
                      .orElseThrow()
                      .split(" "))
              .map(GitArchivePlaceholderMatcher::buildAbbreviatedIdRegex)
              .collect(Collectors.joining(" "));
      // Git 2.45 and later write UTC as `Z` instead of `+00:00`, so accept both.
      case "%cI", "%aI" ->
          commit
              .expandPlaceholder(formatToken)
              .orElseThrow()
              .replaceFirst("(Z|\\+00:00)$", "(?:Z|+00:00)")
              .replace("+", "\\+");
      default ->
          Pattern.quote(
              formatToken.startsWith("%")
                  ? commit.expandPlaceholder(formatToken).orElse(formatToken)
                  : formatToken);
    };
  }

  private String buildTagRegex() {
    return commit.tags().stream()
        .sorted(Comparator.comparingInt(String::length).reversed())
        .limit(200)
        .map(tag -> "|" + Pattern.quote(tag))
        .collect(Collectors.joining("", "(?:(?!)", ")"));
  }

  /// Builds a regex for the list of refs that Git could print for this commit, such as `HEAD ->
  /// main, tag: v1.0`.
  private String buildRefListRegex() {
    // Allow only the commit's real tags, because build backends derive the version from them. Allow
    // any branch name, because branches move after a release.
    String refRegex =
        "(?>tag: " + buildTagRegex() + "|(?!tag: )(?:HEAD -> )?+" + REF_NAME_REGEX + ")";
    return refRegex + "(?:, " + refRegex + "){0,50}+";
  }

  /// Builds a regex that matches any prefix of a Git object ID with at least four hex digits.
  private static String buildAbbreviatedIdRegex(String objectId) {
    return objectId.isEmpty()
        ? ""
        : IntStream.rangeClosed(4, objectId.length()).boxed().toList().reversed().stream()
            .map(length -> objectId.substring(0, length))
            .collect(Collectors.joining("|", "(?>", ")"));
  }
}
