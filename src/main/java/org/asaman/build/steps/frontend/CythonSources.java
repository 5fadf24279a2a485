package org.asaman.build.steps.frontend;

import java.util.HashSet;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.sdist.SourceTextFileReader;

/// What a package's Cython files contain, to tell Cython's own C code from the package's.
///
/// @param modules the names of the `.pyx` files, without directory and suffix
/// @param identifiers the words in the `.pyx` and `.pxi` files, outside comments
record CythonSources(Set<String> modules, Set<String> identifiers) {
  private static final int MAX_IDENTIFIERS = 200_000;
  private static final Pattern COMMENT_OR_WORD_PATTERN = Pattern.compile("#.*+|\\w{1,80}+");

  /// Matches the C file in a compiler's error. Meson calls that file `NAME.pyx.c`.
  private static final Pattern C_FILE_PATTERN =
      Pattern.compile("(?<!\\w)(\\w{1,80}+)(?:\\.pyx)?\\.(?:c|cc|cpp|cxx):\\d");

  static CythonSources read(SourcePackage source, DiskCacheStore store) {
    Set<String> modules = new HashSet<>();
    Set<String> identifiers = new HashSet<>();
    source.readTextFiles(
        new SourceTextFileReader(
            path -> path.endsWith(".pyx") || path.endsWith(".pxi"),
            (path, text) -> {
              if (path.endsWith(".pyx")) {
                modules.add(ArchiveMemberPaths.fileName(path).replace(".pyx", ""));
              }
              COMMENT_OR_WORD_PATTERN
                  .matcher(text)
                  .results()
                  .map(MatchResult::group)
                  .filter(word -> !word.startsWith("#"))
                  .takeWhile(_ -> identifiers.size() < MAX_IDENTIFIERS)
                  .forEach(identifiers::add);
            }),
        store);
    return new CythonSources(modules, identifiers);
  }

  /// Whether a compiler's error is in a file that Cython wrote.
  boolean generatedFileOf(String errorLine) {
    return C_FILE_PATTERN
        .matcher(errorLine)
        .results()
        .anyMatch(file -> modules.contains(file.group(1)));
  }
}
