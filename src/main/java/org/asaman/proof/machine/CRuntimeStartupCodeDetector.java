package org.asaman.proof.machine;

import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.MALFORMED;
import static org.asaman.proof.machine.ElfEquivalenceResult.Cause.START_UP_CODE;
import static org.asaman.proof.machine.ElfProofFailedException.require;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.asaman.proof.machine.ElfRelocationTable.Relocation;

/// Recognises the start-up code of glibc and GCC by its bytes and by where its references lead. All
/// forms of a role do the same. Code in any other form is compared like every function.
final class CRuntimeStartupCodeDetector {
  enum Role {
    INIT,
    FINI,
    CONSTRUCTOR,
    DESTRUCTOR,
    HANDLE
  }

  private static final MachineCodeBytePattern INIT =
      new MachineCodeBytePattern(
          "f30f1efa? 4883ec08488b05 @slot 4885c07402ffd04883c408c3",
          "4883ec08488b05 @slot 4885c07405e8 @stub 4883c408c3");
  private static final MachineCodeBytePattern FINI =
      new MachineCodeBytePattern("f30f1efa? 4883ec084883c408c3");
  private static final MachineCodeBytePattern CONSTRUCTOR =
      new MachineCodeBytePattern(
          "f30f1efa? e9 @clones", "f30f1efa? eb @clones/1", "554889e55de9 @clones");

  // The table of clones starts where it ends, so these two functions return at once.
  private static final String TABLE = "488d3d @table 488d35 @table ";
  private static final MachineCodeBytePattern REGISTER =
      new MachineCodeBytePattern(
          TABLE
              + "4829fe4889f048c1ee3f48c1f8034801c648d1fe7414488b05 @slot 4885c07408ffe0660f1f440000c3",
          TABLE
              + "4829fe48c1fe034889f048c1e83f4801c648d1fe7414488b05 @slot 4885c07408ffe0660f1f440000c3",
          TABLE
              + "b9020000004829fe48c1fe034889f0489948f7f94889c64885c0740e488b05 @slot 4885c07402ffe0c3");
  private static final MachineCodeBytePattern DEREGISTER =
      new MachineCodeBytePattern(
          "488d3d @table 488d05 @table 4839f87415488b05 @slot 4885c07409ffe00f1f8000000000c3",
          "488d3d @table 488d05 @table 4839f8740e488b05 @slot 4885c07402ffe0c3");
  private static final MachineCodeBytePattern DESTRUCTOR = destructors();

  final Map<Long, Role> roles = new HashMap<>();
  private final ElfMemoryImage image;
  private final ElfRelocationTable relocations;
  private final ElfProcedureLinkageTable plt;

  private static MachineCodeBytePattern destructors() {
    List<String> forms = new ArrayList<>();
    // The handle points to itself, so loading it and taking its address are the same.
    for (String handle : List.of("488b3d", "488d3d")) {
      for (String call :
          List.of("0c" + handle + " @handle e8 @stub", "0d" + handle + " @handle ff15 @direct")) {
        forms.add(
            "f30f1efa? 803d @flag 0075 @done/1 5548833d @slot 004889e574"
                + call
                + " e8 @clones c605 @flag 015dc3 6690? 0f1f00? 660f1f440000? 0f1f8000000000? c3");
      }
    }
    return new MachineCodeBytePattern(forms.toArray(String[]::new));
  }

  CRuntimeStartupCodeDetector(
      ElfMemoryImage image,
      ElfDynamicSection dynamic,
      ElfRelocationTable relocations,
      ElfProcedureLinkageTable plt) {
    this.image = image;
    this.relocations = relocations;
    this.plt = plt;
    var init = INIT.at(image, dynamic.get(ElfDynamicSection.Tag.INIT));
    if (init != null) {
      imports(init, init.get("slot"), "__gmon_start__");
      accept(init, Role.INIT);
    }
    var fini = FINI.at(image, dynamic.get(ElfDynamicSection.Tag.FINI));
    if (fini != null) {
      accept(fini, Role.FINI);
    }
    entries(
            dynamic.get(ElfDynamicSection.Tag.INIT_ARRAY),
            dynamic.get(ElfDynamicSection.Tag.INIT_ARRAYSZ))
        .forEach(this::constructor);
    entries(
            dynamic.get(ElfDynamicSection.Tag.FINI_ARRAY),
            dynamic.get(ElfDynamicSection.Tag.FINI_ARRAYSZ))
        .forEach(this::destructor);
  }

  private List<Long> entries(long array, long size) {
    require(image.has(array, size, ElfMemoryImage.READ), MALFORMED, "initialisers");
    return relocations.all.subMap(array, array + size).keySet().stream()
        .map(relocations::pointer)
        .toList();
  }

  private void constructor(long address) {
    var code = CONSTRUCTOR.at(image, address);
    if (code != null && clones(REGISTER, code, "_ITM_registerTMCloneTable")) {
      accept(code, Role.CONSTRUCTOR);
    }
  }

  private void destructor(long address) {
    var code = DESTRUCTOR.at(image, address);
    if (code == null || !clones(DEREGISTER, code, "_ITM_deregisterTMCloneTable")) {
      return;
    }
    // In these instructions one more byte follows the address.
    long flag = code.get("flag") + 1;
    long slot = code.get("slot") + 1;
    long handle = code.get("handle");
    imports(code, slot, "__cxa_finalize@GLIBC_2.2.5", "__cxa_finalize");
    require(
        code.get("done") == code.end() - 1
            && image.staysWritable(flag)
            && image.read(flag, 1) == 0
            && handle > 0
            && relocations.pointer(handle) == handle
            && code.values().getOrDefault("direct", slot) == slot,
        START_UP_CODE,
        "destructor");
    image.explain(flag, 1);
    image.explain(handle, 8);
    relocations.use(handle);
    roles.put(handle, Role.HANDLE);
    accept(code, Role.DESTRUCTOR);
  }

  private boolean clones(
      MachineCodeBytePattern template, MachineCodeBytePattern.Match caller, String symbol) {
    var code = template.at(image, caller.get("clones"));
    if (code == null) {
      return false;
    }
    imports(code, code.get("slot"), symbol);
    image.explain(code.start(), code.end() - code.start());
    return true;
  }

  private void imports(MachineCodeBytePattern.Match code, long slot, String... names) {
    Relocation entry = relocations.all.get(slot);
    require(
        entry != null
            && entry.type() == ElfRelocationTable.GLOB_DAT
            && List.of(names).contains(entry.symbol().key())
            && (!code.values().containsKey("stub")
                || entry.symbol().key().equals(plt.symbol(code.get("stub")))),
        START_UP_CODE,
        names[0]);
    relocations.useSlot(slot);
  }

  private void accept(MachineCodeBytePattern.Match code, Role role) {
    require(!roles.containsValue(role), START_UP_CODE, "repeated start-up code");
    image.explain(code.start(), code.end() - code.start());
    roles.put(code.start(), role);
  }
}
