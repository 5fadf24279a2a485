package org.asaman.machinecode;

import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.LINKING;
import static org.asaman.machinecode.ElfEquivalenceNotProvenException.require;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.asaman.machinecode.ElfRelocationTable.Relocation;
import org.asaman.machinecode.ElfUnwindTableReader.UnwindEntry;
import org.jspecify.annotations.Nullable;

/// Parses and validates the procedure linkage table (PLT) of an ELF file, which holds the stubs for
/// calling dynamically linked functions.
final class ElfProcedureLinkageTable {
  static final MachineCodeBytePattern STUB_PATTERN =
      new MachineCodeBytePattern("f30f1efa? f2? ff25 @slot");
  private static final MachineCodeBytePattern LAZY_BINDING_PATTERN =
      new MachineCodeBytePattern("f30f1efa? 68 #index f2? e9 @head");
  private static final MachineCodeBytePattern HEADER_PATTERN =
      new MachineCodeBytePattern("ff35 @module f2? ff25 @resolver");

  private final ElfMemoryImage image;
  private final ElfRelocationTable relocations;
  private final Map<Long, String> symbolsByStubAddress = new HashMap<>();
  private final Set<String> symbolsWithStub = new HashSet<>();
  private long headerAddress = -1;

  ElfProcedureLinkageTable(
      ElfMemoryImage image, ElfDynamicSection dynamicSection, ElfRelocationTable relocations) {
    this.image = image;
    this.relocations = relocations;
    long gotAddress = dynamicSection.get(ElfDynamicSection.Tag.PLTGOT);
    if (dynamicSection.has(ElfDynamicSection.Tag.PLTGOT)
        || dynamicSection.has(ElfDynamicSection.Tag.JMPREL)) {
      require(
          image.isMapped(gotAddress, 24, ElfMemoryImage.WRITE)
              && image.readUnsigned(gotAddress + 8, 8) == 0
              && image.readUnsigned(gotAddress + 16, 8) == 0,
          LINKING,
          "DT_PLTGOT");
      image.markAccounted(gotAddress, 24);
    }
    for (int i = 0; i < relocations.pltEntries.size(); i++) {
      long gotSlot = relocations.pltEntries.get(i).address();
      var entry = matchAndMarkAccounted(LAZY_BINDING_PATTERN, image.readUnsigned(gotSlot, 8));
      require(
          entry.get("index") == i && (i == 0 || entry.get("head") == headerAddress),
          LINKING,
          "PLT");
      headerAddress = entry.get("head");
      relocations.markGotSlotChecked(gotSlot);
      var stub = STUB_PATTERN.matchAt(image, entry.start() - 6);
      require(
          stub == null || (stub.get("slot") == gotSlot && resolveStub(stub.start()) != null),
          LINKING,
          "PLT");
    }
    if (!relocations.pltEntries.isEmpty()) {
      validateHeader(gotAddress);
    } else {
      // GNU ld writes the PLT header after the `_init` function even if no stub uses the header.
      long unusedHeaderAddress = dynamicSection.get(ElfDynamicSection.Tag.INIT) + 32;
      if (HEADER_PATTERN.matchAt(image, unusedHeaderAddress) != null) {
        headerAddress = unusedHeaderAddress;
        validateHeader(gotAddress);
      }
    }
  }

  private void validateHeader(long gotAddress) {
    var match = matchAndMarkAccounted(HEADER_PATTERN, headerAddress);
    require(
        match.get("module") == gotAddress + 8 && match.get("resolver") == gotAddress + 16,
        LINKING,
        "PLT");
  }

  private MachineCodeBytePattern.Match matchAndMarkAccounted(
      MachineCodeBytePattern pattern, long address) {
    var match = pattern.matchAt(image, address);
    if (match == null) {
      throw new ElfEquivalenceNotProvenException(LINKING, "PLT");
    }
    image.markAccounted(address, match.end() - address);
    return match;
  }

  /// Returns the name of the symbol that the PLT stub at `address` calls, or null if there is no
  /// valid stub. The first lookup also marks the stub's bytes as accounted for, so that they are
  /// not reported as hidden code.
  @Nullable String resolveStub(long address) {
    return symbolsByStubAddress.computeIfAbsent(
        address,
        _ -> {
          var stub = STUB_PATTERN.matchAt(image, address);
          Relocation slotRelocation =
              stub == null ? null : relocations.entriesByAddress.get(stub.get("slot"));
          if (stub == null
              || slotRelocation == null
              || (slotRelocation.type() != ElfRelocationTable.R_X86_64_JUMP_SLOT
                  && slotRelocation.type() != ElfRelocationTable.R_X86_64_GLOB_DAT)) {
            return null;
          }
          // Reject a second stub for the same symbol. Stubs are compared by symbol, so two
          // different addresses would otherwise count as equal.
          if (!symbolsWithStub.add(slotRelocation.symbol().versionedName())) {
            return null;
          }
          image.markAccounted(address, stub.end() - address);
          relocations.markGotSlotChecked(slotRelocation.address());
          return slotRelocation.symbol().versionedName();
        });
  }

  @Nullable String findCachedStubSymbol(long address) {
    return symbolsByStubAddress.get(address);
  }

  /// Returns true if `unwindEntry` is the stack unwinding entry that GNU ld generates for the
  /// procedure linkage table (PLT).
  boolean isPltUnwindEntry(UnwindEntry unwindEntry) {
    if (!unwindEntry.commonInfo().rules().equals("zR 017810 0c07089001")) {
      return false;
    }
    if (unwindEntry.start() == headerAddress) {
      // The unwind rule contains the offset at which a stub's `push` ends: 9 if the stub starts
      // with `endbr64`, and otherwise 11.
      String offsetAfterPushHex =
          !relocations.pltEntries.isEmpty() && image.readUnsigned(headerAddress + 16, 1) == 0xf3
              ? "9"
              : "b";
      return unwindEntry.size() == 16L * (relocations.pltEntries.size() + 1)
          && unwindEntry
              .rules()
              .equals("0e10460e184a0f0b770880003f1a3" + offsetAfterPushHex + "2a332422");
    }
    if (!symbolsByStubAddress.containsKey(unwindEntry.start()) || !unwindEntry.rules().isEmpty()) {
      return false;
    }
    int stubBytes = image.readUnsigned(unwindEntry.start(), 1) == 0xf3 ? 16 : 8;
    long address = unwindEntry.start();
    while (address < unwindEntry.start() + unwindEntry.size()
        && symbolsByStubAddress.containsKey(address)) {
      address += stubBytes;
    }
    return unwindEntry.size() > 0 && address == unwindEntry.start() + unwindEntry.size();
  }
}
