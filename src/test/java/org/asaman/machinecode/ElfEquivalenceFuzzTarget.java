package org.asaman.machinecode;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A fuzz target that applies its input as mutations to two equivalent ELF libraries. Starting from
/// valid files lets the fuzzer reach every parser.
///
/// Each mutation has four bytes: one selects the library, two give the offset, and one is the new
/// value.
public final class ElfEquivalenceFuzzTarget {
  private static final List<byte[]> EQUIVALENT_LIBRARIES = compileLibraries();

  private ElfEquivalenceFuzzTarget() {}

  private static List<byte[]> compileLibraries() {
    try {
      Path directory = Files.createTempDirectory("asaman-fuzz");
      return List.of(
          ElfLibraryPairFixture.compileAsPublished(directory, ElfLibraryPairFixture.C_SOURCE),
          ElfLibraryPairFixture.compileAsRebuilt(directory, ElfLibraryPairFixture.C_SOURCE));
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  public static void read(byte[] data) {
    byte[][] files = {
      EQUIVALENT_LIBRARIES.getFirst().clone(), EQUIVALENT_LIBRARIES.getLast().clone()
    };
    for (var mutations = ByteBuffer.wrap(data); mutations.remaining() >= 4; ) {
      byte[] file = files[mutations.get() & 1];
      file[mutations.getChar() % file.length] = mutations.get();
    }
    try {
      var _ = ElfEquivalenceProver.compare(files[0], files[1]);
    } catch (IllegalArgumentException e) {
      throw new AssertionError("The comparison must answer with a cause", e);
    }
  }
}
