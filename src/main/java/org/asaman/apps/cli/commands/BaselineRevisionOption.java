package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.util.Map;
import java.util.Optional;
import org.asaman.formats.problem.Hint;
import org.asaman.proof.input.BaselineRevision;
import picocli.CommandLine.Option;

/// The option that limits a verification to what a change adds.
final class BaselineRevisionOption {
  @Option(
      names = "--since",
      paramLabel = "REF",
      description =
          "Verify only the files that are new since this git revision or older lock file.")
  Optional<String> reference = Optional.empty();

  Optional<BaselineRevision> baseline(boolean applies, Map<String, String> environment) {
    throwUsageIf(
        reference.isPresent() && !applies,
        "--since is for lock and requirements files or synced wheels, and none is named",
        Hint.of("name one"));
    throwUsageIf(
        reference.filter(String::isBlank).isPresent(),
        "--since is empty",
        Hint.of("name a git revision or an older lock file"));
    return reference.map(name -> new BaselineRevision(name, environment));
  }
}
