package org.asaman.host.python;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.host.process.ProgramRunner;

/// The properties of a Python interpreter, collected by running it once. With `--root`, all paths
/// are paths inside that root file system.
///
/// @param executable the program to start, never a pyenv shim or similar wrapper. In a virtual
///   environment this is its `bin/python`, which sees the packages installed there
/// @param binary the real file behind `executable`; new virtual environments link to it
/// @param prefix the value of `sys.prefix`
/// @param sitePackages the path of `site-packages`, relative to a virtual environment's root
/// @param cacheTag the tag in `.pyc` file names, such as `cpython-312`; empty if bytecode is not
///   cached
/// @param platform the value of `sysconfig.get_platform()`, such as `linux-x86_64`
/// @param libc the C library and its version, such as `glibc 2.36`; empty if unknown
/// @param libraries shared libraries such as libpython; empty for a statically linked Python
/// @param configVars the `sysconfig` variables that affect extension modules
/// @param markers the environment marker values of PEP 508
public record PythonInterpreter(
    Path executable,
    Path binary,
    Path prefix,
    Path basePrefix,
    PythonInstallation installation,
    String sitePackages,
    String cacheTag,
    String platform,
    String libc,
    List<Path> libraries,
    SortedMap<String, String> configVars,
    SortedMap<String, String> markers,
    PythonFingerprint identity,
    ProgramRunner programRunner) {
  /// The interpreter to use if the user specifies none.
  public static final String DEFAULT_PROGRAM = "python3";

  /// Finds an interpreter on the host and runs it to collect its properties.
  ///
  /// @param pathOrName a path, a program name on `PATH`, or a version such as `3.12`
  public static PythonInterpreter probe(String pathOrName, Map<String, String> environment) {
    return probe(pathOrName, environment, ProgramRunner.HOST, FileDependentResultCache.disabled());
  }

  /// Finds an interpreter and runs it to collect its properties.
  ///
  /// @param programRunner decides where to look: on the host, or in the file system given with
  ///   `--root`
  /// @param fileCache avoids running and hashing an unchanged interpreter again
  public static PythonInterpreter probe(
      String pathOrName,
      Map<String, String> environment,
      ProgramRunner programRunner,
      FileDependentResultCache fileCache) {
    String program = pathOrName.matches("3(\\.\\d+t?)?") ? "python" + pathOrName : pathOrName;
    return new PythonInterpreterInspector(program, environment, programRunner).run(fileCache);
  }

  /// Returns sorted `key=value` lines with every property that can affect a wheel.
  public String fingerprint() {
    return identity.text();
  }

  /// Returns a copy whose markers and wheel tags describe another platform. Its paths and
  /// fingerprint remain those of this interpreter.
  public PythonInterpreter withPlatform(String otherPlatform, String machine) {
    SortedMap<String, String> newMarkers = new TreeMap<>(markers);
    newMarkers.put("platform_machine", machine);
    return new PythonInterpreter(
        executable,
        binary,
        prefix,
        basePrefix,
        installation,
        sitePackages,
        cacheTag,
        otherPlatform,
        libc,
        libraries,
        configVars,
        newMarkers,
        identity,
        programRunner);
  }

  public PythonBuildTarget target() {
    return PythonBuildTarget.of(name().minor(), platform);
  }

  /// Returns the Python that ran asaman's launcher script, or empty if Java was started directly.
  public static Optional<Path> launcher() {
    return Optional.ofNullable(System.getProperty("asaman.python")).map(Path::of);
  }

  /// Returns the folders that must be on `LD_LIBRARY_PATH` to start this interpreter.
  public PythonLdLibraryPath libraryPath() {
    return installation.libraryPath();
  }

  /// Returns the folders to add to `LD_LIBRARY_PATH` for a process that runs on the host's file
  /// system.
  ///
  /// The result is empty if this Python comes from `--root`, because an untrusted root file system
  /// must not choose the libraries that a host process loads.
  public PythonLdLibraryPath hostLibraryPath() {
    return programRunner.isHost() ? libraryPath() : PythonLdLibraryPath.NONE;
  }

  /// Returns the interpreter's executable and installation folders. A sandbox must expose them at
  /// the same paths as the host.
  public List<Path> installationPaths() {
    return List.of(
        basePrefix, prefix, installation.prefix(), installation.configuredPrefix(), executable);
  }

  /// Returns the full version, such as `3.11.7`.
  public String version() {
    return markers.getOrDefault("python_full_version", "");
  }

  public PythonVersionName name() {
    return new PythonVersionName(version(), isFreeThreaded());
  }

  /// Returns true for a final release, and false for a pre-release such as `3.14.0rc1`.
  public boolean isStable() {
    return version().matches("[0-9.]+");
  }

  public boolean isFreeThreaded() {
    return "1".equals(configVars.get("Py_GIL_DISABLED"));
  }

  /// Returns the major and minor version, such as `3.11`.
  public String minorVersion() {
    return markers.getOrDefault("python_version", "");
  }

  /// Returns the lowercase implementation name, such as `cpython`.
  public String implementation() {
    return markers.getOrDefault("implementation_name", "");
  }

  /// Returns one line per installed package, sorted, with its name, version and `RECORD` digest.
  public String listInstalledPackages(Map<String, String> environment) {
    return new PythonInterpreterInspector(executable.toString(), environment, programRunner)
        .listInstalledPackages(libraryPath());
  }

  /// Returns the wheel tags that this interpreter supports, most preferred first.
  public List<WheelTag> tags() {
    return SupportedWheelTags.of(this).all();
  }

  /// Creates an error that tells the user why this interpreter cannot be used.
  public AsamanException unsuitableError(String message, Hint... hints) {
    return new AsamanException(new Problem.BadInterpreter(executable.toString(), message, hints));
  }
}
