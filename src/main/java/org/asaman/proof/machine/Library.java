package org.asaman.proof.machine;

import java.util.List;
import org.asaman.proof.machine.Symbols.Symbol;
import org.asaman.proof.machine.Unwind.Frame;

/// All that the loader and the unwinder read of a file. Section headers play no part in it.
///
/// @param bundle the added libraries that the published file needs
record Library(
    Image image,
    Bundle bundle,
    Dynamic dynamic,
    List<Symbol> symbols,
    Relocations relocations,
    Plt plt,
    StartUp startUp,
    List<Frame> frames) {
  static Library read(byte[] file, Side side, Bundle offered) {
    return NoProof.reading(side, () -> read(new Image(file, side), side, offered));
  }

  private static Library read(Image image, Side side, Bundle offered) {
    image.explain(0, 64);
    var dynamic = new Dynamic(image);
    Bundle bundle = side == Side.PUBLISHED ? offered.neededBy(dynamic.needed) : offered;
    var symbols = Symbols.read(image, dynamic, name -> bundle.has(name, side));
    var relocations = new Relocations(image, dynamic, symbols);
    var plt = new Plt(image, dynamic, relocations);
    return new Library(
        image,
        bundle,
        dynamic,
        symbols,
        relocations,
        plt,
        new StartUp(image, dynamic, relocations, plt),
        Unwind.read(image));
  }
}
