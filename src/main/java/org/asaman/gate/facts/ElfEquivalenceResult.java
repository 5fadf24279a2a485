package org.asaman.gate.facts;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of comparing a published ELF file with its rebuild. Its strings may contain
/// attacker-controlled text, such as symbol names.
///
/// @param cause why the comparison failed, or null if the files are equivalent
/// @param location the function, section, symbol or field where the comparison failed; may be empty
/// @param unreadableFile the file that could not be parsed, if any
/// @param rewrittenFunctionCount the number of functions that are equivalent despite different
///   instructions
/// @param totalFunctionCount the number of functions in the rebuilt file, excluding C runtime
///   startup code
/// @param differingFunctions the first 50 functions that differ
/// @param publishedOnlyFunctions the names of up to 10,000 functions that only the published file
///   has
public record ElfEquivalenceResult(
    @Nullable Cause cause,
    String location,
    @Nullable ElfComparisonSide unreadableFile,
    int equivalentFunctionCount,
    int rewrittenFunctionCount,
    int totalFunctionCount,
    List<FunctionDiff> differingFunctions,
    List<String> publishedOnlyFunctions) {

  /// The reason why a comparison of two ELF files failed. If several reasons apply, the one
  /// declared first is reported.
  public enum Cause {
    NOT_X86_64,
    MALFORMED,
    UNSUPPORTED,
    REBUILT_WITHOUT_STRUCTURE,
    FUNCTIONS,
    START_UP_CODE,
    DATA,
    UNWIND_TABLES,
    LINKING,
    UNEXPLAINED_BYTES
  }

  /// A function that differs between the published and the rebuilt file, with up to 40 rows of
  /// side-by-side disassembly around the differences.
  public record FunctionDiff(String name, List<DisassemblyRow> rows) {}

  /// One row of a side-by-side disassembly. `published` or `rebuilt` is an empty string if only the
  /// other file has the instruction.
  public record DisassemblyRow(String published, String rebuilt, boolean equal) {}

  public boolean isProven() {
    return cause == null;
  }
}
