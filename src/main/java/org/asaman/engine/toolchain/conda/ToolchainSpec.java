package org.asaman.engine.toolchain.conda;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.cross.PlatformBuildStrategy;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.toolchain.platform.PythonTarget;
import org.asaman.formats.config.PackageDefaults;
import org.asaman.formats.config.PythonName;
import org.asaman.formats.requirements.ProjectName;

/// The compilers that a user asks for, such as `gcc=14.2,rust=1.89`.
///
/// Every toolchain has GCC for C and C++, a linker and a sysroot. A version is a prefix: `14`
/// allows 14.2.0. With a Python it is hermetic: builds then see its packages and nothing else.
///
/// @param platform the one that its wheels are for
public record ToolchainSpec(
    SortedMap<Component, String> versions, Platform platform, HermeticBuildRules rules) {
  private static final Pattern VERSION = Pattern.compile("[0-9]{1,4}(\\.[0-9]{1,4}){0,2}");

  private static final String RULES = ",rules=";

  /// A build on that platform itself would give other bytes, so the text names the builder too.
  private static final Pattern PLATFORMS = Pattern.compile("(.*),platform=([^,]*),builder=([^,]*)");

  /// What sandboxes and `asaman stress` need in a root, and what scripts take for granted.
  private static final List<String> SHELL =
      List.of("bash", "coreutils", "findutils", "grep", "libfaketime", "sed", "tar");

  public static final ToolchainSpec DEFAULT =
      new ToolchainSpec(
          new TreeMap<>(Map.of(Component.GCC, "14.2", Component.SYSROOT, "2.28")),
          Platform.BUILD_HOST,
          HermeticBuildRules.FIRST);

  /// A part of a toolchain whose version can be chosen.
  public enum Component {
    GCC(Platform.BUILD_HOST.condaPackage("gxx_impl")),
    BINUTILS(Platform.BUILD_HOST.condaPackage("binutils_impl")),
    /// The headers and libraries of glibc.
    SYSROOT(Platform.BUILD_HOST.condaPackage("sysroot")),
    RUST("rust"),
    /// It takes GCC's place as the compiler, and uses its libraries and start-up files.
    CLANG("clang"),
    PYTHON("python");
    final String packageName;

    Component(String packageName) {
      this.packageName = packageName;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// @throws IllegalArgumentException if a version is malformed
  public ToolchainSpec {
    versions = Collections.unmodifiableSortedMap(new TreeMap<>(versions));
    if ((rules.isNamed() || platform != Platform.BUILD_HOST)
        && !versions.containsKey(Component.PYTHON)) {
      throw new IllegalArgumentException("only hermetic builds have build rules or a platform");
    }
    versions.forEach((component, version) -> {
      if (!isVersion(component == Component.PYTHON ? PythonName.of(version).version() : version)) {
        throw new IllegalArgumentException(
            "'"
                + version
                + "' is not a version of "
                + component
                + "; write numbers, as in gcc=14.2");
      }
      if (component == Component.PYTHON && !version.matches("3\\.\\d+t?")) {
        throw new IllegalArgumentException(
            "'" + version + "' is not a minor version of Python; write it as in python=3.13");
      }
    });
  }

  static boolean isVersion(String text) {
    return VERSION.matcher(text).matches();
  }

  /// Reads the value of `--toolchain`. What it leaves out comes from [#DEFAULT].
  public static ToolchainSpec parse(String text) {
    String[] revision = text.split(RULES, 2);
    if (revision.length == 2) {
      return parse(revision[0]).with(HermeticBuildRules.parse(revision[1]));
    }
    Matcher platforms = PLATFORMS.matcher(text);
    if (platforms.matches()) {
      if (!platforms.group(3).equals(Platform.BUILD_HOST.toString())) {
        throw new IllegalArgumentException(
            "this asaman builds on " + Platform.BUILD_HOST + ", not on " + platforms.group(3));
      }
      return parse(platforms.group(1)).with(Platform.parse(platforms.group(2)));
    }
    ToolchainSpec spec = DEFAULT;
    Set<Component> named = new HashSet<>();
    for (String item : text.split(",", -1)) {
      String[] sides = item.split("=", 2);
      Component component =
          Stream.of(Component.values())
              .filter(one -> sides.length == 2 && one.toString().equals(sides[0].strip()))
              .findFirst()
              .orElseThrow(() ->
                  new IllegalArgumentException(
                      "'"
                          + item
                          + "' is not part of a toolchain; write NAME=VERSION with gcc, binutils, sysroot, rust or clang"));
      if (!named.add(component)) {
        throw new IllegalArgumentException(component + " is named twice; name one version");
      }
      spec = spec.with(component, sides[1].strip());
    }
    return spec;
  }

  public ToolchainSpec with(Component component, String version) {
    SortedMap<Component, String> all = new TreeMap<>(versions);
    all.put(component, version);
    return new ToolchainSpec(all, platform, rules);
  }

  public ToolchainSpec with(HermeticBuildRules other) {
    return new ToolchainSpec(versions, platform, other);
  }

  public ToolchainSpec with(Platform other) {
    return new ToolchainSpec(versions, other, rules);
  }

  public PlatformBuildStrategy method() {
    return PlatformBuildStrategy.of(platform);
  }

  /// The settings that its build rules bring for its platform.
  public PackageDefaults defaults() {
    return rules.defaults(platform);
  }

  /// The environment variables that its build rules give to each build.
  public Map<String, String> variables() {
    return rules.variables(platform);
  }

  /// What a hermetic toolchain builds for.
  public PythonTarget target() {
    return new PythonTarget(python(), platform);
  }

  public boolean hasRust() {
    return versions.containsKey(Component.RUST);
  }

  public boolean isHermetic() {
    return versions.containsKey(Component.PYTHON);
  }

  /// The minor version of a hermetic toolchain's Python, such as `3.14` or `3.14t`.
  public String python() {
    return versions.getOrDefault(Component.PYTHON, "");
  }

  /// The same compilers, on the system's Python.
  public ToolchainSpec withoutPython() {
    SortedMap<Component, String> all = new TreeMap<>(versions);
    all.remove(Component.PYTHON);
    return new ToolchainSpec(all, Platform.BUILD_HOST, HermeticBuildRules.FIRST);
  }

  /// What every build gets. In a hermetic toolchain, only some packages get compilers.
  List<Component> shared() {
    return isHermetic()
        ? List.of(Component.SYSROOT, Component.PYTHON)
        : List.copyOf(versions.keySet());
  }

  /// The requirements of what every build gets, in conda's syntax.
  List<String> requirements() {
    List<String> all = new ArrayList<>(shared().stream().map(this::requirement).toList());
    if (isHermetic()) {
      all.add("python_abi * *_" + PythonName.of(python()).abi());
      all.addAll(SHELL);
    }
    if (rules.requiresLoading()) {
      all.add("libstdcxx"); // every Linux has it, so the load test must too
    }
    return all;
  }

  /// Whether all builds ask for a program of this name, such as `python` or `bash`.
  public boolean sharesProgram(ProjectName name) {
    return Stream.concat(shared().stream().map(component -> component.packageName), SHELL.stream())
        .map(ProjectName::normalise)
        .anyMatch(name.value()::equals);
  }

  /// The start of the version of a component's package, or an empty text for any version.
  String packageVersion(Component component) {
    return component == Component.PYTHON
        ? PythonName.of(python()).version()
        : versions.getOrDefault(component, "");
  }

  public String requirement(Component component) {
    return component.packageName
        + (versions.containsKey(component) ? " " + packageVersion(component) + ".*" : "");
  }

  @Override
  public String toString() {
    return versions.entrySet().stream()
            .map(one -> one.getKey() + "=" + one.getValue())
            .collect(Collectors.joining(","))
        + (platform == Platform.BUILD_HOST
            ? ""
            : ",platform=" + platform + ",builder=" + Platform.BUILD_HOST)
        + (rules.isNamed() ? RULES + rules : "");
  }
}
