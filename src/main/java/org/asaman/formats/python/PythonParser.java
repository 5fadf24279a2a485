package org.asaman.formats.python;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.python.PythonAstNode.Kind;

/// Parses the subset of Python that is needed to analyze `setup.py`, without executing any code.
public final class PythonParser {
  private static final PythonAstNode EMPTY_BLOCK = PythonAstNode.of(Kind.BLOCK, "");
  private static final PythonAstNode UNKNOWN = PythonAstNode.of(Kind.OTHER, "");

  private final PythonExpressionParser parser;

  private PythonParser(List<PythonToken> tokens) {
    parser = new PythonExpressionParser(tokens);
  }

  /// Parses a module into a block of statements. Returns empty if the syntax is invalid or
  /// unsupported.
  public static Optional<PythonAstNode> parse(String source) {
    return ExceptionTranslator.tryParse(() ->
        new PythonParser(PythonTokenizer.tokenize(source)).parseStatements(PythonToken.Kind.END));
  }

  private PythonAstNode parseStatements(PythonToken.Kind terminator) {
    List<PythonAstNode> statements = new ArrayList<>();
    while (parser.peek().kind() != terminator) {
      statements.addAll(parseCompoundStatement().map(List::of).orElseGet(this::parseLine));
    }
    return new PythonAstNode(Kind.BLOCK, "", statements);
  }

  private PythonAstNode parseBlock() {
    parser.expect(":");
    if (parser.peek().kind() != PythonToken.Kind.NEWLINE) {
      return new PythonAstNode(Kind.BLOCK, "", parseLine());
    }
    parser.next();
    parser.require(parser.next().kind() == PythonToken.Kind.INDENT);
    PythonAstNode block = parser.withDepthLimit(() -> parseStatements(PythonToken.Kind.DEDENT));
    parser.next();
    return block;
  }

  private Optional<PythonAstNode> parseCompoundStatement() {
    parser.skip("async");
    if (Stream.of("if", "for", "while", "try", "with", "def", "class")
        .noneMatch(parser.peek()::is)) {
      return Optional.empty();
    }
    return Optional.of(
        switch (parser.next().text()) {
          case "if" -> parseIf();
          case "for" -> {
            PythonAstNode target = parser.parseLoopTargets();
            parser.expect("in");
            yield parseLoopBody(target, parser.parseExpressionList());
          }
          case "while" ->
              parseLoopBody(UNKNOWN, PythonAstNode.of(Kind.OTHER, "", parser.parseExpression()));
          case "try" -> parseTry();
          case "with" -> parseWith();
          case "def" -> {
            String name = parser.next().text();
            parser.expect("(");
            PythonAstNode parameters = new PythonAstNode(Kind.LIST, "", parser.parseElements(")"));
            if (parser.skip("->")) {
              parser.parseExpression();
            }
            yield PythonAstNode.of(Kind.FUNCTION, name, parameters, parseBlock());
          }
          default -> {
            String name = parser.next().text();
            if (parser.skip("(")) {
              parser.parseElements(")");
            }
            yield PythonAstNode.of(Kind.CLASS, name, parseBlock());
          }
        });
  }

  private PythonAstNode parseIf() {
    PythonAstNode condition = parser.parseExpression();
    PythonAstNode thenBlock = parseBlock();
    return PythonAstNode.of(
        Kind.IF,
        "",
        condition,
        thenBlock,
        parser.skip("elif") ? parser.withDepthLimit(this::parseIf) : parseElse());
  }

  private PythonAstNode parseElse() {
    return parser.skip("else") ? parseBlock() : EMPTY_BLOCK;
  }

  private PythonAstNode parseLoopBody(PythonAstNode target, PythonAstNode iterable) {
    return PythonAstNode.of(
        Kind.BLOCK,
        "",
        PythonAstNode.of(Kind.FOR, "", target, iterable, parseBlock()),
        PythonAstNode.of(Kind.IF, "", UNKNOWN, parseElse(), EMPTY_BLOCK));
  }

  private PythonAstNode parseTry() {
    PythonAstNode body = parseBlock();
    List<PythonAstNode> blocks = new ArrayList<>();
    while (parser.skip("except")) {
      while (!parser.peek().is(":")) {
        parser.next();
      }
      blocks.add(parseBlock());
    }
    blocks.addFirst(PythonAstNode.of(Kind.BLOCK, "", body, parseElse()));
    blocks.add(1, parser.skip("finally") ? parseBlock() : EMPTY_BLOCK);
    return new PythonAstNode(Kind.TRY, "", blocks);
  }

  private PythonAstNode parseWith() {
    List<PythonAstNode> children = new ArrayList<>();
    do {
      PythonAstNode value = parser.parseExpression();
      children.add(
          parser.skip("as")
              ? PythonAstNode.of(Kind.ASSIGN, "", parser.parseExpression(), value)
              : value);
    } while (parser.skip(","));
    children.add(parseBlock());
    return new PythonAstNode(Kind.BLOCK, "", children);
  }

  private List<PythonAstNode> parseLine() {
    List<PythonAstNode> statements = new ArrayList<>();
    do {
      if (parser.peek().is("import") || parser.peek().is("from")) {
        statements.addAll(parseImport());
      } else {
        statements.add(parseSimpleStatement());
      }
    } while (parser.skip(";") && !parser.isAtExpressionEnd());
    parser.require(parser.next().kind() == PythonToken.Kind.NEWLINE);
    return statements;
  }

  private PythonAstNode parseSimpleStatement() {
    if (Stream.of("return", "break", "continue").anyMatch(parser.peek()::is)) {
      return PythonAstNode.of(
          Kind.JUMP,
          parser.next().text(),
          parser.isAtExpressionEnd()
              ? PythonAstNode.of(Kind.NAME, "None")
              : parser.parseExpressionList());
    }
    if (parser.skip("del")) {
      return PythonAstNode.of(Kind.ASSIGN, "", parser.parseExpressionList(), UNKNOWN);
    }
    if (Stream.of("pass", "raise", "assert", "global", "nonlocal", "@")
        .anyMatch(parser.peek()::is)) {
      String keyword = parser.next().text();
      List<PythonAstNode> children = new ArrayList<>();
      while (!parser.isAtExpressionEnd()) {
        parser.skip("from");
        children.add(parser.parseExpressionList());
      }
      return new PythonAstNode(Kind.OTHER, keyword, children);
    }
    List<PythonAstNode> children = new ArrayList<>(List.of(parser.parseExpressionList()));
    if (parser.skip(":")) {
      children.set(
          0,
          PythonAstNode.of(Kind.BLOCK, "annotated", children.getFirst(), parser.parseExpression()));
    }
    String operator = parser.peek().text();
    if (parser.peek().kind() == PythonToken.Kind.OPERATOR
        && operator.length() > 1
        && operator.endsWith("=")) {
      parser.next();
      return PythonAstNode.of(
          Kind.ASSIGN,
          operator.substring(0, operator.length() - 1),
          children.getFirst(),
          parser.parseExpressionList());
    }
    while (parser.skip("=")) {
      children.add(parser.parseExpressionList());
    }
    return children.size() == 1
        ? children.getFirst()
        : new PythonAstNode(Kind.ASSIGN, "", children);
  }

  private List<PythonAstNode> parseImport() {
    String modulePrefix = parser.skip("from") ? parseDottedName() + "." : "";
    parser.expect("import");
    parser.skip("(");
    List<PythonAstNode> imports = new ArrayList<>();
    do {
      String name = parser.skip("*") ? "*" : parseDottedName();
      PythonAstNode qualifiedName = PythonAstNode.of(Kind.NAME, modulePrefix + name);
      // `import a.b` also defines the name `a`. That name needs no node of its own, because callers
      // treat every undefined name as a module.
      imports.add(
          PythonAstNode.of(
              Kind.IMPORT, parser.skip("as") ? parser.next().text() : name, qualifiedName));
    } while (parser.skip(",") && !parser.isAtExpressionEnd());
    parser.skip(")");
    return imports;
  }

  private String parseDottedName() {
    StringBuilder name = new StringBuilder();
    while (parser.peek().is(".")
        || (parser.peek().kind() == PythonToken.Kind.NAME
            && !parser.peek().is("import")
            && !parser.peek().is("as"))) {
      name.append(parser.next().text());
    }
    return name.toString();
  }
}
