package org.asaman.rebuild.search;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.check.buildsystem.StaticallyAnalyzedProject;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;
import org.asaman.host.sdist.PyprojectBuildSystem;

/// Compares two wheels that are already in the cache, without running a build.
public final class CachedWheelComparer {
  private CachedWheelComparer() {}

  /// Returns the differences between the files that two wheels install. Ignores differences that
  /// affect only how the archive is packed.
  public static List<VerificationFinding> compare(
      WheelName name,
      Digest publishedDigest,
      PublishedWheelRebuilder.RebuiltWheel rebuiltWheel,
      Supplier<StaticallyAnalyzedProject> source,
      DiskCacheStore cache) {
    try (ScratchFolder scratchDirectory = cache.createScratchFolder("compare")) {
      PublishedWheelFile wheel =
          PublishedWheelFile.copyFromCache(
              publishedDigest, name, scratchDirectory.resolve("published"), cache);
      return new PublishedToRebuiltWheelComparer(
              cache, wheel, new SdistPathsByHash(Map.of()), source)
          .compare(rebuiltWheel).findings().stream()
              .filter(finding ->
                  finding.isMinor() || finding.category().matchLevel() != WheelMatchLevel.REPACKED)
              .toList();
    }
  }

  /// Returns requirements, such as `hatchling==1.25.0`, that pin the build backend to the version
  /// that built the wheel.
  public static List<String> readBackendRequirements(Path wheel, PyprojectBuildSystem buildSystem) {
    return WheelArchiveProperties.read(wheel).backendRequirements(buildSystem);
  }
}
