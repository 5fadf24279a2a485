package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.util.Map;
import java.util.Optional;
import org.asaman.formats.problem.Hint;
import org.asaman.proof.input.LockFileBaseline;
import picocli.CommandLine.Option;

/// The `--since` option, which limits verification to the packages that changed since a git
/// revision or an older lock file.
final class VerifyChangesSinceRevisionOption {
  @Option(
      names = "--since",
      paramLabel = "REF",
      description = "Only verify files added since this Git revision or older lock file.")
  Optional<String> revisionOrLockFile = Optional.empty();

  Optional<LockFileBaseline> resolveBaseline(
      boolean isSupportedByTargets, Map<String, String> environment) {
    throwUsageIf(
        revisionOrLockFile.isPresent() && !isSupportedByTargets,
        "`--since` requires a lock file, a requirements file or wheels from `asaman sync`",
        Hint.of("pass the path of a file such as uv.lock or requirements.txt"));
    throwUsageIf(
        revisionOrLockFile.filter(String::isBlank).isPresent(),
        "`--since` is empty",
        Hint.of("pass a Git revision or an older lock file, such as `--since main`"));
    return revisionOrLockFile.map(name -> new LockFileBaseline(name, environment));
  }
}
