package org.asaman.proof.rules;

import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// Files that say something only to development tools.
final class DevToolMarkerFileRules {
  private static final Set<String> EMPTY = Set.of("py.typed", ".gitkeep", ".keep");
  private static final Pattern OF_TOOLS =
      Pattern.compile(
          "\\.(git\\w*|\\w*ignore|keep|DS_Store|editorconfig|coveragerc|flake8|pylintrc|clang-\\w+|(eslint|prettier|babel)rc[\\w.]*|(travis|readthedocs|pre-commit-config|ruff)\\.\\w+)");

  private DevToolMarkerFileRules() {}

  /// An empty marker, in a package's folder that exists without it.
  static boolean isAddedEmpty(PublishedAndExpectedFileTrees sides, String path) {
    String folder = ArchiveMemberPaths.folder(path);
    return EMPTY.contains(ArchiveMemberPaths.name(path))
        && sides.isAdded(path)
        && !folder.isEmpty()
        && !folder.startsWith(".")
        && (sides.expected.hasFolder(folder)
            || (sides.link == FileTreeComparisonKind.CONTENTS
                && sides.project().plan().written(folder + "__init__.py").isPresent()))
        && sides.found.fingerprint(path).size() == 0;
  }

  /// A missing file such as `.gitignore`.
  static boolean isDroppedToolFile(PublishedAndExpectedFileTrees sides, String path) {
    return sides.isDropped(path)
        && OF_TOOLS.matcher(ArchiveMemberPaths.name(path)).matches()
        && FileExecutionRisk.of(path) == FileExecutionRisk.DATA;
  }
}
