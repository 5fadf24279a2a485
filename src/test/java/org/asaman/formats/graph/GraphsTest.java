package org.asaman.formats.graph;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GraphsTest {
  @Test
  void findsEachNodeOfACycleOnceInBreadthFirstOrder() {
    Map<String, List<String>> edges =
        Map.of("app", List.of("a", "b"), "a", List.of("c", "app"), "unused", List.of("d"));

    assertThat(
            Graphs.findReachable(
                Stream.of("app"), node -> edges.getOrDefault(node, List.of()).stream()))
        .containsExactly("app", "a", "b", "c");
  }
}
