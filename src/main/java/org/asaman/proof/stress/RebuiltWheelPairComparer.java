package org.asaman.proof.stress;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.asaman.engine.build.rebuild.VariedConditionsWheelRebuilder.RebuildResult;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.proof.compare.ArchiveComparer;
import org.asaman.proof.model.ArchiveDifference;
import org.asaman.proof.stress.WheelReproducibilityResult.Rebuild;

/// Holds the wheels of rebuilds against each other: as they would be handed out, or as the backend
/// wrote them.
record RebuiltWheelPairComparer(DiskCacheStore store, boolean raw) {

  private Digest digest(RebuildResult.Wheel wheel) {
    return raw ? wheel.rawDigest() : wheel.digest();
  }

  /// What a report says of a rebuild.
  Rebuild told(String variation, RebuildResult rebuilt) {
    return new Rebuild(
        variation, rebuilt instanceof RebuildResult.Wheel wheel ? digest(wheel).hash() : "");
  }

  boolean same(RebuildResult left, RebuildResult right) {
    return left instanceof RebuildResult.Wheel a
        && right instanceof RebuildResult.Wheel b
        && a.fileName().equals(b.fileName())
        && digest(a).equals(digest(b));
  }

  /// Where two rebuilds differ, by the key of the place.
  Map<String, ArchiveDifference> differences(RebuildResult left, RebuildResult right) {
    if (same(left, right)
        || (left instanceof RebuildResult.Failure && right instanceof RebuildResult.Failure)) {
      return Map.of();
    }
    if (left instanceof RebuildResult.Wheel a && right instanceof RebuildResult.Wheel b) {
      Map<String, ArchiveDifference> byKey = new LinkedHashMap<>();
      if (!a.fileName().equals(b.fileName())) {
        ArchiveDifference name = difference("file name", a.fileName(), b.fileName());
        byKey.put(name.key(), name);
      }
      compare(a, b).forEach(difference -> byKey.putIfAbsent(difference.key(), difference));
      return byKey;
    }
    ArchiveDifference failed = difference("no wheel", word(left), word(right));
    return Map.of(failed.key(), failed);
  }

  private static ArchiveDifference difference(String place, String left, String right) {
    return new ArchiveDifference("", ArchiveDifference.Kind.ARCHIVE, place, left, right, List.of());
  }

  private static String word(RebuildResult rebuilt) {
    return switch (rebuilt) {
      case RebuildResult.Wheel wheel -> wheel.fileName();
      case RebuildResult.Failure nothing -> nothing.reason();
    };
  }

  private List<ArchiveDifference> compare(RebuildResult.Wheel left, RebuildResult.Wheel right) {
    Path folder = store.createTempFolder("compare");
    try {
      return new ArchiveComparer()
          .compare(named(folder.resolve("left"), left), named(folder.resolve("right"), right))
          .differences();
    } catch (IOException e) {
      throw AsamanException.badFile(folder, "cannot be written", e);
    } finally {
      store.deleteTempFolder(folder);
    }
  }

  private Path named(Path folder, RebuildResult.Wheel wheel) throws IOException {
    Path file = Files.createDirectory(folder).resolve(wheel.fileName());
    return Files.copy(store.verifiedPath(digest(wheel)), file);
  }
}
