package org.asaman.check.update;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.wheel.MachineCode;

/// The kind of content in a generated file, which a release has but its git commit lacks. The file
/// extension selects the expected format, and the content is then checked against that format.
enum AssetKind {
  /// A type stub with nothing but declarations, or the metadata of a stub package.
  STUB,
  STUB_WITH_CODE,
  /// JavaScript, or a page or SVG image with a `script` element.
  SCRIPT,
  /// A style sheet, source map or HTML page that is malformed or may run a script.
  OTHER_TEXT,
  /// A style sheet, source map, license text or HTML page that cannot run a script.
  PASSIVE_TEXT,
  /// An image or a font.
  MEDIA,
  WEBASSEMBLY,
  // [GeneratedData] assigns the next three kinds, which are for data files such as lookup tables.
  TEXT_DATA,
  BINARY_DATA,
  PICKLE,
  /// Content that asaman cannot identify, such as a file compressed with Brotli.
  UNKNOWN;

  private static final int MAX_BYTES = 128 << 20;
  private static final int ZIP_END_SEARCH_BYTES = 128 << 10;

  /// Matches the magic numbers of PNG, JPEG, GIF, ICO, WebP, AVIF, WOFF, OpenType, TrueType and
  /// EOT.
  private static final Pattern MEDIA_PATTERN =
      Pattern.compile(
          "(?s)\\x89PNG|\\xff\\xd8\\xff|GIF8[79]a|\0\0[\1\2]\0|RIFF.{4}WEBP|\0.{3}ftyp|wOF[F2]|OTTO|\0\1\0\0|true\0|.{8}[\0-\2]\0[\1\2]\0.{22}LP");

  /// Matches the first bytes of content that can run code: Python bytecode, a binary pickle, a text
  /// pickle that calls a function, or a `#!` script that is not for Node.js.
  private static final Pattern PROGRAM_PATTERN =
      Pattern.compile(
          "(?s).[\\x0c-\\x1f]\r\n.\0|\\x80[\2-\5]|(?=.*?[()\\x85-\\x87])[(\\]}dlp\\d\n]*+[ci][\\w.]++\n[\\w.]++\n|#!(?![^\n]*node)");

  /// Matches the end-of-central-directory marker of a ZIP archive. Python can import from a ZIP
  /// archive even if other data, such as an image, precedes it.
  private static final Pattern ZIP_END_PATTERN = Pattern.compile("(?s)PK\5\6.{11}\0");

  private static final Pattern CONTROL_CHARACTER_PATTERN = Pattern.compile("(?s).{0,15}[\0-\10]");
  private static final Pattern SCRIPT_ELEMENT_PATTERN = Pattern.compile("(?i)<(\\w++:)?script\\b");
  private static final Pattern ACTIVE_MARKUP_PATTERN =
      Pattern.compile(
          "(?i)[\\s/\"']on[a-z]++\\s*+=|javascript:|<(\\w++:)?(iframe|object|embed|!ENTITY)\\b|href\\s*+=\\s*+[\"']?[\\w\\s]*+&");

  /// Matches a comment, a string, an escaped character or a single character of a style sheet.
  private static final Pattern CSS_TOKEN_PATTERN =
      Pattern.compile("(?s)/\\*.*?(\\*/|\\z)|\"[^\"\n]*+\"|'[^'\n]*+'|\\\\.|\\S");

  /// Classifies a generated file. Returns empty if it is too large, or has forbidden content:
  /// Python code with another file extension, a pickle, a ZIP archive or machine code.
  static Optional<AssetKind> of(FileTree files, String path) {
    return files.readBytes(path, MAX_BYTES).flatMap(content -> of(path, content));
  }

  static Optional<AssetKind> of(String path, byte[] content) {
    String text = FileContentClassifier.decodeLatin1(content);
    String extension = path.substring(path.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
    if (ZIP_END_PATTERN.matcher(text).find(Math.max(0, text.length() - ZIP_END_SEARCH_BYTES))) {
      return Optional.empty();
    }
    if (text.startsWith("\0asm")) {
      return Optional.of(WEBASSEMBLY);
    }
    if (MachineCode.isElf(content) || MachineCode.hasBinaryHeader(content)) {
      return Optional.empty();
    }
    if (extension.equals("pyi")) {
      return Optional.of(PythonContent.isStub(new String(content, UTF_8)) ? STUB : STUB_WITH_CODE);
    }
    if (PROGRAM_PATTERN.matcher(text).lookingAt()
        || PythonContent.isModule(new String(content, UTF_8))) {
      return Optional.empty();
    }
    if (extension.equals("gz")) {
      return decompress(content).flatMap(plain -> of(path.substring(0, path.length() - 3), plain));
    }
    if (CONTROL_CHARACTER_PATTERN.matcher(text).lookingAt()
        || MEDIA_PATTERN.matcher(text).lookingAt()) {
      boolean hasMediaName = !extension.matches("[cm]?js|html|svg");
      return Optional.of(hasMediaName && MEDIA_PATTERN.matcher(text).lookingAt() ? MEDIA : UNKNOWN);
    }
    return Optional.of(
        switch (extension) {
          case "typed", "toml" -> STUB;
          case "js", "cjs", "mjs" -> SCRIPT;
          case "svg" -> ofMarkup(text, MEDIA);
          case "html" -> ofMarkup(text, PASSIVE_TEXT);
          case "css", "txt" -> isStyleSheet(text) ? PASSIVE_TEXT : OTHER_TEXT;
          case "map", "webmanifest" ->
              FileContentClassifier.isJson(content) ? PASSIVE_TEXT : OTHER_TEXT;
          default -> UNKNOWN;
        });
  }

  private static Optional<byte[]> decompress(byte[] content) {
    return ExceptionTranslator.tryRead(
            () -> {
              try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(content))) {
                return in.readNBytes(MAX_BYTES);
              }
            })
        .filter(plain -> plain.length < MAX_BYTES);
  }

  private static AssetKind ofMarkup(String text, AssetKind passiveKind) {
    if (SCRIPT_ELEMENT_PATTERN.matcher(text).find()) {
      return SCRIPT;
    }
    return text.stripTrailing().endsWith(">") && !ACTIVE_MARKUP_PATTERN.matcher(text).find()
        ? passiveKind
        : OTHER_TEXT;
  }

  /// Whether the text looks like CSS: a series of `selector { ... }` blocks and `@` rules. To rule
  /// out JavaScript, a selector must have no `;`, no `=` outside brackets, and no `(` before its
  /// first `:`.
  private static boolean isStyleSheet(String text) {
    StringBuilder selector = new StringBuilder();
    int depth = 0;
    for (Matcher token = CSS_TOKEN_PATTERN.matcher(text); token.find(); ) {
      char next = text.charAt(token.start());
      if (depth == 0 && (next == '{' || next == ';')) {
        if (!selector
            .toString()
            .matches(next == ';' ? "(?s)\\W*@.*" : "(?s)@.*|[^=(:]*+(:[^=]*)?")) {
          return false;
        }
        selector.setLength(0);
      } else if (depth == 0 && token.end() == token.start() + 1) {
        selector.append(next);
      }
      depth += "{[(".indexOf(next) >= 0 ? 1 : "}])".indexOf(next) >= 0 ? -1 : 0;
    }
    return selector.isEmpty();
  }

  /// Whether a file of this kind can do everything that one of kind `other` can. For example, an
  /// update may add an image to a directory of generated scripts, but not a script to a directory
  /// of images.
  boolean covers(AssetKind other) {
    return this == other
        || switch (this) {
          case SCRIPT -> OTHER_TEXT.covers(other);
          case OTHER_TEXT -> PASSIVE_TEXT.covers(other);
          case PASSIVE_TEXT -> other == MEDIA;
          case STUB_WITH_CODE -> other == STUB;
          case STUB, MEDIA, WEBASSEMBLY, TEXT_DATA, BINARY_DATA, PICKLE, UNKNOWN -> false;
        };
  }
}
