package org.asaman.proof.machine;

import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.LINKING;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.MALFORMED;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.UNSUPPORTED;
import static org.asaman.proof.machine.ElfProofFailedException.require;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.asaman.proof.machine.ElfDynamicSymbolReader.Symbol;

/// The words that the loader writes. The proof must find a use for each.
final class ElfRelocationTable {
  static final int ABSOLUTE = 1;
  static final int GLOB_DAT = 6;
  static final int JUMP_SLOT = 7;
  static final int RELATIVE = 8;
  static final int TLS_MODULE = 16;
  private static final int TLS_OFFSET = 17;
  private static final int THREAD_OFFSET = 18;
  private static final Set<Integer> EAGER =
      Set.of(ABSOLUTE, GLOB_DAT, RELATIVE, TLS_MODULE, TLS_OFFSET, THREAD_OFFSET);

  record Relocation(long address, int type, Symbol symbol, long addend) {}

  final NavigableMap<Long, Relocation> all = new TreeMap<>();
  final List<Relocation> lazy;
  private final ElfMemoryImage image;
  private final BitSet used = new BitSet();
  private final Set<Long> slots = new HashSet<>();

  ElfRelocationTable(ElfMemoryImage image, ElfDynamicSection dynamic, List<Symbol> symbols) {
    this.image = image;
    var eager =
        read(
            dynamic.get(ElfDynamicSection.Tag.RELA),
            dynamic.get(ElfDynamicSection.Tag.RELASZ),
            symbols,
            EAGER);
    lazy =
        read(
            dynamic.get(ElfDynamicSection.Tag.JMPREL),
            dynamic.get(ElfDynamicSection.Tag.PLTRELSZ),
            symbols,
            Set.of(JUMP_SLOT));
    // The loader does not look at the type of the entries that this number counts.
    require(
        !dynamic.has(ElfDynamicSection.Tag.RELACOUNT)
            || dynamic.get(ElfDynamicSection.Tag.RELACOUNT)
                == eager.stream().takeWhile(entry -> entry.type == RELATIVE).count(),
        MALFORMED,
        "DT_RELACOUNT");
  }

  private List<Relocation> read(long table, long size, List<Symbol> symbols, Set<Integer> types) {
    require(size % 24 == 0, MALFORMED, "relocations");
    image.explain(table, size);
    List<Relocation> entries = new ArrayList<>();
    for (long at = table; at < table + size; at += 24) {
      long address = image.read(at, 8);
      int type = (int) image.read(at + 8, 4);
      long symbol = image.read(at + 12, 4);
      long addend = image.read(at + 16, 8);

      require(
          types.contains(type) && image.has(address, 8, ElfMemoryImage.WRITE),
          UNSUPPORTED,
          "relocation of type " + type);
      require(
          symbol < symbols.size()
              && (type != RELATIVE || symbol == 0)
              && !touches(address, 8)
              && (addend == 0 || (type != JUMP_SLOT && type != GLOB_DAT))
              && (type == JUMP_SLOT
                  || image.read(address, 8) == 0
                  || image.read(address, 8) == addend),
          MALFORMED,
          "relocations");
      var entry = new Relocation(address, type, symbols.get((int) symbol), addend);
      all.put(address, entry);
      entries.add(entry);
    }
    return entries;
  }

  boolean touches(long address, long length) {
    return !all.subMap(address - 7, address + length).isEmpty();
  }

  /// The address in this file that the loader writes here, or -1.
  long pointer(long address) {
    Relocation entry = all.get(address);
    return entry != null && entry.type == RELATIVE ? entry.addend : -1;
  }

  void use(long address) {
    used.set((int) address);
  }

  /// Explains a word of the global offset table, which many instructions can share.
  void useSlot(long address) {
    if (!slots.contains(address)) {
      image.explain(address, 8);
      slots.add(address);
      use(address);
    }
  }

  void checkAllUsed() {
    for (long address : all.keySet()) {
      if (!used.get((int) address)) {
        throw new ElfProofFailedException(LINKING, "relocation at 0x" + Long.toHexString(address));
      }
    }
  }
}
