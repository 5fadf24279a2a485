package org.asaman.host.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.host.cache.DiskCacheStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OfflinePinCheckTest {
  private static final String FILE_NAME = "tool-1.0.tar.gz";
  private static final Hash PUBLISHED_HASH = Hash.sha256(Digest.ofUtf8("published").hash());

  @TempDir Path tempDir;

  /// Checks a pin with this content against an application's lock that has `tool` with these files.
  private boolean isConfirmed(String content, LockedFile... files) {
    RequirementLine line =
        new RequirementLine(
            new LineLocation("uv.lock", 5),
            new RequirementTarget.Named(Requirement.parse("tool==1.0")),
            List.of(PUBLISHED_HASH),
            Map.of(),
            List.of(files),
            Optional.empty());
    try (DiskCacheStore store = DiskCacheStore.open(tempDir)) {
      return new OfflinePinCheck(store, () -> List.of(line), List::of)
          .isConfirmed(
              new LockedDistributionVerifier.Pin(
                  PinnedBuildInputsFile.strict(
                      Path.of("uv.lock.build.toml"), PinnedBuildInputsFile.Kind.REQUIREMENTS_LOCK),
                  Release.parse("tool==1.0"),
                  FILE_NAME,
                  store.putText(content),
                  Optional.empty()));
    }
  }

  @Test
  void confirmsOnlyHashOfApplicationLock() {
    assertThat(isConfirmed("published")).isTrue();
    assertThat(isConfirmed("published", new LockedFile(FILE_NAME, PUBLISHED_HASH))).isTrue();
    assertThat(isConfirmed("forged")).isFalse();
    assertThat(
            isConfirmed("published", new LockedFile("tool-1.0-py3-none-any.whl", PUBLISHED_HASH)))
        .isFalse();
  }

  @Test
  void rejectsFileThatApplicationLockHasWithAnotherHash() {
    assertThatThrownBy(() -> isConfirmed("forged", new LockedFile(FILE_NAME, PUBLISHED_HASH)))
        .hasMessageContaining("uv.lock:5 has another hash for this file");
  }
}
