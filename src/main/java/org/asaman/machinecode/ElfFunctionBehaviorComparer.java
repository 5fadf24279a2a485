package org.asaman.machinecode;

import com.github.icedland.iced.x86.Mnemonic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.asaman.machinecode.ElfFunctionsAndDataSections.Block;
import org.asaman.machinecode.ElfUnwindTableReader.UnwindEntry;
import org.asaman.machinecode.RebuiltX86FunctionLayout.Reference;
import org.asaman.machinecode.function.X86EquivalenceNotProvenException;
import org.asaman.machinecode.function.X86Function;
import org.asaman.machinecode.function.X86FunctionEquivalenceProver;
import org.jspecify.annotations.Nullable;

/// Tries to prove that a function behaves the same in the published and the rebuilt ELF file, even
/// though its instructions differ.
final class ElfFunctionBehaviorComparer {
  /// The number of failed function equivalence proofs after which the remaining functions are
  /// skipped.
  private static final int MAX_FAILED_PROOFS = 200;

  private static final int MAX_FUNCTION_BYTES = 1 << 20;

  private static final int SIZE_SLACK_BYTES = 256;

  /// Matches mangled Rust symbol names, in both the `_R` and the older `_ZN` format.
  private static final Pattern RUST_SYMBOL_PATTERN =
      Pattern.compile("_R[A-Z].*|_ZN.*17h\\p{XDigit}{16}E.*");

  private final PublishedToRebuiltAddressMap addressMap;
  private final X86RegisterUsageAnalyzer registerAnalyzer;
  private final Map<Long, UnwindEntry> rebuiltUnwindEntriesByStart = new HashMap<>();
  private final Map<Long, UnwindEntry> publishedUnwindEntriesByStart = new HashMap<>();
  private final Map<Block, List<RebuiltX86FunctionLayout>> functionPartsByBlock = new HashMap<>();

  private ElfFunctionBehaviorComparer(PublishedToRebuiltAddressMap addressMap) {
    this.addressMap = addressMap;
    registerAnalyzer = new X86RegisterUsageAnalyzer(addressMap);
    for (UnwindEntry entry : addressMap.rebuiltLibrary.unwindEntries()) {
      rebuiltUnwindEntriesByStart.put(entry.start(), entry);
    }
    for (UnwindEntry entry : addressMap.publishedLibrary.unwindEntries()) {
      publishedUnwindEntriesByStart.put(entry.start(), entry);
    }
    Map<Block, RebuiltX86FunctionLayout> layoutsByBlock =
        addressMap.functions.stream()
            .collect(Collectors.toMap(RebuiltX86FunctionLayout::block, layout -> layout));
    for (RebuiltX86FunctionLayout layout : addressMap.functions) {
      if (!layout.block().isCold()) {
        List<RebuiltX86FunctionLayout> parts = new ArrayList<>(List.of(layout));
        Stream.concat(
                layout.references().stream().filter(Reference::isBranch).map(Reference::target),
                addressMap.jumpTablesOf(layout.block()).values().stream().flatMap(List::stream))
            .map(addressMap.rebuiltBlocks::blockAt)
            .filter(block -> block != null && block.isCold())
            .distinct()
            .forEach(block -> parts.add(layoutsByBlock.get(block)));
        parts.forEach(part -> functionPartsByBlock.merge(part.block(), parts, (_, _) -> List.of()));
      }
    }
  }

  /// Tries to prove that each of `changedFunctions` behaves like its published version. Marks each
  /// proven function as equivalent in `addressMap`.
  static void proveAll(
      PublishedToRebuiltAddressMap addressMap, List<RebuiltX86FunctionLayout> changedFunctions) {
    if (changedFunctions.isEmpty()
        || !canInferRegisterUsage(addressMap)
        || FunctionPointerArithmeticDetector.hasPointerArithmetic(addressMap)) {
      return;
    }
    ElfFunctionBehaviorComparer prover = new ElfFunctionBehaviorComparer(addressMap);
    int failureCount = 0;
    for (List<RebuiltX86FunctionLayout> parts :
        changedFunctions.stream()
            .map(layout -> prover.functionPartsByBlock.getOrDefault(layout.block(), List.of()))
            .distinct()
            .toList()) {
      try {
        // Give up after many failures, which suggest that the two files come from different
        // compilers.
        if (!parts.isEmpty() && failureCount < MAX_FAILED_PROOFS) {
          prover.proveFunction(parts);
        }
      } catch (X86EquivalenceNotProvenException | ElfEquivalenceNotProvenException _) {
        failureCount++;
      }
    }
  }

  /// Returns true if static analysis can determine which registers each function in the rebuilt ELF
  /// file uses.
  private static boolean canInferRegisterUsage(PublishedToRebuiltAddressMap addressMap) {
    // Three things prevent the analysis:
    // - Rust code, which has no stable calling convention. Little is lost, because the same rustc
    //   version emits the same instructions.
    // - Instructions whose registers the decoder reports incompletely.
    // - A function without a symbol, which would be merged with its neighbours.
    Set<Long> symbolAddresses =
        addressMap.rebuiltBlocks.sections.symbols().stream()
            .filter(ElfSectionsAndSymbols.SymbolEntry::isFunction)
            .map(ElfSectionsAndSymbols.SymbolEntry::start)
            .collect(Collectors.toCollection(HashSet::new));
    return addressMap.functions.stream()
            .noneMatch(layout -> RUST_SYMBOL_PATTERN.matcher(layout.block().name()).matches())
        && addressMap.functions.stream()
            .flatMap(layout -> addressMap.decodeRebuilt(layout.block()).stream())
            .noneMatch(instruction ->
                instruction.isSaveRestoreInstruction()
                    || instruction.getMnemonic() == Mnemonic.INSERTQ)
        && addressMap.rebuiltLibrary.unwindEntries().stream()
            .filter(unwindEntry -> unwindEntry.size() > 0)
            .map(unwindEntry -> addressMap.rebuiltBlocks.blockAt(unwindEntry.start()))
            .filter(block -> block != null && block.isCode())
            .allMatch(block -> symbolAddresses.remove(block.start()));
  }

  private void proveFunction(List<RebuiltX86FunctionLayout> parts) {
    // The proof covers all parts of the function, including the rarely run `.cold` part. It holds
    // only if the function is entered at its start or through its own jump tables, so any other
    // reference into its body fails the comparison.
    Map<Long, X86Function.ExternalTarget> targets = new HashMap<>();
    Map<X86Function.ExternalTarget, Reference> references = new LinkedHashMap<>();
    Map<UnwindEntry, String> namesByRebuiltEntry = new LinkedHashMap<>();
    Map<UnwindEntry, String> namesByPublishedEntry = new LinkedHashMap<>();
    Map<Block, Long> publishedSizes = new HashMap<>();
    SortedMap<Long, List<Long>> jumpTables = new TreeMap<>();
    for (RebuiltX86FunctionLayout part : parts) {
      Block block = part.block();
      UnwindEntry rebuiltEntry = rebuiltUnwindEntriesByStart.get(block.start());
      UnwindEntry publishedEntry =
          publishedUnwindEntriesByStart.get(
              block.start() + addressMap.addressShifts.getOrDefault(block, -block.end()));
      if (rebuiltEntry == null
          || publishedEntry == null
          || !parts.equals(functionPartsByBlock.get(block))
          || !areUnwindEntriesComparable(block, rebuiltEntry, publishedEntry)) {
        throw new X86EquivalenceNotProvenException("its extent is not known");
      }
      namesByRebuiltEntry.put(rebuiltEntry, block.name());
      namesByPublishedEntry.put(publishedEntry, block.name());
      publishedSizes.put(block, publishedEntry.size());
      jumpTables.putAll(addressMap.jumpTablesOf(block));
      for (Reference reference : part.references()) {
        X86Function.ExternalTarget target = toExternalTarget(reference);
        targets.put((long) reference.operandAddress(), target);
        references.putIfAbsent(target, reference);
      }
    }
    requireUnsharedJumpTables(jumpTables, publishedSizes.keySet());
    Map<Long, X86Function.ExternalTarget> targetsByPublishedAddress = new HashMap<>();
    Block entryBlock = parts.getFirst().block();
    X86FunctionEquivalenceProver.prove(
        DisassembledX86Function.decode(
            addressMap.rebuiltImage,
            namesByRebuiltEntry,
            jumpTables,
            reference ->
                requireValidTarget(targets.get((long) reference.operandAddress()), entryBlock)),
        DisassembledX86Function.decode(
            addressMap.publishedImage,
            namesByPublishedEntry,
            readPublishedJumpTables(jumpTables),
            reference ->
                requireValidTarget(
                    targetsByPublishedAddress.computeIfAbsent(
                        reference.target(), address -> findRebuiltTarget(references, address)),
                    entryBlock)),
        registerAnalyzer.inferConventions(entryBlock));
    if (Set.copyOf(targetsByPublishedAddress.values()).size() < targetsByPublishedAddress.size()) {
      throw new X86EquivalenceNotProvenException("two addresses have one counterpart");
    }
    addressMap.addRewrittenFunction(entryBlock, publishedSizes, jumpTables);
  }

  private boolean areUnwindEntriesComparable(
      Block part, UnwindEntry rebuiltEntry, UnwindEntry publishedEntry) {
    // Skip a published function that is much larger than its rebuild, so that the analysis cannot
    // take too long.
    return rebuiltEntry.size() == part.size()
        && rebuiltEntry.size() <= MAX_FUNCTION_BYTES
        && publishedEntry.size() <= 2 * rebuiltEntry.size() + SIZE_SLACK_BYTES
        && publishedEntry.rules().length() <= 2 * rebuiltEntry.rules().length() + SIZE_SLACK_BYTES
        && publishedEntry.commonInfo().rules().equals(rebuiltEntry.commonInfo().rules())
        && addressMap.publishedImage.isMapped(
            publishedEntry.start(), publishedEntry.size(), ElfMemoryImage.EXECUTE);
  }

  /// Returns the function or data in the rebuilt ELF file that corresponds to `publishedAddress`,
  /// or null if there is none.
  ///
  /// @param candidates the possible results, each mapped to an instruction operand that refers to
  ///   it
  private X86Function.@Nullable ExternalTarget findRebuiltTarget(
      Map<X86Function.ExternalTarget, Reference> candidates, long publishedAddress) {
    return candidates.entrySet().stream()
        .filter(candidate ->
            addressMap.addressesCorrespond(
                candidate.getValue().operandAddress(),
                candidate.getValue().target(),
                publishedAddress))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }

  private void requireUnsharedJumpTables(SortedMap<Long, List<Long>> jumpTables, Set<Block> parts) {
    if (!jumpTables.isEmpty()
        && addressMap.functions.stream()
            .map(RebuiltX86FunctionLayout::block)
            .filter(block -> !parts.contains(block))
            .anyMatch(block ->
                !Collections.disjoint(
                    addressMap.jumpTablesOf(block).keySet(), jumpTables.keySet()))) {
      throw new X86EquivalenceNotProvenException("another function uses its table");
    }
    jumpTables.forEach((start, entries) -> requireJumpTableEndsAt(start + 4L * entries.size()));
  }

  /// Throws if a `switch` jump table might have more entries past `endAddress`, because those
  /// entries would go unchecked.
  private void requireJumpTableEndsAt(long endAddress) {
    // A table is assumed to end at the next address that code refers to. If more entries follow
    // there, they must belong to another known `switch`.
    if (addressMap.rebuiltBlocks.holdsRelativeOffset(endAddress)
        && Objects.equals(
            addressMap.rebuiltBlocks.blockAt(endAddress - 1),
            addressMap.rebuiltBlocks.blockAt(endAddress))
        && !addressMap.switchTableAddresses.contains(endAddress)) {
      throw new X86EquivalenceNotProvenException("the end of its table is not known");
    }
  }

  private X86Function.ExternalTarget toExternalTarget(Reference reference) {
    Block block = addressMap.findTargetBlock(reference.operandAddress(), reference.target());
    ElfMemoryImage image = addressMap.rebuiltImage;
    boolean isConstant =
        addressMap.rebuiltBlocks.isInGot(reference.target())
            || (image.isMapped(reference.target(), 16, ElfMemoryImage.READ)
                && !image.isMapped(reference.target(), 1, ElfMemoryImage.WRITE));
    return new X86Function.ExternalTarget(
        reference.target(), block == null ? 0 : block.start(), isConstant);
  }

  /// Returns an instruction's `target` unchanged, or throws if the target is null or points into
  /// the middle of a function, which includes its `.cold` part.
  ///
  /// @param referringFunction the function that contains the instruction
  private X86Function.ExternalTarget requireValidTarget(
      X86Function.@Nullable ExternalTarget target, Block referringFunction) {
    // The target function may have different instructions too. In that case, only its start address
    // has a counterpart in the published file.
    Block targetFunction =
        target == null ? null : addressMap.rebuiltBlocks.functions.get(target.regionStart());
    if (target == null
        || (targetFunction != null
            && (targetFunction.start() != target.address() || targetFunction.isCold()))) {
      throw new X86EquivalenceNotProvenException(
          "a reference of " + referringFunction.name() + " has no counterpart");
    }
    return target;
  }

  private SortedMap<Long, List<Long>> readPublishedJumpTables(
      SortedMap<Long, List<Long>> jumpTables) {
    SortedMap<Long, List<Long>> publishedTables = new TreeMap<>();
    jumpTables.forEach((address, entries) -> {
      long start =
          address
              + addressMap.addressShifts.getOrDefault(
                  addressMap.rebuiltBlocks.blockAt(address), 0L);
      publishedTables.put(
          address,
          LongStream.range(0, entries.size())
              .mapToObj(i -> start + addressMap.publishedImage.readSigned(start + 4 * i, 4))
              .toList());
    });
    return publishedTables;
  }
}
