package org.asaman.sync.render;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.text.TextDecoder;
import org.asaman.host.event.ProgressListener;
import org.asaman.sync.verifiedfile.OutputFormat;
import org.asaman.sync.verifiedfile.VerifiedComments;
import org.asaman.sync.verifiedfile.VerifiedFile;
import org.asaman.sync.verifiedfile.VerifiedFileCheck;
import org.asaman.sync.verifiedfile.VerifiedFileConverter;

/// The expected text of a verified file. The file on disk may have the header of another command
/// and lack some comments, but no line may be added or changed.
///
/// @param oldForm the other text that the file may have
public record GeneratedFile(Path path, OutputFormat format, String text, Supplier<String> oldForm) {
  private static final int LONGEST_QUOTE = 80;

  /// Renders the verified file of a project in this format.
  ///
  /// @param targets the verified file of each Python and platform
  /// @param joiner merges those files into one
  public static GeneratedFile of(
      Path path,
      OutputFormat format,
      List<VerifiedFile> targets,
      Function<List<VerifiedFile>, VerifiedFile> joiner) {
    return new GeneratedFile(
        path,
        format,
        format.text(joiner.apply(targets), path),
        () -> format.text(joiner.apply(VerifiedFileConverter.withoutMarkers(targets)), path));
  }

  /// Whether the file's `actual` text is up to date, so that a sync need not rewrite it.
  public boolean isCurrent(String actual) {
    return difference(actual, text).isEmpty();
  }

  /// Throws unless the file on disk has this text. `asaman verify wheels` makes this check.
  public void requireSameText(ProgressListener listener) {
    if (Files.isSymbolicLink(path)) {
      throw AsamanException.outdated(
          path,
          "the file is a link, so an installer may read a different file",
          List.of(),
          Hint.of("replace the link with a regular file"));
    }
    Optional<String> difference =
        difference(
            new VerifiedFileCheck(path, format, "asaman sync").text(),
            requireSameMeaning("asaman sync", listener));
    if (difference.isPresent()) {
      throw notGenerated(path, difference.get());
    }
  }

  static AsamanException notGenerated(Path file, String difference) {
    return AsamanException.outdated(
        file,
        "the file differs from what asaman generates",
        List.of(difference),
        Hint.of("see what changed, then run `asaman sync`"));
  }

  /// Throws unless the file on disk has the same requirements and hashes as this text. Comments may
  /// differ. `--locked` makes this check.
  ///
  /// @return the expected text, in the old or new format, whichever the file uses
  public String requireSameMeaning(String command, ProgressListener listener) {
    VerifiedFileCheck file = new VerifiedFileCheck(path, format, command);
    if (file.matches(text)) {
      return text;
    }
    String form = oldForm.get();
    if (!file.matches(form)) {
      throw file.mismatch(text);
    }
    if (format == OutputFormat.REQUIREMENTS) {
      listener.warn(
          Message.of("an index could give pip the wheel of another platform or Python")
              .withCause(path + " has an older format, whose hashes apply to all of them")
              .withHints(Hint.of("run `asaman sync`, and commit the updated file")));
    }
    return form;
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
        .filter(line -> !VerifiedFile.isHeader(line) && !VerifiedComments.hasUnknownInputs(line))
        .toList();
  }

  static String quote(String line) {
    return "'"
        + DisplayTextSanitizer.truncate(DisplayTextSanitizer.escape(line.strip()), LONGEST_QUOTE)
        + "'";
  }
}
