package org.asaman.proof.check.rules;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.python.PythonToken;
import org.asaman.formats.python.PythonTokenizer;
import org.asaman.proof.compare.filetree.ArchiveMemberPaths;
import org.asaman.proof.compare.filetree.FileTree;

/// Finds the imports in a tree of Python files. To save time, tokenizes only the files that contain
/// a given search term.
final class PythonImportScanner {
  private static final int MAX_SEARCHES = 20;

  /// Stands in for the imports of a file that could not be scanned. Such a file is assumed to
  /// import everything.
  private static final String UNKNOWN_IMPORT = "?";

  private final FileTree files;
  private final Map<String, Set<String>> importsBySearchTerm = new HashMap<>();
  private final Map<String, Set<String>> namePartsBySearchTerm = new HashMap<>();

  PythonImportScanner(FileTree files) {
    this.files = files;
  }

  /// Returns true if any Python file may import `moduleName` or one of its members.
  ///
  /// @param searchTerm a part of `moduleName`; only files that contain this text are scanned
  /// @param isIgnoredPath selects files to skip; must be the same for every call with this
  ///   `searchTerm`, because results are cached
  boolean mayImport(String moduleName, String searchTerm, Predicate<String> isIgnoredPath) {
    Set<String> nameParts =
        namePartsBySearchTerm.computeIfAbsent(
            searchTerm,
            _ ->
                findImportsCached(searchTerm, isIgnoredPath).stream()
                    .flatMap(dottedName -> Stream.of(dottedName.split("\\.")))
                    .collect(Collectors.toSet()));
    return nameParts.contains(moduleName) || nameParts.contains(UNKNOWN_IMPORT);
  }

  /// Returns the names that other modules import from the module at `path`. In the result, `*`
  /// means any name, and an empty string means that the module itself is imported.
  Set<String> findNamesImportedFrom(String path) {
    String moduleName = ArchiveMemberPaths.topLevelName(ArchiveMemberPaths.fileName(path));
    Set<String> importedNames = new HashSet<>();
    for (String dottedName : findImportsCached(moduleName, path::equals)) {
      List<String> nameParts = List.of(dottedName.split("\\."));
      int moduleIndex = nameParts.indexOf(moduleName);
      if (moduleIndex >= 0 || dottedName.equals(UNKNOWN_IMPORT)) {
        importedNames.add(
            moduleIndex < 0
                ? "*"
                : moduleIndex + 1 < nameParts.size() ? nameParts.get(moduleIndex + 1) : "");
      }
    }
    return importedNames;
  }

  /// Returns true if another file is known to import the module at `path`. Files that could not be
  /// scanned do not count.
  boolean hasKnownImportOf(String path) {
    String moduleName = ArchiveMemberPaths.topLevelName(ArchiveMemberPaths.fileName(path));
    return findImportsCached(moduleName, path::equals).stream()
        .filter(dottedName -> !dottedName.equals(UNKNOWN_IMPORT))
        .anyMatch(dottedName -> List.of(dottedName.split("\\.")).contains(moduleName));
  }

  private Set<String> findImportsCached(String searchTerm, Predicate<String> isIgnoredPath) {
    if (!importsBySearchTerm.containsKey(searchTerm)
        && importsBySearchTerm.size() >= MAX_SEARCHES) {
      return Set.of(UNKNOWN_IMPORT);
    }
    return importsBySearchTerm.computeIfAbsent(
        searchTerm, _ -> scanImports(searchTerm, isIgnoredPath));
  }

  private Set<String> scanImports(String searchTerm, Predicate<String> isIgnoredPath) {
    List<String> paths =
        files.paths().stream()
            .filter(path -> path.endsWith(".py") && !isIgnoredPath.test(path))
            .toList();
    files.prefetch(paths);
    Set<String> importedNames = new HashSet<>();
    for (String path : paths) {
      String text = files.readText(path);
      if (text.isEmpty() && files.readBytes(path).isEmpty()) {
        importedNames.add(UNKNOWN_IMPORT);
      } else if (text.contains(searchTerm)) {
        try {
          extractImportedNames(PythonTokenizer.tokenize(text), searchTerm).stream()
              .filter(dottedName -> dottedName.contains(searchTerm))
              .forEach(importedNames::add);
        } catch (IllegalArgumentException _) {
          importedNames.add(UNKNOWN_IMPORT);
        }
      }
    }
    return importedNames;
  }

  /// Returns the dotted names that a module imports, plus every attribute access of the form
  /// `<searchTerm>.attribute`.
  private static List<String> extractImportedNames(List<PythonToken> tokens, String searchTerm) {
    List<String> importedNames = new ArrayList<>();
    StringBuilder dottedName = new StringBuilder();
    String fromPrefix = "";
    boolean isInImportList = false;
    for (int i = 0; i + 1 < tokens.size(); i++) {
      PythonToken token = tokens.get(i);
      boolean isEndOfStatement = token.kind() == PythonToken.Kind.NEWLINE || token.is(";");
      if (token.is("import") || token.is("from")) {
        fromPrefix =
            dottedName.toString().contains(searchTerm)
                ? DisplayTextSanitizer.truncate(dottedName.toString(), 300) + "."
                : "";
        isInImportList = token.is("import");
        dottedName.setLength(0);
      } else if (isEndOfStatement || token.is(",") || token.is("as")) {
        if (isInImportList) {
          importedNames.add(fromPrefix + dottedName);
        }
        isInImportList &= !isEndOfStatement;
        dottedName.setLength(0);
      } else if (token.kind() == PythonToken.Kind.NAME || token.is(".") || token.is("*")) {
        dottedName.append(token.text());
      }
      if (i + 2 < tokens.size()
          && (token.is(searchTerm)
              ? tokens.get(i + 1).is(".")
              : token.is("import_module") || token.is("__import__"))) {
        importedNames.add(token.text() + "." + tokens.get(i + 2).text());
      }
    }
    return importedNames;
  }
}
