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
import org.asaman.formats.snapshot.FileSnapshot;

/// What a verified file tells an installer. Comments, white space and the order of requirements are
/// no part of it.
///
/// @param options its lines that are no requirement
/// @param pins each requirement with its hashes
public record HashPinnedRequirements(List<String> options, Set<List<?>> pins) {

  /// What pip takes for the end of a line or a change of the encoding, and uv does not.
  private static final Pattern AMBIGUOUS =
      Pattern.compile(
          "[\\p{Cc}\\u2028\\u2029&&[^\t\r\n]]|\r(?!\n)|coding[:=]\\s*+(?!(?i)utf-?8\\s)");

  private static final Pattern MORE_THAN_WORDS = Pattern.compile("[=:$\\\\]|(?<![A-Za-z0-9])-");
  private static final Pattern SPACE = Pattern.compile("[ \t]++");

  /// The text of a file, by its byte order mark or as UTF-8. Java and Python disagree on other
  /// encodings.
  public static String text(Path file, String hint) {
    try {
      if (!FileSnapshot.isRegularFile(file) || Files.size(file) > PipedInput.LARGEST) {
        throw AsamanException.badFile(
            file, "is no file of at most " + (PipedInput.LARGEST >> 20) + " MiB", hint);
      }
      return RequirementsFileDecoder.decode(FileSnapshot.read(file, PipedInput.LARGEST), _ -> UTF_8);
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    } catch (IllegalArgumentException e) {
      throw AsamanException.badFile(file, String.valueOf(e.getMessage()), hint);
    }
  }

  /// Empty if two installers could read the text differently, or if a line is more than a
  /// requirement with hashes.
  public static Optional<HashPinnedRequirements> of(String text) {
    if (AMBIGUOUS.matcher(text).find()
        || new String(text.getBytes(UTF_8), ISO_8859_1).lines().anyMatch(HashPinnedRequirements::hidesLine)
        || text.indexOf('\ufffd') >= 0
        || text.lines().anyMatch(HashPinnedRequirements::continuesAfterComment)) {
      return Optional.empty();
    }
    HashPinnedRequirements read = new HashPinnedRequirements(new ArrayList<>(), new HashSet<>());
    try {
      for (LogicalLine line : LogicalLine.of(text, Map.of())) {
        if (line.written().startsWith("-")) {
          read.options.add(SPACE.matcher(line.written()).replaceAll(" "));
        } else {
          read.pins.add(pin(line.written()));
        }
      }
      return Optional.of(read);
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// With an encoding such as Latin-1, pip ends a line inside a letter that holds the byte 0x85.
  /// Plain words after it have no hash, so pip installs nothing then.
  private static boolean hidesLine(String bytes) {
    int end = bytes.indexOf(0x85);
    return end >= 0 && MORE_THAN_WORDS.matcher(bytes.substring(end + 1)).find();
  }

  /// pip joins the next line to such a comment, and uv reads that line.
  private static boolean continuesAfterComment(String line) {
    return line.endsWith("\\") && line.strip().indexOf('#') > 0;
  }

  private static List<?> pin(String line) {
    int end = line.contains(" --") ? line.indexOf(" --") : line.length();
    Set<Hash> hashes = new HashSet<>();
    for (RequirementsOption.Use use : RequirementsOption.parse(ShellTokenizer.split(line.substring(end)))) {
      if (use.option() != RequirementsOption.HASH) {
        throw new IllegalArgumentException("it is no hash");
      }
      hashes.add(Hash.parse(use.value()));
    }
    return List.of(Requirement.parse(line.substring(0, end).strip()).toString(), hashes);
  }
}
