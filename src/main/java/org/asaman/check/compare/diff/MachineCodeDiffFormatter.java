package org.asaman.check.compare.diff;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.ElfEquivalenceResult;
import org.asaman.gate.facts.MachineCodeEquivalenceReport;

/// Formats the differences between two ELF files as a summary and a side-by-side disassembly.
public final class MachineCodeDiffFormatter {
  private static final int MAX_LISTED_FUNCTIONS = 10;
  private static final int COLUMN_WIDTH = 56;

  private MachineCodeDiffFormatter() {}

  public static MachineCodeEquivalenceReport createReport(
      ElfEquivalenceResult comparison, byte[] publishedBytes, byte[] rebuiltBytes) {
    Set<String> publishedOnlyLibraries = new TreeSet<>();
    if (!comparison.isProven()) {
      publishedOnlyLibraries.addAll(ElfSymbolAndStringComparer.findStaticLibraries(publishedBytes));
      publishedOnlyLibraries.removeAll(
          ElfSymbolAndStringComparer.findStaticLibraries(rebuiltBytes));
    }
    return new MachineCodeEquivalenceReport(
        Optional.ofNullable(comparison.cause()),
        DifferenceSnippets.abbreviate(comparison.location()),
        Optional.ofNullable(comparison.unreadableFile()),
        comparison.equivalentFunctionCount(),
        comparison.rewrittenFunctionCount(),
        comparison.totalFunctionCount(),
        comparison.publishedOnlyFunctions().size(),
        List.copyOf(publishedOnlyLibraries));
  }

  /// Returns a side-by-side disassembly of up to [#MAX_LISTED_FUNCTIONS] functions that differ
  /// between two binaries. `!` marks each differing instruction.
  public static List<ArchiveDifference> formatFunctionDiffs(
      String pathInArchive, ElfEquivalenceResult comparison) {
    String rowFormat = "%s %-" + COLUMN_WIDTH + "s | %s";
    return comparison.differingFunctions().stream()
        .limit(MAX_LISTED_FUNCTIONS)
        .map(function ->
            DifferenceSnippets.createDifference(
                pathInArchive,
                ArchiveDifference.Kind.ELF,
                MachineCodeEquivalenceReport.FUNCTION_LOCATION_PREFIX + function.name(),
                "",
                "",
                function.rows().stream()
                    .map(row ->
                        rowFormat.formatted(
                            row.equal() ? " " : "!", row.published(), row.rebuilt()))
                    .toList()))
        .toList();
  }

  /// Compares the functions of two ELF files for `asaman diff`. Returns a summary, followed by the
  /// disassembly of differing functions.
  public static List<ArchiveDifference> compareFunctions(
      MachineCodeProver prover, String pathInArchive, byte[] left, byte[] right) {
    ElfEquivalenceResult comparison = prover.compare(left, right, AuditwheelBundledLibraries.NONE);
    ArchiveDifference summary =
        DifferenceSnippets.createDifference(
            pathInArchive,
            ArchiveDifference.Kind.ELF,
            "functions",
            "",
            "",
            List.of(
                createReport(comparison, left, right)
                    .describe("the first file", "the second file")));
    return Stream.concat(
            Stream.of(summary), formatFunctionDiffs(pathInArchive, comparison).stream())
        .toList();
  }
}
