package org.asaman.report;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.asaman.check.result.VerificationScope;
import org.asaman.formats.problem.ProblemFormatter;

/// Describes the wheels, packages and files that a verification run skipped.
final class SkippedPackagesFormatter {
  private SkippedPackagesFormatter() {}

  /// Returns a short description of the skipped items for each skip reason, such as `3 wheels for
  /// other platforms`.
  static Map<VerificationScope.SkipReason, String> describeSkippedItems(
      VerificationScope coverage) {
    Map<VerificationScope.SkipReason, String> descriptions =
        new EnumMap<>(VerificationScope.SkipReason.class);
    for (VerificationScope.SkippedItem item : coverage.skippedItems()) {
      descriptions.computeIfAbsent(item.reason(), reason -> describeReason(coverage, reason));
    }
    return descriptions;
  }

  private static String describeReason(
      VerificationScope coverage, VerificationScope.SkipReason reason) {
    List<String> names = coverage.skippedNames(reason);
    String wheelCountText = ProblemFormatter.pluralize(names.size(), "wheel");
    String packageCountText = ProblemFormatter.pluralize(names.size(), "package");
    String fileCountText = ProblemFormatter.pluralize(names.size(), "file");
    return switch (reason) {
      case PLATFORM -> wheelCountText + " for other platforms";
      case KIND -> wheelCountText + " excluded by `--wheels`";
      case NO_BINARY -> wheelCountText + " excluded by `no-binary`";
      case SEED -> String.join(" and ", names) + " (preinstalled and unchanged)";
      case MARKER -> packageCountText + " excluded by markers";
      case GROUP ->
          packageCountText + " in groups (" + String.join(", ", coverage.skippedGroups()) + ")";
      case EXTRA -> packageCountText + " in extras";
      case UNCHANGED -> packageCountText + " unchanged";
      case UNCHANGED_WHEEL -> wheelCountText + " unchanged";
      case UNLISTED -> packageCountText + " not listed";
      case OWN_PROJECT -> packageCountText + " of your own";
      case SDIST -> "the source distribution " + ProblemFormatter.abbreviateList(names, 1);
      case HASH -> names.size() + (names.size() == 1 ? " hash" : " hashes") + " not in the index";
      case NO_LOCK -> "the comparison with a lock file (none found)";
      case ACTIVATION_SCRIPT -> ProblemFormatter.pluralize(names.size(), "activation script");
      case WINDOWS_LAUNCHER -> ProblemFormatter.pluralize(names.size(), "launcher") + " in Scripts";
      case OWN_MACHINE_CODE ->
          "your own machine code (" + ProblemFormatter.abbreviateList(names, 2) + ")";
      case PYTEST_BYTECODE -> fileCountText + " of pytest's bytecode";
      case FILE_MANAGER -> fileCountText + " left by a file manager";
      case OUTSIDE_PATH ->
          "what wheels add to sys.path (" + ProblemFormatter.abbreviateList(names, 3) + ")";
      case NOT_IMPORTED ->
          fileCountText + " outside sys.path (" + ProblemFormatter.abbreviateList(names, 2) + ")";
    };
  }
}
