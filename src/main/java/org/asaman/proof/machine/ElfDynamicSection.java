package org.asaman.proof.machine;

import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.MALFORMED;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.UNEXPLAINED_BYTES;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.UNSUPPORTED;
import static org.asaman.proof.machine.ElfProofFailedException.require;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.asaman.proof.machine.ElfMemoryImage.Segment;

/// The dynamic section and its strings.
final class ElfDynamicSection {
  /// The entries that the proof understands.
  enum Tag {
    NEEDED(1),
    PLTRELSZ(2),
    PLTGOT(3),
    HASH(4),
    STRTAB(5),
    SYMTAB(6),
    RELA(7),
    RELASZ(8),
    RELAENT(9),
    STRSZ(10),
    SYMENT(11),
    INIT(12),
    FINI(13),
    SONAME(14),
    RPATH(15),
    SYMBOLIC(16),
    PLTREL(20),
    JMPREL(23),
    BIND_NOW(24),
    INIT_ARRAY(25),
    FINI_ARRAY(26),
    INIT_ARRAYSZ(27),
    FINI_ARRAYSZ(28),
    RUNPATH(29),
    FLAGS(30),
    GNU_HASH(0x6ffffef5),
    VERSYM(0x6ffffff0),
    RELACOUNT(0x6ffffff9),
    FLAGS_1(0x6ffffffb),
    VERNEED(0x6ffffffe),
    VERNEEDNUM(0x6fffffff);

    private final long number;

    Tag(long number) {
      this.number = number;
    }
  }

  final List<String> needed;
  private final ElfMemoryImage image;
  private final Map<Tag, Long> values = new HashMap<>();
  private final BitSet usedText = new BitSet();

  ElfDynamicSection(ElfMemoryImage image) {
    this.image = image;
    Segment segment = image.segment(ElfMemoryImage.DYNAMIC);
    if (segment == null) {
      throw new ElfProofFailedException(UNSUPPORTED, "no dynamic section");
    }
    List<Long> libraries = new ArrayList<>();
    long at = segment.start();
    for (; image.read(at, 8) != 0; at += 16) {
      long number = image.read(at, 8);
      Tag tag =
          Arrays.stream(Tag.values())
              .filter(known -> known.number == number)
              .findAny()
              .orElseThrow(() ->
                  new ElfProofFailedException(
                      UNSUPPORTED, "dynamic entry 0x" + Long.toHexString(number)));
      if (tag == Tag.NEEDED) {
        libraries.add(image.read(at + 8, 8));
      } else {
        require(values.put(tag, image.read(at + 8, 8)) == null, MALFORMED, "DT_" + tag);
      }
    }
    require(
        segment.holds(at, 16) && image.read(at + 8, 8) == 0 && libraries.size() < 1000,
        MALFORMED,
        "DT_NULL");
    image.explain(segment.start(), at + 16 - segment.start());
    image.explain(get(Tag.STRTAB), get(Tag.STRSZ));
    needed = libraries.stream().map(this::text).toList();
    together(Tag.RELA, Tag.RELASZ, Tag.RELAENT);
    together(Tag.JMPREL, Tag.PLTREL, Tag.PLTRELSZ);
    together(Tag.VERSYM, Tag.VERNEED, Tag.VERNEEDNUM);
    together(Tag.INIT_ARRAY, Tag.INIT_ARRAYSZ);
    together(Tag.FINI_ARRAY, Tag.FINI_ARRAYSZ);
    require(
        get(Tag.SYMENT) == 24
            && values.getOrDefault(Tag.RELAENT, 24L) == 24
            && values.getOrDefault(Tag.PLTREL, 7L) == 7
            && get(Tag.BIND_NOW) == 0
            && get(Tag.SYMBOLIC) == 0,
        MALFORMED,
        "dynamic section");
  }

  private void together(Tag first, Tag... others) {
    for (Tag other : others) {
      require(has(first) == has(other), MALFORMED, "DT_" + other);
    }
  }

  boolean has(Tag tag) {
    return values.containsKey(tag);
  }

  long get(Tag tag) {
    return values.getOrDefault(tag, 0L);
  }

  String text(Tag tag) {
    return has(tag) ? text(get(tag)) : "";
  }

  String text(long index) {
    long size = get(Tag.STRSZ);
    image.require(index >= 0 && index < size, MALFORMED, "DT_STRTAB");
    String text = image.rawText(image.offset(get(Tag.STRTAB), size) + index);
    image.require(index + text.length() < size, MALFORMED, "DT_STRTAB");
    usedText.set((int) index, (int) index + text.length() + 1);
    return text;
  }

  /// @param spare how many bytes may be left over, where they cannot run
  void checkTextUsed(int spare) {
    long unused = get(Tag.STRSZ) - usedText.cardinality();
    require(
        unused <= (image.has(get(Tag.STRTAB), 1, ElfMemoryImage.EXECUTE) ? 0 : spare),
        UNEXPLAINED_BYTES,
        "DT_STRTAB");
  }
}
