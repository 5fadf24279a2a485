package org.asaman.formats.python;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.python.PythonAstNode.Kind;

/// Parses the syntax of Python 3.8 to 3.15 into a simplified tree, without executing any code. It
/// also accepts some code that Python rejects.
public final class PythonParser {
  /// The stack size that a thread needs for [#parseModule].
  public static final long MODULE_STACK_BYTES = 64L << 20;

  private static final int MAX_SCRIPT_DEPTH = 100;

  /// The nesting limit for modules. It exceeds the limit of Python's own parser, which is 6,000.
  private static final int MAX_MODULE_DEPTH = 10_000;

  private static final Set<String> COMPOUND_KEYWORDS =
      Set.of("if", "for", "while", "try", "with", "def", "class");
  private static final Set<String> JUMP_KEYWORDS = Set.of("return", "break", "continue");
  private static final Set<String> OTHER_KEYWORDS =
      Set.of("pass", "raise", "assert", "global", "nonlocal", "@");
  private static final Set<String> INFIX_KEYWORDS = Set.of("and", "or", "if", "in", "is", "not");
  private static final PythonAstNode EMPTY_BLOCK = PythonAstNode.of(Kind.BLOCK, "");
  private static final PythonAstNode UNKNOWN = PythonAstNode.of(Kind.OTHER, "");

  private final PythonExpressionParser parser;

  private PythonParser(PythonTokenizer.Tokens tokens, int maxDepth) {
    parser = new PythonExpressionParser(tokens, maxDepth);
  }

  /// Parses a small script, such as `setup.py`, into a block of statements. Expressions in
  /// f-strings are not parsed. Returns empty if the syntax is invalid, or the script is large or
  /// deeply nested.
  public static Optional<PythonAstNode> parse(String source) {
    return ExceptionTranslator.tryParse(() ->
        new PythonParser(PythonTokenizer.tokenizeScript(source), MAX_SCRIPT_DEPTH)
            .parseStatements(PythonToken.Kind.END));
  }

  /// Parses a module, including expressions in f-strings, to any nesting depth that Python allows.
  /// Call this on a thread with a stack of [#MODULE_STACK_BYTES]. Returns empty if the syntax is
  /// invalid, or the module has more than four million tokens.
  public static Optional<PythonAstNode> parseModule(PythonSource source) {
    return ExceptionTranslator.tryParse(() ->
        new PythonParser(PythonTokenizer.tokenizeModule(source), MAX_MODULE_DEPTH)
            .parseStatements(PythonToken.Kind.END));
  }

  private PythonAstNode parseStatements(PythonToken.Kind terminator) {
    List<PythonAstNode> statements = new ArrayList<>();
    while (parser.peek().kind() != terminator) {
      parser.skip("async");
      if (isAtAny(COMPOUND_KEYWORDS)) {
        statements.add(parseCompoundStatement());
      } else if (isAtMatch()) {
        statements.add(parser.withDepthLimit(this::parseMatch));
      } else {
        statements.addAll(parseLine());
      }
    }
    return new PythonAstNode(Kind.BLOCK, "", statements);
  }

  private boolean isAtAny(Set<String> keywords) {
    PythonToken token = parser.peek();
    return token.is(token.text()) && keywords.contains(token.text());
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

  private PythonAstNode parseCompoundStatement() {
    int start = parser.offset();
    return switch (parser.next().text()) {
      case "if" -> parseIf();
      case "for" -> {
        PythonAstNode target = parser.parseLoopTargets();
        parser.expect("in");
        yield parseLoopBody(target, parser.parseExpressionList());
      }
      case "while" ->
          parseLoopBody(UNKNOWN, PythonAstNode.of(Kind.OTHER, "", parser.parseExpression()));
      case "try" -> parseTry();
      case "with" -> parseWith().at(start);
      case "def" -> {
        String name = parser.nextName();
        List<PythonAstNode> details = parseTypeParameters();
        parser.expect("(");
        PythonAstNode parameters = new PythonAstNode(Kind.LIST, "", parser.parseElements(")"));
        if (parser.skip("->")) {
          details.add(parser.parseExpression());
        }
        yield PythonAstNode.of(Kind.FUNCTION, name, parameters, parseBlock())
            .withDetails(details)
            .at(start);
      }
      default -> {
        String name = parser.nextName();
        List<PythonAstNode> details = parseTypeParameters();
        if (parser.skip("(")) {
          details.addAll(parser.parseElements(")"));
        }
        yield PythonAstNode.of(Kind.CLASS, name, parseBlock()).withDetails(details).at(start);
      }
    };
  }

  private List<PythonAstNode> parseTypeParameters() {
    List<PythonAstNode> details = new ArrayList<>();
    if (parser.skip("[")) {
      details.add(new PythonAstNode(Kind.OTHER, "", parser.parseElements("]")));
    }
    return details;
  }

  /// Whether the next token starts a `match` statement. `match` can also be a variable name, so
  /// this checks that the line ends with a colon.
  private boolean isAtMatch() {
    if (!parser.peek().is("match")) {
      return false;
    }
    int end = 1;
    while (parser.peek(end).kind() != PythonToken.Kind.NEWLINE
        && parser.peek(end).kind() != PythonToken.Kind.END) {
      end++;
    }
    return parser.peek(end - 1).is(":");
  }

  /// Parses a `match` statement into a block: the matched expression, then one `if` node per
  /// `case`. The condition of each `if` is the case's guard, or an unknown value if there is no
  /// guard.
  private PythonAstNode parseMatch() {
    parser.next();
    List<PythonAstNode> children = new ArrayList<>(List.of(parser.parseExpressionList()));
    parser.expect(":");
    parser.next();
    parser.require(parser.next().kind() == PythonToken.Kind.INDENT);
    while (parser.skip("case")) {
      // Skip the pattern, which cannot call a function. It ends at the first `:` or `if` outside
      // braces.
      for (int braces = 0; braces > 0 || !(parser.peek().is(":") || parser.peek().is("if")); ) {
        PythonToken token = parser.next();
        braces += token.is("{") ? 1 : token.is("}") ? -1 : 0;
      }
      PythonAstNode guard =
          parser.skip("if") ? PythonAstNode.of(Kind.OTHER, "", parser.parseExpression()) : UNKNOWN;
      children.add(PythonAstNode.of(Kind.IF, "", guard, parseBlock(), EMPTY_BLOCK));
    }
    parser.require(parser.next().kind() == PythonToken.Kind.DEDENT);
    return new PythonAstNode(Kind.BLOCK, "", children);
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
    List<PythonAstNode> exceptionTypes = new ArrayList<>();
    while (parser.skip("except")) {
      parser.skip("*");
      if (!parser.peek().is(":")) {
        exceptionTypes.add(parser.parseExpressionList());
      }
      if (parser.skip("as")) {
        parser.next();
      }
      blocks.add(parseBlock());
    }
    blocks.addFirst(PythonAstNode.of(Kind.BLOCK, "", body, parseElse()));
    blocks.add(1, parser.skip("finally") ? parseBlock() : EMPTY_BLOCK);
    return new PythonAstNode(Kind.TRY, "", blocks).withDetails(exceptionTypes);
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
    return new PythonAstNode(Kind.BLOCK, "with", children);
  }

  private List<PythonAstNode> parseLine() {
    List<PythonAstNode> statements = new ArrayList<>();
    do {
      if (parser.peek().is("lazy") && (parser.peek(1).is("import") || parser.peek(1).is("from"))) {
        parser.next();
      }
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
    if (isAtAny(JUMP_KEYWORDS)) {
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
    if (parser.peek().is("type")
        && parser.peek(1).kind() == PythonToken.Kind.NAME
        && !INFIX_KEYWORDS.contains(parser.peek(1).text())) {
      parser.next();
      PythonAstNode name = PythonAstNode.of(Kind.NAME, parser.nextName());
      List<PythonAstNode> details = parseTypeParameters();
      parser.expect("=");
      details.add(parser.parseExpression());
      return PythonAstNode.of(Kind.ASSIGN, "", name, UNKNOWN.withDetails(details));
    }
    if (isAtAny(OTHER_KEYWORDS)) {
      int start = parser.offset();
      String keyword = parser.next().text();
      List<PythonAstNode> children = new ArrayList<>();
      while (!parser.isAtExpressionEnd()) {
        parser.skip("from");
        children.add(parser.parseExpressionList());
      }
      return new PythonAstNode(Kind.OTHER, keyword, children).at(start);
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
    int start = parser.offset();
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
          PythonAstNode.of(Kind.IMPORT, parser.skip("as") ? parser.nextName() : name, qualifiedName)
              .at(start));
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
      name.append(parser.nextName());
    }
    return name.toString();
  }
}
