package org.asaman.apps.cli.commands;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.engine.lockfile.LockFile;
import org.asaman.engine.lockfile.PackageChoice;
import org.asaman.formats.requirements.ProjectName;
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

  /// Set by `asaman sync`.
  boolean syncs;

  /// The options, over those that `asaman sync` recorded. That command also takes those of `asaman
  /// lock`.
  PackageChoice of(List<Path> files) {
    PackageChoice recorded =
        Optional.of(files)
            .filter(_ -> files.size() == 1)
            .map(_ -> LockFile.choice(LockFile.of(files.getFirst())))
            .filter(choice -> syncs || choice.synced())
            .orElse(PackageChoice.DEFAULT);
    Set<ProjectName> published =
        new TreeSet<>(CommonOptions.projects(SelectionOptions.names(onlyBinary)));
    if (!onlyBinary.contains(SelectionOptions.NONE)) {
      published.addAll(recorded.onlyBinary());
      if (syncs && !recorded.synced()) {
        published.addAll(LockFile.published(LockFile.of(files.getFirst())));
      }
    }
    return new PackageChoice(
        selection.over(recorded.selection(), files), published, syncs || recorded.synced());
  }
}
