package org.asaman.rebuild.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.rules.FindingCollector;

/// Finds the lines that a file has in the published wheel but lacks in the rebuilt wheel.
record LinesOnlyInPublishedFileFinder(PublishedAndRebuiltWheels wheels, String path) {

  /// Returns true if the published file neither adds nor reorders lines, compared with the rebuilt
  /// file. Blank lines are ignored.
  boolean hasNoAddedLines() {
    return readLines(wheels.published).isPresent()
        && readLines(wheels.rebuilt).isPresent()
        && findFirstAddedLine().isEmpty();
  }

  /// Returns the first line of the published file that is new or out of order compared with the
  /// rebuilt file. The line is sanitized for display.
  Optional<String> findFirstAddedLine() {
    Optional<List<String>> rebuiltContent =
        wheels.rebuilt.hasFile(path) ? readLines(wheels.rebuilt) : Optional.of(List.of());
    return readLines(wheels.published)
        .flatMap(publishedLines ->
            rebuiltContent.flatMap(
                rebuiltLines -> findAddedOrMovedLine(publishedLines, rebuiltLines)))
        .map(line -> new String(line.getBytes(StandardCharsets.ISO_8859_1), UTF_8))
        .map(FindingCollector::sanitizeDetail);
  }

  private Optional<List<String>> readLines(WheelFileTree wheel) {
    // Read the whole file, because the diff in the report may be truncated.
    return wheel
        .readBytes(path)
        .map(FileContentClassifier::decodeLatin1)
        .filter(text -> text.indexOf(0) < 0)
        .map(text -> text.lines().toList());
  }

  private static Optional<String> findAddedOrMovedLine(
      List<String> publishedLines, List<String> rebuiltLines) {
    Set<String> rebuiltLineSet = new HashSet<>(rebuiltLines);
    List<String> lines = publishedLines.stream().filter(line -> !line.isBlank()).toList();
    for (String line : lines) {
      if (!rebuiltLineSet.contains(line)) {
        return Optional.of(line);
      }
    }
    int searchStart = 0;
    for (String line : lines) {
      int offset = rebuiltLines.subList(searchStart, rebuiltLines.size()).indexOf(line);
      if (offset < 0) {
        return Optional.of(line); // The line is out of order.
      }
      searchStart += offset + 1;
    }
    return Optional.empty();
  }
}
