package org.asaman.engine.build.frontend;

import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.engine.execution.sandbox.SystemToolchain;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.host.process.OperatingSystem;
import org.asaman.engine.toolchain.conda.InstalledToolchain;
import org.asaman.formats.requirements.Release;

/// What is the same in every build: its path, and its environment variables.
///
/// @param interpreterFolder where the interpreter's programs are, for PATH
/// @param ofRules the variables that the build rules add
public record BuildEnvironmentVariables(
    long epoch,
    String interpreterFolder,
    SortedMap<String, String> root,
    boolean pinnedToolchain,
    Map<String, String> ofRules) {
  /// Below it each build has a folder of its own, the same on every machine.
  static final String FOLDER = "tmp/pip-wheel-build";

  /// Backends take the version from these instead of git.
  public static final List<String> VERSION_VARIABLES =
      List.of(
          "SETUPTOOLS_SCM_PRETEND_VERSION",
          "PDM_BUILD_SCM_VERSION",
          "PBR_VERSION",
          "POETRY_DYNAMIC_VERSIONING_BYPASS",
          "UV_DYNAMIC_VERSIONING_BYPASS");

  /// Where a package's own settings add to ours: the prefix maps must stay.
  private static final Set<String> ADDED = Set.of("CPPFLAGS", "RUSTFLAGS");

  /// The working directory of a build, relative to the input root.
  public static String workingDirectory(Release release, BuildVariant variant) {
    return variant.folder() + "/" + release.name() + "-" + release.version();
  }

  /// The same build, with only the programs of its build environment on PATH.
  static BuildVariant withoutSystemPrograms(SourcePackage source, BuildVariant variant) {
    return variant.withVariable("PATH", scripts(source.release(), variant));
  }

  private static String scripts(Release release, BuildVariant variant) {
    return "/" + workingDirectory(release, variant) + "/env/" + OperatingSystem.current().scripts();
  }

  /// The flags that rustc gets beside those of the source.
  static List<String> rustFlags(Release release) {
    return List.of("--remap-path-prefix=" + prefixMap(release));
  }

  private static String prefixMap(Release release) {
    return "/"
        + workingDirectory(release, BuildVariant.NONE)
        + "=/"
        + release.name()
        + "-"
        + release.version();
  }

  /// All variables that the build sees, those of the package's settings among them. Where it has
  /// another path, what speaks of the fixed one stays as it is: only the path is tried.
  public SortedMap<String, String> environment(SourcePackage source, BuildVariant variant) {
    return environment(
        source.release(),
        source.kind() == SourcePackage.Kind.COMMIT,
        source.pins().switches(),
        source.environment(),
        variant);
  }

  /// The same without the source at hand.
  ///
  /// @param own the variables of the package's settings
  public SortedMap<String, String> environment(
      Release release,
      boolean commit,
      List<String> switches,
      Map<String, String> own,
      BuildVariant variant) {
    SortedMap<String, String> variables = usual(release, variant);
    // Unlike CFLAGS, these add to what a package chooses for itself.
    variables.put("CPPFLAGS", "-ffile-prefix-map=" + prefixMap(release));
    variables.put("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "1");
    variables.put("CARGO_INCREMENTAL", "0");
    variables.put("CARGO_NET_OFFLINE", "true");
    variables.put("CONST_RANDOM_SEED", "0");
    variables.putAll(ofRules);
    if (pinnedToolchain) {
      variables.put("CC", "gcc");
      variables.put("CXX", "g++");
    }
    switches.forEach(name -> variables.put(name, "1"));
    if (commit) {
      VERSION_VARIABLES.forEach(name -> variables.put(name, release.version().toString()));
    }

    if (own.containsKey("RUSTFLAGS")) {
      variables.put("RUSTFLAGS", String.join(" ", rustFlags(release)));
    }
    own.forEach((name, value) ->
        variables.merge(
            name, value, (ours, theirs) -> ADDED.contains(name) ? ours + " " + theirs : theirs));
    variant.applyTo(variables);
    return variables;
  }

  /// What every program gets that works on a package, whatever the package's settings say.
  public SortedMap<String, String> usual(Release release, BuildVariant variant) {
    String work = "/" + workingDirectory(release, BuildVariant.NONE);
    String compilers =
        pinnedToolchain
            ? InstalledToolchain.pathEntry(workingDirectory(release, variant)) + ":"
            : "";
    SortedMap<String, String> variables = new TreeMap<>(root);
    variables.putAll(
        Map.ofEntries(
            Map.entry("SOURCE_DATE_EPOCH", Long.toString(epoch)),
            Map.entry("HOME", work + "/home"),
            Map.entry("TMPDIR", work + "/tmp"),
            Map.entry("USER", "build"),
            Map.entry("LOGNAME", "build"),
            Map.entry("LANG", "C.UTF-8"),
            Map.entry("LC_ALL", "C.UTF-8"),
            Map.entry("TZ", "UTC"),
            Map.entry("PATH", scripts(release, variant) + File.pathSeparator + compilers + path()),
            Map.entry("PYTHONHASHSEED", "0"),
            Map.entry("PYTHONDONTWRITEBYTECODE", "1"),
            Map.entry("PYTHONNOUSERSITE", "1"),
            Map.entry("PYTHONUNBUFFERED", "1")));

    return variables;
  }

  /// The interpreter's own programs come first, unless the root has chosen their place.
  private String path() {
    String chosen = root.getOrDefault("PATH", "");
    return List.of(chosen.split(File.pathSeparator)).contains(interpreterFolder)
        ? chosen
        : interpreterFolder
            + File.pathSeparator
            + (chosen.isEmpty() ? SystemToolchain.SYSTEM_PATH : chosen);
  }
}
