package org.asaman.proof.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.asaman.formats.archive.ArchiveLimits;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.proof.model.ArchiveDifference;

/// Holds two wheels or two sdists against each other.
///
/// Archives are untrusted: all that is read of them is bounded, and what cannot be read as what it
/// seems to be is compared as bytes.
///
/// @param comparesFunctions whether the functions of machine code are compared too
public record ArchiveComparer(boolean comparesFunctions) {
  public ArchiveComparer() {
    this(false);
  }

  /// One that also compares the functions of machine code.
  public static ArchiveComparer withFunctionComparison() {
    return new ArchiveComparer(true);
  }

  /// How alike the two archives are, and where and in what they differ.
  public ArchiveComparisonResult compare(Path left, Path right) {
    boolean areWheels = validateAndDetectWheels(left, right);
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
          new ArchiveMemberListComparer(
                  leftArchive,
                  rightArchive,
                  "",
                  0,
                  new FileContentComparer(collector, comparesFunctions))
              .compare(areWheels);
      if (collector.size() == 0) {
        collector.add(describeEncodingDifference(left, right));
      }
      return similarity;
    }
  }

  /// Whether both are wheels; if not, both are sdists.
  private static boolean validateAndDetectWheels(Path left, Path right) {
    String leftName = String.valueOf(left.getFileName());
    String rightName = String.valueOf(right.getFileName());
    boolean areWheels = leftName.endsWith(".whl") && rightName.endsWith(".whl");
    AsamanException.throwUsageIf(
        !areWheels
            && !(ArchiveFileExtensions.isSdist(leftName)
                && ArchiveFileExtensions.isSdist(rightName)),
        left + " and " + right + " are neither two wheels nor two sdists by their names",
        Hint.of("name two .whl files, or two of .tar.gz, .tgz, .tar.bz2, .tar.xz and .zip"));
    return areWheels;
  }

  private static Digest hashFile(Path file) {
    if (!Files.isRegularFile(file)) {
      String message = Files.exists(file) ? "is not a file" : "not found";
      throw AsamanException.badFile(file, message);
    }
    return ExceptionTranslator.read(file, () -> Digest.ofFile(file));
  }

  private static DiffableArchive open(Path file) {
    try {
      return DiffableArchive.open(file, ArchiveLimits.DEFAULT);
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.BadArchive(String _, String member, String message)) {
        String memberPrefix = member.isEmpty() ? "" : "member '" + member + "' ";
        throw AsamanException.badFile(file, "cannot be read: " + memberPrefix + message);
      }
      throw e;
    }
  }

  /// What is left if all that can be read is the same.
  private static ArchiveDifference describeEncodingDifference(Path left, Path right) {
    try {
      String leftSize = Files.size(left) + " bytes";
      String rightSize = Files.size(right) + " bytes";
      long mismatchOffset = Files.mismatch(left, right);
      String message =
          "all that can be read is the same; the first byte that differs is " + mismatchOffset;
      return DifferenceSnippets.createDifference(
          "", ArchiveDifference.Kind.ARCHIVE, "encoding", leftSize, rightSize, List.of(message));
    } catch (IOException e) {
      throw AsamanException.unreadable(left, e);
    }
  }
}
