package org.asaman.machinecode;

import java.util.List;
import org.asaman.gate.facts.ElfComparisonSide;
import org.asaman.machinecode.ElfDynamicSymbolReader.DynamicSymbol;
import org.asaman.machinecode.ElfUnwindTableReader.UnwindEntry;

/// The parts of an ELF shared library that the dynamic loader and the stack unwinder read. Section
/// headers are left out, because they have no effect at run time.
record ElfSharedLibrary(
    ElfMemoryImage image,
    ElfDynamicSection dynamicSection,
    List<DynamicSymbol> symbols,
    ElfRelocationTable relocations,
    ElfProcedureLinkageTable plt,
    CRuntimeStartupCodeDetector startupCode,
    List<UnwindEntry> unwindEntries) {
  static ElfSharedLibrary read(byte[] fileBytes, ElfComparisonSide side) {
    return ElfEquivalenceNotProvenException.attributeFailureTo(
        side, () -> read(new ElfMemoryImage(fileBytes, side)));
  }

  private static ElfSharedLibrary read(ElfMemoryImage image) {
    image.markAccounted(0, 64);
    var dynamicSection = new ElfDynamicSection(image);
    var symbols = ElfDynamicSymbolReader.read(image, dynamicSection);
    var relocations = new ElfRelocationTable(image, dynamicSection, symbols);
    var plt = new ElfProcedureLinkageTable(image, dynamicSection, relocations);
    return new ElfSharedLibrary(
        image,
        dynamicSection,
        symbols,
        relocations,
        plt,
        new CRuntimeStartupCodeDetector(image, dynamicSection, relocations, plt),
        ElfUnwindTableReader.read(image));
  }
}
