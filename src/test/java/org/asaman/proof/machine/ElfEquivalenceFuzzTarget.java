package org.asaman.proof.machine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Reads the input as changes to a proven pair of libraries, so that it reaches every reader. Each
/// change has four bytes: the file, two for the offset, and the new value.
public final class ElfEquivalenceFuzzTarget {
  private static final List<byte[]> PAIR = compile();

  private ElfEquivalenceFuzzTarget() {}

  private static List<byte[]> compile() {
    try {
      Path folder = Files.createTempDirectory("asaman-fuzz");
      return List.of(
          ElfLibraryPairFixture.published(folder, ElfLibraryPairFixture.SOURCE),
          ElfLibraryPairFixture.rebuilt(folder, ElfLibraryPairFixture.SOURCE));
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  public static void read(byte[] data) {
    byte[][] files = {PAIR.getFirst().clone(), PAIR.getLast().clone()};
    for (var changes = ByteBuffer.wrap(data); changes.remaining() >= 4; ) {
      byte[] file = files[changes.get() & 1];
      file[changes.getChar() % file.length] = changes.get();
    }
    try {
      var _ = ElfEquivalenceProver.compare(files[0], files[1]);
    } catch (IllegalArgumentException e) {
      throw new AssertionError("The comparison must answer with a cause", e);
    }
  }
}
