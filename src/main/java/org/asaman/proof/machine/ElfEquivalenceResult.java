package org.asaman.proof.machine;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the comparison of two ELF files found. Names and instructions are untrusted text.
///
/// @param cause why there is no proof, or null if the files are equivalent
/// @param where the function, section, symbol or field that the cause is about; may be empty
/// @param side the file that could not be read, or null if the cause is about both
/// @param rewrittenFunctions those among the equal ones that do the same with other instructions
/// @param totalFunctions the functions of the rebuilt file, without start-up code
/// @param different the first 50 functions that are not equal
/// @param onlyPublished up to 10,000 functions that only the published file has, as it names them
public record ElfEquivalenceResult(
    @Nullable Cause cause,
    String where,
    @Nullable PublishedOrRebuilt side,
    int equalFunctions,
    int rewrittenFunctions,
    int totalFunctions,
    List<Function> different,
    List<String> onlyPublished) {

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
  public record Function(String name, List<Row> rows) {}

  /// Two instructions side by side. A side is empty if only the other file has the instruction.
  public record Row(String published, String rebuilt, boolean equal) {}

  public boolean proven() {
    return cause == null;
  }
}
