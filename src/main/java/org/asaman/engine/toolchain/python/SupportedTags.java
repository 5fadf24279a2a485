package org.asaman.engine.toolchain.python;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.config.PythonName;
import org.asaman.formats.wheel.WheelTag;

/// Computes the wheel tags that an interpreter supports, best first (PEP 425, 600 and 656).
///
/// @param system `sysconfig.get_platform()`, such as `linux-x86_64`
public record SupportedTags(
    String implementation,
    String minorVersion,
    String system,
    String libc,
    Map<String, String> variables,
    Map<String, String> markers) {
  private static final Pattern GLIBC = Pattern.compile("glibc 2\\.(\\d{1,3})\\b.*");
  private static final Map<Integer, String> OLD_MANYLINUX =
      Map.of(17, "manylinux2014_", 12, "manylinux2010_", 5, "manylinux1_");

  /// Stands for glibc 2.17, the oldest that asaman builds on, and for Darwin 17.
  private static final int OLDEST_RELEASE = 17;

  private static final int NEWEST_RELEASE = 60;

  public static SupportedTags of(Interpreter python) {
    return new SupportedTags(
        python.implementation(),
        python.minorVersion(),
        python.platform(),
        python.libc(),
        python.variables(),
        python.markers());
  }

  /// Describes a CPython on Linux that need not be installed.
  public static SupportedTags ofCPython(PythonName python, String platform, String glibc) {
    return new SupportedTags("cpython", "", platform, "glibc " + glibc, Map.of(), Map.of())
        .with(python);
  }

  /// Describes another version of Python on the same system.
  public SupportedTags with(PythonName python) {
    return new SupportedTags(
        implementation,
        python.languageVersion(),
        system,
        libc,
        PackageConfig.mergeMaps(
            variables, Map.of("Py_GIL_DISABLED", python.freeThreaded() ? "1" : "0")),
        markers);
  }

  /// Describes the same Python on each older and newer release of glibc or macOS.
  public Stream<SupportedTags> onEachRelease() {
    return down(NEWEST_RELEASE, OLDEST_RELEASE)
        .mapToObj(release ->
            new SupportedTags(
                implementation,
                minorVersion,
                system,
                GLIBC.matcher(libc).matches() ? "glibc 2." + release : libc,
                variables,
                PackageConfig.mergeMaps(
                    markers, Map.of("platform_release", Integer.toString(release)))));
  }

  public List<WheelTag> all() {
    int minor = Integer.parseInt(minorVersion.substring("3.".length()));
    boolean cpython = implementation.equals("cpython");
    boolean pypy = implementation.equals("pypy");
    String own = (cpython ? "cp" : pypy ? "pp" : implementation) + "3" + minor;
    List<String> platforms = platforms();
    List<WheelTag> tags = new ArrayList<>();
    BiConsumer<String, String> add =
        (interpreter, abi) ->
            platforms.forEach(platform -> tags.add(new WheelTag(interpreter, abi, platform)));
    if (cpython) {
      String threading = isSet("Py_GIL_DISABLED") ? "t" : "";
      if (isSet("Py_DEBUG")) {
        add.accept(own, own + threading + "d");
      }
      List.of(own + threading, "abi3" + threading, "none").forEach(abi -> add.accept(own, abi));
      down(minor - 1, 2).forEach(older -> add.accept("cp3" + older, "abi3" + threading));
    } else {
      // Such as .pypy310-pp73-x86_64-linux-gnu.so or .graalpy242-311-native-x86_64-linux.so.
      String suffix = variables.getOrDefault("EXT_SUFFIX", "");
      add.accept(
          own,
          Stream.of(suffix.split("[-.]"))
              .skip(1)
              .limit(pypy ? 2 : 3)
              .collect(Collectors.joining("_")));
      add.accept(own, "none");
    }
    List<String> languages = new ArrayList<>(List.of("py3" + minor, "py3"));
    down(minor - 1, 0).forEach(older -> languages.add("py3" + older));
    languages.forEach(language -> add.accept(language, "none"));
    tags.add(new WheelTag(own, "none", "any"));
    if (pypy) {
      tags.add(new WheelTag("pp3", "none", "any"));
    }
    languages.forEach(language -> tags.add(new WheelTag(language, "none", "any")));
    return tags;
  }

  private boolean isSet(String variable) {
    return "1".equals(variables.get(variable));
  }

  private List<String> platforms() {
    String platform = system.replaceAll("[-. ]", "_");
    if (platform.startsWith("linux_")) {
      return linux(machine(platform.substring("linux_".length())));
    }
    return platform.startsWith("macosx_") ? macos() : List.of(platform);
  }

  /// A 32-bit interpreter may run on a 64-bit kernel.
  private String machine(String kernel) {
    String target = variables.getOrDefault("MULTIARCH", "");
    return target.startsWith("i386-")
        ? "i686"
        : target.startsWith("arm-") && kernel.matches("aarch64|armv8l") ? "armv7l" : kernel;
  }

  private List<String> linux(String machine) {
    List<String> platforms = new ArrayList<>();
    Matcher glibc = GLIBC.matcher(libc);
    if (glibc.matches()) {
      down(Integer.parseInt(glibc.group(1)), machine.matches("x86_64|i686") ? 5 : 17)
          .forEach(minor -> {
            platforms.add("manylinux_2_" + minor + "_" + machine);
            if (OLD_MANYLINUX.containsKey(minor)) {
              platforms.add(OLD_MANYLINUX.get(minor) + machine);
            }
          });
    } else {
      // musl does not report its version, which has been 1.2 since 2020.
      down(2, 0).forEach(minor -> platforms.add("musllinux_1_" + minor + "_" + machine));
    }
    platforms.add("linux_" + machine);
    return platforms;
  }

  /// Darwin 20 is macOS 11, and Darwin 25 is macOS 26.
  private List<String> macos() {
    int darwin =
        Integer.parseInt(
            "0" + markers.getOrDefault("platform_release", "").replaceFirst("\\D.*", ""));
    boolean arm = "arm64".equals(markers.get("platform_machine"));
    List<String> formats =
        arm
            ? List.of("arm64", "universal2")
            : List.of("x86_64", "intel", "fat64", "fat32", "universal2", "universal");
    List<String> platforms = new ArrayList<>();
    down(darwin >= 25 ? darwin + 1 : darwin - 9, 11)
        .forEach(
            major -> formats.forEach(format -> platforms.add("macosx_" + major + "_0_" + format)));
    down(Math.min(16, darwin - 4), 4)
        .forEach(minor ->
            (arm ? List.of("universal2") : formats)
                .forEach(format -> platforms.add("macosx_10_" + minor + "_" + format)));
    return platforms;
  }

  private static IntStream down(int from, int to) {
    return IntStream.iterate(from, number -> number >= to, number -> number - 1);
  }
}
