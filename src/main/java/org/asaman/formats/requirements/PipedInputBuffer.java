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
import org.asaman.formats.problem.CommandScope;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.snapshot.InputFile;

/// Buffers requirements and lock files that come from standard input or a pipe.
///
/// A pipe can be read only once, but asaman rereads its input, for example once per Python version.
/// The content therefore stays in memory until the command ends.
public final class PipedInputBuffer {
  static final int MAX_BYTES = 16 << 20;
  private final Map<Path, byte[]> contents = new ConcurrentHashMap<>();

  private PipedInputBuffer() {}

  private static Map<Path, byte[]> captured() {
    return CommandScope.get(PipedInputBuffer.class, PipedInputBuffer::new).contents;
  }

  public static boolean isPipe(Path path) {
    InputFile file = InputFile.peek(path);
    return isStandardInput(path) || (file.exists() && !file.isRegularFile() && !file.isDirectory());
  }

  private static boolean isStandardInput(Path path) {
    return path.toString().equals("-")
        || (path.isAbsolute() && path.getNameCount() == 2 && path.endsWith("dev/stdin"));
  }

  /// Reads a pipe into memory, and returns the path under which [#capturedText] finds the content.
  /// If `path` is not a pipe, returns it unchanged.
  ///
  /// asaman looks for settings next to each input file, and should not look in `/dev`. So for stdin
  /// and `/dev/fd/N`, the returned path is a placeholder in the working directory.
  public static Path capture(Path path, InputStream standardInput) {
    if (!isPipe(path)) {
      return path;
    }
    try {
      if (isStandardInput(path)) {
        return buffer(Path.of("standard input"), standardInput);
      }
      try (InputStream in = Files.newInputStream(path)) {
        return buffer(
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

  private static Path buffer(Path name, InputStream in) throws IOException {
    captured().put(name, in.readNBytes(MAX_BYTES + 1));
    return name;
  }

  /// Returns the text of a pipe buffered by [#capture], or empty for any other path.
  public static Optional<String> capturedText(Path path) {
    byte[] content = captured().get(path);
    if (content != null && content.length > MAX_BYTES) {
      throw AsamanException.badFile(
          path,
          "the piped input is larger than " + (MAX_BYTES >> 20) + " MiB",
          Hint.of("check that the command before the pipe prints only a list of requirements"));
    }
    return Optional.ofNullable(content).map(bytes -> new String(bytes, StandardCharsets.UTF_8));
  }

  /// Returns the content of a file or a buffered pipe. Reads one byte past [#MAX_BYTES], so that
  /// callers can detect oversized input.
  static byte[] read(Path path) throws IOException {
    byte[] content = captured().get(path);
    return content != null ? content : InputFile.of(path).read(MAX_BYTES + 1);
  }
}
