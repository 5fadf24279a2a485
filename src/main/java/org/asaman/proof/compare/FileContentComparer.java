package org.asaman.proof.compare;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.formats.archive.StrictGzipInputStream;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.proof.model.ArchiveDifference;

/// Explains in what two contents differ: by what they are, else as text, else as bytes.
record FileContentComparer(BoundedDifferenceCollector budget, boolean functions) {
  private static final int MOST_DEPTH = 4;

  /// One way to explain; it gives nothing where it finds nothing, and fails where a content is not
  /// what it seemed to be.
  private interface Way {
    List<ArchiveDifference> explain() throws IOException;
  }

  /// Explains two contents that differ.
  ///
  /// @param told the path by which the member is told
  /// @param path the path in the innermost archive
  void explain(String told, String path, byte[] left, byte[] right, int depth) {
    if ((depth < MOST_DEPTH && nested(told, path, left, right, depth))
        || tried(() -> known(told, path, left, right))
        || tried(() -> TextLineComparer.compare(told, left, right))) {
      return;
    }
    int at = Math.max(0, Arrays.mismatch(left, right));
    String leftBytes = DifferenceSnippets.hex(left, at);
    String rightBytes = DifferenceSnippets.hex(right, at);
    budget.add(
        DifferenceSnippets.difference(
            told, ArchiveDifference.Kind.BINARY, "byte " + at, leftBytes, rightBytes));
  }

  private boolean tried(Way way) {
    try {
      List<ArchiveDifference> found = way.explain();
      found.forEach(budget::add);
      return !found.isEmpty();
    } catch (IOException _) {
      return false;
    }
  }

  private List<ArchiveDifference> known(String told, String path, byte[] left, byte[] right)
      throws IOException {
    if (path.matches("(.*/)?PKG-INFO|" + FileNameClassifier.DIST_INFO + "METADATA")) {
      return MetadataHeaderComparer.compare(told, ArchiveDifference.Kind.METADATA, left, right);
    }
    if (path.matches(FileNameClassifier.DIST_INFO + "WHEEL")) {
      return MetadataHeaderComparer.compare(told, ArchiveDifference.Kind.WHEEL, left, right);
    }
    if (FileNameClassifier.endsWith(path, ".json")) {
      return JsonFieldComparer.compare(told, left, right);
    }
    List<ArchiveDifference> sections = ElfSectionComparer.compare(told, left, right);
    return functions
        ? Stream.concat(
                MachineCodeReportFactory.differences(told, left, right).stream(), sections.stream())
            .toList()
        : sections;
  }

  /// Looks into two nested archives; false if they are none, one of them cannot be read, or nothing
  /// was found.
  private boolean nested(String told, String path, byte[] left, byte[] right, int depth) {
    Optional<String> suffix =
        FileNameClassifier.isZip(path) ? Optional.of(".zip") : FileNameClassifier.tarSuffix(path);
    if ((suffix.isEmpty() && !FileNameClassifier.endsWith(path, ".gz"))
        || !budget.mayOpenArchive()) {
      return false;
    }
    if (suffix.isEmpty()) {
      return unzipped(told, path, left, right, depth);
    }
    int before = budget.size();
    try (DiffableArchive leftArchive = open(left, suffix.get());
        DiffableArchive rightArchive = open(right, suffix.get())) {
      ArchiveSimilarityLevel _ =
          new ArchiveMemberListComparer(leftArchive, rightArchive, told, depth + 1, this)
              .compare(path.endsWith(".whl"));
    } catch (AsamanException _) {
      return budget.size() > before;
    }
    return budget.size() > before || budget.full();
  }

  private DiffableArchive open(byte[] content, String suffix) {
    try {
      Path file = Files.createTempFile("asaman-", suffix);
      try {
        DiffableArchive archive =
            DiffableArchive.open(Files.write(file, content), budget.nestedLimits());
        archive.members.values().forEach(member -> budget.unpacked(member.digest().size()));
        return archive;
      } finally {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Two single files that are packed by gzip.
  private boolean unzipped(String told, String path, byte[] left, byte[] right, int depth) {
    try (StrictGzipInputStream leftInput =
            new StrictGzipInputStream(new ByteArrayInputStream(left));
        StrictGzipInputStream rightInput =
            new StrictGzipInputStream(new ByteArrayInputStream(right))) {
      byte[] leftContent = leftInput.readNBytes(DiffableArchive.MOST_BYTES);
      byte[] rightContent = rightInput.readNBytes(DiffableArchive.MOST_BYTES);
      if (leftInput.read() >= 0 || rightInput.read() >= 0) {
        return false;
      }
      budget.unpacked(leftContent.length + (long) rightContent.length);
      String leftHeader = String.join(", ", leftInput.headerFields());
      String rightHeader = String.join(", ", rightInput.headerFields());
      if (!leftHeader.equals(rightHeader)) {
        budget.add(
            DifferenceSnippets.difference(
                told, ArchiveDifference.Kind.ARCHIVE, "gzip header", leftHeader, rightHeader));
      }
      if (Arrays.equals(leftContent, rightContent)) {
        return !leftHeader.equals(rightHeader);
      }
      String inner = path.substring(path.lastIndexOf('/') + 1, path.length() - ".gz".length());
      explain(
          told + "!/" + DisplayTextSanitizer.escape(inner),
          inner,
          leftContent,
          rightContent,
          depth + 1);
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
