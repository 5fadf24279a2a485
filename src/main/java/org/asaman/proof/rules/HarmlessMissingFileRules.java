package org.asaman.proof.rules;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.formats.python.PythonToken;
import org.asaman.formats.python.PythonTokenizer;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// A file that the wheel may lack, as the package does the same without it.
final class HarmlessMissingFileRules {
  private static final Pattern NAMESPACE =
      Pattern.compile(
          "(try : |except ImportError : |pass |from pkgutil import extend_path |import (pkgutil|pkg_resources) "
              + "|__path__ = ((pkgutil|__import__ \\( 'pkgutil' \\)) \\. )?extend_path \\( __path__ , __name__ \\) "
              + "|(pkg_resources|__import__ \\( 'pkg_resources' \\)) \\. declare_namespace \\( __name__ \\) ){1,12}");

  private HarmlessMissingFileRules() {}

  /// An `__init__.py` that only declares a namespace. A folder without one is a namespace too.
  static boolean isOfNamespace(PublishedAndExpectedFileTrees sides, String path) {
    if (!path.endsWith("/__init__.py")
        || !sides.isDropped(path)
        || !sides.found.hasFolder(ArchiveMemberPaths.folder(path))
        || sides.rivals(path).findAny().isPresent()
        || sides.expected.content(path).isEmpty()) {
      return false;
    }
    try {
      List<String> words =
          PythonTokenizer.tokenize(sides.expected.text(path)).stream()
              .dropWhile(token -> token.kind() == PythonToken.Kind.STRING)
              .map(token ->
                  token.kind() == PythonToken.Kind.STRING ? "'" + token.text() + "'" : token.text())
              .filter(word -> !word.isEmpty())
              .toList();
      return words.isEmpty()
          ? path.equals(ArchiveMemberPaths.top(path) + "__init__.py")
              && !sides.isProjectName(ArchiveMemberPaths.topName(path))
              && sides.expected.below(ArchiveMemberPaths.folder(path)).stream()
                  .allMatch(other ->
                      other.equals(path)
                          || !ArchiveMemberPaths.folder(other)
                              .equals(ArchiveMemberPaths.folder(path)))
          : NAMESPACE.matcher(String.join(" ", words) + " ").matches();
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /// A test, or a private package that serves the build. No other module may name it.
  static boolean isUnused(PublishedAndExpectedFileTrees sides, String path) {
    if (!sides.isDropped(path) || path.startsWith(".") || FileExecutionRisk.runsAtStart(path)) {
      return false;
    }
    Optional<String> test = FileExecutionRisk.testName(path);
    if (test.isPresent()) {
      PythonImportScanner imports = sides.imports.get();
      String own = ArchiveMemberPaths.name(ArchiveMemberPaths.module(path).orElse(""));
      // A test that stays may serve the package, so it must not import this one either.
      return !imports.reach(
              test.get(), "test", other -> FileExecutionRisk.testName(other).isPresent())
          && (own.isEmpty() || !sides.keptImports.get().reach(own, "", _ -> false));
    }
    String folder = ArchiveMemberPaths.folder(path);
    String name = ArchiveMemberPaths.name(ArchiveMemberPaths.normal(folder));
    return name.matches("_+(setup|build)\\w*")
        && !sides.found.hasFolder(folder)
        && sides.project().code().names(name)
        && !sides.imports.get().reach(name, name, other -> other.startsWith(folder));
  }
}
