package org.asaman.build.buildenv.venv;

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
import org.asaman.build.buildenv.resolver.UvCommandFailure;
import org.asaman.build.buildenv.resolver.UvRunner;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.archive.ZipArchive;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.files.ExtractionDirectory;
import org.asaman.host.files.FilePermissions;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.process.ChildProcess;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.process.ProgramRunner;
import org.asaman.host.python.PythonInterpreter;

/// Installs build tools into a virtual environment, and lists the installed files. For most wheels,
/// the installation is only simulated, by [WheelInstallSimulator]. Wheels that the simulator does
/// not support are really installed, with uv.
final class BuildToolInstaller {
  /// Limits for a build tool's wheel: large enough for torch, which some builds need, while still
  /// rejecting zip bombs.
  static final ArchiveLimits WHEEL_LIMITS = new ArchiveLimits(8L << 30, 100_000, 100);

  private final UvRunner uv;
  private final DiskCacheStore store;
  private final PythonInterpreter interpreter;
  private final ComputeOnceMap<List<BuildToolWheel>, List<BuildEnvironment.Entry>> entriesCache =
      new ComputeOnceMap<>();

  BuildToolInstaller(UvRunner uv, PythonInterpreter interpreter) {
    this.uv = uv;
    this.store = uv.store();
    this.interpreter = interpreter;
  }

  BuildEnvironment computeEnvironment(String packageLabel, List<BuildToolWheel> wheels) {
    List<BuildEnvironment.Entry> entries =
        new ArrayList<>(
            entriesCache.get(List.of(), () -> installWithUv(packageLabel, List.of()).entries()));
    for (BuildToolWheel wheel : wheels.stream().sorted(BuildToolWheel.BY_NAME).toList()) {
      entries.addAll(
          entriesCache.get(
              List.of(wheel),
              () ->
                  new WheelInstallSimulator(store, interpreter)
                      .listEntries(wheel)
                      .orElseGet(() -> installWithUv(packageLabel, List.of(wheel)).entries())));
    }
    return hasPathConflict(entries)
        ? installWithUv(packageLabel, wheels)
        : BuildEnvironment.of(entries, store);
  }

  /// Returns true if two of the files to install have conflicting paths. For example, `a` conflicts
  /// with `a/b` and with `A`.
  ///
  /// The caller must then run uv instead of simulating the installation. The simulation cannot
  /// predict how uv handles the conflict, and could place a file `a/b` below a symlink `a`.
  private static boolean hasPathConflict(List<BuildEnvironment.Entry> entries) {
    Map<String, String> pathsByLowerCase = new HashMap<>();
    Set<String> folders = new HashSet<>();
    for (BuildEnvironment.Entry entry : entries) {
      String path = entry.path().toLowerCase(Locale.ROOT);
      if (!pathsByLowerCase.computeIfAbsent(path, _ -> entry.path()).equals(entry.path())) {
        return true;
      }
      int slash = path.lastIndexOf('/');
      while (slash > 0 && folders.add(path.substring(0, slash))) {
        slash = path.lastIndexOf('/', slash - 1);
      }
    }
    return folders.stream().anyMatch(pathsByLowerCase::containsKey);
  }

  /// Reinstalls the wheels to restore generated files, such as console scripts, that were evicted
  /// from the cache. Runs both [WheelInstallSimulator] and uv, because either may have generated
  /// the missing files.
  void restoreGeneratedFiles(String packageLabel, List<BuildToolWheel> wheels) {
    BuildEnvironment _ =
        new BuildToolInstaller(uv, interpreter).computeEnvironment(packageLabel, wheels);
    BuildEnvironment _ = installWithUv(packageLabel, wheels);
  }

  /// Installs the wheels into a temporary virtual environment, and copies every file into the
  /// cache.
  BuildEnvironment installWithUv(String packageLabel, List<BuildToolWheel> wheels) {
    try (ScratchFolder scratch = store.createScratchFolder("environment")) {
      Path folder = scratch.path();
      createEmptyVenv(new ExtractionDirectory(folder));
      if (!wheels.isEmpty()) {
        installWheels(packageLabel, wheels, folder);
      }
      return BuildEnvironment.snapshot(folder, store);
    } catch (IOException e) {
      throw writeError(store, e);
    }
  }

  static AsamanException writeError(DiskCacheStore store, IOException e) {
    return AsamanException.badFile(
        store.root(),
        "failed to create a build environment in the cache",
        e,
        Hint.of("check the directory's permissions, or pass another one with `--cache-dir`"));
  }

  /// Creates an empty virtual environment, like `python -m venv --without-pip`. For
  /// reproducibility, no file contains the environment's location or creation time.
  private void createEmptyVenv(ExtractionDirectory venv) throws IOException {
    venv.createFolders(interpreter.sitePackages());
    if (OperatingSystem.isWindows()) {
      Files.copy(
          findWindowsLauncher(), venv.prepareFile(OperatingSystem.WINDOWS.scriptPath("python")));
    } else {
      createSymlinks(venv);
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
    FilePermissions.makeWorldReadable(
        Files.writeString(venv.prepareFile("pyvenv.cfg"), configuration));
  }

  private void createSymlinks(ExtractionDirectory venv) throws IOException {
    Files.createSymbolicLink(venv.prepareFile("bin/python"), interpreter.binary());
    for (String name : List.of("bin/python3", "bin/python" + interpreter.minorVersion())) {
      Files.createSymbolicLink(venv.prepareFile(name), Path.of("python"));
    }
    if (interpreter.markers().getOrDefault("platform_machine", "").endsWith("64")) {
      Files.createSymbolicLink(venv.prepareFile("lib64"), Path.of("lib"));
    }
  }

  /// Returns the launcher that serves as `python.exe` in a virtual environment on Windows.
  private Path findWindowsLauncher() {
    boolean freeThreaded = interpreter.isFreeThreaded();
    return Stream.of(freeThreaded ? "venvlaunchert.exe" : "venvlauncher.exe", "python.exe")
        .map(interpreter.basePrefix().resolve("Lib/venv/scripts/nt")::resolve)
        .filter(Files::isRegularFile)
        .findFirst()
        .orElseThrow(() ->
            interpreter.unsuitableError(
                "this Python is missing the launcher for virtual environments",
                Hint.of("pass a full CPython installation with `--python`")));
  }

  private void installWheels(String packageLabel, List<BuildToolWheel> wheels, Path folder)
      throws IOException {
    try (ScratchFolder wheelFolder = store.createScratchFolder("wheels")) {
      List<String> wheelNames = new ArrayList<>();
      for (BuildToolWheel wheel : wheels.stream().sorted(BuildToolWheel.BY_NAME).toList()) {
        Path file = wheelFolder.resolve(wheel.fileName());
        store.materialize(wheel.digest(), file);
        // Reject zip bombs first, because uv extracts wheels without a size limit.
        ZipArchive.open(file, WHEEL_LIMITS).close();
        wheelNames.add(wheel.fileName());
      }
      ProgramRunner programRunner = interpreter.programRunner();
      ChildProcess.ProcessResult result =
          uv.install(
              programRunner, interpreter.libraryPath(), folder, wheelFolder.path(), wheelNames);
      if (result.exitCode() != 0) {
        throw UvCommandFailure.of(result)
            .withoutText(programRunner.toGuestPath(wheelFolder.path()) + "/")
            .toException(packageLabel);
      }
    }
  }
}
