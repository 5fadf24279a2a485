package org.asaman.proof.compare;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.proof.machine.ElfEquivalenceProver;
import org.asaman.proof.machine.ElfEquivalenceResult;
import org.asaman.proof.model.ArchiveDifference;
import org.asaman.proof.model.MachineCodeEquivalenceReport;

/// Turns a comparison of machine code into what reports show.
public final class MachineCodeReportFactory {
  private static final int MAX_LISTED_FUNCTIONS = 10;
  private static final int COLUMN_WIDTH = 56;

  private MachineCodeReportFactory() {}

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
        Optional.ofNullable(comparison.unreadableSide()),
        comparison.equalFunctionCount(),
        comparison.rewrittenFunctionCount(),
        comparison.totalFunctionCount(),
        comparison.publishedOnlyFunctions().size(),
        List.copyOf(publishedOnlyLibraries));
  }

  /// The first functions that differ, with their instructions side by side. `!` marks a difference.
  public static List<ArchiveDifference> formatFunctionDiffs(
      String member, ElfEquivalenceResult comparison) {
    String rowFormat = "%s %-" + COLUMN_WIDTH + "s | %s";
    return comparison.differingFunctions().stream()
        .limit(MAX_LISTED_FUNCTIONS)
        .map(function ->
            DifferenceSnippets.createDifference(
                member,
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

  /// The count of equal functions and the listings, as `asaman diff` shows them.
  static List<ArchiveDifference> compareFunctions(String member, byte[] left, byte[] right) {
    ElfEquivalenceResult comparison = ElfEquivalenceProver.compare(left, right);
    ArchiveDifference summary =
        DifferenceSnippets.createDifference(
            member,
            ArchiveDifference.Kind.ELF,
            "functions",
            "",
            "",
            List.of(
                createReport(comparison, left, right)
                    .describe("the first file", "the second file")));
    return Stream.concat(Stream.of(summary), formatFunctionDiffs(member, comparison).stream())
        .toList();
  }
}
