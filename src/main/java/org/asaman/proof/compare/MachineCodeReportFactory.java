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
  private static final int MOST_LISTED = 10;
  private static final int COLUMN = 56;

  private MachineCodeReportFactory() {}

  public static MachineCodeEquivalenceReport of(
      ElfEquivalenceResult comparison, byte[] published, byte[] rebuilt) {
    Set<String> libraries = new TreeSet<>();
    if (!comparison.proven()) {
      libraries.addAll(ElfSymbolAndStringComparer.librariesIn(published));
      libraries.removeAll(ElfSymbolAndStringComparer.librariesIn(rebuilt));
    }
    return new MachineCodeEquivalenceReport(
        Optional.ofNullable(comparison.cause()),
        DifferenceSnippets.text(comparison.where()),
        Optional.ofNullable(comparison.side()),
        comparison.equalFunctions(),
        comparison.rewrittenFunctions(),
        comparison.totalFunctions(),
        comparison.onlyPublished().size(),
        List.copyOf(libraries));
  }

  /// The first functions that differ, with their instructions side by side. `!` marks a difference.
  public static List<ArchiveDifference> listings(String member, ElfEquivalenceResult comparison) {
    String columns = "%s %-" + COLUMN + "s | %s";
    return comparison.different().stream()
        .limit(MOST_LISTED)
        .map(function ->
            DifferenceSnippets.difference(
                member,
                ArchiveDifference.Kind.ELF,
                MachineCodeEquivalenceReport.FUNCTION + function.name(),
                "",
                "",
                function.rows().stream()
                    .map(row ->
                        columns.formatted(row.equal() ? " " : "!", row.published(), row.rebuilt()))
                    .toList()))
        .toList();
  }

  /// The count of equal functions and the listings, as `asaman diff` shows them.
  static List<ArchiveDifference> differences(String member, byte[] left, byte[] right) {
    ElfEquivalenceResult comparison = ElfEquivalenceProver.compare(left, right);
    ArchiveDifference count =
        DifferenceSnippets.difference(
            member,
            ArchiveDifference.Kind.ELF,
            "functions",
            "",
            "",
            List.of(of(comparison, left, right).sentence("the first file", "the second file")));
    return Stream.concat(Stream.of(count), listings(member, comparison).stream()).toList();
  }
}
