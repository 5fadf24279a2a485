package org.asaman.machinecode;

import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.MALFORMED;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.UNSUPPORTED;
import static org.asaman.machinecode.ElfEquivalenceNotProvenException.require;

import java.util.BitSet;
import java.util.List;
import org.asaman.machinecode.ElfDynamicSymbolReader.DynamicSymbol;

/// Checks that the symbol hash tables of an ELF file (DT_HASH and DT_GNU_HASH) agree with its
/// symbol table, so that the loader finds every export and nothing else.
record ElfSymbolHashTableValidator(ElfMemoryImage image, ElfDynamicSection dynamicSection) {
  private record GnuHashTable(
      long start, long bucketCount, long firstSymbolIndex, long bloomWordCount, long bloomShift) {
    long bucketAddress(long index) {
      return start + 16 + 8 * bloomWordCount + 4 * index;
    }

    long chainAddress(long symbolIndex) {
      return bucketAddress(bucketCount + symbolIndex - firstSymbolIndex);
    }
  }

  private GnuHashTable readGnuTable() {
    long tableAddress = dynamicSection.get(ElfDynamicSection.Tag.GNU_HASH);
    var table =
        new GnuHashTable(
            tableAddress,
            readUint32(tableAddress),
            readUint32(tableAddress + 4),
            readUint32(tableAddress + 8),
            readUint32(tableAddress + 12));
    require(
        table.bucketCount > 0
            && table.firstSymbolIndex > 0
            && Long.bitCount(table.bloomWordCount) == 1
            && table.bloomShift < 32,
        MALFORMED,
        "DT_GNU_HASH");
    var _ = image.toFileOffset(tableAddress, table.bucketAddress(table.bucketCount) - tableAddress);
    return table;
  }

  private long readUint32(long address) {
    return image.readAtOffset(image.toFileOffset(address, 4), 4);
  }

  long countSymbols() {
    if (dynamicSection.has(ElfDynamicSection.Tag.HASH)) {
      return readUint32(dynamicSection.get(ElfDynamicSection.Tag.HASH) + 4);
    }
    GnuHashTable table = readGnuTable();
    long lastSymbolIndex = 0;
    for (long i = 0; i < table.bucketCount; i++) {
      lastSymbolIndex = Math.max(lastSymbolIndex, readUint32(table.bucketAddress(i)));
    }
    require(lastSymbolIndex > 0, UNSUPPORTED, "no exports");
    while ((readUint32(table.chainAddress(lastSymbolIndex)) & 1) == 0) {
      lastSymbolIndex++;
    }
    return lastSymbolIndex + 1;
  }

  /// Returns the index of the first symbol that the hash table covers. The loader cannot look up
  /// symbols with a lower index.
  long firstHashedSymbolIndex() {
    return dynamicSection.has(ElfDynamicSection.Tag.GNU_HASH) ? readGnuTable().firstSymbolIndex : 1;
  }

  void check(List<DynamicSymbol> symbols) {
    if (dynamicSection.has(ElfDynamicSection.Tag.GNU_HASH)) {
      checkGnuTable(symbols);
    }
    if (dynamicSection.has(ElfDynamicSection.Tag.HASH)) {
      checkSysvTable(symbols);
    }
  }

  private void checkGnuTable(List<DynamicSymbol> symbols) {
    GnuHashTable table = readGnuTable();
    long[] expectedBloomFilter = new long[(int) table.bloomWordCount];
    int[] expectedBuckets = new int[(int) table.bucketCount];
    boolean isValid = table.firstSymbolIndex <= symbols.size();
    boolean startsNewChain = true;
    for (int i = 0; i < symbols.size(); i++) {
      if (i < table.firstSymbolIndex) {
        isValid &= !symbols.get(i).isDefined();
        continue;
      }
      long hash = computeGnuHash(symbols.get(i));
      int bucket = (int) (hash % table.bucketCount);
      expectedBloomFilter[(int) (hash / 64 % table.bloomWordCount)] |=
          (1L << hash) | (1L << (hash >> table.bloomShift));
      if (startsNewChain) {
        isValid &= expectedBuckets[bucket] == 0;
        expectedBuckets[bucket] = i;
      }
      startsNewChain =
          i + 1 == symbols.size()
              || computeGnuHash(symbols.get(i + 1)) % table.bucketCount != bucket;
      isValid &= readUint32(table.chainAddress(i)) == ((hash & ~1L) | (startsNewChain ? 1 : 0));
    }
    for (int i = 0; i < expectedBloomFilter.length; i++) {
      isValid &= image.readUnsigned(table.start + 16 + 8L * i, 8) == expectedBloomFilter[i];
    }
    for (int i = 0; i < expectedBuckets.length; i++) {
      isValid &= readUint32(table.bucketAddress(i)) == expectedBuckets[i];
    }
    require(isValid, MALFORMED, "DT_GNU_HASH");
    image.markAccounted(table.start, table.chainAddress(symbols.size()) - table.start);
  }

  private void checkSysvTable(List<DynamicSymbol> symbols) {
    long tableAddress = dynamicSection.get(ElfDynamicSection.Tag.HASH);
    long bucketCount = readUint32(tableAddress);
    long chainsAddress = tableAddress + 8 + 4 * bucketCount;
    image.markAccounted(tableAddress, chainsAddress + 4L * symbols.size() - tableAddress);
    var visitedSymbols = new BitSet();
    for (long bucket = 0; bucket < bucketCount; bucket++) {
      for (long i = readUint32(tableAddress + 8 + 4 * bucket);
          i != 0;
          i = readUint32(chainsAddress + 4 * i)) {
        require(
            i < symbols.size()
                && !visitedSymbols.get((int) i)
                && computeSysvHash(symbols.get((int) i).name()) % bucketCount == bucket,
            MALFORMED,
            "DT_HASH");
        visitedSymbols.set((int) i);
      }
    }
    require(
        readUint32(chainsAddress) == 0 && visitedSymbols.cardinality() == symbols.size() - 1,
        MALFORMED,
        "DT_HASH");
  }

  private static long computeGnuHash(DynamicSymbol symbol) {
    return Integer.toUnsignedLong(symbol.name().chars().reduce(5381, (hash, c) -> hash * 33 + c));
  }

  static long computeSysvHash(String name) {
    int hash = 0;
    for (int i = 0; i < name.length(); i++) {
      hash = (hash << 4) + name.charAt(i);
      hash = (hash ^ ((hash >>> 24) & 0xf0)) & 0x0fffffff;
    }
    return hash;
  }
}
