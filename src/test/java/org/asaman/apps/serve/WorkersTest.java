package org.asaman.apps.serve;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.model.Dependency;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.VerificationResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WorkersTest {
  private static final Jobs REFUSING =
      new Jobs() {
        @Override
        public Version python() {
          return Version.parse("3.11");
        }

        @Override
        public List<DistributionFile> choose(Dependency listed) {
          return List.of();
        }

        @Override
        public VerificationResult verify(Wheel wheel) {
          throw new IllegalArgumentException(wheel.filename() + " is no name of a wheel");
        }

        @Override
        public Path build(Wheel source, Path folder) {
          throw new IllegalStateException();
        }
      };

  /// An index may list anything, and its users may ask for it.
  @Test
  void aFileWhoseNameIsNoWheelsIsUnknownInTheEnd(@TempDir Path folder) throws Exception {
    String sha256 = "%064x".formatted(1);
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("store"));
        Wheels wheels = Wheels.open(folder.resolve("asaman.db").toString())) {
      wheels.ask(sha256, "tool", "1.0", "tool-1.0-none.whl", 0);
      for (int i = 0; i < 5; i++) {
        wheels.later(wheels.take("earlier").orElseThrow(), "earlier", Duration.ZERO, "failed");
      }
      try (Workers _ = new Workers(wheels, REFUSING, store, new Log(_ -> {}), 1)) {
        for (int i = 0; i < 600 && wheels.isWaiting(sha256); i++) {
          Thread.sleep(50);
        }
        assertThat(wheels.of("tool").getFirst().result()).contains(Result.UNKNOWN);
      }
    }
  }
}
