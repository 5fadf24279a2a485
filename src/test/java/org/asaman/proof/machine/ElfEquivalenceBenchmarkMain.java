package org.asaman.proof.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Compares two files for bench/machine_code.py. Arguments: the published and the rebuilt file.
public final class ElfEquivalenceBenchmarkMain {
  private ElfEquivalenceBenchmarkMain() {}

  public static void main(String[] args) throws IOException {
    var result =
        ElfEquivalenceProver.compare(
            Files.readAllBytes(Path.of(args[0])), Files.readAllBytes(Path.of(args[1])));
    System.out.println(result);
    System.exit(result.isProven() ? 0 : 1);
  }
}
