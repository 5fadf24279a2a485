package org.asaman.engine.execution.sandbox;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/// Where a path of this machine leads, and the symbolic links on the way there.
record SymlinkChain(Path real, List<Path> links) {
  /// As many links as the kernel follows.
  private static final int MOST_LINKS = 40;

  static SymlinkChain of(Path path) {
    Deque<Path> left = new ArrayDeque<>();
    path.forEach(left::add);
    List<Path> links = new ArrayList<>();
    Path found = Path.of("/");
    while (!left.isEmpty()) {
      Path next = found.resolve(left.pop()).normalize();
      if (links.size() == MOST_LINKS || !Files.isSymbolicLink(next)) {
        found = next;
        continue;
      }
      links.add(next);
      Path target = Path.of(RootfsDirectory.target(next));
      for (int i = target.getNameCount() - 1; i >= 0; i--) {
        left.push(target.getName(i));
      }
      found = target.isAbsolute() ? Path.of("/") : found;
    }
    return new SymlinkChain(found, links);
  }
}
