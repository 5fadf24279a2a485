package org.asaman.proof.function;

import com.github.icedland.iced.x86.Mnemonic;
import com.github.icedland.iced.x86.info.InstructionInfoFactory;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Walks two functions in step, until it knows for each pair of places which registers are equal
/// there on every path.
public final class X86FunctionEquivalenceProver {
  private static final int STEPS_FOR_AN_INSTRUCTION = 300;
  private static final int MOST_PLACES = 50_000;

  private record Place(long rebuilt, long published, int undefinedFlags) {}

  private final X86Function rebuilt;
  private final X86Function published;
  private final X86CallingConventions conventions;
  private final SymbolicExpressionInterner terms = new SymbolicExpressionInterner();
  private final InstructionInfoFactory facts = new InstructionInfoFactory();

  /// For the registers of both sides: a fixed term, or the negated number of a class of equal
  /// values.
  private final Map<Place, int[]> known = new HashMap<>();

  private final NavigableSet<Place> open =
      new TreeSet<>(
          Comparator.comparingLong(Place::rebuilt)
              .thenComparingLong(Place::published)
              .thenComparingInt(Place::undefinedFlags));
  private final Set<Long> reachedRebuilt = new HashSet<>();
  private final Set<Long> reachedPublished = new HashSet<>();
  private final Set<Long> followed = new HashSet<>();

  private X86FunctionEquivalenceProver(
      X86Function rebuilt, X86Function published, X86CallingConventions conventions) {
    this.rebuilt = rebuilt;
    this.published = published;
    this.conventions = conventions;
  }

  /// Returns only if both do the same.
  ///
  /// @throws NotSame otherwise, and if that cannot be shown
  public static void prove(
      X86Function rebuilt, X86Function published, X86CallingConventions conventions) {
    new X86FunctionEquivalenceProver(rebuilt, published, conventions).walk();
  }

  private void walk() {
    arrive(
        new Place(rebuilt.entry(), published.entry(), 0),
        IntStream.range(0, 2 * X86SymbolicRegisterState.PLACES)
            .map(place -> -1 - place % X86SymbolicRegisterState.PLACES)
            .toArray());
    for (int steps = 0; !open.isEmpty(); ) {
      X86FunctionProofFailedException.require(
          steps < STEPS_FOR_AN_INSTRUCTION * rebuilt.instructions().size()
              && known.size() < MOST_PLACES,
          "it is too large");
      steps += compare(open.removeFirst());
    }
    X86FunctionProofFailedException.require(
        isAllReached(rebuilt, reachedRebuilt) && isAllReached(published, reachedPublished),
        "nothing leads to some instructions");
    X86FunctionProofFailedException.require(
        followed.containsAll(rebuilt.tables().keySet()), "no jump uses one of its tables");
  }

  private static boolean isAllReached(X86Function function, Set<Long> reached) {
    return function.instructions().values().stream()
        .allMatch(one -> one.getMnemonic() == Mnemonic.NOP || reached.contains(one.getIP()));
  }

  /// Returns the number of steps.
  private int compare(Place place) {

    X86BasicBlockInterpreter ours =
        new X86BasicBlockInterpreter(rebuilt, conventions, terms, facts, state(place, 0));
    X86BasicBlockInterpreter theirs =
        new X86BasicBlockInterpreter(
            published, conventions, terms, facts, state(place, X86SymbolicRegisterState.PLACES));
    ours.run(place.rebuilt, reachedRebuilt);
    theirs.run(place.published, reachedPublished);
    if (!ours.effects.events.equals(theirs.effects.events)
        || ours.next.size() != theirs.next.size()) {
      throw new X86FunctionProofFailedException(
          "they differ after 0x%x and 0x%x".formatted(place.rebuilt, place.published));
    }
    followed.addAll(ours.followed);
    for (int i = 0; i < ours.next.size(); i++) {
      X86BasicBlockInterpreter.Next one = ours.next.get(i);
      X86BasicBlockInterpreter.Next other = theirs.next.get(i);
      Map<Integer, Integer> numbers = new HashMap<>();
      arrive(
          new Place(
              one.address(), other.address(), one.state().undefined | other.state().undefined),
          IntStream.concat(Arrays.stream(one.state().places), Arrays.stream(other.state().places))
              .map(term ->
                  terms.isFixed(term)
                      ? term
                      : numbers.computeIfAbsent(term, _ -> -1 - numbers.size()))
              .toArray());
    }
    return ours.length + theirs.length + ours.next.size();
  }

  /// A class that holds the half of a register has at most four bytes, wherever else it occurs.
  private X86SymbolicRegisterState state(Place at, int from) {
    int[] classes = Objects.requireNonNull(known.get(at));
    Set<Integer> halves =
        IntStream.range(0, classes.length)
            .filter(
                place -> X86SymbolicRegisterState.isHalf(place % X86SymbolicRegisterState.PLACES))
            .mapToObj(place -> classes[place])
            .collect(Collectors.toSet());
    int[] places = new int[X86SymbolicRegisterState.PLACES];
    Arrays.setAll(
        places,
        place -> {
          int number = classes[from + place];
          return number >= 0
              ? number
              : terms.low(
                  terms.result("value", terms.constant(number)),
                  halves.contains(number) ? Integer.BYTES : Long.BYTES);
        });
    return new X86SymbolicRegisterState(terms, places, at.undefinedFlags);
  }

  /// Keeps equal only what is equal on this path too.
  private void arrive(Place place, int[] classes) {
    int[] before = known.getOrDefault(place, classes);
    Map<List<Integer>, Integer> numbers = new HashMap<>();
    int[] both = new int[classes.length];
    Arrays.setAll(
        both,
        i ->
            before[i] >= 0 && before[i] == classes[i]
                ? before[i]
                : numbers.computeIfAbsent(
                    List.of(before[i], classes[i]), _ -> -1 - numbers.size()));
    if (!Arrays.equals(known.put(place, both), both)) {
      open.add(place);
    }
  }
}
