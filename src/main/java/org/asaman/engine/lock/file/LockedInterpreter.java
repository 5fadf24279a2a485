package org.asaman.engine.lock.file;

import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.asaman.engine.toolchain.platform.PythonTarget;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.config.PythonName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.formats.wheel.WheelName;

/// The interpreter that a lock was made for, in the words of environment markers.
///
/// @param version the full version, such as `3.11.7`
/// @param platform `sysconfig.get_platform()`, such as `linux-x86_64`
public record LockedInterpreter(
    String implementation, String version, String platform, boolean freeThreaded) {

  public static LockedInterpreter of(Interpreter interpreter) {
    return new LockedInterpreter(
        interpreter.implementation(),
        interpreter.version(),
        interpreter.platform(),
        interpreter.isFreeThreaded());
  }

  /// Whether what was resolved for this interpreter holds for the other: releases of one minor
  /// version differ in no marker that build requirements use.
  public boolean fits(LockedInterpreter other) {
    return implementation.equals(other.implementation)
        && platform.equals(other.platform)
        && minor().equals(other.minor());
  }

  /// Stands for the newest release of a hermetic Python that is not locked yet.
  public static LockedInterpreter hermetic(PythonTarget target) {
    PythonName python = PythonName.of(target.python());
    return new LockedInterpreter(
        "cpython", python.version() + ".99", target.platform().toString(), python.freeThreaded());
  }

  public PythonTarget target() {
    return PythonTarget.of(minor(), platform);
  }

  /// Its environment markers. Unless it is CPython on Linux, all but the version are those of
  /// `here`.
  public Map<String, String> markers(Supplier<Interpreter> here) {
    return implementation.equals("cpython") && platform.startsWith("linux-")
        ? linuxMarkers()
        : withVersion(here.get().markers());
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
            "",
            "sys_platform",
            "linux"));
  }

  private Map<String, String> withVersion(Map<String, String> markers) {
    return PackageConfig.mergeMaps(
        markers,
        Map.of("python_version", name().languageVersion(), "python_full_version", version));
  }

  public PythonName name() {
    return new PythonName(version, freeThreaded);
  }

  /// Such as `3.14` or `3.14t`.
  public String minor() {
    return name().minor();
  }

  /// Like [#mayInstall], where the wheel's Python tag must fit too, as in `cp312-abi3`.
  public boolean installs(WheelName wheel) {
    return mayInstall(wheel)
        && wheel.tags().stream()
            .filter(this::hasThreadingOf)
            .anyMatch(tag -> {
              Optional<Version> named =
                  Version.tryParse(tag.interpreter().replaceFirst("^[cp][py]3(?=\\d)", "3."));
              int order =
                  named
                      .flatMap(oldest ->
                          Version.tryParse(name().languageVersion()).map(oldest::compareTo))
                      .orElse(0);
              return order == 0
                  || (order < 0
                      && (tag.abi().startsWith("abi3") || tag.interpreter().startsWith("py")));
            });
  }

  /// Whether this interpreter could install a wheel, as far as its ABI and its processor tell.
  public boolean mayInstall(WheelName wheel) {
    return wheel.tags().stream().anyMatch(tag -> hasVersionOf(tag) && hasThreadingOf(tag));
  }

  /// Whether a tag fits the standard or the free-threaded build of this Python.
  boolean hasVersionOf(WheelTag tag) {
    // uv ignores a sign and zeros before a number.
    String abi =
        "cp3\\+?0*" + Pattern.quote(name().languageVersion().replaceFirst("^3\\.", "")) + "\\D*";
    String system = platform.replaceFirst("-.*", "");
    return (!tag.abi().startsWith("cp3") || tag.abi().matches(abi))
        && (tag.isAnyPlatform()
            || (tag.platform().contains(system)
                && (!system.equals("linux")
                    || tag.platform().endsWith(platform.replaceFirst(".*-", "")))));
  }

  private boolean hasThreadingOf(WheelTag tag) {
    return !tag.abi().matches("(cp|abi)3.*") || tag.isFreeThreaded() == freeThreaded;
  }

  @Override
  public String toString() {
    return implementation + " " + name() + " on " + platform;
  }
}
