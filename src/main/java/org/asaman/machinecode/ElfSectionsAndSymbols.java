package org.asaman.machinecode;

import java.util.ArrayList;
import java.util.List;

/// The section headers and symbol table (`.symtab`) of an ELF file. An attacker can forge both,
/// because the loader never reads them. In a published file, they are therefore only hints.
record ElfSectionsAndSymbols(
    List<ElfSectionsAndSymbols.SectionHeader> headers,
    List<ElfSectionsAndSymbols.SymbolEntry> symbols) {
  static final int SHT_SYMTAB = 2;
  static final int SHT_RELA = 4;
  static final int SHT_NOTE = 7;
  static final int SHT_NOBITS = 8;

  record SectionHeader(
      String name,
      long type,
      long flags,
      long start,
      long fileOffset,
      long size,
      long link,
      long info,
      long alignment) {
    long end() {
      return start + size;
    }

    boolean isMapped() {
      return (flags & 2) != 0 && size > 0 && !(type == SHT_NOBITS && (flags & 0x400) != 0);
    }

    boolean isExecutable() {
      return (flags & 4) != 0;
    }
  }

  record SymbolEntry(String name, int type, int sectionIndex, long start, long size) {
    boolean isFunction() {
      return type == 2 && sectionIndex != 0;
    }
  }

  static ElfSectionsAndSymbols read(ElfMemoryImage image) {
    List<SectionHeader> headers = new ArrayList<>();
    long headerTableOffset = image.readAtOffset(40, 8);
    for (long i = 0; i < image.readAtOffset(60, 2); i++) {
      long entryOffset = headerTableOffset + 64 * i;
      long stringTableOffset =
          image.readAtOffset(headerTableOffset + 64 * image.readAtOffset(62, 2) + 24, 8);
      headers.add(
          new SectionHeader(
              image.readStringAtOffset(stringTableOffset + image.readAtOffset(entryOffset, 4)),
              image.readAtOffset(entryOffset + 4, 4),
              image.readAtOffset(entryOffset + 8, 8),
              image.readAtOffset(entryOffset + 16, 8),
              image.readAtOffset(entryOffset + 24, 8),
              image.readAtOffset(entryOffset + 32, 8),
              image.readAtOffset(entryOffset + 40, 4),
              image.readAtOffset(entryOffset + 44, 4),
              Math.max(1, image.readAtOffset(entryOffset + 48, 8))));
    }
    List<SymbolEntry> symbols = new ArrayList<>();
    for (SectionHeader header : headers) {
      if (header.type == SHT_SYMTAB && header.link < headers.size() && symbols.isEmpty()) {
        long stringTableOffset = headers.get((int) header.link).fileOffset;
        for (long entryOffset = header.fileOffset;
            entryOffset < header.fileOffset + header.size;
            entryOffset += 24) {
          symbols.add(
              new SymbolEntry(
                  image.readStringAtOffset(stringTableOffset + image.readAtOffset(entryOffset, 4)),
                  (int) image.readAtOffset(entryOffset + 4, 1) & 15,
                  (int) image.readAtOffset(entryOffset + 6, 2),
                  image.readAtOffset(entryOffset + 8, 8),
                  image.readAtOffset(entryOffset + 16, 8)));
        }
      }
    }
    return new ElfSectionsAndSymbols(headers, symbols);
  }

  /// Returns the functions that the ELF file's symbol table claims to have in executable memory, or
  /// an empty list if the table is malformed.
  static List<SymbolEntry> readFunctionSymbols(ElfMemoryImage image) {
    try {
      return read(image).symbols.stream()
          .filter(symbol ->
              symbol.isFunction()
                  && symbol.size > 0
                  && image.isMapped(symbol.start, symbol.size, ElfMemoryImage.EXECUTE))
          .toList();
    } catch (ElfEquivalenceNotProvenException _) {
      return List.of();
    }
  }
}
