package org.asaman.machinecode;

import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.MALFORMED;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.UNEXPLAINED_BYTES;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.UNSUPPORTED;
import static org.asaman.machinecode.ElfEquivalenceNotProvenException.require;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.asaman.machinecode.ElfMemoryImage.Segment;

/// The parsed dynamic section (`.dynamic`) of an ELF file, with its string table.
final class ElfDynamicSection {
  /// The supported `DT_*` tags of the ELF dynamic section. A file with any other tag is rejected.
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

    private final long tagValue;

    Tag(long tagValue) {
      this.tagValue = tagValue;
    }
  }

  final List<String> neededLibraries;
  private final ElfMemoryImage image;
  private final Map<Tag, Long> values = new HashMap<>();
  private final BitSet usedStringBytes = new BitSet();

  ElfDynamicSection(ElfMemoryImage image) {
    this.image = image;
    Segment segment = image.findSegment(ElfMemoryImage.PT_DYNAMIC);
    if (segment == null) {
      throw new ElfEquivalenceNotProvenException(UNSUPPORTED, "no dynamic section");
    }
    List<Long> libraryNameOffsets = new ArrayList<>();
    long entryAddress = segment.start();
    for (; image.readUnsigned(entryAddress, 8) != 0; entryAddress += 16) {
      long tagValue = image.readUnsigned(entryAddress, 8);
      Tag tag =
          Arrays.stream(Tag.values())
              .filter(candidate -> candidate.tagValue == tagValue)
              .findAny()
              .orElseThrow(() ->
                  new ElfEquivalenceNotProvenException(
                      UNSUPPORTED, "dynamic entry 0x" + Long.toHexString(tagValue)));
      if (tag == Tag.NEEDED) {
        libraryNameOffsets.add(image.readUnsigned(entryAddress + 8, 8));
      } else {
        require(
            values.put(tag, image.readUnsigned(entryAddress + 8, 8)) == null,
            MALFORMED,
            "DT_" + tag);
      }
    }
    require(
        segment.contains(entryAddress, 16)
            && image.readUnsigned(entryAddress + 8, 8) == 0
            && libraryNameOffsets.size() < 1000,
        MALFORMED,
        "DT_NULL");
    image.markAccounted(segment.start(), entryAddress + 16 - segment.start());
    image.markAccounted(get(Tag.STRTAB), get(Tag.STRSZ));
    neededLibraries = libraryNameOffsets.stream().map(this::readStringAt).toList();
    requireAllOrNone(Tag.RELA, Tag.RELASZ, Tag.RELAENT);
    requireAllOrNone(Tag.JMPREL, Tag.PLTREL, Tag.PLTRELSZ);
    requireAllOrNone(Tag.VERSYM, Tag.VERNEED, Tag.VERNEEDNUM);
    requireAllOrNone(Tag.INIT_ARRAY, Tag.INIT_ARRAYSZ);
    requireAllOrNone(Tag.FINI_ARRAY, Tag.FINI_ARRAYSZ);
    require(
        get(Tag.SYMENT) == 24
            && values.getOrDefault(Tag.RELAENT, 24L) == 24
            && values.getOrDefault(Tag.PLTREL, 7L) == 7
            && get(Tag.BIND_NOW) == 0
            && get(Tag.SYMBOLIC) == 0,
        MALFORMED,
        "dynamic section");
  }

  private void requireAllOrNone(Tag first, Tag... others) {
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

  String readString(Tag tag) {
    return has(tag) ? readStringAt(get(tag)) : "";
  }

  String readStringAt(long stringOffset) {
    long size = get(Tag.STRSZ);
    image.require(stringOffset >= 0 && stringOffset < size, MALFORMED, "DT_STRTAB");
    String text =
        image.readStringAtOffset(image.toFileOffset(get(Tag.STRTAB), size) + stringOffset);
    image.require(stringOffset + text.length() < size, MALFORMED, "DT_STRTAB");
    usedStringBytes.set((int) stringOffset, (int) stringOffset + text.length() + 1);
    return text;
  }

  /// Throws if the dynamic string table has too many unreferenced bytes, which could hide malicious
  /// content.
  void checkUnusedStringBytes(int maxUnusedBytes) {
    // A table in executable memory may have no unused bytes at all, because they could be code.
    long unusedBytes = get(Tag.STRSZ) - usedStringBytes.cardinality();
    require(
        unusedBytes
            <= (image.isMapped(get(Tag.STRTAB), 1, ElfMemoryImage.EXECUTE) ? 0 : maxUnusedBytes),
        UNEXPLAINED_BYTES,
        "DT_STRTAB");
  }
}
