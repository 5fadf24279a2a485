package org.asaman.host.pins;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.BuiltInPackageSettings;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.platform.PythonBuildTarget;

/// The requested compiler versions, such as `gcc=14.2,rust=1.89`. A partial version such as `14`
/// matches any 14.x release.
///
/// Every toolchain has GCC, a linker, and glibc's headers and libraries. A toolchain that also has
/// Python is called hermetic. Builds with a hermetic toolchain cannot see any software installed on
/// the host.
///
/// @param platform the target platform of the wheels
public record ToolchainSpec(
    SortedMap<Component, String> versions, LinuxTargetPlatform platform, HermeticBuildRules rules) {
  private static final Pattern VERSION_PATTERN = Pattern.compile("[0-9]{1,4}(\\.[0-9]{1,4}){0,2}");

  private static final String RULES_PREFIX = ",rules=";

  /// Matches the text form of a cross-compilation toolchain, such as
  /// `gcc=14.2,platform=linux-aarch64,builder=linux-x86_64`. The build machine's platform
  /// (`builder`) is included because cross-compiling and native compiling produce different wheels.
  private static final Pattern PLATFORMS_PATTERN =
      Pattern.compile("(.*),platform=([^,]*),builder=([^,]*)");

  /// The conda packages installed for every `--hermetic` build. The sandbox and typical build
  /// scripts need these Unix tools. libfaketime fakes the clock in reproducibility tests.
  private static final List<String> BASE_TOOLS =
      List.of("bash", "coreutils", "findutils", "grep", "libfaketime", "sed", "tar");

  public static final ToolchainSpec DEFAULT =
      new ToolchainSpec(
          new TreeMap<>(Map.of(Component.GCC, "14.2", Component.SYSROOT, "2.28")),
          LinuxTargetPlatform.BUILD_HOST,
          HermeticBuildRules.FIRST);

  /// A part of a toolchain whose version can be chosen.
  public enum Component {
    GCC(LinuxTargetPlatform.BUILD_HOST.condaPackage("gxx_impl")),
    BINUTILS(LinuxTargetPlatform.BUILD_HOST.condaPackage("binutils_impl")),
    /// The headers and libraries of glibc.
    SYSROOT(LinuxTargetPlatform.BUILD_HOST.condaPackage("sysroot")),
    RUST("rust"),
    /// Replaces GCC as the compiler, but still uses GCC's libraries and start-up files.
    CLANG("clang"),
    PYTHON("python");
    public final String packageName;

    Component(String packageName) {
      this.packageName = packageName;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Validates the toolchain's settings. Only a toolchain that includes Python (as with
  /// `--hermetic`) may have non-default values for `rules` and `platform`.
  ///
  /// @throws IllegalArgumentException if that restriction is violated, or if a version is malformed
  public ToolchainSpec {
    versions = Collections.unmodifiableSortedMap(new TreeMap<>(versions));
    if ((rules.isExplicitInSpec() || platform != LinuxTargetPlatform.BUILD_HOST)
        && !versions.containsKey(Component.PYTHON)) {
      throw new IllegalArgumentException(
          "a toolchain can set build rules or a platform only if it includes Python");
    }
    versions.forEach((component, version) -> {
      if (!isVersion(
          component == Component.PYTHON ? PythonVersionName.of(version).version() : version)) {
        throw new IllegalArgumentException(
            "invalid %s version '%s', expected numbers as in `gcc=14.2`"
                .formatted(component, version));
      }
      if (component == Component.PYTHON && !version.matches("3\\.\\d+t?")) {
        throw new IllegalArgumentException(
            "invalid Python version '" + version + "', expected a minor version such as 3.15");
      }
    });
  }

  public static boolean isVersion(String text) {
    return VERSION_PATTERN.matcher(text).matches();
  }

  /// Parses the toolchain stored in a wheel's build record. Returns empty if there is none, or if
  /// it is malformed. A malformed toolchain is reported later, when the wheel is rebuilt.
  public static Optional<ToolchainSpec> recordedIn(BuildRecord.Inputs inputs) {
    return inputs
        .pinnedToolchain()
        .flatMap(toolchain -> ExceptionTranslator.tryParse(() -> parse(toolchain.spec())));
  }

  /// Parses the value of `--toolchain`. Omitted components take their versions from [#DEFAULT].
  public static ToolchainSpec parse(String text) {
    String[] specAndRules = text.split(RULES_PREFIX, 2);
    if (specAndRules.length == 2) {
      return parse(specAndRules[0]).with(HermeticBuildRules.parse(specAndRules[1]));
    }
    Matcher platforms = PLATFORMS_PATTERN.matcher(text);
    if (platforms.matches()) {
      if (!platforms.group(3).equals(LinuxTargetPlatform.BUILD_HOST.toString())) {
        throw new IllegalArgumentException(
            "unsupported build platform '%s', expected %s"
                .formatted(platforms.group(3), LinuxTargetPlatform.BUILD_HOST));
      }
      return parse(platforms.group(1)).with(LinuxTargetPlatform.parse(platforms.group(2)));
    }
    ToolchainSpec spec = DEFAULT;
    Set<Component> seenComponents = new HashSet<>();
    for (String item : text.split(",", -1)) {
      String[] nameAndVersion = item.split("=", 2);
      Component component =
          Stream.of(Component.values())
              .filter(candidate ->
                  nameAndVersion.length == 2
                      && candidate.toString().equals(nameAndVersion[0].strip()))
              .findFirst()
              .orElseThrow(() ->
                  new IllegalArgumentException(
                      "expected NAME=VERSION for gcc, binutils, sysroot, rust or clang, found '"
                          + item
                          + "'"));
      if (!seenComponents.add(component)) {
        throw new IllegalArgumentException("the toolchain must list " + component + " only once");
      }
      spec = spec.with(component, nameAndVersion[1].strip());
    }
    return spec;
  }

  public ToolchainSpec with(Component component, String version) {
    SortedMap<Component, String> newVersions = new TreeMap<>(versions);
    newVersions.put(component, version);
    return new ToolchainSpec(newVersions, platform, rules);
  }

  public ToolchainSpec with(HermeticBuildRules newRules) {
    return new ToolchainSpec(versions, platform, newRules);
  }

  public ToolchainSpec with(LinuxTargetPlatform newPlatform) {
    return new ToolchainSpec(versions, newPlatform, rules);
  }

  /// Returns the toolchain that builds pure wheels for this one with another Python. Such a build
  /// never needs a cross-compiler.
  public ToolchainSpec forBuildPython(String python) {
    return with(Component.PYTHON, python).with(LinuxTargetPlatform.BUILD_HOST);
  }

  /// Returns asaman's built-in build settings for well-known packages, such as numpy and lxml.
  public BuiltInPackageSettings defaults() {
    return rules.defaults(platform);
  }

  /// Returns the extra environment variables that every build with this toolchain gets.
  public Map<String, String> environmentVariables() {
    return rules.environmentVariables(platform);
  }

  /// Returns the Python version and platform to build wheels for. Call this only if the toolchain
  /// includes Python.
  public PythonBuildTarget target() {
    return new PythonBuildTarget(python(), platform);
  }

  public boolean hasRust() {
    return versions.containsKey(Component.RUST);
  }

  public boolean isHermetic() {
    return versions.containsKey(Component.PYTHON);
  }

  /// Returns the Python version, such as `3.14`, or an empty string if this toolchain does not
  /// include Python.
  public String python() {
    return versions.getOrDefault(Component.PYTHON, "");
  }

  /// Returns a copy with the same compilers but without Python, for builds that use the system's
  /// Python.
  public ToolchainSpec withoutPython() {
    SortedMap<Component, String> newVersions = new TreeMap<>(versions);
    newVersions.remove(Component.PYTHON);
    return new ToolchainSpec(newVersions, LinuxTargetPlatform.BUILD_HOST, HermeticBuildRules.FIRST);
  }

  /// Returns the components that are installed for every build. With `--hermetic`, these are only
  /// glibc and Python, because compilers are installed just for the packages that need them.
  List<Component> baseComponents() {
    return isHermetic()
        ? List.of(Component.SYSROOT, Component.PYTHON)
        : List.copyOf(versions.keySet());
  }

  /// Returns the conda requirements that all builds with this toolchain share.
  public List<String> sharedRequirements() {
    List<String> requirements =
        new ArrayList<>(baseComponents().stream().map(this::requirement).toList());
    if (isHermetic()) {
      requirements.add("python_abi * *_" + PythonVersionName.of(python()).abi());
      requirements.addAll(BASE_TOOLS);
    }
    if (rules.requiresLoadTest()) {
      // asaman tests each built wheel by importing it. Wheels expect the system to provide
      // libstdc++, so the test needs that library.
      requirements.add("libstdcxx");
    }
    return requirements;
  }

  /// Returns true if `name` is a program that every build gets, such as `python` or `bash`.
  public boolean isBaseProgram(ProjectName name) {
    return Stream.concat(
            baseComponents().stream().map(component -> component.packageName), BASE_TOOLS.stream())
        .map(ProjectName::normalize)
        .anyMatch(name.value()::equals);
  }

  /// Returns the requested version prefix, such as `14.2` for GCC, or an empty string if any
  /// version is allowed.
  String versionPrefix(Component component) {
    return component == Component.PYTHON
        ? PythonVersionName.of(python()).version()
        : versions.getOrDefault(component, "");
  }

  public String requirement(Component component) {
    return component.packageName
        + (versions.containsKey(component) ? " " + versionPrefix(component) + ".*" : "");
  }

  @Override
  public String toString() {
    return versions.entrySet().stream()
            .map(entry -> entry.getKey() + "=" + entry.getValue())
            .collect(Collectors.joining(","))
        + (platform == LinuxTargetPlatform.BUILD_HOST
            ? ""
            : ",platform=" + platform + ",builder=" + LinuxTargetPlatform.BUILD_HOST)
        + (rules.isExplicitInSpec() ? RULES_PREFIX + rules : "");
  }

  /// Returns the platforms to install conda packages for. A native build needs only the build
  /// machine's platform. A cross-build returns the target platform first, and the build machine's
  /// platform second.
  public List<LinuxTargetPlatform> platforms() {
    return Stream.of(platform, LinuxTargetPlatform.BUILD_HOST).distinct().toList();
  }
}
