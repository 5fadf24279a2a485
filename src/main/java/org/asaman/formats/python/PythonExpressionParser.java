package org.asaman.formats.python;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.python.PythonAstNode.Kind;

/// Parses the expressions of Python.
final class PythonExpressionParser {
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
  private static final PythonAstNode NOTHING = PythonAstNode.of(Kind.OTHER, "");

  private final List<PythonToken> tokens;
  private int at;
  private int depth;

  PythonExpressionParser(List<PythonToken> tokens) {
    this.tokens = tokens;
  }

  PythonToken peek() {
    return tokens.get(at);
  }

  PythonToken next() {
    require(peek().kind() != PythonToken.Kind.END);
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

  PythonAstNode nested(Supplier<PythonAstNode> parser) {
    require(++depth < MOST_DEPTH);
    PythonAstNode node = parser.get();
    depth--;
    return node;
  }

  /// One expression, or a tuple without brackets.
  PythonAstNode expressions() {
    return tuple(this::expression);
  }

  /// What `for` assigns to.
  PythonAstNode targets() {
    return tuple(() -> binary(COMPARISON + 1));
  }

  private PythonAstNode tuple(Supplier<PythonAstNode> element) {
    List<PythonAstNode> parts = new ArrayList<>(List.of(element.get()));
    if (!peek().is(",")) {
      return parts.getFirst();
    }
    while (skip(",") && !atEnd() && !peek().is("=") && !peek().is("in")) {
      parts.add(element.get());
    }
    return new PythonAstNode(Kind.LIST, "", parts);
  }

  boolean atEnd() {
    return peek().kind() == PythonToken.Kind.NEWLINE
        || Stream.of(";", ":", ")", "]").anyMatch(peek()::is);
  }

  PythonAstNode expression() {
    return nested(() -> {
      if (skip("lambda")) {
        while (!skip(":")) {
          next();
        }
        return PythonAstNode.of(Kind.OTHER, "lambda", expression());
      }
      if (skip("yield")) {
        skip("from");
        return PythonAstNode.of(Kind.OTHER, "yield", atEnd() ? NOTHING : expressions());
      }
      PythonAstNode value = binary(0);
      if (skip(":=")) {
        return PythonAstNode.of(Kind.ASSIGN, "", value, expression());
      }
      if (!skip("if")) {
        return value;
      }
      PythonAstNode condition = binary(0);
      expect("else");
      return PythonAstNode.of(Kind.CHOICE, "", value, condition, expression());
    });
  }

  private PythonAstNode binary(int level) {
    if (level == LEVELS.size()) {
      return unary();
    }
    if (level == COMPARISON && skip("not")) {
      return PythonAstNode.of(Kind.OPERATOR, "not", nested(() -> binary(level)));
    }
    PythonAstNode left = binary(level + 1);
    while (LEVELS.get(level).stream().anyMatch(peek()::is)) {
      String operator = next().text();
      if (operator.equals("not") || (operator.equals("is") && peek().is("not"))) {
        operator += " " + next().text();
      }
      left = PythonAstNode.of(Kind.OPERATOR, operator, left, binary(level + 1));
    }
    return left;
  }

  private PythonAstNode unary() {
    if (Stream.of("-", "+", "~", "await", "*", "**").anyMatch(peek()::is)) {
      String sign = next().text();
      return PythonAstNode.of(
          sign.startsWith("*") ? Kind.UNPACK : Kind.OPERATOR,
          sign,
          nested(() -> sign.startsWith("*") ? expression() : unary()));
    }
    PythonAstNode value = atom();
    while (true) {
      if (skip(".")) {
        value = PythonAstNode.of(Kind.ATTRIBUTE, next().text(), value);
      } else if (skip("(")) {
        List<PythonAstNode> parts = new ArrayList<>(List.of(value));
        parts.addAll(elements(")"));
        value = new PythonAstNode(Kind.CALL, "", parts);
      } else if (skip("[")) {
        value = PythonAstNode.of(Kind.INDEX, "", value, index());
      } else {
        return value;
      }
    }
  }

  private PythonAstNode index() {
    List<PythonAstNode> parts = new ArrayList<>();
    while (!skip("]")) {
      parts.add(skip(":") || skip(",") ? NOTHING : expression());
    }
    return parts.size() == 1 ? parts.getFirst() : new PythonAstNode(Kind.OTHER, "", parts);
  }

  private PythonAstNode atom() {
    if (isString()) {
      StringBuilder text = new StringBuilder();
      Kind kind = Kind.STRING;
      while (isString()) {
        kind = peek().kind() == PythonToken.Kind.FORMAT ? Kind.FORMAT : kind;
        text.append(next().text());
      }
      return PythonAstNode.of(kind, text.toString());
    }
    PythonToken token = next();
    if (token.kind() == PythonToken.Kind.NAME || token.kind() == PythonToken.Kind.NUMBER) {
      return PythonAstNode.of(token.kind() == PythonToken.Kind.NAME ? Kind.NAME : Kind.NUMBER, token.text());
    }
    if (token.is(".")) {
      while (skip(".")) {} // `...`
      return peek().kind() == PythonToken.Kind.NUMBER
          ? PythonAstNode.of(Kind.NUMBER, "." + next().text())
          : NOTHING;
    }
    require(token.is("(") || token.is("[") || token.is("{"));
    List<PythonAstNode> parts = elements(token.is("(") ? ")" : token.is("[") ? "]" : "}");
    if (parts.size() == 1
        && (parts.getFirst().kind() == Kind.COMPREHENSION && !parts.getFirst().text().isEmpty())) {
      return new PythonAstNode(Kind.COMPREHENSION, "", parts.getFirst().parts());
    }
    if (parts.size() == 1 && token.is("(") && !tokens.get(at - 2).is(",")) {
      return parts.getFirst();
    }
    boolean dictionary =
        token.is("{")
            && parts.stream()
                .allMatch(part -> part.kind() == Kind.PAIR || part.text().equals("**"));
    return new PythonAstNode(dictionary ? Kind.DICT : Kind.LIST, "", parts);
  }

  private boolean isString() {
    return peek().kind() == PythonToken.Kind.STRING || peek().kind() == PythonToken.Kind.FORMAT;
  }

  /// Arguments, parameters or items, up to the closing bracket.
  List<PythonAstNode> elements(String closing) {
    List<PythonAstNode> parts = new ArrayList<>();
    while (!skip(closing)) {
      parts.add(element());
      require(skip(",") || peek().is(closing));
    }
    return parts;
  }

  private PythonAstNode element() {
    if ((peek().is("*") || peek().is("/"))
        && (tokens.get(at + 1).is(",") || tokens.get(at + 1).is(")"))) {
      return PythonAstNode.of(Kind.OTHER, next().text());
    }
    PythonAstNode first = expression();
    PythonAstNode value = skip(":") ? PythonAstNode.of(Kind.PAIR, "", first, expression()) : first;
    if (skip("=")) {
      return PythonAstNode.of(Kind.KEYWORD, first.text(), expression());
    }
    List<PythonAstNode> parts = new ArrayList<>(List.of(value));
    while (peek().is("for") || peek().is("if")) {
      if (next().is("for")) {
        PythonAstNode target = targets();
        expect("in");
        parts.add(PythonAstNode.of(Kind.FOR, "", target, binary(0)));
      } else {
        parts.add(binary(0));
      }
    }
    return parts.size() == 1 ? value : new PythonAstNode(Kind.COMPREHENSION, "without brackets", parts);
  }
}
