package org.asaman.apps.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.util.List;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.problem.Hint;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that choose among the groups and extras of a lock file.
final class GroupAndExtraOptions {
  /// Empties a list, as in pip.
  static final String CLEAR_LIST_VALUE = ":none:";

  @Option(
      names = "--group",
      paramLabel = "NAME",
      description = "Also take this dependency group of the lock file.")
  List<String> groups = List.of();

  @Option(
      names = "--extra",
      paramLabel = "NAME",
      description = "Also take this extra of the locked project.")
  List<String> extras = List.of();

  @Mixin AllGroupsAndExtrasOptions selectAllOptions = new AllGroupsAndExtrasOptions();

  /// @param dependencyFiles the locks and requirements files of the run
  GroupAndExtraSelection toSelection(List<Path> dependencyFiles, boolean installed) {
    GroupAndExtraSelection selection =
        selectAllOptions.toSelection(
            installed, valuesAfterLastClear(groups), valuesAfterLastClear(extras));
    throwUsageIf(
        dependencyFiles.isEmpty() && selection.hasNamedGroupsOrExtras(),
        "--group and --extra are for lock files, and none is named",
        Hint.of("name one"));
    return selection;
  }

  /// Named groups replace the recorded groups, and named extras the recorded extras.
  GroupAndExtraSelection overrideSavedSelection(
      GroupAndExtraSelection savedSelection, List<Path> dependencyFiles) {
    GroupAndExtraSelection commandLineSelection = toSelection(dependencyFiles, false);
    GroupAndExtraSelection groupSelection =
        groups.isEmpty() && !selectAllOptions.allGroups ? savedSelection : commandLineSelection;
    GroupAndExtraSelection extraSelection =
        extras.isEmpty() && !selectAllOptions.allExtras ? savedSelection : commandLineSelection;
    return GroupAndExtraSelection.toBuild(groupSelection.groups(), extraSelection.extras())
        .withAll(groupSelection.allGroups(), extraSelection.allExtras());
  }

  static List<String> valuesAfterLastClear(List<String> values) {
    return values.subList(values.lastIndexOf(CLEAR_LIST_VALUE) + 1, values.size());
  }
}
