package org.asaman.build.buildenv.resolver;

import static org.asaman.build.buildenv.resolver.RequirementResolverFixture.CUTOFF_NOW;
import static org.asaman.build.buildenv.resolver.RequirementResolverFixture.NOW;
import static org.asaman.build.buildenv.resolver.RequirementResolverFixture.requirements;
import static org.asaman.build.buildenv.resolver.RequirementResolverFixture.writeWheel;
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
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Problem;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildRequirementResolverTest {
  @TempDir Path folder;
  private DiskCacheStore store;
  private Path findLinks;

  @BeforeEach
  void openStore() {
    store = DiskCacheStore.open(folder.resolve("store"));
    findLinks = folder.resolve("my links");
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  /// Returns a resolver that runs uv through a wrapper script. The script logs each call to
  /// [#uvInvocationLog], so that tests can count the calls.
  private BuildRequirementResolver resolver(IndexConfiguration indexes) {
    Path uv = folder.resolve("uv");
    try {
      Files.writeString(
          uv,
          "#!/bin/sh\necho >> "
              + uvInvocationLog()
              + "\nexec "
              + TestPrerequisites.findUv()
              + " \"$@\"\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    assertThat(uv.toFile().setExecutable(true)).isTrue();
    return RequirementResolverFixture.resolver(
        new UvRunner(uv, "test", store, () -> indexes, System.getenv()), InstantSource.fixed(NOW));
  }

  private Path uvInvocationLog() {
    return folder.resolve("runs");
  }

  private static Problem.UnresolvedBuildRequirements resolveExpectingFailure(
      BuildRequirementResolver resolver, List<ExcludeNewerCutoff> cutoffs, String... requirements) {
    AsamanException e =
        catchThrowableOfType(
            AsamanException.class,
            () ->
                resolver.resolve(
                    "foo 1.0",
                    requirements(requirements),
                    () -> cutoffs,
                    RequirementResolverFixture.NO_CONSTRAINTS));
    return (Problem.UnresolvedBuildRequirements) e.problem();
  }

  private static List<String> pinnedReleases(ResolvedBuildRequirements resolved) {
    return resolved.pins().stream().map(pin -> pin.name() + " " + pin.version()).toList();
  }

  private static ExcludeNewerCutoff cutoff(String time, ExcludeNewerCutoff.Reason reason) {
    return new ExcludeNewerCutoff(Instant.parse(time), reason);
  }

  @Test
  void resolvesTransitiveDependenciesWithHashes() throws IOException {
    Path backendWheel =
        writeWheel(
            findLinks, "back", "1.5", "Requires-Dist: low", "Requires-Dist: opt; extra == 'more'");
    writeWheel(findLinks, "back", "2.0");
    writeWheel(findLinks, "low", "3");
    writeWheel(findLinks, "opt", "4");

    var resolved =
        resolver(RequirementResolverFixture.findLinksConfig(findLinks))
            .resolve(
                "foo 1.0",
                requirements("back[more]<2"),
                () -> CUTOFF_NOW,
                RequirementResolverFixture.NO_CONSTRAINTS);

    assertThat(pinnedReleases(resolved)).containsExactly("back 1.5", "low 3", "opt 4");
    assertThat(resolved.pins().getFirst().hashes())
        .extracting(Object::toString)
        .containsExactly("sha256:" + Digest.of(Files.readAllBytes(backendWheel)).hash());
    assertThat(resolved.cutoff()).contains(CUTOFF_NOW.getFirst());
    assertThat(resolved.undatedProjects()).isEmpty();
  }

  @Test
  void doesNotRunUvWhenAllRequirementMarkersAreFalse() {
    UvRunner missingUv =
        RequirementResolverFixture.missingUv(
            store,
            () -> {
              throw new AssertionError("asked for");
            });
    BuildRequirementResolver resolver =
        RequirementResolverFixture.resolver(missingUv, InstantSource.fixed(NOW));

    var resolved =
        resolver.resolve(
            "foo 1.0",
            requirements("gone; python_version < '3'"),
            () -> {
              throw new AssertionError("asked for");
            },
            RequirementResolverFixture.NO_CONSTRAINTS);

    assertThat(resolved).isEqualTo(ResolvedBuildRequirements.NONE);
  }

  @Test
  void cachesResolutionUntilFindLinksChange() throws IOException {
    writeWheel(findLinks, "back", "1.0");
    IndexConfiguration indexes = RequirementResolverFixture.findLinksConfig(findLinks);
    var first =
        resolver(indexes)
            .resolve(
                "foo 1.0",
                requirements("back"),
                () -> CUTOFF_NOW,
                RequirementResolverFixture.NO_CONSTRAINTS);
    BuildRequirementResolver resolverWithoutUv =
        RequirementResolverFixture.resolver(
            RequirementResolverFixture.missingUv(store, () -> indexes), InstantSource.fixed(NOW));

    assertThat(
            resolverWithoutUv.resolve(
                "bar 2.0",
                requirements("back"),
                () -> CUTOFF_NOW,
                RequirementResolverFixture.NO_CONSTRAINTS))
        .isEqualTo(first);

    writeWheel(findLinks, "back", "1.1");
    assertThat(
            pinnedReleases(
                resolver(indexes)
                    .resolve(
                        "foo 1.0",
                        requirements("back"),
                        () -> CUTOFF_NOW,
                        RequirementResolverFixture.NO_CONSTRAINTS)))
        .containsExactly("back 1.1");
  }

  @Test
  void excludesReleasesUploadedAfterCutoff() throws IOException {
    try (FakeWheelIndex index = new FakeWheelIndex()) {
      index.add(writeWheel(findLinks, "back", "1.0"), "2020-01-01T00:00:00Z");
      index.add(writeWheel(findLinks, "back", "2.0"), "2024-06-01T12:00:00Z");
      BuildRequirementResolver resolver =
          resolver(RequirementResolverFixture.indexConfig(index.url("", "dated")));

      assertThat(
              pinnedReleases(
                  resolver.resolve(
                      "foo 1.0",
                      requirements("back"),
                      () ->
                          List.of(
                              cutoff(
                                  "2024-06-01T11:59:59.5Z", ExcludeNewerCutoff.Reason.UPLOAD_TIME)),
                      RequirementResolverFixture.NO_CONSTRAINTS)))
          .containsExactly("back 1.0");
      assertThat(
              pinnedReleases(
                  resolver.resolve(
                      "foo 1.0",
                      requirements("back"),
                      () ->
                          List.of(
                              cutoff(
                                  "2024-06-01T12:00:01Z", ExcludeNewerCutoff.Reason.UPLOAD_TIME)),
                      RequirementResolverFixture.NO_CONSTRAINTS)))
          .containsExactly("back 2.0");
    }
  }

  @Test
  void retriesWithLaterExcludeNewerDateOnFailure() throws IOException {
    try (FakeWheelIndex index = new FakeWheelIndex()) {
      index.add(writeWheel(findLinks, "back", "1.0"), "2020-01-01T00:00:00Z");
      ExcludeNewerCutoff earlyCutoff =
          cutoff("2019-01-01T00:00:00Z", ExcludeNewerCutoff.Reason.UPLOAD_TIME);
      ExcludeNewerCutoff laterCutoff =
          cutoff("2021-01-01T00:00:00Z", ExcludeNewerCutoff.Reason.NEWEST_IN_FILE);
      BuildRequirementResolver resolver =
          resolver(RequirementResolverFixture.indexConfig(index.url("", "dated")));

      var resolved =
          resolver.resolve(
              "foo 1.0",
              requirements("back"),
              () -> List.of(earlyCutoff, laterCutoff),
              RequirementResolverFixture.NO_CONSTRAINTS);

      assertThat(resolved.cutoff()).contains(laterCutoff);
      // Without a later date, the index's first release of the tool serves, unless the user
      // has chosen the date.
      assertThat(
              resolver
                  .resolve(
                      "foo 1.0",
                      requirements("back"),
                      () -> List.of(earlyCutoff),
                      RequirementResolverFixture.NO_CONSTRAINTS)
                  .cutoff()
                  .map(ExcludeNewerCutoff::reason))
          .contains(ExcludeNewerCutoff.Reason.INSTALLER);
      Problem.UnresolvedBuildRequirements problem =
          resolveExpectingFailure(
              resolver, List.of(ExcludeNewerCutoff.parse("2019-01-01")), "back");
      assertThat(problem.subject()).isEqualTo("foo 1.0");
      assertThat(Hint.join(problem.hints())).contains("--exclude-newer");
      assertThat(String.join("\n", problem.resolverOutput()))
          .contains("back")
          .contains("2019-01-01")
          .doesNotContain("exclude-newer-package");
    }
  }

  @Test
  void cachedResultExpiresDailyIfIndexLacksUploadTimes() throws IOException {
    try (FakeWheelIndex index = new FakeWheelIndex()) {
      index.add(writeWheel(findLinks, "back", "1.0", "Requires-Dist: low"), "");
      index.add(writeWheel(findLinks, "low", "2.0"), "");
      IndexConfiguration indexes = RequirementResolverFixture.indexConfig(index.url("", "undated"));
      var resolved =
          resolver(indexes)
              .resolve(
                  "foo 1.0",
                  requirements("back"),
                  () -> CUTOFF_NOW,
                  RequirementResolverFixture.NO_CONSTRAINTS);

      assertThat(pinnedReleases(resolved)).containsExactly("back 1.0", "low 2.0");
      assertThat(resolved.undatedProjects())
          .extracting(Object::toString)
          .containsExactly("back", "low");

      int requestCount = index.requests().size();
      assertThat(
              resolver(indexes)
                  .resolve(
                      "foo 1.0",
                      requirements("back"),
                      () -> CUTOFF_NOW,
                      RequirementResolverFixture.NO_CONSTRAINTS))
          .isEqualTo(resolved);
      assertThat(index.requests()).hasSize(requestCount);
      InstantSource tomorrow = InstantSource.fixed(NOW.plus(Duration.ofDays(1)));
      UvRunner missingUv = RequirementResolverFixture.missingUv(store, () -> indexes);
      AsamanException e =
          catchThrowableOfType(
              AsamanException.class,
              () ->
                  RequirementResolverFixture.resolver(missingUv, tomorrow)
                      .resolve(
                          "foo",
                          requirements("back"),
                          () -> CUTOFF_NOW,
                          RequirementResolverFixture.NO_CONSTRAINTS));
      assertThat(e.problem()).isInstanceOf(Problem.BadTool.class);
    }
  }

  @Test
  void usesOnlyFirstIndexThatHasProject() throws IOException {
    try (FakeWheelIndex first = new FakeWheelIndex();
        FakeWheelIndex second = new FakeWheelIndex()) {
      first.add(writeWheel(findLinks.resolve("1"), "back", "1.0"), "2020-01-01T00:00:00Z");
      second.add(writeWheel(findLinks.resolve("2"), "back", "9.0"), "2020-01-01T00:00:00Z");
      second.add(writeWheel(findLinks.resolve("2"), "low", "2.0"), "2020-01-01T00:00:00Z");
      IndexConfiguration indexes =
          RequirementResolverFixture.indexConfig(
              first.url("", "dated"), first.url("", "no"), second.url("", "dated"));

      var resolved =
          resolver(indexes)
              .resolve(
                  "foo 1.0",
                  requirements("back", "low"),
                  () -> CUTOFF_NOW,
                  RequirementResolverFixture.NO_CONSTRAINTS);

      assertThat(pinnedReleases(resolved)).containsExactly("back 1.0", "low 2.0");
      assertThat(second.requests()).noneMatch(request -> request.contains("/back/"));
    }
  }

  @Test
  void doesNotRerunUvWhenIndexIsUnreachable() throws IOException {
    FakeWheelIndex index = new FakeWheelIndex();
    index.close();
    ExcludeNewerCutoff earlyCutoff =
        cutoff("2019-01-01T00:00:00Z", ExcludeNewerCutoff.Reason.UPLOAD_TIME);
    BuildRequirementResolver resolver =
        resolver(RequirementResolverFixture.indexConfig(index.url("", "dated")));

    Problem.UnresolvedBuildRequirements problem =
        resolveExpectingFailure(resolver, List.of(earlyCutoff, CUTOFF_NOW.getFirst()), "back");

    assertThat(Hint.join(problem.hints())).contains("network");
    assertThat(Files.readAllLines(uvInvocationLog())).hasSize(1);
  }

  @Test
  void suggestsCheckingCredentialsOnHttp403() throws IOException {
    try (FakeWheelIndex index = new FakeWheelIndex()) {
      BuildRequirementResolver resolver =
          resolver(RequirementResolverFixture.indexConfig(index.url("me:hunter2@", "forbidden")));

      AsamanException error =
          catchThrowableOfType(
                  MachineSetupException.class,
                  () ->
                      resolver.resolve(
                          "foo 1.0",
                          requirements("back"),
                          () -> CUTOFF_NOW,
                          RequirementResolverFixture.NO_CONSTRAINTS))
              .error();
      Problem.IndexFailed problem = (Problem.IndexFailed) error.problem();

      assertThat(Hint.join(problem.message().hints())).contains("credentials");
      assertThat(error).hasMessageContaining("status 403");
      assertThat(problem.toString()).doesNotContain("hunter2");
    }
  }

  @Test
  void keepsIndexPasswordOutOfErrorsAndCache() throws IOException {
    try (FakeWheelIndex index = new FakeWheelIndex()) {
      index.add(writeWheel(findLinks, "back", "1.0"), "2020-01-01T00:00:00Z");
      IndexConfiguration indexes =
          RequirementResolverFixture.indexConfig(index.url("me:hunter2@", "dated"));

      resolver(indexes)
          .resolve(
              "foo 1.0",
              requirements("back"),
              () -> CUTOFF_NOW,
              RequirementResolverFixture.NO_CONSTRAINTS);

      assertThat(index.requests()).anyMatch(request -> request.contains(" Basic "));
      index.close();
      Problem.UnresolvedBuildRequirements problem =
          resolveExpectingFailure(resolver(indexes), CUTOFF_NOW, "low");
      assertThat(Hint.join(problem.hints())).contains("network");
      assertThat(problem.isTransient()).isTrue();
      assertThat(problem.toString()).contains("Failed to fetch").doesNotContain("hunter2");
      try (var files = Files.walk(store.root().resolve("ac"))) {
        assertThat(files.filter(Files::isRegularFile))
            .isNotEmpty()
            .allSatisfy(file -> assertThat(file).content().doesNotContain("hunter2"));
      }
    }
  }

  @Test
  void rejectsRequirementsThatHaveNoWheelOnIndex() throws IOException {
    Files.createDirectories(findLinks);
    Files.writeString(findLinks.resolve("low-1.0.tar.gz"), "an sdist");
    BuildRequirementResolver resolver =
        resolver(RequirementResolverFixture.findLinksConfig(findLinks));

    Problem.UnresolvedBuildRequirements missingProblem =
        resolveExpectingFailure(resolver, CUTOFF_NOW, "nowhere");
    Problem.UnresolvedBuildRequirements sdistOnlyProblem =
        resolveExpectingFailure(resolver, CUTOFF_NOW, "low");
    Problem.UnresolvedBuildRequirements urlProblem =
        resolveExpectingFailure(resolver, CUTOFF_NOW, "low @ file:///low-1.0-py3-none-any.whl");

    assertThat(missingProblem.resolverOutput().getFirst()).startsWith("error: No solution found");
    assertThat(Hint.join(missingProblem.hints())).contains("--find-links");
    assertThat(Hint.join(sdistOnlyProblem.hints()))
        .contains("a `--python` that the dependency has a wheel for");
    assertThat(String.join("\n", sdistOnlyProblem.resolverOutput())).doesNotContain("--no-build");
    assertThat(urlProblem.resolverOutput())
        .containsExactly(
            "direct URL requirements are not allowed, because their content can change: low");
  }

  @Test
  void runsUvOnceForConcurrentIdenticalRequests() throws Exception {
    writeWheel(findLinks, "back", "1.0");
    IndexConfiguration indexes = RequirementResolverFixture.findLinksConfig(findLinks);
    BuildRequirementResolver resolver = resolver(indexes);
    try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<ResolvedBuildRequirements>> results =
          IntStream.range(0, 20)
              .mapToObj(i ->
                  executor.submit(() ->
                      resolver.resolve(
                          "foo " + i,
                          requirements("back"),
                          () -> CUTOFF_NOW,
                          RequirementResolverFixture.NO_CONSTRAINTS)))
              .toList();
      for (Future<ResolvedBuildRequirements> result : results) {
        assertThat(pinnedReleases(result.get())).containsExactly("back 1.0");
      }
    }
    assertThat(Files.readAllLines(uvInvocationLog())).hasSize(1);
  }

  @Test
  void estimatesMissingUploadTimesFromZipTimestamps() throws IOException {
    try (FakeWheelIndex index = new FakeWheelIndex()) {
      for (int year = 2018; year <= 2022; year++) {
        Path file = writeWheel(findLinks, "back", year + ".0");
        try (var zip = java.nio.file.FileSystems.newFileSystem(file);
            var members = Files.walk(zip.getPath("/"))) {
          for (Path member : members.filter(Files::isRegularFile).toList()) {
            Files.setLastModifiedTime(
                member, FileTime.from(Instant.parse(year + "-06-01T00:00:00Z")));
          }
        }
        index.add(file, "");
      }
      BuildRequirementResolver resolver =
          resolver(RequirementResolverFixture.indexConfig(index.url("", "undated")));
      List<ExcludeNewerCutoff> cutoffs = List.of(ExcludeNewerCutoff.parse("2020-01-01"));
      assertThat(
              pinnedReleases(
                  resolver.resolve(
                      "foo",
                      requirements("back"),
                      () -> cutoffs,
                      RequirementResolverFixture.NO_CONSTRAINTS)))
          .containsExactly("back 2019.0");
      var resolvedPastCutoff =
          resolver.resolve(
              "foo",
              requirements("back>2021"),
              () -> cutoffs,
              RequirementResolverFixture.NO_CONSTRAINTS);
      assertThat(resolvedPastCutoff.missingUploadTimeWarning().orElseThrow().oneLine())
          .contains("back 2022.0", "`--exclude-newer` date 2020-01-01");
    }
  }
}
