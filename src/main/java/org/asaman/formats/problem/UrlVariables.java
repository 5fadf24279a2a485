package org.asaman.formats.problem;

import java.net.URI;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Remembers the URLs in which the current command has expanded a `${VARIABLE}`, so that files and
/// messages get the variable instead of its value, which may be a secret.
///
/// An index links to its files with the value in their URLs. So this class remembers how a URL
/// starts, such as `https://host/${TOKEN}`, and recognizes that start in any text. It leaves out
/// credentials and queries, which asaman never stores or prints.
public final class UrlVariables {
  private static final Pattern URL_PATTERN =
      Pattern.compile("(?:(?i:https?|ssh|git)://|\\$\\{)[^\\s'\"?#;]*+");
  private static final Pattern REMOTE_URL_PATTERN =
      Pattern.compile("((?i:https?|ssh|git)://)(?:[^/]*@)?([^/?#@][^?#]*?)/*(?:[?#].*)?");
  private static final Pattern ARCHIVE_PATTERN = Pattern.compile(".*\\.(whl|zip|tgz|tar\\.\\w+)");
  private static final Pattern ENCODED_VARIABLE_PATTERN = Pattern.compile("\\$%7B(\\w+)%7D");
  private static final String SEGMENT_END = "(?![\\w~%-]|\\.\\w|:\\d)";

  /// A path segment of this length is hidden in every URL, as an index may repeat its token in
  /// links to another host. A shorter value, such as `simple`, would match by chance.
  private static final int MIN_TOKEN_LENGTH = 12;

  private record Replacement(Pattern expanded, String written) {}

  /// The replacements by their expanded text, with the longest first.
  private final NavigableMap<String, Replacement> byExpandedText =
      new ConcurrentSkipListMap<>(
          Comparator.comparingInt(String::length)
              .reversed()
              .thenComparing(Comparator.naturalOrder()));

  private UrlVariables() {}

  private static Map<String, Replacement> replacements() {
    return CommandScope.get(UrlVariables.class, UrlVariables::new).byExpandedText;
  }

  /// Remembers each URL in `text` that has a variable in its host or path.
  ///
  /// @param expander expands the variables in any part of `text`
  public static void remember(String text, UnaryOperator<String> expander) {
    for (String url : URL_PATTERN.matcher(text).results().map(MatchResult::group).toList()) {
      // Remove the credentials, and then the `@COMMIT` of a git URL.
      String location = SecretRedactor.withoutCredentials(url).replaceFirst("@.*", "");
      int end = -1;
      for (String segment : location.split("/", -1)) {
        end += segment.length() + 1;
        String value = expander.apply(segment);
        String written = location.substring(0, end);
        Matcher expanded = REMOTE_URL_PATTERN.matcher(expander.apply(written));
        if (!value.equals(segment) && expanded.matches()) {
          String scheme = expanded.group(1);
          rememberStart(
              written.replaceFirst("^[^/]*://", scheme), scheme, expanded.group(2), value);
          if (segment.matches("\\$\\{\\w+}")) {
            Stream.of(value.replaceFirst("^\\w+://[^/]*", "").split("/"))
                .forEach(part -> rememberSegment(part, segment));
          }
        }
      }
    }
  }

  /// Hides what may be a token in the path of an index that the user's own settings name: a long
  /// segment with a digit, or a capital letter inside. A file with such a URL is found again by its
  /// hash.
  public static void rememberTokens(URI index) {
    Stream.of(String.valueOf(index.getPath()).split("/"))
        .filter(segment ->
            segment.matches(".*(\\d|[a-z].*[A-Z]|[A-Z].*[A-Z]).*") && index.getHost() != null)
        .forEach(segment -> rememberSegment(segment, "${TOKEN}"));
  }

  private static void rememberSegment(String value, String written) {
    if (value.length() >= MIN_TOKEN_LENGTH) {
      // The segment must be in a remote URL, because a local directory may have the same name.
      String regex = "/(?=%1$s/)(?<=https?://\\S{1,500})%1$s".formatted(toRegex(value));
      replacements()
          .putIfAbsent("/" + value, new Replacement(Pattern.compile(regex), "/" + written));
    }
  }

  /// Remembers the start of a URL, whose last segment expands to `value`. If that value spans
  /// several segments, as in `--index-url ${INDEX}`, a link may leave some of them. Such a link is
  /// written as `${INDEX}/../files`.
  private static void rememberStart(String written, String scheme, String location, String value) {
    // A file name is stored anyway, and a changed one must make the build lock outdated.
    if (!ARCHIVE_PATTERN.matcher(location).matches()) {
      String regex = Pattern.quote(scheme) + "(?:[^/\\s]*@)?" + toRegex(location) + SEGMENT_END;
      replacements().put(scheme + location, new Replacement(Pattern.compile(regex), written));
    }
    String parentValue = value.replaceFirst("/+[^/]+/*$", "");
    if (!parentValue.equals(value) && location.contains("/")) {
      rememberStart(
          written + "/..", scheme, location.substring(0, location.lastIndexOf('/')), parentValue);
    }
  }

  /// Returns a regular expression for `text`, in which any punctuation may be percent-encoded.
  private static String toRegex(String text) {
    return text.codePoints()
        .mapToObj(c ->
            Character.isLetterOrDigit(c)
                ? Character.toString(c)
                : "(?:\\x{%x}|(?i:%%%02x))".formatted(c, c))
        .collect(Collectors.joining());
  }

  /// Puts the variables back into all URLs in `text`.
  public static String conceal(String text) {
    String result = text;
    for (Replacement replacement : replacements().values()) {
      result =
          replacement
              .expanded()
              .matcher(result)
              .replaceAll(Matcher.quoteReplacement(replacement.written()));
    }
    return result;
  }

  /// Returns a stored URL with the values of its variables, or empty if they are unknown.
  ///
  /// Only a remembered start is expanded. Nobody reviews a build lock, so it must not be able to
  /// send a variable to a host of its choice.
  public static Optional<URI> expand(URI url) {
    String text = format(url);
    if (text.equals(url.toString())) {
      return Optional.of(url);
    }
    return replacements().entrySet().stream()
        .filter(entry -> text.startsWith(entry.getValue().written() + "/"))
        .max(
            Comparator.comparingInt(
                (Map.Entry<String, Replacement> entry) -> entry.getValue().written().length()))
        .map(entry -> entry.getKey() + text.substring(entry.getValue().written().length()))
        .flatMap(expanded -> ExceptionTranslator.tryParse(() -> URI.create(expanded)));
  }

  /// Parses a URL that may have variables. A `URI` allows no braces, so they are percent-encoded.
  /// It has no host if a variable stands there.
  public static URI parse(String text) {
    return URI.create(text.replaceAll("\\$\\{(\\w+)}", "\\$%7B$1%7D"));
  }

  /// Formats a URL with its variables as the user wrote them.
  public static String format(URI url) {
    return ENCODED_VARIABLE_PATTERN.matcher(url.toString()).replaceAll("\\${$1}");
  }
}
