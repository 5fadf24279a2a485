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
/// @param functions whether the functions of machine code are compared too
public record ArchiveComparer(boolean functions) {
  public ArchiveComparer() {
    this(false);
  }

  /// One that also compares the functions of machine code.
  public static ArchiveComparer ofFunctions() {
    return new ArchiveComparer(true);
  }

  /// How alike the two archives are, and where and in what they differ.
  public ArchiveComparisonResult compare(Path left, Path right) {
    boolean wheels = bothOf(left, right);
    Digest leftDigest = digest(left);
    Digest rightDigest = digest(right);
    BoundedDifferenceCollector budget = new BoundedDifferenceCollector();
    ArchiveSimilarityLevel likeness =
        leftDigest.equals(rightDigest)
            ? ArchiveSimilarityLevel.IDENTICAL
            : compare(left, right, wheels, budget);
    return new ArchiveComparisonResult(
        left.toString(), right.toString(), leftDigest, rightDigest, likeness, budget.differences());
  }

  private ArchiveSimilarityLevel compare(
      Path left, Path right, boolean wheels, BoundedDifferenceCollector budget) {
    try (DiffableArchive leftArchive = open(left);
        DiffableArchive rightArchive = open(right)) {
      ArchiveSimilarityLevel likeness =
          new ArchiveMemberListComparer(
                  leftArchive, rightArchive, "", 0, new FileContentComparer(budget, functions))
              .compare(wheels);
      if (budget.size() == 0) {
        budget.add(encoding(left, right));
      }
      return likeness;
    }
  }

  /// Whether both are wheels; if not, both are sdists.
  private static boolean bothOf(Path left, Path right) {
    String leftName = String.valueOf(left.getFileName());
    String rightName = String.valueOf(right.getFileName());
    boolean wheels = leftName.endsWith(".whl") && rightName.endsWith(".whl");
    AsamanException.throwUsageIf(
        !wheels
            && !(ArchiveFileExtensions.isSdist(leftName)
                && ArchiveFileExtensions.isSdist(rightName)),
        left + " and " + right + " are neither two wheels nor two sdists by their names",
        Hint.of("name two .whl files, or two of .tar.gz, .tgz, .tar.bz2, .tar.xz and .zip"));
    return wheels;
  }

  private static Digest digest(Path file) {
    if (!Files.isRegularFile(file)) {
      String what = Files.exists(file) ? "is not a file" : "not found";
      throw AsamanException.badFile(file, what);
    }
    return ExceptionTranslator.read(file, () -> Digest.ofFile(file));
  }

  private static DiffableArchive open(Path file) {
    try {
      return DiffableArchive.open(file, ArchiveLimits.DEFAULT);
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.BadArchive(String _, String member, String what)) {
        String where = member.isEmpty() ? "" : "member '" + member + "' ";
        throw AsamanException.badFile(file, "cannot be read: " + where + what);
      }
      throw e;
    }
  }

  /// What is left if all that can be read is the same.
  private static ArchiveDifference encoding(Path left, Path right) {
    try {
      String leftSize = Files.size(left) + " bytes";
      String rightSize = Files.size(right) + " bytes";
      long at = Files.mismatch(left, right);
      String what = "all that can be read is the same; the first byte that differs is " + at;
      return DifferenceSnippets.difference(
          "", ArchiveDifference.Kind.ARCHIVE, "encoding", leftSize, rightSize, List.of(what));
    } catch (IOException e) {
      throw AsamanException.unreadable(left, e);
    }
  }
}
