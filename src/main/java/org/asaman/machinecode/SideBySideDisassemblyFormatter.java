package org.asaman.machinecode;

import com.github.difflib.DiffUtils;
import com.github.icedland.iced.x86.Instruction;
import com.github.icedland.iced.x86.dec.Decoder;
import com.github.icedland.iced.x86.fmt.fast.FastFormatter;
import com.github.icedland.iced.x86.fmt.fast.FastStringOutput;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import org.asaman.gate.facts.ElfEquivalenceResult.DisassemblyRow;
import org.asaman.machinecode.ElfFunctionsAndDataSections.Block;
import org.asaman.machinecode.ElfRelocationTable.Relocation;
import org.asaman.machinecode.RebuiltX86FunctionLayout.Reference;

/// Formats a side-by-side disassembly of a published and a rebuilt function. The output is only for
/// reports and does not affect the verification result.
final class SideBySideDisassemblyFormatter {
  private static final int MAX_ROWS = 40;
  private static final int MAX_DIFFED_INSTRUCTIONS = 500;
  private static final int MAX_DISASSEMBLED_BYTES = 1 << 18;
  private static final int CONTEXT_ROWS = 2;

  /// One disassembled instruction.
  ///
  /// @param comparisonKey the instruction's bytes in hex. Omits a relative operand, such as a jump
  ///   distance, which changes when code moves.
  /// @param relativeOperandAddress the address of the relative operand, or 0 if the instruction has
  ///   none
  private record InstructionLine(String text, String comparisonKey, int relativeOperandAddress) {}

  private SideBySideDisassemblyFormatter() {}

  /// Returns the rows of disassembly around the differences between a rebuilt function and its
  /// published version.
  ///
  /// @param mismatchedOperands the addresses of the rebuilt operands that refer to a different
  ///   target in the published file
  static List<DisassemblyRow> formatDiff(
      PublishedToRebuiltAddressMap addressMap,
      Block rebuiltFunction,
      long publishedStart,
      long publishedSize,
      Set<Integer> mismatchedOperands) {
    List<InstructionLine> publishedLines =
        disassemble(addressMap.publishedLibrary, publishedStart, publishedSize);
    List<InstructionLine> rebuiltLines =
        disassemble(addressMap.rebuiltLibrary, rebuiltFunction.start(), rebuiltFunction.size());
    int firstDifference = 0;
    while (firstDifference < Math.min(publishedLines.size(), rebuiltLines.size())
        && linesMatch(
            publishedLines.get(firstDifference),
            rebuiltLines.get(firstDifference),
            mismatchedOperands)) {
      firstDifference++;
    }
    List<DisassemblyRow> rows = new ArrayList<>();
    if (publishedLines.size() == rebuiltLines.size()
        && (firstDifference == rebuiltLines.size() || !mismatchedOperands.isEmpty())) {
      for (int i = 0; i < rebuiltLines.size(); i++) {
        InstructionLine publishedLine = publishedLines.get(i);
        InstructionLine rebuiltLine = rebuiltLines.get(i);
        rows.add(
            new DisassemblyRow(
                publishedLine.text,
                rebuiltLine.text,
                mismatchedOperands.isEmpty()
                    ? !publishedLine.text.contains("start+")
                        || publishedLine.text.equals(rebuiltLine.text)
                    : linesMatch(publishedLine, rebuiltLine, mismatchedOperands)));
      }
    } else {
      int windowStart = Math.max(0, firstDifference - CONTEXT_ROWS);
      appendAlignedRows(
          publishedLines.stream().skip(windowStart).limit(MAX_DIFFED_INSTRUCTIONS).toList(),
          rebuiltLines.stream().skip(windowStart).limit(MAX_DIFFED_INSTRUCTIONS).toList(),
          rows);
    }
    var visibleRows = new BitSet();
    for (int i = 0; i < rows.size(); i++) {
      if (!rows.get(i).equal()) {
        visibleRows.set(Math.max(0, i - CONTEXT_ROWS), Math.min(rows.size(), i + CONTEXT_ROWS + 1));
      }
    }
    return visibleRows.stream().limit(MAX_ROWS).mapToObj(rows::get).toList();
  }

  private static boolean linesMatch(
      InstructionLine publishedLine, InstructionLine rebuiltLine, Set<Integer> mismatchedOperands) {
    return publishedLine.comparisonKey.equals(rebuiltLine.comparisonKey)
        && !mismatchedOperands.contains(rebuiltLine.relativeOperandAddress);
  }

  private static void appendAlignedRows(
      List<InstructionLine> publishedLines,
      List<InstructionLine> rebuiltLines,
      List<DisassemblyRow> rows) {
    var deltas =
        DiffUtils.diff(
                publishedLines.stream().map(InstructionLine::comparisonKey).toList(),
                rebuiltLines.stream().map(InstructionLine::comparisonKey).toList(),
                true)
            .getDeltas();
    for (var delta : deltas) {
      var publishedChunk = delta.getSource();
      var rebuiltChunk = delta.getTarget();
      if (publishedChunk.getPosition() + publishedChunk.size() == MAX_DIFFED_INSTRUCTIONS
          && rebuiltChunk.getPosition() + rebuiltChunk.size() == MAX_DIFFED_INSTRUCTIONS
          && rows.size() > CONTEXT_ROWS) {
        break;
      }
      boolean isEqual = publishedChunk.getLines().equals(rebuiltChunk.getLines());
      for (int i = 0; i < Math.max(publishedChunk.size(), rebuiltChunk.size()); i++) {
        rows.add(
            new DisassemblyRow(
                i < publishedChunk.size()
                    ? publishedLines.get(publishedChunk.getPosition() + i).text
                    : "",
                i < rebuiltChunk.size()
                    ? rebuiltLines.get(rebuiltChunk.getPosition() + i).text
                    : "",
                isEqual));
      }
    }
  }

  private static List<InstructionLine> disassemble(
      ElfSharedLibrary library, long start, long size) {
    ElfMemoryImage image = library.image();
    List<InstructionLine> lines = new ArrayList<>();
    if (!image.isMapped(start, size, ElfMemoryImage.EXECUTE)) {
      return lines;
    }
    Decoder decoder = RebuiltX86FunctionLayout.createDecoder(image, start, size);
    var formatter = new FastFormatter();
    var instruction = new Instruction();
    while (decoder.getIP() < start + Math.min(size, MAX_DISASSEMBLED_BYTES)) {
      decoder.decode(instruction);
      var output = new FastStringOutput();
      formatter.format(instruction, output);
      String text = output.toString();
      var comparisonKey =
          new StringBuilder(image.readHex(instruction.getIP(), instruction.getLength()));
      if (ElfPaddingValidator.nopLengthAt(image, instruction.getIP(), decoder.getIP()) > 0) {
        comparisonKey.setLength(0);
      }
      Reference reference = RebuiltX86FunctionLayout.extractReference(decoder, instruction);
      if (reference != null) {
        int hexOffset = 2 * (int) (reference.operandAddress() - instruction.getIP());
        comparisonKey.delete(hexOffset, hexOffset + 2 * reference.widthBytes());
        long target = reference.target();
        text =
            reference.isBranch() && target >= start && target < start + size
                ? text.substring(0, text.lastIndexOf(' ') + 1) + "start+" + (target - start)
                : text + describeTarget(library, target);
      }
      lines.add(
          new InstructionLine(
              text, comparisonKey.toString(), reference == null ? 0 : reference.operandAddress()));
    }
    return lines;
  }

  /// Returns an annotation for an address in the disassembly: the imported symbol's name, or the
  /// start of the string stored there. Returns an empty string for any other address.
  private static String describeTarget(ElfSharedLibrary library, long address) {
    Relocation relocation = library.relocations().entriesByAddress.get(address);
    String symbol =
        relocation == null
            ? library.plt().findCachedStubSymbol(address)
            : relocation.symbol().name();
    if (symbol != null && !symbol.isEmpty()) {
      return " <" + symbol.substring(0, Math.min(80, symbol.length())) + ">";
    }
    ElfMemoryImage image = library.image();
    var text = new StringBuilder();
    for (long position = address;
        text.length() < 30
            && image.isMapped(position, 1, ElfMemoryImage.READ)
            && !image.isMapped(position, 1, ElfMemoryImage.EXECUTE);
        position++) {
      char c = (char) image.readUnsigned(position, 1);
      if (c < ' ' || c > '~') {
        break;
      }
      text.append(c);
    }
    return text.length() < 2 ? "" : " \"" + text + "\"";
  }
}
