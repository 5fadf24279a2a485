package org.asaman.engine.service.request;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.engine.execution.sandbox.SandboxKind;
import org.asaman.engine.lock.file.PackageSelection;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.engine.toolchain.platform.PythonBuildTarget;

/// The inputs and options of one run of the build engine. The component names of this record and
/// its nested option records are part of the last-run cache key.
///
/// @param sources the sdist files to build
/// @param projects project folders, for which the build backend first creates an sdist
/// @param lockedBy the option or command that requires an up-to-date build lock, such as `--locked`
/// @param bundle an offline bundle that supplies all inputs, so that the network is not used
/// @param pythons the interpreters to build for, as names on PATH or as paths; empty if the user
///   specified none
/// @param root the root file system to build in instead of the host's: a folder or tar archive that
///   holds a rootfs or a container image, or the `oci://` URL of an image
public record BuildRequest(
    List<Path> requirements,
    List<Path> sources,
    List<Path> projects,
    boolean noHash,
    Optional<String> lockedBy,
    Optional<Path> bundle,
    BuildSettings settings,
    List<String> pythons,
    SandboxKind sandbox,
    Optional<String> root,
    IndexArguments index,
    RemoteServerOptions servers,
    PackageSelection packages) {

  /// The interpreter to use if the user specifies none.
  public static final String DEFAULT_PYTHON = "python3";

  public BuildRequest {
    requirements = List.copyOf(requirements);
    sources = List.copyOf(sources);
    pythons = List.copyOf(pythons);
  }

  /// Returns a copy that resolves build requirements as of `cutoff`, unless this request already
  /// has a cutoff date.
  public BuildRequest withDefaultCutoff(ExcludeNewerCutoff cutoff) {
    return settings.asOf().isPresent()
        ? this
        : withRequirementsAndSettings(requirements, settings.withCutoff(cutoff));
  }

  /// Returns a request to build a requirements file with default options, like `asaman -r FILE -o
  /// OUTPUT`.
  public static BuildRequest of(Path requirements, Path output) {
    return new BuildRequest(
        List.of(requirements),
        /* sources= */ List.of(),
        /* projects= */ List.of(),
        /* noHash= */ false,
        /* lockedBy= */ Optional.empty(),
        /* bundle= */ Optional.empty(),
        BuildSettings.defaults(output),
        /* pythons= */ List.of(),
        SandboxKind.AUTO,
        /* root= */ Optional.empty(),
        IndexArguments.DEFAULT,
        RemoteServerOptions.NONE,
        PackageSelection.DEFAULT);
  }

  public BuildRequest withRequirementsAndSettings(
      List<Path> requirementsFiles, BuildSettings newSettings) {
    return copyWith(requirementsFiles, sources, projects, newSettings, pythons);
  }

  /// Returns a copy that builds only these requirements files and project folders, and no
  /// individual sdists.
  public BuildRequest withOnlyInputs(List<Path> requirementsFiles, List<Path> projectFolders) {
    return copyWith(requirementsFiles, List.of(), projectFolders, settings, pythons);
  }

  /// Returns a copy that builds only for the given interpreter.
  public BuildRequest withPython(Path python) {
    return withPythons(List.of(python.toString()));
  }

  public BuildRequest withPythons(List<String> pythonNames) {
    return copyWith(requirements, sources, projects, settings, pythonNames);
  }

  /// Returns a copy that builds for the Python versions and platforms of these targets from a
  /// hermetic lock.
  public BuildRequest withTargets(List<PythonBuildTarget> targets) {
    List<LinuxTargetPlatform> platforms = targets.stream().map(PythonBuildTarget::platform).distinct().toList();
    return withRequirementsAndSettings(
            requirements,
            settings.withCutoffAndToolchain(
                settings.asOf(), settings.toolchain().withPlatforms(platforms)))
        .withPythons(targets.stream().map(PythonBuildTarget::python).distinct().toList());
  }

  public BuildRequest withPackages(PackageSelection selection) {
    return copyWith(selection, noHash);
  }

  /// Returns a copy with `--no-hash` turned on or off.
  public BuildRequest withNoHash(boolean enabled) {
    return copyWith(packages, enabled);
  }

  private BuildRequest copyWith(PackageSelection selection, boolean newNoHash) {
    return new BuildRequest(
        requirements,
        sources,
        projects,
        newNoHash,
        lockedBy,
        bundle,
        settings,
        pythons,
        sandbox,
        root,
        index,
        servers,
        selection);
  }

  private BuildRequest copyWith(
      List<Path> requirementsFiles,
      List<Path> sdists,
      List<Path> projectFolders,
      BuildSettings newSettings,
      List<String> pythonNames) {
    return new BuildRequest(
        requirementsFiles,
        sdists,
        projectFolders,
        noHash,
        lockedBy,
        bundle,
        newSettings,
        pythonNames,
        sandbox,
        root,
        index,
        servers,
        packages);
  }

  /// Describes the offline bundle for messages, such as `in bundle.tar`. Returns empty if the run
  /// may use the network.
  public Optional<String> offlineSource() {
    return bundle.map(file -> "in " + file);
  }

  public List<String> pythonsOrDefault() {
    return pythons.isEmpty() ? List.of(DEFAULT_PYTHON) : pythons;
  }
}
