package org.asaman.check.compare.diff;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SentenceFragments;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.gate.facts.ArchiveDifference;

/// Compares two wheels or two sdists.
///
/// The archives are untrusted, so all reads have size limits. A member that cannot be parsed is
/// compared as raw bytes.
///
/// @param prover if present, also compares ELF files function by function
public record ArchiveComparer(Optional<MachineCodeProver> prover) {
  public ArchiveComparer() {
    this(Optional.empty());
  }

  /// Returns the similarity level of two archives and the list of their differences.
  public ArchiveComparisonResult compare(Path left, Path right) {
    boolean areWheels = areBothWheels(left, right);
    Digest leftDigest = hashFile(left);
    Digest rightDigest = hashFile(right);
    BoundedDifferenceCollector collector = new BoundedDifferenceCollector();
    ArchiveSimilarityLevel similarity =
        leftDigest.equals(rightDigest)
            ? ArchiveSimilarityLevel.IDENTICAL
            : compareMembers(left, right, areWheels, collector);
    return new ArchiveComparisonResult(
        left.toString(),
        right.toString(),
        leftDigest,
        rightDigest,
        similarity,
        collector.differences());
  }

  private ArchiveSimilarityLevel compareMembers(
      Path left, Path right, boolean areWheels, BoundedDifferenceCollector collector) {
    try (DiffableArchive leftArchive = open(left);
        DiffableArchive rightArchive = open(right)) {
      ArchiveSimilarityLevel similarity =
          new ArchiveContentsComparer(
                  leftArchive, rightArchive, "", 0, new FileContentComparer(collector, prover))
              .compare(areWheels);
      if (collector.size() == 0) {
        collector.add(describeFirstDifferingByte(left, right));
      }
      return similarity;
    }
  }

  /// Returns true for two wheels and false for two sdists, judging by the file names. Throws a
  /// usage error for any other pair.
  private static boolean areBothWheels(Path left, Path right) {
    String leftName = String.valueOf(left.getFileName());
    String rightName = String.valueOf(right.getFileName());
    boolean areWheels = leftName.endsWith(".whl") && rightName.endsWith(".whl");
    AsamanException.throwUsageIf(
        !areWheels
            && !(ArchiveFileExtensions.isSdist(leftName)
                && ArchiveFileExtensions.isSdist(rightName)),
        "cannot compare " + left + " with " + right + ": expected two wheels or two sdists",
        Hint.of("pass two .whl files, or two sdists (.tar.gz, .tgz, .tar.bz2, .tar.xz, .zip)"));
    return areWheels;
  }

  static Digest hashFile(Path file) {
    if (!Files.isRegularFile(file)) {
      String message = Files.exists(file) ? "the path is not a file" : "file not found";
      throw AsamanException.badFile(file, message, Hint.of("pass the path of a wheel or an sdist"));
    }
    return ExceptionTranslator.read(file, () -> Digest.ofFile(file));
  }

  static DiffableArchive open(Path file) {
    try {
      return DiffableArchive.open(file, ArchiveLimits.DEFAULT);
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.BadArchive(String _, String member, String message, _)) {
        throw AsamanException.badFile(
            file,
            Message.of("failed to read the archive")
                .withCause(SentenceFragments.aboutMember(member, message))
                .withHints(Hint.of("if the file is damaged, download or build it again")));
      }
      throw e;
    }
  }

  /// Describes the first byte at which two archives differ. This is the fallback when comparing
  /// their files and headers finds no difference.
  private static ArchiveDifference describeFirstDifferingByte(Path left, Path right) {
    try {
      String leftSize = Files.size(left) + " bytes";
      String rightSize = Files.size(right) + " bytes";
      long mismatchOffset = Files.mismatch(left, right);
      String message =
          "the files and headers are the same, but the archives differ at byte " + mismatchOffset;
      return DifferenceSnippets.createDifference(
          "", ArchiveDifference.Kind.ARCHIVE, "encoding", leftSize, rightSize, List.of(message));
    } catch (IOException e) {
      throw AsamanException.unreadable(left, e);
    }
  }
}
