package org.asaman.formats.project;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.text.TextDecoder;
import org.asaman.formats.toml.TomlTableReader;

/// A Python script with inline metadata (PEP 723).
public record InlineScriptMetadata(Path file, TomlTableReader metadata) {
  /// uv names a script's lock by appending this suffix, as in `tool.py.lock`.
  public static final String LOCK_SUFFIX = ".lock";

  private static final int MAX_SCAN_BYTES = 1 << 20;

  private static final Predicate<String> LOOKS_LIKE_BLOCK_START =
      Pattern.compile("(?i)#\\h*///\\h*script\\h*").asMatchPredicate();

  /// Reads a script's inline metadata. Returns empty if the file is missing or has no metadata
  /// block in its first MiB. Throws if the block is malformed.
  public static Optional<InlineScriptMetadata> read(Path file) {
    if (InputFile.of(file).isSymlink() && InputFile.of(file).isMissing()) {
      throw AsamanException.badFile(
          file,
          "the script is a symbolic link to a missing file",
          Hint.of("restore the link's target, which `ls -l` shows, or remove the link"));
    }
    // Python cannot run a script in UTF-16, even if it has a byte order mark.
    String text = new String(ProjectDependencyFiles.readBytes(file, MAX_SCAN_BYTES), UTF_8);
    List<String> lines = TextDecoder.withoutByteOrderMark(text).lines().toList();
    // Also find the metadata block in a UTF-16 script, so that the wrong encoding is reported
    // below. To do so, strip the NUL and U+FFFD characters that result from reading UTF-16 as
    // UTF-8.
    int[] blockStarts =
        IntStream.range(0, lines.size())
            .filter(i ->
                lines.get(i).indexOf('/') >= 0
                    && LOOKS_LIKE_BLOCK_START.test(lines.get(i).replaceAll("[\\x00\\uFFFD]", "")))
            .toArray();
    if (blockStarts.length == 0) {
      rejectStraySettings(file, lines, 0);
      return Optional.empty();
    }
    int bodyStart = blockStarts[0] + 1;
    if (!lines.get(blockStarts[0]).equals("# /// script")) {
      throw errorAt(
          file,
          bodyStart,
          "the inline script metadata has an invalid first line",
          Hint.of("write exactly `# /// script`, and save the file as UTF-8"));
    }
    List<String> commentLines =
        lines.stream()
            .skip(bodyStart)
            .takeWhile(line -> line.equals("#") || line.startsWith("# "))
            .toList();
    int bodyLength = commentLines.lastIndexOf("# ///");
    if (bodyLength < 0) {
      throw errorAt(
          file,
          bodyStart,
          "the inline script metadata is not closed",
          Hint.of("start each of its lines with `# `, and end it with exactly `# ///`"));
    }
    if (blockStarts.length > 1 && lines.lastIndexOf("# ///") > blockStarts[1]) {
      throw errorAt(
          file,
          blockStarts[1] + 1,
          "the script has a second `# /// script` block",
          Hint.of("merge the two blocks"));
    }
    rejectStraySettings(file, lines.subList(0, bodyStart), 0);
    rejectStraySettings(file, lines, bodyStart + bodyLength);
    // Pad with empty lines, so that TOML errors have the script's line numbers.
    String toml =
        commentLines.stream()
            .limit(bodyLength)
            .map(line -> line.replaceFirst("^# ?", ""))
            .collect(Collectors.joining("\n", "\n".repeat(bodyStart), "\n"));
    return Optional.of(
        new InlineScriptMetadata(file, TomlTableReader.parse(file.toString(), toml)));
  }

  private static void rejectStraySettings(Path file, List<String> lines, int startIndex) {
    for (int i = startIndex; i < lines.size() && file.toString().endsWith(".py"); i++) {
      if (lines.get(i).matches("\\s*#\\s*\\[{1,2}tool\\.asaman(\\.[^]]*)?]{1,2}\\s*(#.*)?")) {
        throw errorAt(
            file,
            i + 1,
            "the `[tool.asaman]` settings are outside the inline script metadata",
            Hint.of("move them between `# /// script` and `# ///`"));
      }
    }
  }

  private static AsamanException errorAt(Path file, int line, String message, Hint... hints) {
    return new AsamanException(new Problem.InvalidInput(file.toString(), line, 0, message, hints));
  }

  /// Reads the script that a lock belongs to, such as `tool.py` for `tool.py.lock`.
  public static Optional<InlineScriptMetadata> readForLock(Path lock) {
    return scriptPath(lock).flatMap(InlineScriptMetadata::read);
  }

  /// Returns `tool.py` for `tool.py.lock`, without checking that the script exists.
  public static Optional<Path> scriptPath(Path lock) {
    String name = String.valueOf(lock.getFileName());
    return name.endsWith(LOCK_SUFFIX) && !name.equals(LOCK_SUFFIX)
        ? Optional.of(lock.resolveSibling(name.substring(0, name.length() - LOCK_SUFFIX.length())))
        : Optional.empty();
  }
}
