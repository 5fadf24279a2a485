package org.asaman.engine.buildenv.venv;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.UvRunner;
import org.asaman.engine.execution.action.LazyInputDirectory;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// Creates build environments, once per combination of wheels and interpreter, without using the
/// network.
///
/// Environments are cached across runs. uv is not started for a cached or an empty environment.
public final class BuildEnvironmentFactory {

  private final UvRunner uv;
  private final CacheStore store;
  private final Interpreter interpreter;
  private final OnceMap<Digest, BuildEnvironment> environments = new OnceMap<>();
  private final BuildToolInstaller installer;
  private final EnvironmentMaterializer materializer;

  public BuildEnvironmentFactory(UvRunner uv, Interpreter interpreter) {
    this.uv = uv;
    this.store = uv.store();
    this.interpreter = interpreter;
    this.installer = new BuildToolInstaller(uv, interpreter);
    this.materializer = new EnvironmentMaterializer(store, interpreter);
  }

  /// A build environment that a REAPI action can refer to. Its files may not be on disk yet.
  ///
  /// @param directoryDigest the digest of the environment's Merkle tree
  public record PreparedEnvironment(
      Digest directoryDigest, BuildEnvironment environment, List<BuildToolWheel> wheels) {}

  /// Prepares the environment that contains exactly these cached wheels. The result is enough to
  /// compute an action's cache key; call [#asActionInput] before executing the action.
  public PreparedEnvironment prepare(String subject, List<BuildToolWheel> wheels) {
    BuildEnvironment environment = create(subject, wheels);
    Digest key = Digest.ofUtf8("directory of environment 1\n" + environment.digest());
    Digest directoryDigest =
        store
            .findDigest(key)
            .orElseGet(() -> {
              Digest digest = environment.toMerkleTree().digest();
              store.putValue(key, digest);
              return digest;
            });
    return new PreparedEnvironment(directoryDigest, environment, wheels);
  }

  /// Writes the environment to disk ahead of the build, unless its listing is already cached.
  public void materializeIfNew(String subject, List<BuildToolWheel> wheels) {
    if (store.findDigest(cacheKey(wheels)).isEmpty()) {
      var _ = materialize(subject, prepare(subject, wheels).environment(), wheels);
    }
  }

  /// Returns the environment as an action's input directory, whose files are written only on
  /// demand.
  public LazyInputDirectory asActionInput(String subject, PreparedEnvironment prepared) {
    return new LazyInputDirectory() {
      @Override
      public Digest directory() {
        return prepared.directoryDigest();
      }

      @Override
      public void storeFiles() {
        if (!MerkleTreeBuilder.isFullyCached(prepared.directoryDigest(), store)) {
          try (EnvironmentFileReader reader = openReader(subject, prepared.wheels())) {
            reader.cacheAllFiles(prepared.environment());
          }
          Digest _ = prepared.environment().toMerkleTree().store(store);
        }
      }

      @Override
      public Optional<LocalForm> localForm() {
        return Optional.of(materialize(subject, prepared.environment(), prepared.wheels()));
      }
    };
  }

  LazyInputDirectory.OnDisk materialize(
      String subject, BuildEnvironment environment, List<BuildToolWheel> wheels) {
    try (EnvironmentFileReader reader = openReader(subject, wheels)) {
      return materializer.materialize(environment, reader);
    }
  }

  private EnvironmentFileReader openReader(String subject, List<BuildToolWheel> wheels) {
    return new EnvironmentFileReader(
        store,
        interpreter.sitePackages(),
        wheels,
        () -> installer.restoreGeneratedFiles(subject, wheels));
  }

  BuildEnvironment create(String subject, List<BuildToolWheel> wheels) {
    Digest key = cacheKey(wheels);
    try {
      return environments.get(key, () -> readOrInstall(subject, wheels, key));
    } catch (AsamanException e) {
      throw e.forPackage(subject);
    }
  }

  /// Returns the environment's cache key, which ignores the order and origin of the wheels.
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

  private BuildEnvironment readOrInstall(String subject, List<BuildToolWheel> wheels, Digest key) {
    return store
        .findDigest(key)
        .filter(store::has)
        .map(listing -> BuildEnvironment.read(listing, store))
        .orElseGet(() -> {
          BuildEnvironment environment = installer.computeEnvironment(subject, wheels);
          store.putValue(key, environment.digest());
          return environment;
        });
  }
}
