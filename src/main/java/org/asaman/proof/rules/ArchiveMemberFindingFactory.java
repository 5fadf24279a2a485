package org.asaman.proof.rules;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.asaman.proof.model.ArchiveDifference;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.same.WheelInstallPathCollision;
import org.asaman.proof.tree.ArchiveMemberPaths;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.FileContentFingerprint;
import org.asaman.proof.tree.WheelFileTree;

/// Differences that are in an archive's entries, and in no file's content. Honest tools cause most
/// of them, so they are notes.
public final class ArchiveMemberFindingFactory {
  private ArchiveMemberFindingFactory() {}

  /// `isPublishedExecutable` says whether the published file is.
  public static VerificationFinding createExecutableBitFinding(
      String path, boolean isPublishedExecutable) {
    List<String> diffLines =
        isPublishedExecutable
            ? List.of("-executable", "+not executable")
            : List.of("-not executable", "+executable");
    return new VerificationFinding(
            FindingType.EXECUTABLE_BIT,
            path,
            true,
            true,
            List.of(
                new ArchiveDifference(
                    path, ArchiveDifference.Kind.MEMBER, "mode", "", "", diffLines)))
        .asNote();
  }

  /// A folder that adds a top-level package is no note, at whatever depth it is empty: Python
  /// imports that package.
  ///
  /// @param isExpectedDirectory whether the source gives a top-level folder too
  public static VerificationFinding createEmptyDirectoryFinding(
      String directory, boolean isAdded, Predicate<String> isExpectedDirectory) {
    VerificationFinding finding =
        new VerificationFinding(FindingType.EMPTY_FOLDER, directory, isAdded, !isAdded, List.of());
    String topLevelDirectory =
        ArchiveMemberPaths.topLevelDirectory(
            directory.replaceFirst(
                "^[^/]+\\.data/(purelib|platlib|scripts|data/bin|data/.*?(site|dist)-packages)/",
                ""));
    return isAdded
            && topLevelDirectory.matches("[^.]+/")
            && !isExpectedDirectory.test(topLevelDirectory)
        ? finding
        : finding.asNote();
  }

  /// A finding for each [WheelInstallPathCollision], the worst first. With equal bytes it is a
  /// note. It names the later member, so a decision holds for one order.
  public static List<VerificationFinding> findInstallPathCollisions(WheelFileTree wheel) {
    return WheelInstallPathCollision.findAll(wheel).stream()
        .map(collision -> createCollisionFinding(wheel, collision))
        .sorted(VerificationFinding.WORST_FIRST)
        .toList();
  }

  private static VerificationFinding createCollisionFinding(
      WheelFileTree wheel, WheelInstallPathCollision collision) {
    FileContentFingerprint earlierFingerprint = wheel.fingerprint(collision.earlierMember());
    VerificationFinding finding =
        VerificationFinding.of(FindingType.SHARED_DESTINATION, collision.laterMember())
            .withHeadlineDetail(
                new FindingHeadlineDetail.SourceFile(
                    FindingCollector.sanitizeDetail(collision.earlierMember())));
    boolean hasSameContent = earlierFingerprint.equals(wheel.fingerprint(collision.laterMember()));
    return FindingCollector.attachFingerprint(
        hasSameContent ? finding.asNote() : finding,
        wheel,
        collision.laterMember(),
        Optional.of(earlierFingerprint));
  }

  /// Whether a script or program can be started, and its source cannot.
  public static boolean becameExecutable(PublishedAndExpectedFileTrees trees, String path) {
    return trees.published.hasFile(path)
        && trees.expected.hasFile(path)
        && trees.published.isExecutable(path)
        && !trees.expected.isExecutable(path)
        && trees.isInstalled(path)
        && !path.startsWith(".data/scripts/")
        && FileContentClassifier.isProgram(trees.published.readFirstBytes(path, 4));
  }
}
