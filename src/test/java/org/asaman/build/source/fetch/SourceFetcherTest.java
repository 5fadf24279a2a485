package org.asaman.build.source.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.IndexOptionsFixture;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SourceFetcherTest {
  private static final String SDIST_PATH = "/files/foo-1.0.tar.gz";
  private static final Instant REAL_UPLOAD_TIME = Instant.parse("2024-03-01T00:00:00Z");
  private static final Instant FORGED_UPLOAD_TIME = Instant.parse("2031-01-01T00:00:00Z");

  @TempDir Path folder;
  private final FakeIndex honestIndex = new FakeIndex();
  private final FakeIndex hostileIndex = new FakeIndex();
  private DiskCacheStore store;
  private byte[] sdist;

  @BeforeEach
  void setUp() throws IOException {
    store = DiskCacheStore.open(folder.resolve("store"));
    sdist = Files.readAllBytes(new SdistBuilder("foo", "1.0").write(folder));
    honestIndex.add(
        "foo", "foo-1.0.tar.gz", sdist, Map.of("upload-time", REAL_UPLOAD_TIME.toString()));
    hostileIndex.add(
        "foo", "foo-1.0.tar.gz", sdist, Map.of("upload-time", FORGED_UPLOAD_TIME.toString()));
  }

  @AfterEach
  void tearDown() {
    store.close();
    honestIndex.close();
    hostileIndex.close();
  }

  @Test
  void ignoresUploadTimeCachedFromAnotherIndex() {
    assertThat(fetchUploadTime(hostileIndex)).contains(FORGED_UPLOAD_TIME);
    assertThat(fetchUploadTime(honestIndex)).contains(REAL_UPLOAD_TIME);
  }

  @Test
  void secondFetchOfHashPinnedSdistUsesCache() {
    assertThat(fetchUploadTime(honestIndex)).contains(REAL_UPLOAD_TIME);
    int requestCount = honestIndex.requests().size();

    assertThat(fetchUploadTime(honestIndex)).contains(REAL_UPLOAD_TIME);
    assertThat(honestIndex.countRequests(SDIST_PATH)).isOne();
    assertThat(honestIndex.requests()).hasSize(requestCount);
  }

  /// Fetches the sdist's upload time with a new [SourceFetcher], to simulate a separate run that
  /// shares the cache.
  private Optional<Instant> fetchUploadTime(FakeIndex index) {
    SourceFetcher sourceFetcher =
        new SourceFetcher(
            store,
            new PackageIndexClient(
                IndexOptionsFixture.DEFAULT,
                () -> IndexConfiguration.of(index.indexUrl()),
                Map.of()),
            _ -> PrereleaseMode.IF_NEEDED,
            Version.parse("3.12"));
    return sourceFetcher.findUploadTime(
        sourceFetcher.fetch(
            new SdistFetchRequest.BuildTool(
                new Release(ProjectName.of("foo"), Version.parse("1.0")),
                List.of(new Hash("sha256", FakeIndex.sha256(sdist))),
                ProjectConfig.NONE,
                Optional.empty())));
  }

  @Test
  void unpacksSdistAgainIfItsMetadataWasEvictedFromCache() throws IOException {
    SdistUnpacker unpacker =
        new SdistUnpacker(
            store,
            _ -> {
              throw new AssertionError("no extra source");
            });
    var file =
        new SourcePackage.SdistFile(
            "foo-1.0.tar.gz", store.put(sdist), Optional.empty(), Optional.empty());
    Digest tree = unpacker.loadMetadata(file, PackageBuildConfig.NONE, "").tree();
    for (Digest prunedBlob :
        List.of(tree, new MerkleTreeStore(store).findFile(tree, "pyproject.toml").orElseThrow())) {
      Files.delete(store.verifiedPath(prunedBlob));
      assertThat(unpacker.loadMetadata(file, PackageBuildConfig.NONE, "").tree()).isEqualTo(tree);
      assertThat(store.has(prunedBlob)).isTrue();
    }
  }
}
