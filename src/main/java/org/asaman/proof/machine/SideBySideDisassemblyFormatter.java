package org.asaman.proof.machine;

import com.github.difflib.DiffUtils;
import com.github.icedland.iced.x86.Instruction;
import com.github.icedland.iced.x86.dec.Decoder;
import com.github.icedland.iced.x86.fmt.fast.FastFormatter;
import com.github.icedland.iced.x86.fmt.fast.FastStringOutput;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import org.asaman.proof.machine.ElfEquivalenceResult.Row;
import org.asaman.proof.machine.ElfFunctionAndDataBlocks.Block;
import org.asaman.proof.machine.ElfRelocationTable.Relocation;
import org.asaman.proof.machine.RebuiltX86FunctionLayout.Reference;

/// Puts the instructions of two functions side by side. The proof does not depend on it.
final class SideBySideDisassemblyFormatter {
  private static final int MAX_ROWS = 40;
  private static final int WINDOW = 500;
  private static final int MAX_BYTES = 1 << 18;
  private static final int CONTEXT = 2;

  /// @param shape the bytes without an address
  private record Line(String text, String shape, int field) {}

  private SideBySideDisassemblyFormatter() {}

  /// @param wrong the fields of the rebuilt function whose references lead elsewhere
  static List<Row> rows(
      PublishedToRebuiltAddressMap pair, Block block, long start, long size, Set<Integer> wrong) {
    List<Line> theirs = lines(pair.published, start, size);
    List<Line> ours = lines(pair.rebuilt, block.start(), block.size());
    int first = 0;
    while (first < Math.min(theirs.size(), ours.size())
        && alike(theirs.get(first), ours.get(first), wrong)) {
      first++;
    }
    List<Row> rows = new ArrayList<>();
    if (theirs.size() == ours.size() && (first == ours.size() || !wrong.isEmpty())) {
      for (int i = 0; i < ours.size(); i++) {
        Line left = theirs.get(i);
        Line right = ours.get(i);
        rows.add(
            new Row(
                left.text,
                right.text,
                wrong.isEmpty()
                    ? !left.text.contains("start+") || left.text.equals(right.text)
                    : alike(left, right, wrong)));
      }
    } else {
      int from = Math.max(0, first - CONTEXT);
      align(
          theirs.stream().skip(from).limit(WINDOW).toList(),
          ours.stream().skip(from).limit(WINDOW).toList(),
          rows);
    }
    var shown = new BitSet();
    for (int i = 0; i < rows.size(); i++) {
      if (!rows.get(i).equal()) {
        shown.set(Math.max(0, i - CONTEXT), Math.min(rows.size(), i + CONTEXT + 1));
      }
    }
    return shown.stream().limit(MAX_ROWS).mapToObj(rows::get).toList();
  }

  private static boolean alike(Line theirs, Line ours, Set<Integer> wrong) {
    return theirs.shape.equals(ours.shape) && !wrong.contains(ours.field);
  }

  private static void align(List<Line> theirs, List<Line> ours, List<Row> rows) {
    var deltas =
        DiffUtils.diff(
                theirs.stream().map(Line::shape).toList(),
                ours.stream().map(Line::shape).toList(),
                true)
            .getDeltas();
    for (var delta : deltas) {
      var left = delta.getSource();
      var right = delta.getTarget();
      if (left.getPosition() + left.size() == WINDOW
          && right.getPosition() + right.size() == WINDOW
          && rows.size() > CONTEXT) {
        break;
      }
      boolean equal = left.getLines().equals(right.getLines());
      for (int i = 0; i < Math.max(left.size(), right.size()); i++) {
        rows.add(
            new Row(
                i < left.size() ? theirs.get(left.getPosition() + i).text : "",
                i < right.size() ? ours.get(right.getPosition() + i).text : "",
                equal));
      }
    }
  }

  private static List<Line> lines(ElfSharedLibrary library, long start, long size) {
    ElfMemoryImage image = library.image();
    List<Line> lines = new ArrayList<>();
    if (!image.has(start, size, ElfMemoryImage.EXECUTE)) {
      return lines;
    }
    Decoder decoder = RebuiltX86FunctionLayout.decoder(image, start, size);
    var formatter = new FastFormatter();
    var instruction = new Instruction();
    while (decoder.getIP() < start + Math.min(size, MAX_BYTES)) {
      decoder.decode(instruction);
      var output = new FastStringOutput();
      formatter.format(instruction, output);
      String text = output.toString();
      var shape = new StringBuilder(image.hex(instruction.getIP(), instruction.getLength()));
      if (ElfPaddingValidator.noOperation(image, instruction.getIP(), decoder.getIP()) > 0) {
        shape.setLength(0);
      }
      Reference reference = RebuiltX86FunctionLayout.reference(decoder, instruction);
      if (reference != null) {
        int at = 2 * (int) (reference.field() - instruction.getIP());
        shape.delete(at, at + 2 * reference.width());
        long target = reference.target();
        text =
            reference.branch() && target >= start && target < start + size
                ? text.substring(0, text.lastIndexOf(' ') + 1) + "start+" + (target - start)
                : text + meaning(library, target);
      }
      lines.add(new Line(text, shape.toString(), reference == null ? 0 : reference.field()));
    }
    return lines;
  }

  /// The import or the start of the string at an address.
  private static String meaning(ElfSharedLibrary library, long address) {
    Relocation slot = library.relocations().all.get(address);
    String symbol = slot == null ? library.plt().knownStub(address) : slot.symbol().name();
    if (symbol != null && !symbol.isEmpty()) {
      return " <" + symbol.substring(0, Math.min(80, symbol.length())) + ">";
    }
    ElfMemoryImage image = library.image();
    var text = new StringBuilder();
    for (long at = address;
        text.length() < 30
            && image.has(at, 1, ElfMemoryImage.READ)
            && !image.has(at, 1, ElfMemoryImage.EXECUTE);
        at++) {
      char c = (char) image.read(at, 1);
      if (c < ' ' || c > '~') {
        break;
      }
      text.append(c);
    }
    return text.length() < 2 ? "" : " \"" + text + "\"";
  }
}
