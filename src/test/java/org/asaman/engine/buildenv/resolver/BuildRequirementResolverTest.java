package org.asaman.engine.buildenv.resolver;

import static org.asaman.engine.buildenv.resolver.LockFixture.NEW;
import static org.asaman.engine.buildenv.resolver.LockFixture.NOW;
import static org.asaman.engine.buildenv.resolver.LockFixture.requirements;
import static org.asaman.engine.buildenv.resolver.LockFixture.wheel;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.SetupException;
import org.asaman.testing.Needed;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildRequirementResolverTest {
  @TempDir Path folder;
  private CacheStore store;
  private Path links;

  @BeforeEach
  void open() {
    store = CacheStore.open(folder.resolve("store"));
    links = folder.resolve("my links");
  }

  @AfterEach
  void close() {
    store.close();
  }

  /// With a uv that notes each of its runs.
  private BuildRequirementResolver resolver(IndexConfiguration indexes) {
    Path uv = folder.resolve("uv");
    try {
      Files.writeString(uv, "#!/bin/sh\necho >> " + runs() + "\nexec " + Needed.uv() + " \"$@\"\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    assertThat(uv.toFile().setExecutable(true)).isTrue();
    return LockFixture.resolver(
        new UvRunner(uv, "test", store, () -> indexes, System.getenv()), InstantSource.fixed(NOW));
  }

  private Path runs() {
    return folder.resolve("runs");
  }

  private static Problem.Unresolved refusal(
      BuildRequirementResolver resolver, List<ResolutionCutoff> choices, String... asked) {
    AsamanException e =
        catchThrowableOfType(
            AsamanException.class,
            () ->
                resolver.resolve(
                    "foo 1.0", requirements(asked), () -> choices, LockFixture.NO_LIMITS));
    return (Problem.Unresolved) e.problem();
  }

  private static List<String> names(ResolvedBuildRequirements resolved) {
    return resolved.pins().stream().map(pin -> pin.name() + " " + pin.version()).toList();
  }

  private static ResolutionCutoff at(String time, ResolutionCutoff.Reason reason) {
    return new ResolutionCutoff(Instant.parse(time), reason);
  }

  @Test
  void resolvesTheRequirementsOfRequirementsWithTheirHashes() throws IOException {
    Path back =
        wheel(links, "back", "1.5", "Requires-Dist: low", "Requires-Dist: opt; extra == 'more'");
    wheel(links, "back", "2.0");
    wheel(links, "low", "3");
    wheel(links, "opt", "4");

    var resolved =
        resolver(LockFixture.folder(links))
            .resolve("foo 1.0", requirements("back[more]<2"), () -> NEW, LockFixture.NO_LIMITS);

    assertThat(names(resolved)).containsExactly("back 1.5", "low 3", "opt 4");
    assertThat(resolved.pins().getFirst().hashes())
        .extracting(Object::toString)
        .containsExactly("sha256:" + Digest.of(Files.readAllBytes(back)).hash());
    assertThat(resolved.asOf()).contains(NEW.getFirst());
    assertThat(resolved.undated()).isEmpty();
  }

  @Test
  void nothingToResolveNeedsNeitherUvNorAnIndex() {
    UvRunner none =
        LockFixture.noUv(
            store,
            () -> {
              throw new AssertionError("asked for");
            });
    BuildRequirementResolver resolver = LockFixture.resolver(none, InstantSource.fixed(NOW));

    var resolved =
        resolver.resolve(
            "foo 1.0",
            requirements("gone; python_version < '3'"),
            () -> {
              throw new AssertionError("asked for");
            },
            LockFixture.NO_LIMITS);

    assertThat(resolved).isEqualTo(ResolvedBuildRequirements.NONE);
  }

  @Test
  void whatWasResolvedIsRememberedUntilSomethingThatWentInIsOther() throws IOException {
    wheel(links, "back", "1.0");
    IndexConfiguration indexes = LockFixture.folder(links);
    var first =
        resolver(indexes)
            .resolve("foo 1.0", requirements("back"), () -> NEW, LockFixture.NO_LIMITS);
    BuildRequirementResolver later =
        LockFixture.resolver(LockFixture.noUv(store, () -> indexes), InstantSource.fixed(NOW));

    assertThat(later.resolve("bar 2.0", requirements("back"), () -> NEW, LockFixture.NO_LIMITS))
        .isEqualTo(first);

    wheel(links, "back", "1.1");
    assertThat(
            names(
                resolver(indexes)
                    .resolve("foo 1.0", requirements("back"), () -> NEW, LockFixture.NO_LIMITS)))
        .containsExactly("back 1.1");
  }

  @Test
  void onlyWhatWasThereAsOfTheDateIsTaken() throws IOException {
    try (TestingIndex index = new TestingIndex()) {
      index.add(wheel(links, "back", "1.0"), "2020-01-01T00:00:00Z");
      index.add(wheel(links, "back", "2.0"), "2024-06-01T12:00:00Z");
      BuildRequirementResolver resolver = resolver(LockFixture.index(index.url("", "dated")));

      assertThat(
              names(
                  resolver.resolve(
                      "foo 1.0",
                      requirements("back"),
                      () -> List.of(at("2024-06-01T11:59:59.5Z", ResolutionCutoff.Reason.UPLOAD_TIME)),
                      LockFixture.NO_LIMITS)))
          .containsExactly("back 1.0");
      assertThat(
              names(
                  resolver.resolve(
                      "foo 1.0",
                      requirements("back"),
                      () -> List.of(at("2024-06-01T12:00:01Z", ResolutionCutoff.Reason.UPLOAD_TIME)),
                      LockFixture.NO_LIMITS)))
          .containsExactly("back 2.0");
    }
  }

  @Test
  void theNextDateIsTriedWhenNothingResolves() throws IOException {
    try (TestingIndex index = new TestingIndex()) {
      index.add(wheel(links, "back", "1.0"), "2020-01-01T00:00:00Z");
      ResolutionCutoff early = at("2019-01-01T00:00:00Z", ResolutionCutoff.Reason.UPLOAD_TIME);
      ResolutionCutoff newest = at("2021-01-01T00:00:00Z", ResolutionCutoff.Reason.NEWEST_IN_FILE);
      BuildRequirementResolver resolver = resolver(LockFixture.index(index.url("", "dated")));

      var resolved =
          resolver.resolve(
              "foo 1.0", requirements("back"), () -> List.of(early, newest), LockFixture.NO_LIMITS);

      assertThat(resolved.asOf()).contains(newest);
      Problem.Unresolved refused = refusal(resolver, List.of(early), "back");
      assertThat(refused.subject()).isEqualTo("foo 1.0");
      assertThat(refused.hint()).contains("--exclude-newer");
      assertThat(String.join("\n", refused.detail()))
          .contains("back")
          .contains("2019-01-01")
          .doesNotContain("exclude-newer-package");
    }
  }

  @Test
  void aProjectWithoutUploadTimesIsTakenAsOfTodayAndNamed() throws IOException {
    try (TestingIndex index = new TestingIndex()) {
      index.add(wheel(links, "back", "1.0", "Requires-Dist: low"), "");
      index.add(wheel(links, "low", "2.0"), "");
      IndexConfiguration indexes = LockFixture.index(index.url("", "undated"));
      var resolved =
          resolver(indexes)
              .resolve("foo 1.0", requirements("back"), () -> NEW, LockFixture.NO_LIMITS);

      assertThat(names(resolved)).containsExactly("back 1.0", "low 2.0");
      assertThat(resolved.undated()).extracting(Object::toString).containsExactly("back", "low");

      int asked = index.requests().size();
      assertThat(
              resolver(indexes)
                  .resolve("foo 1.0", requirements("back"), () -> NEW, LockFixture.NO_LIMITS))
          .isEqualTo(resolved);
      assertThat(index.requests()).hasSize(asked);
      InstantSource tomorrow = InstantSource.fixed(NOW.plus(Duration.ofDays(1)));
      UvRunner none = LockFixture.noUv(store, () -> indexes);
      AsamanException e =
          catchThrowableOfType(
              AsamanException.class,
              () ->
                  LockFixture.resolver(none, tomorrow)
                      .resolve("foo", requirements("back"), () -> NEW, LockFixture.NO_LIMITS));
      assertThat(e.problem()).isInstanceOf(Problem.BadTool.class);
    }
  }

  @Test
  void theFirstIndexThatHasAProjectIsTheOnlyOne() throws IOException {
    try (TestingIndex first = new TestingIndex();
        TestingIndex second = new TestingIndex()) {
      first.add(wheel(links.resolve("1"), "back", "1.0"), "2020-01-01T00:00:00Z");
      second.add(wheel(links.resolve("2"), "back", "9.0"), "2020-01-01T00:00:00Z");
      second.add(wheel(links.resolve("2"), "low", "2.0"), "2020-01-01T00:00:00Z");
      IndexConfiguration indexes =
          LockFixture.index(first.url("", "dated"), first.url("", "no"), second.url("", "dated"));

      var resolved =
          resolver(indexes)
              .resolve("foo 1.0", requirements("back", "low"), () -> NEW, LockFixture.NO_LIMITS);

      assertThat(names(resolved)).containsExactly("back 1.0", "low 2.0");
      assertThat(second.requests()).noneMatch(request -> request.contains("/back/"));
    }
  }

  @Test
  void anIndexThatDoesNotAnswerIsNotAskedAsOfAnotherDate() throws IOException {
    TestingIndex index = new TestingIndex();
    index.close();
    ResolutionCutoff early = at("2019-01-01T00:00:00Z", ResolutionCutoff.Reason.UPLOAD_TIME);
    BuildRequirementResolver resolver = resolver(LockFixture.index(index.url("", "dated")));

    Problem.Unresolved refused = refusal(resolver, List.of(early, NEW.getFirst()), "back");

    assertThat(refused.hint()).contains("network");
    assertThat(Files.readAllLines(runs())).hasSize(1);
  }

  @Test
  void anIndexThatWantsOtherCredentialsIsNamedAsSuch() throws IOException {
    try (TestingIndex index = new TestingIndex()) {
      BuildRequirementResolver resolver = resolver(LockFixture.index(index.url("me:hunter2@", "forbidden")));

      AsamanException error =
          catchThrowableOfType(
                  SetupException.class,
                  () ->
                      resolver.resolve(
                          "foo 1.0", requirements("back"), () -> NEW, LockFixture.NO_LIMITS))
              .fault();
      Problem.IndexFailed refused = (Problem.IndexFailed) error.problem();

      assertThat(refused.hint()).contains("credentials");
      assertThat(error).hasMessageContaining("status 403");
      assertThat(refused.toString()).doesNotContain("hunter2");
    }
  }

  @Test
  void credentialsReachTheirIndexAndNoMessageOrMemory() throws IOException {
    try (TestingIndex index = new TestingIndex()) {
      index.add(wheel(links, "back", "1.0"), "2020-01-01T00:00:00Z");
      IndexConfiguration indexes = LockFixture.index(index.url("me:hunter2@", "dated"));

      resolver(indexes).resolve("foo 1.0", requirements("back"), () -> NEW, LockFixture.NO_LIMITS);

      assertThat(index.requests()).anyMatch(request -> request.contains(" Basic "));
      index.close();
      Problem.Unresolved refused = refusal(resolver(indexes), NEW, "low");
      assertThat(refused.hint()).contains("network");
      assertThat(refused.mayPass()).isTrue();
      assertThat(refused.toString()).contains("Failed to fetch").doesNotContain("hunter2");
      try (var files = Files.walk(store.root().resolve("ac"))) {
        assertThat(files.filter(Files::isRegularFile))
            .isNotEmpty()
            .allSatisfy(file -> assertThat(file).content().doesNotContain("hunter2"));
      }
    }
  }

  @Test
  void whatNoIndexHasOrHasNoWheelsIsRefusedWithTheResolversWords() throws IOException {
    Files.createDirectories(links);
    Files.writeString(links.resolve("low-1.0.tar.gz"), "an sdist");
    BuildRequirementResolver resolver = resolver(LockFixture.folder(links));

    Problem.Unresolved missing = refusal(resolver, NEW, "nowhere");
    Problem.Unresolved sdist = refusal(resolver, NEW, "low");
    Problem.Unresolved url = refusal(resolver, NEW, "low @ file:///low-1.0-py3-none-any.whl");

    assertThat(missing.detail().getFirst()).startsWith("error: No solution found");
    assertThat(missing.hint()).contains("--find-links");
    assertThat(sdist.hint()).contains("has no wheel for this Python");
    assertThat(String.join("\n", sdist.detail())).doesNotContain("--no-build");
    assertThat(url.detail()).containsExactly("required from an address instead of an index: low");
  }

  @Test
  void manyThreadsThatWantTheSameResolutionDoTheWorkOnce() throws Exception {
    wheel(links, "back", "1.0");
    IndexConfiguration indexes = LockFixture.folder(links);
    BuildRequirementResolver resolver = resolver(indexes);
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<ResolvedBuildRequirements>> results =
          IntStream.range(0, 20)
              .mapToObj(i ->
                  threads.submit(() ->
                      resolver.resolve(
                          "foo " + i, requirements("back"), () -> NEW, LockFixture.NO_LIMITS)))
              .toList();
      for (Future<ResolvedBuildRequirements> result : results) {
        assertThat(names(result.get())).containsExactly("back 1.0");
      }
    }
    assertThat(Files.readAllLines(runs())).hasSize(1);
  }

  @Test
  void archivesDateToolsWithoutUploadTimes() throws IOException {
    try (TestingIndex index = new TestingIndex()) {
      for (int year = 2018; year <= 2022; year++) {
        Path file = wheel(links, "back", year + ".0");
        try (var zip = java.nio.file.FileSystems.newFileSystem(file);
            var members = Files.walk(zip.getPath("/"))) {
          for (Path member : members.filter(Files::isRegularFile).toList()) {
            Files.setLastModifiedTime(
                member, FileTime.from(Instant.parse(year + "-06-01T00:00:00Z")));
          }
        }
        index.add(file, "");
      }
      BuildRequirementResolver resolver = resolver(LockFixture.index(index.url("", "undated")));
      List<ResolutionCutoff> date = List.of(ResolutionCutoff.parse("2020-01-01"));
      assertThat(
              names(
                  resolver.resolve("foo", requirements("back"), () -> date, LockFixture.NO_LIMITS)))
          .containsExactly("back 2019.0");
      var newer =
          resolver.resolve("foo", requirements("back>2021"), () -> date, LockFixture.NO_LIMITS);
      assertThat(newer.dateWarning().orElseThrow())
          .contains("back 2022.0", "--exclude-newer 2020-01-01");
    }
  }
}
