package org.asaman.proof.machine;

import java.util.List;
import org.asaman.proof.machine.ElfDynamicSymbolReader.Symbol;
import org.asaman.proof.machine.ElfUnwindTableReader.Frame;

/// All that the loader and the unwinder read of a file. Section headers play no part in it.
record ElfSharedLibrary(
    ElfMemoryImage image,
    ElfDynamicSection dynamic,
    List<Symbol> symbols,
    ElfRelocationTable relocations,
    ElfProcedureLinkageTable plt,
    CRuntimeStartupCodeDetector startUp,
    List<Frame> frames) {
  static ElfSharedLibrary read(byte[] file, PublishedOrRebuilt side) {
    return ElfProofFailedException.reading(side, () -> read(new ElfMemoryImage(file, side)));
  }

  private static ElfSharedLibrary read(ElfMemoryImage image) {
    image.explain(0, 64);
    var dynamic = new ElfDynamicSection(image);
    var symbols = ElfDynamicSymbolReader.read(image, dynamic);
    var relocations = new ElfRelocationTable(image, dynamic, symbols);
    var plt = new ElfProcedureLinkageTable(image, dynamic, relocations);
    return new ElfSharedLibrary(
        image,
        dynamic,
        symbols,
        relocations,
        plt,
        new CRuntimeStartupCodeDetector(image, dynamic, relocations, plt),
        ElfUnwindTableReader.read(image));
  }
}
