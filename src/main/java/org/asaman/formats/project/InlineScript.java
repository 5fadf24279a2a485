package org.asaman.formats.project;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.asaman.formats.toml.Table;

/// A script that holds its own metadata in a comment (PEP 723).
public record InlineScript(Path file, Table metadata) {
  /// uv adds this to the script's name.
  public static final String LOCK = ".lock";

  private static final int MOST_BYTES = 1 << 20;

  /// Empty if the file is missing or has no such block in its first MiB.
  public static Optional<InlineScript> of(Path file) {
    List<String> lines = ProjectFiles.start(file, MOST_BYTES).lines().toList();
    int first = lines.indexOf("# /// script") + 1;
    List<String> comments =
        lines.stream()
            .skip(first)
            .takeWhile(line -> line.equals("#") || line.startsWith("# "))
            .toList();
    int last = comments.lastIndexOf("# ///");
    if (first == 0 || last < 0) {
      return Optional.empty();
    }
    // Empty lines keep the numbers of the others.
    String toml =
        comments.stream()
            .limit(last)
            .map(line -> line.replaceFirst("^# ?", ""))
            .collect(Collectors.joining("\n", "\n".repeat(first), "\n"));
    return Optional.of(new InlineScript(file, Table.parse(file.toString(), toml, "")));
  }

  /// The script that a lock is for.
  public static Optional<InlineScript> ofLock(Path lock) {
    return scriptOf(lock).flatMap(InlineScript::of);
  }

  /// Where the script of a lock would be.
  public static Optional<Path> scriptOf(Path lock) {
    String name = String.valueOf(lock.getFileName());
    return name.endsWith(LOCK) && !name.equals(LOCK)
        ? Optional.of(lock.resolveSibling(name.substring(0, name.length() - LOCK.length())))
        : Optional.empty();
  }
}
