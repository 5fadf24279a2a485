package org.asaman.machinecode;

import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.MALFORMED;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.UNSUPPORTED;
import static org.asaman.machinecode.ElfEquivalenceNotProvenException.require;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Reads the imported and exported symbols of an ELF file (`.dynsym`), with their versions.
final class ElfDynamicSymbolReader {
  /// A symbol that an ELF file imports or exports.
  ///
  /// @param attributes the symbol's type, binding and visibility (`st_info` and `st_other`)
  /// @param isInHashTable true if the dynamic loader's hash table lists the symbol
  record DynamicSymbol(
      String name,
      String version,
      int attributes,
      boolean isDefined,
      long value,
      long size,
      boolean isInHashTable) {
    /// Returns true if calling `dlsym` with this symbol's name would find the symbol.
    boolean isFoundByDlsym() {
      // `dlsym` finds even an undefined symbol if it is thread-local or its value is non-zero.
      return isInHashTable && (value != 0 || isThreadLocal());
    }

    String versionedName() {
      return version.isEmpty() ? name : name + "@" + version;
    }

    boolean isIndirectFunction() {
      return isDefined && (attributes & 15) == STT_GNU_IFUNC;
    }

    boolean isThreadLocal() {
      return (attributes & 15) == 6;
    }
  }

  private static final int VER_FLG_WEAK = 2;
  private static final int STT_GNU_IFUNC = 10;

  private ElfDynamicSymbolReader() {}

  static List<DynamicSymbol> read(ElfMemoryImage image, ElfDynamicSection dynamicSection) {
    var hashTableValidator = new ElfSymbolHashTableValidator(image, dynamicSection);
    long count = hashTableValidator.countSymbols();
    long tableAddress = dynamicSection.get(ElfDynamicSection.Tag.SYMTAB);
    var _ = image.toFileOffset(tableAddress, 24 * count);
    image.markAccounted(tableAddress, 24 * count);
    boolean hasVersions = dynamicSection.has(ElfDynamicSection.Tag.VERSYM);
    if (hasVersions) {
      image.markAccounted(dynamicSection.get(ElfDynamicSection.Tag.VERSYM), 2 * count);
    }
    Map<Long, String> versions =
        hasVersions ? readRequiredVersions(image, dynamicSection) : Map.of();
    Set<Long> unusedVersions = new HashSet<>(versions.keySet());
    long firstHashedIndex = hashTableValidator.firstHashedSymbolIndex();
    List<DynamicSymbol> symbols = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      long entryAddress = tableAddress + 24 * i;
      long sectionIndex = image.readUnsigned(entryAddress + 6, 2);
      long versionIndex =
          hasVersions
              ? image.readUnsigned(dynamicSection.get(ElfDynamicSection.Tag.VERSYM) + 2 * i, 2)
              : 1;
      String name = dynamicSection.readStringAt(image.readUnsigned(entryAddress, 4));
      require(
          sectionIndex < 0xff00
              && !name.contains("@")
              && (versionIndex == 1
                  || (sectionIndex == 0
                      && (versionIndex == 0 || versions.containsKey(versionIndex)))),
          UNSUPPORTED,
          name);
      unusedVersions.remove(versionIndex);
      symbols.add(
          new DynamicSymbol(
              name,
              versions.getOrDefault(versionIndex, ""),
              (int) image.readUnsigned(entryAddress + 4, 2),
              sectionIndex != 0,
              image.readUnsigned(entryAddress + 8, 8),
              image.readUnsigned(entryAddress + 16, 8),
              i >= firstHashedIndex));
    }
    require(unusedVersions.isEmpty(), UNSUPPORTED, "unused symbol version");
    require(count > 0 && image.readUnsigned(tableAddress, 8) == 0, MALFORMED, "first symbol");
    hashTableValidator.check(symbols);
    return symbols;
  }

  private static Map<Long, String> readRequiredVersions(
      ElfMemoryImage image, ElfDynamicSection dynamicSection) {
    Map<Long, String> versions = new HashMap<>();
    for (long libraryEntry :
        readLinkedEntries(
            image,
            dynamicSection.get(ElfDynamicSection.Tag.VERNEED),
            dynamicSection.get(ElfDynamicSection.Tag.VERNEEDNUM))) {
      require(
          image.readUnsigned(libraryEntry, 2) == 1
              && dynamicSection.neededLibraries.contains(
                  dynamicSection.readStringAt(image.readUnsigned(libraryEntry + 4, 4))),
          MALFORMED,
          "DT_VERNEED");
      for (long entryAddress :
          readLinkedEntries(
              image,
              libraryEntry + image.readUnsigned(libraryEntry + 8, 4),
              image.readUnsigned(libraryEntry + 2, 2))) {
        String name = dynamicSection.readStringAt(image.readUnsigned(entryAddress + 8, 4));
        long index = image.readUnsigned(entryAddress + 6, 2);
        long flags = image.readUnsigned(entryAddress + 4, 2);
        require(
            !name.isEmpty()
                && name.length() < 100
                && !name.contains(" ")
                && (flags == 0 || flags == VER_FLG_WEAK)
                && image.readUnsigned(entryAddress, 4)
                    == ElfSymbolHashTableValidator.computeSysvHash(name)
                && index > 1
                && index < 0x8000
                && versions.put(index, flags == 0 ? name : name + " (weak)") == null,
            MALFORMED,
            "DT_VERNEED");
      }
    }
    return versions;
  }

  private static List<Long> readLinkedEntries(ElfMemoryImage image, long firstAddress, long count) {
    List<Long> entries = new ArrayList<>();
    long entryAddress = firstAddress;
    long nextOffset;
    do {
      image.markAccounted(entryAddress, 16);
      entries.add(entryAddress);
      nextOffset = image.readUnsigned(entryAddress + 12, 4);
      entryAddress += nextOffset;
    } while (nextOffset != 0);
    require(entries.size() == count, MALFORMED, "DT_VERNEED");
    return entries;
  }
}
