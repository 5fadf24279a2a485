package org.asaman.proof.function;

/// Which registers carry values into and out of the functions of the rebuilt file. Each is a set of
/// [X86RegisterBitmasks].
public interface X86CallingConventions {
  /// What a call does to the registers.
  ///
  /// @param reads what it may read
  /// @param writes what it may leave changed
  /// @param keeps which of those a caller may still find as they were
  /// @param takesCount whether `al` may tell it the number of vector arguments
  record Callee(long reads, long writes, long keeps, boolean takesCount, boolean returns) {
    public static final Callee UNKNOWN =
        new Callee(
            X86RegisterBitmasks.POINTER_ARGUMENTS, X86RegisterBitmasks.SCRATCH, 0, true, true);
  }

  Callee callee(long address);

  /// What callers may rely on after the function has returned, beside what every function
  /// preserves.
  long results();
}
