package org.asaman.proof.machine;

import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.DATA;
import static org.asaman.proof.machine.ElfProofFailedException.require;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.asaman.proof.machine.ElfFunctionAndDataBlocks.Block;
import org.asaman.proof.machine.ElfRelocationTable.Relocation;

/// Compares sections of data, with their pointers and jump tables.
final class ElfDataSectionComparer {
  private final PublishedToRebuiltAddressMap pair;
  private final ElfMemoryImage published;
  private final ElfMemoryImage rebuilt;

  ElfDataSectionComparer(PublishedToRebuiltAddressMap pair) {
    this.pair = pair;
    published = pair.published.image();
    rebuilt = pair.rebuilt.image();
  }

  void check(Block block) {
    Long shift = pair.shifts.get(block);
    if (shift == null) {
      // Every reference to a block without a place fails.
      require(pair.structure.blank(block.start(), block.end()), DATA, block.name());
      return;
    }
    long start = block.start() + shift;
    require(
        published.has(start, block.size(), ElfMemoryImage.READ)
            && shift % block.align() == 0
            && published.load(start, block.size()).flags()
                == rebuilt.load(block.start(), block.size()).flags()
            && published.staysWritable(start) == rebuilt.staysWritable(block.start())
            && published.staysWritable(start + block.size() - 1)
                == rebuilt.staysWritable(block.end() - 1),
        DATA,
        block.name());
    var addresses = new BitSet();
    for (Relocation entry :
        pair.rebuilt.relocations().all.subMap(block.start(), block.end()).values()) {
      expect(
          entry.address() + 8 <= block.end() && pair.sameRelocation(entry, entry.address() + shift),
          block,
          entry.address());
      pair.published.relocations().use(entry.address() + shift);
      int offset = (int) (entry.address() - block.start());
      addresses.set(offset, offset + 8);
    }
    checkDistances(block, shift, addresses);
    for (int i = addresses.nextClearBit(0); i < block.size(); i = addresses.nextClearBit(i + 1)) {
      expect(
          rebuilt.read(block.start() + i, 1) == published.read(start + i, 1),
          block,
          block.start() + i);
    }
    published.explain(start, block.size());
  }

  /// An entry of a jump table counts from the start of the table, which code refers to. But code
  /// also refers into a table, as in `array - 1` for the array behind it. Unless a switch starts
  /// there, an entry must therefore hold for the earlier starts too.
  private void checkDistances(Block block, long shift, BitSet addresses) {
    long table = -1;
    long previous = -1;
    List<Long> earlier = new ArrayList<>();
    for (var entry : pair.structure.links.subMap(block.start(), block.end()).entrySet()) {
      if (!entry.getValue().relative()) {
        continue;
      }
      long at = entry.getKey();
      if (at != previous + 4 || pair.switches.contains(at)) {
        earlier.clear();
      } else if (table >= 0 && pair.referenced.contains(at)) {
        earlier.add(table);
      }
      table = pair.referenced.contains(at) ? at : at == previous + 4 ? table : -1;
      previous = at;
      expect(
          at + 4 <= block.end()
              && (pair.followed.contains(at) || leadsAlike(at, table < 0 ? at : table, shift))
              && earlier.stream()
                  .filter(start ->
                      rebuilt.has(start + rebuilt.signed(at, 4), 1, ElfMemoryImage.EXECUTE))
                  .allMatch(start -> leadsAlike(at, start, shift)),
          block,
          at);
      int offset = (int) (at - block.start());
      addresses.set(offset, offset + 4);
    }
  }

  private boolean leadsAlike(long at, long base, long shift) {
    return pair.same(
        at, base + rebuilt.signed(at, 4), base + shift + published.signed(at + shift, 4));
  }

  private static void expect(boolean holds, Block block, long address) {
    if (!holds) {
      throw new ElfProofFailedException(
          DATA, block.name() + "+0x" + Long.toHexString(address - block.start()));
    }
  }
}
