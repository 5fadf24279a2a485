package org.asaman.host.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests against the index that this machine's pip is configured to use. The test is skipped if the
/// index is unreachable, except in CI.
class LivePackageIndexTest {
  private static final Hash SIX_SDIST_HASH =
      Hash.parse("sha256:1e61c37477a1626458e36f7b1d82aa5c9b094fa4802892072e49de9c60c4c926");

  @TempDir Path folder;

  @Test
  void downloadsSdistFromConfiguredIndex() {
    Map<String, String> environment = System.getenv();
    PackageIndexClient index =
        new PackageIndexClient(
            IndexOptionsFixture.DEFAULT,
            () -> TestPrerequisites.readConfiguredIndexes(),
            environment);
    SdistFinder finder = new SdistFinder(index);

    SdistFinder.FetchedSdist six = fetchOrSkip(finder);

    assertThat(six.sdist().normalizedFileName()).isEqualTo("six-1.16.0.tar.gz");
    assertThat(six.digest()).isEqualTo(new Digest(SIX_SDIST_HASH.hex(), 34041));
    assertThat(six.sdist().file().requiresPython()).isPresent();
  }

  private SdistFinder.FetchedSdist fetchOrSkip(SdistFinder finder) {
    try (DiskCacheStore store = DiskCacheStore.open(folder)) {
      List<SdistCandidate> sdists =
          finder.findPinned(
              ProjectName.of("six"), Version.parse("1.16.0"), List.of(SIX_SDIST_HASH));
      return finder.fetch(sdists, List.of(SIX_SDIST_HASH), store);
    } catch (AsamanException e) {
      if (e.problem() instanceof Problem.IndexFailed && !"true".equals(System.getenv("CI"))) {
        return abort("the index cannot be reached: " + e.getMessage());
      }
      throw e;
    }
  }
}
