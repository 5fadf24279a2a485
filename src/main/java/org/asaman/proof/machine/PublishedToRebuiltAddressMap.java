package org.asaman.proof.machine;

import com.github.icedland.iced.x86.Instruction;
import com.github.icedland.iced.x86.Mnemonic;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.asaman.proof.machine.ElfFunctionAndDataBlocks.Block;
import org.asaman.proof.machine.ElfRelocationTable.Relocation;
import org.asaman.proof.machine.RebuiltX86FunctionLayout.Reference;
import org.jspecify.annotations.Nullable;

/// Says whether an address of the published file means the same as one of the rebuilt file.
final class PublishedToRebuiltAddressMap {
  final ElfSharedLibrary published;
  final ElfSharedLibrary rebuilt;
  final ElfFunctionAndDataBlocks structure;
  final List<RebuiltX86FunctionLayout> functions;
  private final BitSet insideFiller = new BitSet();

  /// How far each block moved. These are guesses until the blocks have been compared.
  final Map<Block, Long> shifts = new HashMap<>();

  /// The published sizes of the blocks that have other instructions, and were proven to do the
  /// same.
  final Map<Block, Long> rewritten = new HashMap<>();

  /// The entries of their tables of jumps, which that proof has followed.
  final Set<Long> followed = new HashSet<>();

  private final Set<Long> entries = new HashSet<>();

  /// The tables that a function jumps through to places of its own.
  final Set<Long> switches = new HashSet<>();

  /// The data that instructions refer to.
  final Set<Long> referenced = new HashSet<>();

  private final Map<Block, SortedMap<Long, List<Long>>> tables = new HashMap<>();

  PublishedToRebuiltAddressMap(ElfSharedLibrary published, ElfSharedLibrary rebuilt) {
    this.published = published;
    this.rebuilt = rebuilt;
    structure = new ElfFunctionAndDataBlocks(rebuilt);
    functions =
        structure.functions.values().stream()
            .map(block -> RebuiltX86FunctionLayout.decode(rebuilt.image(), structure, block))
            .toList();
    functions.forEach(code ->
        code.fillers()
            .forEach(filler -> insideFiller.set((int) filler.start() + 1, (int) filler.end())));
    functions.forEach(code ->
        code.references().stream()
            .filter(reference -> !reference.branch())
            .forEach(reference -> referenced.add(reference.target())));
    for (RebuiltX86FunctionLayout code : functions) {
      for (Reference reference : code.references()) {
        List<Long> jumps = reference.branch() ? List.of() : table(reference.target());
        if (!jumps.isEmpty()) {
          tables.computeIfAbsent(code.block(), _ -> new TreeMap<>()).put(reference.target(), jumps);
        }
      }
    }
    tables.forEach(this::noteSwitches);
  }

  /// A switch loads its table's address, adds an entry, and jumps there, with no call or jump
  /// between.
  private void noteSwitches(Block function, Map<Long, List<Long>> own) {
    Map<Integer, Long> loaded = new HashMap<>();
    Map<Integer, Integer> readFrom = new HashMap<>();
    Map<Integer, Long> summed = new HashMap<>();
    for (Instruction one :
        RebuiltX86FunctionLayout.instructions(rebuilt.image(), function.start(), function.size())) {
      int register = one.getOp0Register();
      Long table = summed.remove(register);
      Integer base = readFrom.remove(register);
      loaded.remove(register);
      if (RebuiltX86FunctionLayout.End.of(one) != RebuiltX86FunctionLayout.End.RUNS_ON) {
        loaded.clear();
        summed.clear();
      }
      if (one.isJmpNearIndirect() && table != null && own.containsKey(table)) {
        if (own.get(table).stream()
            .filter(target -> target != function.end())
            .map(structure::blockAt)
            .allMatch(block -> block != null && (block.equals(function) || block.isCold()))) {
          switches.add(table);
        }
      } else if (one.getMnemonic() == Mnemonic.LEA && one.isIPRelativeMemoryOperand()) {
        loaded.put(register, one.ipRelativeMemoryAddress());
      } else if (one.getMnemonic() == Mnemonic.MOVSXD && one.getMemoryIndexScale() == 4) {
        readFrom.put(register, one.getMemoryBase());
      } else if (one.getMnemonic() == Mnemonic.ADD
          && base != null
          && base == one.getOp1Register()
          && loaded.containsKey(one.getOp1Register())) {
        summed.put(register, loaded.get(one.getOp1Register()));
      }
    }
  }

  /// Where the entries lead, if a table of distances to code starts here.
  private List<Long> table(long start) {
    List<Long> targets = new ArrayList<>();
    for (long at = start;
        (at == start || !referenced.contains(at)) && structure.isDistance(at);
        at += 4) {
      targets.add(start + rebuilt.image().signed(at, 4));
    }
    return targets.stream()
            .allMatch(target -> rebuilt.image().has(target, 1, ElfMemoryImage.EXECUTE))
        ? targets
        : List.of();
  }

  /// The tables of jumps that a function of the rebuilt file refers to, by address.
  SortedMap<Long, List<Long>> tables(Block function) {
    return tables.getOrDefault(function, Collections.emptySortedMap());
  }

  void rewritten(Block entry, Map<Block, Long> sizes, Map<Long, List<Long>> jumps) {
    entries.add(entry.start());
    rewritten.putAll(sizes);
    jumps.forEach((start, targets) ->
        LongStream.range(0, targets.size()).forEach(i -> followed.add(start + 4 * i)));
  }

  /// The size of a function in the published file.
  long publishedSize(Block function) {
    return rewritten.getOrDefault(function, function.size());
  }

  /// Where a reference leads in the published file, if its own block moved by `shift`.
  long follow(Reference reference, long shift) {
    return reference.target()
        + shift
        + published.image().signed(reference.field() + shift, reference.width())
        - rebuilt.image().signed(reference.field(), reference.width());
  }

  /// The block that the address in a field of the rebuilt file belongs to.
  @Nullable Block target(long field, long ours) {
    Block named = structure.namedData(structure.links.get(field));
    if (named != null) {
      return named;
    }
    return structure.isSlot(ours)
            || structure.isStub(ours)
            || rebuilt.startUp().roles.containsKey(ours)
        ? null
        : structure.blockAt(ours);
  }

  /// @param field where the rebuilt file holds the address, or 0 in a table of the loader
  boolean same(long field, long ours, long theirs) {
    Block ended = structure.namedEnds.get(ours);
    if (ended != null
        && structure.namedData(structure.links.get(field)) == null
        && !Objects.equals(shifts.get(ended), theirs - ours)) {
      return false;
    }
    Block block = target(field, ours);
    if (block != null && rewritten.containsKey(block) && !entries.contains(ours)) {
      return false;
    }
    if (block != null) {
      return Objects.equals(shifts.get(block), theirs - ours)
          && (block.code() ? samePadding(block, ours, theirs) : !structure.isSkipped(ours));
    }
    if (structure.isStub(ours)) {
      String symbol = rebuilt.plt().symbol(ours);
      return symbol != null && symbol.equals(published.plt().symbol(theirs));
    }
    if (structure.isSlot(ours)) {
      return !structure.isSlot(field) && sameSlot(ours, theirs);
    }
    CRuntimeStartupCodeDetector.Role role = rebuilt.startUp().roles.get(ours);
    return role != null && role == published.startUp().roles.get(theirs);
  }

  /// What looks like padding after a function can be a constant, if something refers to it.
  private boolean samePadding(Block function, long ours, long theirs) {
    return ours == function.end()
        ? ElfPaddingValidator.sameAfter(rebuilt.image(), ours, published.image(), theirs)
        : sameRestOfFiller(ours, theirs);
  }

  /// A jump into reordered no-operations could land in the middle of one.
  private boolean sameRestOfFiller(long ours, long theirs) {
    long rest = insideFiller.nextClearBit((int) ours) - ours;
    return rest == 0 || rebuilt.image().hex(ours, rest).equals(published.image().hex(theirs, rest));
  }

  private boolean sameSlot(long ours, long theirs) {
    Relocation entry = rebuilt.relocations().all.get(ours);
    if (entry == null
        || !sameRelocation(entry, theirs)
        || rebuilt.image().staysWritable(ours) != published.image().staysWritable(theirs)) {
      return false;
    }
    published.relocations().useSlot(theirs);
    if (entry.type() == ElfRelocationTable.TLS_MODULE) {
      // The next word is the variable's offset.
      Relocation offset = rebuilt.relocations().all.get(ours + 8);
      published.relocations().useSlot(theirs + 8);
      return offset != null
          ? sameRelocation(offset, theirs + 8)
          : !published.relocations().touches(theirs + 8, 8)
              && rebuilt.image().read(ours + 8, 8) == published.image().read(theirs + 8, 8);
    }
    return true;
  }

  boolean sameRelocation(Relocation ours, long address) {
    Relocation theirs = published.relocations().all.get(address);
    return theirs != null
        && ours.type() == theirs.type()
        && ours.symbol().key().equals(theirs.symbol().key())
        && (ours.type() == ElfRelocationTable.RELATIVE
            ? same(ours.address(), ours.addend(), theirs.addend())
            : ours.addend() == theirs.addend());
  }
}
