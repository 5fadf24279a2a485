package org.asaman.formats.python;

/// One word of Python source.
///
/// @param text of a string: its value
public record PythonToken(Kind kind, String text) {
  /// What a word is.
  public enum Kind {
    NAME,
    NUMBER,
    STRING,
    /// An f-string or t-string, which can run code.
    FORMAT,
    SIGN,
    NEWLINE,
    INDENT,
    DEDENT,
    END
  }

  /// Whether it is this name or sign.
  public boolean is(String word) {
    return (kind == Kind.NAME || kind == Kind.SIGN) && text.equals(word);
  }
}
