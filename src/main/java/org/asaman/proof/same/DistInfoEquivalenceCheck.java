package org.asaman.proof.same;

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
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.WheelFileTree;

/// The closed list of files in `.dist-info` that may differ, and how far. What installers act on
/// counts by its text and its order.
///
/// @param distInfoDirectory that of the built wheel
record DistInfoEquivalenceCheck(
    String distInfoDirectory, WheelFileTree published, WheelFileTree rebuilt) {

  /// A field of METADATA that only describes the package, without control characters or unusual
  /// white space. Only a licence or a description may have several lines.
  private static final Pattern DESCRIPTIVE_FIELD_PATTERN =
      Pattern.compile(
          "(?i:Metadata-Version|Summary|Description(-Content-Type)?|Keywords|Classifier|Platform|Dynamic|"
              + "Home-page|(Download|Project)-URL|(Author|Maintainer)(-email)?|License(-Expression|-File)?)"
              + ":[ [^\\p{Cc}\\p{Z}\\uFFFD]]*|(License|Description):[ \t\n[^\\p{Cc}\\p{Z}\\uFFFD]]*");

  /// Whether a file with other bytes, or in only one wheel, changes nothing that gets installed.
  boolean isEquivalent(String path) {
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
      case "RECORD" -> isEqualAfterParsing(path, DistInfoEquivalenceCheck::findRecordDiscrepancies);
      case "top_level.txt" ->
          isAbsentOrWellFormed(
              path,
              content -> FileContentClassifier.decodeLatin1(content).matches("[\\w./\r\n-]*"));
      default ->
          fileName.matches("sboms/\\w[\\w.+-]*\\.json")
              && isAbsentOrWellFormed(path, FileContentClassifier::isJson);
    };
  }

  /// A missing file reads as an empty one. One that cannot be read equals nothing.
  private boolean isEqualAfterParsing(
      String path, BiFunction<WheelFileTree, byte[], Optional<?>> parser) {
    Optional<?> publishedValue =
        published.readMetadataFile(path).flatMap(bytes -> parser.apply(published, bytes));
    return publishedValue.isPresent()
        && publishedValue.equals(
            rebuilt.readMetadataFile(path).flatMap(bytes -> parser.apply(rebuilt, bytes)));
  }

  /// For a file that no installer reads.
  private boolean isAbsentOrWellFormed(String path, Predicate<byte[]> isWellFormed) {
    return !published.hasFile(path)
        || published.readMetadataFile(path).filter(isWellFormed).isPresent();
  }

  /// All headers but the free fields.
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

  /// The lines of WHEEL that say how to install it. Installers take the tags from the file's name.
  private static List<String> extractSignificantWheelLines(byte[] content) {
    return Stream.of(FileContentClassifier.decodeLatin1(content).split("\r?\n"))
        .filter(line -> !line.matches("(Generator|Tag|Build): [ -~]*"))
        .toList();
  }

  /// What RECORD lists and the wheel lacks, and the reverse. Uninstalling deletes what it lists.
  private static Optional<Set<String>> findRecordDiscrepancies(
      WheelFileTree wheel, byte[] content) {

    return WheelMetadataReader.parseRecordPaths(content)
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
