package org.asaman.cli.commands;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.build.lock.file.BundledLibraryFinder;
import org.asaman.build.request.BuildDepsInstallMode;
import org.asaman.build.request.LockUpdateOptions;
import picocli.CommandLine.Option;

/// The `--upgrade [NAME]` option of `asaman lock` and `asaman sync`.
final class UpgradePackagesOption {
  /// The placeholder package name for a bare `--upgrade`, which upgrades every package.
  private static final String ALL_PACKAGES = ":all:";

  @Option(
      names = {"-U", "--upgrade"},
      paramLabel = "NAME",
      arity = "0..1",
      fallbackValue = ALL_PACKAGES,
      description =
          "Upgrade the locked build inputs: all, or only for this package, build dependency"
              + " or bundled library. With a Rust crate, `asaman sync` writes a patch. May be repeated.")
  List<String> packageNames = List.of();

  /// Moves paths that were parsed as package names, as in `--upgrade requirements.txt`, to
  /// `inputFileOption`.
  void moveFileArgumentsTo(SingleRequirementsFileOption inputFileOption) {
    if (inputFileOption.isEmpty()) {
      List<Path> files =
          packageNames.stream()
              .filter(name -> !name.equals(ALL_PACKAGES))
              .map(Path::of)
              .filter(path ->
                  Files.isRegularFile(path)
                      || (path.toString().matches("\\.+|.*/.*")
                          && BuildInputOptions.findProjectDirectory(path).isPresent()))
              .toList();
      inputFileOption.files = files;
      packageNames =
          packageNames.stream()
              .map(name ->
                  name.equals(ALL_PACKAGES) || files.contains(Path.of(name)) ? ALL_PACKAGES : name)
              .toList();
    }
  }

  LockUpdateOptions toLockUpdateOptions(
      Optional<BuildDepsInstallMode> buildDepsMode,
      List<String> bootstrapPackages,
      List<String> allowedBinaryPackages) {
    boolean upgradeAll = packageNames.contains(ALL_PACKAGES);
    return new LockUpdateOptions(
        buildDepsMode,
        CommonCommandOptions.parseProjectNames(bootstrapPackages),
        CommonCommandOptions.parseProjectNames(allowedBinaryPackages),
        upgradeAll,
        upgradeAll ? Set.of() : CommonCommandOptions.parseProjectNames(packageNames),
        BundledLibraryFinder.UNKNOWN);
  }
}
