package org.asaman.engine.buildenv.resolver;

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
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.index.settings.IndexOptions;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.index.UsualIndex;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.requirements.Requirement;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares with the real uv. `-Dcases=N` sets the number of random indexes.
class FastPathResolverTest {
  private static final Instant START = Instant.parse("2020-01-01T00:00:00.000500Z");
  private static final List<String> NAMES = List.of("a", "a_b", "a0", "b");
  private static final List<String> VERSIONS =
      List.of("0.9", "1.0", "1.0.post1", "1.5", "2.0rc1", "2.0", "2.1", "3.dev1");

  @TempDir Path folder;
  private CacheStore store;

  @BeforeEach
  void open() {
    store = CacheStore.open(folder.resolve("store"));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void everyAnswerIsThatOfUv() throws IOException {
    int cases = Integer.getInteger("cases", 30);
    int answered = 0;
    for (int seed = 0; seed < cases; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      try (FakeIndex served = new FakeIndex();
          CacheStore own = CacheStore.open(folder.resolve("store" + seed))) {
        for (String name : NAMES) {
          for (String version : VERSIONS) {
            addRelease(served, name, version, random);
          }
        }
        IndexConfiguration indexes = IndexConfiguration.of(served.index());
        FastPathResolver plain =
            new FastPathResolver(
                new IndexClient(UsualIndex.OPTIONS, () -> indexes, Map.of()),
                own,
                LockFixture.PYTHON);
        BuildRequirementResolver uv =
            new BuildRequirementResolver(
                LockFixture.uv(own, () -> indexes),
                IndexClient.none("here"),
                LockFixture.PYTHON,
                InstantSource.system(),
                CachePolicy.REFRESH);
        for (int i = 0; i < 4; i++) {
          List<Requirement> asked =
              Stream.generate(() -> Requirement.parse(requirement(random, "")))
                  .limit(random.nextInt(1, 3))
                  .toList();
          Instant asOf =
              START.plusSeconds(random.nextInt(3, 10)).plusNanos(300_000L * random.nextInt(3));
          Optional<List<PinnedBuildRequirement>> pins = plain.resolve(asked, asOf);
          if (pins.isPresent()) {
            answered++;
            var expected =
                uv.resolve(
                    "seed " + seed,
                    asked,
                    () -> List.of(new ResolutionCutoff(asOf, ResolutionCutoff.Reason.ASKED)),
                    LockFixture.NO_LIMITS);
            assertThat(pins.get())
                .as("seed %d: %s as of %s", seed, asked, asOf)
                .hasToString(expected.pins().toString());
          }
        }
      }
    }
    assertThat(answered).isBetween(cases, 3 * cases);
  }

  @Test
  void aPlainCaseNeedsNoUvAndFetchesEverythingOnce() throws IOException {
    try (TestingIndex served = new TestingIndex()) {
      served.add(
          LockFixture.wheel(folder, "back", "1.0", "Requires-Dist: low<2"), START.toString());
      served.add(LockFixture.wheel(folder, "low", "1.0"), START.toString());
      served.add(LockFixture.wheel(folder, "low", "2.0"), START.toString());
      IndexConfiguration indexes = LockFixture.index(served.url("", "dated"));
      IndexClient index = new IndexClient(UsualIndex.OPTIONS, () -> indexes, Map.of());
      BuildRequirementResolver resolver =
          new BuildRequirementResolver(
              LockFixture.noUv(store, () -> indexes),
              index,
              LockFixture.PYTHON,
              InstantSource.system(),
              CachePolicy.USE);

      for (String asked : List.of("back", "back>=1")) {
        var resolved =
            resolver.resolve(
                "foo",
                LockFixture.requirements(asked),
                () -> LockFixture.NEW,
                LockFixture.NO_LIMITS);
        assertThat(new BuildToolDownloader(store, index, LockFixture.PYTHON).of("foo", resolved.pins()))
            .extracting(BuildToolWheel::fileName)
            .containsExactly("back-1.0-py3-none-any.whl", "low-1.0-py3-none-any.whl");
      }
      assertThat(served.requests()).hasSize(4);
    }
  }

  @Test
  void leavesToUvOnlyTheProjectsThatLinksOffer() throws IOException {
    try (TestingIndex served = new TestingIndex()) {
      served.add(LockFixture.wheel(folder, "back", "1.0"), START.toString());
      served.add(LockFixture.wheel(folder, "low", "1.0"), START.toString());
      Path links = LockFixture.wheel(folder.resolve("links"), "low", "2.0").getParent();
      IndexOptions options = UsualIndex.withFindLinks(links.toUri());
      IndexClient index =
          new IndexClient(
              options, () -> LockFixture.index(served.url("", "dated")).with(options), Map.of());
      FastPathResolver plain = new FastPathResolver(index, store, LockFixture.PYTHON);

      assertThat(plain.resolve(LockFixture.requirements("back"), LockFixture.NOW)).isPresent();
      assertThat(plain.resolve(LockFixture.requirements("low"), LockFixture.NOW)).isEmpty();
    }
  }

  private void addRelease(FakeIndex served, String name, String usual, SplittableRandom random)
      throws IOException {
    String version = usual + sometimes(random, 40, "+local");
    List<String> fields = new ArrayList<>(List.of("Provides-Extra: x-y"));
    for (int i = random.nextInt(3); i > 0; i--) {
      fields.add(
          "Requires-Dist: "
              + requirement(random, name)
              + sometimes(
                  random,
                  2,
                  "; extra == 'x_y'",
                  "; python_version < '3'",
                  "; python_version > '3'",
                  "; python_full_version >= '3.6.1'",
                  "; os_name != 'nt' and extra == 'x-y'",
                  "; platform_system == 'Windows' or extra == 'x-y'"));
    }
    fields.add(
        sometimes(
            random,
            20,
            "Requires-Python: >=4",
            "Requires-Python: <3",
            "broken\nRequires-Dist: b<1",
            "Requires-Dist: b; os_name > 'a'"));
    byte[] wheel =
        Files.readAllBytes(LockFixture.wheel(folder, name, version, fields.toArray(String[]::new)));
    boolean yanked = random.nextInt(8) == 0;
    String python = sometimes(random, 4, ">=3.6", ">=3.99", ">=3.99,<4", "<3", ">=2.7,!=3.0.*");
    List<String> suffixes =
        new ArrayList<>(
            List.of(
                ".tar.gz",
                sometimes(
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
          START.plusSeconds(VERSIONS.indexOf(usual) + random.nextLong(2)).toString());
      if (!python.isEmpty()) {
        entry.put("requires-python", python);
      }
      String file = name + "-" + version + suffix;
      served.add(
          name,
          file,
          suffix.startsWith("-py3") ? wheel : file.getBytes(StandardCharsets.UTF_8),
          entry);
    }
  }

  private static String requirement(SplittableRandom random, String dependent) {
    List<String> names = NAMES.stream().filter(name -> !name.equals(dependent)).toList();
    return names.get(random.nextInt(names.size()))
        + sometimes(random, 4, "[X_y]")
        + sometimes(
            random, 2, ">=1", ">1.0", "<2", "<=1.0", "==1.*", "==1", "~=1.0", "!=2.1", ">=1.0a1",
            "<1.5");
  }

  private static String sometimes(SplittableRandom random, int oneIn, String... texts) {
    return random.nextInt(oneIn) == 0 ? texts[random.nextInt(texts.length)] : "";
  }
}
