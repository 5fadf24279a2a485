package org.asaman.rebuild.reproducibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.build.steps.rebuild.VariedConditionsWheelRebuilder.RebuildResult;
import org.asaman.check.compare.diff.ArchiveComparer;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.gate.facts.ArchiveDifference;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.rebuild.reproducibility.WheelReproducibilityResult.RebuildSummary;

/// Compares the wheels from two builds of the same package.
///
/// @param comparesRawWheels true to compare the wheels as the build backend wrote them, before
///   asaman normalizes them
record RebuiltWheelPairComparer(DiskCacheStore store, boolean comparesRawWheels) {

  private Digest selectDigest(RebuildResult.Wheel wheel) {
    return comparesRawWheels ? wheel.rawDigest() : wheel.digest();
  }

  /// Creates the report entry for a rebuild: the varied conditions and the resulting wheel's
  /// SHA-256.
  RebuildSummary summarizeRebuild(String variationDescription, RebuildResult result) {
    return new RebuildSummary(
        variationDescription,
        result instanceof RebuildResult.Wheel wheel ? selectDigest(wheel).hash() : "");
  }

  boolean areIdentical(RebuildResult left, RebuildResult right) {
    return left instanceof RebuildResult.Wheel leftWheel
        && right instanceof RebuildResult.Wheel rightWheel
        && leftWheel.fileName().equals(rightWheel.fileName())
        && selectDigest(leftWheel).equals(selectDigest(rightWheel));
  }

  /// Returns the differences between two rebuilt wheels, keyed by their location in the wheel. The
  /// map is empty if the wheels are identical or both builds failed.
  Map<String, ArchiveDifference> findDifferences(RebuildResult left, RebuildResult right) {
    if (areIdentical(left, right)
        || (left instanceof RebuildResult.Failure && right instanceof RebuildResult.Failure)) {
      return Map.of();
    }
    if (left instanceof RebuildResult.Wheel leftWheel
        && right instanceof RebuildResult.Wheel rightWheel) {
      Map<String, ArchiveDifference> differencesByKey = new LinkedHashMap<>();
      if (!leftWheel.fileName().equals(rightWheel.fileName())) {
        ArchiveDifference fileNameDifference =
            createArchiveDifference("file name", leftWheel.fileName(), rightWheel.fileName());
        differencesByKey.put(fileNameDifference.locationKey(), fileNameDifference);
      }
      compareArchives(leftWheel, rightWheel)
          .forEach(
              difference -> differencesByKey.putIfAbsent(difference.locationKey(), difference));
      return Collections.unmodifiableMap(differencesByKey);
    }
    ArchiveDifference failureDifference =
        createArchiveDifference("no wheel", describeResult(left), describeResult(right));
    return Map.of(failureDifference.locationKey(), failureDifference);
  }

  private static ArchiveDifference createArchiveDifference(
      String location, String left, String right) {
    return new ArchiveDifference(
        "", ArchiveDifference.Kind.ARCHIVE, location, left, right, List.of());
  }

  private static String describeResult(RebuildResult result) {
    return switch (result) {
      case RebuildResult.Wheel wheel -> wheel.fileName();
      case RebuildResult.Failure failure -> failure.reason();
    };
  }

  private List<ArchiveDifference> compareArchives(
      RebuildResult.Wheel left, RebuildResult.Wheel right) {
    Path tempDirectory = store.createTempFolder("compare");
    try {
      return new ArchiveComparer()
          .compare(
              copyToNewDirectory(tempDirectory.resolve("left"), left),
              copyToNewDirectory(tempDirectory.resolve("right"), right))
          .differences();
    } catch (IOException e) {
      throw AsamanException.badFile(
          tempDirectory, "failed to write the wheels to compare", e, BuildHints.CHECK_CACHE);
    } finally {
      store.deleteTempFolder(tempDirectory);
    }
  }

  private Path copyToNewDirectory(Path directory, RebuildResult.Wheel wheel) throws IOException {
    Path file = Files.createDirectory(directory).resolve(wheel.fileName());
    return Files.copy(store.verifiedPath(selectDigest(wheel)), file);
  }
}
