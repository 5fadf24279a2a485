package org.asaman.machinecode.function;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Assigns an integer ID to each symbolic expression ("term"), such as `rax + 8`. Expressions are
/// simplified first, so that `x + y` and `y + x` get the same ID.
final class SymbolicExpressionPool {
  /// To keep simplification fast, `a + (b + c)` is flattened to `a + b + c` only if the inner sum
  /// has fewer summands than this.
  private static final int FLATTENING_LIMIT_SUMMANDS = 8;

  private static final int MAX_TERMS = 1_000_000;
  private static final int MAX_RECURSION_DEPTH = 200;

  sealed interface Term {}

  /// An unsigned integer constant. Values narrower than 8 bytes are zero-extended.
  record Constant(long value) implements Term {}

  /// An opaque value that is the same wherever it occurs, such as the address of a global variable.
  record Symbol(Object identity) implements Term {}

  /// A symbolic expression that applies an operation, such as `xor`, to other expressions.
  ///
  /// @param name identifies the operation; compared with `equals`
  /// @param inputs the IDs of the operand expressions
  record Operation(Object name, List<Integer> inputs) implements Term {}

  /// An expression of the form `constant + factor1 * term1 + factor2 * term2 + ...`, truncated to
  /// `widthBytes` bytes.
  record Sum(int widthBytes, List<Summand> summands, long constant) implements Term {}

  record Summand(int term, long factor) {}

  /// The lowest `widthBytes` bytes of the expression whose ID is `operand`.
  record LowBytes(int operand, int widthBytes) implements Term {}

  /// The upper 32 bits of the 64-bit expression whose ID is `operand`.
  record HighHalf(int operand) implements Term {}

  record JoinedHalves(int low, int high) implements Term {}

  /// The value of a 32-bit register after a write to only its lowest `widthBytes` bytes, such as
  /// `eax` after a write to `al`.
  ///
  /// @param oldValueId the symbolic expression for the register before the write
  /// @param writtenValueId the symbolic expression for the written bytes
  record PartialWrite(int oldValueId, int writtenValueId, int widthBytes) implements Term {}

  private final Map<Term, Integer> idsByTerm = new HashMap<>();
  private final List<Term> terms = new ArrayList<>();
  private final Map<LowBytes, Integer> lowBytesCache = new HashMap<>();
  final int zero = internConstant(0);
  private int recursionDepth;

  int intern(Term term) {
    return idsByTerm.computeIfAbsent(
        term,
        _ -> {
          X86EquivalenceNotProvenException.require(terms.size() < MAX_TERMS, "it is too large");
          terms.add(term);
          return terms.size() - 1;
        });
  }

  Term getTerm(int termId) {
    return terms.get(termId);
  }

  int internConstant(long value) {
    return intern(new Constant(value));
  }

  int internOperation(Object name, Integer... inputs) {
    return intern(new Operation(name, List.of(inputs)));
  }

  /// Returns true if the expression has the same value throughout the analyzed function, as a
  /// constant or a symbol's address does.
  boolean isInvariant(int term) {
    return switch (getTerm(term)) {
      case Constant _, Symbol _ -> true;
      case LowBytes(int operand, _) -> isInvariant(operand);
      case HighHalf(int operand) -> isInvariant(operand);
      case Operation _, Sum _, JoinedHalves _, PartialWrite _ -> false;
    };
  }

  /// Returns the ID of the expression that keeps the lowest `widthBytes` bytes of `term` and sets
  /// the higher bytes to zero. The result is unsigned, so widening it again needs no new
  /// expression.
  int truncate(int term, int widthBytes) {
    if (widthBytes >= Long.BYTES) {
      return term;
    }
    Integer truncatedTerm = lowBytesCache.get(new LowBytes(term, widthBytes));
    if (truncatedTerm == null) {
      X86EquivalenceNotProvenException.require(
          ++recursionDepth < MAX_RECURSION_DEPTH, "it is too large");
      truncatedTerm = truncateUncached(term, widthBytes);
      recursionDepth--;
      lowBytesCache.put(new LowBytes(term, widthBytes), truncatedTerm);
    }
    return truncatedTerm;
  }

  private int truncateUncached(int term, int widthBytes) {
    return switch (getTerm(term)) {
      case Constant(long value) -> internConstant(maskToWidth(value, widthBytes));
      case LowBytes(int operand, int termWidthBytes) ->
          termWidthBytes <= widthBytes ? term : truncate(operand, widthBytes);
      case JoinedHalves(int low, _) -> truncate(low, widthBytes);
      case PartialWrite(_, int low, int termWidthBytes) when termWidthBytes >= widthBytes ->
          truncate(low, widthBytes);
      case PartialWrite _ when widthBytes == Integer.BYTES -> term;
      case Sum sum ->
          sum.widthBytes <= widthBytes ? term : internSum(widthBytes, sum.summands, sum.constant);
      case HighHalf _ when widthBytes == Integer.BYTES -> term;
      case Symbol _, Operation _, HighHalf _, PartialWrite _ ->
          intern(new LowBytes(term, widthBytes));
    };
  }

  int extractHighHalf(int term) {
    return switch (getTerm(term)) {
      case Constant(long value) -> internConstant(value >>> 32);
      case JoinedHalves(_, int high) -> high;
      default -> truncate(term, Integer.BYTES) == term ? zero : intern(new HighHalf(term));
    };
  }

  /// Returns the ID of the 64-bit expression `high << 32 | low`. Both arguments are IDs of
  /// expressions that are at most 32 bits wide.
  int joinHalves(int low, int high) {
    if (high == zero) {
      return low;
    }
    if (getTerm(high) instanceof HighHalf(int operand) && truncate(operand, Integer.BYTES) == low) {
      return operand;
    }
    return getTerm(low) instanceof Constant(long lowValue)
            && getTerm(high) instanceof Constant(long highValue)
        ? internConstant(highValue << 32 | lowValue)
        : intern(new JoinedHalves(low, high));
  }

  /// Returns the ID of the expression `left + factor * right`, truncated to `widthBytes` bytes.
  int addScaled(int widthBytes, int left, int right, long factor) {
    return internSum(widthBytes, List.of(new Summand(left, 1), new Summand(right, factor)), 0);
  }

  private int internSum(int widthBytes, List<Summand> summands, long constant) {
    // Simplify only by identities that hold for all values, and never cancel terms: `x + y - y`
    // does not become `x`. So even if a bug gave two different values the same ID, an attacker
    // could not add their difference to a result unnoticed.
    List<Summand> flatSummands = new ArrayList<>();
    long constantTotal = constant;
    for (Summand summand : summands) {
      int term = truncate(summand.term, widthBytes);
      long factor = summand.factor;
      switch (getTerm(term)) {
        case Constant(long value) -> constantTotal += factor * value;
        case Sum nestedSum
            when nestedSum.widthBytes == widthBytes
                && nestedSum.summands.size() < FLATTENING_LIMIT_SUMMANDS -> {
          nestedSum.summands.forEach(nestedSummand ->
              flatSummands.add(
                  new Summand(
                      nestedSummand.term, maskToWidth(factor * nestedSummand.factor, widthBytes))));
          constantTotal += factor * nestedSum.constant;
        }
        default -> flatSummands.add(new Summand(term, maskToWidth(factor, widthBytes)));
      }
    }
    if (flatSummands.isEmpty()) {
      return internConstant(maskToWidth(constantTotal, widthBytes));
    }
    flatSummands.sort(Comparator.comparingInt(Summand::term).thenComparingLong(Summand::factor));
    return (maskToWidth(constantTotal, widthBytes) == 0
            && flatSummands.size() == 1
            && flatSummands.getFirst().factor == 1)
        ? flatSummands.getFirst().term
        : intern(new Sum(widthBytes, flatSummands, maskToWidth(constantTotal, widthBytes)));
  }

  private static long maskToWidth(long value, int widthBytes) {
    return widthBytes >= Long.BYTES ? value : value & ((1L << (8 * widthBytes)) - 1);
  }
}
