package org.asaman.engine.source.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;

/// Undoes the changes that editors, browsers and Windows shells make when they save a patch, such
/// as conversion to UTF-16. Line numbers are preserved.
final class PatchDecoder {
  private static final String UTF8_BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";

  /// Matches a byte order mark or DOS's Ctrl-Z. In concatenated files, either can start any line.
  private static final Pattern FILE_MARK_PATTERN =
      Pattern.compile("(?md)^(?:" + UTF8_BYTE_ORDER_MARK + "|\\x1a)++|\\x1a\\z");

  private static final Pattern DOCUMENT_PATTERN =
      Pattern.compile("(?i)\\s*+(<(!doctype|html|head|body|meta|pre|\\?xml)\\b|\\{\\\\rtf)");
  private static final Pattern JOINED_MAIL_PATTERN =
      Pattern.compile("[-+ ].*From [0-9a-f]{40} Mon Sep 17 00:00:00 2001\\s*");

  /// The code pages in which Windows PowerShell reads the output of a program.
  private static final List<Charset> CODE_PAGES =
      Stream.of(437, 737, 775, 850, 852, 857, 862, 866, 874, 936, 949, 950, 1250, 1251, 1252)
          .map(number -> "cp" + number)
          .filter(Charset::isSupported)
          .map(Charset::forName)
          .toList();

  private static final Hint OUTPUT_HINT =
      Hint.of("let git write the file, as in `git diff --output=FILE`, or save it as UTF-8");

  private PatchDecoder() {}

  /// The lines of a patch, with their line ends and with one character for each byte.
  ///
  /// @param gotFinalNewline true if the decoder added the final newline, so the last line may be
  ///   truncated
  record Text(List<String> lines, boolean gotFinalNewline) {}

  /// @throws PatchException if the file is not plain text, or was damaged when it was saved
  static Text decode(byte[] patch) {
    Optional<Charset> utf16 = detectUtf16(patch);
    String text =
        new String(utf16.map(charset -> toUtf8(patch, charset)).orElse(patch), ISO_8859_1);
    boolean wasRecoded = utf16.isPresent() || text.startsWith(UTF8_BYTE_ORDER_MARK);
    text =
        FILE_MARK_PATTERN
            .matcher(text.contains("\n") ? text : text.replace('\r', '\n'))
            .replaceAll("");
    if (DOCUMENT_PATTERN.matcher(text).lookingAt()) {
      throw new PatchException(
          "the file is a web page or a formatted document, and not a patch",
          Hint.of("save the plain text; on GitHub and GitLab, add `.patch` to the commit's URL"));
    }
    boolean lacksFinalNewline = !text.endsWith("\n");
    if (lacksFinalNewline) {
      boolean isCrlf = text.startsWith("\r\n", text.lastIndexOf('\n') - 1);
      text += isCrlf && !text.endsWith("\r") ? "\r\n" : "\n";
    }
    List<String> lines =
        Hunk.splitLines(
            PackageBuildConfig.Patch.withoutConvertedLineEnds(text.getBytes(ISO_8859_1)));
    for (int index = 0; index < lines.size(); index++) {
      requireUndamaged(lines, index, wasRecoded);
    }
    return new Text(lines, lacksFinalNewline);
  }

  private static Optional<Charset> detectUtf16(byte[] patch) {
    String start = new String(patch, 0, Math.min(patch.length, 2), ISO_8859_1);
    if (start.matches("\\xff\\xfe|[^\\x00]\\x00")) {
      return Optional.of(UTF_16LE);
    }
    return Optional.of(UTF_16BE).filter(_ -> start.matches("\\xfe\\xff|\\x00[^\\x00]"));
  }

  private static byte[] toUtf8(byte[] patch, Charset charset) {
    // Reject UTF-8 text appended to a UTF-16 file. It would decode without an error, as one line of
    // Chinese characters.
    String bytes = new String(patch, ISO_8859_1);
    return tryDecode(patch, charset)
        .filter(_ -> Stream.of("\n@@ -", "diff -", "Only in ").noneMatch(bytes::contains))
        .orElseThrow(() -> new PatchException("only a part of the file is UTF-16", OUTPUT_HINT))
        .getBytes(UTF_8);
  }

  private static void requireUndamaged(List<String> lines, int index, boolean wasRecoded) {
    String line = lines.get(index);
    if (line.startsWith("\u001b[")) {
      throw PatchException.atLine(
          index,
          "the patch has the color codes of a terminal",
          Hint.of("create the patch again without colors, as in `git diff --no-color`"));
    }
    if (!Hunk.isHunkLine(line)) {
      return;
    }
    if (wasRecoded && isGarbled(line)) {
      throw PatchException.atLine(
          index, "a Windows code page has garbled the characters that are not ASCII", OUTPUT_HINT);
    }
    if (index + 1 < lines.size() && endsWithHeader(line, lines.get(index + 1))) {
      throw PatchException.atLine(
          index,
          "another patch starts in the middle of this line",
          Hint.of("list each patch file in `patches`, instead of joining them"));
    }
  }

  /// Whether a line looks like UTF-8 that was wrongly decoded with a code page, as in `Ã©` for `é`.
  private static boolean isGarbled(String line) {
    String text = Hunk.decodeUtf8(line);
    return text.chars().anyMatch(character -> character > 0x7f)
        && CODE_PAGES.stream()
            .filter(codePage -> codePage.newEncoder().canEncode(text))
            .anyMatch(codePage -> tryDecode(text.getBytes(codePage), UTF_8).isPresent());
  }

  /// Whether `line` ends with the header of another patch. This happens if two patches are
  /// concatenated and the first lacks its final newline.
  private static boolean endsWithHeader(String line, String nextLine) {
    if (nextLine.startsWith("--- ") && line.contains("diff -")) {
      return line.contains(" " + nextLine.substring(4).split("\t", 2)[0].strip() + " ");
    }
    return nextLine.startsWith("From: ") && JOINED_MAIL_PATTERN.matcher(line).matches();
  }

  private static Optional<String> tryDecode(byte[] bytes, Charset charset) {
    return ExceptionTranslator.tryRead(
        () -> charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
  }
}
