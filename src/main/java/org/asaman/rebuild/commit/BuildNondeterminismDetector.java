package org.asaman.rebuild.commit;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.formats.wheel.MachineCode;

/// Detects whether a released file differs from its rebuild only in lines that change with every
/// build, such as a timestamp.
final class BuildNondeterminismDetector {
  private static final String VARYING_LINES_PLACEHOLDER = "\n";

  private BuildNondeterminismDetector() {}

  static boolean differsOnlyInVaryingLines(
      WheelFileTree firstBuild,
      WheelFileTree secondBuild,
      WheelFileTree releaseWheel,
      String path) {
    if (!releaseWheel.hasFile(path)) {
      return !firstBuild.hasFile(path) || !secondBuild.hasFile(path);
    }
    if (Stream.of(firstBuild, secondBuild, releaseWheel)
        .allMatch(
            wheel -> wheel.hasFile(path) && MachineCode.isElf(wheel.readFirstBytes(path, 4)))) {
      return true; // ELF files cannot be compared line by line.
    }
    List<List<String>> linesPerWheel =
        Stream.of(firstBuild, secondBuild, releaseWheel)
            .flatMap(wheel -> wheel.readBytes(path).stream())
            .map(bytes -> FileContentClassifier.decodeLatin1(bytes).lines().toList())
            .toList();
    if (linesPerWheel.size() < 3 || releaseWheel.isSymlink(path)) {
      return false;
    }
    List<String> firstLines = linesPerWheel.get(0);
    List<String> secondLines = linesPerWheel.get(1);
    List<String> releaseLines = linesPerWheel.get(2);
    if (firstLines.size() == secondLines.size()) {
      return releaseLines.size() == firstLines.size()
          && IntStream.range(0, firstLines.size())
              .allMatch(i ->
                  !firstLines.get(i).equals(secondLines.get(i))
                      || firstLines.get(i).equals(releaseLines.get(i)));
    }
    Set<String> stableLines = new HashSet<>(firstLines);
    stableLines.retainAll(new HashSet<>(secondLines));
    return List.of(
            maskVaryingLines(firstLines, stableLines), maskVaryingLines(secondLines, stableLines))
        .contains(maskVaryingLines(releaseLines, stableLines));
  }

  private static List<String> maskVaryingLines(List<String> lines, Set<String> stableLines) {
    // Replace each run of varying lines with one placeholder. The placeholder is a line break,
    // which no real line contains.
    return IntStream.range(0, lines.size())
        .filter(i ->
            i == 0 || stableLines.contains(lines.get(i)) || stableLines.contains(lines.get(i - 1)))
        .mapToObj(
            i -> stableLines.contains(lines.get(i)) ? lines.get(i) : VARYING_LINES_PLACEHOLDER)
        .toList();
  }
}
