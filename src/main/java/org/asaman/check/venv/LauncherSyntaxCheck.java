package org.asaman.check.venv;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonAstNode.Kind;
import org.asaman.formats.python.PythonParser;
import org.asaman.formats.python.PythonSource;
import org.asaman.formats.text.TextDecoder;

/// Checks that the launcher of the entry point `module:function` does nothing but this:
///
/// - import `sys`, `re` and the entry point
/// - remove a Windows suffix such as `.exe` from `sys.argv[0]`. Any other change is rejected,
///   because some programs run that path to restart themselves
/// - call the entry point without arguments, and exit with its result
///
/// The check reads the whole file as Python does. So a shebang is a comment, and the `/bin/sh`
/// wrapper is a docstring.
record LauncherSyntaxCheck(String module, String function) {
  private static final int MAX_SCRIPT_BYTES = 8192;
  private static final String PROGRAM_NAME = "sys.argv[0]";
  private static final String SUFFIX = "(-script)?\\.(exe|pyw?|cmd|bat)";

  /// Matches a regex that can match only suffixes, such as `(-script\.pyw|\.exe)?$`.
  private static final String SUFFIX_REGEX =
      "([(|)?:$]|" + SUFFIX.replace("\\.", "\\\\\\.") + ")++";

  /// Matches what the syntax tree does not show: the prefix of a bytes literal, and a control
  /// character. Python runs a file as a ZIP archive if a comment at its end holds one.
  private static final Pattern UNPARSED_PATTERN =
      Pattern.compile("(?i)\\b(b|br|rb)['\"]|[\\p{Cntrl}&&[^\t\n]]");

  boolean accepts(byte[] script) {
    List<PythonAstNode> statements =
        decode(script).map(LauncherSyntaxCheck::parse).orElse(List.of());
    return statements.stream().allMatch(this::isAllowed)
        && statements.stream().anyMatch(this::isEntryPointImport)
        && statements.stream().anyMatch(this::isExit);
  }

  /// Returns a line of the first statement that is not allowed, if it has a call or an import.
  Optional<String> findRejectedLine(byte[] script) {
    return decode(script)
        .flatMap(source ->
            parse(source).stream()
                .filter(statement -> !isAllowed(statement))
                .flatMap(statement -> statement.walk().stream())
                .filter(node -> node.offset() > 0)
                .findFirst()
                .map(node -> source.findLine(node.offset())));
  }

  /// Reads the script as UTF-8, so that the parser sees and rejects a declaration such as `coding:
  /// utf-7`. Python applies that to a script only from the next line on, which can hide code.
  private Optional<PythonSource> decode(byte[] script) {
    return Optional.of(script)
        .filter(bytes -> bytes.length <= MAX_SCRIPT_BYTES)
        .flatMap(TextDecoder::tryDecodeUtf8)
        .map(text -> text.replace("from " + module + " ", "from " + importName() + " "))
        .map(PythonSource::new)
        .filter(source -> !UNPARSED_PATTERN.matcher(source.text()).find());
  }

  /// Returns the module's name, or a stand-in for a name such as `my-tool`. Installers copy such a
  /// name from the wheel, and the resulting syntax error keeps Python from running anything.
  private String importName() {
    return module.matches("(.*\\.)?\\d.*|.*-.*") ? "invalid__module" : module;
  }

  /// Lists the statements, with each `if __name__ == "__main__"` replaced by its body.
  private static List<PythonAstNode> parse(PythonSource source) {
    return PythonParser.parse(source.text()).stream()
        .flatMap(script -> script.children().stream())
        .flatMap(node -> isMainGuard(node) ? node.child(1).children().stream() : Stream.of(node))
        .toList();
  }

  private static boolean isMainGuard(PythonAstNode node) {
    return node.kind() == Kind.IF
        && node.child(0).is(Kind.OPERATOR, "==")
        && node.child(0).child(0).is(Kind.NAME, "__name__")
        && node.child(0).child(1).is(Kind.STRING, "__main__")
        && node.child(2).children().isEmpty();
  }

  private boolean isAllowed(PythonAstNode statement) {
    return statement.kind() == Kind.STRING
        || isImport(statement, "sys", "sys")
        || isImport(statement, "re", "re")
        || isEntryPointImport(statement)
        || removesSuffix(statement, 0)
        || isExit(statement);
  }

  private boolean isEntryPointImport(PythonAstNode node) {
    String name = function.replaceFirst("\\..*", "");
    return isImport(node, importName() + "." + name, name) || isImport(node, module, module);
  }

  private boolean isExit(PythonAstNode node) {
    boolean isRaise = node.is(Kind.OTHER, "raise") && node.children().size() == 1;
    PythonAstNode exit = isRaise ? node.child(0) : node;
    return isCall(exit, isRaise ? "SystemExit" : "sys.exit", 1)
        && (isCall(exit.child(1), function, 0)
            || isCall(exit.child(1), module + "." + function, 0));
  }

  /// Whether the statement at most removes a suffix from `sys.argv[0]`.
  ///
  /// @param suffixLength the length of the suffix that an enclosing `if` has found, or 0
  private static boolean removesSuffix(PythonAstNode node, int suffixLength) {
    if (node.kind() == Kind.IF) {
      PythonAstNode condition = node.child(0);
      return isCall(condition, PROGRAM_NAME + ".endswith", 1)
          && isString(condition.child(1), SUFFIX)
          && node.child(1).children().size() == 1
          && removesSuffix(node.child(1).child(0), condition.child(1).text().length())
          && removesSuffix(node.child(2), 0);
    }
    if (node.is(Kind.BLOCK, "")) {
      return node.children().stream().allMatch(statement -> removesSuffix(statement, 0));
    }
    if (!node.is(Kind.ASSIGN, "")
        || node.children().size() != 2
        || !spell(node.child(0)).equals(PROGRAM_NAME)) {
      return false;
    }
    PythonAstNode value = node.child(1);
    return (suffixLength > 0 && spell(value).equals(PROGRAM_NAME + "[:-" + suffixLength + "]"))
        || (isCall(value, PROGRAM_NAME + ".removesuffix", 1) && isString(value.child(1), SUFFIX))
        || (isCall(value, "re.sub", 3)
            && isString(value.child(1), SUFFIX_REGEX)
            && isString(value.child(2), "")
            && spell(value.child(3)).equals(PROGRAM_NAME));
  }

  private static boolean isImport(PythonAstNode node, String qualifiedName, String boundName) {
    return node.is(Kind.IMPORT, boundName) && node.child(0).text().equals(qualifiedName);
  }

  private static boolean isCall(PythonAstNode node, String callee, int argumentCount) {
    return node.kind() == Kind.CALL
        && node.children().size() == 1 + argumentCount
        && spell(node.child(0)).equals(callee);
  }

  private static boolean isString(PythonAstNode node, String regex) {
    return node.kind() == Kind.STRING && node.text().matches(regex);
  }

  /// Returns the text of an expression such as `sys.argv[0][:-4]`, with `?` for any other syntax.
  private static String spell(PythonAstNode node) {
    return switch (node.kind()) {
      case NAME, NUMBER -> node.text();
      case ATTRIBUTE -> spell(node.child(0)) + "." + node.text();
      case SUBSCRIPT -> spell(node.child(0)) + "[" + spell(node.child(1)) + "]";
      case OPERATOR ->
          node.text().equals("-") && node.children().size() == 1 ? "-" + spell(node.child(0)) : "?";
      // A slice is a node without a text, and so is each of its colons.
      case OTHER ->
          !node.text().isEmpty()
              ? "?"
              : node.children().size() == 2
                  ? spell(node.child(0)) + spell(node.child(1))
                  : node.children().isEmpty() ? ":" : "?";
      default -> "?";
    };
  }
}
