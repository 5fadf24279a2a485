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

/// Splits Python source into tokens, and drops its comments. Meson's files split in the same way.
public final class PythonTokenizer {
  private static final int MOST_TOKENS = 500_000;
  private static final Pattern WORD = Pattern.compile("(?U)\\d[\\w.]*+|\\w++");
  private static final Pattern QUOTE = Pattern.compile("(?i)([rbuft]{0,2})('''|\"\"\"|'|\")");
  private static final Pattern SIGN =
      Pattern.compile("(?s)(\\*\\*|//|<<|>>|[-+*/%&|^@<>=!:])=?|->|.");

  /// Another encoding, such as UTF-7, can turn a comment into code.
  private static final Pattern ENCODING =
      Pattern.compile(
          "(?di)\\A(?:.*\n)?[ \t\f]*#.*?coding[:=][ \t]*+(?!(?:utf.?8|ascii|us-ascii|latin.?1|iso.8859.15?)(?![\\w.-]))[\\w.-]");

  private final String source;
  private final List<PythonToken> tokens = new ArrayList<>();
  private final Deque<Integer> indents = new ArrayDeque<>(List.of(0));
  private int at;
  private int brackets;

  private PythonTokenizer(String source) {
    this.source = source;
  }

  /// The tokens of a whole file.
  ///
  /// @throws IllegalArgumentException if Python would not read it, or would read it differently
  public static List<PythonToken> of(String text) {
    String source =
        text.replaceFirst("^\uFEFF", "").replace("\r\n", "\n").replace('\r', '\n') + "\n";
    if (ENCODING.matcher(source).lookingAt() || source.indexOf(0) >= 0) {
      throw new IllegalArgumentException("not in a usual encoding");
    }
    return new PythonTokenizer(source).read();
  }

  private List<PythonToken> read() {
    int lineStart = 0;
    while (at < source.length()) {
      char next = source.charAt(at);
      if (next == '#') {
        at = source.indexOf('\n', at);
      } else if (source.startsWith("\\\n", at)) {
        at += 2;
      } else if (next == '\n') {
        at++;
        if (brackets == 0 && lineStart < 0) {
          add(Kind.NEWLINE, "");
        }
        lineStart = brackets == 0 ? at : -1;
      } else if (next == ' ' || next == '\t' || next == '\f') {
        at++;
      } else {
        if (lineStart >= 0) {
          indent(
              source
                  .substring(lineStart, at)
                  .replace("\f", "")
                  .replace("\t", " ".repeat(8))
                  .length());
          lineStart = -1;
        }
        word();
      }
    }
    indent(0);
    add(Kind.END, "");
    return tokens;
  }

  private void indent(int width) {
    if (width > indents.element()) {
      indents.push(width);
      add(Kind.INDENT, "");
    }
    while (width < indents.element()) {
      indents.pop();
      add(Kind.DEDENT, "");
    }
  }

  private void word() {
    Matcher quote = QUOTE.matcher(source).region(at, source.length());
    if (quote.lookingAt()) {
      at = quote.end();
      string(quote.group(1).toLowerCase(Locale.ROOT), quote.group(2));
      return;
    }
    Matcher word = quote.usePattern(WORD);
    if (word.lookingAt()) {
      add(Character.isDigit(source.charAt(at)) ? Kind.NUMBER : Kind.NAME, word.group());
    } else if (source.startsWith("->", at)) {
      add(Kind.SIGN, "->");
    } else if (word.usePattern(SIGN).lookingAt()) {
      add(Kind.SIGN, word.group());
      brackets += "([{".contains(word.group()) ? 1 : ")]}".contains(word.group()) ? -1 : 0;
    }
    at += tokens.getLast().text().length();
  }

  private void string(String prefix, String quote) {
    StringBuilder text = new StringBuilder();
    while (!source.startsWith(quote, at)) {
      if (at + 1 >= source.length() || (quote.length() == 1 && source.charAt(at) == '\n')) {
        throw new IllegalArgumentException("a string is not closed");
      }
      char next = source.charAt(at++);
      if (next == '\\') {
        text.append(next).append(source.charAt(at++));
      } else {
        text.append(next == '\n' && !prefix.contains("r") ? "\\n" : String.valueOf(next));
      }
    }
    at += quote.length();
    add(
        prefix.contains("f") || prefix.contains("t") ? Kind.FORMAT : Kind.STRING,
        prefix.contains("r") ? text.toString() : PythonStringLiteral.unescape(text.toString()));
  }

  private void add(Kind kind, String text) {
    if (tokens.size() >= MOST_TOKENS) {
      throw new IllegalArgumentException("more than " + MOST_TOKENS + " tokens");
    }
    tokens.add(new PythonToken(kind, text));
  }
}
