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
/// @param folder that of the built wheel
record DistInfoEquivalenceCheck(String folder, WheelFileTree published, WheelFileTree built) {

  /// A field of METADATA that only describes the package, without control characters or unusual
  /// white space. Only a licence or a description may have several lines.
  private static final Pattern FREE_FIELD =
      Pattern.compile(
          "(?i:Metadata-Version|Summary|Description(-Content-Type)?|Keywords|Classifier|Platform|Dynamic|"
              + "Home-page|(Download|Project)-URL|(Author|Maintainer)(-email)?|License(-Expression|-File)?)"
              + ":[ [^\\p{Cc}\\p{Z}\\uFFFD]]*|(License|Description):[ \t\n[^\\p{Cc}\\p{Z}\\uFFFD]]*");

  /// Whether a file with other bytes, or in only one wheel, changes nothing that gets installed.
  boolean meansTheSame(String path) {
    if (!path.startsWith(folder)) {
      return false;
    }
    String name = path.substring(folder.length());
    return switch (name) {
      case "METADATA" -> same(path, (_, content) -> Optional.of(metadata(content)));
      case "entry_points.txt" -> same(path, (_, content) -> Optional.of(entryPoints(content)));
      case "WHEEL" -> same(path, (_, content) -> Optional.of(layout(content)));
      case "RECORD" -> same(path, DistInfoEquivalenceCheck::wrongRows);
      case "top_level.txt" ->
          isOnly(path, content -> FileContentClassifier.text(content).matches("[\\w./\r\n-]*"));
      default ->
          name.matches("sboms/\\w[\\w.+-]*\\.json") && isOnly(path, FileContentClassifier::isJson);
    };
  }

  /// A missing file reads as an empty one. One that cannot be read equals nothing.
  private boolean same(String path, BiFunction<WheelFileTree, byte[], Optional<?>> meaning) {
    Optional<?> found = published.metadata(path).flatMap(bytes -> meaning.apply(published, bytes));
    return found.isPresent()
        && found.equals(built.metadata(path).flatMap(bytes -> meaning.apply(built, bytes)));
  }

  /// For a file that no installer reads.
  private boolean isOnly(String path, Predicate<byte[]> format) {
    return !published.has(path) || published.metadata(path).filter(format).isPresent();
  }

  /// All headers but the free fields.
  static List<String> metadata(byte[] content) {
    String head = new String(content, UTF_8).replace("\r\n", "\n").split("\n\n", 2)[0];
    return Stream.of(head.split("\n(?![ \t])"))
        .filter(FREE_FIELD.asMatchPredicate().negate())
        .toList();
  }

  private static List<String> entryPoints(byte[] content) {
    return Stream.of(FileContentClassifier.text(content).split("\r?\n"))
        .filter(line -> !line.isEmpty())
        .toList();
  }

  /// The lines of WHEEL that say how to install it. Installers take the tags from the file's name.
  private static List<String> layout(byte[] content) {
    return Stream.of(FileContentClassifier.text(content).split("\r?\n"))
        .filter(line -> !line.matches("(Generator|Tag|Build): [ -~]*"))
        .toList();
  }

  /// What RECORD lists and the wheel lacks, and the reverse. Uninstalling deletes what it lists.
  private static Optional<Set<String>> wrongRows(WheelFileTree wheel, byte[] content) {

    return WheelMetadataReader.parseRecordPaths(content)
        .map(rows -> {
          Set<String> wrong = new HashSet<>(wheel.paths());
          rows.forEach(wrong::remove);
          rows.stream().filter(row -> !wheel.has(row)).forEach(wrong::add);
          return wrong;
        });
  }
}
