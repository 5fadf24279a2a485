package org.asaman.machinecode;

import com.github.icedland.iced.x86.Instruction;
import com.github.icedland.iced.x86.Mnemonic;
import com.github.icedland.iced.x86.dec.Decoder;
import com.github.icedland.iced.x86.dec.DecoderOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.asaman.machinecode.ElfUnwindTableReader.UnwindEntry;
import org.asaman.machinecode.RebuiltX86FunctionLayout.Reference;
import org.asaman.machinecode.function.X86EquivalenceNotProvenException;
import org.asaman.machinecode.function.X86Function;

/// A disassembled function of an x86-64 ELF file. Includes the function's rarely run code, which
/// GCC stores separately under a name such as `foo.cold`.
record DisassembledX86Function(
    long entryAddress,
    Map<Long, Instruction> instructions,
    Map<Long, List<Long>> jumpTables,
    Map<Long, Reference> references,
    NavigableMap<Long, DwarfCallFrameRules> unwindRulesByStart,
    Function<Reference, ExternalTarget> targetResolver)
    implements X86Function {
  static DisassembledX86Function decode(
      ElfMemoryImage image,
      Map<UnwindEntry, String> namesByUnwindEntry,
      Map<Long, List<Long>> jumpTables,
      Function<Reference, ExternalTarget> targetResolver) {
    Map<Long, Instruction> instructions = new HashMap<>();
    Map<Long, Reference> references = new HashMap<>();
    NavigableMap<Long, DwarfCallFrameRules> unwindRulesByStart = new TreeMap<>();
    namesByUnwindEntry.forEach((unwindEntry, name) -> {
      unwindRulesByStart.put(
          unwindEntry.start(), new DwarfCallFrameRules(image, unwindEntry, name));
      Decoder decoder =
          RebuiltX86FunctionLayout.createDecoder(image, unwindEntry.start(), unwindEntry.size());
      Decoder amdDecoder =
          RebuiltX86FunctionLayout.createDecoder(
              image, unwindEntry.start(), unwindEntry.size(), DecoderOptions.AMD);
      while (decoder.getIP() < unwindEntry.start() + unwindEntry.size()) {
        Instruction instruction = decoder.decode();
        // AMD and Intel processors interpret some prefixes differently, so reject an instruction
        // unless both decode it identically.
        if (instruction.isInvalid()
            || !instruction.equalsAllBits(amdDecoder.decode())
            || (instruction.getMnemonic() == Mnemonic.PAUSE && instruction.getLength() != 2)
            || (instruction.getMnemonic() == Mnemonic.NOP
                && ElfPaddingValidator.nopLengthAt(
                        image, instruction.getIP(), instruction.getNextIP())
                    == 0)) {
          throw new X86EquivalenceNotProvenException("an unknown instruction");
        }
        instructions.put(instruction.getIP(), instruction);
        Optional.ofNullable(RebuiltX86FunctionLayout.extractReference(decoder, instruction))
            .ifPresent(reference -> references.put(instruction.getIP(), reference));
      }
    });
    long entryAddress = namesByUnwindEntry.keySet().iterator().next().start();
    return new DisassembledX86Function(
        entryAddress, instructions, jumpTables, references, unwindRulesByStart, targetResolver);
  }

  @Override
  public ExternalTarget resolveTarget(long instructionAddress) {
    return targetResolver.apply(Objects.requireNonNull(references.get(instructionAddress)));
  }

  @Override
  public UnwindInfo unwindInfoAt(long address, boolean isCall) {
    return Objects.requireNonNull(unwindRulesByStart.floorEntry(address))
        .getValue()
        .unwindInfoAt(address, isCall);
  }
}
