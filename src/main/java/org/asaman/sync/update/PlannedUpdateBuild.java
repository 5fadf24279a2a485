package org.asaman.sync.update;

import java.util.HashMap;
/// Gives the update check access to the build of a planned wheel.
import java.util.Map;
import java.util.function.Supplier;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.source.fetch.PatchedSource;
import org.asaman.proof.check.update.UpdateBuild;
import org.asaman.sync.build.SdistPrefetcher;
import org.asaman.sync.plan.PlannedWheel;

final class PlannedUpdateBuild implements UpdateBuild {
  private final ProjectUpdateCheck check;
  private final PlannedWheel planned;
  private final PackageIndexClient index;
  private final Supplier<Map<String, String>> patchedFiles = new Lazy<>(this::findPatchedFiles);

  PlannedUpdateBuild(ProjectUpdateCheck check, PlannedWheel planned, PackageIndexClient index) {
    this.check = check;
    this.planned = planned;
    this.index = index;
  }

  @Override
  public Map<String, String> patchedFiles() {
    return patchedFiles.get();
  }

  private Map<String, String> findPatchedFiles() {
    if (planned.entry().isEmpty() || !planned.config().changesSource()) {
      return Map.of();
    }
    SdistPrefetcher sources = new SdistPrefetcher(check.engine().store(), index);
    PatchedSource patched = sources.fetcher(planned).readPatched(sources.fetch(planned));
    Map<String, String> hashes = new HashMap<>();
    for (String path : patched.tree().changesFrom(patched.sdist().tree())) {
      patched.tree().findFile(path).ifPresent(content -> hashes.put(path, content.hash()));
    }
    return hashes;
  }
}
