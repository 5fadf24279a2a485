package org.asaman.machinecode.function;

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

/// Proves that a rebuilt and a published x86-64 function behave the same. Executes both
/// symbolically, side by side, and checks that they have the same side effects on every path.
public final class X86FunctionEquivalenceProver {
  private static final int MAX_STEPS_PER_INSTRUCTION = 300;
  private static final int MAX_BLOCK_PAIRS = 50_000;

  private record BlockPair(long rebuiltAddress, long publishedAddress, int undefinedFlags) {}

  private final X86Function rebuiltFunction;
  private final X86Function publishedFunction;
  private final X86CallingConventions conventions;
  private final SymbolicExpressionPool terms = new SymbolicExpressionPool();
  private final InstructionInfoFactory infoFactory = new InstructionInfoFactory();

  /// Tracks which registers are known to be equal at the start of each pair of basic blocks. Each
  /// array lists the rebuilt function's registers and then the published function's, with the same
  /// number for equal registers.
  private final Map<BlockPair, int[]> entryValuesByBlockPair = new HashMap<>();

  private final NavigableSet<BlockPair> worklist =
      new TreeSet<>(
          Comparator.comparingLong(BlockPair::rebuiltAddress)
              .thenComparingLong(BlockPair::publishedAddress)
              .thenComparingInt(BlockPair::undefinedFlags));
  private final Set<Long> reachedRebuiltAddresses = new HashSet<>();
  private final Set<Long> reachedPublishedAddresses = new HashSet<>();
  private final Set<Long> followedJumpTables = new HashSet<>();

  private X86FunctionEquivalenceProver(
      X86Function rebuiltFunction,
      X86Function publishedFunction,
      X86CallingConventions conventions) {
    this.rebuiltFunction = rebuiltFunction;
    this.publishedFunction = publishedFunction;
    this.conventions = conventions;
  }

  /// Proves that the two functions behave the same.
  ///
  /// @throws X86EquivalenceNotProvenException if the functions differ, or their equivalence cannot
  ///   be proved
  public static void prove(
      X86Function rebuiltFunction,
      X86Function publishedFunction,
      X86CallingConventions conventions) {
    new X86FunctionEquivalenceProver(rebuiltFunction, publishedFunction, conventions)
        .compareAllPaths();
  }

  private void compareAllPaths() {
    mergeIncomingState(
        new BlockPair(rebuiltFunction.entryAddress(), publishedFunction.entryAddress(), 0),
        IntStream.range(0, 2 * X86SymbolicRegisterState.SLOT_COUNT)
            .map(slot -> -1 - slot % X86SymbolicRegisterState.SLOT_COUNT)
            .toArray());
    for (int steps = 0; !worklist.isEmpty(); ) {
      X86EquivalenceNotProvenException.require(
          steps < MAX_STEPS_PER_INSTRUCTION * rebuiltFunction.instructions().size()
              && entryValuesByBlockPair.size() < MAX_BLOCK_PAIRS,
          "it is too large");
      steps += compareBlocks(worklist.removeFirst());
    }
    X86EquivalenceNotProvenException.require(
        areAllInstructionsReached(rebuiltFunction, reachedRebuiltAddresses)
            && areAllInstructionsReached(publishedFunction, reachedPublishedAddresses),
        "nothing leads to some instructions");
    X86EquivalenceNotProvenException.require(
        followedJumpTables.containsAll(rebuiltFunction.jumpTables().keySet()),
        "no jump uses one of its tables");
  }

  private static boolean areAllInstructionsReached(
      X86Function function, Set<Long> reachedAddresses) {
    return function.instructions().values().stream()
        .allMatch(instruction ->
            instruction.getMnemonic() == Mnemonic.NOP
                || reachedAddresses.contains(instruction.getIP()));
  }

  /// Checks that a rebuilt and a published basic block have the same side effects, and schedules
  /// their successor blocks to be compared.
  ///
  /// @return the number of steps taken, which counts towards the proof's step limit
  private int compareBlocks(BlockPair pair) {

    X86BasicBlockInterpreter rebuiltBlock =
        new X86BasicBlockInterpreter(
            rebuiltFunction, conventions, terms, infoFactory, createEntryState(pair, 0));
    X86BasicBlockInterpreter publishedBlock =
        new X86BasicBlockInterpreter(
            publishedFunction,
            conventions,
            terms,
            infoFactory,
            createEntryState(pair, X86SymbolicRegisterState.SLOT_COUNT));
    rebuiltBlock.run(pair.rebuiltAddress, reachedRebuiltAddresses);
    publishedBlock.run(pair.publishedAddress, reachedPublishedAddresses);
    if (!rebuiltBlock.instructionInterpreter.sideEffects.equals(
            publishedBlock.instructionInterpreter.sideEffects)
        || rebuiltBlock.successors.size() != publishedBlock.successors.size()) {
      throw new X86EquivalenceNotProvenException(
          "they differ after 0x%x and 0x%x".formatted(pair.rebuiltAddress, pair.publishedAddress));
    }
    followedJumpTables.addAll(rebuiltBlock.followedJumpTables);
    for (int i = 0; i < rebuiltBlock.successors.size(); i++) {
      X86BasicBlockInterpreter.Successor rebuiltSuccessor = rebuiltBlock.successors.get(i);
      X86BasicBlockInterpreter.Successor publishedSuccessor = publishedBlock.successors.get(i);
      Map<Integer, Integer> classIds = new HashMap<>();
      mergeIncomingState(
          new BlockPair(
              rebuiltSuccessor.address(),
              publishedSuccessor.address(),
              rebuiltSuccessor.state().undefinedFlags | publishedSuccessor.state().undefinedFlags),
          IntStream.concat(
                  Arrays.stream(rebuiltSuccessor.state().slots),
                  Arrays.stream(publishedSuccessor.state().slots))
              .map(term ->
                  terms.isInvariant(term)
                      ? term
                      : classIds.computeIfAbsent(term, _ -> -1 - classIds.size()))
              .toArray());
    }
    return rebuiltBlock.instructionCount
        + publishedBlock.instructionCount
        + rebuiltBlock.successors.size();
  }

  /// Returns the register state at the start of one of the two basic blocks in `pair`.
  ///
  /// @param firstSlot selects the block: 0 for the rebuilt block, or
  ///   [X86SymbolicRegisterState#SLOT_COUNT] for the published block
  private X86SymbolicRegisterState createEntryState(BlockPair pair, int firstSlot) {
    int[] registerValueIds = Objects.requireNonNull(entryValuesByBlockPair.get(pair));
    // An unknown value that fits into one half of a register has at most 32 bits, so truncate it
    // wherever else it occurs too.
    Set<Integer> halfWidthClasses =
        IntStream.range(0, registerValueIds.length)
            .filter(slot ->
                X86SymbolicRegisterState.isHalfRegisterSlot(
                    slot % X86SymbolicRegisterState.SLOT_COUNT))
            .mapToObj(slot -> registerValueIds[slot])
            .collect(Collectors.toSet());
    int[] slots = new int[X86SymbolicRegisterState.SLOT_COUNT];
    Arrays.setAll(
        slots,
        slot -> {
          // An ID of 0 or more stands for a known constant, and a negative ID for an unknown value.
          int valueClass = registerValueIds[firstSlot + slot];
          return valueClass >= 0
              ? valueClass
              : terms.truncate(
                  terms.internOperation("value", terms.internConstant(valueClass)),
                  halfWidthClasses.contains(valueClass) ? Integer.BYTES : Long.BYTES);
        });
    return new X86SymbolicRegisterState(terms, slots, pair.undefinedFlags);
  }

  /// Merges the register values from one more execution path into the entry state of the basic
  /// blocks in `pair`. If the entry state changes, schedules the blocks to be compared again.
  private void mergeIncomingState(BlockPair pair, int[] registerValueIds) {
    int[] previousClasses = entryValuesByBlockPair.getOrDefault(pair, registerValueIds);
    Map<List<Integer>, Integer> classIds = new HashMap<>();
    // Two registers stay equal only if they are equal on every incoming path.
    int[] mergedClasses = new int[registerValueIds.length];
    Arrays.setAll(
        mergedClasses,
        i ->
            previousClasses[i] >= 0 && previousClasses[i] == registerValueIds[i]
                ? previousClasses[i]
                : classIds.computeIfAbsent(
                    List.of(previousClasses[i], registerValueIds[i]), _ -> -1 - classIds.size()));
    if (!Arrays.equals(entryValuesByBlockPair.put(pair, mergedClasses), mergedClasses)) {
      worklist.add(pair);
    }
  }
}
