package org.asaman.engine.lockfile;

import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.asaman.engine.platform.PythonTarget;
import org.asaman.engine.python.Interpreter;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;

/// The interpreter that a lock was made for, in the words of environment markers.
///
/// @param version the full version, such as `3.11.7`
/// @param platform `sysconfig.get_platform()`, such as `linux-x86_64`
public record LockedInterpreter(String implementation, String version, String platform) {

  public static LockedInterpreter of(Interpreter interpreter) {
    return new LockedInterpreter(
        interpreter.implementation(), interpreter.version(), interpreter.platform());
  }

  /// Whether what was resolved for this interpreter holds for the other: releases of one minor
  /// version differ in no marker that build requirements use.
  public boolean fits(LockedInterpreter other) {
    return implementation.equals(other.implementation)
        && platform.equals(other.platform)
        && minor(version).equals(minor(other.version));
  }

  /// Stands for the newest release of a hermetic Python that is not locked yet.
  public static LockedInterpreter hermetic(PythonTarget target) {
    return new LockedInterpreter("cpython", target.python() + ".99", target.platform().toString());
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
    return PackageConfig.merged(
        markers, Map.of("python_version", minor(), "python_full_version", version));
  }

  public String minor() {
    return minor(version);
  }

  /// Like [#mayInstall], where the wheel's Python tag must fit too, as in `cp312-abi3`.
  public boolean installs(WheelName wheel) {
    return mayInstall(wheel)
        && wheel.tags().stream()
            .anyMatch(tag -> {
              Optional<Version> named =
                  Version.tryParse(tag.interpreter().replaceFirst("^[cp][py]3(?=\\d)", "3."));
              int order =
                  named
                      .flatMap(oldest -> Version.tryParse(minor(version)).map(oldest::compareTo))
                      .orElse(0);
              return order == 0
                  || (order < 0
                      && (tag.abi().equals("abi3") || tag.interpreter().startsWith("py")));
            });
  }

  /// Whether this interpreter could install a wheel, as far as its version and its processor tell.
  public boolean mayInstall(WheelName wheel) {
    // uv ignores a sign and zeros before a number.
    String abi = "cp3\\+?0*" + Pattern.quote(minor(version).replaceFirst("^3\\.", "")) + "\\D*";
    String system = platform.replaceFirst("-.*", "");
    return wheel.tags().stream()
        .anyMatch(tag ->
            (!tag.abi().startsWith("cp3") || tag.abi().matches(abi))
                && (tag.isAnyPlatform()
                    || (tag.platform().contains(system)
                        && (!system.equals("linux")
                            || tag.platform().endsWith(platform.replaceFirst(".*-", ""))))));
  }

  public static String minor(String version) {
    return version.replaceFirst("^([^.]*\\.[^.]*)\\..*", "$1");
  }

  @Override
  public String toString() {
    return implementation + " " + version + " on " + platform;
  }
}
