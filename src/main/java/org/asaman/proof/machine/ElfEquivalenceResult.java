package org.asaman.proof.machine;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the comparison of two ELF files found. Names and instructions are untrusted text.
///
/// @param cause why there is no proof, or null if the files are equivalent
/// @param location the function, section, symbol or field that the cause is about; may be empty
/// @param unreadableSide the file that could not be read, or null if the cause is about both
/// @param rewrittenFunctionCount those among the equal ones that do the same with other
///   instructions
/// @param totalFunctionCount the functions of the rebuilt file, without start-up code
/// @param differingFunctions the first 50 functions that are not equal
/// @param publishedOnlyFunctions up to 10,000 functions that only the published file has, as it
///   names them
public record ElfEquivalenceResult(
    @Nullable Cause cause,
    String location,
    @Nullable PublishedOrRebuilt unreadableSide,
    int equalFunctionCount,
    int rewrittenFunctionCount,
    int totalFunctionCount,
    List<FunctionDiff> differingFunctions,
    List<String> publishedOnlyFunctions) {

  /// Why two files were not proven equivalent.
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

  /// A function that differs, with up to 40 rows around its differences.
  public record FunctionDiff(String name, List<DisassemblyRow> rows) {}

  /// Two instructions side by side. A side is empty if only the other file has the instruction.
  public record DisassemblyRow(String published, String rebuilt, boolean equal) {}

  public boolean isProven() {
    return cause == null;
  }
}
