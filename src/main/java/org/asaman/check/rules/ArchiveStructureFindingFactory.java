package org.asaman.check.rules;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.asaman.check.compare.equivalence.WheelInstallPathCollision;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.digest.FileContentFingerprint;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;

/// Creates findings about the structure of a wheel or sdist: executable bits, empty directories and
/// colliding paths.
public final class ArchiveStructureFindingFactory {
  private ArchiveStructureFindingFactory() {}

  /// Creates an informational finding for a file whose executable bit differs from the expected
  /// one.
  public static VerificationFinding createExecutableBitFinding(
      String path, boolean isPublishedExecutable) {
    // The finding is informational, because ordinary build tools change executable bits.
    List<String> diffLines =
        isPublishedExecutable
            ? List.of("-executable", "+not executable")
            : List.of("-not executable", "+executable");
    ArchiveDifference difference =
        new ArchiveDifference(path, ArchiveDifference.Kind.MEMBER, "mode", "", "", diffLines);
    return new VerificationFinding(
            FindingType.EXECUTABLE_BIT, path, true, true, List.of(difference))
        .asMinor();
  }

  /// Creates a finding for an empty directory that a published archive adds or omits.
  ///
  /// @param isExpectedTopLevelDirectory tests whether a directory such as `pkg/` belongs in the
  ///   archive
  public static VerificationFinding createEmptyDirectoryFinding(
      String directory, boolean isAdded, Predicate<String> isExpectedTopLevelDirectory) {
    VerificationFinding finding =
        new VerificationFinding(FindingType.EMPTY_FOLDER, directory, isAdded, !isAdded, List.of());
    // Ordinary build tools add and drop empty directories. So the finding is informational, unless
    // Python could import the directory as a new top-level package.
    String topLevelDirectory =
        ArchiveMemberPaths.topLevelDirectory(WheelPath.of(directory).onImportPath().orElse(""));
    return isAdded
            && topLevelDirectory.matches("[^.]+/")
            && !isExpectedTopLevelDirectory.test(topLevelDirectory)
        ? finding
        : finding.asMinor();
  }

  /// Returns a finding for each pair of files in the wheel that would be installed to the same
  /// path, most severe first. The finding is informational if both files have the same bytes.
  public static List<VerificationFinding> findInstallPathCollisions(WheelFileTree wheel) {
    return WheelInstallPathCollision.findAll(wheel).stream()
        .map(collision -> createCollisionFinding(wheel, collision))
        .sorted(VerificationFinding.WORST_FIRST)
        .toList();
  }

  private static VerificationFinding createCollisionFinding(
      WheelFileTree wheel, WheelInstallPathCollision collision) {
    FileContentFingerprint earlierFingerprint = wheel.fingerprint(collision.earlierMember());
    // Report the later member, which overwrites the earlier one. Swapping the two then gives a
    // different finding, which the user has not accepted.
    VerificationFinding finding =
        VerificationFinding.of(FindingType.SHARED_DESTINATION, collision.laterMember())
            .withMessageDetail(FindingCollector.relatedFile(collision.earlierMember()));
    boolean hasSameContent = earlierFingerprint.equals(wheel.fingerprint(collision.laterMember()));
    return FindingCollector.attachFingerprint(
        hasSameContent ? finding.asMinor() : finding,
        wheel,
        collision.laterMember(),
        Optional.of(earlierFingerprint));
  }

  /// Returns true if the published archive unexpectedly sets the executable bit on a script or
  /// binary that gets installed.
  public static boolean becameExecutable(PublishedAndExpectedFileTrees trees, String path) {
    return trees.published.hasFile(path)
        && trees.expected.hasFile(path)
        && trees.published.isExecutable(path)
        && !trees.expected.isExecutable(path)
        && trees.isInstalled(path)
        && !path.startsWith(InstalledLayout.SCRIPTS)
        && FileContentClassifier.isProgram(trees.published.readFirstBytes(path, 4));
  }
}
