package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import org.asaman.formats.problem.Hint;
import org.asaman.proof.model.Result;
import org.asaman.proof.policy.Policy;
import picocli.CommandLine.Option;

/// `--machine-code`, for the commands that verify published wheels.
final class MachineCodeOption {
  @Option(
      names = "--machine-code",
      description =
          "Prove machine code with the compiler nearest to the publisher's, from conda-forge. Only for x86-64 Linux.")
  boolean enabled;

  void check(Policy policy) {
    throwUsageIf(
        !enabled && policy.require() == Result.EQUIVALENT,
        "the required result, equivalent, needs a proof of machine code",
        Hint.of("add --machine-code"));
  }
}
