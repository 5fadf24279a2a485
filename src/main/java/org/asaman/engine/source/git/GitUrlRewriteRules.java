package org.asaman.engine.source.git;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/// The user's `url.<base>.insteadOf` settings. They predict how git will rewrite a URL, without
/// starting a git process for each URL.
///
/// With `includeIf` in git's configuration, a clone can have different rules. So never use this
/// prediction to decide where a request or a token goes.
record GitUrlRewriteRules(List<Rule> rules) {
  private static final Pattern RULE_PATTERN =
      Pattern.compile("url\\.([^\0]*)\\.insteadof\n([^\0]*)\0");

  record Rule(String base, String prefix) {}

  static GitUrlRewriteRules read(GitRunner git) {
    String listing =
        git.runOptional("config", "--null", "--get-regexp", "^url\\..*\\.insteadof$").orElse("");
    return new GitUrlRewriteRules(
        RULE_PATTERN
            .matcher(listing)
            .results()
            .map(match -> new Rule(match.group(1), match.group(2)))
            .toList());
  }

  /// Applies the rule with the longest matching prefix, as git does.
  String apply(String url) {
    return rules.stream()
        .filter(rule -> url.startsWith(rule.prefix()))
        .max(Comparator.comparingInt(rule -> rule.prefix().length()))
        .map(rule -> rule.base() + url.substring(rule.prefix().length()))
        .orElse(url);
  }
}
