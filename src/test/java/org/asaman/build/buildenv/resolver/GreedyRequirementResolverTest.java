package org.asaman.build.buildenv.resolver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.asaman.formats.requirements.Requirement;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.IndexOptionsFixture;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.host.pins.BuildToolWheel;
import org.asaman.host.pins.PinnedBuildRequirement;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that [GreedyRequirementResolver] selects the same versions as uv on randomly generated
/// package indexes. `-Dcases=N` sets the number of indexes.
class GreedyRequirementResolverTest {
  private static final Instant FIRST_UPLOAD_TIME = Instant.parse("2020-01-01T00:00:00.000500Z");
  private static final List<String> NAMES = List.of("a", "a_b", "a0", "b");
  private static final List<String> VERSIONS =
      List.of("0.9", "1.0", "1.0.post1", "1.5", "2.0rc1", "2.0", "2.1", "3.dev1");

  @TempDir Path folder;
  private DiskCacheStore store;

  @BeforeEach
  void openStore() {
    store = DiskCacheStore.open(folder.resolve("store"));
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  @Test
  void resolvesSameVersionsAsUvOnRandomIndexes() throws IOException {
    int cases = Integer.getInteger("cases", 15);
    int resolvedWithoutUvCount = 0;
    for (int seed = RandomSeed.VALUE; seed < RandomSeed.VALUE + cases; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      try (FakeIndex server = new FakeIndex();
          DiskCacheStore caseStore = DiskCacheStore.open(folder.resolve("store" + seed))) {
        for (String name : NAMES) {
          for (String version : VERSIONS) {
            addRandomRelease(server, name, version, random);
          }
        }
        IndexConfiguration indexes = IndexConfiguration.of(server.indexUrl());
        GreedyRequirementResolver greedyResolver =
            new GreedyRequirementResolver(
                new PackageIndexClient(IndexOptionsFixture.DEFAULT, () -> indexes, Map.of()),
                caseStore,
                RequirementResolverFixture.PYTHON);
        BuildRequirementResolver uvResolver =
            new BuildRequirementResolver(
                RequirementResolverFixture.uv(caseStore, () -> indexes),
                // Without an index, the resolver's own shortcut finds nothing, so uv must answer.
                new PackageIndexClient(
                    IndexOptionsFixture.onlyFindLinks(), () -> indexes, Map.of()),
                RequirementResolverFixture.PYTHON,
                InstantSource.system(),
                CachePolicy.REFRESH);
        for (int i = 0; i < 4; i++) {
          List<Requirement> requirements =
              Stream.generate(() -> Requirement.parse(randomRequirement(random, "")))
                  .limit(random.nextInt(1, 3))
                  .toList();
          Instant cutoff =
              FIRST_UPLOAD_TIME
                  .plusSeconds(random.nextInt(3, 10))
                  .plusNanos(300_000L * random.nextInt(3));
          Optional<List<PinnedBuildRequirement>> pins =
              greedyResolver.resolve(requirements, cutoff);
          if (pins.isPresent()) {
            resolvedWithoutUvCount++;
            var expected =
                uvResolver.resolve(
                    "seed " + seed,
                    requirements,
                    () -> List.of(new ExcludeNewerCutoff(cutoff, ExcludeNewerCutoff.Reason.ASKED)),
                    RequirementResolverFixture.NO_CONSTRAINTS);
            assertThat(pins.get())
                .as("seed %d: %s as of %s", seed, requirements, cutoff)
                .hasToString(expected.pins().toString());
          }
        }
      }
    }
    assertThat(resolvedWithoutUvCount).isBetween(cases, 3 * cases);
  }

  @Test
  void resolvesSimpleRequirementsWithoutRunningUv() throws IOException {
    try (FakeWheelIndex server = new FakeWheelIndex()) {
      server.add(
          // uv 0.14 would skip this wheel, because a bound must not have a wildcard.
          RequirementResolverFixture.writeWheel(
              folder, "back", "1.0", "Requires-Dist: low>=1.*,<2", "Requires-Python: >=3.6.*"),
          FIRST_UPLOAD_TIME.toString());
      server.add(
          RequirementResolverFixture.writeWheel(folder, "low", "1.0"),
          FIRST_UPLOAD_TIME.toString());
      server.add(
          RequirementResolverFixture.writeWheel(folder, "low", "2.0"),
          FIRST_UPLOAD_TIME.toString());
      IndexConfiguration indexes = RequirementResolverFixture.indexConfig(server.url("", "dated"));
      PackageIndexClient index =
          new PackageIndexClient(IndexOptionsFixture.DEFAULT, () -> indexes, Map.of());
      BuildRequirementResolver resolver =
          new BuildRequirementResolver(
              RequirementResolverFixture.missingUv(store, () -> indexes),
              index,
              RequirementResolverFixture.PYTHON,
              InstantSource.system(),
              CachePolicy.USE);

      for (String requirement : List.of("back", "back>=1")) {
        var resolved =
            resolver.resolve(
                "foo",
                RequirementResolverFixture.requirements(requirement),
                () -> RequirementResolverFixture.CUTOFF_NOW,
                RequirementResolverFixture.NO_CONSTRAINTS);
        assertThat(
                new BuildToolDownloader(store, index, RequirementResolverFixture.PYTHON)
                    .fetchAll("foo", resolved.pins()))
            .extracting(BuildToolWheel::fileName)
            .containsExactly("back-1.0-py3-none-any.whl", "low-1.0-py3-none-any.whl");
      }
      assertThat(server.requests()).hasSize(4);
    }
  }

  @Test
  void fallsBackToUvIfProjectIsInFindLinks() throws IOException {
    try (FakeWheelIndex server = new FakeWheelIndex()) {
      server.add(
          RequirementResolverFixture.writeWheel(folder, "back", "1.0"),
          FIRST_UPLOAD_TIME.toString());
      server.add(
          RequirementResolverFixture.writeWheel(folder, "low", "1.0"),
          FIRST_UPLOAD_TIME.toString());
      Path findLinks =
          RequirementResolverFixture.writeWheel(folder.resolve("links"), "low", "2.0").getParent();
      PackageIndexOptions options = IndexOptionsFixture.withFindLinks(findLinks.toUri());
      PackageIndexClient index =
          new PackageIndexClient(
              options,
              () ->
                  RequirementResolverFixture.indexConfig(server.url("", "dated"))
                      .withOptions(options),
              Map.of());
      GreedyRequirementResolver greedyResolver =
          new GreedyRequirementResolver(index, store, RequirementResolverFixture.PYTHON);

      assertThat(
              greedyResolver.resolve(
                  RequirementResolverFixture.requirements("back"), RequirementResolverFixture.NOW))
          .isPresent();
      assertThat(
              greedyResolver.resolve(
                  RequirementResolverFixture.requirements("low"), RequirementResolverFixture.NOW))
          .isEmpty();
    }
  }

  private void addRandomRelease(
      FakeIndex server, String name, String baseVersion, SplittableRandom random)
      throws IOException {
    String version = baseVersion + pickOrEmpty(random, 40, "+local");
    List<String> metadataLines = new ArrayList<>(List.of("Provides-Extra: x-y"));
    for (int i = random.nextInt(3); i > 0; i--) {
      metadataLines.add(
          "Requires-Dist: "
              + randomRequirement(random, name)
              + pickOrEmpty(
                  random,
                  2,
                  "; extra == 'x_y'",
                  "; python_version < '3'",
                  "; python_version > '3'",
                  "; python_full_version >= '3.6.1'",
                  "; os_name != 'nt' and extra == 'x-y'",
                  "; platform_system == 'Windows' or extra == 'x-y'"));
    }
    metadataLines.add(
        pickOrEmpty(
            random,
            20,
            "Requires-Python: >=4",
            "Requires-Python: <3",
            "broken\nRequires-Dist: b<1",
            "Requires-Dist: b; os_name > 'a'"));
    byte[] wheel =
        Files.readAllBytes(
            RequirementResolverFixture.writeWheel(
                folder, name, version, metadataLines.toArray(String[]::new)));
    boolean yanked = random.nextInt(8) == 0;
    String requiresPython =
        pickOrEmpty(random, 4, ">=3.6", ">=3.99", ">=3.99,<4", "<3", ">=2.7,!=3.0.*");
    List<String> suffixes =
        new ArrayList<>(
            List.of(
                ".tar.gz",
                pickOrEmpty(
                    random,
                    3,
                    ".zip",
                    ".tar.bz2",
                    ".tar",
                    "-py2.7.egg",
                    "-py2-none-any.whl",
                    "-cp39-cp39-win32.whl")));
    suffixes.remove("");
    if (random.nextInt(8) > 0) {
      suffixes.add("-py3-none-any.whl");
    }
    for (String suffix : suffixes) {
      Map<String, Object> entry = new HashMap<>(Map.of("core-metadata", false));
      entry.put("yanked", yanked || random.nextInt(50) == 0);
      entry.put(
          "upload-time",
          FIRST_UPLOAD_TIME
              .plusSeconds(VERSIONS.indexOf(baseVersion) + random.nextLong(2))
              .toString());
      if (!requiresPython.isEmpty()) {
        entry.put("requires-python", requiresPython);
      }
      String file = name + "-" + version + suffix;
      server.add(
          name,
          file,
          suffix.startsWith("-py3") ? wheel : file.getBytes(StandardCharsets.UTF_8),
          entry);
    }
  }

  private static String randomRequirement(SplittableRandom random, String dependent) {
    List<String> names = NAMES.stream().filter(name -> !name.equals(dependent)).toList();
    return names.get(random.nextInt(names.size()))
        + pickOrEmpty(random, 4, "[X_y]")
        + pickOrEmpty(
            random, 2, ">=1", ">1.0", "<2", "<=1.0", "==1.*", "==1", "~=1.0", "!=2.1", ">=1.0a1",
            "<1.5");
  }

  private static String pickOrEmpty(SplittableRandom random, int oneIn, String... choices) {
    return random.nextInt(oneIn) == 0 ? choices[random.nextInt(choices.length)] : "";
  }
}
