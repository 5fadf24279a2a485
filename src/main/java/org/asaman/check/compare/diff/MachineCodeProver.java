package org.asaman.check.compare.diff;

import org.asaman.gate.facts.ElfEquivalenceResult;

/// Tries to prove that two ELF files have equivalent machine code. The command line supplies it.
public interface MachineCodeProver {
  /// Compares a published ELF file with its rebuild, and allows the changes that auditwheel makes
  /// to link the file to `bundledLibraries`. A malformed file is reported in the result and never
  /// causes an exception.
  ElfEquivalenceResult compare(
      byte[] publishedBytes, byte[] rebuiltBytes, AuditwheelBundledLibraries bundledLibraries);
}
