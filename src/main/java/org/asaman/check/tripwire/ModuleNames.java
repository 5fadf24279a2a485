package org.asaman.check.tripwire;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonAstNode.Kind;
import org.asaman.formats.python.PythonParser;

/// The imports, builtins and attributes that a module uses, apart from what it defines itself.
public final class ModuleNames {
  private static final Pattern BUILTIN_PATTERN =
      Pattern.compile(
          "__\\w+__|abs|aiter|all|anext|any|ascii|bin|bool|breakpoint|bytearray|bytes|callable|chr|classmethod|compile|complex|copyright|credits|delattr|dict|dir|divmod|enumerate|eval|exec|exit|filter|float|format|frozenset|getattr|globals|hasattr|hash|help|hex|id|input|int|isinstance|issubclass|iter|len|license|list|locals|map|max|memoryview|min|next|object|oct|open|ord|pow|print|property|quit|range|repr|reversed|round|set|setattr|slice|sorted|staticmethod|str|sum|super|tuple|type|vars|zip");

  /// Matches attributes such as `__globals__` and `gi_frame`, through which code can reach the
  /// builtins from any function or generator.
  private static final Pattern INTERPRETER_ATTRIBUTE_PATTERN =
      Pattern.compile("__\\w+__|(gi|cr|ag|tb)_frame|f_(builtins|globals|locals|back)");

  private final Set<Use> uses = new HashSet<>();
  private final Set<String> definitions = new HashSet<>();
  private final Set<String> classes = new HashSet<>(Set.of("self", "cls"));
  private boolean importsEverything;

  /// @param owner the variable whose attribute is used; empty for any other use
  private record Use(Kind kind, String name, String owner) {
    List<Object> key() {
      return List.of(kind, name);
    }
  }

  private ModuleNames(PythonAstNode module) {
    PackageModule.forEachNode(module, this::visit);
  }

  /// Whether a module uses no import, builtin or attribute that its old version lacked. Returns
  /// false if either version cannot be read.
  public static boolean usesOnlyOldNames(FileTree files, FileTree oldFiles, String path) {
    return ReleaseBehavior.withLargeStack(() ->
        read(oldFiles, path)
            .flatMap(old ->
                read(files, path)
                    .filter(
                        current -> old.listForeignNames().containsAll(current.listForeignNames())))
            .isPresent());
  }

  private static Optional<ModuleNames> read(FileTree files, String path) {
    return PackageModule.read(files, path).flatMap(PythonParser::parseModule).map(ModuleNames::new);
  }

  private void visit(PythonAstNode node) {
    switch (node.kind()) {
      case IMPORT -> {
        uses.add(new Use(Kind.IMPORT, node.child(0).text(), ""));
        importsEverything |= node.child(0).text().endsWith("*");
      }
      case NAME -> uses.add(new Use(Kind.NAME, node.text(), ""));
      case ATTRIBUTE ->
          uses.add(
              new Use(
                  Kind.ATTRIBUTE,
                  node.text(),
                  node.child(0).kind() == Kind.NAME ? node.child(0).text() : ""));
      case FUNCTION -> definitions.add(node.text());
      case CLASS -> {
        definitions.add(node.text());
        classes.add(node.text());
      }
      case ASSIGN ->
          node.children()
              .subList(0, node.children().size() - 1)
              .forEach(target -> definitions.add(target.text()));
      default -> {}
    }
  }

  /// Returns the names that the module uses but does not define. A builtin or another object's
  /// attribute is included even if the module defines that name. Otherwise, defining an empty
  /// function `system` would hide a call of `os.system`.
  private Set<List<Object>> listForeignNames() {
    return uses.stream()
        .filter(use ->
            switch (use.kind()) {
              case NAME ->
                  BUILTIN_PATTERN.matcher(use.name()).matches()
                      || (importsEverything && !definitions.contains(use.name()));
              case ATTRIBUTE ->
                  !definitions.contains(use.name())
                      || !classes.contains(use.owner())
                      || INTERPRETER_ATTRIBUTE_PATTERN.matcher(use.name()).matches();
              default -> true;
            })
        .map(Use::key)
        .collect(Collectors.toSet());
  }
}
