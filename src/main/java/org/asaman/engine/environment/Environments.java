package org.asaman.engine.environment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.exec.Executor;
import org.asaman.engine.exec.Tree;
import org.asaman.engine.index.Once;
import org.asaman.engine.process.ChildProcess;
import org.asaman.engine.process.Site;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.store.FileTimes;
import org.asaman.engine.store.NewFolder;
import org.asaman.engine.store.Permissions;
import org.asaman.engine.store.Store;
import org.asaman.formats.archive.Limits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;

/// Makes build environments, each once per distinct set of wheels and interpreter.
///
/// An environment that was made before, in whatever run, comes from the store, without uv; one
/// without any wheels never needs it. No network is needed at all.
public final class Environments {
  /// Of a build requirement's wheel: some packages are built with torch, and none with a bomb.
  private static final Limits LIMITS = new Limits(8L << 30, 100_000, 100, Duration.ofMinutes(1));

  private final UvTool uv;
  private final Store store;
  private final Interpreter interpreter;
  private final Once<Digest, Environment> environments = new Once<>();
  private final Once<Digest, Path> folders = new Once<>();

  public Environments(UvTool uv, Interpreter interpreter) {
    this.uv = uv;
    this.store = uv.store();
    this.interpreter = interpreter;
  }

  /// An environment as an input of an action.
  ///
  /// @param directory by which the action names it
  public record PreparedEnvironment(
      Digest directory, Environment environment, List<ToolWheel> wheels) {}

  /// The environment that holds exactly these wheels of the store. To name it is enough to remember
  /// it: before an action is evaluated comes [#restore].
  public PreparedEnvironment of(String subject, List<ToolWheel> wheels) {
    Environment environment = create(subject, wheels);
    Digest key = Digest.ofUtf8("directory of environment 1\n" + environment.digest());
    Digest directory =
        store
            .cachedDigest(key)
            .orElseGet(() -> {
              Digest made = environment.directory(store);
              store.cache(key, made);
              return made;
            });
    return new PreparedEnvironment(directory, environment, wheels);
  }

  /// Makes sure that the store holds all of it.
  public void restore(String subject, PreparedEnvironment laid) {
    if (!Tree.isWhole(laid.directory(), store)) {
      Digest _ = install(subject, laid.wheels(), key(laid.wheels())).directory(store);
    }
  }

  public void offer(Executor executor, PreparedEnvironment laid) {
    executor.offer(laid.directory(), () -> folder(laid.environment()));
  }

  Environment create(String subject, List<ToolWheel> wheels) {
    Digest key = key(wheels);
    try {
      return environments.get(key, () -> make(subject, wheels, key));
    } catch (AsamanException e) {
      throw e.about(subject);
    }
  }

  /// Neither where a wheel is from nor in which order they come makes a difference.
  private Digest key(List<ToolWheel> wheels) {
    List<String> facts =
        new ArrayList<>(
            List.of(
                "environment 3",
                "uv " + uv.version(),
                interpreter.binary().toString(),
                interpreter.fingerprint()));
    wheels.stream()
        .sorted(ToolWheel.ORDER)
        .forEach(wheel -> facts.add(wheel.fileName() + " " + wheel.digest()));
    return Digest.ofUtf8(String.join("\n", facts));
  }

  private Environment make(String subject, List<ToolWheel> wheels, Digest key) {
    return store
        .cachedDigest(key)
        .filter(store::has)
        .map(listing -> Environment.read(listing, store))
        .orElseGet(() -> install(subject, wheels, key));
  }

  /// The environment on this machine, for one more build: `trees/DIGEST` of the store, readable by
  /// everyone, with bytecode, all of one time.
  Path folder(Environment environment) {
    return folders.get(environment.digest(), () -> layOut(environment));
  }

  /// The folder is made beside and renamed, so that it is there as a whole or not at all.
  private Path layOut(Environment environment) {
    String name = name(environment.digest());
    Optional<Path> there = store.folder("trees", name);
    if (there.filter(environment::isIn).isPresent()) {
      return there.get();
    }
    there.ifPresent(store::removeFolder);
    Path temporary = store.temporaryFolder("tree");
    try {
      NewFolder made = new NewFolder(temporary);
      environment.write(made, store);
      new Bytecode(store, interpreter).add(environment, made);
      Permissions.enterable(made.path());
      FileTimes.fix(made.path());
      return store.keepFolder(made.path(), "trees", name);
    } catch (IOException e) {
      throw unwritten(e);
    } finally {
      store.discard(temporary); // what failed, or what another thread had made before
    }
  }

  /// Bytecode that was compiled in a root is for builds in that root alone: what the root's
  /// interpreter makes of a module is anyone's guess.
  private String name(Digest digest) {
    String site = interpreter.site().identity();
    return (site.isEmpty() ? digest : Digest.ofUtf8(digest + " in " + site)).hash();
  }

  private Environment install(String subject, List<ToolWheel> wheels, Digest key) {
    Path folder = store.temporaryFolder("environment");
    try {
      writeEmpty(new NewFolder(folder));
      if (!wheels.isEmpty()) {
        installWheels(subject, wheels, folder);
      }
      Environment environment = Environment.take(folder, store);
      store.cache(key, environment.digest());
      return environment;
    } catch (IOException e) {
      throw unwritten(e);
    } finally {
      store.discard(folder);
    }
  }

  private AsamanException unwritten(IOException e) {
    return AsamanException.badFile(
        store.root(),
        "cannot create a build environment there",
        e,
        "choose another folder with --cache-dir, or correct its permissions");
  }

  /// A virtual environment with nothing in it: what `python -m venv --without-pip` makes, without
  /// anything that names the folder it lies in or the time.
  private void writeEmpty(NewFolder made) throws IOException {
    made.folder(interpreter.sitePackages());
    Files.createSymbolicLink(made.place("bin/python"), interpreter.binary());
    for (String name : List.of("bin/python3", "bin/python" + interpreter.minorVersion())) {
      Files.createSymbolicLink(made.place(name), Path.of("python"));
    }
    if (interpreter.markers().getOrDefault("platform_machine", "").endsWith("64")) {
      Files.createSymbolicLink(made.place("lib64"), Path.of("lib"));
    }
    String configuration =
        """
        home = %s
        implementation = %s
        version = %s
        include-system-site-packages = false
        relocatable = true
        """
            .formatted(
                interpreter.binary().getParent(),
                interpreter.markers().get("platform_python_implementation"),
                interpreter.version());
    Permissions.readable(Files.writeString(made.place("pyvenv.cfg"), configuration));
  }

  private void installWheels(String subject, List<ToolWheel> wheels, Path folder)
      throws IOException {
    Path links = store.temporaryFolder("wheels");
    try {
      List<String> names = new ArrayList<>();
      for (ToolWheel wheel : wheels.stream().sorted(ToolWheel.ORDER).toList()) {
        Path file = links.resolve(wheel.fileName());
        store.place(wheel.digest(), file, false);
        ZipArchive.open(file, LIMITS).close(); // uv would unpack it whatever it expands to
        names.add(wheel.fileName());
      }
      Site site = interpreter.site();
      ChildProcess.Ended ended = uv.install(site, interpreter.libraryPath(), folder, links, names);
      if (ended.exitCode() != 0) {
        throw UvRefusal.of(ended).without(site.inside(links) + "/").about(subject);
      }
    } finally {
      store.discard(links);
    }
  }
}
