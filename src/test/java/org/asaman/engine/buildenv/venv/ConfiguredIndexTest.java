package org.asaman.engine.buildenv.venv;

import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.buildenv.resolver.PinnedBuildRequirement;
import org.asaman.engine.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.engine.buildenv.resolver.LockFixture;
import org.asaman.engine.buildenv.resolver.BuildToolWheel;
import org.asaman.engine.buildenv.resolver.UvRunner;
import static org.asaman.engine.buildenv.resolver.LockFixture.PYTHON;
import static org.asaman.engine.buildenv.resolver.LockFixture.requirements;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.asaman.engine.execution.action.LazyInputDirectory;
import org.asaman.engine.execution.action.MerkleTreeBuilder;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.requirements.Version;
import org.asaman.testing.Needed;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Against the index that pip is configured to use, where it can be reached.
class ConfiguredIndexTest {
  private static final List<ResolutionCutoff> NEW_YEAR = List.of(ResolutionCutoff.parse("2024-01-01"));

  @TempDir Path folder;

  @AfterEach
  void deleteLinks() throws IOException {
    LockFixture.deleteLinks(folder);
  }

  private static IndexConfiguration indexes() {
    IndexConfiguration configured = Needed.configuredIndex();
    LockFixture.require(
        configured.indexes().stream().allMatch(index -> answers(index.url())),
        "the index that pip is configured to use");
    return configured;
  }

  private static boolean answers(URI index) {
    int port = index.getPort() >= 0 ? index.getPort() : index.getScheme().equals("http") ? 80 : 443;
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(index.getHost(), port), 5000);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Test
  void realBackendsAreResolvedAsOfADateAndTheirEnvironmentIsTheSameInEveryStore() {
    IndexConfiguration indexes = indexes();
    BuildEnvironment one;
    ResolvedBuildRequirements resolved;
    try (CacheStore store = CacheStore.open(folder.resolve("one"))) {
      UvRunner uv = LockFixture.uv(store, () -> indexes);
      resolved =
          LockFixture.resolver(uv, InstantSource.system())
              .resolve(
                  "foo 1.0",
                  requirements("setuptools>=61", "hatchling"),
                  () -> NEW_YEAR,
                  LockFixture.NO_LIMITS);
      one =
          new BuildEnvironmentFactory(uv, PYTHON)
              .create("foo 1.0", LockFixture.wheels(store, indexes, resolved.pins()));
    }

    assertThat(resolved.undated()).isEmpty();
    assertThat(resolved.pins())
        .filteredOn(pin -> pin.name().value().equals("setuptools"))
        .extracting(PinnedBuildRequirement::version)
        .containsExactly(Version.parse("69.0.3"));
    assertThat(resolved.pins())
        .filteredOn(pin -> pin.name().value().equals("hatchling"))
        .extracting(PinnedBuildRequirement::version)
        .containsExactly(Version.parse("1.21.0"));
    assertThat(resolved.satisfy(requirements("packaging", "wheel"), PYTHON.markers())).isFalse();
    try (CacheStore store = CacheStore.open(folder.resolve("two"))) {
      UvRunner uv = LockFixture.uv(store, () -> indexes);
      BuildEnvironment two =
          new BuildEnvironmentFactory(uv, PYTHON)
              .create("bar 1.0", LockFixture.wheels(store, indexes, resolved.pins()));
      assertThat(two.entries()).isEqualTo(one.entries());
      assertThat(two.digest()).isEqualTo(one.digest());
      List<BuildToolWheel> wheels = LockFixture.wheels(store, indexes, resolved.pins());
      toolsAreSharedAndMended(
          new BuildEnvironmentFactory(LockFixture.noUv(store, () -> indexes), PYTHON), store, wheels);
      assertThat(new BuildToolInstaller(uv, PYTHON).byUv("foo 1.0", wheels))
          .as("what uv installs")
          .isEqualTo(two);
    }
  }

  private static void toolsAreSharedAndMended(
      BuildEnvironmentFactory withoutUv, CacheStore store, List<BuildToolWheel> wheels) {
    String setuptools = PYTHON.sitePackages() + "/setuptools";
    List<BuildToolWheel> alone =
        wheels.stream().filter(wheel -> wheel.name().value().equals("setuptools")).toList();
    Path unpacked =
        withoutUv.onDisk("a", withoutUv.create("a", alone), alone).mounts().get(setuptools);
    BuildEnvironment all = withoutUv.create("b", wheels);
    assertThat(withoutUv.onDisk("b", all, wheels).mounts()).containsEntry(setuptools, unpacked);
    assertThat(all.entries())
        .filteredOn(entry -> entry.path().endsWith(".py"))
        .noneMatch(entry -> store.has(((BuildEnvironment.Entry.File) entry).content()));

    assertThat(unpacked.resolve("dist.py").toFile().delete()).isTrue();
    BuildEnvironmentFactory later = new BuildEnvironmentFactory(LockFixture.noUv(store, () -> null), PYTHON);
    assertThat(later.onDisk("b", all, wheels).mounts().get(setuptools).resolve("dist.py"))
        .isNotEmptyFile();

    LazyInputDirectory input = later.input("b", later.of("b", wheels));
    input.storeFiles();
    assertThat(MerkleTreeBuilder.isWhole(input.directory(), store)).as("for a cluster").isTrue();
  }
}
