package org.asaman.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.DistributionFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VerificationWorkerPoolTest {
  private static final BuildAndVerifyJobExecutor FAILING_EXECUTOR =
      new BuildAndVerifyJobExecutor() {
        @Override
        public Version pythonVersion() {
          return Version.parse("3.11");
        }

        @Override
        public List<DistributionFile> selectInstallableFiles(DependencyToVerify dependency) {
          return List.of();
        }

        @Override
        public WheelVerificationResult verify(StoredWheelVerification wheel) {
          throw new IllegalArgumentException(wheel.filename() + " is no name of a wheel");
        }

        @Override
        public WheelVerificationResult checkQuickly(WheelName wheel, String sha256) {
          throw new IllegalStateException();
        }

        @Override
        public Path build(StoredWheelVerification source, Path outputDir) {
          throw new IllegalStateException();
        }
      };

  /// Checks that the job for a wheel with an invalid file name is not retried forever. Such jobs
  /// arise when an upstream index lists an invalid name.
  @Test
  void stopsRetryingWheelWithInvalidName(@TempDir Path tempDir) throws Exception {
    String sha256 = "%064x".formatted(1);
    try (DiskCacheStore store = DiskCacheStore.open(tempDir.resolve("store"));
        WheelVerificationDatabase database =
            WheelVerificationDatabase.open(tempDir.resolve("asaman.db").toString(), false)) {
      database.enqueue(sha256, "tool", "1.0", "tool-1.0-none.whl", 0);
      for (int i = 0; i < 5; i++) {
        database.retryLater(
            database.claimNext("earlier").orElseThrow(), "earlier", Duration.ZERO, "failed");
      }
      try (VerificationWorkerPool _ =
          new VerificationWorkerPool(
              database, FAILING_EXECUTOR, store, new ServerEventLogger(_ -> {}), 1)) {
        for (int i = 0; i < 600 && database.isRunningOrDue(sha256); i++) {
          Thread.sleep(50);
        }
        assertThat(database.findByProject("tool").getFirst().result())
            .contains(WheelMatchLevel.UNKNOWN);
      }
    }
  }
}
