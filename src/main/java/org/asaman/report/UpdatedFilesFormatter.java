package org.asaman.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.gate.Outcome;
import org.asaman.gate.Reason;
import org.asaman.gate.Verdict;
import org.asaman.gate.facts.Observation;

/// Formats the results for the files inside an updated release. Each method expects the files to be
/// sorted with the most serious result first.
final class UpdatedFilesFormatter {
  private static final int MAX_GAPS = 2;

  private UpdatedFilesFormatter() {}

  /// Returns up to two short reasons why some files could not be checked, such as `machine code` or
  /// `2 generated files`.
  static List<String> listGaps(List<Verdict> files) {
    return WheelsWithSameFindings.groupBy(
            files.stream().filter(file -> file.outcome() == Outcome.UNCHECKED),
            file -> describeGap(file.reason(), 1))
        .limit(MAX_GAPS)
        .map(group ->
            describeGap(
                group.getFirst().reason(),
                (int) group.stream().map(file -> file.observation().path()).distinct().count()))
        .toList();
  }

  private static String describeGap(Reason reason, int fileCount) {
    return switch (reason) {
      case MISSING_FILE -> "a hash without a file";
      case UNCONFIRMED_REPOSITORY -> "unconfirmed repository";
      case MACHINE_CODE, MACHINE_CODE_SOURCE, UNREAD_WHEEL -> "machine code";
      case UNREADABLE_MODULE -> ProblemFormatter.pluralize(fileCount, "unreadable module");

      case GENERATED, NEW_GENERATED -> ProblemFormatter.pluralize(fileCount, "generated file");
      case PATTERN -> ProblemFormatter.pluralize(fileCount, "allowed file");
      default -> "no matching commit";
    };
  }

  /// Returns the lines for `-v`: the number of files for each reason, followed by the names of the
  /// files that did not pass.
  static List<String> formatLines(List<Verdict> files) {
    List<String> lines = new ArrayList<>();
    WheelsWithSameFindings.groupBy(
            files.stream(), file -> List.of(file.outcome(), file.reason(), findRule(file)))
        .forEach(group -> {
          Verdict first = group.getFirst();
          String reason = first.reason() + findRule(first).map(" "::concat).orElse("");
          String count = ProblemFormatter.pluralize(group.size(), "file");
          lines.add(
              "%s, %s: %s (%s)".formatted(first.outcome(), reason, count, explain(first.reason())));
          // If there is no trusted commit to compare with, all files are unchecked. Listing their
          // names would add nothing.
          if (first.outcome() != Outcome.PASSED
              && first.reason() != Reason.NO_COMMIT
              && first.reason() != Reason.UNCONFIRMED_REPOSITORY) {
            group.stream()
                .map(file -> "  " + DisplayTextSanitizer.escape(formatName(file.observation())))
                .distinct()
                .forEach(lines::add);
          }
        });
    return lines;
  }

  /// Returns the name of the rule for which a file passes.
  static Optional<String> findRule(Verdict file) {
    return file.observation().rule().filter(_ -> file.reason() == Reason.RULE);
  }

  private static String formatName(Observation file) {
    return file.path().isEmpty()
        ? file.archive()
        : file.archive().endsWith(".whl")
            ? file.path()
            : file.path() + " in the source distribution";
  }

  private static String explain(Reason reason) {
    return switch (reason) {
      case TRIPWIRE -> "new code sets off the tripwire";
      case STARTUP_FILE -> "new or changed, and runs when Python starts";
      case HIDES_MODULE -> "not from the source, and hides another module";
      case FIRST_MACHINE_CODE -> "machine code, and the old release had none";
      case UNREAD_SUBMODULE -> "new or changed, in a submodule that could not be fetched";
      case UNEXPLAINED -> "neither the source nor the old release explains it";
      case MISSING_FILE -> "a locked hash for which the index has no file";
      case UNCONFIRMED_REPOSITORY -> "from a repository that only the uploader vouches for";
      case NO_COMMIT -> "no commit to compare with";
      case MACHINE_CODE -> "published machine code, as in the old release";
      case UNREAD_WHEEL -> "a wheel for another platform";
      case MACHINE_CODE_SOURCE -> "not from the commit, beside unchecked machine code";
      case UNREADABLE_MODULE -> "the tripwire could not read it or follow it to its end";
      case GENERATED -> "generated in the old release too, and can do nothing new";
      case NEW_GENERATED -> "new data or assets among generated files of that kind";
      case PATTERN -> "covered by your pattern or `allow` entry";

      case ACCEPTED -> "you have accepted it";
      case PATCH -> "the result of your patch";
      case UNCHANGED -> "the same as in the old release";
      case NOT_BUILT -> "differs in the source distribution, which no installer needs";
      case IN_WHEEL -> "differs in the source distribution, and is judged as part of the wheel";
      case NO_EFFECT -> "a build without it gives the same machine code";
      case BUILT -> "built from the commit";
      case RULE -> "a rule explains the difference";
      case COMMIT -> "the same as in the commit";
      default -> throw new IllegalArgumentException("no file has the reason " + reason);
    };
  }
}
