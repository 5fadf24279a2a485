package org.asaman.engine.python;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.formats.wheel.Tag;

/// Computes the wheel tags that an interpreter supports, best first (PEP 425, 600 and 656).
record SupportedTags(Interpreter python) {
  private static final Pattern GLIBC = Pattern.compile("glibc 2\\.(\\d{1,3})\\b.*");
  private static final Map<Integer, String> OLD_MANYLINUX =
      Map.of(17, "manylinux2014_", 12, "manylinux2010_", 5, "manylinux1_");

  List<Tag> all() {
    int minor = Integer.parseInt(python.minorVersion().substring("3.".length()));
    boolean cpython = python.implementation().equals("cpython");
    boolean pypy = python.implementation().equals("pypy");
    String own = (cpython ? "cp" : pypy ? "pp" : python.implementation()) + "3" + minor;
    List<String> platforms = platforms();
    List<Tag> tags = new ArrayList<>();
    BiConsumer<String, String> add =
        (interpreter, abi) ->
            platforms.forEach(platform -> tags.add(new Tag(interpreter, abi, platform)));
    if (cpython) {
      String threading = isSet("Py_GIL_DISABLED") ? "t" : "";
      if (isSet("Py_DEBUG")) {
        add.accept(own, own + threading + "d");
      }
      List.of(own + threading, "abi3" + threading, "none").forEach(abi -> add.accept(own, abi));
      down(minor - 1, 2).forEach(older -> add.accept("cp3" + older, "abi3" + threading));
    } else {
      // Such as .pypy310-pp73-x86_64-linux-gnu.so or .graalpy242-311-native-x86_64-linux.so.
      String suffix = python.variables().getOrDefault("EXT_SUFFIX", "");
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
    tags.add(new Tag(own, "none", "any"));
    if (pypy) {
      tags.add(new Tag("pp3", "none", "any"));
    }
    languages.forEach(language -> tags.add(new Tag(language, "none", "any")));
    return tags;
  }

  private boolean isSet(String variable) {
    return "1".equals(python.variables().get(variable));
  }

  private List<String> platforms() {
    String platform = python.platform().replaceAll("[-. ]", "_");
    if (platform.startsWith("linux_")) {
      return linux(machine(platform.substring("linux_".length())));
    }
    return platform.startsWith("macosx_") ? macos() : List.of(platform);
  }

  /// A 32-bit interpreter may run on a 64-bit kernel.
  private String machine(String kernel) {
    String target = python.variables().getOrDefault("MULTIARCH", "");
    return target.startsWith("i386-")
        ? "i686"
        : target.startsWith("arm-") && kernel.matches("aarch64|armv8l") ? "armv7l" : kernel;
  }

  private List<String> linux(String machine) {
    List<String> platforms = new ArrayList<>();
    Matcher glibc = GLIBC.matcher(python.libc());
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
            "0" + python.markers().getOrDefault("platform_release", "").replaceFirst("\\D.*", ""));
    boolean arm = "arm64".equals(python.markers().get("platform_machine"));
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
