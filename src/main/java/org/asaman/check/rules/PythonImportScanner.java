package org.asaman.check.rules;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.python.PythonToken;
import org.asaman.formats.python.PythonTokenizer;
import org.asaman.formats.wheel.TestFiles;
import org.jspecify.annotations.Nullable;

/// Finds the imports in a tree of Python files. To save time, tokenizes only the files that contain
/// a given search term.
final class PythonImportScanner {
  private static final int MAX_SEARCHES = 20;

  /// Stands in for the imports of a file that could not be scanned. Such a file is assumed to
  /// import everything.
  private static final String UNKNOWN_IMPORT = "?";

  private record Search(String term, boolean skipsTests) {}

  /// An index from imported names to the paths of the files that import them.
  ///
  /// @param byName keyed by the full name, such as `os.path`
  /// @param byNamePart keyed by each part of the name, such as `os` and `path`
  private record Importers(Map<String, Set<String>> byName, Map<String, Set<String>> byNamePart) {
    void add(String dottedName, String path) {
      byName.computeIfAbsent(dottedName, _ -> new HashSet<>()).add(path);
      for (String part : List.of(dottedName.split("\\."))) {
        byNamePart.computeIfAbsent(part, _ -> new HashSet<>()).add(path);
      }
    }

    boolean hasImportOf(String namePart, Predicate<String> isIgnoredPath) {
      return !byNamePart.getOrDefault(namePart, Set.of()).stream().allMatch(isIgnoredPath);
    }
  }

  private final FileTree files;
  private final Map<Search, Importers> importersBySearch = new HashMap<>();

  PythonImportScanner(FileTree files) {
    this.files = files;
  }

  /// Returns true if any Python file may import `moduleName` or one of its members.
  ///
  /// @param searchTerm a substring of `moduleName`, used to skip unrelated files quickly; empty to
  ///   scan every file
  /// @param isIgnoredPath selects files whose imports do not count
  boolean mayImport(String moduleName, String searchTerm, Predicate<String> isIgnoredPath) {
    return mayImport(moduleName, new Search(searchTerm, /* skipsTests= */ false), isIgnoredPath);
  }

  private boolean mayImport(String moduleName, Search search, Predicate<String> isIgnoredPath) {
    Importers importers = findImporters(search);
    return importers == null
        || importers.hasImportOf(moduleName, isIgnoredPath)
        || importers.hasImportOf(UNKNOWN_IMPORT, isIgnoredPath);
  }

  /// Returns true if a file that is not a test may import the given test module.
  boolean mayImportFromNonTestFile(String testModuleName) {
    return mayImport(testModuleName, new Search("test", /* skipsTests= */ true), _ -> false);
  }

  /// Returns the names that other files import from the module at `path`. For `m.py`, `from m
  /// import x` yields `"x"`, and a plain `import m` yields `""`.
  Set<String> findNamesImportedFrom(String path) {
    String moduleName = ArchiveMemberPaths.topLevelName(ArchiveMemberPaths.fileName(path));
    Set<String> importedNames = new HashSet<>();
    // A file that could not be scanned may import any name, so it yields `*`, as `from m import *`
    // does.
    for (String dottedName : findImportsOfOtherFiles(moduleName, path)) {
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

  /// Returns true if another Python file is known to import the module at `path`.
  boolean isImportedByAnotherFile(String path) {
    String moduleName = ArchiveMemberPaths.topLevelName(ArchiveMemberPaths.fileName(path));
    return findImportsOfOtherFiles(moduleName, path).stream()
        .filter(dottedName -> !dottedName.equals(UNKNOWN_IMPORT))
        .anyMatch(dottedName -> List.of(dottedName.split("\\.")).contains(moduleName));
  }

  private List<String> findImportsOfOtherFiles(String searchTerm, String path) {
    Importers importers = findImporters(new Search(searchTerm, /* skipsTests= */ false));
    return importers == null
        ? List.of(UNKNOWN_IMPORT)
        : importers.byName().entrySet().stream()
            .filter(entry -> !entry.getValue().equals(Set.of(path)))
            .map(Map.Entry::getKey)
            .toList();
  }

  /// Finds the files whose imports contain the search term. To limit the running time, returns null
  /// for any new search after the first [#MAX_SEARCHES].
  private @Nullable Importers findImporters(Search search) {
    return importersBySearch.size() < MAX_SEARCHES
        ? importersBySearch.computeIfAbsent(search, this::scanImports)
        : importersBySearch.get(search);
  }

  private Importers scanImports(Search search) {
    String searchTerm = search.term();
    List<String> paths =
        files.paths().stream()
            .filter(path -> path.endsWith(".py"))
            .filter(path -> !search.skipsTests() || TestFiles.findTestModuleName(path).isEmpty())
            .toList();
    files.prefetch(paths);
    Importers importers = new Importers(new HashMap<>(), new HashMap<>());
    for (String path : paths) {
      String text = files.readText(path);
      if (text.isEmpty() && files.readBytes(path).isEmpty()) {
        importers.add(UNKNOWN_IMPORT, path);
      } else if (text.contains(searchTerm)) {
        try {
          extractImportedNames(PythonTokenizer.tokenize(text), searchTerm).stream()
              .filter(dottedName -> dottedName.contains(searchTerm))
              .forEach(dottedName -> importers.add(dottedName, path));
        } catch (IllegalArgumentException _) {
          importers.add(UNKNOWN_IMPORT, path);
        }
      }
    }
    return importers;
  }

  /// Returns the names that Python code imports, such as `a.b` for `from a import b`.
  ///
  /// @param searchTerm the name of the module whose imports the caller is looking for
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
      // An attribute access counts as an import too: for the search term `a`, the expression `a.c`
      // yields `a.c`.
      if (i + 2 < tokens.size()
          && (token.is(searchTerm)
              ? tokens.get(i + 1).is(".")
              : token.is("import_module")
                  || token.is("__import__")
                  || token.is("__lazy_import__"))) {
        importedNames.add(token.text() + "." + tokens.get(i + 2).text());
      }
    }
    return importedNames;
  }
}
