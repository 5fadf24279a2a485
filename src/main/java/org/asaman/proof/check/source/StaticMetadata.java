package org.asaman.proof.check.source;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;
import org.asaman.proof.project.Project;
import org.asaman.proof.rules.Ledger;
import org.asaman.proof.rules.Sides;
import org.asaman.proof.same.WheelComparison;
import org.asaman.proof.tree.MappedTree;
import org.asaman.proof.tree.SdistTree;
import org.asaman.proof.tree.WheelTree;

/// From metadata version 2.2 on, uv takes an sdist's requirements from `PKG-INFO`, and not from the
/// wheel that it builds.
final class StaticMetadata {
  private static final String PKG_INFO = "PKG-INFO";
  private static final String METADATA = WheelTree.INFO + "METADATA";

  private StaticMetadata() {}

  /// How `PKG-INFO` differs from the commit's wheel. That is a note if only the form differs, or if
  /// it calls its requirements dynamic.
  static Optional<Finding> compare(
      WheelName name, SdistTree sdist, WheelTree built, Supplier<Project> commit) {
    MappedTree wheel = built.installed(name.release());
    byte[] stated = sdist.content(PKG_INFO).orElse(new byte[0]);
    PackageMetadataHeaders headers = PackageMetadataHeaders.parse(stated);
    if (!sdist.has(PKG_INFO)
        || String.join(",", headers.values("Metadata-Version")).matches("1\\.\\d|2\\.[01]")
        || wheel
            .content(METADATA)
            .filter(own -> WheelComparison.isSameMetadata(stated, own))
            .isPresent()) {
      return Optional.empty();
    }
    Sides sides =
        Sides.ofRebuild(
            name, new MappedTree(sdist, new TreeMap<>(Map.of(METADATA, PKG_INFO))), wheel, commit);
    Ledger ledger = new Ledger();
    boolean differs = ledger.metadata(sides, METADATA, PKG_INFO);
    if (!differs) {
      ledger.changed(Rule.REQUIREMENTS, sides, METADATA, PKG_INFO);
    }
    Finding found =
        sides.identify(ledger.all().getFirst().as(Rule.NOT_BUILT_FROM_COMMIT), sdist, METADATA);
    return Optional.of(
        differs && headers.values("Dynamic").stream().noneMatch("Requires-Dist"::equalsIgnoreCase)
            ? found
            : found.asNote());
  }
}
