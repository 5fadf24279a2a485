package org.asaman.proof.rules;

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
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileTree;

/// Finds what the modules of a package import. It reads only those that have a given word.
final class PythonImportScanner {
  private static final int MOST_SEARCHES = 20;

  /// Stands for a module that could not be read, and so may import anything.
  private static final String ANYTHING = "?";

  private final FileTree modules;
  private final Map<String, Set<String>> byWord = new HashMap<>();
  private final Map<String, Set<String>> partsByWord = new HashMap<>();

  PythonImportScanner(FileTree modules) {
    this.modules = modules;
  }

  /// Whether a module may import one of this name, or something from it.
  ///
  /// @param word a part of the name, or empty; the same word must come with the same `ignored`
  boolean reach(String name, String word, Predicate<String> ignored) {
    Set<String> parts =
        partsByWord.computeIfAbsent(
            word,
            _ ->
                dotted(word, ignored).stream()
                    .flatMap(full -> Stream.of(full.split("\\.")))
                    .collect(Collectors.toSet()));
    return parts.contains(name) || parts.contains(ANYTHING);
  }

  /// The names that other modules take from one, with `*` for all. An empty name stands for the
  /// module itself.
  Set<String> takenFrom(String path) {
    String stem = ArchiveMemberPaths.topName(ArchiveMemberPaths.name(path));
    Set<String> names = new HashSet<>();
    for (String full : dotted(stem, path::equals)) {
      List<String> parts = List.of(full.split("\\."));
      int at = parts.indexOf(stem);
      if (at >= 0 || full.equals(ANYTHING)) {
        names.add(at < 0 ? "*" : at + 1 < parts.size() ? parts.get(at + 1) : "");
      }
    }
    return names;
  }

  private Set<String> dotted(String word, Predicate<String> ignored) {
    if (!byWord.containsKey(word) && byWord.size() >= MOST_SEARCHES) {
      return Set.of(ANYTHING);
    }
    return byWord.computeIfAbsent(word, _ -> search(word, ignored));
  }

  private Set<String> search(String word, Predicate<String> ignored) {
    List<String> paths =
        modules.paths().stream()
            .filter(path -> path.endsWith(".py") && !ignored.test(path))
            .toList();
    modules.prefetch(paths);
    Set<String> found = new HashSet<>();
    for (String path : paths) {
      String text = modules.text(path);
      if (text.contains(word)) {
        try {
          names(PythonTokenizer.tokenize(text), word).stream()
              .filter(name -> name.contains(word))
              .forEach(found::add);
        } catch (IllegalArgumentException _) {
          found.add(ANYTHING);
        }
      }
    }
    return found;
  }

  /// The full names that a module imports, and each attribute that it takes of the word.
  private static List<String> names(List<PythonToken> tokens, String word) {
    List<String> names = new ArrayList<>();
    StringBuilder name = new StringBuilder();
    String from = "";
    boolean importing = false;
    for (int i = 0; i + 1 < tokens.size(); i++) {
      PythonToken token = tokens.get(i);
      boolean ends = token.kind() == PythonToken.Kind.NEWLINE || token.is(";");
      if (token.is("import") || token.is("from")) {
        from =
            name.toString().contains(word)
                ? DisplayTextSanitizer.truncate(name.toString(), 300) + "."
                : "";
        importing = token.is("import");
        name.setLength(0);
      } else if (ends || token.is(",") || token.is("as")) {
        if (importing) {
          names.add(from + name);
        }
        importing &= !ends;
        name.setLength(0);
      } else if (token.kind() == PythonToken.Kind.NAME || token.is(".") || token.is("*")) {
        name.append(token.text());
      }
      if (i + 2 < tokens.size()
          && (token.is(word)
              ? tokens.get(i + 1).is(".")
              : token.is("import_module") || token.is("__import__"))) {
        names.add(token.text() + "." + tokens.get(i + 2).text());
      }
    }
    return names;
  }
}
