package org.asaman.check.commit;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.check.compare.equivalence.WheelEquivalenceCheck;
import org.asaman.check.compare.filetree.FileTreeWithRenamedPaths;
import org.asaman.check.compare.filetree.SdistFileTree;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.rules.FindingCollector;
import org.asaman.check.rules.PublishedAndExpectedFileTrees;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.wheel.InstalledLayout;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;

/// Checks that an sdist's `PKG-INFO` lists the same requirements as a wheel built from the Git
/// commit.
///
/// uv trusts the requirements in `PKG-INFO` (metadata version 2.2 or later), so a tampered file
/// could make it install extra packages.
public final class PkgInfoRequirementsCheck {
  private static final String PKG_INFO = "PKG-INFO";
  private static final String METADATA = InstalledLayout.DIST_INFO + "METADATA";

  private PkgInfoRequirementsCheck() {}

  /// Compares the sdist's `PKG-INFO` with the `METADATA` of the wheel built from the Git commit,
  /// and returns the difference, if any.
  public static Optional<VerificationFinding> compare(
      WheelName wheelName,
      SdistFileTree sdist,
      WheelFileTree commitWheel,
      Supplier<StaticallyAnalyzedProject> commitProject) {
    FileTreeWithRenamedPaths installedFiles = commitWheel.toInstalledLayout(wheelName.release());
    byte[] pkgInfo = sdist.readBytes(PKG_INFO).orElse(new byte[0]);
    PackageMetadataHeaders headers = PackageMetadataHeaders.parse(pkgInfo);
    if (!sdist.hasFile(PKG_INFO)
        || String.join(",", headers.values("Metadata-Version")).matches("1\\.\\d|2\\.[01]")
        || installedFiles
            .readBytes(METADATA)
            .filter(
                wheelMetadata -> WheelEquivalenceCheck.isEquivalentMetadata(pkgInfo, wheelMetadata))
            .isPresent()) {
      return Optional.empty();
    }
    PublishedAndExpectedFileTrees fileTrees =
        PublishedAndExpectedFileTrees.forWheelAndRebuild(
            wheelName,
            new FileTreeWithRenamedPaths(sdist, new TreeMap<>(Map.of(METADATA, PKG_INFO))),
            installedFiles,
            commitProject);
    FindingCollector findings = new FindingCollector();
    boolean differs = findings.addMetadataMismatch(fileTrees, METADATA, PKG_INFO);
    if (!differs) {
      findings.addChangedFile(FindingType.REQUIREMENTS, fileTrees, METADATA, PKG_INFO);
    }
    VerificationFinding finding =
        fileTrees.attachFingerprint(
            findings.sortedFindings().getFirst().withType(FindingType.NOT_BUILT_FROM_COMMIT),
            sdist,
            METADATA);
    // The finding is only informational if just the formatting differs, or if `Requires-Dist` is
    // declared dynamic.
    return Optional.of(
        differs && headers.values("Dynamic").stream().noneMatch("Requires-Dist"::equalsIgnoreCase)
            ? finding
            : finding.asMinor());
  }
}
