package org.asaman.machinecode;

import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.FUNCTIONS;
import static org.asaman.machinecode.ElfEquivalenceNotProvenException.require;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.check.compare.diff.AuditwheelBundledLibraries;
import org.asaman.gate.facts.ElfComparisonSide;
import org.asaman.gate.facts.ElfEquivalenceResult;
import org.asaman.machinecode.ElfFunctionsAndDataSections.Block;
import org.asaman.machinecode.RebuiltX86FunctionLayout.Reference;
import org.jspecify.annotations.Nullable;

/// Proves that a published x86-64 shared library is equivalent to a rebuilt one, even if its code
/// and data lie at different addresses. See docs/concepts/machine-code.md for what the proof
/// covers.
///
/// The rebuilt library must be unstripped and linked with `--emit-relocs`, so that its functions
/// and pointers can be identified.
public final class ElfEquivalenceProver {
  private static final int MAX_DISASSEMBLY_DIFFS = 50;
  private static final int MAX_REPORTED_FUNCTION_NAMES = 10_000;

  private final PublishedToRebuiltAddressMap addressMap;

  /// The libraries that auditwheel bundled into the wheel for the published ELF file to load.
  private final AuditwheelBundledLibraries bundledLibraries;

  private final ElfMemoryImage publishedImage;
  private final ElfMemoryImage rebuiltImage;
  private final Set<Block> differingDataBlocks = new HashSet<>();
  private final List<ElfEquivalenceResult.FunctionDiff> differingFunctions = new ArrayList<>();
  private @Nullable ElfEquivalenceNotProvenException failure;
  private int equalFunctionCount;

  private ElfEquivalenceProver(
      PublishedToRebuiltAddressMap addressMap, AuditwheelBundledLibraries bundledLibraries) {
    this.addressMap = addressMap;
    this.bundledLibraries = bundledLibraries;
    publishedImage = addressMap.publishedImage;
    rebuiltImage = addressMap.rebuiltImage;
  }

  /// Compares a published ELF file with its rebuild. A malformed file is reported in the result and
  /// never causes an exception.
  public static ElfEquivalenceResult compare(byte[] publishedBytes, byte[] rebuiltBytes) {
    return compare(publishedBytes, rebuiltBytes, AuditwheelBundledLibraries.NONE);
  }

  /// Compares a published ELF file with its rebuild, and allows the changes that auditwheel makes
  /// to link the file to `bundledLibraries`.
  public static ElfEquivalenceResult compare(
      byte[] publishedBytes, byte[] rebuiltBytes, AuditwheelBundledLibraries bundledLibraries) {
    try {
      ElfSharedLibrary publishedLibrary =
          ElfSharedLibrary.read(publishedBytes, ElfComparisonSide.PUBLISHED);
      ElfSharedLibrary rebuiltLibrary =
          ElfSharedLibrary.read(rebuiltBytes, ElfComparisonSide.REBUILT);
      return new ElfEquivalenceProver(
              ElfEquivalenceNotProvenException.attributeFailureTo(
                  ElfComparisonSide.REBUILT,
                  () -> new PublishedToRebuiltAddressMap(publishedLibrary, rebuiltLibrary)),
              publishedLibrary.dynamicSection().neededLibraries.stream()
                      .anyMatch(bundledLibraries.fileNames()::contains)
                  ? bundledLibraries
                  : AuditwheelBundledLibraries.NONE)
          .runAllChecks();
    } catch (ElfEquivalenceNotProvenException e) {
      return new ElfEquivalenceResult(e.reason, e.location, e.side, 0, 0, 0, List.of(), List.of());
    }
  }

  private ElfEquivalenceResult runAllChecks() {
    // Each check marks the bytes of the published file that it verified. The last check requires
    // the remaining bytes to be padding.
    List<RebuiltX86FunctionLayout> functions = addressMap.functions;
    // The proof fails if the rebuilt file lacks link-time relocations. Continue anyway, so that the
    // report can count and list the differing functions.
    runCheck(() ->
        require(
            !addressMap.rebuiltBlocks.linkTimeRelocations.isEmpty(),
            ElfEquivalenceResult.Cause.REBUILT_WITHOUT_STRUCTURE,
            ""));
    runCheck(() -> ElfProgramHeaderComparer.checkHeaderTableAndNotes(addressMap));
    var publishedSymbols = ElfSectionsAndSymbols.readFunctionSymbols(publishedImage);
    var locator = new ElfCodeAndDataLocator(addressMap, functions, publishedSymbols);
    runCheck(() ->
        ElfFunctionBehaviorComparer.proveAll(
            addressMap,
            functions.stream().filter(function -> !matchesPublishedFunction(function)).toList()));
    var dataComparer = new ElfDataSectionComparer(addressMap);
    for (Block block : addressMap.rebuiltBlocks.dataBlocks.values()) {
      differingDataBlocks.add(block);
      runCheck(() -> {
        dataComparer.checkSection(block);
        differingDataBlocks.remove(block);
      });
    }
    functions.forEach(function -> runCheck(() -> checkFunction(function, locator)));
    runCheck(new ElfFunctionLayoutComparer(addressMap)::check);
    var linkingComparer = new ElfDynamicLinkingComparer(addressMap, bundledLibraries);
    runCheck(linkingComparer::checkDynamicSections);
    runCheck(linkingComparer::checkSymbols);
    runCheck(linkingComparer::checkUnwindTables);
    runCheck(() -> ElfProgramHeaderComparer.checkSegments(addressMap));
    runCheck(() -> addressMap.publishedLibrary.relocations().requireAllChecked());
    runCheck(
        () -> ElfPaddingValidator.checkUnaccountedBytes(publishedImage, findPatchelfRegionStart()));
    return failure == null
        ? new ElfEquivalenceResult(
            null,
            "",
            null,
            equalFunctionCount,
            addressMap.rewrittenFunctionSizes.size(),
            functions.size(),
            List.of(),
            List.of())
        : new ElfEquivalenceResult(
            failure.reason,
            failure.location,
            failure.side,
            equalFunctionCount,
            addressMap.rewrittenFunctionSizes.size(),
            functions.size(),
            List.copyOf(differingFunctions),
            findPublishedOnlyFunctions(publishedSymbols));
  }

  /// Returns the address after which patchelf may have appended segments to the published ELF file.
  /// Returns empty if the file uses no bundled libraries and so needed no patching.
  private OptionalLong findPatchelfRegionStart() {
    // auditwheel runs patchelf when it bundles libraries.
    return bundledLibraries.isEmpty()
        ? OptionalLong.empty()
        : addressMap.addressShifts.entrySet().stream()
            .mapToLong(blockShift -> blockShift.getKey().end() + blockShift.getValue())
            .max();
  }

  /// Runs a check and stores its failure instead of throwing, so that the remaining checks still
  /// run.
  private void runCheck(Runnable check) {
    try {
      check.run();
    } catch (ElfEquivalenceNotProvenException e) {
      // Keep only the failure whose cause is declared first in `Cause`.
      if (failure == null || e.reason.compareTo(failure.reason) < 0) {
        failure = e;
      }
    }
  }

  private boolean matchesPublishedFunction(RebuiltX86FunctionLayout function) {
    long shift = addressMap.addressShifts.getOrDefault(function.block(), -function.block().end());
    return function.matchesBytesAt(rebuiltImage, publishedImage, function.block().start() + shift)
        && findMismatchedReferences(function, shift).findAny().isEmpty();
  }

  private Stream<Reference> findMismatchedReferences(
      RebuiltX86FunctionLayout function, long shift) {
    return function.references().stream()
        .filter(reference ->
            !addressMap.addressesCorrespond(
                reference.operandAddress(),
                reference.target(),
                addressMap.readPublishedTarget(reference, shift)));
  }

  private void checkFunction(RebuiltX86FunctionLayout function, ElfCodeAndDataLocator locator) {
    Block block = function.block();
    long shift = addressMap.addressShifts.getOrDefault(block, -block.end());
    long publishedStart = block.start() + shift;
    if (addressMap.rewrittenFunctionSizes.containsKey(block)) {
      equalFunctionCount++;
      publishedImage.markAccounted(publishedStart, addressMap.publishedSize(block));
      return;
    }
    boolean hasSameBytes = function.matchesBytesAt(rebuiltImage, publishedImage, publishedStart);
    Set<Integer> mismatchedOperands = new HashSet<>();
    if (hasSameBytes) {
      // Ignore references to differing data sections. Those sections already fail the proof, so the
      // functions that use them need not be reported too.
      findMismatchedReferences(function, shift)
          .filter(reference ->
              !differingDataBlocks.contains(
                  addressMap.findTargetBlock(reference.operandAddress(), reference.target())))
          .forEach(reference -> mismatchedOperands.add(reference.operandAddress()));
    }
    if (!hasSameBytes || !mismatchedOperands.isEmpty()) {
      if (differingFunctions.size() < MAX_DISASSEMBLY_DIFFS) {
        long size =
            hasSameBytes
                ? block.size()
                : locator.publishedFunctionSizes.getOrDefault(publishedStart, block.size());
        differingFunctions.add(
            new ElfEquivalenceResult.FunctionDiff(
                block.name(),
                SideBySideDisassemblyFormatter.formatDiff(
                    addressMap, block, publishedStart, size, mismatchedOperands)));
      }
      throw new ElfEquivalenceNotProvenException(FUNCTIONS, block.name());
    }
    equalFunctionCount++;
    publishedImage.markAccounted(publishedStart, block.size());
  }

  private List<String> findPublishedOnlyFunctions(
      List<ElfSectionsAndSymbols.SymbolEntry> publishedSymbols) {
    Set<String> rebuiltNames = new HashSet<>();
    addressMap.rebuiltBlocks.sections.symbols().stream()
        .filter(ElfSectionsAndSymbols.SymbolEntry::isFunction)
        .forEach(symbol -> rebuiltNames.add(ElfCodeAndDataLocator.stripRustcHashes(symbol.name())));
    return publishedSymbols.stream()
        .filter(symbol -> !publishedImage.accountedBytes.get((int) symbol.start()))
        .map(ElfSectionsAndSymbols.SymbolEntry::name)
        .filter(name -> !rebuiltNames.contains(ElfCodeAndDataLocator.stripRustcHashes(name)))
        .distinct()
        .sorted()
        .limit(MAX_REPORTED_FUNCTION_NAMES)
        .toList();
  }
}
