package org.asaman.proof.function;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Gives equal terms the same number. It rewrites a term only by laws that hold for all values.
///
/// No term cancels against another: `x + y - y` is not `x`. So if two values ever got one term by
/// mistake, a publisher still could not add their difference to anything.
final class SymbolicExpressionInterner {
  /// A longer sum stays a term of its own, so that the work stays bounded.
  private static final int MAX_SUMMANDS = 8;

  private static final int MAX_TERMS = 1_000_000;
  private static final int MAX_RECURSION_DEPTH = 200;

  sealed interface Term {}

  /// @param value without sign; with fewer than 8 bytes also where it stands for a wider number
  record Constant(long value) implements Term {}

  /// The same value wherever it occurs, such as an address.
  record Symbol(Object identity) implements Term {}

  /// The result of some function. Both sides mean the same function by a name.
  record Operation(Object name, List<Integer> inputs) implements Term {}

  /// A sum of multiples, in so many bytes.
  record Sum(int widthBytes, List<Summand> summands, long constant) implements Term {}

  record Summand(int term, long factor) {}

  /// The lowest bytes of a term.
  record LowBytes(int operand, int widthBytes) implements Term {}

  /// The upper four of eight bytes.
  record HighHalf(int operand) implements Term {}

  record JoinedHalves(int low, int high) implements Term {}

  /// Four bytes whose lowest ones were replaced.
  record PartialWrite(int oldValue, int low, int widthBytes) implements Term {}

  private final Map<Term, Integer> idsByTerm = new HashMap<>();
  private final List<Term> terms = new ArrayList<>();
  private final Map<LowBytes, Integer> lowBytesCache = new HashMap<>();
  final int zero = internConstant(0);
  private int recursionDepth;

  int intern(Term term) {
    return idsByTerm.computeIfAbsent(
        term,
        _ -> {
          X86FunctionProofFailedException.require(terms.size() < MAX_TERMS, "it is too large");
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

  /// Whether it has the same value at every place in the function.
  boolean isInvariant(int term) {
    return switch (getTerm(term)) {
      case Constant _, Symbol _ -> true;
      case LowBytes(int operand, _) -> isInvariant(operand);
      case HighHalf(int operand) -> isInvariant(operand);
      case Operation _, Sum _, JoinedHalves _, PartialWrite _ -> false;
    };
  }

  /// A value of fewer than eight bytes is a number without sign, so widening it needs no term.
  int truncate(int term, int widthBytes) {
    if (widthBytes >= Long.BYTES) {
      return term;
    }
    Integer truncatedTerm = lowBytesCache.get(new LowBytes(term, widthBytes));
    if (truncatedTerm == null) {
      X86FunctionProofFailedException.require(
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

  /// Both halves have at most four bytes.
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

  int addScaled(int widthBytes, int left, int right, long factor) {
    return internSum(widthBytes, List.of(new Summand(left, 1), new Summand(right, factor)), 0);
  }

  private int internSum(int widthBytes, List<Summand> summands, long constant) {
    List<Summand> flatSummands = new ArrayList<>();
    long constantTotal = constant;
    for (Summand summand : summands) {
      int term = truncate(summand.term, widthBytes);
      long factor = summand.factor;
      switch (getTerm(term)) {
        case Constant(long value) -> constantTotal += factor * value;
        case Sum nestedSum
            when nestedSum.widthBytes == widthBytes && nestedSum.summands.size() < MAX_SUMMANDS -> {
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
