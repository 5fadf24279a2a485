package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import org.asaman.formats.problem.Hint;
import org.asaman.sync.read.ProjectLayout;
import picocli.CommandLine.Option;

/// The `--check-all` option of `asaman sync`.
final class CheckAllOption {
  @Option(
      names = "--check-all",
      description =
          "Also compare the releases that your first sync trusted with their git commits, and"
              + " save the results. The next run does only what is left.")
  boolean enabled;

  /// Throws if this sync could not run the check, or save its results.
  void checkUsage(boolean isReadOnly, boolean isOffline, ProjectLayout layout) {
    throwUsageIf(
        enabled && isReadOnly,
        "`--check-all` cannot be combined with `--locked` or `--dry-run`, which save no result",
        Hint.of("run `asaman sync --check-all` alone, and commit what it changes"));
    throwUsageIf(
        enabled && isOffline,
        "`--check-all` cannot be combined with `--bundle`",
        Hint.of("run `asaman sync --check-all` on a machine that is online"));
    throwUsageIf(
        enabled && !layout.rootSettings().verify().checksUpdates(),
        "`--check-all` needs the check of updates, which your settings turn off",
        Hint.of("change `check-updates` to `true` in " + layout.rootSettings().file()));
  }
}
