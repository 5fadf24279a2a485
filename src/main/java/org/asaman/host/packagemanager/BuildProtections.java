package org.asaman.host.packagemanager;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.host.index.settings.PackageManagerConfigReader;

/// The settings with which uv keeps unknown code from running during a build. asaman exists to
/// build, so it meets them in its own way, and fails where it cannot.
///
/// @param noBuild `no-build`, which asaman meets with its sandbox
/// @param requiresHashes `require-build-hashes`, which asaman meets with its build lock
public record BuildProtections(
    boolean noBuild, Set<ProjectName> noBuildPackages, boolean requiresHashes) {
  static final BuildProtections NONE = new BuildProtections(false, Set.of(), false);

  /// @param files uv's settings, in order of precedence
  static BuildProtections read(List<TomlTableReader> files, PackageManagerConfigReader settings) {
    Stream<String> names =
        Stream.concat(
            settings.environmentVariable("UV_NO_BUILD_PACKAGE").stream()
                .flatMap(text -> Stream.of(text.split("\\s+"))),
            files.stream().flatMap(file -> file.strings("no-build-package").stream()));
    return new BuildProtections(
        UvConfigFiles.isOn(settings.environmentVariable("UV_NO_BUILD"), files, "no-build"),
        names
            .flatMap(name -> ProjectName.tryParse(name).stream())
            .collect(Collectors.toCollection(TreeSet::new)),
        UvConfigFiles.isOn(
            settings.environmentVariable("UV_REQUIRE_BUILD_HASHES"),
            files,
            "require-build-hashes"));
  }

  /// Throws if the package may be built only in a sandbox. Call it for a build that has none.
  public void requireUnconfinedBuildAllowed(ProjectName name) {
    AsamanException.throwUsageIf(
        noBuild || noBuildPackages.contains(name),
        "uv's `%s` forbids building %s without a sandbox"
            .formatted(noBuild ? "no-build" : "no-build-package", name),
        Hint.of("remove `--sandbox none`, or pass `--only-binary " + name + "`"));
  }

  /// Throws if build tools need hashes. Call it for a build that no build lock pins.
  public void requireUnlockedBuildAllowed(Object input) {
    AsamanException.throwUsageIf(
        requiresHashes,
        "uv's `require-build-hashes` is set, but no build lock has the hashes of the build tools",
        Hint.command("to lock them, run", "asaman", "lock", input));
  }
}
