package org.asaman.check.update;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonParser;
import org.asaman.formats.python.PythonToken;
import org.asaman.formats.python.PythonTokenizer;

/// Recognizes Python code in files that Python does not import, such as `.pyi` or `.js` files. Such
/// code runs only if other code executes the file. This class uses heuristics, which miss
/// obfuscated code.
final class PythonContent {
  /// Matches the names that may precede `(` in a harmless type stub: functions such as `TypeVar`,
  /// and keywords such as `if`.
  private static final Pattern DECLARING_NAME_PATTERN =
      Pattern.compile(
          "_?(TypeVar|TypeVarTuple|ParamSpec|NewType|TypeAliasType|NamedTuple|namedtuple|TypedDict|deprecated|dataclass|dataclass_transform|field|auto|cast|property|object|frozenset|float|startswith)"
              + "|import|if|elif|and|or|not|in");

  private static final int MAX_PARSED_CHARS = 32 << 10;
  private static final int MAX_TYPE_PARAMETER_TOKENS = 500;
  private static final Set<String> STATEMENT_KEYWORDS = Set.of("for", "while", "with");
  private static final Set<String> CODE_RUNNING_NAMES =
      Set.of("exec", "__import__", "__lazy_import__", "open", "print");

  private PythonContent() {}

  /// Whether the source only declares things, as a type stub should: it has no loop, `with`
  /// statement or f-string, and calls only functions such as `TypeVar`.
  static boolean isStub(String source) {
    return ExceptionTranslator.tryParse(() -> PythonTokenizer.tokenize(source))
        .filter(tokens ->
            IntStream.range(0, tokens.size() - 1).noneMatch(index -> runsCode(tokens, index)))
        .isPresent();
  }

  private static boolean runsCode(List<PythonToken> tokens, int index) {
    PythonToken token = tokens.get(index);
    if (token.kind() == PythonToken.Kind.F_STRING
        || STATEMENT_KEYWORDS.stream().anyMatch(token::is)) {
      return true;
    }
    boolean isCallee =
        token.is(")")
            || token.is("]")
            || (token.kind() == PythonToken.Kind.NAME
                && !DECLARING_NAME_PATTERN.matcher(token.text()).matches());
    return isCallee && tokens.get(index + 1).is("(") && !isDefinition(tokens, index);
  }

  /// Whether the token ends the name of a new function or class, as in `def f` or `class A[T]`.
  private static boolean isDefinition(List<PythonToken> tokens, int index) {
    int position = index;
    int limit = Math.max(0, index - MAX_TYPE_PARAMETER_TOKENS);
    for (int depth = 0;
        position > limit && (depth > 0 || tokens.get(position).is("]"));
        position--) {
      depth += tokens.get(position).is("]") ? 1 : tokens.get(position).is("[") ? -1 : 0;
    }
    return position > limit && Stream.of("def", "class").anyMatch(tokens.get(position - 1)::is);
  }

  /// Whether the text parses as Python and has an import, a definition or a call such as `exec()`.
  /// Parsing is not enough, because simple JavaScript is valid Python too.
  static boolean isModule(String text) {
    // Parse only the first lines, because a JavaScript bundle can have many megabytes.
    String firstLines =
        text.length() <= MAX_PARSED_CHARS
            ? text
            : text.substring(0, text.lastIndexOf('\n', MAX_PARSED_CHARS) + 1);
    return PythonParser.parse(firstLines).stream()
        .flatMap(module -> module.walk().stream())
        .anyMatch(node ->
            switch (node.kind()) {
              case IMPORT, FUNCTION, CLASS -> true;
              case CALL ->
                  node.child(0).kind() == PythonAstNode.Kind.NAME
                      && CODE_RUNNING_NAMES.contains(node.child(0).text());
              default -> false;
            });
  }
}
