package org.asaman.formats.project;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.toml.TomlTableReader;

/// A script that holds its own metadata in a comment (PEP 723).
public record InlineScript(Path file, TomlTableReader metadata) {
  /// uv adds this to the script's name.
  public static final String LOCK = ".lock";

  private static final int MOST_BYTES = 1 << 20;

  private static final Predicate<String> LIKE_START =
      Pattern.compile("(?i)#\\h*///\\h*script\\h*").asMatchPredicate();

  /// Empty if the file is missing or has no such block in its first MiB. A block that cannot be
  /// read is an error.
  public static Optional<InlineScript> of(Path file) {
    if (Files.isSymbolicLink(file) && Files.notExists(file)) {
      throw AsamanException.badFile(file, "is a link to a missing file", "restore the script");
    }
    List<String> lines = ProjectFiles.start(file, MOST_BYTES).lines().toList();
    // A file in UTF-16 has these between its letters.
    int[] starts =
        IntStream.range(0, lines.size())
            .filter(i ->
                lines.get(i).indexOf('/') >= 0
                    && LIKE_START.test(lines.get(i).replaceAll("[\\x00\\uFFFD]", "")))
            .toArray();
    if (starts.length == 0) {
      requireNoSettings(file, lines, 0);
      return Optional.empty();
    }
    int first = starts[0] + 1;
    if (!lines.get(starts[0]).equals("# /// script")) {
      throw refused(
          file,
          first,
          "the block of metadata has a malformed start",
          "write exactly '# /// script', in UTF-8");
    }
    List<String> comments =
        lines.stream()
            .skip(first)
            .takeWhile(line -> line.equals("#") || line.startsWith("# "))
            .toList();
    int last = comments.lastIndexOf("# ///");
    if (last < 0) {
      throw refused(
          file,
          first,
          "the block of metadata is not closed",
          "start each of its lines with '# ', and end it with exactly '# ///'");
    }
    if (starts.length > 1 && lines.lastIndexOf("# ///") > starts[1]) {
      throw refused(file, starts[1] + 1, "there is a second block of metadata", "join the two");
    }
    requireNoSettings(file, lines.subList(0, first), 0);
    requireNoSettings(file, lines, first + last);
    // Empty lines keep the numbers of the others.
    String toml =
        comments.stream()
            .limit(last)
            .map(line -> line.replaceFirst("^# ?", ""))
            .collect(Collectors.joining("\n", "\n".repeat(first), "\n"));
    return Optional.of(new InlineScript(file, TomlTableReader.parse(file.toString(), toml, "")));
  }

  private static void requireNoSettings(Path file, List<String> lines, int from) {
    for (int i = from; i < lines.size() && file.toString().endsWith(".py"); i++) {
      if (lines.get(i).matches("\\s*#\\s*\\[{1,2}tool\\.asaman(\\.[^]]*)?]{1,2}\\s*(#.*)?")) {
        throw refused(
            file,
            i + 1,
            "these settings are outside the block of metadata",
            "put them between '# /// script' and '# ///'");
      }
    }
  }

  private static AsamanException refused(Path file, int line, String what, String hint) {
    return new AsamanException(new Problem.BadPlace(file.toString(), line, 0, what, hint));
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
