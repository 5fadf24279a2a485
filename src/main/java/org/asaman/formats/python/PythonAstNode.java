package org.asaman.formats.python;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// A statement or an expression of Python.
public record PythonAstNode(Kind kind, String text, List<PythonAstNode> parts) {
  /// What a node is, and what its text and parts are.
  public enum Kind {
    NAME,
    NUMBER,
    STRING,
    FORMAT,
    /// A list, tuple or set.
    LIST,
    /// Of pairs and unpacked dictionaries.
    DICT,
    /// A key and its value.
    PAIR,
    /// `*` or `**`, and its operand.
    UNPACK,
    /// A name, and the value of that argument or parameter.
    KEYWORD,
    /// A name, and its object.
    ATTRIBUTE,
    /// The function, then the arguments.
    CALL,
    /// The object and the index.
    INDEX,
    /// A sign or word, and one or two operands.
    OPERATOR,
    /// The value if true, the condition, and the value if false.
    CHOICE,
    /// The element or pair, then each [#FOR] and condition.
    COMPREHENSION,
    /// What nothing here looks into, such as a lambda, a slice or `raise`.
    OTHER,
    BLOCK,
    /// The targets, then the value. The text is the operator of `+=` and its like.
    ASSIGN,
    /// The name that it binds, and the full name of what that is.
    IMPORT,
    /// The condition and two blocks.
    IF,
    /// The target, the items and, in a statement, the block.
    FOR,
    /// The block that is tried, `finally`, then each handler.
    TRY,
    /// A name, the parameters and the block.
    FUNCTION,
    /// A name and the block.
    CLASS,
    /// `return`, `break` or `continue`, and any value.
    JUMP
  }

  static PythonAstNode of(Kind kind, String text, PythonAstNode... parts) {
    return new PythonAstNode(kind, text, List.of(parts));
  }

  public PythonAstNode part(int index) {
    return parts.get(index);
  }

  /// This node and all below it, in the order of the source.
  public List<PythonAstNode> all() {
    List<PythonAstNode> all = new ArrayList<>();
    Deque<PythonAstNode> rest = new ArrayDeque<>(List.of(this));
    while (!rest.isEmpty()) {
      all.add(rest.pop());
      all.getLast().parts.reversed().forEach(rest::push);
    }
    return all;
  }
}
