package org.asaman.build.buildenv;

import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.build.conda.InstalledToolchain;
import org.asaman.build.execution.sandbox.SystemToolchain;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.requirements.Release;
import org.asaman.host.process.OperatingSystem;

/// Computes a deterministic working directory and environment variables for each build.
///
/// @param epoch the value of `SOURCE_DATE_EPOCH`
/// @param interpreterFolder the folder of the Python executable, which is added to `PATH`
/// @param systemVariables the default variables of the host or container image, such as `PATH`
/// @param toolchainVariables additional variables that the conda-forge compilers need
public record BuildEnvironmentVariables(
    long epoch,
    String interpreterFolder,
    SortedMap<String, String> systemVariables,
    boolean hasPinnedToolchain,
    Map<String, String> toolchainVariables) {
  /// The parent of each build's working directory. The path is the same on every machine.
  static final String BUILD_ROOT = "tmp/pip-wheel-build";

  /// Environment variables that give a build backend the package's version, so that it does not
  /// query git.
  public static final List<String> VERSION_OVERRIDE_VARIABLES =
      List.of(
          "SETUPTOOLS_SCM_PRETEND_VERSION",
          "PDM_BUILD_SCM_VERSION",
          "PBR_VERSION",
          "POETRY_DYNAMIC_VERSIONING_BYPASS",
          "UV_DYNAMIC_VERSIONING_BYPASS");

  /// If the user sets one of these variables, the value is appended to asaman's default. Replacing
  /// the default would drop the flags that keep the build path out of binaries.
  private static final Set<String> APPENDED_VARIABLES = Set.of("CPPFLAGS", "RUSTFLAGS");

  /// Returns a build's working directory relative to the sandbox root, such as
  /// `tmp/pip-wheel-build/demo-1.0`.
  public static String workingDirectory(Release release, BuildVariant variant) {
    return variant.buildRoot() + "/" + release.name() + "-" + release.version();
  }

  /// Returns the absolute path of an ordinary build's working directory inside the sandbox.
  public static String buildDirectory(Release release) {
    return "/" + workingDirectory(release, BuildVariant.NONE);
  }

  /// Returns a copy of `variant` that hides system programs, such as compilers, from the build. It
  /// sets `PATH` to just the virtual environment's `bin` folder.
  public static BuildVariant withoutSystemPrograms(SourcePackage source, BuildVariant variant) {
    return variant.withVariable("PATH", scriptsDirectory(source.release(), variant));
  }

  private static String scriptsDirectory(Release release, BuildVariant variant) {
    return "/"
        + workingDirectory(release, variant)
        + "/env/"
        + OperatingSystem.current().scriptsFolder();
  }

  /// Returns the flags that asaman passes to rustc in addition to the package's own.
  public static List<String> rustFlags(Release release) {
    return List.of("--remap-path-prefix=" + prefixMap(release));
  }

  private static String prefixMap(Release release) {
    return buildDirectory(release) + "=/" + release.name() + "-" + release.version();
  }

  /// Returns all environment variables of a build, including those from the package's settings.
  ///
  /// Variables such as `HOME` and `TMPDIR` keep their usual values even if the given variant moves
  /// the build directory. A reproducibility test can thus change the build directory and nothing
  /// else.
  public SortedMap<String, String> forBuild(SourcePackage source, BuildVariant variant) {
    return forBuild(
        source.release(),
        source.kind() == SourcePackage.Kind.COMMIT,
        source.pins().switches(),
        source.environment(),
        variant);
  }

  /// Returns all environment variables of a build, without needing the package's source code. This
  /// lets asaman check the variables listed in a wheel's `.build.json` file.
  ///
  /// @param isCommit true if the source is a git commit rather than an sdist
  /// @param extensionVariables names such as `WITH_CYTHON`. Each is set to 1 to enable an optional
  ///   extension module
  /// @param packageVariables the variables from the package's settings
  public SortedMap<String, String> forBuild(
      Release release,
      boolean isCommit,
      List<String> extensionVariables,
      Map<String, String> packageVariables,
      BuildVariant variant) {
    SortedMap<String, String> variables = baseVariables(release, variant);
    // Unlike CFLAGS, CPPFLAGS adds to the package's default compiler flags instead of replacing
    // them.
    variables.put("CPPFLAGS", "-ffile-prefix-map=" + prefixMap(release));
    variables.put("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "1");
    variables.put("CARGO_INCREMENTAL", "0");
    variables.put("CARGO_NET_OFFLINE", "true");
    variables.put("CONST_RANDOM_SEED", "0");
    variables.putAll(toolchainVariables);
    if (hasPinnedToolchain) {
      variables.put("CC", "gcc");
      variables.put("CXX", "g++");
    }
    extensionVariables.forEach(name -> variables.put(name, "1"));
    if (isCommit) {
      VERSION_OVERRIDE_VARIABLES.forEach(name -> variables.put(name, release.version().toString()));
    }

    if (packageVariables.containsKey("RUSTFLAGS")) {
      variables.put("RUSTFLAGS", String.join(" ", rustFlags(release)));
    }
    packageVariables.forEach((name, value) ->
        variables.merge(
            name,
            value,
            (defaultValue, packageValue) ->
                APPENDED_VARIABLES.contains(name)
                    ? defaultValue + " " + packageValue
                    : packageValue));
    variant.applyTo(variables);
    return variables;
  }

  /// Returns the fixed environment variables, such as `HOME` and `TZ`, without any from the user's
  /// settings. They apply to builds, auditwheel runs and tests of the built wheel.
  public SortedMap<String, String> baseVariables(Release release, BuildVariant variant) {
    String buildDirectory = buildDirectory(release);
    String compilerPath =
        hasPinnedToolchain
            ? InstalledToolchain.pathEntry(workingDirectory(release, variant)) + ":"
            : "";
    SortedMap<String, String> variables = new TreeMap<>(systemVariables);
    variables.put("SOURCE_DATE_EPOCH", Long.toString(epoch));
    variables.put("HOME", buildDirectory + "/home");
    variables.put("TMPDIR", buildDirectory + "/tmp");
    variables.put("USER", "build");
    variables.put("LOGNAME", "build");
    variables.put("LANG", "C.UTF-8");
    variables.put("LC_ALL", "C.UTF-8");
    variables.put("TZ", "UTC");
    variables.put(
        "PATH",
        scriptsDirectory(release, variant) + File.pathSeparator + compilerPath + basePath());
    variables.put("PYTHONHASHSEED", "0");
    variables.put("PYTHONDONTWRITEBYTECODE", "1");
    variables.put("PYTHONNOUSERSITE", "1");
    variables.put("PYTHONUNBUFFERED", "1");

    return variables;
  }

  /// Returns the system's `PATH`. If the Python executable's folder is not on it, that folder is
  /// prepended.
  private String basePath() {
    String systemPath = systemVariables.getOrDefault("PATH", "");
    return List.of(systemPath.split(File.pathSeparator)).contains(interpreterFolder)
        ? systemPath
        : interpreterFolder
            + File.pathSeparator
            + (systemPath.isEmpty() ? SystemToolchain.SYSTEM_PATH : systemPath);
  }
}
