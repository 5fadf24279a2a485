package org.asaman.machinecode;

import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.LINKING;
import static org.asaman.machinecode.ElfEquivalenceNotProvenException.require;

import java.util.Objects;
import org.asaman.machinecode.ElfFunctionsAndDataSections.Block;
import org.asaman.machinecode.RebuiltX86FunctionLayout.Reference;

/// Checks that functions have the same order, alignment and spacing in the published and the
/// rebuilt ELF file.
record ElfFunctionLayoutComparer(PublishedToRebuiltAddressMap addressMap) {
  private static final int WIDE_ALIGNMENT_BYTES = 32;

  void check() {
    ElfMemoryImage rebuiltImage = addressMap.rebuiltImage;
    boolean hasWideAlignment =
        addressMap.rebuiltBlocks.sections.headers().stream()
            .anyMatch(
                header -> header.isExecutable() && header.alignment() >= WIDE_ALIGNMENT_BYTES);
    long previousEnd = 0;
    long previousShift = 0;
    boolean wasPreviousResized = false;
    for (RebuiltX86FunctionLayout function : addressMap.functions) {
      Block block = function.block();
      long shift = addressMap.addressShifts.getOrDefault(block, -block.end());
      String location = "position of " + block.name();
      require(
          block.start() + shift >= previousEnd + previousShift
              && shift % block.alignment() == 0
              && addressMap.publishedImage.isMapped(
                  block.start() + shift, addressMap.publishedSize(block), ElfMemoryImage.EXECUTE),
          LINKING,
          location);
      boolean isRealigned =
          hasWideAlignment
              && block.start() % WIDE_ALIGNMENT_BYTES == 0
              && shift % WIDE_ALIGNMENT_BYTES == 0;
      // Adjacent functions must normally keep their distance, because assembly code can use that
      // distance as a constant.
      require(
          shift == previousShift
              || isRealigned
              || wasPreviousResized
              || !isOnlyPadding(rebuiltImage, previousEnd, block.start()),
          LINKING,
          location);
      if (!addressMap.rewrittenFunctionSizes.containsKey(block)) {
        checkNeighbours(function, shift, location);
      }
      wasPreviousResized = addressMap.publishedSize(block) != block.size();
      previousEnd = block.end();
      previousShift = shift + addressMap.publishedSize(block) - block.size();
    }
  }

  private void checkNeighbours(RebuiltX86FunctionLayout function, long shift, String location) {
    for (Reference reference : function.references()) {
      // A reference to a function in the same source file has no relocation, because the assembler
      // resolves it. Its offset may still change if a function was resized.
      boolean mayTargetMovedFunction =
          !addressMap.rewrittenFunctionSizes.isEmpty()
              && addressMap.rebuiltBlocks.functions.containsKey(reference.target());
      require(
          mayTargetMovedFunction
              || addressMap.rebuiltBlocks.linkTimeRelocations.containsKey(
                  (long) reference.operandAddress())
              || addressMap.readPublishedTarget(reference, shift) == reference.target() + shift,
          LINKING,
          location);
    }
    require(
        function.finalControlFlow() == RebuiltX86FunctionLayout.ControlFlow.STOPS
            || fallsThroughToSameCode(function, shift),
        LINKING,
        "end of " + function.block().name());
  }

  private static boolean isOnlyPadding(ElfMemoryImage image, long from, long to) {
    return image.isMapped(from, to - from, ElfMemoryImage.EXECUTE)
        && ElfPaddingValidator.skipPadding(image, from, to) == to;
  }

  /// Returns true if execution that runs past the end of `function` reaches the same code in the
  /// published and the rebuilt file.
  ///
  /// @param shift the function's published address minus its rebuilt address
  private boolean fallsThroughToSameCode(RebuiltX86FunctionLayout function, long shift) {
    ElfMemoryImage rebuiltImage = addressMap.rebuiltImage;
    ElfMemoryImage publishedImage = addressMap.publishedImage;
    long rebuiltNextAddress = ElfPaddingValidator.skipNops(rebuiltImage, function.block().end());
    long publishedNextAddress =
        ElfPaddingValidator.skipNops(publishedImage, function.block().end() + shift);
    if (addressMap.rebuiltBlocks.functions.containsKey(rebuiltNextAddress)) {
      Block nextFunction = addressMap.rebuiltBlocks.functions.get(rebuiltNextAddress);
      return (function.finalControlFlow() == RebuiltX86FunctionLayout.ControlFlow.CALLS
              && addressMap.rewrittenFunctionSizes.containsKey(nextFunction))
          ? Objects.equals(
              addressMap.addressShifts.get(nextFunction), publishedNextAddress - rebuiltNextAddress)
          : addressMap.addressesCorrespond(0, rebuiltNextAddress, publishedNextAddress);
    }
    // After a final `call`, any variant of the C runtime's startup code may follow. A compiler ends
    // a function with a call only if that call never returns.
    return isTrap(rebuiltImage, rebuiltNextAddress)
        ? isTrap(publishedImage, publishedNextAddress)
        : function.finalControlFlow() == RebuiltX86FunctionLayout.ControlFlow.CALLS;
  }

  private static boolean isTrap(ElfMemoryImage image, long address) {
    return image.isMapped(address, 1, ElfMemoryImage.EXECUTE)
        && image.readUnsigned(address, 1) == 0xcc;
  }
}
