package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.List;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.problem.Hint;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that select dependency groups and extras of a lock file, such as `--group` and
/// `--extra`.
final class DependencyGroupsAndExtrasOptions {
  /// The option value that discards all earlier values of a repeated option, as in pip's
  /// `--only-binary :none:`.
  static final String CLEAR_LIST_VALUE = ":none:";

  @Option(
      names = "--group",
      paramLabel = "NAME",
      description = "Include this dependency group. May be repeated.")
  List<String> groups = List.of();

  @Option(
      names = "--extra",
      paramLabel = "NAME",
      description = "Include this extra. May be repeated.")
  List<String> extras = List.of();

  @Mixin AllGroupsAndExtrasOptions selectAllOptions = new AllGroupsAndExtrasOptions();

  /// Returns the dependency groups and extras that the user selected from `dependencyFiles`.
  ///
  /// @param forInstall true if published wheels may be used, false if the packages must be
  ///   buildable from source
  GroupAndExtraSelection toSelection(List<Path> dependencyFiles, boolean forInstall) {
    GroupAndExtraSelection selection =
        selectAllOptions.toSelection(
            forInstall, dropClearedValues(groups), dropClearedValues(extras));
    throwUsageIf(
        dependencyFiles.isEmpty() && selection.hasNamedGroupsOrExtras(),
        "`--group` and `--extra` require a lock file",
        Hint.of("pass a lock file such as uv.lock, or remove these options"));
    return selection;
  }

  /// Returns the dependency groups and extras to select from `dependencyFiles`. Command-line
  /// options override the project's saved selection.
  GroupAndExtraSelection overrideSavedSelection(
      GroupAndExtraSelection savedSelection, List<Path> dependencyFiles) {
    GroupAndExtraSelection commandLineSelection = toSelection(dependencyFiles, false);
    // Override groups and extras independently, so that `--group` leaves the saved extras
    // unchanged.
    GroupAndExtraSelection groupSelection =
        groups.isEmpty() && !selectAllOptions.allGroups ? savedSelection : commandLineSelection;
    GroupAndExtraSelection extraSelection =
        extras.isEmpty() && !selectAllOptions.allExtras ? savedSelection : commandLineSelection;
    return GroupAndExtraSelection.toBuild(groupSelection.groups(), extraSelection.extras())
        .withAll(groupSelection.allGroups(), extraSelection.allExtras());
  }

  /// Whether `--group :none:` has turned off the groups that the installer takes by default.
  boolean clearsGroups() {
    return groups.contains(CLEAR_LIST_VALUE);
  }

  static List<String> dropClearedValues(List<String> values) {
    return values.subList(values.lastIndexOf(CLEAR_LIST_VALUE) + 1, values.size());
  }
}
