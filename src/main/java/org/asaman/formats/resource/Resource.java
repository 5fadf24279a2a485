package org.asaman.formats.resource;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.stream.Stream;

/// Text files that are part of the program.
public final class Resource {
  private Resource() {}

  /// Returns the text of a file below `src/main/resources/org/asaman`.
  public static String text(String path) {
    try (InputStream in =
        Objects.requireNonNull(Resource.class.getResourceAsStream("/org/asaman/" + path), path)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The lines of a resource, without those that are comments.
  public static Stream<String> lines(String path) {
    return text(path).lines().filter(line -> !line.startsWith("#"));
  }
}
