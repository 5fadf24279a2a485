package org.asaman.formats.requirements;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.snapshot.FileSnapshot;

/// Lets standard input and pipes stand in for requirements and lock files.
///
/// A process can read each of them only once, but a run reads its input for each interpreter, and a
/// server for each wheel. So their content is kept until the process ends.
public final class PipedInput {
  static final int LARGEST = 16 << 20;
  private static final Map<Path, byte[]> CONTENT = new ConcurrentHashMap<>();

  private PipedInput() {}

  public static boolean isPipe(Path path) {
    return isStandardInput(path)
        || (Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path));
  }

  private static boolean isStandardInput(Path path) {
    return path.toString().equals("-")
        || (path.isAbsolute() && path.getNameCount() == 2 && path.endsWith("dev/stdin"));
  }

  /// Drains a pipe, and returns the path to read it by. Other paths are returned as they are.
  ///
  /// A pipe without a name counts as a file in the current folder, so the settings there apply.
  public static Path capture(Path path, InputStream standardInput) {
    if (!isPipe(path)) {
      return path;
    }
    try {
      if (isStandardInput(path)) {
        return keep(Path.of("standard input"), standardInput);
      }
      try (InputStream in = Files.newInputStream(path)) {
        return keep(
            path.resolveSibling("").endsWith("fd") ? Path.of("pipe " + path.getFileName()) : path,
            in);
      }
    } catch (IOException e) {
      throw AsamanException.unreadable(path, e);
    }
  }

  public static List<Path> captureAll(List<Path> paths, InputStream standardInput) {
    return paths.stream().distinct().map(path -> capture(path, standardInput)).toList();
  }

  private static Path keep(Path name, InputStream in) throws IOException {
    CONTENT.put(name, in.readNBytes(LARGEST + 1));
    return name;
  }

  /// The text of a captured pipe; empty for any other path.
  public static Optional<String> text(Path path) {
    byte[] kept = CONTENT.get(path);
    if (kept != null && kept.length > LARGEST) {
      throw AsamanException.badFile(
          path, "is larger than " + (LARGEST >> 20) + " MiB", "save it, and name the file");
    }
    return Optional.ofNullable(kept).map(bytes -> new String(bytes, StandardCharsets.UTF_8));
  }

  /// The content of a captured pipe or a file, up to one byte over the limit.
  static byte[] read(Path path) throws IOException {
    byte[] kept = CONTENT.get(path);
    return kept != null ? kept : FileSnapshot.read(path, LARGEST + 1);
  }
}
