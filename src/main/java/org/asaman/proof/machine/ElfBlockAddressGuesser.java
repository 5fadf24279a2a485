package org.asaman.proof.machine;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.asaman.proof.machine.ElfDynamicSymbolReader.Symbol;
import org.asaman.proof.machine.ElfFunctionAndDataBlocks.Block;
import org.asaman.proof.machine.ElfMemoryImage.Segment;
import org.asaman.proof.machine.RebuiltX86FunctionLayout.Reference;

/// Guesses where the blocks are in the published file. A wrong guess can only fail the proof.
final class ElfBlockAddressGuesser {
  private static final int LOOK_AHEAD = 200;
  private static final Pattern HASHES = Pattern.compile("17h[0-9a-f]{16}E|[.]llvm[.][0-9]+");

  private final PublishedToRebuiltAddressMap pair;
  private final ElfMemoryImage published;
  private final ElfMemoryImage rebuilt;
  private final Map<Block, Map<Long, Integer>> votes = new HashMap<>();

  /// The probable sizes of the published functions, by address.
  final NavigableMap<Long, Long> sizes = new TreeMap<>();

  ElfBlockAddressGuesser(
      PublishedToRebuiltAddressMap pair,
      List<RebuiltX86FunctionLayout> functions,
      List<ElfSectionsAndSymbols.Label> hints) {
    this.pair = pair;
    published = pair.published.image();
    rebuilt = pair.rebuilt.image();
    pair.published.frames().stream()
        .filter(frame ->
            published.has(frame.start(), frame.size(), ElfMemoryImage.EXECUTE)
                && !published.explained.get((int) frame.start()))
        .forEach(frame -> sizes.put(frame.start(), frame.size()));
    hints.forEach(label -> sizes.putIfAbsent(label.start(), label.size()));
    if (!placeInOrder(functions)) {
      placeByHints(functions, hints);
      placeByFrames(functions);
    }
    placeData(functions);
  }

  private boolean placeInOrder(List<RebuiltX86FunctionLayout> functions) {
    Segment text =
        published.loads.stream()
            .filter(load -> (load.flags() & ElfMemoryImage.EXECUTE) != 0)
            .findFirst()
            .orElse(published.loads.getFirst());
    long at = text.start();
    for (RebuiltX86FunctionLayout code : functions) {
      at = published.explained.nextClearBit((int) at);
      while (!code.fits(rebuilt, published, at)) {
        if (at >= text.start() + text.stored() || (text.flags() & ElfMemoryImage.EXECUTE) == 0) {
          return false;
        }
        int step = ElfPaddingValidator.step(published, at, text.end());
        var stub = step == 0 ? ElfProcedureLinkageTable.STUB.at(published, at) : null;
        if (step == 0 && stub == null) {
          return false;
        }
        at = published.explained.nextClearBit((int) (stub == null ? at + step : stub.end()));
      }
      pair.shifts.put(code.block(), at - code.block().start());
      at += code.block().size();
    }
    return true;
  }

  private void placeByHints(
      List<RebuiltX86FunctionLayout> functions, List<ElfSectionsAndSymbols.Label> hints) {
    pair.shifts.clear();
    Map<String, NavigableSet<Long>> named = new HashMap<>();
    hints.forEach(label ->
        named.computeIfAbsent(stem(label.name()), _ -> new TreeSet<>()).add(label.start()));
    NavigableSet<Long> free = new TreeSet<>(sizes.keySet());
    long last = 0;
    for (RebuiltX86FunctionLayout code : functions) {
      NavigableSet<Long> namesakes = named.get(stem(code.block().name()));
      NavigableSet<Long> candidates =
          namesakes != null
              ? namesakes
              : hints.isEmpty() ? free.tailSet(last, false) : new TreeSet<>();
      if (!candidates.isEmpty()) {
        long found =
            candidates.stream()
                .limit(LOOK_AHEAD)
                .filter(at -> code.fits(rebuilt, published, at))
                .findFirst()
                .orElse(-1L);
        pair.shifts.put(
            code.block(), (found < 0 ? candidates.first() : found) - code.block().start());
        if (found >= 0) {
          candidates.remove(found);
          last = found;
        }
      }
    }
  }

  /// With as many functions in both files, those that are left lie in the same order.
  private void placeByFrames(List<RebuiltX86FunctionLayout> functions) {
    List<Long> theirs =
        sizes.keySet().stream()
            .filter(start -> ElfProcedureLinkageTable.STUB.at(published, start) == null)
            .toList();
    Map<Block, Long> shifts = new HashMap<>();
    int fitting = 0;
    for (int i = 0; i < functions.size() && theirs.size() == functions.size(); i++) {
      RebuiltX86FunctionLayout code = functions.get(i);
      shifts.put(code.block(), theirs.get(i) - code.block().start());
      fitting += code.fits(rebuilt, published, theirs.get(i)) ? 1 : 0;
    }
    if (2 * fitting >= functions.size()) {
      pair.shifts.putAll(shifts);
    }
  }

  /// A name without the hashes that rustc adds.
  static String stem(String name) {
    return HASHES.matcher(name).replaceAll("");
  }

  private void placeData(List<RebuiltX86FunctionLayout> functions) {
    for (RebuiltX86FunctionLayout code : functions) {
      Long shift = pair.shifts.get(code.block());
      if (shift != null && code.fits(rebuilt, published, code.block().start() + shift)) {
        for (Reference reference : code.references()) {
          long theirs = pair.follow(reference, shift);
          vote(reference.field(), reference.target(), theirs);
          if (pair.structure.isSlot(reference.target())) {
            voteThrough(reference.target(), theirs);
          }
        }
      }
    }
    voteByTables();
    while (!votes.isEmpty()) {
      List<Block> placed = List.copyOf(votes.keySet());
      votes.forEach((block, counts) ->
          pair.shifts.put(
              block, Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey()));
      votes.clear();
      for (Block block : placed) {
        long shift = pair.shifts.getOrDefault(block, 0L);
        pair.rebuilt
            .relocations()
            .all
            .subMap(block.start(), block.end())
            .keySet()
            .forEach(at -> voteThrough(at, at + shift));
      }
    }
    // Nothing refers to what is left. It probably follows the block before it.
    long shift = 0;
    for (Block block : pair.structure.data.values()) {
      if (!pair.shifts.containsKey(block) && !pair.structure.blank(block.start(), block.end())) {
        pair.shifts.put(block, shift);
      }
      shift = pair.shifts.getOrDefault(block, shift);
    }
  }

  private void voteByTables() {
    for (var tag : List.of(ElfDynamicSection.Tag.INIT_ARRAY, ElfDynamicSection.Tag.FINI_ARRAY)) {
      vote(0, pair.rebuilt.dynamic().get(tag), pair.published.dynamic().get(tag));
    }
    Segment ourTls = rebuilt.segment(ElfMemoryImage.TLS);
    Segment theirTls = published.segment(ElfMemoryImage.TLS);
    if (ourTls != null && theirTls != null && ourTls.stored() > 0) {
      vote(0, ourTls.start(), theirTls.start());
    }
    Map<String, Long> exports = new HashMap<>();
    pair.published.symbols().forEach(symbol -> exports.put(symbol.name(), symbol.value()));
    for (Symbol symbol : pair.rebuilt.symbols()) {
      if (symbol.defined() && !symbol.threadLocal()) {
        vote(0, symbol.value(), exports.getOrDefault(symbol.name(), -1L));
      }
    }
    var ours = pair.rebuilt.frames().stream().filter(frame -> frame.handlers() != 0).findFirst();
    var theirs =
        pair.published.frames().stream().filter(frame -> frame.handlers() != 0).findFirst();
    if (ours.isPresent() && theirs.isPresent()) {
      vote(0, ours.get().handlers(), theirs.get().handlers());
      vote(0, ours.get().common().personality(), theirs.get().common().personality());
    }
  }

  private void voteThrough(long ours, long theirs) {
    vote(
        ours,
        pair.rebuilt.relocations().pointer(ours),
        pair.published.relocations().pointer(theirs));
  }

  private void vote(long field, long ours, long theirs) {
    Block block = ours > 0 && theirs > 0 ? pair.target(field, ours) : null;
    if (block != null && !block.code() && !pair.shifts.containsKey(block)) {
      votes.computeIfAbsent(block, _ -> new TreeMap<>()).merge(theirs - ours, 1, Integer::sum);
    }
  }
}
