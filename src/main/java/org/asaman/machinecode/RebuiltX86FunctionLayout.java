package org.asaman.machinecode;

import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.UNSUPPORTED;
import static org.asaman.machinecode.ElfEquivalenceNotProvenException.require;

import com.github.icedland.iced.x86.FlowControl;
import com.github.icedland.iced.x86.Instruction;
import com.github.icedland.iced.x86.Mnemonic;
import com.github.icedland.iced.x86.OpKind;
import com.github.icedland.iced.x86.dec.ByteArrayCodeReader;
import com.github.icedland.iced.x86.dec.Decoder;
import com.github.icedland.iced.x86.dec.DecoderOptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.asaman.machinecode.ElfFunctionsAndDataSections.Block;
import org.jspecify.annotations.Nullable;

/// A function of the rebuilt ELF file, with the positions of the bytes that may differ in the
/// published file: address operands and NOP padding.
///
/// @param references the address operands that point outside the function or that the linker filled
///   in
/// @param finalControlFlow tells whether execution can continue past the last instruction
record RebuiltX86FunctionLayout(
    Block block,
    List<RebuiltX86FunctionLayout.Reference> references,
    List<RebuiltX86FunctionLayout.NopRun> nopRuns,
    RebuiltX86FunctionLayout.ControlFlow finalControlFlow) {
  enum ControlFlow {
    STOPS,
    CALLS,
    RUNS_ON;

    static ControlFlow of(Instruction instruction) {
      return switch (instruction.getFlowControl()) {
        case FlowControl.RETURN,
            FlowControl.UNCONDITIONAL_BRANCH,
            FlowControl.INDIRECT_BRANCH,
            FlowControl.EXCEPTION ->
            STOPS;
        default ->
            switch (instruction.getMnemonic()) {
              case Mnemonic.INT3 -> STOPS;
              case Mnemonic.CALL -> CALLS;
              default -> RUNS_ON;
            };
      };
    }
  }

  /// An instruction operand, stored at `operandAddress`, that refers to the address `target` by a
  /// relative offset.
  record Reference(int operandAddress, int widthBytes, long target, boolean isBranch) {
    int end() {
      return operandAddress + widthBytes;
    }
  }

  /// The address range of consecutive NOP instructions that pad a function. Assemblers order long
  /// and short NOPs differently, so comparisons ignore their order.
  record NopRun(long start, long end) {
    boolean matchesIgnoringOrder(
        ElfMemoryImage rebuiltImage, ElfMemoryImage publishedImage, long shift) {
      List<String> rebuiltNops = readSortedNops(rebuiltImage, 0);
      return !rebuiltNops.isEmpty() && rebuiltNops.equals(readSortedNops(publishedImage, shift));
    }

    private List<String> readSortedNops(ElfMemoryImage image, long shift) {
      List<String> instructions = new ArrayList<>();
      for (long address = start + shift; address < end + shift; ) {
        int nopLength = ElfPaddingValidator.nopLengthAt(image, address, end + shift);
        if (nopLength == 0) {
          return List.of();
        }
        instructions.add(image.readHex(address, nopLength));
        address += nopLength;
      }
      return instructions.stream().sorted().toList();
    }
  }

  static Decoder createDecoder(ElfMemoryImage image, long start, long size) {
    return createDecoder(image, start, size, DecoderOptions.NONE);
  }

  static Decoder createDecoder(ElfMemoryImage image, long start, long size, int options) {
    return new Decoder(
        64,
        new ByteArrayCodeReader(image.fileBytes, image.toFileOffset(start, size), (int) size),
        start,
        options);
  }

  static List<Instruction> decodeInstructions(ElfMemoryImage image, long start, long size) {
    Decoder decoder = createDecoder(image, start, size);
    List<Instruction> instructions = new ArrayList<>();
    while (decoder.getIP() < start + size) {
      instructions.add(decoder.decode());
    }
    return instructions;
  }

  static RebuiltX86FunctionLayout decode(
      ElfMemoryImage image, ElfFunctionsAndDataSections blocks, Block block) {
    Decoder decoder = createDecoder(image, block.start(), block.size());
    var instruction = new Instruction();
    List<Reference> references = new ArrayList<>();
    var nopBytes = new BitSet();
    var internalTargets = new BitSet();
    int relocationCount = 0;
    ControlFlow finalControlFlow = ControlFlow.RUNS_ON;
    while (decoder.getIP() < block.end()) {
      decoder.decode(instruction);
      if (instruction.isInvalid()) {
        throw new ElfEquivalenceNotProvenException(
            UNSUPPORTED, "data among the instructions of " + block.name());
      }
      Reference reference = extractReference(decoder, instruction);
      if (reference != null) {
        boolean hasRelocation =
            blocks.linkTimeRelocations.containsKey((long) reference.operandAddress);
        relocationCount += hasRelocation ? 1 : 0;
        if (hasRelocation || reference.target < block.start() || reference.target >= block.end()) {
          references.add(reference);
        } else {
          internalTargets.set((int) (reference.target - block.start()));
        }
      }
      if (instruction.getMnemonic() != Mnemonic.NOP) {
        finalControlFlow = ControlFlow.of(instruction);
      } else if (ElfPaddingValidator.nopLengthAt(image, instruction.getIP(), decoder.getIP()) > 0) {
        nopBytes.set(
            (int) (instruction.getIP() - block.start()), (int) (decoder.getIP() - block.start()));
      }
    }
    require(
        relocationCount == blocks.linkTimeRelocations.subMap(block.start(), block.end()).size(),
        UNSUPPORTED,
        "an address in " + block.name());
    return new RebuiltX86FunctionLayout(
        block, references, findNopRuns(block, nopBytes, internalTargets), finalControlFlow);
  }

  private static List<NopRun> findNopRuns(Block block, BitSet nopBytes, BitSet internalTargets) {
    List<NopRun> nopRuns = new ArrayList<>();
    // Split a run at each jump target, so that the function never jumps into the middle of a run.
    for (int from = nopBytes.nextSetBit(0); from >= 0; ) {
      int to = from + 1;
      while (nopBytes.get(to) && !internalTargets.get(to)) {
        to++;
      }
      nopRuns.add(new NopRun(block.start() + from, block.start() + to));
      from = nopBytes.nextSetBit(to);
    }
    return nopRuns;
  }

  static @Nullable Reference extractReference(Decoder decoder, Instruction instruction) {
    int start = (int) instruction.getIP();
    if (instruction.isIPRelativeMemoryOperand()) {
      return new Reference(
          start + decoder.getConstantOffsets(instruction).displacementOffset,
          4,
          instruction.ipRelativeMemoryAddress(),
          false);
    }
    if (instruction.getOp0Kind() == OpKind.NEAR_BRANCH64) {
      var offsets = decoder.getConstantOffsets(instruction);
      return new Reference(
          start + offsets.immediateOffset,
          offsets.immediateSize,
          instruction.getNearBranchTarget(),
          true);
    }
    return null;
  }

  /// Returns true if the published file contains this function at `address`. Only address operands
  /// and the arrangement of NOP padding may differ.
  boolean matchesBytesAt(ElfMemoryImage rebuiltImage, ElfMemoryImage publishedImage, long address) {
    if (!publishedImage.isMapped(address, block.size(), ElfMemoryImage.EXECUTE)) {
      return false;
    }
    int rebuiltOffset = rebuiltImage.toFileOffset(block.start(), block.size());
    int publishedOffset = publishedImage.toFileOffset(address, block.size());
    int size = (int) block.size();
    int referenceIndex = 0;
    int nopRunIndex = 0;
    for (int from = 0; ; ) {
      int matchingLength =
          Arrays.mismatch(
              rebuiltImage.fileBytes,
              rebuiltOffset + from,
              rebuiltOffset + size,
              publishedImage.fileBytes,
              publishedOffset + from,
              publishedOffset + size);
      if (matchingLength < 0) {
        return true;
      }
      long mismatchAddress = block.start() + from + matchingLength;
      while (referenceIndex < references.size()
          && references.get(referenceIndex).end() <= mismatchAddress) {
        referenceIndex++;
      }
      while (nopRunIndex < nopRuns.size() && nopRuns.get(nopRunIndex).end <= mismatchAddress) {
        nopRunIndex++;
      }
      if (referenceIndex < references.size()
          && references.get(referenceIndex).operandAddress <= mismatchAddress) {
        from = (int) (references.get(referenceIndex).end() - block.start());
      } else if (nopRunIndex < nopRuns.size()
          && nopRuns.get(nopRunIndex).start <= mismatchAddress
          && nopRuns
              .get(nopRunIndex)
              .matchesIgnoringOrder(rebuiltImage, publishedImage, address - block.start())) {
        from = (int) (nopRuns.get(nopRunIndex).end - block.start());
      } else {
        return false;
      }
    }
  }
}
