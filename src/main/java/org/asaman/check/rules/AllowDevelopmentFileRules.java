package org.asaman.check.rules;

import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.gate.facts.FileExecutionRisk;

/// Accepts added or missing files that matter only to development tools, such as `py.typed` and
/// `.gitignore`.
final class AllowDevelopmentFileRules {
  private static final Set<String> EMPTY_MARKER_FILE_NAMES =
      Set.of("py.typed", ".gitkeep", ".keep");
  private static final Pattern DEV_TOOL_FILE_PATTERN =
      Pattern.compile(
          "\\.(git\\w*|\\w*ignore|keep|DS_Store|editorconfig|coveragerc|flake8|pylintrc|clang-\\w+|(eslint|prettier|babel)rc[\\w.]*|(travis|readthedocs|pre-commit-config|ruff)\\.\\w+)");

  private AllowDevelopmentFileRules() {}

  /// Returns true if `path` is an empty marker file, such as `py.typed` or `.gitkeep`, that the
  /// publisher added to an existing directory.
  static boolean isAddedEmptyMarker(PublishedAndExpectedFileTrees trees, String path) {
    String directory = ArchiveMemberPaths.parentDirectory(path);
    return EMPTY_MARKER_FILE_NAMES.contains(ArchiveMemberPaths.fileName(path))
        && trees.isAdded(path)
        && !directory.isEmpty()
        && !directory.startsWith(".")
        && (trees.expected.hasDirectory(directory)
            || (trees.comparisonKind == FileTreeComparisonKind.CONTENTS
                && trees.prediction().findGeneratedText(directory + "__init__.py").isPresent()))
        && trees.published.fingerprint(path).size() == 0;
  }

  /// Returns true if `path` is a development tool's file, such as `.gitignore`, that the published
  /// archive omits.
  static boolean isMissingDevToolFile(PublishedAndExpectedFileTrees trees, String path) {
    return trees.isMissing(path)
        && DEV_TOOL_FILE_PATTERN.matcher(ArchiveMemberPaths.fileName(path)).matches()
        && FileExecutionRisk.of(path) == FileExecutionRisk.DATA;
  }
}
