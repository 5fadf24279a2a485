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

  /// `executable` says whether the published file is.
  public static VerificationFinding executableBit(String path, boolean executable) {
    List<String> lines =
        executable
            ? List.of("-executable", "+not executable")
            : List.of("-not executable", "+executable");
    return new VerificationFinding(
            FindingType.EXECUTABLE_BIT,
            path,
            true,
            true,
            List.of(
                new ArchiveDifference(path, ArchiveDifference.Kind.MEMBER, "mode", "", "", lines)))
        .asNote();
  }

  /// A folder that adds a top-level package is no note, at whatever depth it is empty: Python
  /// imports that package.
  ///
  /// @param isExpected whether the source gives a top-level folder too
  public static VerificationFinding emptyFolder(
      String folder, boolean added, Predicate<String> isExpected) {
    VerificationFinding finding =
        new VerificationFinding(FindingType.EMPTY_FOLDER, folder, added, !added, List.of());
    String top =
        ArchiveMemberPaths.top(
            folder.replaceFirst(
                "^[^/]+\\.data/(purelib|platlib|scripts|data/bin|data/.*?(site|dist)-packages)/",
                ""));
    return added && top.matches("[^.]+/") && !isExpected.test(top) ? finding : finding.asNote();
  }

  /// A finding for each [WheelInstallPathCollision], the worst first. With equal bytes it is a
  /// note. It names the later member, so a decision holds for one order.
  public static List<VerificationFinding> sharedDestinations(WheelFileTree wheel) {
    return WheelInstallPathCollision.in(wheel).stream()
        .map(clash -> sharedDestination(wheel, clash))
        .sorted(VerificationFinding.WORST_FIRST)
        .toList();
  }

  private static VerificationFinding sharedDestination(
      WheelFileTree wheel, WheelInstallPathCollision clash) {
    FileContentFingerprint earlier = wheel.fingerprint(clash.earlier());
    VerificationFinding finding =
        VerificationFinding.of(FindingType.SHARED_DESTINATION, clash.later())
            .naming(new FindingHeadlineDetail.SourceFile(FindingCollector.shown(clash.earlier())));
    boolean equal = earlier.equals(wheel.fingerprint(clash.later()));
    return FindingCollector.identify(
        equal ? finding.asNote() : finding, wheel, clash.later(), Optional.of(earlier));
  }

  /// Whether a script or program can be started, and its source cannot.
  public static boolean becameExecutable(PublishedAndExpectedFileTrees sides, String path) {
    return sides.found.has(path)
        && sides.expected.has(path)
        && sides.found.isExecutable(path)
        && !sides.expected.isExecutable(path)
        && sides.isInstalled(path)
        && !path.startsWith(".data/scripts/")
        && FileContentClassifier.isProgram(sides.found.head(path, 4));
  }
}
