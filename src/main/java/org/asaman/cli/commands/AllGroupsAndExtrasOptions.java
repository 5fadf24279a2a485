package org.asaman.cli.commands;

import java.util.List;
import java.util.TreeSet;
import org.asaman.formats.applock.GroupAndExtraSelection;
import picocli.CommandLine.Option;

/// The `--all-groups` and `--all-extras` options, which select every dependency group or extra of a
/// lock file.
final class AllGroupsAndExtrasOptions {
  @Option(names = "--all-groups", description = "Include all dependency groups.")
  boolean allGroups;

  @Option(names = "--all-extras", description = "Include all extras.")
  boolean allExtras;

  GroupAndExtraSelection toSelection(boolean forInstall, List<String> groups, List<String> extras) {
    return new GroupAndExtraSelection(
        forInstall, new TreeSet<>(groups), new TreeSet<>(extras), allGroups, allExtras);
  }
}
