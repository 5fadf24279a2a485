package org.asaman.apps.cli;

import java.util.List;
import java.util.Set;
import org.asaman.formats.otherlocks.Selection;
import picocli.CommandLine.Option;

/// The options that select everything in a lock file.
final class LockScopeOptions {
  @Option(names = "--all-groups", description = "Verify all dependency groups of the lock file.")
  boolean allGroups;

  @Option(names = "--all-extras", description = "Verify all extras of the locked project.")
  boolean allExtras;

  Selection selection(List<String> groups, List<String> extras) {
    return new Selection(true, Set.copyOf(groups), Set.copyOf(extras), allGroups, allExtras);
  }
}
