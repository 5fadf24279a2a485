package org.asaman.build.lock.file;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.host.python.PythonInterpreter;

/// The Python interpreter that a build lock was created for.
///
/// @param implementation the `implementation_name` marker, such as `cpython`
/// @param version the full version, such as `3.11.7`
/// @param platform `sysconfig.get_platform()`, such as `linux-x86_64`
public record LockedInterpreter(
    String implementation, String version, String platform, boolean freeThreaded) {
  /// What `uname -v` prints on this machine; empty unless it runs Linux.
  private static final String KERNEL_VERSION =
      ExceptionTranslator.tryRead(
              () -> Files.readString(Path.of("/proc/sys/kernel/version")).strip())
          .orElse("");

  public static LockedInterpreter of(PythonInterpreter interpreter) {
    return new LockedInterpreter(
        interpreter.implementation(),
        interpreter.version(),
        interpreter.platform(),
        interpreter.isFreeThreaded());
  }

  /// Returns true if build requirements resolved for this interpreter are valid for `other`. The
  /// patch version is ignored, because the markers of build requirements do not depend on it.
  public boolean isCompatibleWith(LockedInterpreter other) {
    return implementation.equals(other.implementation)
        && platform.equals(other.platform)
        && minor().equals(other.minor());
  }

  /// Returns a placeholder for the CPython that `--hermetic` will download. Its patch version is
  /// not known yet, so `3.12.99` stands for the newest 3.12 release.
  public static LockedInterpreter hermetic(PythonBuildTarget target) {
    PythonVersionName python = PythonVersionName.of(target.python());
    return new LockedInterpreter(
        "cpython",
        python.version() + "." + PythonVersionName.NEWEST_PATCH,
        target.platform().toString(),
        python.freeThreaded());
  }

  public PythonBuildTarget target() {
    return PythonBuildTarget.of(minor(), platform);
  }

  /// Returns this interpreter's PEP 508 environment markers. For CPython on Linux, the values are
  /// known without running Python. Otherwise they are copied from `hostPython`, with the Python
  /// version replaced.
  public Map<String, String> markers(Supplier<PythonInterpreter> hostPython) {
    return implementation.equals("cpython") && platform.startsWith("linux-")
        ? linuxMarkers()
        : withVersion(hostPython.get().markers());
  }

  public Map<String, String> linuxMarkers() {
    return withVersion(
        Map.of(
            "implementation_name",
            implementation,
            "implementation_version",
            version,
            "os_name",
            "posix",
            "platform_machine",
            platform.substring("linux-".length()),
            "platform_python_implementation",
            "CPython",
            "platform_release",
            System.getProperty("os.version", ""),
            "platform_system",
            "Linux",
            "platform_version",
            KERNEL_VERSION,
            "sys_platform",
            "linux"));
  }

  private Map<String, String> withVersion(Map<String, String> markers) {
    return PackageBuildConfig.mergeMaps(
        markers,
        Map.of("python_version", name().languageVersion(), "python_full_version", version));
  }

  public PythonVersionName name() {
    return new PythonVersionName(version, freeThreaded);
  }

  /// Returns the minor version, such as `3.14` or `3.14t`.
  public String minor() {
    return name().minor();
  }

  /// Returns true if this interpreter supports the wheel's Python, ABI and platform tags. For
  /// example, `cp312-abi3` requires Python 3.12 or later.
  public boolean canInstall(WheelName wheel) {
    return matchesAbiAndPlatform(wheel)
        && wheel.tags().stream()
            .filter(this::matchesThreading)
            .anyMatch(tag -> {
              Optional<Version> tagVersion =
                  Version.tryParse(tag.interpreter().replaceFirst("^[cp][py]3(?=\\d)", "3."));
              int comparison =
                  tagVersion
                      .flatMap(minVersion ->
                          Version.tryParse(name().languageVersion()).map(minVersion::compareTo))
                      .orElse(0);
              return comparison == 0
                  || (comparison < 0
                      && (tag.abi().startsWith("abi3") || tag.interpreter().startsWith("py")));
            });
  }

  /// Returns true if the wheel's ABI and platform tags match this interpreter. Ignores the Python
  /// tag.
  public boolean matchesAbiAndPlatform(WheelName wheel) {
    return wheel.tags().stream()
        .anyMatch(tag -> matchesIgnoringThreading(tag) && matchesThreading(tag));
  }

  /// Returns true if a tag's ABI and platform match either the standard or the free-threaded build
  /// of this Python.
  boolean matchesIgnoringThreading(WheelTag tag) {
    // Match the same ABI tags as uv. uv parses the text after "cp3" as an integer, so it accepts
    // "cp3+012" as a spelling of "cp312".
    String abiPattern =
        "cp3\\+?0*" + Pattern.quote(name().languageVersion().replaceFirst("^3\\.", "")) + "\\D*";
    String os = platform.replaceFirst("-.*", "");
    return (!tag.abi().startsWith("cp3") || tag.abi().matches(abiPattern))
        && (tag.isAnyPlatform()
            || (tag.platform().contains(os)
                && (!os.equals("linux")
                    || tag.platform().endsWith(platform.replaceFirst(".*-", "")))));
  }

  private boolean matchesThreading(WheelTag tag) {
    return !tag.abi().matches("(cp|abi)3.*") || tag.isFreeThreaded() == freeThreaded;
  }

  @Override
  public String toString() {
    boolean isPlaceholder = version.endsWith("." + PythonVersionName.NEWEST_PATCH);
    return implementation + " " + (isPlaceholder ? minor() : name()) + " on " + platform;
  }
}
