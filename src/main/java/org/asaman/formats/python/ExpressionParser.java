package org.asaman.formats.python;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.python.Node.Kind;

/// Parses the expressions of Python.
final class ExpressionParser {
  private static final int MOST_DEPTH = 100;

  /// The loosest first. Operators whose order no reader here depends on share a level.
  private static final List<Set<String>> LEVELS =
      List.of(
          Set.of("or"),
          Set.of("and"),
          Set.of("==", "!=", "<", ">", "<=", ">=", "in", "is", "not"),
          Set.of("|", "&", "^", "<<", ">>"),
          Set.of("+", "-"),
          Set.of("*", "/", "//", "%", "@", "**"));

  private static final int COMPARISON = 2;
  private static final Node NOTHING = Node.of(Kind.OTHER, "");

  private final List<Token> tokens;
  private int at;
  private int depth;

  ExpressionParser(List<Token> tokens) {
    this.tokens = tokens;
  }

  Token peek() {
    return tokens.get(at);
  }

  Token next() {
    require(peek().kind() != Token.Kind.END);
    return tokens.get(at++);
  }

  boolean skip(String word) {
    boolean found = peek().is(word);
    at += found ? 1 : 0;
    return found;
  }

  void expect(String word) {
    require(skip(word));
  }

  void require(boolean valid) {
    if (!valid) {
      throw new IllegalArgumentException("unexpected '" + peek().text() + "'");
    }
  }

  Node nested(Supplier<Node> parser) {
    require(++depth < MOST_DEPTH);
    Node node = parser.get();
    depth--;
    return node;
  }

  /// One expression, or a tuple without brackets.
  Node expressions() {
    return tuple(this::expression);
  }

  /// What `for` assigns to.
  Node targets() {
    return tuple(() -> binary(COMPARISON + 1));
  }

  private Node tuple(Supplier<Node> element) {
    List<Node> parts = new ArrayList<>(List.of(element.get()));
    if (!peek().is(",")) {
      return parts.getFirst();
    }
    while (skip(",") && !atEnd() && !peek().is("=") && !peek().is("in")) {
      parts.add(element.get());
    }
    return new Node(Kind.LIST, "", parts);
  }

  boolean atEnd() {
    return peek().kind() == Token.Kind.NEWLINE
        || Stream.of(";", ":", ")", "]").anyMatch(peek()::is);
  }

  Node expression() {
    return nested(() -> {
      if (skip("lambda")) {
        while (!skip(":")) {
          next();
        }
        return Node.of(Kind.OTHER, "lambda", expression());
      }
      if (skip("yield")) {
        skip("from");
        return Node.of(Kind.OTHER, "yield", atEnd() ? NOTHING : expressions());
      }
      Node value = binary(0);
      if (skip(":=")) {
        return Node.of(Kind.ASSIGN, "", value, expression());
      }
      if (!skip("if")) {
        return value;
      }
      Node condition = binary(0);
      expect("else");
      return Node.of(Kind.CHOICE, "", value, condition, expression());
    });
  }

  private Node binary(int level) {
    if (level == LEVELS.size()) {
      return unary();
    }
    if (level == COMPARISON && skip("not")) {
      return Node.of(Kind.OPERATOR, "not", nested(() -> binary(level)));
    }
    Node left = binary(level + 1);
    while (LEVELS.get(level).stream().anyMatch(peek()::is)) {
      String operator = next().text();
      if (operator.equals("not") || (operator.equals("is") && peek().is("not"))) {
        operator += " " + next().text();
      }
      left = Node.of(Kind.OPERATOR, operator, left, binary(level + 1));
    }
    return left;
  }

  private Node unary() {
    if (Stream.of("-", "+", "~", "await", "*", "**").anyMatch(peek()::is)) {
      String sign = next().text();
      return Node.of(
          sign.startsWith("*") ? Kind.UNPACK : Kind.OPERATOR,
          sign,
          nested(() -> sign.startsWith("*") ? expression() : unary()));
    }
    Node value = atom();
    while (true) {
      if (skip(".")) {
        value = Node.of(Kind.ATTRIBUTE, next().text(), value);
      } else if (skip("(")) {
        List<Node> parts = new ArrayList<>(List.of(value));
        parts.addAll(elements(")"));
        value = new Node(Kind.CALL, "", parts);
      } else if (skip("[")) {
        value = Node.of(Kind.INDEX, "", value, index());
      } else {
        return value;
      }
    }
  }

  private Node index() {
    List<Node> parts = new ArrayList<>();
    while (!skip("]")) {
      parts.add(skip(":") || skip(",") ? NOTHING : expression());
    }
    return parts.size() == 1 ? parts.getFirst() : new Node(Kind.OTHER, "", parts);
  }

  private Node atom() {
    if (isString()) {
      StringBuilder text = new StringBuilder();
      Kind kind = Kind.STRING;
      while (isString()) {
        kind = peek().kind() == Token.Kind.FORMAT ? Kind.FORMAT : kind;
        text.append(next().text());
      }
      return Node.of(kind, text.toString());
    }
    Token token = next();
    if (token.kind() == Token.Kind.NAME || token.kind() == Token.Kind.NUMBER) {
      return Node.of(token.kind() == Token.Kind.NAME ? Kind.NAME : Kind.NUMBER, token.text());
    }
    if (token.is(".")) {
      while (skip(".")) {} // `...`
      return peek().kind() == Token.Kind.NUMBER
          ? Node.of(Kind.NUMBER, "." + next().text())
          : NOTHING;
    }
    require(token.is("(") || token.is("[") || token.is("{"));
    List<Node> parts = elements(token.is("(") ? ")" : token.is("[") ? "]" : "}");
    if (parts.size() == 1
        && (parts.getFirst().kind() == Kind.COMPREHENSION && !parts.getFirst().text().isEmpty())) {
      return new Node(Kind.COMPREHENSION, "", parts.getFirst().parts());
    }
    if (parts.size() == 1 && token.is("(") && !tokens.get(at - 2).is(",")) {
      return parts.getFirst();
    }
    boolean dictionary =
        token.is("{")
            && parts.stream()
                .allMatch(part -> part.kind() == Kind.PAIR || part.text().equals("**"));
    return new Node(dictionary ? Kind.DICT : Kind.LIST, "", parts);
  }

  private boolean isString() {
    return peek().kind() == Token.Kind.STRING || peek().kind() == Token.Kind.FORMAT;
  }

  /// Arguments, parameters or items, up to the closing bracket.
  List<Node> elements(String closing) {
    List<Node> parts = new ArrayList<>();
    while (!skip(closing)) {
      parts.add(element());
      require(skip(",") || peek().is(closing));
    }
    return parts;
  }

  private Node element() {
    if ((peek().is("*") || peek().is("/"))
        && (tokens.get(at + 1).is(",") || tokens.get(at + 1).is(")"))) {
      return Node.of(Kind.OTHER, next().text());
    }
    Node first = expression();
    Node value = skip(":") ? Node.of(Kind.PAIR, "", first, expression()) : first;
    if (skip("=")) {
      return Node.of(Kind.KEYWORD, first.text(), expression());
    }
    List<Node> parts = new ArrayList<>(List.of(value));
    while (peek().is("for") || peek().is("if")) {
      if (next().is("for")) {
        Node target = targets();
        expect("in");
        parts.add(Node.of(Kind.FOR, "", target, binary(0)));
      } else {
        parts.add(binary(0));
      }
    }
    return parts.size() == 1 ? value : new Node(Kind.COMPREHENSION, "without brackets", parts);
  }
}
