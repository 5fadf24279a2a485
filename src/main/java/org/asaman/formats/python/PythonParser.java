package org.asaman.formats.python;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.problem.Attempt;
import org.asaman.formats.python.Node.Kind;

/// Parses Python source, as far as a reader of `setup.py` needs it. Runs nothing.
public final class PythonParser {
  private static final Node EMPTY = Node.of(Kind.BLOCK, "");
  private static final Node UNKNOWN = Node.of(Kind.OTHER, "");

  private final ExpressionParser in;

  private PythonParser(List<Token> tokens) {
    in = new ExpressionParser(tokens);
  }

  /// The block of all statements; empty if the source has a form that this does not know.
  public static Optional<Node> parse(String source) {
    return Attempt.parse(
        () -> new PythonParser(PythonTokens.of(source)).statements(Token.Kind.END));
  }

  private Node statements(Token.Kind end) {
    List<Node> parts = new ArrayList<>();
    while (in.peek().kind() != end) {
      parts.addAll(compound().map(List::of).orElseGet(this::line));
    }
    return new Node(Kind.BLOCK, "", parts);
  }

  private Node block() {
    in.expect(":");
    if (in.peek().kind() != Token.Kind.NEWLINE) {
      return new Node(Kind.BLOCK, "", line());
    }
    in.next();
    in.require(in.next().kind() == Token.Kind.INDENT);
    Node block = in.nested(() -> statements(Token.Kind.DEDENT));
    in.next();
    return block;
  }

  private Optional<Node> compound() {
    in.skip("async");
    if (Stream.of("if", "for", "while", "try", "with", "def", "class").noneMatch(in.peek()::is)) {
      return Optional.empty();
    }
    return Optional.of(
        switch (in.next().text()) {
          case "if" -> conditional();
          case "for" -> {
            Node target = in.targets();
            in.expect("in");
            yield loop(target, in.expressions());
          }
          case "while" -> loop(UNKNOWN, Node.of(Kind.OTHER, "", in.expression()));
          case "try" -> attempt();
          case "with" -> with();
          case "def" -> {
            String name = in.next().text();
            in.expect("(");
            Node parameters = new Node(Kind.LIST, "", in.elements(")"));
            if (in.skip("->")) {
              in.expression();
            }
            yield Node.of(Kind.FUNCTION, name, parameters, block());
          }
          default -> {
            String name = in.next().text();
            if (in.skip("(")) {
              in.elements(")");
            }
            yield Node.of(Kind.CLASS, name, block());
          }
        });
  }

  private Node conditional() {
    Node condition = in.expression();
    Node then = block();
    return Node.of(
        Kind.IF, "", condition, then, in.skip("elif") ? in.nested(this::conditional) : otherwise());
  }

  private Node otherwise() {
    return in.skip("else") ? block() : EMPTY;
  }

  private Node loop(Node target, Node items) {
    return Node.of(
        Kind.BLOCK,
        "",
        Node.of(Kind.FOR, "", target, items, block()),
        Node.of(Kind.IF, "", UNKNOWN, otherwise(), EMPTY));
  }

  private Node attempt() {
    Node tried = block();
    List<Node> handlers = new ArrayList<>();
    while (in.skip("except")) {
      while (!in.peek().is(":")) {
        in.next();
      }
      handlers.add(block());
    }
    handlers.addFirst(Node.of(Kind.BLOCK, "", tried, otherwise()));
    handlers.add(1, in.skip("finally") ? block() : EMPTY);
    return new Node(Kind.TRY, "", handlers);
  }

  private Node with() {
    List<Node> parts = new ArrayList<>();
    do {
      Node value = in.expression();
      parts.add(in.skip("as") ? Node.of(Kind.ASSIGN, "", in.expression(), value) : value);
    } while (in.skip(","));
    parts.add(block());
    return new Node(Kind.BLOCK, "", parts);
  }

  private List<Node> line() {
    List<Node> parts = new ArrayList<>();
    do {
      if (in.peek().is("import") || in.peek().is("from")) {
        parts.addAll(imports());
      } else {
        parts.add(simple());
      }
    } while (in.skip(";") && !in.atEnd());
    in.require(in.next().kind() == Token.Kind.NEWLINE);
    return parts;
  }

  private Node simple() {
    if (Stream.of("return", "break", "continue").anyMatch(in.peek()::is)) {
      return Node.of(
          Kind.JUMP, in.next().text(), in.atEnd() ? Node.of(Kind.NAME, "None") : in.expressions());
    }
    if (in.skip("del")) {
      return Node.of(Kind.ASSIGN, "", in.expressions(), UNKNOWN);
    }
    if (Stream.of("pass", "raise", "assert", "global", "nonlocal", "@").anyMatch(in.peek()::is)) {
      String word = in.next().text();
      List<Node> parts = new ArrayList<>();
      while (!in.atEnd()) {
        in.skip("from");
        parts.add(in.expressions());
      }
      return new Node(Kind.OTHER, word, parts);
    }
    List<Node> parts = new ArrayList<>(List.of(in.expressions()));
    if (in.skip(":")) {
      parts.set(0, Node.of(Kind.BLOCK, "annotated", parts.getFirst(), in.expression()));
    }
    String sign = in.peek().text();
    if (in.peek().kind() == Token.Kind.SIGN && sign.length() > 1 && sign.endsWith("=")) {
      in.next();
      return Node.of(
          Kind.ASSIGN, sign.substring(0, sign.length() - 1), parts.getFirst(), in.expressions());
    }
    while (in.skip("=")) {
      parts.add(in.expressions());
    }
    return parts.size() == 1 ? parts.getFirst() : new Node(Kind.ASSIGN, "", parts);
  }

  private List<Node> imports() {
    String module = in.skip("from") ? dotted() + "." : "";
    in.expect("import");
    in.skip("(");
    List<Node> names = new ArrayList<>();
    do {
      String name = in.skip("*") ? "*" : dotted();
      Node full = Node.of(Kind.NAME, module + name);
      // `import a.b` binds `a`, which stands for itself like every name that is not set.
      names.add(Node.of(Kind.IMPORT, in.skip("as") ? in.next().text() : name, full));
    } while (in.skip(",") && !in.atEnd());
    in.skip(")");
    return names;
  }

  private String dotted() {
    StringBuilder name = new StringBuilder();
    while (in.peek().is(".")
        || (in.peek().kind() == Token.Kind.NAME
            && !in.peek().is("import")
            && !in.peek().is("as"))) {
      name.append(in.next().text());
    }
    return name.toString();
  }
}
