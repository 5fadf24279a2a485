package org.asaman.sync.render;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.event.ProgressListener;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.text.TextDecoder;
import org.asaman.formats.toml.TomlTableReader;
import org.asaman.sync.verifiedfile.OutputFormat;
import org.asaman.sync.verifiedfile.VerifiedComments;
import org.asaman.sync.verifiedfile.VerifiedFileCheck;

/// The expected text of a file that asaman generates.
///
/// Files from older asaman versions still match: they may have an older header and lack some
/// comments, but no line may be added or changed.
///
/// @param format the verified file's format; empty for the build lock
/// @param textWithoutMarkers the text as older versions wrote it, without a marker for each hash
public record GeneratedFile(
    Path path, Optional<OutputFormat> format, String text, Supplier<String> textWithoutMarkers) {
  /// The header lines that any version of asaman has written.
  private static final Set<String> HEADERS =
      Set.of(
          "# Every input of the builds of a requirements file: made by asaman lock, used by asaman -r.",
          "# Every input of the builds of a requirements file: made by asaman lock, used by asaman build.",
          "# asaman lock --upgrade renews it.",
          "# Written by asaman sync: every input of the builds. asaman sync --upgrade renews it.",
          "# Written by asaman sync: the hashes are those of wheels that were built from source.",
          "# Written by asaman-generate: the hashes are those of wheels that were built from source.");

  /// Matches a TOML string or a comment, so that a `#` inside a string is skipped.
  private static final Pattern STRING_OR_COMMENT =
      Pattern.compile("\"(?:[^\"\\\\\\n]++|\\\\.)*+\"|'[^'\\n]*+'|(#[^\\r\\n]*+)");

  private static final int LONGEST_QUOTE = 80;

  /// Whether the file's `actual` text is up to date, so that a sync need not rewrite it.
  public boolean isCurrent(String actual) {
    return difference(actual, text).isEmpty();
  }

  /// Throws unless the file on disk has this text. `asaman verify wheels` makes this check.
  ///
  /// @param command the command that regenerates the file, for the error message
  public void requireSameText(String command, ProgressListener listener) {
    if (format.isPresent() && Files.isSymbolicLink(path)) {
      throw AsamanException.outdated(
          path,
          "the file is a link, so an installer may read a different file",
          List.of(),
          Hint.of("replace the link with a regular file"));
    }
    Optional<String> difference =
        format.isPresent()
            ? difference(
                new VerifiedFileCheck(path, format.get(), command).text(),
                requireSameMeaning(command, listener))
            : unknownComment(TomlTableReader.readText(path, TomlTableReader.MAX_LOCK_BYTES))
                .map(comment -> "it has the comment " + quote(comment));
    if (difference.isPresent()) {
      throw AsamanException.outdated(
          path,
          "the file differs from what asaman generates",
          List.of(difference.get()),
          Hint.of("see what changed, then run `" + command + "`"));
    }
  }

  /// Throws unless the file on disk has the same requirements and hashes as this text. Comments may
  /// differ. `--locked` makes this check.
  ///
  /// @return the expected text, in the old or new format, whichever the file uses
  public String requireSameMeaning(String command, ProgressListener listener) {
    String form =
        new VerifiedFileCheck(path, format.orElseThrow(), command).check(text, textWithoutMarkers);
    if (!form.equals(text) && format.get() == OutputFormat.REQUIREMENTS) {
      listener.warn(
          Message.of("an index could give pip the wheel of another platform or Python")
              .withCause(path + " has an older format, whose hashes apply to all of them")
              .withHints(Hint.of("run `asaman sync`, and commit the updated file")));
    }
    return form;
  }

  /// Returns the first comment in the build lock that asaman itself would not have written.
  public Optional<String> unknownComment(String actual) {
    Set<String> expected = text.lines().collect(Collectors.toSet());
    return STRING_OR_COMMENT
        .matcher(actual)
        .results()
        .flatMap(match -> Stream.ofNullable(match.group(1)))
        .filter(comment -> !expected.contains(comment) && !HEADERS.contains(comment))
        .findFirst();
  }

  /// Describes the first line in which two texts differ.
  private static Optional<String> difference(String actual, String expected) {
    Deque<String> remaining = new ArrayDeque<>(lines(expected));
    for (String line : lines(actual)) {
      while (!remaining.isEmpty()
          && !remaining.getFirst().equals(line)
          && VerifiedComments.isOptional(remaining.getFirst())) {
        remaining.removeFirst();
      }
      if (!line.equals(remaining.pollFirst())) {
        return Optional.of("it has the line " + quote(line));
      }
    }
    return remaining.stream()
        .filter(line -> !VerifiedComments.isOptional(line))
        .findFirst()
        .map(line -> "it is missing the line " + quote(line));
  }

  /// Git and editors on Windows may add a byte order mark and carriage returns.
  private static List<String> lines(String text) {
    return Stream.of(TextDecoder.withoutByteOrderMark(text).split("\r?\n"))
        .filter(line -> !HEADERS.contains(line) && !VerifiedComments.hasUnknownInputs(line))
        .toList();
  }

  private static String quote(String line) {
    return "'"
        + DisplayTextSanitizer.truncate(DisplayTextSanitizer.escape(line.strip()), LONGEST_QUOTE)
        + "'";
  }
}
