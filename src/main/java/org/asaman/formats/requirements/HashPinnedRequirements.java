package org.asaman.formats.requirements;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.snapshot.FileAccessTracker;

/// The normalized content of a hash-pinned requirements file, used to check that two such files
/// mean the same to an installer. Equality ignores comments, whitespace and the order of
/// requirements.
///
/// @param options the option lines, in file order
/// @param pins pairs of a requirement and its set of hashes
public record HashPinnedRequirements(List<String> options, Set<List<?>> pins) {

  /// Matches line breaks and encoding declarations that pip honors but uv does not, and other
  /// control characters.
  private static final Pattern AMBIGUOUS_TEXT_PATTERN =
      Pattern.compile(
          "[\\p{Cc}\\u2028\\u2029&&[^\t\r\n]]|\r(?!\n)|coding[:=]\\s*+(?!(?i)utf-?8\\s)");

  private static final Pattern REQUIREMENT_SYNTAX_PATTERN =
      Pattern.compile("[=:$\\\\]|(?<![A-Za-z0-9])-");
  private static final Pattern WHITESPACE_PATTERN = Pattern.compile("[ \t]++");

  /// Reads a file in the encoding of its byte order mark, or else as UTF-8. A `coding:` comment is
  /// ignored, because Java and Python disagree on other encodings.
  public static String readText(Path file, String hint) {
    try {
      if (!FileAccessTracker.isRegularFile(file) || Files.size(file) > PipedInput.MAX_BYTES) {
        throw AsamanException.badFile(
            file, "is no file of at most " + (PipedInput.MAX_BYTES >> 20) + " MiB", hint);
      }
      return RequirementsFileDecoder.decode(
          FileAccessTracker.read(file, PipedInput.MAX_BYTES), _ -> UTF_8);
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    } catch (IllegalArgumentException e) {
      throw AsamanException.badFile(file, String.valueOf(e.getMessage()), hint);
    }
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
      for (LogicalLine line : LogicalLine.parseAll(text, Map.of())) {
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

  /// Returns true if pip could find a second requirement or option within this line.
  ///
  /// With an encoding such as Latin-1, pip treats the byte 0x85 inside a UTF-8 character as a line
  /// break. Plain words after that byte are harmless: they have no hash, so pip refuses to install
  /// anything.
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
    for (RequirementsOption.Occurrence option :
        RequirementsOption.parse(ShellTokenizer.split(line.substring(optionsStart)))) {
      if (option.option() != RequirementsOption.HASH) {
        throw new IllegalArgumentException("it is no hash");
      }
      hashes.add(Hash.parse(option.value()));
    }
    return List.of(Requirement.parse(line.substring(0, optionsStart).strip()).toString(), hashes);
  }
}
