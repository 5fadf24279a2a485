package org.asaman.proof.compare.diff;

import org.asaman.proof.compare.machinecode.AuditwheelBundledLibraries;
import org.asaman.proof.result.ElfEquivalenceResult;

/// Tries to prove that two ELF files have equivalent machine code. The command line supplies it.

public interface MachineCodeProver {
  /// Compares a published ELF file with its rebuild, and allows the changes that auditwheel makes
  /// to link the file to `bundledLibraries`. A malformed file is reported in the result and never
  /// causes an exception.
  ElfEquivalenceResult compare(
      byte[] publishedBytes, byte[] rebuiltBytes, AuditwheelBundledLibraries bundledLibraries);
}
