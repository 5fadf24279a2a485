package org.asaman.proof.machine;

import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.LINKING;
import static org.asaman.proof.machine.ElfProofFailedException.require;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.asaman.proof.machine.ElfFunctionAndDataBlocks.Block;
import org.asaman.proof.machine.ElfMemoryImage.Segment;

/// Compares the program headers and the notes.
final class ElfProgramHeaderComparer {
  private static final int INTERPRETER = 3;
  private static final int BUILD_ID = 3;
  private static final int PROPERTIES = 5;

  private ElfProgramHeaderComparer() {}

  /// The part that needs no addresses of blocks.
  static void explain(PublishedToRebuiltAddressMap pair) {
    ElfMemoryImage image = pair.published.image();
    ElfMemoryImage rebuilt = pair.rebuilt.image();
    long table = image.raw(32, 8);
    long size = 56L * image.segments.size();
    require(table == 64 && image.offset(table, size) == table, LINKING, "moved program headers");
    image.explain(table, size);
    require(notes(image).equals(notes(rebuilt)), LINKING, "notes");
  }

  static void check(PublishedToRebuiltAddressMap pair) {
    ElfMemoryImage image = pair.published.image();
    ElfMemoryImage rebuilt = pair.rebuilt.image();
    for (int type :
        List.of(
            INTERPRETER,
            ElfMemoryImage.TLS,
            ElfMemoryImage.STACK,
            ElfMemoryImage.RELRO,
            ElfMemoryImage.EH_FRAME)) {
      require(
          (image.segment(type) == null) == (rebuilt.segment(type) == null), LINKING, name(type));
    }
    require(executable(image) == executable(rebuilt), LINKING, "executable segments");
    long align = pair.structure.data.values().stream().mapToLong(Block::align).max().orElse(1);
    for (Segment theirs : image.segments) {
      Segment ours = Objects.requireNonNullElse(rebuilt.segment(theirs.type()), theirs);
      boolean valid =
          switch (theirs.type()) {
            case ElfMemoryImage.LOAD -> theirs.align() >= align;
            case ElfMemoryImage.STACK ->
                theirs.flags() == ours.flags()
                    && theirs.size() == ours.size()
                    && theirs.start() == 0
                    && theirs.offset() == 0;
            case ElfMemoryImage.TLS ->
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
            case ElfMemoryImage.RELRO -> protectsStartOfSegment(image, theirs);
            case ElfMemoryImage.DYNAMIC ->
                table(image, theirs, ours.flags())
                    && image.has(theirs.start(), theirs.size(), ElfMemoryImage.WRITE);
            case ElfMemoryImage.PHDR ->
                table(image, theirs, ElfMemoryImage.READ)
                    && theirs.start() == 64
                    && theirs.size() == 56L * image.segments.size();
            // A build ID is free bytes. Only a linker that maps all headers as code may put it
            // there.
            case ElfMemoryImage.NOTE ->
                table(image, theirs, ElfMemoryImage.READ)
                    && (!image.has(theirs.start(), 1, ElfMemoryImage.EXECUTE)
                        || rebuilt.has(0, 1, ElfMemoryImage.EXECUTE));
            case ElfMemoryImage.EH_FRAME -> table(image, theirs, ElfMemoryImage.READ);
            case ElfMemoryImage.PROPERTY ->
                table(image, theirs, ElfMemoryImage.READ)
                    && image.segments.stream()
                        .anyMatch(note ->
                            note.type() == ElfMemoryImage.NOTE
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

  private static long executable(ElfMemoryImage image) {
    return image.loads.stream()
        .filter(load -> (load.flags() & ElfMemoryImage.EXECUTE) != 0)
        .count();
  }

  private static boolean stored(ElfMemoryImage image, Segment segment) {
    return image.offset(segment.start(), segment.stored()) == segment.offset();
  }

  private static boolean table(ElfMemoryImage image, Segment segment, int flags) {
    return segment.flags() == flags && segment.stored() == segment.size() && stored(image, segment);
  }

  private static boolean protectsStartOfSegment(ElfMemoryImage image, Segment relro) {
    Segment load = image.load(relro.start(), 1);
    return relro.flags() == ElfMemoryImage.READ
        && (load.flags() & ElfMemoryImage.WRITE) != 0
        && load.start() == relro.start()
        && load.offset() == relro.offset()
        && relro.end() % ElfMemoryImage.PAGE == 0
        && relro.end() <= ElfMemoryImage.pageEnd(load.end())
        && (relro.stored() == relro.size() || relro.stored() == load.stored());
  }

  /// The notes, without one build ID and without the assembler's list of the features it used.
  private static List<String> notes(ElfMemoryImage image) {
    List<String> notes = new ArrayList<>();
    Set<Long> seen = new HashSet<>();
    for (Segment segment : image.segments) {
      for (long at = segment.start();
          segment.type() == ElfMemoryImage.NOTE && at < segment.end(); ) {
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
