package org.asaman.gate.facts;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.formats.problem.Message;
import org.asaman.formats.wheel.MachineCode;

/// Formats verification results and findings as one-line messages for reports, signed attestations
/// and `asaman serve`.
public final class VerificationMessageFormatter {
  /// The ELF sections that hold the code and data used at run time, as opposed to build
  /// information.
  private static final Set<String> RUNTIME_ELF_SECTIONS =
      Set.of(".text", ".rodata", ".data", ".init", ".fini", ".init_array", ".fini_array", ".plt");

  private VerificationMessageFormatter() {}

  /// The summary text for a wheel that differs from its rebuild only in file timestamps.
  static final String TIMESTAMPS_COPIED_SUMMARY = "except for timestamps";

  public static final String OTHER_COMPILER_SUMMARY =
      "only machine code differs, as it does with another compiler";

  /// The start of the message for a binary whose machine code cannot be parsed. Do not reword it:
  /// SARIF reports identify a finding by a hash that includes this text.
  public static final String UNREADABLE_CODE_PREFIX = "its machine code cannot be read: ";

  public static String addMinorFindingsPrefix(boolean hasMinorFindings, String summary) {
    return (hasMinorFindings ? "passes with notes; otherwise " : "") + summary;
  }

  /// Returns a failure with its causes, details and hints as one line.
  public static String toSummary(Message failure) {
    List<String> parts = new ArrayList<>(List.of(failure.withoutHints().oneLine()));
    failure.details().forEach(detail -> parts.add(detail.strip()));
    failure.hints().forEach(hint -> parts.add(hint.oneLine()));
    return String.join("; ", parts);
  }

  /// Returns a one-line summary of a verification result, or an empty string if the wheel matches.
  static String formatSummary(
      WheelMatchLevel matchLevel,
      List<VerificationFinding> findings,
      List<String> remarks,
      List<VerificationResultCause> causes) {
    return switch (matchLevel) {
      case MATCH -> "";
      case REPACKED -> "only the archive or the package's description differs";
      case EQUIVALENT ->
          causes.contains(VerificationResultCause.OTHER_INSTRUCTIONS)
              ? VerificationResultCause.OTHER_INSTRUCTIONS.description()
              : "its machine code has the same instructions and data as a rebuild";
      case COMPILED ->
          causes.contains(VerificationResultCause.NOT_PROVEN)
              ? remarks.getFirst()
              : OTHER_COMPILER_SUMMARY;
      case DIFFERS, UNKNOWN ->
          !findings.isEmpty()
              ? summarizeWorstFinding(findings)
              : remarks.stream().findFirst().orElseGet(() -> causes.getFirst().description());
    };
  }

  /// Describes the first finding and appends the number of further differing files. The list must
  /// be sorted with the most serious finding first.
  public static String summarizeWorstFinding(List<VerificationFinding> findings) {
    long mismatchCount = findings.stream().filter(finding -> finding.isMismatch()).count();
    if (VerificationFinding.isProvenExceptBundledLibraries(findings) && mismatchCount > 0) {
      return "its own machine code is proven, but not the "
          + (mismatchCount == 1 ? "library" : mismatchCount + " libraries")
          + " that its publisher added";
    }
    return describeWithPath(findings.getFirst()) + formatMoreFilesSuffix(mismatchCount - 1);
  }

  /// Returns a suffix such as ` (and 2 more files)`, or an empty string if `fileCount` is not
  /// positive.
  public static String formatMoreFilesSuffix(long fileCount) {
    return fileCount < 1
        ? ""
        : " (and " + fileCount + (fileCount == 1 ? " more file)" : " more files)");
  }

  public static String describeWithPath(VerificationFinding finding) {
    return finding.path()
        + finding.newBehavior().map(behavior -> ":" + behavior.line() + ":").orElse("")
        + " "
        + describeFinding(finding);
  }

  /// Returns a phrase to print after the file's path, such as `is not in the source distribution`.
  public static String describeFinding(VerificationFinding finding) {
    return describeByType(finding)
        + finding.machineCodeReport().map(report -> "; " + report.describe()).orElse("");
  }

  private static String describeByType(VerificationFinding finding) {
    return switch (finding.type()) {
      case ADDED_FILE -> describeAddedFile(finding);
      case CHANGED_FILE -> describeChangedFile(finding, "the source");
      case MACHINE_CODE -> describeChangedMachineCode(finding);
      case OTHER_COMPILER -> describeSectionDifferences(finding.differences());
      case EQUIVALENT_CODE -> "is not byte-identical to the rebuilt file";
      case BUNDLED_LIBRARY ->
          "is a shared library that was bundled after the build"
              + finding
                  .fingerprint()
                  .map(fingerprint -> " (sha256:" + fingerprint.sha256() + ")")
                  .orElse("");
      case ENTRY_POINTS ->
          "defines different entry points than the source" + formatDetailSuffix(finding);
      case REQUIREMENTS ->
          "declares different requirements than the source" + formatDetailSuffix(finding);
      case SOURCE_FILE ->
          finding.existsInReference()
              ? "matches the source distribution, but a rebuild changes it"
              : "is in the source distribution, but a rebuild leaves it out";
      case MISSING_CONTENT ->
          finding.existsInPublished()
              ? "is missing lines that the source has"
              : "is missing, but a rebuild has it";
      case GZIP -> "was packed with gzip after the build";
      case METADATA, ENTRY_POINTS_FORMAT ->
          finding.messageDetail().isPresent()
              ? "differs in spelling or order, which may affect installers"
              : "describes the package differently";
      case WHEEL_TAGS, SBOM, BUILD_NOTE, SOURCE_DOCUMENT -> "describes the package differently";
      case TEMPLATE -> "differs only in what a build tool writes from a template";
      case STRAY_FILE -> "is neither built nor installed by the project";
      case UNUSED_FILE -> "is left out, and the package does not need it";
      case COPY -> "is a copy of another file of the source";
      case BUILT_CODE -> "is machine code that the project declares";
      case EMPTY_MARKER -> "is an empty file that a rebuild does not have";
      case PURE_FALLBACK -> "is compiled by a rebuild, and left out of this pure wheel";
      case HIDDEN_FILE -> "is a hidden file that only a rebuild has";
      case LINE_ENDS -> "differs only in line endings";
      case FILE_TYPE -> "is a link in only one of the two wheels";
      case EXECUTABLE_BIT -> "differs from its source in the executable bit";
      case EMPTY_FOLDER ->
          finding.existsInPublished()
              ? "is an empty directory that is not in the source"
              : "is missing, but a build has this empty directory";
      case SHARED_DESTINATION ->
          "is installed at the same path as another file" + formatDetailSuffix(finding);
      case BROKEN_SDIST ->
          "does not build a usable wheel, though its commit does" + formatDetailSuffix(finding);
      case NOT_BUILT_FROM_COMMIT -> describeCommitBuildMismatch(finding);
      case OTHER_RECIPE ->
          "differs from what pip or uv would build from the source" + formatDetailSuffix(finding);
      case FOREIGN_RECORD ->
          "is malformed, or lists other packages' files, which uninstalling would delete";
      case MISPLACED_FILE ->
          "equals "
              + finding.detailText().orElse("a file")
              + " of the source distribution, but the project's layout does not install it here";
      case UNEXPECTED_MACHINE_CODE ->
          "is machine code that nothing in the source distribution accounts for";
      case CRATE_VERSION ->
          "has a Rust crate version that Cargo would not have chosen at upload time"
              + formatDetailSuffix(finding);
      case MISSING_MODULE -> "is missing, but the source distribution has it";
      case GENERATED_FILE ->
          "does not match what a build generates from " + finding.detailText().orElse("its input");
      case MALFORMED_METADATA -> "is missing or malformed";
      case NOT_IN_COMMIT ->
          finding
                  .detailText(VerificationFindingDetail.RelatedFilePath.class)
                  .map("is in the commit only as "::concat)
                  .orElse("is not in the commit")
              + formatStartupSuffix(finding.executionRisk());
      case CHANGED_SINCE_COMMIT -> describeChangedFile(finding, "the commit");
      case CHANGED_SINCE_ACCEPTED -> describeChangedFile(finding, "the accepted file");
      case NEW_IN_UPDATE, UNNAMED -> finding.detailText().orElse("");
      case ONLY_IN_COMMIT -> "is missing, but the commit has it";
      case NOT_DECLARED_IN_COMMIT ->
          "differs from what the commit declares" + formatDetailSuffix(finding);
      case NOT_CHECKED -> "could not be checked" + formatDetailSuffix(finding);
      case LINK -> "is a link";
      case INSTALLED_CHANGED -> "was changed after installation";
      case INSTALLED_REMOVED -> "was removed after installation";
      case INSTALLED_STRAY -> "belongs to no package";
      case INSTALLED_LINK -> "is a link, which no wheel has";
      case INSTALLED_LAUNCHER ->
          "is not a launcher that a known installer writes for this environment";
      case INSTALLED_OWN_FILE ->
          "matches neither a file of your project nor a known kind of editable install";
      case INSTALLED_PYTHON -> "is not the environment's base Python";
      case INSTALLED_BYTECODE ->
          "is not the bytecode of " + finding.detailText().orElse("its module");
      case OTHER_BUILDER -> describeBuilderMismatch(finding);
      case RECORD -> "lists different hashes";
      case ARCHIVE -> "differs in " + joinPlaces(finding, Integer.MAX_VALUE);
    };
  }

  private static String describeAddedFile(VerificationFinding finding) {
    if (MachineCode.hasLibraryOrProgramName(finding.path()) && !finding.differences().isEmpty()) {
      return "is a binary that a rebuild does not produce (it may need a build option)";
    }
    return finding
            .detailText(VerificationFindingDetail.RelatedFilePath.class)
            .map(path ->
                "is not among the files that the source installs, though the source has " + path)
            .orElse("is not in the source distribution")
        + formatStartupSuffix(FileExecutionRisk.of(finding.path()));
  }

  private static String formatStartupSuffix(FileExecutionRisk risk) {
    return risk == FileExecutionRisk.STARTUP ? ", and runs whenever Python starts" : "";
  }

  private static String describeChangedMachineCode(VerificationFinding finding) {
    return finding
        .detailText()
        .map(detail ->
            detail.startsWith(UNREADABLE_CODE_PREFIX)
                ? "differs from the rebuilt file, and " + detail
                : detail + ", and the rebuilt file does not")
        .orElse("contains different machine code");
  }

  private static String describeCommitBuildMismatch(VerificationFinding finding) {
    return !finding.existsInReference()
        ? "gets installed, but a build of the commit does not produce it"
        : finding.existsInPublished()
            ? describeChangedFile(finding, "a build of the commit")
            : "is missing, but a build of the commit installs it";
  }

  private static String describeBuilderMismatch(VerificationFinding finding) {
    return "is different for the trusted builder %s (%s)"
        .formatted(finding.detailText().orElse(""), joinPlaces(finding, 3));
  }

  private static String joinPlaces(VerificationFinding finding, int maxPlaces) {
    return finding.differences().stream()
        .map(ArchiveDifference::place)
        .distinct()
        .limit(maxPlaces)
        .collect(Collectors.joining(", "));
  }

  private static String describeChangedFile(VerificationFinding finding, String referenceLabel) {
    List<ArchiveDifference> differences = finding.differences();
    Optional<String> addedLine =
        finding
            .detailText(VerificationFindingDetail.AddedLine.class)
            .filter(line -> !isBinarySnippet(line, differences));
    if (addedLine.isPresent()) {
      return "has a line that is not in " + referenceLabel + ": " + addedLine.get();
    }
    if (differences.isEmpty() || differences.getFirst().kind() != ArchiveDifference.Kind.TEXT) {
      return "differs from "
          + referenceLabel
          + differences.stream()
              .findFirst()
              .map(difference ->
                  " (%s: %s, not %s)"
                      .formatted(difference.place(), difference.left(), difference.right()))
              .orElse("");
    }
    return VerificationFinding.findFirstAddedLine(differences)
        .map(line -> "has a line at a different position than in " + referenceLabel + ": " + line)
        .or(() ->
            VerificationFinding.findFirstChangedLine(differences, "+")
                .map(line -> "is missing a line that " + referenceLabel + " has: " + line))
        .orElse(
            "has different blank lines than "
                + referenceLabel
                + ", in "
                + differences.getFirst().place());
  }

  private static boolean isBinarySnippet(String text, List<ArchiveDifference> differences) {
    return !differences.isEmpty()
        && differences.getFirst().kind() == ArchiveDifference.Kind.BINARY
        && differences.getFirst().left().equals(text);
  }

  private static String describeSectionDifferences(List<ArchiveDifference> differences) {
    TreeMap<String, ArchiveDifference> differencesBySection = new TreeMap<>();
    for (ArchiveDifference difference : differences) {
      if (difference.place().startsWith("section ")) {
        differencesBySection.put(difference.place().substring(8), difference);
      }
    }
    List<String> phrases = new ArrayList<>();
    ArchiveDifference commentSectionDiff = differencesBySection.get(".comment");
    if (commentSectionDiff != null) {
      phrases.add(
          "compiled by "
              + formatCompilerNames(commentSectionDiff, "-")
              + ", and here by "
              + formatCompilerNames(commentSectionDiff, "+"));
    }
    ArchiveDifference debugInfoDiff = differencesBySection.get(".debug_info");
    if (debugInfoDiff != null && debugInfoDiff.left().isEmpty()) {
      phrases.add("its debug information was removed");
    }
    Set<String> changedRuntimeSections = new TreeSet<>(differencesBySection.keySet());
    changedRuntimeSections.retainAll(RUNTIME_ELF_SECTIONS);
    phrases.add(
        differencesBySection.isEmpty()
            ? "its bytes differ"
            : changedRuntimeSections.isEmpty()
                ? "the code itself is the same"
                : "different code or data (" + String.join(" ", changedRuntimeSections) + ")");
    return String.join("; ", phrases);
  }

  private static String formatCompilerNames(
      ArchiveDifference commentSectionDiff, String diffPrefix) {
    String compilerNames =
        VerificationFinding.toDiffLines(List.of(commentSectionDiff)).stream()
            .filter(line -> line.startsWith(diffPrefix))
            .map(line -> line.substring(1))
            .collect(Collectors.joining(" and "));
    return compilerNames.isEmpty() ? "an unknown compiler" : compilerNames;
  }

  private static String formatDetailSuffix(VerificationFinding finding) {
    return finding.detailText().map(detail -> ": " + detail).orElse("");
  }
}
