package org.asaman.proof.rules;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import org.apache.commons.io.input.BoundedInputStream;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.FileContentFingerprint;
import org.asaman.proof.tree.FileTree;

/// The same text data, which one side has packed with gzip.
final class GzippedTextFileRule implements HarmlessDifferenceRule {
  private static final Pattern DATA =
      Pattern.compile("(?s)(?!.*(?i:dist|egg)-info/|\\.data/scripts/).*\\.(json|txt|csv|tsv|xml)");
  private static final int HAS_NAME = 8;
  private static final int HEADER = 10;

  @Override
  public boolean explains(PublishedAndExpectedFileTrees sides, String path) {
    String plain = path.replaceFirst("\\.gz$", "");
    String packed = plain + ".gz";
    if (sides.isAdded(packed) && sides.expected.has(plain)) {
      return (path.equals(packed) || (sides.isDropped(plain) && isData(sides.expected, plain)))
          && unpacksTo(sides.found, packed, sides.expected.fingerprint(plain));
    }
    return sides.isAdded(plain)
        && sides.isDropped(packed)
        && isData(sides.found, plain)
        && unpacksTo(sides.expected, packed, sides.found.fingerprint(plain));
  }

  @Override
  public Optional<String> source(PublishedAndExpectedFileTrees sides, String path) {
    return sides.source(path.replaceFirst("\\.gz$", "")).or(() -> sides.source(path + ".gz"));
  }

  private static boolean isData(FileTree tree, String path) {
    return DATA.matcher(path).matches() && FileContentClassifier.isPlainText(tree.head(path, 4096));
  }

  /// Refuses comments and extra fields in the header, and anything after the data.
  private static boolean unpacksTo(FileTree tree, String path, FileContentFingerprint plain) {
    byte[] head = tree.head(path, HEADER + 256);
    if (head.length < HEADER
        || (head[3] != 0
            && (head[3] != HAS_NAME || FileContentClassifier.text(head).indexOf(0, HEADER) < 0))) {
      return false;
    }
    try (InputStream packed = new BufferedInputStream(tree.open(path));
        InputStream in = new GzipCompressorInputStream(packed)) {
      FileContentFingerprint content =
          FileContentFingerprint.of(
              BoundedInputStream.builder()
                  .setInputStream(in)
                  .setMaxCount(2 * plain.size() + 1)
                  .get());
      return (DATA.matcher(path.replaceFirst("\\.gz$", "")).matches()
              ? content.sameLines(plain)
              : content.equals(plain))
          && packed.read() < 0;
    } catch (IOException _) {
      return false;
    }
  }
}
