package org.asaman.apps.cli.terminal;

import org.asaman.engine.store.Resource;

/// The program's version, as the build wrote it into a resource.
public final class Version {
  private Version() {}

  /// Such as `asaman 1.0.0`.
  public static String text() {
    String property = Resource.text(Version.class, "version.properties").strip();
    return "asaman " + property.substring("version=".length());
  }
}
