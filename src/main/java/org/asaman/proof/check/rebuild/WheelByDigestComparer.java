package org.asaman.proof.check.rebuild;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.engine.source.sdist.PyprojectBuildSystem;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.project.StaticallyAnalyzedProject;

/// Compares two wheels of the store as a rebuild is compared, for those who search no recipe.
public final class WheelByDigestComparer {
  private WheelByDigestComparer() {}

  /// All that they install differently: findings, notes and machine code.
  public static List<VerificationFinding> compare(
      WheelName name,
      Digest published,
      PublishedWheelRebuilder.RebuiltWheel built,
      Supplier<StaticallyAnalyzedProject> source,
      DiskCacheStore store) {
    try (ScratchFolder folder = store.createScratchFolder("compare")) {
      InspectedPublishedWheel wheel =
          InspectedPublishedWheel.of(published, name, folder.resolve("published"), store);
      return new PublishedToRebuiltWheelComparer(
              store, wheel, new SdistPathsByHash(Map.of()), source)
          .judge(built).members().stream()
              .filter(one -> one.isNote() || one.concern().result() != WheelMatchLevel.REPACKED)
              .toList();
    }
  }

  /// The versions of the backend that a wheel says it was written by.
  public static List<String> hintedTools(Path wheel, PyprojectBuildSystem system) {
    return WheelArchiveProperties.of(wheel)
        .generator()
        .map(one -> one.pins(system))
        .orElse(List.of());
  }
}
