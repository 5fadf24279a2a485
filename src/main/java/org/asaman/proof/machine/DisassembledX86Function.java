package org.asaman.proof.machine;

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
import org.asaman.proof.function.X86Function;
import org.asaman.proof.function.X86FunctionProofFailedException;
import org.asaman.proof.machine.ElfUnwindTableReader.Frame;
import org.asaman.proof.machine.RebuiltX86FunctionLayout.Reference;

/// A function of either file, in all its parts, as the proof of functions reads it.
final class DisassembledX86Function implements X86Function {
  private final Map<Long, Instruction> instructions = new HashMap<>();
  private final Map<Long, Reference> references = new HashMap<>();
  private final NavigableMap<Long, DwarfCallFrameRules> rules = new TreeMap<>();
  private final long entry;
  private final Map<Long, List<Long>> tables;
  private final java.util.function.Function<Reference, Target> meaning;

  DisassembledX86Function(
      ElfMemoryImage image,
      Map<Frame, String> frames,
      Map<Long, List<Long>> tables,
      java.util.function.Function<Reference, Target> meaning) {
    this.entry = frames.keySet().iterator().next().start();
    this.tables = tables;
    this.meaning = meaning;
    frames.forEach((frame, name) -> {
      rules.put(frame.start(), new DwarfCallFrameRules(image, frame, name));
      Decoder decoder = RebuiltX86FunctionLayout.decoder(image, frame.start(), frame.size());
      Decoder amd =
          RebuiltX86FunctionLayout.decoder(image, frame.start(), frame.size(), DecoderOptions.AMD);
      while (decoder.getIP() < frame.start() + frame.size()) {
        Instruction instruction = decoder.decode();
        // AMD's processors read some prefixes otherwise than Intel's.
        if (instruction.isInvalid()
            || !instruction.equalsAllBits(amd.decode())
            || (instruction.getMnemonic() == Mnemonic.PAUSE && instruction.getLength() != 2)
            || (instruction.getMnemonic() == Mnemonic.NOP
                && ElfPaddingValidator.noOperation(
                        image, instruction.getIP(), instruction.getNextIP())
                    == 0)) {
          throw new X86FunctionProofFailedException("an unknown instruction");
        }
        instructions.put(instruction.getIP(), instruction);
        Optional.ofNullable(RebuiltX86FunctionLayout.reference(decoder, instruction))
            .ifPresent(reference -> references.put(instruction.getIP(), reference));
      }
    });
  }

  @Override
  public long entry() {
    return entry;
  }

  @Override
  public Map<Long, Instruction> instructions() {
    return instructions;
  }

  @Override
  public Target target(long instruction) {
    return meaning.apply(Objects.requireNonNull(references.get(instruction)));
  }

  @Override
  public Map<Long, List<Long>> tables() {
    return tables;
  }

  @Override
  public Unwinding unwinding(long address, boolean isCall) {
    return Objects.requireNonNull(rules.floorEntry(address)).getValue().at(address, isCall);
  }
}
