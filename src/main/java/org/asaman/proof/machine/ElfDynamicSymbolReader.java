package org.asaman.proof.machine;

import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.MALFORMED;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.UNSUPPORTED;
import static org.asaman.proof.machine.ElfProofFailedException.require;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The imports and exports, with their versions.
final class ElfDynamicSymbolReader {
  /// @param attributes the type, binding and visibility
  /// @param listed whether the hash table has it
  record Symbol(
      String name,
      String version,
      int attributes,
      boolean defined,
      long value,
      long size,
      boolean listed) {
    /// Whether `dlsym` takes it for the file's own. It does so even for some imports.
    boolean findable() {
      return listed && (value != 0 || threadLocal());
    }

    String key() {
      return version.isEmpty() ? name : name + "@" + version;
    }

    boolean hasResolver() {
      return defined && (attributes & 15) == INDIRECT_FUNCTION;
    }

    boolean threadLocal() {
      return (attributes & 15) == 6;
    }
  }

  private static final int WEAK_VERSION = 2;
  private static final int INDIRECT_FUNCTION = 10;

  private ElfDynamicSymbolReader() {}

  static List<Symbol> read(ElfMemoryImage image, ElfDynamicSection dynamic) {
    var hashes = new ElfSymbolHashTableValidator(image, dynamic);
    long count = hashes.symbolCount();
    long table = dynamic.get(ElfDynamicSection.Tag.SYMTAB);
    var _ = image.offset(table, 24 * count);
    image.explain(table, 24 * count);
    boolean versioned = dynamic.has(ElfDynamicSection.Tag.VERSYM);
    if (versioned) {
      image.explain(dynamic.get(ElfDynamicSection.Tag.VERSYM), 2 * count);
    }
    Map<Long, String> versions = versioned ? versions(image, dynamic) : Map.of();
    Set<Long> unused = new HashSet<>(versions.keySet());
    long firstListed = hashes.firstListed();
    List<Symbol> symbols = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      long at = table + 24 * i;
      long section = image.read(at + 6, 2);
      long version =
          versioned ? image.read(dynamic.get(ElfDynamicSection.Tag.VERSYM) + 2 * i, 2) : 1;
      String name = dynamic.text(image.read(at, 4));
      require(
          section < 0xff00
              && !name.contains("@")
              && (version == 1
                  || (section == 0 && (version == 0 || versions.containsKey(version)))),
          UNSUPPORTED,
          name);
      unused.remove(version);
      symbols.add(
          new Symbol(
              name,
              versions.getOrDefault(version, ""),
              (int) image.read(at + 4, 2),
              section != 0,
              image.read(at + 8, 8),
              image.read(at + 16, 8),
              i >= firstListed));
    }
    require(unused.isEmpty(), UNSUPPORTED, "unused symbol version");
    require(count > 0 && image.read(table, 8) == 0, MALFORMED, "first symbol");
    hashes.check(symbols);
    return symbols;
  }

  private static Map<Long, String> versions(ElfMemoryImage image, ElfDynamicSection dynamic) {
    Map<Long, String> versions = new HashMap<>();
    for (long library :
        chain(
            image,
            dynamic.get(ElfDynamicSection.Tag.VERNEED),
            dynamic.get(ElfDynamicSection.Tag.VERNEEDNUM))) {
      require(
          image.read(library, 2) == 1
              && dynamic.needed.contains(dynamic.text(image.read(library + 4, 4))),
          MALFORMED,
          "DT_VERNEED");
      for (long at :
          chain(image, library + image.read(library + 8, 4), image.read(library + 2, 2))) {
        String name = dynamic.text(image.read(at + 8, 4));
        long index = image.read(at + 6, 2);
        long flags = image.read(at + 4, 2);
        require(
            !name.isEmpty()
                && name.length() < 100
                && !name.contains(" ")
                && (flags == 0 || flags == WEAK_VERSION)
                && image.read(at, 4) == ElfSymbolHashTableValidator.classicHash(name)
                && index > 1
                && index < 0x8000
                && versions.put(index, flags == 0 ? name : name + " (weak)") == null,
            MALFORMED,
            "DT_VERNEED");
      }
    }
    return versions;
  }

  private static List<Long> chain(ElfMemoryImage image, long first, long count) {
    List<Long> entries = new ArrayList<>();
    long at = first;
    long step;
    do {
      image.explain(at, 16);
      entries.add(at);
      step = image.read(at + 12, 4);
      at += step;
    } while (step != 0);
    require(entries.size() == count, MALFORMED, "DT_VERNEED");
    return entries;
  }
}
