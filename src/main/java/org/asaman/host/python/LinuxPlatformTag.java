package org.asaman.host.python;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;

/// A manylinux or musllinux tag, such as the value of `--plat`. It stands for the Linux systems
/// with at least this version of the C library (PEP 600 and 656).
///
/// @param major the first part of the C library's version: 2 for glibc 2.28
/// @param machine the processor, such as `x86_64`; empty if the tag is meant for any
public record LinuxPlatformTag(Family family, int major, int minor, Optional<String> machine) {
  private static final Pattern TAG_PATTERN =
      Pattern.compile("(many|musl)linux_(\\d{1,3})_(\\d{1,3})(?:_([a-z][a-z0-9_]*))?");

  /// The names that three glibc versions had before PEP 600, by the minor version.
  static final Map<Integer, String> LEGACY_NAMES =
      Map.of(17, "manylinux2014", 12, "manylinux2010", 5, "manylinux1");

  public enum Family {
    MANYLINUX,
    MUSLLINUX
  }

  /// Like [#tryParse], but throws `IllegalArgumentException` for other text.
  public static LinuxPlatformTag parse(String text) {
    return tryParse(text)
        .orElseThrow(() -> new IllegalArgumentException("expected a tag such as manylinux_2_28"));
  }

  /// Parses a tag such as `manylinux2014` or `manylinux_2_28_x86_64`. Returns empty for other text.
  public static Optional<LinuxPlatformTag> tryParse(String text) {
    String modernText = text;
    for (Map.Entry<Integer, String> name : LEGACY_NAMES.entrySet()) {
      if (text.equals(name.getValue()) || text.startsWith(name.getValue() + "_")) {
        modernText = "manylinux_2_" + name.getKey() + text.substring(name.getValue().length());
      }
    }
    return Optional.of(TAG_PATTERN.matcher(modernText))
        .filter(Matcher::matches)
        .map(match ->
            new LinuxPlatformTag(
                match.group(1).equals("many") ? Family.MANYLINUX : Family.MUSLLINUX,
                Integer.parseInt(match.group(2)),
                Integer.parseInt(match.group(3)),
                Optional.ofNullable(match.group(4))));
  }

  /// Returns true if every system of this tag accepts one of the wheel's platform tags. Like pip
  /// and uv, it accepts `linux_x86_64`, which names no C library.
  public boolean canInstall(WheelName wheel) {
    return wheel.tags().stream().anyMatch(this::accepts);
  }

  private boolean accepts(WheelTag tag) {
    return tag.isAnyPlatform()
        || (machine.map(name -> tag.platform().endsWith("_" + name)).orElse(true)
            && (tag.platform().startsWith("linux_")
                || tryParse(tag.platform())
                    .filter(other -> other.family == family && other.major == major)
                    .filter(other -> other.minor <= minor)
                    .isPresent()));
  }

  /// Returns the version of the C library, such as `2.28`.
  public String libcVersion() {
    return major + "." + minor;
  }

  /// Suggests this tag as the value of `--plat`.
  public Hint suggest(String purpose) {
    return new Hint.Advice(
        purpose + ", run `asaman build` with `--plat " + this + "`",
        purpose + ", run `asaman sync --plat " + this + "`");
  }

  /// Returns what to do if this value of `--plat` names another processor than the build's.
  ///
  /// @param buildPlatform `sysconfig.get_platform()`, such as `linux-x86_64`
  public Optional<Hint> wrongMachineHint(String buildPlatform) {
    return machine
        .filter(name -> !buildPlatform.endsWith("-" + name))
        .map(_ ->
            new LinuxPlatformTag(family, major, minor, Optional.empty())
                .suggest("to use the tag for any processor"));
  }

  /// Returns what to do if no published wheel fits this value of `--plat`.
  public Hint noWheelHint(String buildPlatform) {
    return wrongMachineHint(buildPlatform)
        .orElse(Hint.of("lock a version that has such a wheel, or choose a newer `plat`"));
  }

  /// Returns the tag in its modern spelling: `manylinux_2_17` for `manylinux2014`.
  @Override
  public String toString() {
    return (family == Family.MANYLINUX ? "manylinux_" : "musllinux_")
        + major
        + "_"
        + minor
        + machine.map("_"::concat).orElse("");
  }
}
