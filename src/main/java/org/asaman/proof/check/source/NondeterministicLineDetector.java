package org.asaman.proof.check.source;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.WheelFileTree;

/// A file that two builds of one commit write differently. That excuses only the lines that vary.
final class NondeterministicLineDetector {
  /// Stands for lines that vary. No real line can equal it.
  private static final String GAP = "\n";

  private NondeterministicLineDetector() {}

  static boolean explains(
      WheelFileTree first, WheelFileTree second, WheelFileTree released, String path) {
    if (!released.has(path)) {
      return !first.has(path) || !second.has(path);
    }
    if (Stream.of(first, second, released)
        .allMatch(wheel -> wheel.has(path) && FileContentClassifier.isElf(wheel.head(path, 4)))) {
      return true; // machine code has no lines
    }
    List<List<String>> texts =
        Stream.of(first, second, released)
            .flatMap(wheel -> wheel.content(path).stream())
            .map(bytes -> FileContentClassifier.text(bytes).lines().toList())
            .toList();
    if (texts.size() < 3 || released.isLink(path)) {
      return false;
    }
    List<String> one = texts.get(0);
    List<String> other = texts.get(1);
    List<String> found = texts.get(2);
    if (one.size() == other.size()) {
      return found.size() == one.size()
          && IntStream.range(0, one.size())
              .allMatch(i -> !one.get(i).equals(other.get(i)) || one.get(i).equals(found.get(i)));
    }
    Set<String> stable = new HashSet<>(one);
    stable.retainAll(new HashSet<>(other));
    return List.of(outline(one, stable), outline(other, stable)).contains(outline(found, stable));
  }

  private static List<String> outline(List<String> lines, Set<String> stable) {
    return IntStream.range(0, lines.size())
        .filter(i -> i == 0 || stable.contains(lines.get(i)) || stable.contains(lines.get(i - 1)))
        .mapToObj(i -> stable.contains(lines.get(i)) ? lines.get(i) : GAP)
        .toList();
  }
}
