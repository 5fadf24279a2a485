package org.asaman.proof.machine;

import com.github.icedland.iced.x86.Mnemonic;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.asaman.proof.function.X86Function;
import org.asaman.proof.function.X86FunctionEquivalenceProver;
import org.asaman.proof.function.X86FunctionProofFailedException;
import org.asaman.proof.machine.ElfFunctionAndDataBlocks.Block;
import org.asaman.proof.machine.ElfUnwindTableReader.Frame;
import org.asaman.proof.machine.RebuiltX86FunctionLayout.Reference;
import org.jspecify.annotations.Nullable;

/// Proves the functions whose instructions differ, each together with its rarely run part, which
/// GCC puts elsewhere.
///
/// Such a function corresponds only at its start and in its own tables of jumps. Any other
/// reference into it fails.
final class ElfChangedFunctionProver {
  /// With more, the two files come from other compilers, and no proof is near.
  private static final int MOST_FAILURES = 200;

  private static final int MOST_BYTES = 1 << 20;

  /// The published function may be twice as large, and this much more. That bounds the work.
  private static final int SLACK = 256;

  /// Rust has no fixed calling convention, and the same release of it gives the same instructions.
  private static final Pattern RUST = Pattern.compile("_R[A-Z].*|_ZN.*17h\\p{XDigit}{16}E.*");

  private final PublishedToRebuiltAddressMap pair;
  private final X86RegisterUsageAnalyzer registers;
  private final Map<Long, Frame> ourFrames = new HashMap<>();
  private final Map<Long, Frame> theirFrames = new HashMap<>();
  private final Map<Block, List<RebuiltX86FunctionLayout>> parts = new HashMap<>();

  private ElfChangedFunctionProver(PublishedToRebuiltAddressMap pair) {
    this.pair = pair;
    registers = new X86RegisterUsageAnalyzer(pair);
    pair.rebuilt.frames().forEach(frame -> ourFrames.put(frame.start(), frame));
    pair.published.frames().forEach(frame -> theirFrames.put(frame.start(), frame));
    Map<Block, RebuiltX86FunctionLayout> codes =
        pair.functions.stream()
            .collect(Collectors.toMap(RebuiltX86FunctionLayout::block, code -> code));
    for (RebuiltX86FunctionLayout code : pair.functions) {
      if (!code.block().isCold()) {
        List<RebuiltX86FunctionLayout> all =
            Stream.concat(
                    Stream.of(code),
                    Stream.concat(
                            code.references().stream()
                                .filter(Reference::branch)
                                .map(Reference::target),
                            pair.tables(code.block()).values().stream().flatMap(List::stream))
                        .map(pair.structure::blockAt)
                        .filter(block -> block != null && block.isCold())
                        .distinct()
                        .map(codes::get))
                .toList();
        all.forEach(part -> parts.merge(part.block(), all, (_, _) -> List.of()));
      }
    }
  }

  /// Notes in the correspondence each of these functions that does the same in both files.
  static void prove(PublishedToRebuiltAddressMap pair, List<RebuiltX86FunctionLayout> unequal) {
    if (unequal.isEmpty()
        || !hasKnownConventions(pair)
        || FunctionPointerArithmeticDetector.isIn(pair)) {
      return;
    }
    ElfChangedFunctionProver functions = new ElfChangedFunctionProver(pair);
    int failures = 0;
    for (List<RebuiltX86FunctionLayout> function :
        unequal.stream()
            .map(code -> functions.parts.getOrDefault(code.block(), List.of()))
            .distinct()
            .toList()) {
      try {
        if (!function.isEmpty() && failures < MOST_FAILURES) {
          functions.prove(function);
        }
      } catch (X86FunctionProofFailedException | ElfProofFailedException _) {
        failures++;
      }
    }
  }

  /// Each function needs a symbol of its own, or it seems to use the registers of its neighbours.
  /// For some instructions, the decoder lists too few registers.
  private static boolean hasKnownConventions(PublishedToRebuiltAddressMap pair) {
    Set<Long> named =
        pair.structure.sections.labels().stream()
            .filter(ElfSectionsAndSymbols.Label::function)
            .map(ElfSectionsAndSymbols.Label::start)
            .collect(Collectors.toCollection(HashSet::new));
    return pair.functions.stream().noneMatch(code -> RUST.matcher(code.block().name()).matches())
        && pair.functions.stream()
            .flatMap(code ->
                RebuiltX86FunctionLayout.instructions(
                    pair.rebuilt.image(), code.block().start(), code.block().size())
                    .stream())
            .noneMatch(
                one -> one.isSaveRestoreInstruction() || one.getMnemonic() == Mnemonic.INSERTQ)
        && pair.rebuilt.frames().stream()
            .filter(frame -> frame.size() > 0)
            .map(frame -> pair.structure.blockAt(frame.start()))
            .filter(block -> block != null && block.code())
            .allMatch(block -> named.remove(block.start()));
  }

  private void prove(List<RebuiltX86FunctionLayout> function) {
    Map<Long, X86Function.Target> targets = new HashMap<>();
    Map<X86Function.Target, Reference> references = new LinkedHashMap<>();
    Map<Frame, String> ours = new LinkedHashMap<>();
    Map<Frame, String> theirs = new LinkedHashMap<>();
    Map<Block, Long> sizes = new HashMap<>();
    SortedMap<Long, List<Long>> tables = new TreeMap<>();
    for (RebuiltX86FunctionLayout part : function) {
      Block block = part.block();
      Frame own = ourFrames.get(block.start());
      Frame other = theirFrames.get(block.start() + pair.shifts.getOrDefault(block, -block.end()));
      if (own == null
          || other == null
          || !function.equals(parts.get(block))
          || !fit(block, own, other)) {
        throw new X86FunctionProofFailedException("its extent is not known");
      }
      ours.put(own, block.name());
      theirs.put(other, block.name());
      sizes.put(block, other.size());
      tables.putAll(pair.tables(block));
      for (Reference reference : part.references()) {
        X86Function.Target target = target(reference);
        targets.put((long) reference.field(), target);
        references.putIfAbsent(target, reference);
      }
    }
    requireOwn(tables, sizes.keySet());
    Map<Long, X86Function.Target> found = new HashMap<>();
    Block entry = function.getFirst().block();
    X86FunctionEquivalenceProver.prove(
        new DisassembledX86Function(
            pair.rebuilt.image(),
            ours,
            tables,
            reference -> allowed(targets.get((long) reference.field()), entry)),
        new DisassembledX86Function(
            pair.published.image(),
            theirs,
            publishedTables(tables),
            reference ->
                allowed(
                    found.computeIfAbsent(
                        reference.target(), address -> counterpart(references, address)),
                    entry)),
        registers.of(entry));
    if (Set.copyOf(found.values()).size() < found.size()) {
      throw new X86FunctionProofFailedException("two addresses have one counterpart");
    }
    pair.rewritten(entry, sizes, tables);
  }

  private boolean fit(Block part, Frame own, Frame other) {
    return own.size() == part.size()
        && own.size() <= MOST_BYTES
        && other.size() <= 2 * own.size() + SLACK
        && other.rules().length() <= 2 * own.rules().length() + SLACK
        && other.common().rules().equals(own.common().rules())
        && pair.published.image().has(other.start(), other.size(), ElfMemoryImage.EXECUTE);
  }

  /// What the rebuilt function refers to that means the same as a published address.
  private X86Function.@Nullable Target counterpart(
      Map<X86Function.Target, Reference> references, long address) {
    return references.entrySet().stream()
        .filter(one -> pair.same(one.getValue().field(), one.getValue().target(), address))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(null);
  }

  private void requireOwn(SortedMap<Long, List<Long>> tables, Set<Block> function) {
    if (!tables.isEmpty()
        && pair.functions.stream()
            .map(RebuiltX86FunctionLayout::block)
            .filter(block -> !function.contains(block))
            .anyMatch(
                block -> !Collections.disjoint(pair.tables(block).keySet(), tables.keySet()))) {
      throw new X86FunctionProofFailedException("another function uses its table");
    }
    tables.forEach((start, entries) -> requireEnd(start + 4L * entries.size()));
  }

  /// A table was taken to end where code refers to. If more distances follow, they must be another
  /// switch's.
  private void requireEnd(long end) {
    if (pair.structure.isDistance(end)
        && Objects.equals(pair.structure.blockAt(end - 1), pair.structure.blockAt(end))
        && !pair.switches.contains(end)) {
      throw new X86FunctionProofFailedException("the end of its table is not known");
    }
  }

  private X86Function.Target target(Reference reference) {
    Block block = pair.target(reference.field(), reference.target());
    ElfMemoryImage image = pair.rebuilt.image();
    boolean isConstant =
        pair.structure.isSlot(reference.target())
            || (image.has(reference.target(), 16, ElfMemoryImage.READ)
                && !image.has(reference.target(), 1, ElfMemoryImage.WRITE));
    return new X86Function.Target(
        reference.target(), block == null ? 0 : block.start(), isConstant);
  }

  /// A reference to code must be to the start of a function, which is all that corresponds in one
  /// that was rewritten too.
  private X86Function.Target allowed(X86Function.@Nullable Target target, Block entry) {
    Block code = target == null ? null : pair.structure.functions.get(target.part());
    if (target == null || (code != null && (code.start() != target.address() || code.isCold()))) {
      throw new X86FunctionProofFailedException(
          "a reference of " + entry.name() + " has no counterpart");
    }
    return target;
  }

  private SortedMap<Long, List<Long>> publishedTables(SortedMap<Long, List<Long>> tables) {
    SortedMap<Long, List<Long>> published = new TreeMap<>();
    tables.forEach((address, entries) -> {
      long start = address + pair.shifts.getOrDefault(pair.structure.blockAt(address), 0L);
      published.put(
          address,
          LongStream.range(0, entries.size())
              .mapToObj(i -> start + pair.published.image().signed(start + 4 * i, 4))
              .toList());
    });
    return published;
  }
}
