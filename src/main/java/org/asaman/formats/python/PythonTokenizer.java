package org.asaman.formats.python;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.python.PythonToken.Kind;
import org.asaman.formats.requirements.PythonStringLiteral;
import org.asaman.formats.text.TextDecoder;

/// Splits Python source into tokens, dropping comments. Also used for Meson build files, which
/// tokenize the same way.
public final class PythonTokenizer {
  /// The text of the synthetic token for a `{` that opens an expression in an f-string.
  static final String FIELD_START = "f{";

  private static final int MAX_SCRIPT_TOKENS = 500_000;
  private static final int MAX_MODULE_TOKENS = 4_000_000;

  private static final int MAX_LOOKAHEAD = 4;
  private static final String STRING_PREFIX_LETTERS = "rbuftRBUFT";

  /// The nesting limit for `{...}` in f-strings. Python allows 150 nested f-strings with three
  /// levels of braces each, which stays below this limit.
  private static final int MAX_FIELD_DEPTH = 500;

  /// Matches a number that a keyword follows without a space, as in `1if x else 2`.
  private static final Pattern NUMBER_BEFORE_KEYWORD_PATTERN =
      Pattern.compile(
          "(?i:0x[\\da-f_]++|0[ob][\\d_]++|[\\d_.]++(?:e[\\d_]++)?+j?+)"
              + "(?=(and|else|for|i[fns]|not|or)\\b)");

  /// Matches a `coding:` declaration other than UTF-8, ASCII, Latin-1 or Latin-9. An encoding such
  /// as UTF-7 can turn an apparent comment into code.
  private static final Pattern UNSAFE_ENCODING_PATTERN =
      Pattern.compile(
          "(?di)\\A(?:.*\n)?[ \t\f]*#.*?coding[:=][ \t]*+(?!(?:utf.?8|ascii|us-ascii|latin.?1|iso.8859.15?)(?![\\w.-]))[\\w.-]");

  private final String source;

  /// The source, padded with NULs. It is an array because `String.charAt` is slow without the JVM's
  /// optimizing JIT compiler.
  private final char[] chars;

  private final boolean isModule;
  private final List<PythonToken> tokens = new ArrayList<>();
  private final Deque<Integer> indents = new ArrayDeque<>(List.of(0));

  /// A cache of recent name, number and operator tokens, indexed by hash. Reusing equal tokens
  /// saves memory in large modules.
  private final PythonToken[] sharedTokens = new PythonToken[1024];

  private int[] offsets = new int[256];
  private int position;
  private int tokenStart;
  private int bracketDepth;
  private int fieldDepth;

  /// The tokens of a file, and the index in the source at which each one starts.
  record Tokens(List<PythonToken> list, IntUnaryOperator offsets) {}

  private PythonTokenizer(String source, boolean isModule) {
    this.source = source;
    this.chars = new char[source.length() + MAX_LOOKAHEAD];
    source.getChars(0, source.length(), chars, 0);
    this.isModule = isModule;
  }

  /// Tokenizes a whole source file. An f-string is one token.
  ///
  /// @throws IllegalArgumentException if the source is malformed or declares an unusual encoding.
  ///   For example, UTF-7 can disguise code as a comment
  public static List<PythonToken> tokenize(String text) {
    return tokenizeScript(text).list();
  }

  static Tokens tokenizeScript(String text) {
    String source =
        TextDecoder.withoutByteOrderMark(text).replace("\r\n", "\n").replace('\r', '\n') + "\n";
    if (UNSAFE_ENCODING_PATTERN.matcher(source).lookingAt() || source.indexOf(0) >= 0) {
      throw new IllegalArgumentException("not in a usual encoding");
    }
    return new PythonTokenizer(source, /* isModule= */ false).readTokens();
  }

  /// Tokenizes a module, including the expressions in f-strings. The tokens of each expression are
  /// enclosed in [#FIELD_START] and `}`. Docstrings become empty strings, to save memory.
  static Tokens tokenizeModule(PythonSource source) {
    return new PythonTokenizer(source.text(), /* isModule= */ true).readTokens();
  }

  private Tokens readTokens() {
    int lineStart = 0;
    while (skipSpaceAndComment()) {
      if (peek(0) == '\n') {
        position++;
        if (bracketDepth == 0 && lineStart < 0) {
          add(Kind.NEWLINE, "");
        }
        lineStart = bracketDepth == 0 ? position : -1;
      } else {
        if (lineStart >= 0) {
          updateIndentation(measureIndentation(lineStart));
          lineStart = -1;
        }
        readToken();
      }
    }
    updateIndentation(0);
    add(Kind.END, "");
    int[] starts = offsets;
    return new Tokens(tokens, index -> starts[index]);
  }

  /// Moves to the next token or line break. Returns false at the end of the source.
  private boolean skipSpaceAndComment() {
    while (true) {
      char next = peek(0);
      if (next == ' ' || next == '\t' || next == '\f') {
        position++;
      } else if (next == '#') {
        position = source.indexOf('\n', position);
      } else if (next == '\\' && peek(1) == '\n') {
        position += 2;
      } else {
        return position < source.length();
      }
    }
  }

  private char peek(int distance) {
    return chars[position + distance];
  }

  /// Returns the width of a line's indentation. As in Python, a form feed resets the width to 0,
  /// and a backslash after some indentation ends the measurement.
  private int measureIndentation(int lineStart) {
    int width = 0;
    for (int i = lineStart; i < position && (width == 0 || chars[i] != '\\'); i++) {
      width =
          switch (chars[i]) {
            case ' ' -> width + 1;
            case '\t' -> (width / 8 + 1) * 8;
            default -> 0;
          };
    }
    return width;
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
    tokenStart = position;
    char first = peek(0);
    if (first >= '0' && first <= '9') {
      readNumber();
    } else if (isNamePart(first) || isQuote(first)) {
      while (isNamePart(peek(0))) {
        position++;
      }
      if (isQuote(peek(0)) && isAfterStringPrefix()) {
        readString(source.substring(tokenStart, position).toLowerCase(Locale.ROOT));
      } else {
        addShared(Kind.NAME);
      }
    } else {
      position++;
      switch (first) {
        case '(', '[', '{' -> bracketDepth++;
        case ')', ']', '}' -> bracketDepth--;
        case '*', '/', '<', '>' -> {
          position += peek(0) == first ? 1 : 0;
          position += peek(0) == '=' ? 1 : 0;
        }
        case '-' -> position += peek(0) == '=' || peek(0) == '>' ? 1 : 0;
        case '+', '%', '&', '|', '^', '@', '=', '!', ':' -> position += peek(0) == '=' ? 1 : 0;
        default -> {}
      }
      addShared(Kind.OPERATOR);
    }
  }

  /// Whether `c` can be part of an identifier. Python's tokenizer also accepts any non-ASCII
  /// character.
  private static boolean isNamePart(char c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || c == '_'
        || c > 127;
  }

  private static boolean isQuote(char c) {
    return c == '"' || c == '\'';
  }

  private boolean isAfterStringPrefix() {
    return position == tokenStart
        || (position <= tokenStart + 2
            && STRING_PREFIX_LETTERS.indexOf(chars[tokenStart]) >= 0
            && STRING_PREFIX_LETTERS.indexOf(chars[position - 1]) >= 0);
  }

  private void readNumber() {
    while ((peek(0) >= '0' && peek(0) <= '9') || peek(0) == '.') {
      position++;
    }
    if (isNamePart(peek(0))) {
      Matcher number = NUMBER_BEFORE_KEYWORD_PATTERN.matcher(source);
      if (number.region(tokenStart, source.length()).lookingAt()) {
        position = number.end();
      } else {
        while (isNamePart(peek(0)) || peek(0) == '.') {
          position++;
        }
      }
    }
    addShared(Kind.NUMBER);
  }

  private void readString(String prefix) {
    String quote = String.valueOf(peek(0)).repeat(peek(1) == peek(0) && peek(2) == peek(0) ? 3 : 1);
    Kind kind = prefix.contains("f") || prefix.contains("t") ? Kind.F_STRING : Kind.STRING;
    boolean isRaw = prefix.contains("r");
    boolean hasFields = isModule && kind == Kind.F_STRING;
    char quoteChar = peek(0);
    position += quote.length();
    int start = position;
    boolean hasEscapes = false;
    while (peek(0) != quoteChar || !source.startsWith(quote, position)) {
      char next = peek(0);
      if (next >= ' ' && next != '\\' && next != '{') {
        position++;
        continue;
      }
      if (position + 1 >= source.length() || (next == '\n' && quote.length() == 1)) {
        throw new IllegalArgumentException("a string is not closed");
      }
      if (next == '\\') {
        hasEscapes = !isRaw;
        if (hasFields && !isRaw && source.startsWith("N{", position + 1)) {
          position++; // The braces of `\N{DASH}` are no field.
        } else if (hasFields && peek(1) == '{') {
          position--; // A backslash does not escape a brace.
        }
        position += 2;
      } else if (hasFields && next == '{' && peek(1) != '{') {
        addString(kind, start, hasEscapes);
        readField();
        start = position;
      } else {
        position += hasFields && next == '{' ? 2 : 1;
      }
    }
    boolean isDocstring =
        isModule
            && !hasFields
            && peek(quote.length()) == '\n'
            && (tokens.isEmpty() || tokens.getLast().kind() == Kind.INDENT);
    addString(kind, isDocstring ? position : start, hasEscapes);
    position += quote.length();
  }

  /// Reads one `{expression!conversion:format}` of an f-string. An expression nested in the format,
  /// such as `width` in `{x:{width}}`, is emitted after the outer one.
  private void readField() {
    if (++fieldDepth > MAX_FIELD_DEPTH) {
      throw new IllegalArgumentException("f-strings are nested too deeply");
    }
    position++;
    add(Kind.OPERATOR, FIELD_START);
    int outerDepth = bracketDepth;
    while (skipSpaceAndComment()
        && (bracketDepth > outerDepth || (peek(0) != '}' && peek(0) != ':'))) {
      if (peek(0) == '\n') {
        position++;
      } else {
        readToken();
      }
    }
    add(Kind.OPERATOR, "}");
    while (peek(0) != '}') {
      if (position >= source.length()) {
        throw new IllegalArgumentException("a field is not closed");
      } else if (peek(0) == '{') {
        readField();
      } else if (source.startsWith("\\N{", position)) {
        position = Math.max(position, source.indexOf('}', position)) + 1;
      } else {
        position += source.startsWith("\\\\", position) ? 2 : 1;
      }
    }
    position++;
    fieldDepth--;
  }

  private void addString(Kind kind, int start, boolean hasEscapes) {
    String text = source.substring(start, position);
    if (!hasEscapes) {
      add(kind, text);
    } else if (isModule) {
      // Keep the raw text if unescaping fails. Python accepts escapes that `unescape` rejects, such
      // as `b"\N"` and aliases of Unicode character names.
      add(kind, ExceptionTranslator.tryParse(() -> unescape(text)).orElse(text));
    } else {
      add(kind, unescape(text));
    }
  }

  /// Decodes escape sequences in text that may have several lines.
  static String unescape(String text) {
    StringBuilder line = new StringBuilder(text.length());
    boolean isEscaped = false;
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if (next == '\n' && !isEscaped) {
        line.append("\\n");
      } else {
        line.append(next);
      }
      isEscaped = next == '\\' && !isEscaped;
    }
    return PythonStringLiteral.unescape(line.toString());
  }

  /// Adds the token that ends at the current position, reusing an equal one from `sharedTokens`.
  private void addShared(Kind kind) {
    int hash = 0;
    for (int i = tokenStart; i < position; i++) {
      hash = 31 * hash + chars[i];
    }
    int index = hash & (sharedTokens.length - 1);
    PythonToken token = sharedTokens[index];
    if (token == null
        || token.text().length() != position - tokenStart
        || !source.startsWith(token.text(), tokenStart)) {
      token = new PythonToken(kind, source.substring(tokenStart, position));
      sharedTokens[index] = token;
    }
    add(token);
  }

  private void add(Kind kind, String text) {
    add(new PythonToken(kind, text));
  }

  private void add(PythonToken token) {
    int maxTokens = isModule ? MAX_MODULE_TOKENS : MAX_SCRIPT_TOKENS;
    if (tokens.size() >= maxTokens) {
      throw new IllegalArgumentException("more than " + maxTokens + " tokens");
    }
    if (tokens.size() == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * offsets.length);
    }
    offsets[tokens.size()] = tokenStart;
    tokens.add(token);
  }
}
