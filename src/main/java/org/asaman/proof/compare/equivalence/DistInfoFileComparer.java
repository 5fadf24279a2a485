package org.asaman.proof.compare.equivalence;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.proof.compare.filetree.FileContentClassifier;
import org.asaman.proof.compare.filetree.WheelFileTree;

/// Checks that the `.dist-info` files of a published wheel and its rebuild differ only in ways that
/// do not affect installation.
///
/// @param distInfoDirectory the path of the rebuilt wheel's `.dist-info` directory
record DistInfoFileComparer(
    String distInfoDirectory, WheelFileTree published, WheelFileTree rebuilt) {

  /// Matches a `METADATA` field that does not affect installation, such as `Summary`. Excludes
  /// control characters and unusual whitespace, which a parser might treat as the start of another
  /// field.
  private static final Pattern DESCRIPTIVE_FIELD_PATTERN =
      Pattern.compile(
          "(?i:Metadata-Version|Summary|Description(-Content-Type)?|Keywords|Classifier|Platform|Dynamic|"
              + "Home-page|(Download|Project)-URL|(Author|Maintainer)(-email)?|License(-Expression|-File)?)"
              + ":[ [^\\p{Cc}\\p{Z}\\uFFFD]]*|(License|Description):[ \t\n[^\\p{Cc}\\p{Z}\\uFFFD]]*");

  /// Returns true if `path` is a `.dist-info` file whose difference between the two wheels does not
  /// affect installation.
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

  /// Returns true if the file at `path` parses to the same value in both wheels. A missing file
  /// counts as an empty file, and an unreadable file never matches.
  ///
  /// @param parser takes a wheel and the file's bytes, and returns empty if they are malformed
  private boolean isEqualAfterParsing(
      String path, BiFunction<WheelFileTree, byte[], Optional<?>> parser) {
    Optional<?> publishedValue =
        published.readMetadataFile(path).flatMap(bytes -> parser.apply(published, bytes));
    return publishedValue.isPresent()
        && publishedValue.equals(
            rebuilt.readMetadataFile(path).flatMap(bytes -> parser.apply(rebuilt, bytes)));
  }

  /// Returns true if the file is absent from the published wheel or is well-formed. The content is
  /// not compared with the rebuilt wheel, so use this only for files that installers ignore, such
  /// as `top_level.txt`.
  private boolean isAbsentOrWellFormed(String path, Predicate<byte[]> isWellFormed) {
    return !published.hasFile(path)
        || published.readMetadataFile(path).filter(isWellFormed).isPresent();
  }

  /// Returns the METADATA headers in order, without purely descriptive fields such as `Summary`.
  static List<String> extractSignificantHeaders(byte[] content) {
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

  /// Returns the lines of a WHEEL file except `Generator`, `Tag` and `Build`. These fields do not
  /// affect installation, because installers read the tags from the wheel's file name.
  private static List<String> extractSignificantWheelLines(byte[] content) {
    return Stream.of(FileContentClassifier.decodeLatin1(content).split("\r?\n"))
        .filter(line -> !line.matches("(Generator|Tag|Build): [ -~]*"))
        .toList();
  }

  /// Returns the paths that are in RECORD or in the wheel, but not in both. Extra RECORD entries
  /// are dangerous, because uninstalling deletes every listed path.
  private static Optional<Set<String>> findRecordDiscrepancies(
      WheelFileTree wheel, byte[] recordContent) {

    return WheelMetadataReader.parseRecordPaths(recordContent)
        .map(recordedPaths -> {
          Set<String> mismatchedPaths = new HashSet<>(wheel.paths());
          recordedPaths.forEach(mismatchedPaths::remove);
          recordedPaths.stream()
              .filter(recordedPath -> !wheel.hasFile(recordedPath))
              .forEach(mismatchedPaths::add);
          return mismatchedPaths;
        });
  }
}
