package org.asaman.cli.commands;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.build.lock.file.DependencySelectionOptions;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.sync.read.ProjectLayout;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that select which packages of a lock file are built from source, such as `--group`
/// and `--only-binary`.
final class PackageSelectionOptions {
  @Mixin DependencyGroupsAndExtrasOptions selectionOptions = new DependencyGroupsAndExtrasOptions();

  @Option(
      names = "--only-binary",
      paramLabel = "NAME",
      split = ",",
      hideParamSyntax = true,
      description =
          "Use this package's published wheel, checked by hash, instead of building it."
              + " Limit this with NAME:PLATFORM or NAME:PYTHON. May be repeated.")
  List<String> onlyBinary = List.of();

  /// The dependency groups, extras and `only-binary` packages that the project has saved, including
  /// those chosen with `asaman lock`. Only `asaman sync` and `asaman sbom` set this field.
  Optional<DependencySelectionOptions> selectionFromSettings = Optional.empty();

  /// Returns the dependency groups, extras and `only-binary` packages to use, by merging the
  /// command-line options with the project's settings.
  DependencySelectionOptions resolveSelection(List<Path> dependencyFiles) {
    DependencySelectionOptions previousSelection =
        selectionFromSettings.orElseGet(() ->
            dependencyFiles.size() == 1
                ? ProjectLayout.readSyncChoice(dependencyFiles.getFirst())
                : DependencySelectionOptions.DEFAULT);
    Set<OnlyBinaryOptionValue> onlyBinaryPackages = new TreeSet<>();
    for (String text : DependencyGroupsAndExtrasOptions.dropClearedValues(onlyBinary)) {
      onlyBinaryPackages.add(
          ExceptionTranslator.parseArgument(
              () -> parseOnlyBinary(text), "invalid `--only-binary`: "));
    }
    if (!onlyBinary.contains(DependencyGroupsAndExtrasOptions.CLEAR_LIST_VALUE)) {
      onlyBinaryPackages.addAll(previousSelection.onlyBinary());
    }
    GroupAndExtraSelection selection =
        selectionOptions.overrideSavedSelection(previousSelection.selection(), dependencyFiles);
    // As in uv, `--group` adds to the default groups that the project takes.
    if (!selectionOptions.groups.isEmpty()
        && !selectionOptions.clearsGroups()
        && dependencyFiles.size() == 1) {
      selection =
          selection.plusGroups(
              ProjectLayout.of(dependencyFiles.getFirst()).defaultGroups().names().stream()
                  .filter(previousSelection.selection()::hasGroup)
                  .toList());
    }
    return previousSelection.with(selection, onlyBinaryPackages);
  }

  private static OnlyBinaryOptionValue parseOnlyBinary(String text) {
    OnlyBinaryOptionValue value = OnlyBinaryOptionValue.parse(text);
    Optional<LinuxTargetPlatform> _ = value.platform().map(LinuxTargetPlatform::parse);
    return value;
  }
}
