package org.asaman.proof.check.rebuild;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.proof.rules.FindingCollector;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.WheelFileTree;

/// Finds lines that only the published file has. Reads whole files, since a comparison lists only
/// the first differences.
record AddedLineFinder(PublishedAndRebuiltWheels wheels, String path) {

  /// Whether the rebuilt file has all lines of the published one, in the same order.
  boolean none() {
    return lines(wheels.published).isPresent()
        && lines(wheels.rebuilt).isPresent()
        && first().isEmpty();
  }

  /// The first such line, ready to print.
  Optional<String> first() {
    Optional<List<String>> known =
        wheels.rebuilt.has(path) ? lines(wheels.rebuilt) : Optional.of(List.of());
    return lines(wheels.published)
        .flatMap(left -> known.flatMap(right -> more(left, right)))
        .map(line -> new String(line.getBytes(StandardCharsets.ISO_8859_1), UTF_8))
        .map(FindingCollector::shown);
  }

  private Optional<List<String>> lines(WheelFileTree wheel) {
    return wheel
        .content(path)
        .map(FileContentClassifier::text)
        .filter(text -> text.indexOf(0) < 0)
        .map(text -> text.lines().toList());
  }

  private static Optional<String> more(List<String> left, List<String> right) {
    Set<String> known = new HashSet<>(right);
    Optional<String> other =
        left.stream().filter(line -> !line.isBlank() && !known.contains(line)).findFirst();
    return other.isPresent() ? other : outOfOrder(left, right);
  }

  private static Optional<String> outOfOrder(List<String> left, List<String> right) {
    int at = 0;
    for (String line : left) {
      if (line.isBlank()) {
        continue;
      }
      while (at < right.size() && !right.get(at).equals(line)) {
        at++;
      }
      if (at++ == right.size()) {
        return Optional.of(line);
      }
    }
    return Optional.empty();
  }
}
