package org.asaman.engine.service.request;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.execution.sandbox.SandboxKind;
import org.asaman.engine.lock.file.PackageSelection;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.toolchain.platform.PythonTarget;

/// All that is asked of a run.
///
/// @param projects folders whose build backend makes the source distribution first
/// @param bundle takes everything from this file, and nothing from the network
/// @param pythons the interpreters to build for, as names on PATH or as paths; empty if none is
///   named
/// @param root the root file system to build in, if it is not this machine's: a folder or a tar
///   with it or with a container image, or an image's `oci://` address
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

  /// The interpreter that is taken where none is named.
  public static final String DEFAULT_PYTHON = "python3";

  public BuildRequest {
    requirements = List.copyOf(requirements);
    sources = List.copyOf(sources);
    pythons = List.copyOf(pythons);
  }

  /// The same, with build tools of this moment, unless another was asked for.
  public BuildRequest asOf(ResolutionCutoff moment) {
    return settings.asOf().isPresent() ? this : with(requirements, settings.withAsOf(moment));
  }

  /// Builds what a requirements file lists, as `asaman -r FILE -o OUTPUT` does.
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

  /// The same for other requirements files and settings.
  public BuildRequest with(List<Path> files, BuildSettings other) {
    return with(files, sources, projects, other, pythons);
  }

  /// The same for one requirements file or project folder alone.
  public BuildRequest only(List<Path> files, List<Path> folders) {
    return with(files, List.of(), folders, settings, pythons);
  }

  /// The same for one other interpreter.
  public BuildRequest withPython(Path python) {
    return withPythons(List.of(python.toString()));
  }

  public BuildRequest withPythons(List<String> names) {
    return with(requirements, sources, projects, settings, names);
  }

  /// The same for these targets of a hermetic lock.
  public BuildRequest withTargets(List<PythonTarget> targets) {
    List<Platform> platforms = targets.stream().map(PythonTarget::platform).distinct().toList();
    return with(requirements, settings.with(settings.asOf(), settings.toolchain().with(platforms)))
        .withPythons(targets.stream().map(PythonTarget::python).distinct().toList());
  }

  public BuildRequest with(PackageSelection other) {
    return with(other, noHash);
  }

  /// Returns a copy with `--no-hash` turned on or off.
  public BuildRequest withNoHash(boolean enabled) {
    return with(packages, enabled);
  }

  private BuildRequest with(PackageSelection other, boolean withoutHashes) {
    return new BuildRequest(
        requirements,
        sources,
        projects,
        withoutHashes,
        lockedBy,
        bundle,
        settings,
        pythons,
        sandbox,
        root,
        index,
        servers,
        other);
  }

  private BuildRequest with(
      List<Path> files, List<Path> sdists, List<Path> folders, BuildSettings other, List<String> names) {
    return new BuildRequest(
        files, sdists, folders, noHash, lockedBy, bundle, other, names, sandbox, root, index,
        servers, packages);
  }

  /// Where everything comes from if no network is used, such as `in bundle.tar`.
  public Optional<String> offline() {
    return bundle.map(file -> "in " + file);
  }

  public List<String> pythonsOrDefault() {
    return pythons.isEmpty() ? List.of(DEFAULT_PYTHON) : pythons;
  }
}
