package org.asaman.engine.buildenv.venv;

import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.UvError;
import org.asaman.engine.buildenv.resolver.UvRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.OnceMap;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.host.process.ExecutionContext;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.host.files.ConfinedDirectory;
import org.asaman.engine.host.files.FilePermissions;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.problem.AsamanException;

/// Finds out which files an environment has. Each wheel is read once, and uv installs only the
/// unusual ones.
final class BuildToolInstaller {
  /// Of a build requirement's wheel: some packages are built with torch, and none with a bomb.
  static final ArchiveLimits LIMITS = new ArchiveLimits(8L << 30, 100_000, 100);

  private final UvRunner uv;
  private final CacheStore store;
  private final Interpreter interpreter;
  private final OnceMap<List<BuildToolWheel>, List<BuildEnvironment.Entry>> installed = new OnceMap<>();

  BuildToolInstaller(UvRunner uv, Interpreter interpreter) {
    this.uv = uv;
    this.store = uv.store();
    this.interpreter = interpreter;
  }

  BuildEnvironment environment(String subject, List<BuildToolWheel> wheels) {
    List<BuildEnvironment.Entry> entries =
        new ArrayList<>(installed.get(List.of(), () -> byUv(subject, List.of()).entries()));
    for (BuildToolWheel wheel : wheels.stream().sorted(BuildToolWheel.ORDER).toList()) {
      entries.addAll(
          installed.get(
              List.of(wheel),
              () ->
                  new WheelInstallListing(store, interpreter)
                      .entries(wheel)
                      .orElseGet(() -> byUv(subject, List.of(wheel)).entries())));
    }
    return clash(entries) ? byUv(subject, wheels) : BuildEnvironment.of(entries, store);
  }

  /// Whether a file or link has the name of a folder, or two differ only in case. Only a real
  /// installation shows the result then, and it never has a file below a link.
  private static boolean clash(List<BuildEnvironment.Entry> entries) {
    Map<String, String> spellings = new HashMap<>();
    Set<String> folders = new HashSet<>();
    for (BuildEnvironment.Entry entry : entries) {
      String path = entry.path().toLowerCase(Locale.ROOT);
      if (!spellings.computeIfAbsent(path, _ -> entry.path()).equals(entry.path())) {
        return true;
      }
      int slash = path.lastIndexOf('/');
      while (slash > 0 && folders.add(path.substring(0, slash))) {
        slash = path.lastIndexOf('/', slash - 1);
      }
    }
    return folders.stream().anyMatch(spellings::containsKey);
  }

  /// Makes all generated files again, whichever installer first wrote them.
  void restore(String subject, List<BuildToolWheel> wheels) {
    BuildEnvironment _ = new BuildToolInstaller(uv, interpreter).environment(subject, wheels);
    BuildEnvironment _ = byUv(subject, wheels);
  }

  /// Installs into a real folder, and stores each file.
  BuildEnvironment byUv(String subject, List<BuildToolWheel> wheels) {
    try (ScratchFolder scratch = store.scratchFolder("environment")) {
      Path folder = scratch.path();
      writeEmpty(new ConfinedDirectory(folder));
      if (!wheels.isEmpty()) {
        installWheels(subject, wheels, folder);
      }
      return BuildEnvironment.take(folder, store);
    } catch (IOException e) {
      throw unwritten(store, e);
    }
  }

  static AsamanException unwritten(CacheStore store, IOException e) {
    return AsamanException.badFile(
        store.root(),
        "cannot create a build environment there",
        e,
        "choose another folder with --cache-dir, or correct its permissions");
  }

  /// A virtual environment with nothing in it: what `python -m venv --without-pip` makes, without
  /// anything that names the folder it lies in or the time.
  private void writeEmpty(ConfinedDirectory made) throws IOException {
    made.folder(interpreter.sitePackages());
    if (OperatingSystem.isWindows()) {
      Files.copy(launcher(), made.place(OperatingSystem.WINDOWS.script("python")));
    } else {
      link(made);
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
    FilePermissions.readable(Files.writeString(made.place("pyvenv.cfg"), configuration));
  }

  private void link(ConfinedDirectory made) throws IOException {
    Files.createSymbolicLink(made.place("bin/python"), interpreter.binary());
    for (String name : List.of("bin/python3", "bin/python" + interpreter.minorVersion())) {
      Files.createSymbolicLink(made.place(name), Path.of("python"));
    }
    if (interpreter.markers().getOrDefault("platform_machine", "").endsWith("64")) {
      Files.createSymbolicLink(made.place("lib64"), Path.of("lib"));
    }
  }

  /// The program that stands for the interpreter in a virtual environment on Windows.
  private Path launcher() {
    boolean freeThreaded = interpreter.isFreeThreaded();
    return Stream.of(freeThreaded ? "venvlaunchert.exe" : "venvlauncher.exe", "python.exe")
        .map(interpreter.basePrefix().resolve("Lib/venv/scripts/nt")::resolve)
        .filter(Files::isRegularFile)
        .findFirst()
        .orElseThrow(() ->
            interpreter.refusal(
                "cannot make a virtual environment", "pass a complete CPython with --python"));
  }

  private void installWheels(String subject, List<BuildToolWheel> wheels, Path folder)
      throws IOException {
    try (ScratchFolder links = store.scratchFolder("wheels")) {
      List<String> names = new ArrayList<>();
      for (BuildToolWheel wheel : wheels.stream().sorted(BuildToolWheel.ORDER).toList()) {
        Path file = links.resolve(wheel.fileName());
        store.place(wheel.digest(), file);
        ZipArchive.open(file, LIMITS).close(); // uv would unpack it whatever it expands to
        names.add(wheel.fileName());
      }
      ExecutionContext site = interpreter.site();
      ChildProcess.Ended ended =
          uv.install(site, interpreter.libraryPath(), folder, links.path(), names);
      if (ended.exitCode() != 0) {
        throw UvError.of(ended).without(site.inside(links.path()) + "/").about(subject);
      }
    }
  }
}
