package org.asaman.check.tripwire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.python.PythonAstNode;
import org.asaman.formats.python.PythonAstNode.Kind;
import org.asaman.formats.python.PythonParser;
import org.asaman.formats.python.PythonSource;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.InstalledLayout;

/// A Python file in a release. To save memory, its function definitions are discarded after its
/// import. If another module later calls one, the file is parsed again, and they then stay in
/// memory.
final class PackageModule {
  private static final int MAX_FILE_BYTES = 16 << 20;
  private static final int MAX_SHEBANG_BYTES = 200;

  final String path;

  /// The name to import. Empty for a file that no `import` finds, such as a script.
  final String name;

  final Scope globals = new Scope(this, null, /* isClass= */ false);

  /// The number of characters, once the module has been parsed.
  int length;

  private final Supplier<Optional<PythonSource>> source;
  private Map<Integer, PythonAstNode> functions = new HashMap<>();
  private boolean keepsFunctions;

  PackageModule(String path, String name, Supplier<Optional<PythonSource>> source) {
    this.path = path;
    this.name = name;
    this.source = source;
  }

  /// Returns the module for a file, or empty if the file is not Python code. A bytecode file gives
  /// a module that cannot be parsed.
  static Optional<PackageModule> of(FileTree files, String path) {
    if (StartupCode.isIn(path)) {
      return Optional.of(new PackageModule(path, "", () -> read(files, path)));
    }
    FileKind kind = path.contains(".py") ? FileKind.of("x/" + path) : FileKind.DATA;
    if (kind == FileKind.BYTECODE) {
      return Optional.of(new PackageModule(path, "", Optional::empty));
    }
    return kind == FileKind.MODULE || isScript(files, path)
        ? Optional.of(new PackageModule(path, toName(files, path), () -> read(files, path)))
        : Optional.empty();
  }

  private static boolean isScript(FileTree files, String path) {
    return path.startsWith(InstalledLayout.SCRIPTS)
        && FileContentClassifier.decodeLatin1(files.readFirstBytes(path, MAX_SHEBANG_BYTES))
            .matches("(?s)#![^\n]*python.*");
  }

  private static String toName(FileTree files, String path) {
    String importPath = path;
    if (path.startsWith(InstalledLayout.DATA)) {
      importPath =
          InstalledLayout.withoutPurelibOrPlatlib(path)
              .replaceFirst(
                  "^" + Pattern.quote(InstalledLayout.ENVIRONMENT_ROOT) + ".*?-packages/", "");
    } else if (path.startsWith("src/") && files.hasFile("PKG-INFO")) {
      importPath = path.substring("src/".length()); // The release has only an sdist.
    }
    String stem = importPath.substring(0, Math.max(0, importPath.lastIndexOf('.')));
    String module = stem.endsWith("/__init__") ? stem.substring(0, stem.lastIndexOf('/')) : stem;
    return module.contains(".") ? "" : module.replace('/', '.');
  }

  static Optional<PythonSource> read(FileTree files, String path) {
    return files
        .readBytes(path, MAX_FILE_BYTES)
        .flatMap(content ->
            StartupCode.isIn(path)
                ? Optional.of(
                    new PythonSource(StartupCode.toModule(path, new String(content, UTF_8))))
                : PythonSource.decode(content));
  }

  boolean isPackage() {
    return path.contains("/__init__.");
  }

  /// Resolves a relative import: in the module `pkg.sub.a`, `..util` becomes `pkg.util`. Returns an
  /// absolute name unchanged.
  String resolve(String target) {
    int dots = 0;
    String base = isPackage() ? name + ".__init__" : name;
    while (dots < target.length() && target.charAt(dots) == '.') {
      base = parentOf(base);
      dots++;
    }
    return dots == 0 ? target : dots == target.length() ? base : base + target.substring(dots - 1);
  }

  /// Returns `a.b` for `a.b.c`, and an empty string for `a`.
  static String parentOf(String dottedName) {
    return dottedName.substring(0, Math.max(0, dottedName.lastIndexOf('.')));
  }

  Optional<PythonAstNode> parse() {
    Optional<PythonSource> text = source.get();
    length = text.map(found -> found.text().length()).orElse(0);
    return text.flatMap(PythonParser::parseModule);
  }

  void addFunction(PythonAstNode definition) {
    functions.put(definition.offset(), definition);
  }

  void dropFunctions() {
    functions = keepsFunctions ? functions : new HashMap<>();
  }

  /// Returns the function or lambda that is defined at `offset`. Parses the module again if its
  /// definitions were discarded.
  PythonAstNode findFunction(int offset) {
    if (!functions.containsKey(offset)) {
      keepsFunctions = true;
      forEachNode(
          parse().orElseThrow(),
          node -> {
            if (node.kind() == Kind.FUNCTION || node.is(Kind.OTHER, "lambda")) {
              addFunction(node);
            }
          });
    }
    return Optional.ofNullable(functions.get(offset)).orElseThrow();
  }

  /// Visits all nodes of a syntax tree, including those in [PythonAstNode#details]. Statements are
  /// visited in source order.
  static void forEachNode(PythonAstNode root, Consumer<PythonAstNode> visitor) {
    Deque<PythonAstNode> stack = new ArrayDeque<>();
    for (PythonAstNode node = root; node != null; node = stack.poll()) {
      visitor.accept(node);
      for (int i = node.children().size() - 1; i >= 0; i--) {
        stack.push(node.child(i));
      }
      for (int i = 0; i < node.details().size(); i++) {
        stack.push(node.details().get(i));
      }
    }
  }
}
