package org.asaman.apps.cli.terminal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;

/// The program's version, as the build wrote it into a resource.
public final class Version {
  private Version() {}

  /// Such as `asaman 1.0.0`.
  public static String text() {
    Properties properties = new Properties();
    try (InputStream in = Version.class.getResourceAsStream("version.properties")) {
      properties.load(Objects.requireNonNull(in));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return "asaman " + properties.getProperty("version");
  }
}
