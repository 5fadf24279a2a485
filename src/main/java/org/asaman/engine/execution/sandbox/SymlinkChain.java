package org.asaman.engine.execution.sandbox;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// A path with all symlinks resolved, and the symlinks that were followed on the way.
record SymlinkChain(Path realPath, List<Path> links) {
  /// The kernel's limit on symlinks followed while resolving one path.
  private static final int MAX_SYMLINKS = 40;

  static SymlinkChain resolve(Path path) {
    Deque<Path> pendingSegments = new ArrayDeque<>();
    path.forEach(pendingSegments::add);
    List<Path> links = new ArrayList<>();
    Path current = Path.of("/");
    while (!pendingSegments.isEmpty()) {
      Path next = current.resolve(pendingSegments.pop()).normalize();
      if (links.size() == MAX_SYMLINKS || !Files.isSymbolicLink(next)) {
        current = next;
        continue;
      }
      links.add(next);
      Path target = Path.of(RootfsDirectory.readSymlink(next));
      for (int i = target.getNameCount() - 1; i >= 0; i--) {
        pendingSegments.push(target.getName(i));
      }
      current = target.isAbsolute() ? Path.of("/") : current;
    }
    return new SymlinkChain(current, links);
  }
}
