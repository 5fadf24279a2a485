package org.asaman.apps.serve;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelVerificationResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VerificationWorkerPoolTest {
  private static final ServerJobExecutor REFUSING =
      new ServerJobExecutor() {
        @Override
        public Version python() {
          return Version.parse("3.11");
        }

        @Override
        public List<DistributionFile> choose(DependencyToVerify listed) {
          return List.of();
        }

        @Override
        public WheelVerificationResult verify(WheelVerificationRow wheel) {
          throw new IllegalArgumentException(wheel.filename() + " is no name of a wheel");
        }

        @Override
        public Path build(WheelVerificationRow source, Path folder) {
          throw new IllegalStateException();
        }
      };

  /// An index may list anything, and its users may ask for it.
  @Test
  void aFileWhoseNameIsNoWheelsIsUnknownInTheEnd(@TempDir Path folder) throws Exception {
    String sha256 = "%064x".formatted(1);
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"));
        WheelVerificationDatabase wheels =
            WheelVerificationDatabase.open(folder.resolve("asaman.db").toString())) {
      wheels.ask(sha256, "tool", "1.0", "tool-1.0-none.whl", 0);
      for (int i = 0; i < 5; i++) {
        wheels.later(wheels.take("earlier").orElseThrow(), "earlier", Duration.ZERO, "failed");
      }
      try (VerificationWorkerPool _ =
          new VerificationWorkerPool(wheels, REFUSING, store, new ServerEventLogger(_ -> {}), 1)) {
        for (int i = 0; i < 600 && wheels.isWaiting(sha256); i++) {
          Thread.sleep(50);
        }
        assertThat(wheels.of("tool").getFirst().result()).contains(WheelMatchLevel.UNKNOWN);
      }
    }
  }
}
