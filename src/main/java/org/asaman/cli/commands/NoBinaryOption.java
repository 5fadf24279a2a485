package org.asaman.cli.commands;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.build.lock.file.DependencySelectionOptions;
import org.asaman.build.plan.ParsedProjectFileCache;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.sync.read.ProjectLayout;
import picocli.CommandLine.Option;

/// The `--no-binary` option of `asaman sync`, which removes packages from the saved `only-binary`
/// lists. `--only-binary` is applied afterwards, so it can name exceptions to `:all:`.
final class NoBinaryOption {
  private static final String ALL = ":all:";
  private static final int MAX_NAMED = 5;

  @Option(
      names = "--no-binary",
      paramLabel = "NAME",
      split = ",",
      hideParamSyntax = true,
      description =
          "Build this package from source, and remove it from `only-binary` in your settings."
              + " `:all:` names every package. May be repeated.")
  List<String> values = List.of();

  private List<ProjectName> names() {
    return DependencyGroupsAndExtrasOptions.dropClearedValues(values).stream()
        .filter(text -> !text.equals(ALL))
        .map(text ->
            ExceptionTranslator.parseArgument(
                () -> ProjectName.of(text),
                "invalid `--no-binary`: ",
                Hint.of("pass a package name without a Python or platform, or `:all:`")))
        .distinct()
        .toList();
  }

  private boolean covers(ProjectName name) {
    return DependencyGroupsAndExtrasOptions.dropClearedValues(values).contains(ALL)
        || names().contains(name);
  }

  /// Throws if a name is unknown, or also passed to `--only-binary`. Returns a note on the packages
  /// that are built anyway.
  ///
  /// @param onlyBinary the values of `--only-binary`
  Optional<Message> checkUsage(
      ProjectLayout layout, List<String> onlyBinary, Map<String, String> environment) {
    List<ProjectName> names = new ArrayList<>(names());
    for (ProjectName name : names) {
      throwUsageIf(
          DependencyGroupsAndExtrasOptions.dropClearedValues(onlyBinary).stream()
              .map(ProjectName::normalize)
              .anyMatch(name.value()::equals),
          "`--no-binary` and `--only-binary` both name " + name,
          Hint.of("remove one of them"));
    }
    ProjectConfig settings = layout.settings();
    throwUsageIf(
        settings.onlyBinary().stream().anyMatch(this::covers) && !layout.savesToOwnSettings(),
        "`--no-binary` cannot change "
            + settings.file()
            + ", as a sync saves its options elsewhere",
        Hint.of("remove the package from `only-binary` in that file"));
    if (names.isEmpty()) {
      return Optional.empty();
    }
    DependencySelectionOptions saved = layout.storedChoice();
    names.removeAll(settings.onlyBinary());
    saved.onlyBinary().forEach(entry -> names.remove(entry.name()));
    if (names.isEmpty()) {
      return Optional.empty();
    }
    List<ProjectName> unknown = new ArrayList<>(names);
    new ParsedProjectFileCache(environment, saved.selection())
        .parse(layout.input())
        .allEntries()
        .forEach(line -> line.project().ifPresent(unknown::remove));
    throwUsageIf(
        !unknown.isEmpty(),
        "`--no-binary` matches no package of " + layout.input() + ": " + format(unknown),
        Hint.of("check the spelling of the package name"));
    return Optional.of(
        Message.of("nothing to remove, as `only-binary` does not list " + format(names)));
  }

  private static String format(List<ProjectName> names) {
    return ProblemFormatter.abbreviateList(names, MAX_NAMED);
  }

  DependencySelectionOptions applyTo(DependencySelectionOptions saved) {
    Set<OnlyBinaryOptionValue> entries = new TreeSet<>(saved.onlyBinary());
    entries.removeIf(entry -> covers(entry.name()));
    return saved.with(saved.selection(), entries);
  }

  /// Removes the packages from the general `only-binary` list of the effective settings. The sync
  /// saves the difference from the settings file.
  ProjectLayout applyTo(ProjectLayout layout) {
    return new ProjectLayout(
        layout.input(),
        layout.settings().withoutOnlyBinary(this::covers),
        layout.rootSettings(),
        layout.source(),
        layout.defaultGroups());
  }
}
