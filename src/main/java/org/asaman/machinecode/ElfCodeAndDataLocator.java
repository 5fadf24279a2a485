package org.asaman.machinecode;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.asaman.machinecode.ElfDynamicSymbolReader.DynamicSymbol;
import org.asaman.machinecode.ElfFunctionsAndDataSections.Block;
import org.asaman.machinecode.ElfMemoryImage.Segment;
import org.asaman.machinecode.ElfRelocationTable.Relocation;
import org.asaman.machinecode.RebuiltX86FunctionLayout.Reference;

/// Guesses where each function and data section of the rebuilt ELF file lies in the published file.
/// The guesses are verified later, so a wrong guess cannot make different files pass as equivalent.
final class ElfCodeAndDataLocator {
  private static final int MAX_CANDIDATES = 200;
  private static final Pattern RUSTC_HASH_PATTERN =
      Pattern.compile("17h[0-9a-f]{16}E|[.]llvm[.][0-9]+");

  private final PublishedToRebuiltAddressMap addressMap;
  private final ElfMemoryImage publishedImage;
  private final ElfMemoryImage rebuiltImage;
  private final Map<Block, Map<Long, Integer>> shiftCountsByBlock = new HashMap<>();

  /// Maps each function's start address to its size in bytes, as claimed by the untrusted published
  /// ELF file.
  final NavigableMap<Long, Long> publishedFunctionSizes = new TreeMap<>();

  ElfCodeAndDataLocator(
      PublishedToRebuiltAddressMap addressMap,
      List<RebuiltX86FunctionLayout> functions,
      List<ElfSectionsAndSymbols.SymbolEntry> publishedSymbols) {
    this.addressMap = addressMap;
    publishedImage = addressMap.publishedImage;
    rebuiltImage = addressMap.rebuiltImage;
    addressMap.publishedLibrary.unwindEntries().stream()
        .filter(unwindEntry ->
            publishedImage.isMapped(unwindEntry.start(), unwindEntry.size(), ElfMemoryImage.EXECUTE)
                && !publishedImage.accountedBytes.get((int) unwindEntry.start()))
        .forEach(
            unwindEntry -> publishedFunctionSizes.put(unwindEntry.start(), unwindEntry.size()));
    publishedSymbols.forEach(
        symbol -> publishedFunctionSizes.putIfAbsent(symbol.start(), symbol.size()));
    if (!tryLocateInOrder(functions)) {
      locateBySymbolNames(functions, publishedSymbols);
      locateByListPosition(functions);
    }
    locateDataBlocks(functions);
  }

  private boolean tryLocateInOrder(List<RebuiltX86FunctionLayout> functions) {
    Segment codeSegment =
        publishedImage.loadSegments.stream()
            .filter(segment -> (segment.flags() & ElfMemoryImage.EXECUTE) != 0)
            .findFirst()
            .orElse(publishedImage.loadSegments.getFirst());
    long address = codeSegment.start();
    for (RebuiltX86FunctionLayout function : functions) {
      address = publishedImage.accountedBytes.nextClearBit((int) address);
      while (!function.matchesBytesAt(rebuiltImage, publishedImage, address)) {
        if (address >= codeSegment.start() + codeSegment.fileSize()
            || (codeSegment.flags() & ElfMemoryImage.EXECUTE) == 0) {
          return false;
        }
        int paddingLength =
            ElfPaddingValidator.paddingLengthAt(publishedImage, address, codeSegment.end());
        var stub =
            paddingLength == 0
                ? ElfProcedureLinkageTable.STUB_PATTERN.matchAt(publishedImage, address)
                : null;
        if (paddingLength == 0 && stub == null) {
          return false;
        }
        address =
            publishedImage.accountedBytes.nextClearBit(
                (int) (stub == null ? address + paddingLength : stub.end()));
      }
      addressMap.addressShifts.put(function.block(), address - function.block().start());
      address += function.block().size();
    }
    return true;
  }

  private void locateBySymbolNames(
      List<RebuiltX86FunctionLayout> functions,
      List<ElfSectionsAndSymbols.SymbolEntry> publishedSymbols) {
    addressMap.addressShifts.clear();
    Map<String, NavigableSet<Long>> addressesByName = new HashMap<>();
    publishedSymbols.forEach(symbol ->
        addressesByName
            .computeIfAbsent(stripRustcHashes(symbol.name()), _ -> new TreeSet<>())
            .add(symbol.start()));
    NavigableSet<Long> unassignedAddresses = new TreeSet<>(publishedFunctionSizes.keySet());
    long lastMatchAddress = 0;
    for (RebuiltX86FunctionLayout function : functions) {
      NavigableSet<Long> sameNameAddresses =
          addressesByName.get(stripRustcHashes(function.block().name()));
      NavigableSet<Long> candidates =
          sameNameAddresses != null
              ? sameNameAddresses
              : publishedSymbols.isEmpty()
                  ? unassignedAddresses.tailSet(lastMatchAddress, false)
                  : new TreeSet<>();
      if (!candidates.isEmpty()) {
        long matchAddress =
            candidates.stream()
                .limit(MAX_CANDIDATES)
                .filter(address -> function.matchesBytesAt(rebuiltImage, publishedImage, address))
                .findFirst()
                .orElse(-1L);
        addressMap.addressShifts.put(
            function.block(),
            (matchAddress < 0 ? candidates.first() : matchAddress) - function.block().start());
        if (matchAddress >= 0) {
          candidates.remove(matchAddress);
          lastMatchAddress = matchAddress;
        }
      }
    }
  }

  /// Guesses each function's address in the published ELF file, by pairing the nth rebuilt function
  /// with the nth published function.
  private void locateByListPosition(List<RebuiltX86FunctionLayout> functions) {
    List<Long> publishedStarts =
        publishedFunctionSizes.keySet().stream()
            .filter(start ->
                ElfProcedureLinkageTable.STUB_PATTERN.matchAt(publishedImage, start) == null)
            .toList();
    // Use this guess only if both files have the same number of functions, and at least half of the
    // pairs have matching bytes.
    Map<Block, Long> shifts = new HashMap<>();
    int matchCount = 0;
    for (int i = 0; i < functions.size() && publishedStarts.size() == functions.size(); i++) {
      RebuiltX86FunctionLayout function = functions.get(i);
      shifts.put(function.block(), publishedStarts.get(i) - function.block().start());
      matchCount +=
          function.matchesBytesAt(rebuiltImage, publishedImage, publishedStarts.get(i)) ? 1 : 0;
    }
    if (2 * matchCount >= functions.size()) {
      addressMap.addressShifts.putAll(shifts);
    }
  }

  /// Returns a symbol name without the hash suffixes that rustc and LLVM add.
  static String stripRustcHashes(String name) {
    return RUSTC_HASH_PATTERN.matcher(name).replaceAll("");
  }

  private void locateDataBlocks(List<RebuiltX86FunctionLayout> functions) {
    for (RebuiltX86FunctionLayout function : functions) {
      Long shift = addressMap.addressShifts.get(function.block());
      if (shift != null
          && function.matchesBytesAt(
              rebuiltImage, publishedImage, function.block().start() + shift)) {
        for (Reference reference : function.references()) {
          long publishedTarget = addressMap.readPublishedTarget(reference, shift);
          addCandidateShift(reference.operandAddress(), reference.target(), publishedTarget);
          if (addressMap.rebuiltBlocks.isInGot(reference.target())) {
            addShiftFromPointers(reference.target(), publishedTarget);
          }
        }
      }
    }
    addShiftsFromLoaderTables();
    while (!shiftCountsByBlock.isEmpty()) {
      List<Block> locatedBlocks = List.copyOf(shiftCountsByBlock.keySet());
      shiftCountsByBlock.forEach((block, counts) ->
          addressMap.addressShifts.put(
              block, Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey()));
      shiftCountsByBlock.clear();
      for (Block block : locatedBlocks) {
        long shift = addressMap.addressShifts.getOrDefault(block, 0L);
        for (Relocation relocation : addressMap.rebuiltRelocationsIn(block)) {
          addShiftFromPointers(relocation.address(), relocation.address() + shift);
        }
      }
    }
    // No reference leads to the remaining data sections. Assume that each moved by the same
    // distance as the section before it.
    long shift = 0;
    for (Block block : addressMap.rebuiltBlocks.dataBlocks.values()) {
      if (!addressMap.addressShifts.containsKey(block)
          && !addressMap.rebuiltBlocks.isAllZeros(block.start(), block.end())) {
        addressMap.addressShifts.put(block, shift);
      }
      shift = addressMap.addressShifts.getOrDefault(block, shift);
    }
  }

  private void addShiftsFromLoaderTables() {
    for (var tag : List.of(ElfDynamicSection.Tag.INIT_ARRAY, ElfDynamicSection.Tag.FINI_ARRAY)) {
      addCandidateShift(
          0,
          addressMap.rebuiltLibrary.dynamicSection().get(tag),
          addressMap.publishedLibrary.dynamicSection().get(tag));
    }
    Segment rebuiltTls = rebuiltImage.findSegment(ElfMemoryImage.PT_TLS);
    Segment publishedTls = publishedImage.findSegment(ElfMemoryImage.PT_TLS);
    if (rebuiltTls != null && publishedTls != null && rebuiltTls.fileSize() > 0) {
      addCandidateShift(0, rebuiltTls.start(), publishedTls.start());
    }
    Map<String, Long> exports = new HashMap<>();
    addressMap
        .publishedLibrary
        .symbols()
        .forEach(symbol -> exports.put(symbol.name(), symbol.value()));
    for (DynamicSymbol symbol : addressMap.rebuiltLibrary.symbols()) {
      if (symbol.isDefined() && !symbol.isThreadLocal()) {
        addCandidateShift(0, symbol.value(), exports.getOrDefault(symbol.name(), -1L));
      }
    }
    var rebuiltEntry =
        addressMap.rebuiltLibrary.unwindEntries().stream()
            .filter(unwindEntry -> unwindEntry.exceptionTableAddress() != 0)
            .findFirst();
    var publishedEntry =
        addressMap.publishedLibrary.unwindEntries().stream()
            .filter(unwindEntry -> unwindEntry.exceptionTableAddress() != 0)
            .findFirst();
    if (rebuiltEntry.isPresent() && publishedEntry.isPresent()) {
      addCandidateShift(
          0,
          rebuiltEntry.get().exceptionTableAddress(),
          publishedEntry.get().exceptionTableAddress());
      addCandidateShift(
          0,
          rebuiltEntry.get().commonInfo().personalityAddress(),
          publishedEntry.get().commonInfo().personalityAddress());
    }
  }

  private void addShiftFromPointers(long rebuiltAddress, long publishedAddress) {
    addCandidateShift(
        rebuiltAddress,
        addressMap.rebuiltLibrary.relocations().pointerTargetAt(rebuiltAddress),
        addressMap.publishedLibrary.relocations().pointerTargetAt(publishedAddress));
  }

  private void addCandidateShift(
      long referenceAddress, long rebuiltAddress, long publishedAddress) {
    Block block =
        rebuiltAddress > 0 && publishedAddress > 0
            ? addressMap.findTargetBlock(referenceAddress, rebuiltAddress)
            : null;
    if (block != null && !block.isCode() && !addressMap.addressShifts.containsKey(block)) {
      shiftCountsByBlock
          .computeIfAbsent(block, _ -> new TreeMap<>())
          .merge(publishedAddress - rebuiltAddress, 1, Integer::sum);
    }
  }
}
