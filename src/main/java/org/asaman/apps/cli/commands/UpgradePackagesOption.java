package org.asaman.apps.cli.commands;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.lock.file.BundledLibraryFinder;
import org.asaman.engine.service.request.BuildDepsInstallMode;
import org.asaman.engine.service.request.LockUpdateOptions;
import picocli.CommandLine.Option;

/// `--upgrade [NAME]`, for `asaman lock` and `asaman sync`.
final class UpgradePackagesOption {
  /// Stands for every project, as in pip.
  private static final String ALL = ":all:";

  @Option(
      names = {"-U", "--upgrade"},
      paramLabel = "NAME",
      arity = "0..1",
      fallbackValue = ALL,
      description =
          "Pin everything again, or only this package, build tool or bundled library. May be repeated.")
  List<String> names = List.of();

  /// In `--upgrade FILE`, that is the file to lock unless another is named.
  void moveFilesTo(SingleRequirementsFileOption named) {
    if (named.isEmpty()) {
      List<Path> files =
          names.stream()
              .filter(name -> !name.equals(ALL))
              .map(Path::of)
              .filter(path ->
                  Files.isRegularFile(path)
                      || (path.toString().matches("\\.+|.*/.*")
                          && BuildInputOptions.project(path).isPresent()))
              .toList();
      named.files = files;
      names =
          names.stream()
              .map(name -> name.equals(ALL) || files.contains(Path.of(name)) ? ALL : name)
              .toList();
    }
  }

  LockUpdateOptions choice(
      Optional<BuildDepsInstallMode> from, List<String> seeds, List<String> binaries) {
    boolean all = names.contains(ALL);
    return new LockUpdateOptions(
        from,
        CommonCommandOptions.projects(seeds),
        CommonCommandOptions.projects(binaries),
        all,
        all ? Set.of() : CommonCommandOptions.projects(names),
        BundledLibraryFinder.UNKNOWN);
  }
}
