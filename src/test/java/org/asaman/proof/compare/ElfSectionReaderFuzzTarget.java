package org.asaman.proof.compare;

import java.io.IOException;

/// Reads the sections of a library.
public final class ElfSectionReaderFuzzTarget {
  private ElfSectionReaderFuzzTarget() {}

  public static void read(byte[] data) throws IOException {
    var _ = ElfCompilerInfo.of(data).flatMap(ElfCompilerInfo::python);
    var _ = ElfSymbolAndStringComparer.librariesIn(data);
    var _ = ElfSectionReader.sections(data);
  }
}
