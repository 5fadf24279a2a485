package org.asaman.proof.machine;

import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.LINKING;
import static org.asaman.proof.machine.ElfProofFailedException.require;

import java.util.Objects;
import org.asaman.proof.machine.ElfFunctionAndDataBlocks.Block;
import org.asaman.proof.machine.RebuiltX86FunctionLayout.Reference;

/// Checks that functions keep their order, alignment and distances, and what runs after each.
final class ElfFunctionLayoutComparer {
  private static final int WIDE_ALIGNMENT = 32;

  private ElfFunctionLayoutComparer() {}

  static void check(PublishedToRebuiltAddressMap pair) {
    ElfMemoryImage rebuilt = pair.rebuilt.image();
    boolean wide =
        pair.structure.sections.headers().stream()
            .anyMatch(header -> header.code() && header.align() >= WIDE_ALIGNMENT);
    long lastEnd = 0;
    long lastShift = 0;
    boolean resized = false;
    for (RebuiltX86FunctionLayout code : pair.functions) {
      Block block = code.block();
      long shift = pair.shifts.getOrDefault(block, -block.end());
      String where = "position of " + block.name();
      require(
          block.start() + shift >= lastEnd + lastShift
              && shift % block.align() == 0
              && pair.published
                  .image()
                  .has(block.start() + shift, pair.publishedSize(block), ElfMemoryImage.EXECUTE),
          LINKING,
          where);
      // Assembly can use the distance between neighbours as a plain number.
      boolean realigned =
          wide && block.start() % WIDE_ALIGNMENT == 0 && shift % WIDE_ALIGNMENT == 0;
      require(
          shift == lastShift
              || realigned
              || resized
              || !onlyPadding(rebuilt, lastEnd, block.start()),
          LINKING,
          where);
      if (!pair.rewritten.containsKey(block)) {
        checkNeighbours(pair, code, shift, where);
      }
      resized = pair.publishedSize(block) != block.size();
      lastEnd = block.end();
      lastShift = shift + pair.publishedSize(block) - block.size();
    }
  }

  private static void checkNeighbours(
      PublishedToRebuiltAddressMap pair, RebuiltX86FunctionLayout code, long shift, String where) {
    for (Reference reference : code.references()) {
      // The assembler fills in the distance to a function of the same source file.
      boolean toFunction =
          !pair.rewritten.isEmpty() && pair.structure.functions.containsKey(reference.target());
      require(
          toFunction
              || pair.structure.links.containsKey((long) reference.field())
              || pair.follow(reference, shift) == reference.target() + shift,
          LINKING,
          where);
    }
    require(
        code.end() == RebuiltX86FunctionLayout.End.STOPS || sameFollower(pair, code, shift),
        LINKING,
        "end of " + code.block().name());
  }

  private static boolean onlyPadding(ElfMemoryImage image, long from, long to) {
    return image.has(from, to - from, ElfMemoryImage.EXECUTE)
        && ElfPaddingValidator.skip(image, from, to) == to;
  }

  private static boolean sameFollower(
      PublishedToRebuiltAddressMap pair, RebuiltX86FunctionLayout code, long shift) {
    ElfMemoryImage rebuilt = pair.rebuilt.image();
    ElfMemoryImage published = pair.published.image();
    long ours = ElfPaddingValidator.afterNoOperations(rebuilt, code.block().end());
    long theirs = ElfPaddingValidator.afterNoOperations(published, code.block().end() + shift);
    if (pair.structure.functions.containsKey(ours)) {
      Block follower = pair.structure.functions.get(ours);
      return (code.end() == RebuiltX86FunctionLayout.End.CALLS
              && pair.rewritten.containsKey(follower))
          ? Objects.equals(pair.shifts.get(follower), theirs - ours)
          : pair.same(0, ours, theirs);
    }
    // Start-up code may follow, in any form. A compiler ends with a call only if it never returns.
    return isTrap(rebuilt, ours)
        ? isTrap(published, theirs)
        : code.end() == RebuiltX86FunctionLayout.End.CALLS;
  }

  private static boolean isTrap(ElfMemoryImage image, long address) {
    return image.has(address, 1, ElfMemoryImage.EXECUTE) && image.read(address, 1) == 0xcc;
  }
}
