package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import org.asaman.formats.problem.Hint;
import org.asaman.proof.result.WheelMatchLevel;
import org.asaman.proof.result.policy.VerificationPolicy;
import picocli.CommandLine.Option;

/// The `--machine-code` option, which also verifies the compiled binaries in published wheels.
final class VerifyMachineCodeOption {
  @Option(
      names = "--machine-code",
      description =
          "Prove machine code with the compiler nearest to the publisher's, from conda-forge. Only for x86-64 Linux.")
  boolean enabled;

  void checkEnabledIfRequired(VerificationPolicy policy) {
    throwUsageIf(
        !enabled && policy.requiredLevel() == WheelMatchLevel.EQUIVALENT,
        "the required result, equivalent, needs a proof of machine code",
        Hint.of("add --machine-code"));
  }
}
