package org.asaman.formats.requirements;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One PEP 440 version clause, such as `>=1.4`. `version` is kept as it was written.
public record VersionSpecifier(Operator operator, String version) {

  public enum Operator {
    ARBITRARY("==="),
    COMPATIBLE("~="),
    EQUAL("=="),
    NOT_EQUAL("!="),
    AT_MOST("<="),
    AT_LEAST(">="),
    LESS("<"),
    GREATER(">");

    final String symbol;

    Operator(String symbol) {
      this.symbol = symbol;
    }

    public String symbol() {
      return symbol;
    }

    /// Returns the operator that `text` starts with, preferring the longest match.
    static Operator parsePrefix(String text) {
      return Arrays.stream(values())
          .filter(operator -> text.startsWith(operator.symbol))
          .findFirst()
          .orElseThrow(() -> new IllegalArgumentException("no operator: '" + text + "'"));
    }
  }

  private static final String PRE_POST_DEV_REGEX =
      "(?:[-_.]?(?:alpha|beta|preview|pre|a|b|c|rc)[-_.]?[0-9]*)?"
          + "(?:-[0-9]+|[-_.]?(?:post|rev|r)[-_.]?[0-9]*)?"
          + "(?:[-_.]?dev[-_.]?[0-9]*)?";

  /// Matches one clause, such as `>=1.4`. Has no `^` or `$`, so it can also match inside a longer
  /// requirement.
  static final Pattern PATTERN =
      Pattern.compile(
          ("===%S*[^;)%S]*"
                  + "|(?:==|!=)%S*%E[0-9]+(?:\\.[0-9]+)*+"
                  + "(?:\\.\\*|%P(?:\\+[a-z0-9]+(?:[-_.][a-z0-9]+)*+)?)?"
                  + "|~=%S*%E[0-9]+(?:\\.[0-9]+)++%P"
                  + "|(?:<=|>=|<|>)%S*%E[0-9]+(?:\\.[0-9]+)*+%P")
              .replace("[^;)%S]", "[^;)" + PythonStringMethods.WHITESPACE_CHARS + "]")
              .replace("%S", "[" + PythonStringMethods.WHITESPACE_CHARS + "]")
              .replace("%E", "v?(?:[0-9]+!)?")
              .replace("%P", PRE_POST_DEV_REGEX),
          Pattern.CASE_INSENSITIVE);

  public static VersionSpecifier parse(String text) {
    String spec = PythonStringMethods.strip(text);
    Matcher matcher = PATTERN.matcher(spec);
    if (!matcher.matches()) {
      boolean hasSingleEquals = spec.startsWith("=") && !spec.startsWith("==");
      String hint = hasSingleEquals ? "; did you mean '=='?" : "";
      throw new IllegalArgumentException(
          "'" + spec + "' is not a version specifier (PEP 440)" + hint);
    }
    Operator operator = Operator.parsePrefix(spec);
    VersionSpecifier specifier =
        new VersionSpecifier(
            operator, PythonStringMethods.strip(spec.substring(operator.symbol.length())));
    if (operator != Operator.ARBITRARY) {
      Version.parse(specifier.versionWithoutWildcard());
    }
    return specifier;
  }

  /// Returns true for `==V.*` and `!=V.*`.
  boolean isWildcard() {
    return operator != Operator.ARBITRARY && version.endsWith(".*");
  }

  /// Returns `1.0` for `==1.0` or `===1.0`, and empty for a range or wildcard. The result is not
  /// always the only match: `==1.0` also allows `1.0+cpu`.
  Optional<Version> pinnedVersion() {
    return switch (operator) {
      case EQUAL, ARBITRARY -> Version.tryParse(version);
      case COMPATIBLE, NOT_EQUAL, AT_MOST, AT_LEAST, LESS, GREATER -> Optional.empty();
    };
  }

  private String versionWithoutWildcard() {
    return isWildcard() ? version.substring(0, version.length() - 2) : version;
  }

  /// Returns true if this clause opts in to pre-releases by mentioning one, as in `>=1.0rc1`.
  boolean enablesPrereleases() {
    return operator != Operator.NOT_EQUAL
        && !isWildcard()
        && Version.tryParse(version).map(Version::isPrerelease).orElse(false);
  }

  /// Returns true if the candidate satisfies this clause. `===` compares `candidateText`; all other
  /// operators compare the parsed version.
  boolean contains(String candidateText, Optional<Version> candidate) {
    if (operator == Operator.ARBITRARY) {
      return candidateText.toLowerCase(Locale.ROOT).equals(version.toLowerCase(Locale.ROOT));
    }
    return candidate.isPresent() && contains(candidate.get());
  }

  private boolean contains(Version candidate) {
    Version specVersion = Version.parse(versionWithoutWildcard());
    return switch (operator) {
      case ARBITRARY -> throw new IllegalStateException("compared by spelling");
      case EQUAL -> matchesEquality(candidate, specVersion);
      case NOT_EQUAL -> !matchesEquality(candidate, specVersion);
      case COMPATIBLE ->
          candidate.compareTo(specVersion) >= 0
              && candidate.compareTo(specVersion.firstAfterPrefix(specVersion.release().size() - 1))
                  < 0;
      case AT_LEAST -> candidate.compareTo(specVersion) >= 0;
      case AT_MOST -> candidate.withoutLocal().compareTo(specVersion) <= 0;
      case LESS ->
          candidate.compareTo(specVersion) < 0 && !isExcludedPrerelease(candidate, specVersion);
      case GREATER ->
          candidate.withoutLocal().compareTo(specVersion) > 0
              && !isExcludedPostRelease(candidate, specVersion);
    };
  }

  /// Implements `==`. The candidate's local version label is ignored unless the specifier has one.
  private boolean matchesEquality(Version candidate, Version specVersion) {
    if (isWildcard()) {
      return candidate.compareTo(specVersion.firstOfRelease()) >= 0
          && candidate.compareTo(specVersion.firstAfterPrefix(specVersion.release().size())) < 0;
    }
    return (specVersion.local().isPresent() ? candidate : candidate.withoutLocal())
        .equals(specVersion);
  }

  /// Applies PEP 440's rule that `<V` excludes pre-releases of V, unless V is itself a pre-release.
  private static boolean isExcludedPrerelease(Version candidate, Version specVersion) {
    return !specVersion.isPrerelease() && candidate.compareTo(specVersion.firstDevRelease()) >= 0;
  }

  /// Applies PEP 440's rule that `>V` excludes post-releases of V, unless V is itself a
  /// post-release or a development release.
  private static boolean isExcludedPostRelease(Version candidate, Version specVersion) {
    return specVersion.post() == null
        && specVersion.dev() == null
        && candidate.equalsIgnoringPostDevAndLocal(specVersion);
  }

  /// Returns a canonical string that is equal for equivalent clauses, such as `==1.0` and
  /// `==1.0.0`.
  public String canonical() {
    if (operator == Operator.ARBITRARY || isWildcard()) {
      return toString();
    }
    Version specVersion = Version.parse(version);
    return operator.symbol
        + (operator == Operator.COMPATIBLE
            ? specVersion.toString()
            : specVersion.withoutTrailingZeros());
  }

  @Override
  public String toString() {
    return operator.symbol + version;
  }
}
