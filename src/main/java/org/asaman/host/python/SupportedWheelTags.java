package org.asaman.host.python;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.wheel.WheelTag;

/// Computes the wheel tags that an interpreter supports, most preferred first (PEP 425, 600 and
/// 656).
///
/// @param sysconfigPlatform `sysconfig.get_platform()`, such as `linux-x86_64`
public record SupportedWheelTags(
    String implementation,
    String minorVersion,
    String sysconfigPlatform,
    String libc,
    Map<String, String> configVars,
    Map<String, String> markers) {
  private static final Pattern GLIBC_PATTERN = Pattern.compile("glibc 2\\.(\\d{1,3})\\b.*");

  /// The oldest OS release to compute wheel tags for. On Linux, 17 means glibc 2.17, the oldest
  /// that asaman supports. On macOS, it means Darwin kernel version 17.
  private static final int OLDEST_OS_RELEASE = 17;

  private static final int NEWEST_OS_RELEASE = 60;

  public static SupportedWheelTags of(PythonInterpreter python) {
    return new SupportedWheelTags(
        python.implementation(),
        python.minorVersion(),
        python.platform(),
        python.libc(),
        python.configVars(),
        python.markers());
  }

  /// Returns the wheel tags of a CPython version on Linux. That version need not be installed.
  public static SupportedWheelTags ofCPython(
      PythonVersionName python, String platform, String glibc) {
    return new SupportedWheelTags("cpython", "", platform, "glibc " + glibc, Map.of(), Map.of())
        .withPython(python);
  }

  /// Returns the tags of another Python version on the same platform.
  public SupportedWheelTags withPython(PythonVersionName python) {
    return new SupportedWheelTags(
        implementation,
        python.languageVersion(),
        sysconfigPlatform,
        libc,
        PackageBuildConfig.mergeMaps(
            configVars, Map.of("Py_GIL_DISABLED", python.freeThreaded() ? "1" : "0")),
        markers);
  }

  /// Returns the tags of the same Python on a system with the C library of `platform`.
  public SupportedWheelTags withLibcOf(LinuxPlatformTag platform) {
    String name = platform.family() == LinuxPlatformTag.Family.MANYLINUX ? "glibc " : "musl ";
    return withSystem(name + platform.libcVersion(), markers);
  }

  private SupportedWheelTags withSystem(String newLibc, Map<String, String> newMarkers) {
    return new SupportedWheelTags(
        implementation, minorVersion, sysconfigPlatform, newLibc, configVars, newMarkers);
  }

  /// Returns a copy of this object for each glibc or macOS version, newest first. Each copy has the
  /// tags that the same Python would support on that version.
  public Stream<SupportedWheelTags> acrossOsReleases() {
    return descendingRange(NEWEST_OS_RELEASE, OLDEST_OS_RELEASE)
        .mapToObj(release ->
            withSystem(
                GLIBC_PATTERN.matcher(libc).matches() ? "glibc 2." + release : libc,
                PackageBuildConfig.mergeMaps(
                    markers, Map.of("platform_release", Integer.toString(release)))));
  }

  public List<WheelTag> all() {
    int minor = Integer.parseInt(minorVersion.substring("3.".length()));
    boolean cpython = implementation.equals("cpython");
    boolean pypy = implementation.equals("pypy");
    String interpreterTag = (cpython ? "cp" : pypy ? "pp" : implementation) + "3" + minor;
    List<String> platforms = platformTags();
    List<WheelTag> tags = new ArrayList<>();
    BiConsumer<String, String> addTags =
        (interpreter, abi) ->
            platforms.forEach(platform -> tags.add(new WheelTag(interpreter, abi, platform)));
    if (cpython) {
      String threadingSuffix = isSet("Py_GIL_DISABLED") ? "t" : "";
      if (isSet("Py_DEBUG")) {
        addTags.accept(interpreterTag, interpreterTag + threadingSuffix + "d");
      }
      List.of(interpreterTag + threadingSuffix, "abi3" + threadingSuffix, "none")
          .forEach(abi -> addTags.accept(interpreterTag, abi));
      descendingRange(minor - 1, 2)
          .forEach(olderMinor -> addTags.accept("cp3" + olderMinor, "abi3" + threadingSuffix));
    } else {
      // Derive the ABI tag from the extension suffix, such as .pypy310-pp73-x86_64-linux-gnu.so or
      // .graalpy242-311-native-x86_64-linux.so.
      String suffix = configVars.getOrDefault("EXT_SUFFIX", "");
      addTags.accept(
          interpreterTag,
          Stream.of(suffix.split("[-.]"))
              .skip(1)
              .limit(pypy ? 2 : 3)
              .collect(Collectors.joining("_")));
      addTags.accept(interpreterTag, "none");
    }
    List<String> genericTags = new ArrayList<>(List.of("py3" + minor, "py3"));
    descendingRange(minor - 1, 0).forEach(olderMinor -> genericTags.add("py3" + olderMinor));
    genericTags.forEach(genericTag -> addTags.accept(genericTag, "none"));
    tags.add(new WheelTag(interpreterTag, "none", "any"));
    if (pypy) {
      tags.add(new WheelTag("pp3", "none", "any"));
    }
    genericTags.forEach(genericTag -> tags.add(new WheelTag(genericTag, "none", "any")));
    return tags;
  }

  private boolean isSet(String variable) {
    return "1".equals(configVars.get(variable));
  }

  private List<String> platformTags() {
    String platform = sysconfigPlatform.replaceAll("[-. ]", "_");
    if (platform.startsWith("linux_")) {
      return linuxPlatformTags(interpreterArchitecture(platform.substring("linux_".length())));
    }
    return platform.startsWith("macosx_") ? macosPlatformTags() : List.of(platform);
  }

  /// Returns the interpreter's architecture, which may be 32-bit on a 64-bit kernel.
  private String interpreterArchitecture(String kernelArchitecture) {
    String multiarch = configVars.getOrDefault("MULTIARCH", "");
    return multiarch.startsWith("i386-")
        ? "i686"
        : multiarch.startsWith("arm-") && kernelArchitecture.matches("aarch64|armv8l")
            ? "armv7l"
            : kernelArchitecture;
  }

  private List<String> linuxPlatformTags(String architecture) {
    List<String> platforms = new ArrayList<>();
    Matcher glibc = GLIBC_PATTERN.matcher(libc);
    if (glibc.matches()) {
      descendingRange(
              Integer.parseInt(glibc.group(1)), architecture.matches("x86_64|i686") ? 5 : 17)
          .forEach(minor -> {
            platforms.add("manylinux_2_" + minor + "_" + architecture);
            if (LinuxPlatformTag.LEGACY_NAMES.containsKey(minor)) {
              platforms.add(LinuxPlatformTag.LEGACY_NAMES.get(minor) + "_" + architecture);
            }
          });
    } else {
      // The C library is not glibc, so assume musl. musl has no API to query its version, so assume
      // 1.2, which has been current since 2020.
      descendingRange(2, 0)
          .forEach(minor -> platforms.add("musllinux_1_" + minor + "_" + architecture));
    }
    platforms.add("linux_" + architecture);
    return platforms;
  }

  /// Derives the macOS platform tags from the kernel version: Darwin 20 is macOS 11, and Darwin 25
  /// is macOS 26.
  private List<String> macosPlatformTags() {
    int darwinMajor =
        Integer.parseInt(
            "0" + markers.getOrDefault("platform_release", "").replaceFirst("\\D.*", ""));
    boolean arm = "arm64".equals(markers.get("platform_machine"));
    List<String> formats =
        arm
            ? List.of("arm64", "universal2")
            : List.of("x86_64", "intel", "fat64", "fat32", "universal2", "universal");
    List<String> platforms = new ArrayList<>();
    descendingRange(darwinMajor >= 25 ? darwinMajor + 1 : darwinMajor - 9, 11)
        .forEach(
            major -> formats.forEach(format -> platforms.add("macosx_" + major + "_0_" + format)));
    descendingRange(Math.min(16, darwinMajor - 4), 4)
        .forEach(minor ->
            (arm ? List.of("universal2") : formats)
                .forEach(format -> platforms.add("macosx_10_" + minor + "_" + format)));
    return platforms;
  }

  private static IntStream descendingRange(int from, int to) {
    return IntStream.iterate(from, number -> number >= to, number -> number - 1);
  }
}
