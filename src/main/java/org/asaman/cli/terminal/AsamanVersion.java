package org.asaman.cli.terminal;

import org.asaman.formats.resource.ClasspathResources;

/// Reads asaman's version from the `version.properties` resource.
public final class AsamanVersion {
  private AsamanVersion() {}

  /// Returns the program name and version, such as `asaman 1.0.0`.
  public static String nameAndVersion() {
    return "asaman " + versionNumber();
  }

  public static String versionNumber() {
    return ClasspathResources.text("cli/terminal/version.properties")
        .strip()
        .substring("version=".length());
  }
}
