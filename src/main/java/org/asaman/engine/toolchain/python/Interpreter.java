package org.asaman.engine.toolchain.python;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.toolchain.platform.PythonTarget;
import org.asaman.engine.host.process.ExecutionContext;
import org.asaman.engine.host.cache.HostFileCache;
import org.asaman.formats.config.PythonName;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.wheel.WheelTag;

/// A Python interpreter, as it described itself when it was started once.
///
/// @param executable the program to start: inside a virtual environment the environment's own, so
///   that it sees what is installed there; shims are resolved
/// @param binary the real file behind it, links resolved: what a new environment points to
/// @param prefix `sys.prefix`; differs from `basePrefix` in a virtual environment
/// @param sitePackages where a virtual environment has its packages, relative to its root
/// @param cacheTag what the names of its bytecode end with; empty if it keeps none
/// @param platform `sysconfig.get_platform()`, such as `linux-x86_64`
/// @param libc the C library and its version, such as `glibc 2.36`; empty where it does not tell
/// @param libraries the shared libraries that hold the interpreter itself; none when it is static
/// @param variables build settings of the interpreter that reach extension modules (`sysconfig`)
/// @param markers the eleven variables of environment markers (PEP 508)
/// @param fingerprint sorted `key=value` lines: all of the interpreter that may change a wheel
/// @param site where it runs; its paths are those of there
public record Interpreter(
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
    SortedMap<String, String> variables,
    SortedMap<String, String> markers,
    String fingerprint,
    ExecutionContext site) {

  /// Finds the interpreter that a path or a name on PATH means and asks it what it is.
  public static Interpreter probe(String pathOrName, Map<String, String> environment) {
    return probe(pathOrName, environment, ExecutionContext.HOST, HostFileCache.disabled());
  }

  /// The same on another site.
  ///
  /// @param files gives the digests of the interpreter's own files
  public static Interpreter probe(
      String pathOrName, Map<String, String> environment, ExecutionContext site, HostFileCache files) {
    String asked = pathOrName.matches("3(\\.\\d+t?)?") ? "python" + pathOrName : pathOrName;
    return new InterpreterProbe(asked, environment, site, PythonLibraryPath.NONE).run(files);
  }

  /// The same Python on another platform. Only its markers and tags describe that one.
  public Interpreter on(String otherPlatform, String machine) {
    SortedMap<String, String> there = new TreeMap<>(markers);
    there.put("platform_machine", machine);
    return new Interpreter(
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
        variables,
        there,
        fingerprint,
        site);
  }

  public PythonTarget target() {
    return PythonTarget.of(name().minor(), platform);
  }

  /// The Python that started asaman, if one did.
  public static Optional<Path> launcher() {
    return Optional.ofNullable(System.getProperty("asaman.python")).map(Path::of);
  }

  /// What every process needs that is this interpreter or starts it.
  public PythonLibraryPath libraryPath() {
    return installation.libraryPath();
  }

  /// The same for a process outside any root. A root must not choose libraries for this machine.
  public PythonLibraryPath hostLibraryPath() {
    return site.isHost() ? libraryPath() : PythonLibraryPath.NONE;
  }

  /// The paths that must lead to the same files in a sandbox as they do here.
  public List<Path> paths() {
    return List.of(
        basePrefix, prefix, installation.prefix(), installation.configuredPrefix(), executable);
  }

  /// The full version, such as `3.11.7`.
  public String version() {
    return markers.getOrDefault("python_full_version", "");
  }

  public PythonName name() {
    return new PythonName(version(), isFreeThreaded());
  }

  /// Whether it is a final release.
  public boolean isStable() {
    return version().matches("[0-9.]+");
  }

  public boolean isFreeThreaded() {
    return "1".equals(variables.get("Py_GIL_DISABLED"));
  }

  /// The language's version, such as `3.11`.
  public String minorVersion() {
    return markers.getOrDefault("python_version", "");
  }

  /// The implementation's name in lower case, such as `cpython`.
  public String implementation() {
    return markers.getOrDefault("implementation_name", "");
  }

  /// The packages that are installed for this interpreter: sorted lines of name, version and the
  /// digest of RECORD.
  public String installed(Map<String, String> environment) {
    return new InterpreterProbe(executable.toString(), environment, site, libraryPath()).installed();
  }

  /// The tags of the wheels that can be installed for this interpreter here, best first.
  public List<WheelTag> tags() {
    return SupportedTags.of(this).all();
  }

  /// The error for an interpreter that cannot do what a run needs.
  public AsamanException refusal(String what, String hint) {
    return new AsamanException(new Problem.BadInterpreter(executable.toString(), what, hint));
  }
}
