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
  static final String NONE = ":none:";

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

  @Mixin AllGroupsAndExtrasOptions scope = new AllGroupsAndExtrasOptions();

  /// @param files the locks and requirements files of the run
  GroupAndExtraSelection of(List<Path> files, boolean installed) {
    GroupAndExtraSelection selection = scope.selection(installed, names(groups), names(extras));
    throwUsageIf(
        files.isEmpty() && selection.hasNamedGroupsOrExtras(),
        "--group and --extra are for lock files, and none is named",
        Hint.of("name one"));
    return selection;
  }

  /// Named groups replace the recorded groups, and named extras the recorded extras.
  GroupAndExtraSelection over(GroupAndExtraSelection recorded, List<Path> files) {
    GroupAndExtraSelection named = of(files, false);
    GroupAndExtraSelection ofGroups = groups.isEmpty() && !scope.allGroups ? recorded : named;
    GroupAndExtraSelection ofExtras = extras.isEmpty() && !scope.allExtras ? recorded : named;
    return GroupAndExtraSelection.toBuild(ofGroups.groups(), ofExtras.extras())
        .withAll(ofGroups.allGroups(), ofExtras.allExtras());
  }

  static List<String> names(List<String> values) {
    return values.subList(values.lastIndexOf(NONE) + 1, values.size());
  }
}
