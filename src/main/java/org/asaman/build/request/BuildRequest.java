package org.asaman.build.request;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.execution.sandbox.SandboxKind;
import org.asaman.build.lock.file.DependencySelectionOptions;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.host.python.PythonInterpreter;

/// The inputs and options of one run of the build engine.
///
/// @param projects local project folders to build
/// @param lockRequiredBy the option or command, such as `--locked`, that requires an up-to-date
///   build lock file; empty if none does
/// @param bundle an archive with all downloads for an offline build
/// @param pythons the values of `--python`
/// @param rootfs the root file system to build in: a folder, a tar archive or an `oci://` image
///   URL. If empty, builds use the host's file system
public record BuildRequest(
    List<Path> requirements,
    List<Path> sdists,
    List<Path> projects,
    boolean noHash,
    Optional<String> lockRequiredBy,
    Optional<Path> bundle,
    BuildSettings settings,
    List<String> pythons,
    SandboxKind sandbox,
    Optional<String> rootfs,
    CommandLineIndexOptions index,
    RemoteServerOptions servers,
    DependencySelectionOptions packages) {

  public BuildRequest {
    requirements = List.copyOf(requirements);
    sdists = List.copyOf(sdists);
    pythons = List.copyOf(pythons);
  }

  /// Returns a copy that ignores build tools published after `cutoff`. If the request already has
  /// such a date, that date is kept.
  public BuildRequest withDefaultCutoff(ExcludeNewerCutoff cutoff) {
    return settings.cutoff().isPresent()
        ? this
        : withSettings(settings.withCutoffAndToolchain(Optional.of(cutoff), settings.toolchain()));
  }

  /// Returns a request to build a requirements file with default options, like `asaman -r FILE -o
  /// OUTPUT`.
  public static BuildRequest of(Path requirements, Path output) {
    return new BuildRequest(
        List.of(requirements),
        /* sdists= */ List.of(),
        /* projects= */ List.of(),
        /* noHash= */ false,
        /* lockRequiredBy= */ Optional.empty(),
        /* bundle= */ Optional.empty(),
        BuildSettings.defaults(output),
        /* pythons= */ List.of(),
        SandboxKind.AUTO,
        /* rootfs= */ Optional.empty(),
        CommandLineIndexOptions.DEFAULT,
        RemoteServerOptions.NONE,
        DependencySelectionOptions.DEFAULT);
  }

  public BuildRequest withSettings(BuildSettings newSettings) {
    return withRequirementsAndSettings(requirements, newSettings);
  }

  public BuildRequest withRequirementsAndSettings(
      List<Path> requirementsFiles, BuildSettings newSettings) {
    return copyWith(requirementsFiles, sdists, projects, newSettings, pythons);
  }

  /// Returns a copy of this request with the given requirements files and project folders, and an
  /// empty list of sdists.
  public BuildRequest withOnlyInputs(List<Path> requirementsFiles, List<Path> projectFolders) {
    return copyWith(requirementsFiles, List.of(), projectFolders, settings, pythons);
  }

  /// Returns a copy that builds only for the given interpreter.
  public BuildRequest withPython(Path python) {
    return withPythons(List.of(python.toString()));
  }

  public BuildRequest withPythons(List<String> pythonNames) {
    return copyWith(requirements, sdists, projects, settings, pythonNames);
  }

  /// Returns a copy of this request whose `--python` and `--platform` options are taken from
  /// `targets`.
  public BuildRequest withTargets(List<PythonBuildTarget> targets) {
    List<LinuxTargetPlatform> platforms =
        targets.stream().map(PythonBuildTarget::platform).distinct().toList();
    return withSettings(
            settings.withCutoffAndToolchain(
                settings.cutoff(), settings.toolchain().withPlatforms(platforms)))
        .withPythons(targets.stream().map(PythonBuildTarget::python).distinct().toList());
  }

  /// Returns the request that the same command line with `--hermetic` would give.
  public BuildRequest withHermetic() {
    return withSettings(
        settings.withCutoffAndToolchain(settings.cutoff(), settings.toolchain().withHermetic()));
  }

  public BuildRequest withFailedBuildPolicy(FailedBuildPolicy policy) {
    return withSettings(settings.withFailedBuildPolicy(policy));
  }

  public BuildRequest withPackages(DependencySelectionOptions selection) {
    return copyWith(selection, noHash, bundle);
  }

  public BuildRequest withNoHash(boolean enabled) {
    return copyWith(packages, enabled, bundle);
  }

  public BuildRequest withSandbox(SandboxKind newSandbox) {
    return new BuildRequest(
        requirements,
        sdists,
        projects,
        noHash,
        lockRequiredBy,
        bundle,
        settings,
        pythons,
        newSandbox,
        rootfs,
        index,
        servers,
        packages);
  }

  public BuildRequest withBundle(Optional<Path> newBundle) {
    return copyWith(packages, noHash, newBundle);
  }

  private BuildRequest copyWith(
      DependencySelectionOptions selection, boolean newNoHash, Optional<Path> newBundle) {
    return new BuildRequest(
        requirements,
        sdists,
        projects,
        newNoHash,
        lockRequiredBy,
        newBundle,
        settings,
        pythons,
        sandbox,
        rootfs,
        index,
        servers,
        selection);
  }

  private BuildRequest copyWith(
      List<Path> requirementsFiles,
      List<Path> newSdists,
      List<Path> projectFolders,
      BuildSettings newSettings,
      List<String> pythonNames) {
    return new BuildRequest(
        requirementsFiles,
        newSdists,
        projectFolders,
        noHash,
        lockRequiredBy,
        bundle,
        newSettings,
        pythonNames,
        sandbox,
        rootfs,
        index,
        servers,
        packages);
  }

  /// Returns the phrase "in FILE" for use in messages, where FILE is the `--bundle` archive.
  /// Returns empty without `--bundle`.
  public Optional<String> offlineSource() {
    return bundle.map(file -> "in " + file);
  }

  /// Returns the build lock options of the project's `sync` table, or empty if it has none.
  public Optional<BuildLockOptions> syncLockOptions() {
    return packages.syncSettings().map(DependencySelectionOptions.SyncSettings::lockOptions);
  }

  public List<String> pythonsOrDefault() {
    return pythons.isEmpty() ? List.of(PythonInterpreter.DEFAULT_PROGRAM) : pythons;
  }
}
