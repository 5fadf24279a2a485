package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.asaman.formats.problem.Wording;
import org.asaman.proof.model.Coverage;

/// Says which Python a verification was for, and what it left out.
record CoverageText(Coverage coverage, Consumer<String> out) {
  void summarize() {
    List<String> counts = new ArrayList<>();
    for (Coverage.Reason reason : Coverage.Reason.values()) {
      int count = coverage.names(reason).size();
      if (count > 0) {
        counts.add(counted(reason, count));
      }
    }
    coverage
        .python()
        .ifPresent(python ->
            out.accept(
                "for Python "
                    + python
                    + (counts.isEmpty() ? "" : "; left out: " + String.join(", ", counts))));
    coverage
        .since()
        .ifPresent(since ->
            since
                .settings()
                .forEach(
                    change -> out.accept("review " + change.file() + ": " + change.sentence())));
  }

  void list() {
    for (Coverage.Reason reason : Coverage.Reason.values()) {
      List<String> names = coverage.names(reason);
      if (!names.isEmpty()) {
        out.accept("");
        out.accept("left out: " + counted(reason, names.size()));
        names.forEach(name -> out.accept("  " + name));
      }
    }
  }

  private String first(Coverage.Reason reason) {
    List<String> names = coverage.names(reason);
    return Wording.some(names, 1);
  }

  private String counted(Coverage.Reason reason, int count) {
    String wheels = count + (count == 1 ? " wheel" : " wheels");
    String packages = count + (count == 1 ? " package" : " packages");
    return switch (reason) {
      case PLATFORM -> wheels + " for other platforms";
      case KIND -> wheels + " excluded by --wheels";
      case NO_BINARY -> wheels + " excluded by no-binary";
      case SEED ->
          String.join(" and ", coverage.names(reason)) + " of the new environment, unchanged";
      case MARKER -> packages + " excluded by markers";
      case GROUP -> packages + " in groups (" + String.join(", ", coverage.skippedGroups()) + ")";
      case EXTRA -> packages + " in extras";
      case UNCHANGED -> packages + " unchanged";
      case UNCHANGED_WHEEL -> wheels + " unchanged";
      case UNLISTED -> packages + " not listed";
      case OWN_PROJECT -> packages + " of your own";
      case VARIANT -> "the wheel variant " + first(reason);
      case SDIST -> "the source distribution " + first(reason);
      case HASH -> count + (count == 1 ? " hash" : " hashes") + " not in the index";
    };
  }
}
