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

  /// The text of a file that lies beside a class.
  public static String text(Class<?> beside, String name) {
    try (InputStream in = Objects.requireNonNull(beside.getResourceAsStream(name), name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The lines of a resource, without those that are comments.
  public static Stream<String> lines(Class<?> beside, String name) {
    return text(beside, name).lines().filter(line -> !line.startsWith("#"));
  }
}
