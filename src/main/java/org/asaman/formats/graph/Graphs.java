package org.asaman.formats.graph;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/// Traverses a directed graph, given a function for each node's successors. Cycles are allowed.
public final class Graphs {
  private Graphs() {}

  /// Returns the roots and every node that they lead to, in breadth-first order. Calls `successors`
  /// once for each node.
  public static <T> Set<T> findReachable(Stream<T> roots, Function<T, Stream<T>> successors) {
    Set<T> reachable = new LinkedHashSet<>();
    Deque<T> queue = new ArrayDeque<>(roots.toList());
    while (!queue.isEmpty()) {
      T node = queue.remove();
      if (reachable.add(node)) {
        successors.apply(node).forEach(queue::add);
      }
    }
    return reachable;
  }
}
