package org.asaman.machinecode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Runs the ELF equivalence prover for `bench/verify/machine_code.py`. The two arguments are the
/// paths of the published and the rebuilt library.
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
