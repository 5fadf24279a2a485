package org.asaman.build.buildenv.venv;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.build.buildenv.resolver.UvRunner;
import org.asaman.build.execution.action.LazyBuildInputDirectory;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.python.PythonInterpreter;

/// Creates the virtual environments that build backends run in, from wheels that are already
/// downloaded.
///
/// Each combination of wheels and interpreter is created once, and cached across runs. uv is not
/// started for a cached or an empty environment.
public final class BuildEnvironmentFactory {

  private final UvRunner uv;
  private final DiskCacheStore store;
  private final PythonInterpreter interpreter;
  private final ComputeOnceMap<Digest, BuildEnvironment> environments = new ComputeOnceMap<>();
  private final BuildToolInstaller installer;
  private final VenvWriter venvWriter;

  public BuildEnvironmentFactory(UvRunner uv, PythonInterpreter interpreter) {
    this.uv = uv;
    this.store = uv.store();
    this.interpreter = interpreter;
    this.installer = new BuildToolInstaller(uv, interpreter);
    this.venvWriter = new VenvWriter(store, interpreter);
  }

  /// A virtual environment whose contents and digest are known, but whose files may not be on disk
  /// yet.
  ///
  /// @param directoryDigest the root hash of the environment's file tree, which identifies it as a
  ///   build input
  public record PreparedEnvironment(
      Digest directoryDigest, BuildEnvironment environment, List<BuildToolWheel> wheels) {}

  /// Computes the file list and digest that a virtual environment would have with these wheels
  /// installed. The caller can then look for a cached build without creating the environment on
  /// disk.
  public PreparedEnvironment prepare(String packageLabel, List<BuildToolWheel> wheels) {
    BuildEnvironment environment = create(packageLabel, wheels);
    Digest key = Digest.ofUtf8("directory of environment 1\n" + environment.digest());
    Digest directoryDigest = store.findDigest(key).orElse(null);
    if (directoryDigest == null) {
      directoryDigest = environment.toMerkleTree().digest();
      store.putValue(key, directoryDigest);
    }
    return new PreparedEnvironment(directoryDigest, environment, wheels);
  }

  /// Writes a virtual environment with these wheels to disk ahead of the build. Does nothing if the
  /// environment's file list is already cached, even if its files are not on disk.
  public void materializeIfNew(String packageLabel, List<BuildToolWheel> wheels) {
    if (store.findDigest(cacheKey(wheels)).isEmpty()) {
      var _ = materialize(packageLabel, prepare(packageLabel, wheels).environment(), wheels);
    }
  }

  /// Returns the virtual environment as an input directory for a build. Its files are written to
  /// disk only when needed.
  public LazyBuildInputDirectory asActionInput(String packageLabel, PreparedEnvironment prepared) {
    return new LazyBuildInputDirectory() {
      @Override
      public Digest directory() {
        return prepared.directoryDigest();
      }

      @Override
      public void storeFiles() {
        if (!MerkleTreeBuilder.isFullyCached(prepared.directoryDigest(), store)) {
          try (VenvFileReader reader = openReader(packageLabel, prepared.wheels())) {
            reader.cacheAllFiles(prepared.environment());
          }
          Digest _ = prepared.environment().toMerkleTree().store(store);
        }
      }

      @Override
      public Optional<LocalForm> localForm() {
        return Optional.of(materialize(packageLabel, prepared.environment(), prepared.wheels()));
      }
    };
  }

  LazyBuildInputDirectory.OnDisk materialize(
      String packageLabel, BuildEnvironment environment, List<BuildToolWheel> wheels) {
    try (VenvFileReader reader = openReader(packageLabel, wheels)) {
      return venvWriter.materialize(environment, reader);
    }
  }

  private VenvFileReader openReader(String packageLabel, List<BuildToolWheel> wheels) {
    return new VenvFileReader(
        store,
        interpreter.sitePackages(),
        wheels,
        () -> installer.restoreGeneratedFiles(packageLabel, wheels));
  }

  BuildEnvironment create(String packageLabel, List<BuildToolWheel> wheels) {
    Digest key = cacheKey(wheels);
    try {
      return environments.get(key, () -> readOrInstall(packageLabel, wheels, key));
    } catch (AsamanException e) {
      throw e.forPackage(packageLabel);
    }
  }

  /// Returns the environment's cache key. The order of the wheels does not affect it, nor does
  /// whether they were downloaded or built.
  private Digest cacheKey(List<BuildToolWheel> wheels) {
    List<String> keyParts =
        new ArrayList<>(
            List.of(
                "environment 3",
                "uv " + uv.version(),
                interpreter.binary().toString(),
                interpreter.fingerprint()));
    wheels.stream()
        .sorted(BuildToolWheel.BY_NAME)
        .forEach(wheel -> keyParts.add(wheel.fileName() + " " + wheel.digest()));
    return Digest.ofUtf8(String.join("\n", keyParts));
  }

  private BuildEnvironment readOrInstall(
      String packageLabel, List<BuildToolWheel> wheels, Digest key) {
    Optional<Digest> listing = store.findDigest(key).filter(store::has);
    if (listing.isPresent()) {
      return BuildEnvironment.read(listing.get(), store);
    }
    BuildEnvironment environment = installer.computeEnvironment(packageLabel, wheels);
    store.putValue(key, environment.digest());
    return environment;
  }
}
