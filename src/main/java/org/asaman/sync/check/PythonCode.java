package org.asaman.sync.check;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.python.PythonSource;
import org.asaman.formats.python.PythonToken;
import org.asaman.formats.python.PythonTokenizer;

/// Compares two texts of a Python module. An empty argument is a file that is too large to read.
final class PythonCode {
  private static final Pattern COMMENT_OR_SPACE_PATTERN = Pattern.compile("#.*|\\s+");

  private static final String VERSION_REGEX =
      "(?:v?\\d[\\w.+!-]*+|\\d[\\d:.+ TZ-]*+|g?[0-9a-f]{7,64}+|dev\\w*+|unknown|)";
  private static final String PLAIN_VALUE_REGEX =
      "(?:'%1$s'|\"%1$s\"|\\d++|None)".formatted(VERSION_REGEX);

  /// Matches a top-level line such as `__version__ = "1.0"` or `git_revision = None`.
  private static final Pattern VERSION_LINE_PATTERN =
      Pattern.compile(
          "(?im)^((?:\\w*(?:version|revision|commit|git_|build_?(?:date|time))\\w*+(?:: str)? ?= ?){1,3})"
              + "(?:%1$s|\\((?:%1$s(?:, ?)?){1,9}\\))$".formatted(PLAIN_VALUE_REGEX));

  /// Matches the first line of a script that only names a Python, which installers replace.
  private static final Pattern SHEBANG_PATTERN =
      Pattern.compile("\\A#! ?(\\S*env )?\\S*python[\\w.]*( -[A-Za-z]+)?\\s*\\n");

  private PythonCode() {}

  /// Returns true if only comments and blank space differ.
  static boolean isSame(Optional<byte[]> first, Optional<byte[]> second) {
    return isSameText(decode(first), decode(second));
  }

  /// Like [#isSame], but the values of variables such as `__version__` may differ too.
  static boolean isSameButForVersion(Optional<byte[]> first, Optional<byte[]> second) {
    UnaryOperator<String> hideValues =
        text -> VERSION_LINE_PATTERN.matcher(text).replaceAll("$1 0");
    return isSameText(decode(first).map(hideValues), decode(second).map(hideValues));
  }

  /// Returns true if two scripts differ only in line endings, and in the Python that runs them.
  static boolean isSameScript(Optional<byte[]> first, Optional<byte[]> second) {
    Function<byte[], String> normalize =
        content ->
            SHEBANG_PATTERN
                .matcher(new String(content, StandardCharsets.ISO_8859_1).replace("\r\n", "\n"))
                .replaceFirst("#!python\n");
    return first.isPresent() && first.map(normalize).equals(second.map(normalize));
  }

  private static boolean isSameText(Optional<String> first, Optional<String> second) {
    Function<String, Optional<List<PythonToken>>> tokenize =
        text -> ExceptionTranslator.tryParse(() -> PythonTokenizer.tokenize(text));
    // Compare the text as well as the tokens, because tokens omit string prefixes such as the `b`
    // in `b"a"`.
    UnaryOperator<String> compact = text -> COMMENT_OR_SPACE_PATTERN.matcher(text).replaceAll("");
    return first.map(compact).equals(second.map(compact))
        && first
            .flatMap(tokenize)
            .filter(tokens -> second.flatMap(tokenize).equals(Optional.of(tokens)))
            .isPresent();
  }

  private static Optional<String> decode(Optional<byte[]> content) {
    return content.flatMap(PythonSource::decode).map(PythonSource::text);
  }
}
