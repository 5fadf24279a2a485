package org.asaman.formats.python;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// A statement or expression in a simplified Python syntax tree.
///
/// @param details secondary child nodes, which [#walk] skips: a class's bases, a lambda's parameter
///   list, annotations, exception types and the parts of an f-string
/// @param offset the index in the source of a call, decorator, import or definition; 0 for any
///   other node, so that equal literals are equal nodes
public record PythonAstNode(
    Kind kind, String text, List<PythonAstNode> children, List<PythonAstNode> details, int offset) {
  /// The node type, which determines the meaning of `text` and `children`.
  public enum Kind {
    NAME,
    NUMBER,
    STRING,
    F_STRING,
    /// A list, tuple or set literal. The children are its elements.
    LIST,
    /// A dict literal. The children are [#PAIR] and [#UNPACK] nodes.
    DICT,
    /// A `key: value` entry. The children are the key and the value.
    PAIR,
    /// `*x` or `**x`. The text is the operator, and the child is the operand.
    UNPACK,
    /// A keyword argument or parameter default, `name=value`. The text is the name, and the child
    /// is the value.
    KEYWORD,
    /// An attribute access. For `os.path`, this node's `text` is `path`, and its child node is
    /// `os`.
    ATTRIBUTE,
    /// A call. The children are the function followed by its arguments.
    CALL,
    /// A subscript, `object[index]`. The children are the object and the index.
    SUBSCRIPT,
    /// A unary or binary operation. The text is the operator, and the children are the operands.
    OPERATOR,
    /// `a if condition else b`. The children are `a`, the condition and `b`.
    CONDITIONAL,
    /// A comprehension, `[x for x in items if condition]`. The children are the result expression,
    /// followed by the [#FOR] clauses and conditions.
    COMPREHENSION,
    /// Syntax that asaman does not analyze, such as a lambda, a slice or `raise`.
    OTHER,
    /// A sequence of statements. Two values of `text` are special: for `with`, the children are the
    /// context managers and the body; for `annotated`, they are a variable and its annotation.
    BLOCK,
    /// An assignment. The children are the targets followed by the value. In an augmented
    /// assignment the text is the operator, such as `+` for `+=`.
    ASSIGN,
    /// One imported name. For `from a import b as c`, this node's `text` is `c`, and its child node
    /// is `a.b`.
    IMPORT,
    /// An `if` statement. The children are the condition, the body and the `else` block.
    IF,
    /// `for x in items`, as a loop or in a comprehension. The children are `x`, `items` and, for a
    /// loop, the body.
    FOR,
    /// A `try` statement. The first child holds the `try` and `else` blocks, and the second the
    /// `finally` block. The remaining children are the `except` blocks.
    TRY,
    /// A function definition. The text is the name, and the children are the parameter list and the
    /// body.
    FUNCTION,
    /// A class definition. This node's `text` is the class name, and its child node is the class
    /// body.
    CLASS,
    /// A `return`, `break` or `continue` statement. The node's text is the keyword. Its only child
    /// is the returned expression, which defaults to `None`.
    JUMP
  }

  public PythonAstNode(Kind kind, String text, List<PythonAstNode> children) {
    this(kind, text, List.copyOf(children), List.of(), 0);
  }

  PythonAstNode withDetails(List<PythonAstNode> newDetails) {
    return new PythonAstNode(kind, text, children, List.copyOf(newDetails), offset);
  }

  PythonAstNode at(int newOffset) {
    return new PythonAstNode(kind, text, children, details, newOffset);
  }

  static PythonAstNode of(Kind kind, String text, PythonAstNode... children) {
    return new PythonAstNode(kind, text, List.of(children), List.of(), 0);
  }

  public boolean is(Kind expectedKind, String expectedText) {
    return kind == expectedKind && text.equals(expectedText);
  }

  public PythonAstNode child(int index) {
    return children.get(index);
  }

  /// Returns this node and all its descendants in pre-order.
  public List<PythonAstNode> walk() {
    List<PythonAstNode> nodes = new ArrayList<>();
    Deque<PythonAstNode> stack = new ArrayDeque<>(List.of(this));
    while (!stack.isEmpty()) {
      nodes.add(stack.pop());
      nodes.getLast().children.reversed().forEach(stack::push);
    }
    return nodes;
  }
}
