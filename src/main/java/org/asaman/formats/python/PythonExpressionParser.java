package org.asaman.formats.python;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.python.PythonAstNode.Kind;

/// A recursive-descent parser for Python expressions. It owns the token stream, so [PythonParser]
/// also reads its tokens through this class.
final class PythonExpressionParser {
  private static final int MAX_DEPTH = 100;

  /// The binary operators, from lowest to highest precedence. Some of Python's levels are merged,
  /// such as `|` and `&`, because no caller depends on the difference.
  private static final List<Set<String>> PRECEDENCE_LEVELS =
      List.of(
          Set.of("or"),
          Set.of("and"),
          Set.of("==", "!=", "<", ">", "<=", ">=", "in", "is", "not"),
          Set.of("|", "&", "^", "<<", ">>"),
          Set.of("+", "-"),
          Set.of("*", "/", "//", "%", "@", "**"));

  private static final int COMPARISON_LEVEL = 2;
  private static final PythonAstNode PLACEHOLDER = PythonAstNode.of(Kind.OTHER, "");

  private final List<PythonToken> tokens;
  private int position;
  private int depth;

  PythonExpressionParser(List<PythonToken> tokens) {
    this.tokens = tokens;
  }

  PythonToken peek() {
    return tokens.get(position);
  }

  PythonToken next() {
    require(peek().kind() != PythonToken.Kind.END);
    return tokens.get(position++);
  }

  boolean skip(String text) {
    boolean matches = peek().is(text);
    position += matches ? 1 : 0;
    return matches;
  }

  void expect(String text) {
    require(skip(text));
  }

  void require(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException("unexpected '" + peek().text() + "'");
    }
  }

  PythonAstNode withDepthLimit(Supplier<PythonAstNode> parser) {
    require(++depth < MAX_DEPTH);
    PythonAstNode node = parser.get();
    depth--;
    return node;
  }

  /// Parses a single expression or an unparenthesized tuple.
  PythonAstNode parseExpressionList() {
    return parseTuple(this::parseExpression);
  }

  /// Parses the targets between `for` and `in`.
  PythonAstNode parseLoopTargets() {
    return parseTuple(() -> parseBinary(COMPARISON_LEVEL + 1));
  }

  private PythonAstNode parseTuple(Supplier<PythonAstNode> elementParser) {
    List<PythonAstNode> children = new ArrayList<>(List.of(elementParser.get()));
    if (!peek().is(",")) {
      return children.getFirst();
    }
    while (skip(",") && !isAtExpressionEnd() && !peek().is("=") && !peek().is("in")) {
      children.add(elementParser.get());
    }
    return new PythonAstNode(Kind.LIST, "", children);
  }

  boolean isAtExpressionEnd() {
    return peek().kind() == PythonToken.Kind.NEWLINE
        || Stream.of(";", ":", ")", "]").anyMatch(peek()::is);
  }

  PythonAstNode parseExpression() {
    return withDepthLimit(() -> {
      if (skip("lambda")) {
        while (!skip(":")) {
          next();
        }
        return PythonAstNode.of(Kind.OTHER, "lambda", parseExpression());
      }
      if (skip("yield")) {
        skip("from");
        return PythonAstNode.of(
            Kind.OTHER, "yield", isAtExpressionEnd() ? PLACEHOLDER : parseExpressionList());
      }
      PythonAstNode value = parseBinary(0);
      if (skip(":=")) {
        return PythonAstNode.of(Kind.ASSIGN, "", value, parseExpression());
      }
      if (!skip("if")) {
        return value;
      }
      PythonAstNode condition = parseBinary(0);
      expect("else");
      return PythonAstNode.of(Kind.CONDITIONAL, "", value, condition, parseExpression());
    });
  }

  private PythonAstNode parseBinary(int level) {
    if (level == PRECEDENCE_LEVELS.size()) {
      return parseUnary();
    }
    if (level == COMPARISON_LEVEL && skip("not")) {
      return PythonAstNode.of(Kind.OPERATOR, "not", withDepthLimit(() -> parseBinary(level)));
    }
    PythonAstNode left = parseBinary(level + 1);
    while (PRECEDENCE_LEVELS.get(level).stream().anyMatch(peek()::is)) {
      String operator = next().text();
      if (operator.equals("not") || (operator.equals("is") && peek().is("not"))) {
        operator += " " + next().text();
      }
      left = PythonAstNode.of(Kind.OPERATOR, operator, left, parseBinary(level + 1));
    }
    return left;
  }

  private PythonAstNode parseUnary() {
    if (Stream.of("-", "+", "~", "await", "*", "**").anyMatch(peek()::is)) {
      String operator = next().text();
      return PythonAstNode.of(
          operator.startsWith("*") ? Kind.UNPACK : Kind.OPERATOR,
          operator,
          withDepthLimit(() -> operator.startsWith("*") ? parseExpression() : parseUnary()));
    }
    PythonAstNode value = parseAtom();
    while (true) {
      if (skip(".")) {
        value = PythonAstNode.of(Kind.ATTRIBUTE, next().text(), value);
      } else if (skip("(")) {
        List<PythonAstNode> children = new ArrayList<>(List.of(value));
        children.addAll(parseElements(")"));
        value = new PythonAstNode(Kind.CALL, "", children);
      } else if (skip("[")) {
        value = PythonAstNode.of(Kind.SUBSCRIPT, "", value, parseSubscript());
      } else {
        return value;
      }
    }
  }

  private PythonAstNode parseSubscript() {
    List<PythonAstNode> children = new ArrayList<>();
    while (!skip("]")) {
      children.add(skip(":") || skip(",") ? PLACEHOLDER : parseExpression());
    }
    return children.size() == 1 ? children.getFirst() : new PythonAstNode(Kind.OTHER, "", children);
  }

  private PythonAstNode parseAtom() {
    if (isAtString()) {
      StringBuilder text = new StringBuilder();
      Kind kind = Kind.STRING;
      while (isAtString()) {
        kind = peek().kind() == PythonToken.Kind.F_STRING ? Kind.F_STRING : kind;
        text.append(next().text());
      }
      return PythonAstNode.of(kind, text.toString());
    }
    PythonToken token = next();
    if (token.kind() == PythonToken.Kind.NAME || token.kind() == PythonToken.Kind.NUMBER) {
      return PythonAstNode.of(
          token.kind() == PythonToken.Kind.NAME ? Kind.NAME : Kind.NUMBER, token.text());
    }
    if (token.is(".")) {
      while (skip(".")) {} // Skip the rest of an ellipsis (`...`).
      return peek().kind() == PythonToken.Kind.NUMBER
          ? PythonAstNode.of(Kind.NUMBER, "." + next().text())
          : PLACEHOLDER;
    }
    require(token.is("(") || token.is("[") || token.is("{"));
    List<PythonAstNode> children = parseElements(token.is("(") ? ")" : token.is("[") ? "]" : "}");
    if (children.size() == 1
        && (children.getFirst().kind() == Kind.COMPREHENSION
            && !children.getFirst().text().isEmpty())) {
      return new PythonAstNode(Kind.COMPREHENSION, "", children.getFirst().children());
    }
    if (children.size() == 1 && token.is("(") && !tokens.get(position - 2).is(",")) {
      return children.getFirst();
    }
    boolean isDict =
        token.is("{")
            && children.stream()
                .allMatch(part -> part.kind() == Kind.PAIR || part.text().equals("**"));
    return new PythonAstNode(isDict ? Kind.DICT : Kind.LIST, "", children);
  }

  private boolean isAtString() {
    return peek().kind() == PythonToken.Kind.STRING || peek().kind() == PythonToken.Kind.F_STRING;
  }

  /// Parses comma-separated arguments, parameters or collection items, and consumes the closing
  /// bracket.
  List<PythonAstNode> parseElements(String closingBracket) {
    List<PythonAstNode> children = new ArrayList<>();
    while (!skip(closingBracket)) {
      children.add(parseElement());
      require(skip(",") || peek().is(closingBracket));
    }
    return children;
  }

  private PythonAstNode parseElement() {
    if ((peek().is("*") || peek().is("/"))
        && (tokens.get(position + 1).is(",") || tokens.get(position + 1).is(")"))) {
      return PythonAstNode.of(Kind.OTHER, next().text());
    }
    PythonAstNode first = parseExpression();
    PythonAstNode value =
        skip(":") ? PythonAstNode.of(Kind.PAIR, "", first, parseExpression()) : first;
    if (skip("=")) {
      return PythonAstNode.of(Kind.KEYWORD, first.text(), parseExpression());
    }
    List<PythonAstNode> children = new ArrayList<>(List.of(value));
    while (peek().is("for") || peek().is("if")) {
      if (next().is("for")) {
        PythonAstNode target = parseLoopTargets();
        expect("in");
        children.add(PythonAstNode.of(Kind.FOR, "", target, parseBinary(0)));
      } else {
        children.add(parseBinary(0));
      }
    }
    return children.size() == 1
        ? value
        : new PythonAstNode(Kind.COMPREHENSION, "without brackets", children);
  }
}
