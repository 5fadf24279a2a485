package org.asaman.formats.resource;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.stream.Stream;

/// Reads the text resources that are packaged with asaman.
public final class ClasspathResources {
  private ClasspathResources() {}

  /// Returns the text of a file below `src/main/resources/org/asaman`.
  public static String text(String path) {
    try (InputStream in =
        Objects.requireNonNull(
            ClasspathResources.class.getResourceAsStream("/org/asaman/" + path), path)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the lines of a resource, without `#` comment lines.
  public static Stream<String> lines(String path) {
    return text(path).lines().filter(line -> !line.startsWith("#"));
  }
}
