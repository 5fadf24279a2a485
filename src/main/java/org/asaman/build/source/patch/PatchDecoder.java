package org.asaman.build.source.patch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.text.TextDecoder;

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

  private static final Hint OUTPUT_HINT =
      Hint.of("let git write the file, as in `git diff --output=FILE`, or save it as UTF-8");

  private PatchDecoder() {}

  /// Returns the lines of a patch, with their line ends and with one character for each byte.
  ///
  /// @throws PatchException if the file is not plain text, or was damaged when it was saved
  static PatchSection decode(byte[] patch) {
    // A patch may edit files in any encoding, so its bytes stay as they are unless a byte order
    // mark names UTF-16 or UTF-32.
    String text =
        TextDecoder.findMarkedCharset(patch)
            .filter(charset -> !charset.equals(UTF_8))
            .map(charset -> new String(toUtf8(patch, charset), ISO_8859_1))
            .orElseGet(() -> new String(patch, ISO_8859_1));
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
      requireUndamaged(lines, index);
    }
    return PatchSection.of(lines, lacksFinalNewline);
  }

  private static byte[] toUtf8(byte[] patch, Charset charset) {
    // Reject UTF-8 text appended to a UTF-16 file. It would decode without an error, as one line of
    // Chinese characters.
    String bytes = new String(patch, ISO_8859_1);
    return ExceptionTranslator.tryParse(() -> TextDecoder.decode(patch))
        .filter(_ -> Stream.of("\n@@ -", "diff -", "Only in ").noneMatch(bytes::contains))
        .orElseThrow(() -> new PatchException("only a part of the file is " + charset, OUTPUT_HINT))
        .getBytes(UTF_8);
  }

  private static void requireUndamaged(List<String> lines, int index) {
    String line = lines.get(index);
    if (line.startsWith("\u001b[")) {
      throw PatchException.atLine(
          index,
          "the patch has the color codes of a terminal",
          Hint.of("create the patch again without colors, as in `git diff --no-color`"));
    }
    if (Hunk.isHunkLine(line)
        && index + 1 < lines.size()
        && endsWithHeader(line, lines.get(index + 1))) {
      throw PatchException.atLine(
          index,
          "another patch starts in the middle of this line",
          Hint.of("list each patch file in `patches`, instead of joining them"));
    }
  }

  /// Whether `line` ends with the header of another patch. This happens if two patches are
  /// concatenated and the first lacks its final newline.
  private static boolean endsWithHeader(String line, String nextLine) {
    if (nextLine.startsWith("--- ") && line.contains("diff -")) {
      return line.contains(" " + nextLine.substring(4).split("\t", 2)[0].strip() + " ");
    }
    return nextLine.startsWith("From: ") && JOINED_MAIL_PATTERN.matcher(line).matches();
  }
}
