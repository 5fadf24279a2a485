package org.asaman.check.compare.equivalence;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.formats.wheel.WheelMetadataReader;

/// Checks that the `.dist-info` files of a published wheel and its rebuild differ only in ways that
/// do not affect installation.
///
/// @param distInfoDirectory the path of the rebuilt wheel's `.dist-info` directory
record DistInfoFileComparer(
    String distInfoDirectory, WheelFileTree published, WheelFileTree rebuilt) {

  /// Matches a descriptive `METADATA` field, such as `Summary`, which does not affect installation.
  /// Only `License` and `Description` may span several lines.
  private static final Pattern DESCRIPTIVE_FIELD_PATTERN =
      Pattern.compile(
          "(?i:Metadata-Version|Summary|Description(-Content-Type)?|Keywords|Classifier|Platform|Dynamic|"
              + "Home-page|(Download|Project)-URL|(Author|Maintainer)(-email)?|License(-Expression|-File)?)"
              + ":[ [^\\p{Cc}\\p{Z}\\uFFFD]]*|(License|Description):[ \t\n[^\\p{Cc}\\p{Z}\\uFFFD]]*");

  /// Returns true if the published and rebuilt versions of a `.dist-info` file have the same effect
  /// on installation.
  boolean isEquivalentInBothWheels(String path) {
    if (!path.startsWith(distInfoDirectory)) {
      return false;
    }
    String fileName = path.substring(distInfoDirectory.length());
    return switch (fileName) {
      case "METADATA" ->
          isEqualAfterParsing(
              path, (_, content) -> Optional.of(extractSignificantHeaders(content)));
      case "entry_points.txt" ->
          isEqualAfterParsing(path, (_, content) -> Optional.of(extractEntryPointLines(content)));
      case "WHEEL" ->
          isEqualAfterParsing(
              path, (_, content) -> Optional.of(extractSignificantWheelLines(content)));
      case "RECORD" -> isEqualAfterParsing(path, DistInfoFileComparer::findRecordDiscrepancies);
      case "top_level.txt" ->
          isAbsentOrWellFormed(
              path,
              content -> FileContentClassifier.decodeLatin1(content).matches("[\\w./\r\n-]*"));
      default ->
          fileName.matches("sboms/\\w[\\w.+-]*\\.json")
              && isAbsentOrWellFormed(path, FileContentClassifier::isJson);
    };
  }

  /// Returns true if `parser` gives equal results for the published and rebuilt versions of a file.
  ///
  /// @param parser receives the containing wheel and the file's bytes; returns empty for a
  ///   malformed file
  private boolean isEqualAfterParsing(
      String path, BiFunction<WheelFileTree, byte[], Optional<?>> parser) {
    // A missing file counts as an empty file. An unreadable or malformed file never matches.
    Optional<?> publishedValue =
        published.readMetadataFile(path).flatMap(bytes -> parser.apply(published, bytes));
    return publishedValue.isPresent()
        && publishedValue.equals(
            rebuilt.readMetadataFile(path).flatMap(bytes -> parser.apply(rebuilt, bytes)));
  }

  /// Returns true if the file is absent from the published wheel, or if its content passes
  /// `isWellFormed`.
  private boolean isAbsentOrWellFormed(String path, Predicate<byte[]> isWellFormed) {
    // This skips the comparison with the rebuilt wheel, so it is safe only for files that
    // installers ignore, such as `top_level.txt`.
    return !published.hasFile(path)
        || published.readMetadataFile(path).filter(isWellFormed).isPresent();
  }

  /// Returns the METADATA headers in order, without purely descriptive fields such as `Summary`.
  /// The other fields keep their exact text, because installers act on it. For example, pip ignores
  /// an extra with a space after its name.
  static List<String> extractSignificantHeaders(byte[] content) {
    // A field with control characters or unusual whitespace never counts as descriptive, because a
    // parser might treat such a character as the start of another field.
    String headerText = new String(content, UTF_8).replace("\r\n", "\n").split("\n\n", 2)[0];
    return Stream.of(headerText.split("\n(?![ \t])"))
        .filter(DESCRIPTIVE_FIELD_PATTERN.asMatchPredicate().negate())
        .toList();
  }

  private static List<String> extractEntryPointLines(byte[] content) {
    return Stream.of(FileContentClassifier.decodeLatin1(content).split("\r?\n"))
        .filter(line -> !line.isEmpty())
        .toList();
  }

  /// Returns the lines of a `WHEEL` file that can affect installation, such as `Root-Is-Purelib:
  /// true`.
  private static List<String> extractSignificantWheelLines(byte[] content) {
    // `Generator` is only informational. Installers take the values of `Tag` and `Build` from the
    // wheel's file name.
    return Stream.of(FileContentClassifier.decodeLatin1(content).split("\r?\n"))
        .filter(line -> !line.matches("(Generator|Tag|Build): [ -~]*"))
        .toList();
  }

  /// Returns the paths that appear only in `RECORD` or only in the wheel. Returns an empty
  /// `Optional` if `RECORD` is malformed.
  private static Optional<Set<String>> findRecordDiscrepancies(
      WheelFileTree wheel, byte[] recordContent) {

    // Extra RECORD entries are dangerous, because uninstalling deletes every listed path.
    return WheelMetadataReader.parseRecordPaths(recordContent)
        .map(listedPaths -> {
          Set<String> mismatchedPaths = new HashSet<>(wheel.paths());
          listedPaths.forEach(mismatchedPaths::remove);
          listedPaths.stream()
              .filter(listedPath -> !wheel.hasFile(listedPath))
              .forEach(mismatchedPaths::add);
          return mismatchedPaths;
        });
  }
}
