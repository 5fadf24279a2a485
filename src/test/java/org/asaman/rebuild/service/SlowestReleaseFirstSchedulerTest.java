package org.asaman.rebuild.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.check.input.WheelToVerify;
import org.asaman.formats.digest.Digest;
import org.asaman.host.cache.DiskCacheStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SlowestReleaseFirstSchedulerTest {
  @Test
  void startsNativeAndLargePackagesFirst(@TempDir Path tempDir) throws InterruptedException {
    try (DiskCacheStore store = DiskCacheStore.open(tempDir.resolve("store"))) {
      List<ReleaseVerificationPlan> plans =
          List.of(
              createPlan("small-1-py3-none-any.whl", 10, store),
              createPlan("large-1-py3-none-any.whl", 100, store),
              createPlan("native-1-cp311-cp311-linux_x86_64.whl", 1, store));
      List<String> startOrder = new ArrayList<>();
      List<ReleaseVerificationPlan> results =
          SlowestReleaseFirstScheduler.run(
              1,
              plans,
              store,
              plan -> {
                startOrder.add(plan.release().name().value());
                return plan;
              });
      assertThat(startOrder).containsExactly("native", "large", "small");
      assertThat(results).isEqualTo(plans);
    }
  }

  private static ReleaseVerificationPlan createPlan(
      String wheel, int sdistBytes, DiskCacheStore store) {
    Digest sdist = store.put(new byte[sdistBytes]);
    store.indexBySha256(sdist);
    return ReleaseVerificationPlan.forWheel(
        new WheelToVerify.Published(wheel, "0".repeat(64), Optional.of(sdist.hash())));
  }
}
