package org.asaman.check.compare.diff;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.commons.io.function.IOSupplier;
import org.asaman.formats.archive.StrictGzipInputStream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.gate.facts.ArchiveDifference;

/// Compares the contents of two files. Tries a format-specific comparison (archive, metadata, JSON
/// or ELF), then a text diff, then raw bytes.
///
/// @param prover if present, also compares ELF files function by function
record FileContentComparer(
    BoundedDifferenceCollector collector, Optional<MachineCodeProver> prover) {
  private static final int MAX_NESTING_DEPTH = 4;

  /// Reports how two versions of a file differ. `left` and `right` must not be equal.
  ///
  /// @param displayPath the path to show in the report, such as `pkg/data.zip!/a.json`
  /// @param pathInArchive the path used to detect the file's format, such as `a.json`
  void reportDifferences(
      String displayPath,
      String pathInArchive,
      byte[] left,
      byte[] right,
      int archiveNestingDepth) {
    if ((archiveNestingDepth < MAX_NESTING_DEPTH
            && reportNestedArchiveDifferences(
                displayPath, pathInArchive, left, right, archiveNestingDepth))
        || tryStrategy(() -> compareKnownFormat(displayPath, pathInArchive, left, right))
        || tryStrategy(() -> TextLineComparer.compare(displayPath, left, right))) {
      return;
    }
    int mismatchOffset = Math.max(0, Arrays.mismatch(left, right));
    String leftHex = DifferenceSnippets.formatHex(left, mismatchOffset);
    String rightHex = DifferenceSnippets.formatHex(right, mismatchOffset);
    collector.add(
        displayPath, ArchiveDifference.Kind.BINARY, "byte " + mismatchOffset, leftHex, rightHex);
  }

  /// Tries one way to compare two files, such as parsing both as JSON, and returns true if it
  /// reported a difference. `strategy` throws `IOException` if either file cannot be parsed.
  private boolean tryStrategy(IOSupplier<List<ArchiveDifference>> strategy) {
    List<ArchiveDifference> differences = ExceptionTranslator.tryRead(strategy).orElse(List.of());
    differences.forEach(collector::add);
    return !differences.isEmpty();
  }

  private List<ArchiveDifference> compareKnownFormat(
      String displayPath, String pathInArchive, byte[] left, byte[] right) throws IOException {
    if (pathInArchive.matches(
        "(.*/)?PKG-INFO|" + ArchiveFileNameMatcher.DIST_INFO_REGEX + "METADATA")) {
      return MetadataHeaderComparer.compare(
          displayPath, ArchiveDifference.Kind.METADATA, left, right);
    }
    if (pathInArchive.matches(ArchiveFileNameMatcher.DIST_INFO_REGEX + "WHEEL")) {
      return MetadataHeaderComparer.compare(displayPath, ArchiveDifference.Kind.WHEEL, left, right);
    }
    if (ArchiveFileNameMatcher.endsWithIgnoreCase(pathInArchive, ".json")) {
      return JsonFieldComparer.compare(displayPath, left, right);
    }
    List<ArchiveDifference> sectionDifferences =
        ElfSectionComparer.compare(displayPath, left, right);
    return prover.isPresent()
        ? Stream.concat(
                MachineCodeDiffFormatter.compareFunctions(prover.get(), displayPath, left, right)
                    .stream(),
                sectionDifferences.stream())
            .toList()
        : sectionDifferences;
  }

  /// Reports the differences between two versions of a nested archive, such as a zip file inside a
  /// wheel.
  ///
  /// @return true if any difference was reported
  private boolean reportNestedArchiveDifferences(
      String displayPath,
      String pathInArchive,
      byte[] left,
      byte[] right,
      int archiveNestingDepth) {
    Optional<String> suffix =
        ArchiveFileNameMatcher.isZip(pathInArchive)
            ? Optional.of(".zip")
            : ArchiveFileNameMatcher.findTarSuffix(pathInArchive);
    if ((suffix.isEmpty() && !ArchiveFileNameMatcher.endsWithIgnoreCase(pathInArchive, ".gz"))
        || !collector.tryReserveNestedArchive()) {
      return false;
    }
    if (suffix.isEmpty()) {
      return reportGzipDifferences(displayPath, pathInArchive, left, right, archiveNestingDepth);
    }
    int initialDifferenceCount = collector.size();
    try (DiffableArchive leftArchive = openNestedArchive(left, suffix.get());
        DiffableArchive rightArchive = openNestedArchive(right, suffix.get())) {
      ArchiveSimilarityLevel _ =
          new ArchiveContentsComparer(
                  leftArchive, rightArchive, displayPath, archiveNestingDepth + 1, this)
              .compare(pathInArchive.endsWith(".whl"));
    } catch (AsamanException _) {
      return collector.size() > initialDifferenceCount;
    }
    return collector.size() > initialDifferenceCount || collector.isFull();
  }

  private DiffableArchive openNestedArchive(byte[] content, String suffix) {
    try {
      Path file = Files.createTempFile("asaman-", suffix);
      try {
        DiffableArchive archive =
            DiffableArchive.open(Files.write(file, content), collector.nestedLimits());
        archive.members.forEach((_, member) -> collector.addUnpackedBytes(member.digest().size()));
        return archive;
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Reports the differences in the headers and decompressed contents of two gzip files.
  ///
  /// @return true if any difference was reported
  private boolean reportGzipDifferences(
      String displayPath,
      String pathInArchive,
      byte[] left,
      byte[] right,
      int archiveNestingDepth) {
    try (StrictGzipInputStream leftInput =
            new StrictGzipInputStream(new ByteArrayInputStream(left));
        StrictGzipInputStream rightInput =
            new StrictGzipInputStream(new ByteArrayInputStream(right))) {
      byte[] leftContent = leftInput.readNBytes(DiffableArchive.MAX_MEMBER_BYTES);
      byte[] rightContent = rightInput.readNBytes(DiffableArchive.MAX_MEMBER_BYTES);
      if (leftInput.read() >= 0 || rightInput.read() >= 0) {
        return false;
      }
      collector.addUnpackedBytes(leftContent.length + (long) rightContent.length);
      String leftHeader = String.join(", ", leftInput.headerFields());
      String rightHeader = String.join(", ", rightInput.headerFields());
      if (!leftHeader.equals(rightHeader)) {
        collector.add(
            displayPath, ArchiveDifference.Kind.ARCHIVE, "gzip header", leftHeader, rightHeader);
      }
      if (Arrays.equals(leftContent, rightContent)) {
        return !leftHeader.equals(rightHeader);
      }
      String innerFileName =
          pathInArchive.substring(
              pathInArchive.lastIndexOf('/') + 1, pathInArchive.length() - ".gz".length());
      reportDifferences(
          displayPath + "!/" + DisplayTextSanitizer.escape(innerFileName),
          innerFileName,
          leftContent,
          rightContent,
          archiveNestingDepth + 1);
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
