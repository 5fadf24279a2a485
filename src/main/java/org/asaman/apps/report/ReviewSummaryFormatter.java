package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.result.VerificationResultCause;
import org.asaman.proof.result.VerificationScope;
import org.asaman.proof.result.WheelVerificationResult;
import org.asaman.proof.result.policy.VerificationRunResult;

/// Says which files `asaman review` has read, and what it has left out.
record ReviewSummaryFormatter(VerificationRunResult run) {
  private static final int MAX_LISTED_ITEMS = 4;

  List<String> formatLines() {
    List<String> lines = new ArrayList<>();
    List<String> wheels = listWheels();
    List<VerificationScope.SkippedItem> unread = listUnreadWheels();
    if (!wheels.isEmpty()) {
      lines.add(
          "read %s: %s"
              .formatted(
                  (unread.isEmpty() ? "" : wheels.size() + " of ")
                      + ProblemFormatter.pluralize(wheels.size() + unread.size(), "wheel"),
                  wheels.size() <= MAX_LISTED_ITEMS
                      ? String.join(", ", wheels)
                      : countByTag(wheels)));
    }
    addList(
        lines,
        "did not read the wheels for other Pythons and platforms of: ",
        unread.stream().map(VerificationScope.SkippedItem::normalizedName));
    addList(
        lines,
        "read the source distribution that an installer would build of: ",
        run.results().stream()
            .filter(result -> result.hasCause(VerificationResultCause.NO_WHEEL))
            .map(result -> result.artifact().name()));
    run.coverage()
        .unreviewedFiles()
        .forEach(file ->
            lines.add(
                DisplayTextSanitizer.escape(
                    "not reviewed: " + file.file() + ": " + file.detail())));
    lines.addAll(VerificationSummaryFormatter.formatLoosenedSettings(run.coverage()));
    return lines;
  }

  List<String> listWheels() {
    return run.results().stream()
        .filter(WheelVerificationResult::isScreened)
        .map(result -> result.artifact().filename())
        .distinct()
        .sorted()
        .toList();
  }

  private List<VerificationScope.SkippedItem> listUnreadWheels() {
    return run.coverage().skippedItems().stream()
        .filter(item ->
            item.reason() == VerificationScope.SkipReason.PLATFORM
                || item.reason() == VerificationScope.SkipReason.VARIANT)
        .distinct()
        .toList();
  }

  /// Returns a text such as `12 py3-none-any, 1 cp314-cp314-win_amd64`.
  private static String countByTag(List<String> wheels) {
    return ProblemFormatter.abbreviateList(
        WheelsWithSameFindings.groupBy(
                wheels.stream().map(name -> WheelName.parse(name).tags().iterator().next()),
                tag -> tag.isAnyPlatform() ? "" : tag)
            .sorted(Comparator.comparingInt(tags -> -tags.size()))
            .map(tags ->
                tags.size() + " " + (tags.getFirst().isAnyPlatform() ? "pure" : tags.getFirst()))
            .toList(),
        MAX_LISTED_ITEMS);
  }

  private static void addList(List<String> lines, String label, Stream<String> names) {
    List<String> items = names.distinct().sorted().toList();
    if (!items.isEmpty()) {
      lines.add(label + ProblemFormatter.abbreviateList(items, MAX_LISTED_ITEMS));
    }
  }
}
