package org.asaman.apps.cli.commands;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.engine.lock.file.DependencySelectionOptions;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.formats.config.OnlyBinaryOptionValue;
import org.asaman.formats.problem.ExceptionTranslator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that say which packages of a lock file are built.
final class PackageSelectionOptions {
  @Mixin GroupAndExtraOptions selection = new GroupAndExtraOptions();

  @Option(
      names = "--only-binary",
      paramLabel = "NAME",
      split = ",",
      hideParamSyntax = true,
      description =
          "Take the published wheel of this package, checked by its hash. NAME:PLATFORM or NAME:PYTHON takes it for one platform or Python. May be repeated.")
  List<String> onlyBinary = List.of();

  /// Set by `asaman sync`, which also takes over the choice of `asaman lock`.
  Optional<DependencySelectionOptions> stored = Optional.empty();

  /// The options, over the choice of a synced project.
  DependencySelectionOptions of(List<Path> files) {
    DependencySelectionOptions before =
        stored.orElseGet(() ->
            files.size() == 1
                ? DependencySelectionOptions.readFor(files.getFirst())
                : DependencySelectionOptions.DEFAULT);
    Set<OnlyBinaryOptionValue> published = new TreeSet<>();
    for (String text : GroupAndExtraOptions.names(onlyBinary)) {
      published.add(ExceptionTranslator.parseArgument(() -> parse(text), "--only-binary: "));
    }
    if (!onlyBinary.contains(GroupAndExtraOptions.NONE)) {
      published.addAll(before.onlyBinary());
    }
    return before.with(selection.over(before.selection(), files), published);
  }

  private static OnlyBinaryOptionValue parse(String text) {
    OnlyBinaryOptionValue taken = OnlyBinaryOptionValue.parse(text);
    Optional<LinuxTargetPlatform> _ = taken.platform().map(LinuxTargetPlatform::parse);
    return taken;
  }
}
