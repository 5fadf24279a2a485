package org.asaman.proof.machine;

import java.util.List;
import org.asaman.proof.machine.Symbols.Symbol;
import org.asaman.proof.machine.Unwind.Frame;

/// All that the loader and the unwinder read of a file. Section headers play no part in it.
record Library(
    Image image,
    Dynamic dynamic,
    List<Symbol> symbols,
    Relocations relocations,
    Plt plt,
    StartUp startUp,
    List<Frame> frames) {
  static Library read(byte[] file, Side side) {
    return NoProof.reading(side, () -> read(new Image(file, side)));
  }

  private static Library read(Image image) {
    image.explain(0, 64);
    var dynamic = new Dynamic(image);
    var symbols = Symbols.read(image, dynamic);
    var relocations = new Relocations(image, dynamic, symbols);
    var plt = new Plt(image, dynamic, relocations);
    return new Library(
        image,
        dynamic,
        symbols,
        relocations,
        plt,
        new StartUp(image, dynamic, relocations, plt),
        Unwind.read(image));
  }
}
