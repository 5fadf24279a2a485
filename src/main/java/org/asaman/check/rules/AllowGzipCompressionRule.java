package org.asaman.check.rules;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import org.apache.commons.io.input.BoundedInputStream;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.wheel.InstalledLayout;

/// Accepts a file that differs from the expected file only by gzip compression, such as
/// `data.json.gz` in place of `data.json`.
final class AllowGzipCompressionRule implements HarmlessDifferenceRule {
  private static final Pattern TEXT_DATA_PATH_PATTERN =
      Pattern.compile("(?s)(?!.*(?i:dist|egg)-info/).*\\.(json|txt|csv|tsv|xml)");
  private static final int MAX_DATA_BYTES = 32 << 20;
  private static final int GZIP_FLAG_FNAME = 8;
  private static final int GZIP_HEADER_BYTES = 10;

  @Override
  public boolean isHarmless(PublishedAndExpectedFileTrees trees, String path) {
    String uncompressedPath = path.replaceFirst("\\.gz$", "");
    String gzipPath = uncompressedPath + ".gz";
    if (trees.isAdded(gzipPath) && trees.expected.hasFile(uncompressedPath)) {
      return (path.equals(gzipPath)
              || (trees.isMissing(uncompressedPath)
                  && isTextDataFile(trees.expected, uncompressedPath)))
          && decompressesTo(
              trees.published, gzipPath, fingerprintInFull(trees.expected, uncompressedPath));
    }
    return trees.isAdded(uncompressedPath)
        && trees.isMissing(gzipPath)
        && isTextDataFile(trees.published, uncompressedPath)
        && decompressesTo(trees.expected, gzipPath, trees.published.fingerprint(uncompressedPath));
  }

  @Override
  public Optional<String> findSourcePath(PublishedAndExpectedFileTrees trees, String path) {
    return trees
        .findSourcePath(path.replaceFirst("\\.gz$", ""))
        .or(() -> trees.findSourcePath(path + ".gz"));
  }

  /// A commit's own fingerprint of a large file is only a placeholder.
  private static FileContentFingerprint fingerprintInFull(FileTree tree, String path) {
    FileContentFingerprint known = tree.fingerprint(path);
    return known.size() > FileTree.MAX_CONTENT_BYTES
        ? tree.readBytes(path, MAX_DATA_BYTES).map(FileContentFingerprint::of).orElse(known)
        : known;
  }

  private static boolean isTextDataFile(FileTree tree, String path) {
    return TEXT_DATA_PATH_PATTERN.matcher(path).matches()
        && !path.startsWith(InstalledLayout.SCRIPTS)
        && FileContentClassifier.isPlainText(tree.readFirstBytes(path, 4096));
  }

  /// Returns true if the gzip file decompresses to the expected content. Rejects header comments,
  /// extra fields and trailing bytes, which could hide data.
  private static boolean decompressesTo(
      FileTree tree, String path, FileContentFingerprint expectedFingerprint) {
    byte[] headerBytes = tree.readFirstBytes(path, GZIP_HEADER_BYTES + 256);
    if (headerBytes.length < GZIP_HEADER_BYTES
        || (headerBytes[3] != 0
            && (headerBytes[3] != GZIP_FLAG_FNAME
                || FileContentClassifier.decodeLatin1(headerBytes).indexOf(0, GZIP_HEADER_BYTES)
                    < 0))) {
      return false;
    }
    try (InputStream compressedStream = new BufferedInputStream(tree.open(path));
        InputStream decompressedStream = new GzipCompressorInputStream(compressedStream)) {
      FileContentFingerprint actualFingerprint =
          FileContentFingerprint.of(
              BoundedInputStream.builder()
                  .setInputStream(decompressedStream)
                  .setMaxCount(2 * expectedFingerprint.size() + 1)
                  .get());
      return (TEXT_DATA_PATH_PATTERN.matcher(path.replaceFirst("\\.gz$", "")).matches()
              ? actualFingerprint.equalsIgnoringLineEndings(expectedFingerprint)
              : actualFingerprint.equals(expectedFingerprint))
          && compressedStream.read() < 0;
    } catch (IOException _) {
      return false;
    }
  }
}
