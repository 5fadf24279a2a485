package org.asaman.formats.python;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import org.asaman.formats.python.PythonAstNode.Kind;

/// A recursive-descent parser for Python expressions. It owns the token stream, so [PythonParser]
/// also reads its tokens through this class.
final class PythonExpressionParser {
  private static final int COMPARISON_LEVEL = 2;
  private static final Set<String> UNARY_OPERATORS = Set.of("-", "+", "~", "*", "**");
  private static final PythonAstNode PLACEHOLDER = PythonAstNode.of(Kind.OTHER, "");

  private final List<PythonToken> tokens;
  private final IntUnaryOperator offsets;
  private final int maxDepth;
  private PythonToken current;
  private int position;
  private int depth;

  PythonExpressionParser(PythonTokenizer.Tokens tokens, int maxDepth) {
    this.tokens = tokens.list();
    this.offsets = tokens.offsets();
    this.maxDepth = maxDepth;
    this.current = this.tokens.getFirst();
  }

  PythonToken peek() {
    return current;
  }

  /// Looks ahead by `distance` tokens. Returns the last token if that is past the end.
  PythonToken peek(int distance) {
    return tokens.get(Math.min(position + distance, tokens.size() - 1));
  }

  /// Returns the character offset of the next token in the source.
  int offset() {
    return offsets.applyAsInt(position);
  }

  /// Reads an identifier and applies Unicode NFKC normalization, as Python does. For example,
  /// `eval` in full-width letters becomes `eval`.
  String nextName() {
    String name = next().text();
    for (int i = 0; i < name.length(); i++) {
      if (name.charAt(i) > 127) {
        return Normalizer.normalize(name, Normalizer.Form.NFKC);
      }
    }
    return name;
  }

  PythonToken next() {
    require(peek().kind() != PythonToken.Kind.END);
    PythonToken token = current;
    current = tokens.get(++position);
    return token;
  }

  boolean skip(String text) {
    boolean matches = peek().is(text);
    if (matches) {
      next();
    }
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
    require(++depth < maxDepth);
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
    return parseTuple(() ->
        skip("*")
            ? PythonAstNode.of(Kind.UNPACK, "*", parseBinary(COMPARISON_LEVEL + 1))
            : parseBinary(COMPARISON_LEVEL + 1));
  }

  private PythonAstNode parseTuple(Supplier<PythonAstNode> elementParser) {
    PythonAstNode first = elementParser.get();
    if (!peek().is(",")) {
      return first;
    }
    List<PythonAstNode> children = new ArrayList<>(List.of(first));
    while (skip(",") && !isAtExpressionEnd() && !peek().is("=") && !peek().is("in")) {
      children.add(elementParser.get());
    }
    return new PythonAstNode(Kind.LIST, "", children);
  }

  boolean isAtExpressionEnd() {
    return peek().kind() == PythonToken.Kind.NEWLINE
        || (peek().kind() == PythonToken.Kind.OPERATOR && ";:)]}!".contains(peek().text()));
  }

  PythonAstNode parseExpression() {
    return withDepthLimit(() -> {
      if (peek().is("lambda")) {
        return parseLambda();
      }
      if (skip("yield")) {
        skip("from");
        return PythonAstNode.of(
            Kind.OTHER,
            "yield",
            isAtExpressionEnd() || peek().is("=") ? PLACEHOLDER : parseExpressionList());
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

  private PythonAstNode parseLambda() {
    int start = offset();
    expect("lambda");
    List<PythonAstNode> parameters = new ArrayList<>();
    while (!skip(":")) {
      String stars = peek().is("*") || peek().is("**") || peek().is("/") ? next().text() : "";
      if (peek().kind() == PythonToken.Kind.NAME) {
        PythonAstNode name = PythonAstNode.of(Kind.NAME, nextName());
        parameters.add(
            skip("=")
                ? PythonAstNode.of(Kind.KEYWORD, name.text(), parseExpression())
                : stars.isEmpty() ? name : PythonAstNode.of(Kind.UNPACK, stars, name));
      }
      require(skip(",") || peek().is(":"));
    }
    return PythonAstNode.of(Kind.OTHER, "lambda", parseExpression())
        .withDetails(List.of(new PythonAstNode(Kind.LIST, "", parameters)))
        .at(start);
  }

  /// Returns the precedence of the next token, or -1 if it is no binary operator. Some of Python's
  /// levels are merged, such as `|` and `&`, because no caller depends on the difference.
  private int findOperatorLevel() {
    if (peek().kind() != PythonToken.Kind.OPERATOR && peek().kind() != PythonToken.Kind.NAME) {
      return -1;
    }
    return switch (peek().text()) {
      case "or" -> 0;
      case "and" -> 1;
      case "==", "!=", "<", ">", "<=", ">=", "in", "is", "not" -> COMPARISON_LEVEL;
      case "|", "&", "^", "<<", ">>" -> 3;
      case "+", "-" -> 4;
      case "*", "/", "//", "%", "@", "**" -> 5;
      default -> -1;
    };
  }

  /// Parses an expression whose operators have at least the given precedence.
  private PythonAstNode parseBinary(int minLevel) {
    PythonAstNode left =
        minLevel <= COMPARISON_LEVEL && skip("not")
            ? PythonAstNode.of(
                Kind.OPERATOR, "not", withDepthLimit(() -> parseBinary(COMPARISON_LEVEL)))
            : parseUnary();
    for (int level = findOperatorLevel(); level >= minLevel; level = findOperatorLevel()) {
      String operator = next().text();
      if (operator.equals("not") || (operator.equals("is") && peek().is("not"))) {
        operator += " " + next().text();
      }
      left = PythonAstNode.of(Kind.OPERATOR, operator, left, parseBinary(level + 1));
    }
    return left;
  }

  private PythonAstNode parseUnary() {
    if (peek().kind() == PythonToken.Kind.OPERATOR
        ? UNARY_OPERATORS.contains(peek().text())
        : peek().is("await")) {
      String operator = next().text();
      return PythonAstNode.of(
          operator.startsWith("*") ? Kind.UNPACK : Kind.OPERATOR,
          operator,
          withDepthLimit(() -> operator.startsWith("*") ? parseExpression() : parseUnary()));
    }
    PythonAstNode value = parseAtom();
    while (true) {
      if (skip(".")) {
        value = PythonAstNode.of(Kind.ATTRIBUTE, nextName(), value);
      } else if (peek().is("(")) {
        int start = offset();
        next();
        List<PythonAstNode> children = parseElements(")");
        children.addFirst(value);
        value = new PythonAstNode(Kind.CALL, "", List.copyOf(children), List.of(), start);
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
      return parseStrings();
    }
    if (peek().kind() == PythonToken.Kind.NAME) {
      return PythonAstNode.of(Kind.NAME, nextName());
    }
    PythonToken token = next();
    if (token.kind() == PythonToken.Kind.NUMBER) {
      return PythonAstNode.of(Kind.NUMBER, token.text());
    }
    if (token.is(".")) {
      if (peek().kind() == PythonToken.Kind.NUMBER) {
        return PythonAstNode.of(Kind.NUMBER, "." + next().text());
      }
      // The rest of an ellipsis (`...`).
      require(skip("."));
      require(skip("."));
      return PLACEHOLDER;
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

  /// Parses adjacent string literals into one node. For an f-string, the node's `details` hold the
  /// literal parts and the `{...}` expressions.
  private PythonAstNode parseStrings() {
    if (peek().kind() == PythonToken.Kind.STRING && peek(1).kind() == PythonToken.Kind.OPERATOR) {
      return PythonAstNode.of(Kind.STRING, next().text());
    }
    List<PythonAstNode> parts = new ArrayList<>();
    StringBuilder text = new StringBuilder();
    Kind kind = Kind.STRING;
    while (isAtString() || peek().is(PythonTokenizer.FIELD_START)) {
      if (isAtString()) {
        kind = peek().kind() == PythonToken.Kind.F_STRING ? Kind.F_STRING : kind;
        parts.add(PythonAstNode.of(Kind.STRING, peek().text()));
        text.append(next().text());
      } else {
        next();
        parts.add(parseExpressionList());
        skip("=");
        if (skip("!")) {
          next();
        }
        expect("}");
      }
    }
    PythonAstNode string = PythonAstNode.of(kind, text.toString());
    return kind == Kind.STRING ? string : string.withDetails(parts);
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
    if ((peek().is("*") || peek().is("/")) && (peek(1).is(",") || peek(1).is(")"))) {
      return PythonAstNode.of(Kind.OTHER, next().text());
    }
    PythonAstNode first = parseExpression();
    PythonAstNode value =
        skip(":") ? PythonAstNode.of(Kind.PAIR, "", first, parseExpression()) : first;
    if (skip("=")) {
      PythonAstNode keyword = PythonAstNode.of(Kind.KEYWORD, first.text(), parseExpression());
      return value.kind() == Kind.PAIR ? keyword.withDetails(List.of(value.child(1))) : keyword;
    }
    if (skip("as")) { // An item of `with (a as b, c as d):`.
      return PythonAstNode.of(Kind.ASSIGN, "", parseExpression(), value);
    }
    if (peek().kind() != PythonToken.Kind.NAME) {
      return value;
    }
    List<PythonAstNode> children = new ArrayList<>(List.of(value));
    while (skip("async") || peek().is("for") || peek().is("if")) {
      if (next().is("for")) {
        PythonAstNode target = parseLoopTargets();
        expect("in");
        children.add(PythonAstNode.of(Kind.FOR, "", target, parseBinary(0)));
      } else {
        children.add(peek().is("lambda") ? parseLambda() : parseBinary(0));
      }
    }
    return children.size() == 1
        ? value
        : new PythonAstNode(Kind.COMPREHENSION, "without brackets", children);
  }
}
