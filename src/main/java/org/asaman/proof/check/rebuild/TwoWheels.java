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
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Result;
import org.asaman.proof.project.Project;

/// Compares two wheels of the store as a rebuild is compared, for those who search no recipe.
public final class TwoWheels {
  private TwoWheels() {}

  /// All that they install differently: findings, notes and machine code.
  public static List<Finding> compare(
      WheelName name,
      Digest published,
      PublishedWheelRebuilder.RebuiltWheel built,
      Supplier<Project> source,
      DiskCacheStore store) {
    try (ScratchFolder folder = store.createScratchFolder("compare")) {
      HostedWheel wheel = HostedWheel.of(published, name, folder.resolve("published"), store);
      return new Judge(store, wheel, new SdistContent(Map.of()), source)
          .judge(built).members().stream()
              .filter(one -> one.isNote() || one.concern().result() != Result.REPACKED)
              .toList();
    }
  }

  /// The versions of the backend that a wheel says it was written by.
  public static List<String> hintedTools(Path wheel, PyprojectBuildSystem system) {
    return WheelFacts.of(wheel).generator().map(one -> one.pins(system)).orElse(List.of());
  }
}
