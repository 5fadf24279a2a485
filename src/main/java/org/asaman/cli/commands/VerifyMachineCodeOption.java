package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.util.Optional;
import org.asaman.check.compare.diff.MachineCodeProver;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.formats.problem.Hint;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.machinecode.ElfEquivalenceProver;
import picocli.CommandLine.Option;

/// The `--machine-code` option, which turns on the verification of compiled code in published
/// wheels.
final class VerifyMachineCodeOption {
  @Option(
      names = "--machine-code",
      description =
          "Also verify compiled code, using the conda-forge compiler closest to the"
              + " publisher's. Only for x86-64 Linux.")
  boolean enabled;

  void checkEnabledIfRequired(VerificationPolicy policy) {
    throwUsageIf(
        !enabled && policy.requiredLevel() == WheelMatchLevel.EQUIVALENT,
        "the required result `equivalent` is only possible with `--machine-code`",
        Hint.of("pass `--machine-code` to also verify compiled code"));
  }

  Optional<MachineCodeProver> prover() {
    return enabled ? Optional.of(ElfEquivalenceProver::compare) : Optional.empty();
  }
}
