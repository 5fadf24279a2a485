package org.asaman.formats.python;

/// A token of Python source code.
///
/// @param text the source text or, for a string literal, its decoded value
public record PythonToken(Kind kind, String text) {
  public enum Kind {
    NAME,
    NUMBER,
    STRING,
    /// An f-string or t-string, which can run code.
    F_STRING,
    /// An operator or a delimiter, such as `+` or `(`.
    OPERATOR,
    NEWLINE,
    INDENT,
    DEDENT,
    END
  }

  /// Returns true if this token is the given name, keyword or operator. A string literal never
  /// matches.
  public boolean is(String expectedText) {
    return (kind == Kind.NAME || kind == Kind.OPERATOR) && text.equals(expectedText);
  }
}
