package org.asaman.apps.cli.commands;

import java.nio.file.Path;
import java.util.List;
import org.asaman.engine.request.PackageChoice;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that say which packages of a lock file are built.
final class PackageOptions {
  @Mixin SelectionOptions selection = new SelectionOptions();

  @Option(
      names = "--only-binary",
      paramLabel = "NAME",
      split = ",",
      hideParamSyntax = true,
      description =
          "Take the published wheel of this package, checked by its hash. May be repeated.")
  List<String> onlyBinary = List.of();

  PackageChoice of(List<Path> files) {
    return new PackageChoice(selection.of(files, false), CommonOptions.projects(onlyBinary));
  }
}
