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
  private static final int MOST_SUMMANDS = 8;

  private static final int MOST_TERMS = 1_000_000;
  private static final int MOST_DEPTH = 200;

  sealed interface Term {}

  /// @param value without sign; with fewer than 8 bytes also where it stands for a wider number
  record Constant(long value) implements Term {}

  /// The same value wherever it occurs, such as an address.
  record Symbol(Object meaning) implements Term {}

  /// The result of some function. Both sides mean the same function by a name.
  record Result(Object name, List<Integer> inputs) implements Term {}

  /// A sum of multiples, in so many bytes.
  record Sum(int bytes, List<Summand> summands, long constant) implements Term {}

  record Summand(int term, long factor) {}

  /// The lowest bytes of a term.
  record Low(int of, int bytes) implements Term {}

  /// The upper four of eight bytes.
  record High(int of) implements Term {}

  record Halves(int low, int high) implements Term {}

  /// Four bytes whose lowest ones were replaced.
  record Patched(int old, int low, int bytes) implements Term {}

  private final Map<Term, Integer> numbers = new HashMap<>();
  private final List<Term> terms = new ArrayList<>();
  private final Map<Low, Integer> lows = new HashMap<>();
  final int zero = constant(0);
  private int depth;

  int of(Term term) {
    return numbers.computeIfAbsent(
        term,
        _ -> {
          X86FunctionProofFailedException.require(terms.size() < MOST_TERMS, "it is too large");
          terms.add(term);
          return terms.size() - 1;
        });
  }

  Term get(int number) {
    return terms.get(number);
  }

  int constant(long value) {
    return of(new Constant(value));
  }

  int result(Object name, Integer... inputs) {
    return of(new Result(name, List.of(inputs)));
  }

  /// Whether it has the same value at every place in the function.
  boolean isFixed(int term) {
    return switch (get(term)) {
      case Constant _, Symbol _ -> true;
      case Low(int of, _) -> isFixed(of);
      case High(int of) -> isFixed(of);
      case Result _, Sum _, Halves _, Patched _ -> false;
    };
  }

  /// A value of fewer than eight bytes is a number without sign, so widening it needs no term.
  int low(int term, int bytes) {
    if (bytes >= Long.BYTES) {
      return term;
    }
    Integer low = lows.get(new Low(term, bytes));
    if (low == null) {
      X86FunctionProofFailedException.require(++depth < MOST_DEPTH, "it is too large");
      low = newLow(term, bytes);
      depth--;
      lows.put(new Low(term, bytes), low);
    }
    return low;
  }

  private int newLow(int term, int bytes) {
    return switch (get(term)) {
      case Constant(long value) -> constant(cut(value, bytes));
      case Low(int of, int own) -> own <= bytes ? term : low(of, bytes);
      case Halves(int low, _) -> low(low, bytes);
      case Patched(_, int low, int own) when own >= bytes -> low(low, bytes);
      case Patched _ when bytes == Integer.BYTES -> term;
      case Sum sum -> sum.bytes <= bytes ? term : sum(bytes, sum.summands, sum.constant);
      case High _ when bytes == Integer.BYTES -> term;
      case Symbol _, Result _, High _, Patched _ -> of(new Low(term, bytes));
    };
  }

  int high(int term) {
    return switch (get(term)) {
      case Constant(long value) -> constant(value >>> 32);
      case Halves(_, int high) -> high;
      default -> low(term, Integer.BYTES) == term ? zero : of(new High(term));
    };
  }

  /// Both halves have at most four bytes.
  int whole(int low, int high) {
    if (high == zero) {
      return low;
    }
    if (get(high) instanceof High(int of) && low(of, Integer.BYTES) == low) {
      return of;
    }
    return get(low) instanceof Constant(long small) && get(high) instanceof Constant(long large)
        ? constant(large << 32 | small)
        : of(new Halves(low, high));
  }

  int plus(int bytes, int one, int other, long factor) {
    return sum(bytes, List.of(new Summand(one, 1), new Summand(other, factor)), 0);
  }

  private int sum(int bytes, List<Summand> summands, long constant) {
    List<Summand> all = new ArrayList<>();
    long fixed = constant;
    for (Summand summand : summands) {
      int term = low(summand.term, bytes);
      long factor = summand.factor;
      switch (get(term)) {
        case Constant(long value) -> fixed += factor * value;
        case Sum inner when inner.bytes == bytes && inner.summands.size() < MOST_SUMMANDS -> {
          inner.summands.forEach(
              part -> all.add(new Summand(part.term, cut(factor * part.factor, bytes))));
          fixed += factor * inner.constant;
        }
        default -> all.add(new Summand(term, cut(factor, bytes)));
      }
    }
    if (all.isEmpty()) {
      return constant(cut(fixed, bytes));
    }
    all.sort(Comparator.comparingInt(Summand::term).thenComparingLong(Summand::factor));
    return (cut(fixed, bytes) == 0 && all.size() == 1 && all.getFirst().factor == 1)
        ? all.getFirst().term
        : of(new Sum(bytes, all, cut(fixed, bytes)));
  }

  private static long cut(long value, int bytes) {
    return bytes >= Long.BYTES ? value : value & ((1L << (8 * bytes)) - 1);
  }
}
