package org.asaman.build.buildenv.venv;

import static org.asaman.build.buildenv.resolver.RequirementResolverFixture.PYTHON;
import static org.asaman.build.buildenv.resolver.RequirementResolverFixture.requirements;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.buildenv.resolver.RequirementResolverFixture;
import org.asaman.build.buildenv.resolver.ResolvedBuildRequirements;
import org.asaman.build.buildenv.resolver.UvRunner;
import org.asaman.build.execution.action.LazyBuildInputDirectory;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Creates virtual environments with the published setuptools and hatchling wheels. Needs network
/// access to the index that pip is configured to use.
class BuildEnvironmentIntegrationTest {
  private static final List<ExcludeNewerCutoff> CUTOFF_2024 =
      List.of(ExcludeNewerCutoff.parse("2024-01-01"));

  @TempDir Path folder;

  @AfterEach
  void deleteSymlinks() throws IOException {
    RequirementResolverFixture.deleteSymlinks(folder);
  }

  private static IndexConfiguration requireReachableIndexes() {
    IndexConfiguration configuration = TestPrerequisites.readConfiguredIndexes();
    RequirementResolverFixture.requireAvailable(
        configuration.indexes().stream().allMatch(index -> isReachable(index.url())),
        "the index that pip is configured to use");
    return configuration;
  }

  private static boolean isReachable(URI index) {
    int port = index.getPort() >= 0 ? index.getPort() : index.getScheme().equals("http") ? 80 : 443;
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(index.getHost(), port), 5000);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  @Test
  void installsSetuptoolsAndHatchlingReproducibly() {
    IndexConfiguration indexes = requireReachableIndexes();
    BuildEnvironment first;
    ResolvedBuildRequirements resolved;
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("one"))) {
      UvRunner uv = RequirementResolverFixture.uv(store, () -> indexes);
      resolved =
          RequirementResolverFixture.resolver(uv, InstantSource.system())
              .resolve(
                  "foo 1.0",
                  requirements("setuptools>=61", "hatchling"),
                  () -> CUTOFF_2024,
                  RequirementResolverFixture.NO_CONSTRAINTS);
      first =
          new BuildEnvironmentFactory(uv, PYTHON)
              .create(
                  "foo 1.0",
                  RequirementResolverFixture.downloadWheels(store, indexes, resolved.pins()));
    }

    assertThat(resolved.undatedProjects()).isEmpty();
    assertThat(resolved.pins())
        .filteredOn(pin -> pin.name().value().equals("setuptools"))
        .extracting(PinnedBuildRequirement::version)
        .containsExactly(Version.parse("69.0.3"));
    assertThat(resolved.pins())
        .filteredOn(pin -> pin.name().value().equals("hatchling"))
        .extracting(PinnedBuildRequirement::version)
        .containsExactly(Version.parse("1.21.0"));
    assertThat(resolved.satisfiesAll(requirements("packaging", "wheel"), PYTHON.markers()))
        .isFalse();
    try (DiskCacheStore store = DiskCacheStore.open(folder.resolve("two"))) {
      UvRunner uv = RequirementResolverFixture.uv(store, () -> indexes);
      BuildEnvironment second =
          new BuildEnvironmentFactory(uv, PYTHON)
              .create(
                  "bar 1.0",
                  RequirementResolverFixture.downloadWheels(store, indexes, resolved.pins()));
      assertThat(second.entries()).isEqualTo(first.entries());
      assertThat(second.digest()).isEqualTo(first.digest());
      List<BuildToolWheel> wheels =
          RequirementResolverFixture.downloadWheels(store, indexes, resolved.pins());
      assertPackagesAreSharedAndRepaired(
          new BuildEnvironmentFactory(
              RequirementResolverFixture.missingUv(store, () -> indexes), PYTHON),
          store,
          wheels);
      assertThat(new BuildToolInstaller(uv, PYTHON).installWithUv("foo 1.0", wheels))
          .as("what uv installs")
          .isEqualTo(second);
    }
  }

  private static void assertPackagesAreSharedAndRepaired(
      BuildEnvironmentFactory factoryWithoutUv, DiskCacheStore store, List<BuildToolWheel> wheels) {
    String setuptools = PYTHON.sitePackages() + "/setuptools";
    List<BuildToolWheel> setuptoolsOnly =
        wheels.stream().filter(wheel -> wheel.name().value().equals("setuptools")).toList();
    Path setuptoolsFolder =
        factoryWithoutUv
            .materialize("a", factoryWithoutUv.create("a", setuptoolsOnly), setuptoolsOnly)
            .mounts()
            .get(setuptools);
    BuildEnvironment fullEnvironment = factoryWithoutUv.create("b", wheels);
    assertThat(factoryWithoutUv.materialize("b", fullEnvironment, wheels).mounts())
        .containsEntry(setuptools, setuptoolsFolder);
    assertThat(fullEnvironment.entries())
        .filteredOn(entry -> entry.path().endsWith(".py"))
        .noneMatch(entry -> store.has(((BuildEnvironment.Entry.File) entry).content()));

    assertThat(setuptoolsFolder.resolve("dist.py").toFile().delete()).isTrue();
    BuildEnvironmentFactory nextRunFactory =
        new BuildEnvironmentFactory(
            RequirementResolverFixture.missingUv(store, () -> null), PYTHON);
    assertThat(
            nextRunFactory
                .materialize("b", fullEnvironment, wheels)
                .mounts()
                .get(setuptools)
                .resolve("dist.py"))
        .isNotEmptyFile();

    LazyBuildInputDirectory input =
        nextRunFactory.asActionInput("b", nextRunFactory.prepare("b", wheels));
    input.storeFiles();
    assertThat(MerkleTreeBuilder.isFullyCached(input.directory(), store))
        .as("for a cluster")
        .isTrue();
  }
}
