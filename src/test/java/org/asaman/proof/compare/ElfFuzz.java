package org.asaman.proof.compare;

import java.io.IOException;

/// Reads the sections of a library.
public final class ElfFuzz {
  private ElfFuzz() {}

  public static void read(byte[] data) throws IOException {
    var _ = BuildTraces.of(data).flatMap(BuildTraces::python);
    var _ = MachineCode.librariesIn(data);
    var _ = ElfFile.sections(data);
  }
}
