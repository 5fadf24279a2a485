package org.asaman.engine.buildenv.venv;

import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.UvRunner;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.execution.action.LazyInputDirectory;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// Makes build environments, each once per distinct set of wheels and interpreter.
///
/// An environment that was made before, in whatever run, comes from the store, without uv; one
/// without any wheels never needs it. No network is needed at all.
public final class BuildEnvironmentFactory {

  private final UvRunner uv;
  private final CacheStore store;
  private final Interpreter interpreter;
  private final OnceMap<Digest, BuildEnvironment> environments = new OnceMap<>();
  private final BuildToolInstaller installer;
  private final EnvironmentMaterializer folders;

  public BuildEnvironmentFactory(UvRunner uv, Interpreter interpreter) {
    this.uv = uv;
    this.store = uv.store();
    this.interpreter = interpreter;
    this.installer = new BuildToolInstaller(uv, interpreter);
    this.folders = new EnvironmentMaterializer(store, interpreter);
  }

  /// An environment as an input of an action.
  ///
  /// @param directory by which the action names it
  public record PreparedEnvironment(
      Digest directory, BuildEnvironment environment, List<BuildToolWheel> wheels) {}

  /// The environment that holds exactly these wheels of the store. To name it is enough to remember
  /// it: before an action is evaluated comes [#input].
  public PreparedEnvironment of(String subject, List<BuildToolWheel> wheels) {
    BuildEnvironment environment = create(subject, wheels);
    Digest key = Digest.ofUtf8("directory of environment 1\n" + environment.digest());
    Digest directory =
        store
            .cachedDigest(key)
            .orElseGet(() -> {
              Digest made = environment.tree().digest();
              store.cache(key, made);
              return made;
            });
    return new PreparedEnvironment(directory, environment, wheels);
  }

  /// Lays out an environment that no earlier run had.
  public void layOutAhead(String subject, List<BuildToolWheel> wheels) {
    if (store.cachedDigest(key(wheels)).isEmpty()) {
      var _ = onDisk(subject, of(subject, wheels).environment(), wheels);
    }
  }

  /// The environment as the input of a build.
  public LazyInputDirectory input(String subject, PreparedEnvironment laid) {
    return new LazyInputDirectory() {
      @Override
      public Digest directory() {
        return laid.directory();
      }

      @Override
      public void storeFiles() {
        if (!MerkleTreeBuilder.isWhole(laid.directory(), store)) {
          try (EnvironmentFileReader files = files(subject, laid.wheels())) {
            files.store(laid.environment());
          }
          Digest _ = laid.environment().tree().store(store);
        }
      }

      @Override
      public Optional<Form> here() {
        return Optional.of(onDisk(subject, laid.environment(), laid.wheels()));
      }
    };
  }

  LazyInputDirectory.OnDisk onDisk(String subject, BuildEnvironment environment, List<BuildToolWheel> wheels) {
    try (EnvironmentFileReader files = files(subject, wheels)) {
      return folders.of(environment, files);
    }
  }

  private EnvironmentFileReader files(String subject, List<BuildToolWheel> wheels) {
    return new EnvironmentFileReader(
        store, interpreter.sitePackages(), wheels, () -> installer.restore(subject, wheels));
  }

  BuildEnvironment create(String subject, List<BuildToolWheel> wheels) {
    Digest key = key(wheels);
    try {
      return environments.get(key, () -> make(subject, wheels, key));
    } catch (AsamanException e) {
      throw e.about(subject);
    }
  }

  /// Neither where a wheel is from nor in which order they come makes a difference.
  private Digest key(List<BuildToolWheel> wheels) {
    List<String> facts =
        new ArrayList<>(
            List.of(
                "environment 3",
                "uv " + uv.version(),
                interpreter.binary().toString(),
                interpreter.fingerprint()));
    wheels.stream()
        .sorted(BuildToolWheel.ORDER)
        .forEach(wheel -> facts.add(wheel.fileName() + " " + wheel.digest()));
    return Digest.ofUtf8(String.join("\n", facts));
  }

  private BuildEnvironment make(String subject, List<BuildToolWheel> wheels, Digest key) {
    return store
        .cachedDigest(key)
        .filter(store::has)
        .map(listing -> BuildEnvironment.read(listing, store))
        .orElseGet(() -> {
          BuildEnvironment made = installer.environment(subject, wheels);
          store.cache(key, made.digest());
          return made;
        });
  }
}
