package org.asaman.gate.facts;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The result of trying to prove that a published binary is equivalent to the rebuilt binary.
///
/// @param cause the reason why the proof failed; empty on success
/// @param where the function, section or field at which the proof failed
/// @param side which binary could not be read, if any
/// @param equal the number of functions proven equivalent
/// @param rewritten how many of the equivalent functions use different instructions
/// @param functions the total number of functions in the rebuilt binary
/// @param additional the number of functions found only in the published binary
/// @param libraries the statically linked libraries, such as libstdc++, detected only in the
///   published binary
public record MachineCodeEquivalenceReport(
    Optional<ElfEquivalenceResult.Cause> cause,
    String where,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ElfComparisonSide> side,
    int equal,
    int rewritten,
    int functions,
    int additional,
    List<String> libraries) {
  public static final String ONLY_X86_64_MESSAGE =
      "only machine code for x86-64 Linux can be proven";
  public static final String FUNCTION_LOCATION_PREFIX = "function ";

  /// Merges the reports of several binaries by adding their counts and keeping the first failure
  /// cause.
  public static MachineCodeEquivalenceReport merge(List<MachineCodeEquivalenceReport> reports) {
    MachineCodeEquivalenceReport primaryReport =
        reports.stream()
            .filter(report -> report.cause.isPresent())
            .findFirst()
            .orElse(reports.getFirst());
    return new MachineCodeEquivalenceReport(
        primaryReport.cause,
        primaryReport.where,
        primaryReport.side,
        reports.stream().mapToInt(MachineCodeEquivalenceReport::equal).sum(),
        reports.stream().mapToInt(MachineCodeEquivalenceReport::rewritten).sum(),
        reports.stream().mapToInt(MachineCodeEquivalenceReport::functions).sum(),
        reports.stream().mapToInt(MachineCodeEquivalenceReport::additional).sum(),
        reports.stream().flatMap(report -> report.libraries.stream()).distinct().toList());
  }

  public static boolean isFunctionDisassembly(ArchiveDifference difference) {
    return difference.kind() == ArchiveDifference.Kind.ELF
        && difference.place().startsWith(FUNCTION_LOCATION_PREFIX);
  }

  public String describe() {
    return describe("the published file", "the rebuilt file");
  }

  public String describe(String publishedLabel, String rebuiltLabel) {
    String fileLabel =
        side.map(failedSide ->
                failedSide == ElfComparisonSide.PUBLISHED ? publishedLabel : rebuiltLabel)
            .orElse("one of the files");
    List<String> parts = new ArrayList<>();
    if (functions > 0) {
      parts.add(
          String.format(
              Locale.ROOT,
              "%,d of %,d %s equal%s",
              equal,
              functions,
              functions == 1 ? "function is" : "functions are",
              rewritten == 0 ? "" : " (" + rewritten + " with other instructions)"));
    }
    if (!libraries.isEmpty()) {
      parts.add("not counted or checked: " + String.join(" and ", libraries));
    } else if (additional > 0) {
      parts.add(additional + " more in " + publishedLabel);
    }
    cause
        .filter(failureCause ->
            failureCause != ElfEquivalenceResult.Cause.FUNCTIONS || equal == functions)
        .ifPresent(failureCause ->
            parts.add(
                describeCause(failureCause, fileLabel, rebuiltLabel)
                    + (where.isEmpty() ? "" : " (" + where + ")")));
    return String.join("; ", parts);
  }

  private static String describeCause(
      ElfEquivalenceResult.Cause cause, String fileLabel, String rebuiltLabel) {
    return switch (cause) {
      case NOT_X86_64 -> ONLY_X86_64_MESSAGE;
      case MALFORMED -> fileLabel + " is malformed";
      case UNSUPPORTED -> "the proof does not cover a feature of " + fileLabel;
      case REBUILT_WITHOUT_STRUCTURE ->
          "no proof, as " + rebuiltLabel + " is missing symbols or the linker's relocations";
      case FUNCTIONS -> "the functions differ";
      case START_UP_CODE -> "the start-up code of " + fileLabel + " is unknown";
      case DATA -> "data differs";
      case UNWIND_TABLES -> "unwind tables differ";
      case LINKING -> "it is linked differently";
      case UNEXPLAINED_BYTES -> "it has bytes that the rebuild does not explain";
    };
  }
}
