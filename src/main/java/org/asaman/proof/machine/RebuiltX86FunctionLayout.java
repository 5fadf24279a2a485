package org.asaman.proof.machine;

import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.UNSUPPORTED;
import static org.asaman.proof.machine.ElfProofFailedException.require;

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
import org.asaman.proof.machine.ElfFunctionAndDataBlocks.Block;
import org.jspecify.annotations.Nullable;

/// A decoded function of the rebuilt file.
///
/// @param references the operands that lead out of the function
/// @param end whether the last instruction continues with what follows the function
record RebuiltX86FunctionLayout(
    Block block,
    List<RebuiltX86FunctionLayout.Reference> references,
    List<RebuiltX86FunctionLayout.Filler> fillers,
    RebuiltX86FunctionLayout.End end) {
  enum End {
    STOPS,
    CALLS,
    RUNS_ON;

    static End of(Instruction last) {
      return switch (last.getFlowControl()) {
        case FlowControl.RETURN,
            FlowControl.UNCONDITIONAL_BRANCH,
            FlowControl.INDIRECT_BRANCH,
            FlowControl.EXCEPTION ->
            STOPS;
        default ->
            switch (last.getMnemonic()) {
              case Mnemonic.INT3 -> STOPS;
              case Mnemonic.CALL -> CALLS;
              default -> RUNS_ON;
            };
      };
    }
  }

  /// An operand at the address `field` that holds the distance to `target`.
  record Reference(int field, int width, long target, boolean branch) {
    int end() {
      return field + width;
    }
  }

  /// No-operations in a row, with no jump into their middle. Assemblers differ in their order.
  record Filler(long start, long end) {
    boolean reordered(ElfMemoryImage rebuilt, ElfMemoryImage published, long shift) {
      List<String> ours = sorted(rebuilt, 0);
      return !ours.isEmpty() && ours.equals(sorted(published, shift));
    }

    private List<String> sorted(ElfMemoryImage image, long shift) {
      List<String> instructions = new ArrayList<>();
      for (long at = start + shift; at < end + shift; ) {
        int step = ElfPaddingValidator.noOperation(image, at, end + shift);
        if (step == 0) {
          return List.of();
        }
        instructions.add(image.hex(at, step));
        at += step;
      }
      return instructions.stream().sorted().toList();
    }
  }

  static Decoder decoder(ElfMemoryImage image, long start, long size) {
    return decoder(image, start, size, DecoderOptions.NONE);
  }

  static Decoder decoder(ElfMemoryImage image, long start, long size, int options) {
    return new Decoder(
        64,
        new ByteArrayCodeReader(image.file, image.offset(start, size), (int) size),
        start,
        options);
  }

  static List<Instruction> instructions(ElfMemoryImage image, long start, long size) {
    Decoder decoder = decoder(image, start, size);
    List<Instruction> all = new ArrayList<>();
    while (decoder.getIP() < start + size) {
      all.add(decoder.decode());
    }
    return all;
  }

  static RebuiltX86FunctionLayout decode(
      ElfMemoryImage image, ElfFunctionAndDataBlocks structure, Block block) {
    Decoder decoder = decoder(image, block.start(), block.size());
    var instruction = new Instruction();
    List<Reference> references = new ArrayList<>();
    var idle = new BitSet();
    var targets = new BitSet();
    int linked = 0;
    End end = End.RUNS_ON;
    while (decoder.getIP() < block.end()) {
      decoder.decode(instruction);
      if (instruction.isInvalid()) {
        throw new ElfProofFailedException(
            UNSUPPORTED, "data among the instructions of " + block.name());
      }
      Reference reference = reference(decoder, instruction);
      if (reference != null) {
        boolean hasLink = structure.links.containsKey((long) reference.field);
        linked += hasLink ? 1 : 0;
        if (hasLink || reference.target < block.start() || reference.target >= block.end()) {
          references.add(reference);
        } else {
          targets.set((int) (reference.target - block.start()));
        }
      }
      if (instruction.getMnemonic() != Mnemonic.NOP) {
        end = End.of(instruction);
      } else if (ElfPaddingValidator.noOperation(image, instruction.getIP(), decoder.getIP()) > 0) {
        idle.set(
            (int) (instruction.getIP() - block.start()), (int) (decoder.getIP() - block.start()));
      }
    }
    require(
        linked == structure.links.subMap(block.start(), block.end()).size(),
        UNSUPPORTED,
        "an address in " + block.name());
    return new RebuiltX86FunctionLayout(block, references, fillers(block, idle, targets), end);
  }

  private static List<Filler> fillers(Block block, BitSet idle, BitSet targets) {
    List<Filler> fillers = new ArrayList<>();
    for (int from = idle.nextSetBit(0); from >= 0; ) {
      int to = from + 1;
      while (idle.get(to) && !targets.get(to)) {
        to++;
      }
      fillers.add(new Filler(block.start() + from, block.start() + to));
      from = idle.nextSetBit(to);
    }
    return fillers;
  }

  static @Nullable Reference reference(Decoder decoder, Instruction instruction) {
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

  /// Whether the published file has the same bytes at this address, apart from the references.
  boolean fits(ElfMemoryImage rebuilt, ElfMemoryImage published, long address) {
    if (!published.has(address, block.size(), ElfMemoryImage.EXECUTE)) {
      return false;
    }
    int ours = rebuilt.offset(block.start(), block.size());
    int theirs = published.offset(address, block.size());
    int size = (int) block.size();
    int reference = 0;
    int filler = 0;
    for (int from = 0; ; ) {
      int same =
          Arrays.mismatch(
              rebuilt.file, ours + from, ours + size, published.file, theirs + from, theirs + size);
      if (same < 0) {
        return true;
      }
      long at = block.start() + from + same;
      while (reference < references.size() && references.get(reference).end() <= at) {
        reference++;
      }
      while (filler < fillers.size() && fillers.get(filler).end <= at) {
        filler++;
      }
      if (reference < references.size() && references.get(reference).field <= at) {
        from = (int) (references.get(reference).end() - block.start());
      } else if (filler < fillers.size()
          && fillers.get(filler).start <= at
          && fillers.get(filler).reordered(rebuilt, published, address - block.start())) {
        from = (int) (fillers.get(filler).end - block.start());
      } else {
        return false;
      }
    }
  }
}
