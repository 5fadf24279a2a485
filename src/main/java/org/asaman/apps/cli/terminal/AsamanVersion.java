package org.asaman.apps.cli.terminal;

import org.asaman.formats.resource.ClasspathResources;

/// The program's version, as the build wrote it into a resource.
public final class AsamanVersion {
  private AsamanVersion() {}

  /// Such as `asaman 1.0.0`.
  public static String nameAndVersion() {
    return "asaman " + versionNumber();
  }

  public static String versionNumber() {
    return ClasspathResources.text("apps/cli/terminal/version.properties")
        .strip()
        .substring("version=".length());
  }
}
