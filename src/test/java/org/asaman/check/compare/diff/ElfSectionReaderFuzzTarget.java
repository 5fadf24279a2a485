package org.asaman.check.compare.diff;

import java.io.IOException;
import org.asaman.formats.wheel.ElfSectionReader;

/// A fuzz target that parses its input as an ELF shared library.
public final class ElfSectionReaderFuzzTarget {
  private ElfSectionReaderFuzzTarget() {}

  public static void read(byte[] data) throws IOException {
    var _ = ElfCompilerInfo.of(data).flatMap(ElfCompilerInfo::pythonVersion);
    var _ = ElfSymbolAndStringComparer.findStaticLibraries(data);
    var _ = ElfSectionReader.readSections(data);
  }
}
