package org.asaman.engine.source.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.index.IndexOptionsFixture;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.config.Config;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SourceFetcherTest {
  private static final String FILE = "/files/foo-1.0.tar.gz";
  private static final Instant RIGHT = Instant.parse("2024-03-01T00:00:00Z");
  private static final Instant WRONG = Instant.parse("2031-01-01T00:00:00Z");

  @TempDir Path folder;
  private final FakeIndex honest = new FakeIndex();
  private final FakeIndex hostile = new FakeIndex();
  private CacheStore store;
  private byte[] sdist;

  @BeforeEach
  void open() throws IOException {
    store = CacheStore.open(folder.resolve("store"));
    sdist = Files.readAllBytes(new SdistBuilder("foo", "1.0").write(folder));
    honest.add("foo", "foo-1.0.tar.gz", sdist, Map.of("upload-time", RIGHT.toString()));
    hostile.add("foo", "foo-1.0.tar.gz", sdist, Map.of("upload-time", WRONG.toString()));
  }

  @AfterEach
  void close() {
    store.close();
    honest.close();
    hostile.close();
  }

  @Test
  void whatAnIndexStatedCountsOnlyWhileItIsInUse() {
    assertThat(uploadTime(hostile)).contains(WRONG);
    assertThat(uploadTime(honest)).contains(RIGHT);
  }

  @Test
  void withAHashInHandAnIndexIsAskedOnce() {
    assertThat(uploadTime(honest)).contains(RIGHT);
    int asked = honest.requests().size();

    assertThat(uploadTime(honest)).contains(RIGHT);
    assertThat(honest.requestsFor(FILE)).isOne();
    assertThat(honest.requests()).hasSize(asked);
  }

  /// As a run of its own learns it.
  private Optional<Instant> uploadTime(FakeIndex index) {
    SourceFetcher sources =
        new SourceFetcher(
            store,
            new IndexClient(
                IndexOptionsFixture.DEFAULT, () -> IndexConfiguration.of(index.index()), Map.of()),
            _ -> PrereleaseMode.IF_NEEDED,
            Version.parse("3.12"));
    return sources.uploadTime(
        sources.get(
            new SdistRequest.ForBuild(
                new Release(ProjectName.of("foo"), Version.parse("1.0")),
                List.of(new Hash("sha256", FakeIndex.sha256(sdist))),
                Config.NONE,
                Optional.empty())));
  }

  @Test
  void theTopFilesOfASourceComeBackAfterPruning() throws IOException {
    SdistUnpacker unpacked =
        new SdistUnpacker(
            store,
            _ -> {
              throw new AssertionError("no extra source");
            });
    var file =
        new SourcePackage.SdistFile(
            "foo-1.0.tar.gz", store.put(sdist), Optional.empty(), Optional.empty());
    Digest tree = unpacked.facts(file, PackageConfig.NONE, "").tree();
    for (Digest lost :
        List.of(tree, new MerkleTreeStore(store).findFile(tree, "pyproject.toml").orElseThrow())) {
      Files.delete(store.verifiedPath(lost));
      assertThat(unpacked.facts(file, PackageConfig.NONE, "").tree()).isEqualTo(tree);
      assertThat(store.has(lost)).isTrue();
    }
  }
}
