package org.asaman.engine.lockfile;

import java.util.Map;
import java.util.regex.Pattern;
import org.asaman.engine.python.Interpreter;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.wheel.WheelName;

/// The interpreter that a lock was made for, in the words of environment markers.
///
/// @param version the full version, such as `3.11.7`
/// @param platform `sysconfig.get_platform()`, such as `linux-x86_64`
public record LockedInterpreter(String implementation, String version, String platform) {

  static LockedInterpreter of(Interpreter interpreter) {
    return new LockedInterpreter(
        interpreter.implementation(), interpreter.version(), interpreter.platform());
  }

  /// Whether what was resolved for this interpreter holds for the other: releases of one minor
  /// version differ in no marker that build requirements use.
  boolean fits(LockedInterpreter other) {
    return implementation.equals(other.implementation)
        && platform.equals(other.platform)
        && minor(version).equals(minor(other.version));
  }

  /// The environment markers of this machine, with this interpreter's version.
  public Map<String, String> markers(Interpreter here) {
    return PackageConfig.merged(
        here.markers(), Map.of("python_version", minor(version), "python_full_version", version));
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
