package org.asaman.check.compare.diff;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Compiles the shared libraries that form the seed corpus of the ELF fuzzer.
final class ElfFuzzSeedGenerator {
  private ElfFuzzSeedGenerator() {}

  /// Returns three builds of one library: with debug information, with compressed debug
  /// information, and stripped.
  static List<byte[]> compileSeeds(Path directory) throws Exception {
    return List.of(
        CompiledFileFixture.compileLibraryWithString(directory, "seed"),
        CompiledFileFixture.compileLibraryWithString(directory, "seed", "-gz=zlib"),
        CompiledFileFixture.compileLibraryWithString(directory, "seed", "-s"));
  }

  /// Compiles the seed libraries in the directory `args[0]` and writes them to the directory
  /// `args[1]`.
  public static void main(String[] args) throws Exception {
    List<byte[]> seeds = compileSeeds(Path.of(args[0]));
    for (int i = 0; i < seeds.size(); i++) {
      Files.write(Path.of(args[1], "seed-" + i), seeds.get(i));
    }
  }
}
