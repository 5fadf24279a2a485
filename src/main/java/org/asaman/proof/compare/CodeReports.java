package org.asaman.proof.compare;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.proof.machine.CodeComparison;
import org.asaman.proof.machine.CodeProof;
import org.asaman.proof.model.CodeReport;
import org.asaman.proof.model.Difference;

/// Turns a comparison of machine code into what reports show.
public final class CodeReports {
  private static final int MOST_LISTED = 10;
  private static final int COLUMN = 56;

  private CodeReports() {}

  public static CodeReport of(CodeComparison comparison, byte[] published, byte[] rebuilt) {
    Set<String> libraries = new TreeSet<>();
    if (!comparison.proven()) {
      libraries.addAll(MachineCode.librariesIn(published));
      libraries.removeAll(MachineCode.librariesIn(rebuilt));
    }
    return new CodeReport(
        Optional.ofNullable(comparison.cause()),
        ShortTexts.text(comparison.where()),
        Optional.ofNullable(comparison.side()),
        comparison.equalFunctions(),
        comparison.rewrittenFunctions(),
        comparison.totalFunctions(),
        comparison.onlyPublished().size(),
        List.copyOf(libraries));
  }

  /// The first functions that differ, with their instructions side by side. `!` marks a difference.
  public static List<Difference> listings(String member, CodeComparison comparison) {
    String columns = "%s %-" + COLUMN + "s | %s";
    return comparison.different().stream()
        .limit(MOST_LISTED)
        .map(function ->
            ShortTexts.difference(
                member,
                Difference.Kind.ELF,
                CodeReport.FUNCTION + function.name(),
                "",
                "",
                function.rows().stream()
                    .map(row ->
                        columns.formatted(row.equal() ? " " : "!", row.published(), row.rebuilt()))
                    .toList()))
        .toList();
  }

  /// The count of equal functions and the listings, as `asaman diff` shows them.
  static List<Difference> differences(String member, byte[] left, byte[] right) {
    CodeComparison comparison = CodeProof.compare(left, right);
    Difference count =
        ShortTexts.difference(
            member,
            Difference.Kind.ELF,
            "functions",
            "",
            "",
            List.of(of(comparison, left, right).sentence("the first file", "the second file")));
    return Stream.concat(Stream.of(count), listings(member, comparison).stream()).toList();
  }
}
