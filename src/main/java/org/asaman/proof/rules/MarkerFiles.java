package org.asaman.proof.rules;

import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.tree.FilePaths;

/// Files that say something only to development tools.
final class MarkerFiles {
  private static final Set<String> EMPTY = Set.of("py.typed", ".gitkeep", ".keep");
  private static final Pattern OF_TOOLS =
      Pattern.compile(
          "\\.(git\\w*|\\w*ignore|keep|DS_Store|editorconfig|coveragerc|flake8|pylintrc|clang-\\w+|(eslint|prettier|babel)rc[\\w.]*|(travis|readthedocs|pre-commit-config|ruff)\\.\\w+)");

  private MarkerFiles() {}

  /// An empty marker, in a package's folder that exists without it.
  static boolean isAddedEmpty(Sides sides, String path) {
    String folder = FilePaths.folder(path);
    return EMPTY.contains(FilePaths.name(path))
        && sides.isAdded(path)
        && !folder.isEmpty()
        && !folder.startsWith(".")
        && (sides.expected.hasFolder(folder)
            || (sides.link == Link.CONTENTS
                && sides.project().plan().written(folder + "__init__.py").isPresent()))
        && sides.found.fingerprint(path).size() == 0;
  }

  /// A missing file such as `.gitignore`.
  static boolean isDroppedToolFile(Sides sides, String path) {
    return sides.isDropped(path)
        && OF_TOOLS.matcher(FilePaths.name(path)).matches()
        && FileRole.of(path) == FileRole.DATA;
  }
}
