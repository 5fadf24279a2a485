package org.asaman.formats.wheel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/// Reads the test resources of this package.
final class WheelTestResources {
  private WheelTestResources() {}

  static byte[] bytes(String name) throws IOException {
    try (InputStream in = WheelTestResources.class.getResourceAsStream(name)) {
      return Objects.requireNonNull(in, name).readAllBytes();
    }
  }

  static String text(String name) throws IOException {
    return new String(bytes(name), UTF_8);
  }
}
