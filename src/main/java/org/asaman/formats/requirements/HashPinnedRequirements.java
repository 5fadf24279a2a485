package org.asaman.formats.requirements;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.text.TextDecoder;

/// A requirements file with hashes, normalized for comparison. Two files are equal if they differ
/// only in comments, whitespace or the order of requirements.
///
/// @param options lines such as `--index-url URL`, in file order
/// @param pins pairs of a requirement and its set of hashes
public record HashPinnedRequirements(List<String> options, Set<List<?>> pins) {

  /// Matches text that pip and uv may read differently: unusual line breaks, control characters,
  /// and `coding:` declarations other than UTF-8.
  private static final Pattern AMBIGUOUS_TEXT_PATTERN =
      Pattern.compile(
          "[\\p{Cc}\\u2028\\u2029&&[^\t\r\n]]|\r(?!\n)|coding[:=]\\s*+(?!(?i)utf-?8\\s)");

  private static final Pattern REQUIREMENT_SYNTAX_PATTERN =
      Pattern.compile("[=:$\\\\]|(?<![A-Za-z0-9])-");
  private static final Pattern WHITESPACE_PATTERN = Pattern.compile("[ \t]++");

  /// Reads a requirements file in the encoding given by its byte order mark, or else as UTF-8.
  /// Ignores declarations such as `# coding: shift_jis`, because Java might decode the text
  /// differently from pip.
  public static String readText(Path file, Hint... hints) {
    InputFile input = InputFile.of(file);
    try {
      if (!input.isRegularFile() || input.size() > PipedInputBuffer.MAX_BYTES) {
        throw AsamanException.badFile(
            file,
            Message.of(
                    "expected a regular file of at most "
                        + (PipedInputBuffer.MAX_BYTES >> 20)
                        + " MiB",
                    hints)
                .withDetail("found: " + describeUnusablePath(input)));
      }
      return TextDecoder.decode(input.read(PipedInputBuffer.MAX_BYTES));
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    } catch (IllegalArgumentException e) {
      throw AsamanException.badFile(file, String.valueOf(e.getMessage()), hints);
    }
  }

  private static String describeUnusablePath(InputFile file) {
    if (file.isRegularFile()) {
      return "a file of " + file.size() + " bytes";
    }
    return file.exists() ? "a directory or special file" : "no file at this path";
  }

  /// Parses the text of a requirements file. Returns empty if pip and uv could read it differently,
  /// or if a requirement is invalid or has an option other than `--hash`.
  public static Optional<HashPinnedRequirements> parse(String text) {
    if (AMBIGUOUS_TEXT_PATTERN.matcher(text).find()
        || new String(text.getBytes(UTF_8), ISO_8859_1)
            .lines()
            .anyMatch(HashPinnedRequirements::hasHiddenLine)
        || text.indexOf('\ufffd') >= 0
        || text.lines().anyMatch(HashPinnedRequirements::hasContinuationInComment)) {
      return Optional.empty();
    }
    HashPinnedRequirements requirements =
        new HashPinnedRequirements(new ArrayList<>(), new HashSet<>());
    try {
      for (LogicalRequirementsLine line : LogicalRequirementsLine.parseAll(text, Map.of())) {
        if (line.rawText().startsWith("-")) {
          requirements.options.add(WHITESPACE_PATTERN.matcher(line.rawText()).replaceAll(" "));
        } else {
          requirements.pins.add(parsePin(line.rawText()));
        }
      }
      return Optional.of(requirements);
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Returns true if this line could hide a second line that only pip sees.
  ///
  /// In UTF-8, characters such as `Å` contain the byte 0x85. pip treats that byte as a line break
  /// if it decodes the file as Latin-1.
  ///
  /// Returns false if only plain words follow the byte. They cannot install anything, because pip
  /// would require a `--hash`.
  private static boolean hasHiddenLine(String latin1Line) {
    int lineBreak = latin1Line.indexOf(0x85);
    return lineBreak >= 0
        && REQUIREMENT_SYNTAX_PATTERN.matcher(latin1Line.substring(lineBreak + 1)).find();
  }

  /// Returns true if a trailing comment ends in a backslash. pip then treats the next line as part
  /// of the comment, while uv parses it.
  private static boolean hasContinuationInComment(String line) {
    return line.endsWith("\\") && line.strip().indexOf('#') > 0;
  }

  private static List<?> parsePin(String line) {
    int optionsStart = line.contains(" --") ? line.indexOf(" --") : line.length();
    Set<Hash> hashes = new HashSet<>();
    for (PipOption.Occurrence option :
        PipOption.parse(ShellTokenizer.split(line.substring(optionsStart)))) {
      if (option.option() != PipOption.HASH) {
        throw new IllegalArgumentException("expected only `--hash` options");
      }
      hashes.add(Hash.parse(option.value()));
    }
    return List.of(Requirement.parse(line.substring(0, optionsStart).strip()).toString(), hashes);
  }
}
