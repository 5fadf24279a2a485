package org.asaman.proof.machine;

import static org.asaman.proof.machine.CodeComparison.Cause.LINKING;
import static org.asaman.proof.machine.NoProof.require;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.asaman.proof.machine.Image.Segment;
import org.asaman.proof.machine.Structure.Block;

/// Compares the program headers and the notes.
final class HeaderCheck {
  private static final int INTERPRETER = 3;
  private static final int BUILD_ID = 3;
  private static final int PROPERTIES = 5;

  private HeaderCheck() {}

  /// The part that needs no addresses of blocks.
  static void explain(Correspondence pair) {
    Image image = pair.published.image();
    Image rebuilt = pair.rebuilt.image();
    long table = image.raw(32, 8);
    long size = 56L * image.segments.size();
    require(table == 64 && image.offset(table, size) == table, LINKING, "moved program headers");
    image.explain(table, size);
    require(notes(image).equals(notes(rebuilt)), LINKING, "notes");
  }

  static void check(Correspondence pair) {
    Image image = pair.published.image();
    Image rebuilt = pair.rebuilt.image();
    for (int type : List.of(INTERPRETER, Image.TLS, Image.STACK, Image.RELRO, Image.EH_FRAME)) {
      require(
          (image.segment(type) == null) == (rebuilt.segment(type) == null), LINKING, name(type));
    }
    require(executable(image) == executable(rebuilt), LINKING, "executable segments");
    long align = pair.structure.data.values().stream().mapToLong(Block::align).max().orElse(1);
    for (Segment theirs : image.segments) {
      Segment ours = Objects.requireNonNullElse(rebuilt.segment(theirs.type()), theirs);
      boolean valid =
          switch (theirs.type()) {
            case Image.LOAD -> theirs.align() >= align;
            case Image.STACK ->
                theirs.flags() == ours.flags()
                    && theirs.size() == ours.size()
                    && theirs.start() == 0
                    && theirs.offset() == 0;
            case Image.TLS ->
                theirs.flags() == ours.flags()
                    && theirs.size() == ours.size()
                    && theirs.stored() == ours.stored()
                    && theirs.align() == ours.align()
                    && (theirs.start() - ours.start()) % Math.max(1, ours.align()) == 0
                    && (ours.stored() == 0
                        || (stored(image, theirs)
                            && pair.same(0, ours.start(), theirs.start())
                            && pair.same(
                                0,
                                ours.start() + ours.stored() - 1,
                                theirs.start() + ours.stored() - 1)));
            case Image.RELRO -> protectsStartOfSegment(image, theirs);
            case Image.DYNAMIC ->
                table(image, theirs, ours.flags())
                    && image.has(theirs.start(), theirs.size(), Image.WRITE);
            case Image.PHDR ->
                table(image, theirs, Image.READ)
                    && theirs.start() == 64
                    && theirs.size() == 56L * image.segments.size();
            // A build ID is free bytes. Only a linker that maps all headers as code may put it
            // there.
            case Image.NOTE ->
                table(image, theirs, Image.READ)
                    && (!image.has(theirs.start(), 1, Image.EXECUTE)
                        || rebuilt.has(0, 1, Image.EXECUTE));
            case Image.EH_FRAME -> table(image, theirs, Image.READ);
            case Image.PROPERTY ->
                table(image, theirs, Image.READ)
                    && image.segments.stream()
                        .anyMatch(note ->
                            note.type() == Image.NOTE
                                && note.start() == theirs.start()
                                && note.size() == theirs.size());
            default -> false;
          };
      require(valid, LINKING, name(theirs.type()));
    }
  }

  private static String name(int type) {
    return "program header 0x" + Integer.toHexString(type);
  }

  private static long executable(Image image) {
    return image.loads.stream().filter(load -> (load.flags() & Image.EXECUTE) != 0).count();
  }

  private static boolean stored(Image image, Segment segment) {
    return image.offset(segment.start(), segment.stored()) == segment.offset();
  }

  private static boolean table(Image image, Segment segment, int flags) {
    return segment.flags() == flags && segment.stored() == segment.size() && stored(image, segment);
  }

  private static boolean protectsStartOfSegment(Image image, Segment relro) {
    Segment load = image.load(relro.start(), 1);
    return relro.flags() == Image.READ
        && (load.flags() & Image.WRITE) != 0
        && load.start() == relro.start()
        && load.offset() == relro.offset()
        && relro.end() % Image.PAGE == 0
        && relro.end() <= Image.pageEnd(load.end())
        && (relro.stored() == relro.size() || relro.stored() == load.stored());
  }

  /// The notes, without one build ID and without the assembler's list of the features it used.
  private static List<String> notes(Image image) {
    List<String> notes = new ArrayList<>();
    Set<Long> seen = new HashSet<>();
    for (Segment segment : image.segments) {
      for (long at = segment.start(); segment.type() == Image.NOTE && at < segment.end(); ) {
        long size = image.read(at + 4, 4);
        long type = image.read(at + 8, 4);
        long length = 12 + ((image.read(at, 4) + 3) & -4) + ((size + 3) & -4);
        require(segment.holds(at, length), LINKING, "notes");
        image.explain(at, length);
        boolean gnu =
            image.read(at, 4) == 4
                && image.hex(at + 12, 4).equals("474e5500")
                && size <= 64
                && seen.add(type);
        if (gnu && type == PROPERTIES && size % 16 == 0) {
          for (long entry = at + 16; entry < at + length; entry += 16) {
            String property = image.hex(entry, 16);
            if (!property.matches("0[12]0001c004000000.{8}0{8}")) {
              notes.add(property);
            }
          }
        } else if (!(gnu && type == BUILD_ID && size <= 32 && size % 4 == 0)) {
          notes.add(image.hex(at, length));
        }
        at += length;
      }
    }
    return notes;
  }
}
