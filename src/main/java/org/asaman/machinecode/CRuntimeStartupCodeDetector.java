package org.asaman.machinecode;

import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.MALFORMED;
import static org.asaman.gate.facts.ElfEquivalenceResult.Cause.START_UP_CODE;
import static org.asaman.machinecode.ElfEquivalenceNotProvenException.require;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.asaman.machinecode.ElfRelocationTable.Relocation;

/// Recognizes the standard startup and shutdown routines, such as `_init`, that glibc and GCC add
/// to a shared library. These routines vary between toolchain versions, so all known variants of a
/// routine count as equivalent. An unknown variant is compared like any other function.
final class CRuntimeStartupCodeDetector {
  enum StartupRole {
    INIT,
    FINI,
    CONSTRUCTOR,
    DESTRUCTOR,
    HANDLE
  }

  private static final MachineCodeBytePattern INIT_PATTERN =
      new MachineCodeBytePattern(
          "f30f1efa? 4883ec08488b05 @slot 4885c07402ffd04883c408c3",
          "4883ec08488b05 @slot 4885c07405e8 @stub 4883c408c3");
  private static final MachineCodeBytePattern FINI_PATTERN =
      new MachineCodeBytePattern("f30f1efa? 4883ec084883c408c3");
  private static final MachineCodeBytePattern CONSTRUCTOR_PATTERN =
      new MachineCodeBytePattern(
          "f30f1efa? e9 @clones", "f30f1efa? eb @clones/1", "554889e55de9 @clones");

  // GCC's `register_tm_clones` and `deregister_tm_clones` load the start and the end of a table.
  // The patterns require both addresses to be equal, so the table is empty and the functions do
  // nothing.
  private static final String LOAD_CLONE_TABLE_BOUNDS = "488d3d @table 488d35 @table ";
  private static final MachineCodeBytePattern REGISTER_TM_CLONES_PATTERN =
      new MachineCodeBytePattern(
          LOAD_CLONE_TABLE_BOUNDS
              + "4829fe4889f048c1ee3f48c1f8034801c648d1fe7414488b05 @slot 4885c07408ffe0660f1f440000c3",
          LOAD_CLONE_TABLE_BOUNDS
              + "4829fe48c1fe034889f048c1e83f4801c648d1fe7414488b05 @slot 4885c07408ffe0660f1f440000c3",
          LOAD_CLONE_TABLE_BOUNDS
              + "b9020000004829fe48c1fe034889f0489948f7f94889c64885c0740e488b05 @slot 4885c07402ffe0c3");
  private static final MachineCodeBytePattern DEREGISTER_TM_CLONES_PATTERN =
      new MachineCodeBytePattern(
          "488d3d @table 488d05 @table 4839f87415488b05 @slot 4885c07409ffe00f1f8000000000c3",
          "488d3d @table 488d05 @table 4839f8740e488b05 @slot 4885c07402ffe0c3");
  private static final MachineCodeBytePattern DESTRUCTOR_PATTERN = buildDestructorPattern();

  final Map<Long, StartupRole> rolesByAddress = new HashMap<>();
  private final ElfMemoryImage image;
  private final ElfRelocationTable relocations;
  private final ElfProcedureLinkageTable plt;

  private static MachineCodeBytePattern buildDestructorPattern() {
    List<String> variants = new ArrayList<>();
    // `__dso_handle` points to itself, so loading its value (`mov`) and taking its address (`lea`)
    // are equivalent.
    for (String handleOpcode : List.of("488b3d", "488d3d")) {
      for (String call :
          List.of(
              "0c" + handleOpcode + " @handle e8 @stub",
              "0d" + handleOpcode + " @handle ff15 @direct")) {
        variants.add(
            "f30f1efa? 803d @flag 0075 @done/1 5548833d @slot 004889e574"
                + call
                + " e8 @clones c605 @flag 015dc3 6690? 0f1f00? 660f1f440000? 0f1f8000000000? c3");
      }
    }
    return new MachineCodeBytePattern(variants.toArray(String[]::new));
  }

  CRuntimeStartupCodeDetector(
      ElfMemoryImage image,
      ElfDynamicSection dynamicSection,
      ElfRelocationTable relocations,
      ElfProcedureLinkageTable plt) {
    this.image = image;
    this.relocations = relocations;
    this.plt = plt;
    var initMatch = INIT_PATTERN.matchAt(image, dynamicSection.get(ElfDynamicSection.Tag.INIT));
    if (initMatch != null) {
      requireImport(initMatch, initMatch.get("slot"), "__gmon_start__");
      assignRole(initMatch, StartupRole.INIT);
    }
    var finiMatch = FINI_PATTERN.matchAt(image, dynamicSection.get(ElfDynamicSection.Tag.FINI));
    if (finiMatch != null) {
      assignRole(finiMatch, StartupRole.FINI);
    }
    readFunctionPointers(
            dynamicSection.get(ElfDynamicSection.Tag.INIT_ARRAY),
            dynamicSection.get(ElfDynamicSection.Tag.INIT_ARRAYSZ))
        .forEach(this::detectConstructor);
    readFunctionPointers(
            dynamicSection.get(ElfDynamicSection.Tag.FINI_ARRAY),
            dynamicSection.get(ElfDynamicSection.Tag.FINI_ARRAYSZ))
        .forEach(this::detectDestructor);
  }

  private List<Long> readFunctionPointers(long arrayAddress, long size) {
    require(image.isMapped(arrayAddress, size, ElfMemoryImage.READ), MALFORMED, "initialisers");
    return relocations.entriesByAddress.subMap(arrayAddress, arrayAddress + size).keySet().stream()
        .map(relocations::pointerTargetAt)
        .toList();
  }

  private void detectConstructor(long address) {
    var match = CONSTRUCTOR_PATTERN.matchAt(image, address);
    if (match != null
        && detectTmCloneFunction(REGISTER_TM_CLONES_PATTERN, match, "_ITM_registerTMCloneTable")) {
      assignRole(match, StartupRole.CONSTRUCTOR);
    }
  }

  private void detectDestructor(long address) {
    var match = DESTRUCTOR_PATTERN.matchAt(image, address);
    if (match == null
        || !detectTmCloneFunction(
            DEREGISTER_TM_CLONES_PATTERN, match, "_ITM_deregisterTMCloneTable")) {
      return;
    }
    // Add 1 because a RIP-relative address counts from the end of the instruction, and these
    // instructions end with a one-byte immediate.
    long completedFlagAddress = match.get("flag") + 1;
    long gotSlot = match.get("slot") + 1;
    long dsoHandleAddress = match.get("handle");
    requireImport(match, gotSlot, "__cxa_finalize@GLIBC_2.2.5", "__cxa_finalize");
    require(
        match.get("done") == match.end() - 1
            && image.staysWritable(completedFlagAddress)
            && image.readUnsigned(completedFlagAddress, 1) == 0
            && dsoHandleAddress > 0
            && relocations.pointerTargetAt(dsoHandleAddress) == dsoHandleAddress
            && match.captures().getOrDefault("direct", gotSlot) == gotSlot,
        START_UP_CODE,
        "destructor");
    image.markAccounted(completedFlagAddress, 1);
    image.markAccounted(dsoHandleAddress, 8);
    relocations.markChecked(dsoHandleAddress);
    rolesByAddress.put(dsoHandleAddress, StartupRole.HANDLE);
    assignRole(match, StartupRole.DESTRUCTOR);
  }

  private boolean detectTmCloneFunction(
      MachineCodeBytePattern pattern, MachineCodeBytePattern.Match caller, String symbol) {
    var match = pattern.matchAt(image, caller.get("clones"));
    if (match == null) {
      return false;
    }
    requireImport(match, match.get("slot"), symbol);
    image.markAccounted(match.start(), match.end() - match.start());
    return true;
  }

  private void requireImport(
      MachineCodeBytePattern.Match match, long gotSlot, String... allowedSymbols) {
    Relocation relocation = relocations.entriesByAddress.get(gotSlot);
    require(
        relocation != null
            && relocation.type() == ElfRelocationTable.R_X86_64_GLOB_DAT
            && List.of(allowedSymbols).contains(relocation.symbol().versionedName())
            && (!match.captures().containsKey("stub")
                || relocation.symbol().versionedName().equals(plt.resolveStub(match.get("stub")))),
        START_UP_CODE,
        allowedSymbols[0]);
    relocations.markGotSlotChecked(gotSlot);
  }

  private void assignRole(MachineCodeBytePattern.Match match, StartupRole role) {
    require(!rolesByAddress.containsValue(role), START_UP_CODE, "repeated start-up code");
    image.markAccounted(match.start(), match.end() - match.start());
    rolesByAddress.put(match.start(), role);
  }
}
