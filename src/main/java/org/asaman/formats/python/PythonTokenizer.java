package org.asaman.formats.python;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.python.PythonToken.Kind;
import org.asaman.formats.requirements.PythonStringLiteral;

/// Splits Python source into tokens, dropping comments. Also used for Meson build files, which
/// tokenize the same way.
public final class PythonTokenizer {
  private static final int MAX_TOKENS = 500_000;
  private static final Pattern NAME_OR_NUMBER_PATTERN = Pattern.compile("(?U)\\d[\\w.]*+|\\w++");
  private static final Pattern STRING_START_PATTERN =
      Pattern.compile("(?i)([rbuft]{0,2})('''|\"\"\"|'|\")");
  private static final Pattern OPERATOR_PATTERN =
      Pattern.compile("(?s)(\\*\\*|//|<<|>>|[-+*/%&|^@<>=!:])=?|->|.");

  /// Matches a `coding:` declaration other than UTF-8, ASCII, Latin-1 or Latin-9. An encoding such
  /// as UTF-7 can turn an apparent comment into code.
  private static final Pattern UNSAFE_ENCODING_PATTERN =
      Pattern.compile(
          "(?di)\\A(?:.*\n)?[ \t\f]*#.*?coding[:=][ \t]*+(?!(?:utf.?8|ascii|us-ascii|latin.?1|iso.8859.15?)(?![\\w.-]))[\\w.-]");

  private final String source;
  private final List<PythonToken> tokens = new ArrayList<>();
  private final Deque<Integer> indents = new ArrayDeque<>(List.of(0));
  private int position;
  private int bracketDepth;

  private PythonTokenizer(String source) {
    this.source = source;
  }

  /// Tokenizes a whole source file.
  ///
  /// @throws IllegalArgumentException if the source is malformed or declares an unusual encoding.
  ///   For example, UTF-7 can disguise code as a comment
  public static List<PythonToken> tokenize(String text) {
    String source =
        text.replaceFirst("^\uFEFF", "").replace("\r\n", "\n").replace('\r', '\n') + "\n";
    if (UNSAFE_ENCODING_PATTERN.matcher(source).lookingAt() || source.indexOf(0) >= 0) {
      throw new IllegalArgumentException("not in a usual encoding");
    }
    return new PythonTokenizer(source).readTokens();
  }

  private List<PythonToken> readTokens() {
    int lineStart = 0;
    while (position < source.length()) {
      char next = source.charAt(position);
      if (next == '#') {
        position = source.indexOf('\n', position);
      } else if (source.startsWith("\\\n", position)) {
        position += 2;
      } else if (next == '\n') {
        position++;
        if (bracketDepth == 0 && lineStart < 0) {
          add(Kind.NEWLINE, "");
        }
        lineStart = bracketDepth == 0 ? position : -1;
      } else if (next == ' ' || next == '\t' || next == '\f') {
        position++;
      } else {
        if (lineStart >= 0) {
          updateIndentation(
              source
                  .substring(lineStart, position)
                  .replace("\f", "")
                  .replace("\t", " ".repeat(8))
                  .length());
          lineStart = -1;
        }
        readToken();
      }
    }
    updateIndentation(0);
    add(Kind.END, "");
    return tokens;
  }

  private void updateIndentation(int width) {
    if (width > indents.element()) {
      indents.push(width);
      add(Kind.INDENT, "");
    }
    while (width < indents.element()) {
      indents.pop();
      add(Kind.DEDENT, "");
    }
  }

  private void readToken() {
    Matcher stringStart = STRING_START_PATTERN.matcher(source).region(position, source.length());
    if (stringStart.lookingAt()) {
      position = stringStart.end();
      readString(stringStart.group(1).toLowerCase(Locale.ROOT), stringStart.group(2));
      return;
    }
    Matcher matcher = stringStart.usePattern(NAME_OR_NUMBER_PATTERN);
    if (matcher.lookingAt()) {
      add(Character.isDigit(source.charAt(position)) ? Kind.NUMBER : Kind.NAME, matcher.group());
    } else if (source.startsWith("->", position)) {
      add(Kind.OPERATOR, "->");
    } else if (matcher.usePattern(OPERATOR_PATTERN).lookingAt()) {
      add(Kind.OPERATOR, matcher.group());
      bracketDepth +=
          "([{".contains(matcher.group()) ? 1 : ")]}".contains(matcher.group()) ? -1 : 0;
    }
    position += tokens.getLast().text().length();
  }

  private void readString(String prefix, String quote) {
    StringBuilder text = new StringBuilder();
    while (!source.startsWith(quote, position)) {
      if (position + 1 >= source.length()
          || (quote.length() == 1 && source.charAt(position) == '\n')) {
        throw new IllegalArgumentException("a string is not closed");
      }
      char next = source.charAt(position++);
      if (next == '\\') {
        text.append(next).append(source.charAt(position++));
      } else {
        text.append(next == '\n' && !prefix.contains("r") ? "\\n" : String.valueOf(next));
      }
    }
    position += quote.length();
    add(
        prefix.contains("f") || prefix.contains("t") ? Kind.F_STRING : Kind.STRING,
        prefix.contains("r") ? text.toString() : PythonStringLiteral.unescape(text.toString()));
  }

  private void add(Kind kind, String text) {
    if (tokens.size() >= MAX_TOKENS) {
      throw new IllegalArgumentException("more than " + MAX_TOKENS + " tokens");
    }
    tokens.add(new PythonToken(kind, text));
  }
}
