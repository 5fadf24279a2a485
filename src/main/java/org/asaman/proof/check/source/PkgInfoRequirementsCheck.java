package org.asaman.proof.check.source;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.project.StaticallyAnalyzedProject;
import org.asaman.proof.rules.FindingCollector;
import org.asaman.proof.rules.PublishedAndExpectedFileTrees;
import org.asaman.proof.same.WheelEquivalenceCheck;
import org.asaman.proof.tree.PathMappedFileTree;
import org.asaman.proof.tree.SdistFileTree;
import org.asaman.proof.tree.WheelFileTree;

/// From metadata version 2.2 on, uv takes an sdist's requirements from `PKG-INFO`, and not from the
/// wheel that it builds.
final class PkgInfoRequirementsCheck {
  private static final String PKG_INFO = "PKG-INFO";
  private static final String METADATA = WheelFileTree.INFO + "METADATA";

  private PkgInfoRequirementsCheck() {}

  /// How `PKG-INFO` differs from the commit's wheel. That is a note if only the form differs, or if
  /// it calls its requirements dynamic.
  static Optional<VerificationFinding> compare(
      WheelName name,
      SdistFileTree sdist,
      WheelFileTree built,
      Supplier<StaticallyAnalyzedProject> commit) {
    PathMappedFileTree wheel = built.installed(name.release());
    byte[] stated = sdist.content(PKG_INFO).orElse(new byte[0]);
    PackageMetadataHeaders headers = PackageMetadataHeaders.parse(stated);
    if (!sdist.has(PKG_INFO)
        || String.join(",", headers.values("Metadata-Version")).matches("1\\.\\d|2\\.[01]")
        || wheel
            .content(METADATA)
            .filter(own -> WheelEquivalenceCheck.isSameMetadata(stated, own))
            .isPresent()) {
      return Optional.empty();
    }
    PublishedAndExpectedFileTrees sides =
        PublishedAndExpectedFileTrees.ofRebuild(
            name,
            new PathMappedFileTree(sdist, new TreeMap<>(Map.of(METADATA, PKG_INFO))),
            wheel,
            commit);
    FindingCollector ledger = new FindingCollector();
    boolean differs = ledger.metadata(sides, METADATA, PKG_INFO);
    if (!differs) {
      ledger.changed(FindingType.REQUIREMENTS, sides, METADATA, PKG_INFO);
    }
    VerificationFinding found =
        sides.identify(
            ledger.all().getFirst().as(FindingType.NOT_BUILT_FROM_COMMIT), sdist, METADATA);
    return Optional.of(
        differs && headers.values("Dynamic").stream().noneMatch("Requires-Dist"::equalsIgnoreCase)
            ? found
            : found.asNote());
  }
}
