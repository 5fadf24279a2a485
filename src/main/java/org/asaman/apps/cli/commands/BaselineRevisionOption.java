package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.util.Map;
import java.util.Optional;
import org.asaman.formats.problem.Hint;
import org.asaman.proof.input.BaselineRevision;
import picocli.CommandLine.Option;

/// The `--since` option, which verifies only the distributions added since a git revision or an
/// older lock file.
final class BaselineRevisionOption {
  @Option(
      names = "--since",
      paramLabel = "REF",
      description =
          "Verify only the files that are new since this git revision or older lock file.")
  Optional<String> revisionOrLockFile = Optional.empty();

  Optional<BaselineRevision> resolveBaseline(
      boolean isSupportedByTargets, Map<String, String> environment) {
    throwUsageIf(
        revisionOrLockFile.isPresent() && !isSupportedByTargets,
        "--since is for lock and requirements files or synced wheels, and none is named",
        Hint.of("name one"));
    throwUsageIf(
        revisionOrLockFile.filter(String::isBlank).isPresent(),
        "--since is empty",
        Hint.of("name a git revision or an older lock file"));
    return revisionOrLockFile.map(name -> new BaselineRevision(name, environment));
  }
}
