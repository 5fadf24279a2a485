package org.asaman.proof.machine;

import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.LINKING;
import static org.asaman.proof.machine.ElfProofFailedException.require;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.asaman.proof.machine.ElfRelocationTable.Relocation;
import org.asaman.proof.machine.ElfUnwindTableReader.Frame;
import org.jspecify.annotations.Nullable;

/// The procedure linkage table: the stubs through which code calls a symbol.
final class ElfProcedureLinkageTable {
  static final MachineCodeBytePattern STUB = new MachineCodeBytePattern("f30f1efa? f2? ff25 @slot");
  private static final MachineCodeBytePattern LAZY =
      new MachineCodeBytePattern("f30f1efa? 68 #index f2? e9 @head");
  private static final MachineCodeBytePattern HEAD =
      new MachineCodeBytePattern("ff35 @module f2? ff25 @resolver");

  private final ElfMemoryImage image;
  private final ElfRelocationTable relocations;
  private final Map<Long, String> stubs = new HashMap<>();
  private final Set<String> symbols = new HashSet<>();
  private long head = -1;

  ElfProcedureLinkageTable(
      ElfMemoryImage image, ElfDynamicSection dynamic, ElfRelocationTable relocations) {
    this.image = image;
    this.relocations = relocations;
    long got = dynamic.get(ElfDynamicSection.Tag.PLTGOT);
    if (dynamic.has(ElfDynamicSection.Tag.PLTGOT) || dynamic.has(ElfDynamicSection.Tag.JMPREL)) {
      require(
          image.has(got, 24, ElfMemoryImage.WRITE)
              && image.read(got + 8, 8) == 0
              && image.read(got + 16, 8) == 0,
          LINKING,
          "DT_PLTGOT");
      image.explain(got, 24);
    }
    for (int i = 0; i < relocations.lazy.size(); i++) {
      long slot = relocations.lazy.get(i).address();
      var entry = explain(LAZY, image.read(slot, 8));
      require(entry.get("index") == i && (i == 0 || entry.get("head") == head), LINKING, "PLT");
      head = entry.get("head");
      relocations.useSlot(slot);
      var stub = STUB.at(image, entry.start() - 6);
      require(
          stub == null || (stub.get("slot") == slot && symbol(stub.start()) != null),
          LINKING,
          "PLT");
    }
    if (!relocations.lazy.isEmpty()) {
      explainHead(got);
    } else {
      // GNU ld writes the head after the initialiser even if no stub needs it.
      long unused = dynamic.get(ElfDynamicSection.Tag.INIT) + 32;
      if (HEAD.at(image, unused) != null) {
        head = unused;
        explainHead(got);
      }
    }
  }

  private void explainHead(long got) {
    var match = explain(HEAD, head);
    require(match.get("module") == got + 8 && match.get("resolver") == got + 16, LINKING, "PLT");
  }

  private MachineCodeBytePattern.Match explain(MachineCodeBytePattern template, long address) {
    var match = template.at(image, address);
    if (match == null) {
      throw new ElfProofFailedException(LINKING, "PLT");
    }
    image.explain(address, match.end() - address);
    return match;
  }

  /// Explains the stub at this address and gives its symbol, or null if there is no stub.
  @Nullable String symbol(long address) {
    return stubs.computeIfAbsent(
        address,
        _ -> {
          var stub = STUB.at(image, address);
          Relocation slot = stub == null ? null : relocations.all.get(stub.get("slot"));
          if (stub == null
              || slot == null
              || (slot.type() != ElfRelocationTable.JUMP_SLOT
                  && slot.type() != ElfRelocationTable.GLOB_DAT)) {
            return null;
          }
          // Two stubs of one symbol would have two addresses, and one meaning.
          if (!symbols.add(slot.symbol().key())) {
            return null;
          }
          image.explain(address, stub.end() - address);
          relocations.useSlot(slot.address());
          return slot.symbol().key();
        });
  }

  @Nullable String knownStub(long address) {
    return stubs.get(address);
  }

  /// Whether this is the unwind entry that GNU ld writes for its stubs.
  boolean owns(Frame frame) {
    if (!frame.common().rules().equals("zR 017810 0c07089001")) {
      return false;
    }
    if (frame.start() == head) {
      // The rule names the offset in a stub at which the stack has grown.
      String afterPush =
          !relocations.lazy.isEmpty() && image.read(head + 16, 1) == 0xf3 ? "9" : "b";
      return frame.size() == 16L * (relocations.lazy.size() + 1)
          && frame.rules().equals("0e10460e184a0f0b770880003f1a3" + afterPush + "2a332422");
    }
    if (!stubs.containsKey(frame.start()) || !frame.rules().isEmpty()) {
      return false;
    }
    int step = image.read(frame.start(), 1) == 0xf3 ? 16 : 8;
    long at = frame.start();
    while (at < frame.start() + frame.size() && stubs.containsKey(at)) {
      at += step;
    }
    return frame.size() > 0 && at == frame.start() + frame.size();
  }
}
