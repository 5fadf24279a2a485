package org.asaman.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.check.result.PackageChange;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ProblemFormatter;

/// Formats the changes of a lock that the cells of an [UpdateRow] do not show.
final class PackageChangeFormatter {
  private static final int MAX_FILES = 3;
  private static final int MAX_REMOVALS = 50;
  private static final int MAX_SOURCE_CHARS = 500;

  private PackageChangeFormatter() {}

  /// Returns lines such as `source: the index -> git+https://example.org/fork@COMMIT`.
  static List<String> listDetails(PackageChange change, boolean namesSdist) {
    List<String> details = new ArrayList<>();
    change
        .source()
        .ifPresent(source ->
            details.add(
                "source: "
                    + source.from().map(from -> shorten(from) + " -> ").orElse("")
                    + shorten(source.to())));
    if (!change.gained().isEmpty()) {
      details.add("the lock gains " + ProblemFormatter.abbreviateList(change.gained(), MAX_FILES));
    }
    List<String> lost =
        change.lost().stream()
            .filter(file -> namesSdist || !file.equals(PackageChange.SDIST))
            .toList();
    if (!lost.isEmpty()) {
      details.add("the lock loses " + ProblemFormatter.abbreviateList(lost, MAX_FILES + 1));
    }
    if (!change.otherPins().isEmpty()) {
      details.add("but " + ProblemFormatter.abbreviateList(change.otherPins(), MAX_FILES));
    }
    return details.stream().map(DisplayTextSanitizer::escape).toList();
  }

  private static String shorten(String source) {
    return DisplayTextSanitizer.truncate(source, MAX_SOURCE_CHARS);
  }

  static List<String> listRemovals(List<PackageChange> changes) {
    return changes.stream()
        .filter(change -> change.kind() == PackageChange.Kind.REMOVED)
        .map(change -> change.name() + change.before().map(version -> " " + version).orElse(""))
        .toList();
  }

  /// Returns a line such as `removed: six 1.17.0`, or empty if no package was removed.
  static Optional<String> formatRemovals(List<PackageChange> changes) {
    return Optional.of(listRemovals(changes))
        .filter(removals -> !removals.isEmpty())
        .map(removals -> "removed: " + ProblemFormatter.abbreviateList(removals, MAX_REMOVALS));
  }
}
