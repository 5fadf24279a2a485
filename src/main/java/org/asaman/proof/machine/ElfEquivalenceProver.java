package org.asaman.proof.machine;

import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.FUNCTIONS;
import static org.asaman.proof.machine.ElfProofFailedException.require;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.proof.machine.ElfFunctionAndDataBlocks.Block;
import org.asaman.proof.machine.RebuiltX86FunctionLayout.Reference;
import org.jspecify.annotations.Nullable;

/// Proves that a published x86-64 library is the rebuilt one at other addresses.
///
/// The rebuilt file gives the structure: it must keep its symbols and be linked with
/// `--emit-relocs`. Each step explains bytes of the published file, and only padding may be left.
/// docs/machine-code.md says what this covers.
public final class ElfEquivalenceProver {
  private static final int MAX_LISTINGS = 50;
  private static final int MAX_NAMES = 10_000;

  private final PublishedToRebuiltAddressMap pair;

  /// Empty unless the published file loads a library of its wheel.
  private final AuditwheelBundledLibraries bundle;

  private final ElfMemoryImage published;
  private final ElfMemoryImage rebuilt;
  private final Set<Block> differentData = new HashSet<>();
  private final List<ElfEquivalenceResult.Function> different = new ArrayList<>();
  private @Nullable ElfProofFailedException failure;
  private int equal;

  private ElfEquivalenceProver(
      PublishedToRebuiltAddressMap pair, AuditwheelBundledLibraries bundle) {
    this.pair = pair;
    this.bundle = bundle;
    published = pair.published.image();
    rebuilt = pair.rebuilt.image();
  }

  /// Compares two files. Bad input is a cause in the result, never an exception.
  public static ElfEquivalenceResult compare(byte[] published, byte[] rebuilt) {
    return compare(published, rebuilt, AuditwheelBundledLibraries.NONE);
  }

  /// The same for a published file that may load libraries of its wheel.
  public static ElfEquivalenceResult compare(
      byte[] published, byte[] rebuilt, AuditwheelBundledLibraries bundle) {
    try {
      ElfSharedLibrary theirs = ElfSharedLibrary.read(published, PublishedOrRebuilt.PUBLISHED);
      ElfSharedLibrary ours = ElfSharedLibrary.read(rebuilt, PublishedOrRebuilt.REBUILT);
      return new ElfEquivalenceProver(
              ElfProofFailedException.reading(
                  PublishedOrRebuilt.REBUILT, () -> new PublishedToRebuiltAddressMap(theirs, ours)),
              theirs.dynamic().needed.stream().anyMatch(bundle.names()::contains)
                  ? bundle
                  : AuditwheelBundledLibraries.NONE)
          .run();
    } catch (ElfProofFailedException e) {
      return new ElfEquivalenceResult(e.reason, e.where, e.side, 0, 0, 0, List.of(), List.of());
    }
  }

  private ElfEquivalenceResult run() {
    List<RebuiltX86FunctionLayout> functions = pair.functions;
    // Without relocations there is no proof, but functions can still be counted and listed.
    step(() ->
        require(
            !pair.structure.links.isEmpty(),
            ElfEquivalenceResult.Cause.REBUILT_WITHOUT_STRUCTURE,
            ""));
    step(() -> ElfProgramHeaderComparer.explain(pair));
    var hints = ElfSectionsAndSymbols.hints(published);
    var placement = new ElfBlockAddressGuesser(pair, functions, hints);
    step(() ->
        ElfChangedFunctionProver.prove(
            pair, functions.stream().filter(code -> !isEqual(code)).toList()));
    var data = new ElfDataSectionComparer(pair);
    for (Block block : pair.structure.data.values()) {
      differentData.add(block);
      step(() -> {
        data.check(block);
        differentData.remove(block);
      });
    }
    functions.forEach(code -> step(() -> checkFunction(code, placement)));
    step(() -> ElfFunctionLayoutComparer.check(pair));
    step(() -> ElfDynamicLinkingComparer.dynamic(pair, bundle));
    step(() -> ElfDynamicLinkingComparer.symbols(pair));
    step(() -> ElfDynamicLinkingComparer.frames(pair));
    step(() -> ElfProgramHeaderComparer.check(pair));
    step(() -> pair.published.relocations().checkAllUsed());
    step(() -> ElfPaddingValidator.checkRest(published, patchedFrom()));
    return failure == null
        ? new ElfEquivalenceResult(
            null, "", null, equal, pair.rewritten.size(), functions.size(), List.of(), List.of())
        : new ElfEquivalenceResult(
            failure.reason,
            failure.where,
            failure.side,
            equal,
            pair.rewritten.size(),
            functions.size(),
            List.copyOf(different),
            onlyPublished(hints));
  }

  /// Where the segments of patchelf can begin: behind all code and data.
  private OptionalLong patchedFrom() {
    return bundle.isEmpty()
        ? OptionalLong.empty()
        : pair.shifts.entrySet().stream()
            .mapToLong(block -> block.getKey().end() + block.getValue())
            .max();
  }

  /// Goes on after a failure, to count the equal functions and to report the most telling cause.
  private void step(Runnable check) {
    try {
      check.run();
    } catch (ElfProofFailedException e) {
      if (failure == null || e.reason.compareTo(failure.reason) < 0) {
        failure = e;
      }
    }
  }

  private boolean isEqual(RebuiltX86FunctionLayout code) {
    long shift = pair.shifts.getOrDefault(code.block(), -code.block().end());
    return code.fits(rebuilt, published, code.block().start() + shift)
        && wrongReferences(code, shift).findAny().isEmpty();
  }

  private Stream<Reference> wrongReferences(RebuiltX86FunctionLayout code, long shift) {
    return code.references().stream()
        .filter(one -> !pair.same(one.field(), one.target(), pair.follow(one, shift)));
  }

  private void checkFunction(RebuiltX86FunctionLayout code, ElfBlockAddressGuesser placement) {
    Block block = code.block();
    long shift = pair.shifts.getOrDefault(block, -block.end());
    long start = block.start() + shift;
    if (pair.rewritten.containsKey(block)) {
      equal++;
      published.explain(start, pair.publishedSize(block));
      return;
    }
    boolean fits = code.fits(rebuilt, published, start);
    Set<Integer> wrong = new HashSet<>();
    if (fits) {
      // Data that differs has failed the proof already. Its users are not listed as well.
      wrongReferences(code, shift)
          .filter(one -> !differentData.contains(pair.target(one.field(), one.target())))
          .forEach(one -> wrong.add(one.field()));
    }
    if (!fits || !wrong.isEmpty()) {
      if (different.size() < MAX_LISTINGS) {
        long size = fits ? block.size() : placement.sizes.getOrDefault(start, block.size());
        different.add(
            new ElfEquivalenceResult.Function(
                block.name(),
                SideBySideDisassemblyFormatter.rows(pair, block, start, size, wrong)));
      }
      throw new ElfProofFailedException(FUNCTIONS, block.name());
    }
    equal++;
    published.explain(start, block.size());
  }

  private List<String> onlyPublished(List<ElfSectionsAndSymbols.Label> hints) {
    Set<String> ours = new HashSet<>();
    pair.structure.sections.labels().stream()
        .filter(ElfSectionsAndSymbols.Label::function)
        .forEach(label -> ours.add(ElfBlockAddressGuesser.stem(label.name())));
    return hints.stream()
        .filter(label -> !published.explained.get((int) label.start()))
        .map(ElfSectionsAndSymbols.Label::name)
        .filter(name -> !ours.contains(ElfBlockAddressGuesser.stem(name)))
        .distinct()
        .sorted()
        .limit(MAX_NAMES)
        .toList();
  }
}
