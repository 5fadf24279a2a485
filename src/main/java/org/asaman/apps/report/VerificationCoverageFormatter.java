package org.asaman.apps.report;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.proof.model.VerificationCoverage;

/// Words what a verification left out.
final class VerificationCoverageFormatter {
  private VerificationCoverageFormatter() {}

  /// A few words for each reason that applies, such as `3 wheels for other platforms`.
  static Map<VerificationCoverage.Reason, String> leftOut(VerificationCoverage coverage) {
    Map<VerificationCoverage.Reason, String> words =
        new EnumMap<>(VerificationCoverage.Reason.class);
    coverage
        .leftOut()
        .forEach(one -> words.computeIfAbsent(one.reason(), why -> of(coverage, why)));
    return words;
  }

  private static String of(VerificationCoverage coverage, VerificationCoverage.Reason reason) {
    List<String> names = coverage.names(reason);
    String wheels = ProblemFormatter.pluralize(names.size(), "wheel");
    String packages = ProblemFormatter.pluralize(names.size(), "package");
    String files = ProblemFormatter.pluralize(names.size(), "file");
    return switch (reason) {
      case PLATFORM -> wheels + " for other platforms";
      case KIND -> wheels + " excluded by --wheels";
      case NO_BINARY -> wheels + " excluded by no-binary";
      case SEED -> String.join(" and ", names) + " of the new environment, unchanged";
      case MARKER -> packages + " excluded by markers";
      case GROUP -> packages + " in groups (" + String.join(", ", coverage.skippedGroups()) + ")";
      case EXTRA -> packages + " in extras";
      case UNCHANGED -> packages + " unchanged";
      case UNCHANGED_WHEEL -> wheels + " unchanged";
      case UNLISTED -> packages + " not listed";
      case OWN_PROJECT -> packages + " of your own";
      case VARIANT -> "the wheel variant " + ProblemFormatter.abbreviateList(names, 1);
      case SDIST -> "the source distribution " + ProblemFormatter.abbreviateList(names, 1);
      case HASH -> names.size() + (names.size() == 1 ? " hash" : " hashes") + " not in the index";
      case NO_LOCK -> "the comparison with a lock (none found)";
      case ACTIVATION_SCRIPT -> ProblemFormatter.pluralize(names.size(), "activation script");
      case WINDOWS_LAUNCHER -> ProblemFormatter.pluralize(names.size(), "launcher") + " in Scripts";
      case OWN_MACHINE_CODE ->
          "your own machine code (" + ProblemFormatter.abbreviateList(names, 2) + ")";
      case PYTEST_BYTECODE -> files + " of pytest's bytecode";
      case FILE_MANAGER -> files + " of a file manager";
      case OUTSIDE_PATH ->
          "what wheels add to the path (" + ProblemFormatter.abbreviateList(names, 3) + ")";
      case NOT_IMPORTED ->
          files + " outside the path (" + ProblemFormatter.abbreviateList(names, 2) + ")";
    };
  }
}
