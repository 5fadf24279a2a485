package org.asaman.proof.machine;

import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.MALFORMED;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.UNSUPPORTED;
import static org.asaman.proof.machine.ElfProofFailedException.require;

import java.util.BitSet;
import java.util.List;
import org.asaman.proof.machine.ElfDynamicSymbolReader.Symbol;

/// Checks that the loader's hash tables find every export, and nothing else.
record ElfSymbolHashTableValidator(ElfMemoryImage image, ElfDynamicSection dynamic) {
  private record Gnu(long start, long buckets, long first, long words, long shift) {
    long bucket(long index) {
      return start + 16 + 8 * words + 4 * index;
    }

    long chain(long symbol) {
      return bucket(buckets + symbol - first);
    }
  }

  private Gnu gnu() {
    long at = dynamic.get(ElfDynamicSection.Tag.GNU_HASH);
    var table = new Gnu(at, word(at), word(at + 4), word(at + 8), word(at + 12));
    require(
        table.buckets > 0 && table.first > 0 && Long.bitCount(table.words) == 1 && table.shift < 32,
        MALFORMED,
        "DT_GNU_HASH");
    var _ = image.offset(at, table.bucket(table.buckets) - at);
    return table;
  }

  private long word(long address) {
    return image.raw(image.offset(address, 4), 4);
  }

  long symbolCount() {
    if (dynamic.has(ElfDynamicSection.Tag.HASH)) {
      return word(dynamic.get(ElfDynamicSection.Tag.HASH) + 4);
    }
    Gnu table = gnu();
    long last = 0;
    for (long i = 0; i < table.buckets; i++) {
      last = Math.max(last, word(table.bucket(i)));
    }
    require(last > 0, UNSUPPORTED, "no exports");
    while ((word(table.chain(last)) & 1) == 0) {
      last++;
    }
    return last + 1;
  }

  /// The loader does not find the symbols before this one.
  long firstListed() {
    return dynamic.has(ElfDynamicSection.Tag.GNU_HASH) ? gnu().first : 1;
  }

  void check(List<Symbol> symbols) {
    if (dynamic.has(ElfDynamicSection.Tag.GNU_HASH)) {
      checkGnu(symbols);
    }
    if (dynamic.has(ElfDynamicSection.Tag.HASH)) {
      checkClassic(symbols);
    }
  }

  private void checkGnu(List<Symbol> symbols) {
    Gnu table = gnu();
    long[] filter = new long[(int) table.words];
    int[] buckets = new int[(int) table.buckets];
    boolean valid = table.first <= symbols.size();
    boolean opens = true;
    for (int i = 0; i < symbols.size(); i++) {
      if (i < table.first) {
        valid &= !symbols.get(i).defined();
        continue;
      }
      long hash = gnuHash(symbols.get(i));
      int bucket = (int) (hash % table.buckets);
      filter[(int) (hash / 64 % table.words)] |= (1L << hash) | (1L << (hash >> table.shift));
      if (opens) {
        valid &= buckets[bucket] == 0;
        buckets[bucket] = i;
      }
      opens = i + 1 == symbols.size() || gnuHash(symbols.get(i + 1)) % table.buckets != bucket;
      valid &= word(table.chain(i)) == ((hash & ~1L) | (opens ? 1 : 0));
    }
    for (int i = 0; i < filter.length; i++) {
      valid &= image.read(table.start + 16 + 8L * i, 8) == filter[i];
    }
    for (int i = 0; i < buckets.length; i++) {
      valid &= word(table.bucket(i)) == buckets[i];
    }
    require(valid, MALFORMED, "DT_GNU_HASH");
    image.explain(table.start, table.chain(symbols.size()) - table.start);
  }

  private void checkClassic(List<Symbol> symbols) {
    long at = dynamic.get(ElfDynamicSection.Tag.HASH);
    long buckets = word(at);
    long chains = at + 8 + 4 * buckets;
    image.explain(at, chains + 4L * symbols.size() - at);
    var seen = new BitSet();
    for (long bucket = 0; bucket < buckets; bucket++) {
      for (long i = word(at + 8 + 4 * bucket); i != 0; i = word(chains + 4 * i)) {
        require(
            i < symbols.size()
                && !seen.get((int) i)
                && classicHash(symbols.get((int) i).name()) % buckets == bucket,
            MALFORMED,
            "DT_HASH");
        seen.set((int) i);
      }
    }
    require(word(chains) == 0 && seen.cardinality() == symbols.size() - 1, MALFORMED, "DT_HASH");
  }

  private static long gnuHash(Symbol symbol) {
    return Integer.toUnsignedLong(symbol.name().chars().reduce(5381, (hash, c) -> hash * 33 + c));
  }

  static long classicHash(String name) {
    int hash = 0;
    for (int i = 0; i < name.length(); i++) {
      hash = (hash << 4) + name.charAt(i);
      hash = (hash ^ ((hash >>> 24) & 0xf0)) & 0x0fffffff;
    }
    return hash;
  }
}
