package org.asaman.formats.python;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.python.PythonAstNode.Kind;

/// Parses Python source, as far as a reader of `setup.py` needs it. Runs nothing.
public final class PythonParser {
  private static final PythonAstNode EMPTY = PythonAstNode.of(Kind.BLOCK, "");
  private static final PythonAstNode UNKNOWN = PythonAstNode.of(Kind.OTHER, "");

  private final PythonExpressionParser in;

  private PythonParser(List<PythonToken> tokens) {
    in = new PythonExpressionParser(tokens);
  }

  /// The block of all statements; empty if the source has a form that this does not know.
  public static Optional<PythonAstNode> parse(String source) {
    return ExceptionTranslator.parse(
        () -> new PythonParser(PythonTokenizer.of(source)).statements(PythonToken.Kind.END));
  }

  private PythonAstNode statements(PythonToken.Kind end) {
    List<PythonAstNode> parts = new ArrayList<>();
    while (in.peek().kind() != end) {
      parts.addAll(compound().map(List::of).orElseGet(this::line));
    }
    return new PythonAstNode(Kind.BLOCK, "", parts);
  }

  private PythonAstNode block() {
    in.expect(":");
    if (in.peek().kind() != PythonToken.Kind.NEWLINE) {
      return new PythonAstNode(Kind.BLOCK, "", line());
    }
    in.next();
    in.require(in.next().kind() == PythonToken.Kind.INDENT);
    PythonAstNode block = in.nested(() -> statements(PythonToken.Kind.DEDENT));
    in.next();
    return block;
  }

  private Optional<PythonAstNode> compound() {
    in.skip("async");
    if (Stream.of("if", "for", "while", "try", "with", "def", "class").noneMatch(in.peek()::is)) {
      return Optional.empty();
    }
    return Optional.of(
        switch (in.next().text()) {
          case "if" -> conditional();
          case "for" -> {
            PythonAstNode target = in.targets();
            in.expect("in");
            yield loop(target, in.expressions());
          }
          case "while" -> loop(UNKNOWN, PythonAstNode.of(Kind.OTHER, "", in.expression()));
          case "try" -> attempt();
          case "with" -> with();
          case "def" -> {
            String name = in.next().text();
            in.expect("(");
            PythonAstNode parameters = new PythonAstNode(Kind.LIST, "", in.elements(")"));
            if (in.skip("->")) {
              in.expression();
            }
            yield PythonAstNode.of(Kind.FUNCTION, name, parameters, block());
          }
          default -> {
            String name = in.next().text();
            if (in.skip("(")) {
              in.elements(")");
            }
            yield PythonAstNode.of(Kind.CLASS, name, block());
          }
        });
  }

  private PythonAstNode conditional() {
    PythonAstNode condition = in.expression();
    PythonAstNode then = block();
    return PythonAstNode.of(
        Kind.IF, "", condition, then, in.skip("elif") ? in.nested(this::conditional) : otherwise());
  }

  private PythonAstNode otherwise() {
    return in.skip("else") ? block() : EMPTY;
  }

  private PythonAstNode loop(PythonAstNode target, PythonAstNode items) {
    return PythonAstNode.of(
        Kind.BLOCK,
        "",
        PythonAstNode.of(Kind.FOR, "", target, items, block()),
        PythonAstNode.of(Kind.IF, "", UNKNOWN, otherwise(), EMPTY));
  }

  private PythonAstNode attempt() {
    PythonAstNode tried = block();
    List<PythonAstNode> handlers = new ArrayList<>();
    while (in.skip("except")) {
      while (!in.peek().is(":")) {
        in.next();
      }
      handlers.add(block());
    }
    handlers.addFirst(PythonAstNode.of(Kind.BLOCK, "", tried, otherwise()));
    handlers.add(1, in.skip("finally") ? block() : EMPTY);
    return new PythonAstNode(Kind.TRY, "", handlers);
  }

  private PythonAstNode with() {
    List<PythonAstNode> parts = new ArrayList<>();
    do {
      PythonAstNode value = in.expression();
      parts.add(in.skip("as") ? PythonAstNode.of(Kind.ASSIGN, "", in.expression(), value) : value);
    } while (in.skip(","));
    parts.add(block());
    return new PythonAstNode(Kind.BLOCK, "", parts);
  }

  private List<PythonAstNode> line() {
    List<PythonAstNode> parts = new ArrayList<>();
    do {
      if (in.peek().is("import") || in.peek().is("from")) {
        parts.addAll(imports());
      } else {
        parts.add(simple());
      }
    } while (in.skip(";") && !in.atEnd());
    in.require(in.next().kind() == PythonToken.Kind.NEWLINE);
    return parts;
  }

  private PythonAstNode simple() {
    if (Stream.of("return", "break", "continue").anyMatch(in.peek()::is)) {
      return PythonAstNode.of(
          Kind.JUMP, in.next().text(), in.atEnd() ? PythonAstNode.of(Kind.NAME, "None") : in.expressions());
    }
    if (in.skip("del")) {
      return PythonAstNode.of(Kind.ASSIGN, "", in.expressions(), UNKNOWN);
    }
    if (Stream.of("pass", "raise", "assert", "global", "nonlocal", "@").anyMatch(in.peek()::is)) {
      String word = in.next().text();
      List<PythonAstNode> parts = new ArrayList<>();
      while (!in.atEnd()) {
        in.skip("from");
        parts.add(in.expressions());
      }
      return new PythonAstNode(Kind.OTHER, word, parts);
    }
    List<PythonAstNode> parts = new ArrayList<>(List.of(in.expressions()));
    if (in.skip(":")) {
      parts.set(0, PythonAstNode.of(Kind.BLOCK, "annotated", parts.getFirst(), in.expression()));
    }
    String sign = in.peek().text();
    if (in.peek().kind() == PythonToken.Kind.SIGN && sign.length() > 1 && sign.endsWith("=")) {
      in.next();
      return PythonAstNode.of(
          Kind.ASSIGN, sign.substring(0, sign.length() - 1), parts.getFirst(), in.expressions());
    }
    while (in.skip("=")) {
      parts.add(in.expressions());
    }
    return parts.size() == 1 ? parts.getFirst() : new PythonAstNode(Kind.ASSIGN, "", parts);
  }

  private List<PythonAstNode> imports() {
    String module = in.skip("from") ? dotted() + "." : "";
    in.expect("import");
    in.skip("(");
    List<PythonAstNode> names = new ArrayList<>();
    do {
      String name = in.skip("*") ? "*" : dotted();
      PythonAstNode full = PythonAstNode.of(Kind.NAME, module + name);
      // `import a.b` binds `a`, which stands for itself like every name that is not set.
      names.add(PythonAstNode.of(Kind.IMPORT, in.skip("as") ? in.next().text() : name, full));
    } while (in.skip(",") && !in.atEnd());
    in.skip(")");
    return names;
  }

  private String dotted() {
    StringBuilder name = new StringBuilder();
    while (in.peek().is(".")
        || (in.peek().kind() == PythonToken.Kind.NAME
            && !in.peek().is("import")
            && !in.peek().is("as"))) {
      name.append(in.next().text());
    }
    return name.toString();
  }
}
