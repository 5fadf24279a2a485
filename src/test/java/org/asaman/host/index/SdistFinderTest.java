package org.asaman.host.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Backoff;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SdistFinderTest {
  private static final ProjectName FOO = ProjectName.of("foo");
  private static final Version VERSION_1_0 = Version.parse("1.0");
  private static final Version PYTHON = Version.parse("3.11.7");
  private static final Map<String, Object> NO_HASH = Map.of("hashes", Map.of());

  @TempDir Path folder;
  private final FakeIndex server = new FakeIndex();

  private DiskCacheStore store;

  @BeforeEach
  void openCache(@TempDir Path cacheFolder) {
    store = DiskCacheStore.open(cacheFolder);
  }

  @AfterEach
  void close() {
    store.close();
    server.close();
  }

  private SdistFinder createFinder(Path... findLinks) {
    PackageIndexOptions options =
        new PackageIndexOptions(
            Optional.of(server.indexUrl()),
            List.of(),
            List.of(),
            /* noIndex= */ false,
            List.of(findLinks).stream().map(Path::toUri).toList(),
            List.of());
    return new SdistFinder(
        new PackageIndexClient(
            options,
            () -> IndexConfiguration.of().withOptions(options),
            Map.of(),
            new Backoff(Duration.ofMillis(1), Duration.ofMillis(1)),
            Optional.empty()));
  }

  private static byte[] bytes(String content) {
    return content.getBytes(StandardCharsets.UTF_8);
  }

  /// Returns the SHA-256 of a file on the fake index. In these tests, a file's content is simply
  /// its name.
  private static Hash hash(String fileName) {
    return new Hash("sha256", FakeIndex.sha256(bytes(fileName)));
  }

  private SdistFinderTest publish(String fileName, Map<String, Object> extraFields) {
    server.add("foo", fileName, bytes(fileName), extraFields);
    return this;
  }

  private SdistFinderTest publish(String... fileNames) {
    List.of(fileNames).forEach(fileName -> publish(fileName, Map.of()));
    return this;
  }

  private static List<String> fileNames(List<SdistCandidate> sdists) {
    return sdists.stream().map(sdist -> sdist.file().filename()).toList();
  }

  @Test
  void selectsSdistByHashWithoutDownloading() {
    publish("foo-1.0.tar.gz", "foo-1.0.zip", "foo-1.0-py3-none-any.whl", "foo-1.0.1.tar.gz");

    assertThat(
            fileNames(
                createFinder()
                    .findPinned(FOO, VERSION_1_0, List.of(hash("x"), hash("foo-1.0.zip")))))
        .containsExactly("foo-1.0.zip");
    assertThat(
            fileNames(
                createFinder()
                    .findPinned(
                        FOO, VERSION_1_0, List.of(hash("foo-1.0.zip"), hash("foo-1.0.tar.gz")))))
        .containsExactly("foo-1.0.tar.gz", "foo-1.0.zip");
    assertThat(server.countRequests("/files/foo-1.0.zip")).isZero();
  }

  @Test
  void matchesEquivalentVersionSpellings() {
    publish("foo-1.tar.gz", "foo-1.0.1.tar.gz", "foo-11.0.tar.gz", "foo-bar-1.0.tar.gz");

    assertThat(fileNames(createFinder().findPinned(FOO, VERSION_1_0, List.of())))
        .containsExactly("foo-1.tar.gz");
  }

  @Test
  void acceptsYankedSdistWhenPinned() {
    publish("foo-1.0.tar.gz", Map.of("yanked", true));

    assertThat(createFinder().findPinned(FOO, VERSION_1_0, List.of(hash("foo-1.0.tar.gz"))))
        .hasSize(1);
  }

  @Test
  void findsSdistByHashEvenIfIndexListsNoHashes() throws IOException {
    publish("foo-1.0.tar.gz", NO_HASH).publish("foo-1.0.zip", NO_HASH);
    List<Hash> allowedHashes = List.of(hash("foo-1.0.zip"));
    SdistFinder finder = createFinder();

    SdistFinder.FetchedSdist download =
        finder.fetch(finder.findPinned(FOO, VERSION_1_0, allowedHashes), allowedHashes, store);

    assertThat(download.sdist().file().filename()).isEqualTo("foo-1.0.zip");
    assertThat(store.read(download.digest())).isEqualTo(bytes("foo-1.0.zip"));
  }

  @Test
  void failsIfNoDownloadedSdistHasPinnedHash() {
    publish("foo-1.0.tar.gz", NO_HASH).publish("foo-1.0.zip", NO_HASH);
    List<Hash> allowedHashes = List.of(hash("x"));
    SdistFinder finder = createFinder();

    assertProblem(
        Problem.HashMismatch.class,
        () ->
            finder.fetch(finder.findPinned(FOO, VERSION_1_0, allowedHashes), allowedHashes, store));
  }

  @Test
  void givesUpAfterTenSdistsWithWrongHash() {
    for (int i = 0; i < 20; i++) {
      publish("foo-1.0" + ".0".repeat(i) + ".tar.gz", NO_HASH);
    }
    List<Hash> allowedHashes = List.of(hash("x"));
    SdistFinder finder = createFinder();

    assertProblem(
        Problem.HashMismatch.class,
        () ->
            finder.fetch(finder.findPinned(FOO, VERSION_1_0, allowedHashes), allowedHashes, store));
    assertThat(server.requests()).hasSize(1 + 10);
  }

  @Test
  void normalizesSdistFileName() {
    server.add("a.b", "A..B-v1.0.TAR.tar.gz", bytes("x"), Map.of());
    server.add("a.b", "A.B-v1.0-1.tgz", bytes("x"), Map.of());
    SdistFinder finder = createFinder();
    ProjectName project = ProjectName.of("a-b");

    List<SdistCandidate> sdists = finder.findPinned(project, Version.parse("1.0.post1"), List.of());

    assertThat(sdists.getFirst().normalizedFileName()).isEqualTo("a_b-1.0.post1.tgz");
  }

  @Test
  void skipsIndexIfFindLinksHasMatch() throws IOException {
    Files.writeString(folder.resolve("foo-1.0.tar.gz"), "foo-1.0.tar.gz");

    SdistFinder finder = createFinder(folder);
    List<Hash> allowedHashes = List.of(hash("foo-1.0.tar.gz"));
    assertThat(finder.findPinned(FOO, VERSION_1_0, allowedHashes)).hasSize(1);
    assertThat(server.requests()).isEmpty();
  }

  @Test
  void queriesIndexIfFindLinksFileHasWrongHash() throws IOException {
    publish("foo-1.0.tar.gz");
    Files.writeString(folder.resolve("foo-1.0.tar.gz"), "another file");

    SdistFinder finder = createFinder(folder);
    assertThat(
            finder
                .findPinned(FOO, VERSION_1_0, List.of(hash("foo-1.0.tar.gz")))
                .getFirst()
                .file()
                .url())
        .isEqualTo(server.url("/files/foo-1.0.tar.gz"));
  }

  @Test
  void failsIfPinnedHashesMatchOnlyWheels() {
    publish("foo-1.0.tar.gz", "foo-1.0-py3-none-any.whl");

    assertProblem(
            Problem.NotFound.class,
            () ->
                createFinder()
                    .findPinned(FOO, VERSION_1_0, List.of(hash("foo-1.0-py3-none-any.whl"))))
        .hasMessageContaining("your hashes match only foo-1.0-py3-none-any.whl")
        .hasMessageContaining("foo-1.0.tar.gz");
  }

  @Test
  void reportsThatVersionHasOnlyWheels() {
    publish("foo-1.0-py3-none-any.whl", "foo-1.1.tar.gz");

    assertProblem(
            Problem.NotFound.class,
            () -> createFinder().findPinned(FOO, VERSION_1_0, List.of(hash("x"))))
        .hasMessageContaining("source distribution of foo 1.0")
        .hasMessageContaining("this version has only wheels");
  }

  @Test
  void reportsExpectedAndActualHashOnMismatch() {
    publish("foo-1.0.tar.gz");

    assertProblem(
            Problem.HashMismatch.class,
            () -> createFinder().findPinned(FOO, VERSION_1_0, List.of(hash("x"))))
        .hasMessageContaining(hash("x").toString())
        .hasMessageContaining(hash("foo-1.0.tar.gz").toString());
  }

  @Test
  void reportsSearchedLocationsForMissingRelease() {
    publish("foo-1.1.tar.gz");

    assertProblem(
            Problem.NotFound.class, () -> createFinder().findPinned(FOO, VERSION_1_0, List.of()))
        .hasMessageContaining("foo 1.0: not found in " + server.url("/simple/"));
    assertProblem(
            Problem.NotFound.class,
            () -> createFinder(folder).findPinned(ProjectName.of("bar"), VERSION_1_0, List.of()))
        .hasMessageContaining("bar: not found in " + folder + ", " + server.url("/simple/"));
  }

  @ParameterizedTest
  @CsvSource({
    "'', IF_NEEDED, foo-1.9.tar.gz",
    "'<1.5', IF_NEEDED, foo-1.0.tar.gz",
    "'', ALLOW, foo-2.0rc1.tar.gz",
    "'>=2.0rc1', IF_NEEDED, foo-2.0rc1.tar.gz",
    "'>=1.95', IF_NEEDED, foo-2.0rc1.tar.gz", // Only a prerelease satisfies >=1.95.
  })
  void selectsNewestCompatibleVersionLikePip(
      String specifier, PrereleaseMode prereleases, String expected) {
    publish("foo-1.0.tar.gz", "foo-1.9.tar.gz", "foo-2.0rc1.tar.gz", "foo-1.9.5-py3-none-any.whl")
        .publish("foo-3.0.tar.gz", Map.of("yanked", ""))
        .publish("foo-1.9.1.tar.gz", Map.of("requires-python", ">=3.12"))
        .publish("foo-0.1.tar.gz", Map.of("requires-python", "nonsense"));
    server.setPageFormat(FakeIndex.PageFormat.HTML);

    SdistCandidate sdist =
        createFinder()
            .selectBest(FOO, VersionSpecifierSet.parse(specifier), prereleases, PYTHON, List.of());

    assertThat(sdist.file().filename()).isEqualTo(expected);
  }

  @Test
  void ignoresInvalidRequiresPython() {
    publish("foo-0.1.tar.gz", Map.of("requires-python", "nonsense"));

    assertThat(
            createFinder()
                .selectBest(
                    FOO, VersionSpecifierSet.ANY, PrereleaseMode.IF_NEEDED, PYTHON, List.of()))
        .isNotNull();
  }

  @Test
  void skipsNewerVersionThatDoesNotMatchPinnedHash() {
    publish("foo-1.0.tar.gz", "foo-1.9.tar.gz");

    SdistCandidate sdist =
        createFinder()
            .selectBest(
                FOO,
                VersionSpecifierSet.ANY,
                PrereleaseMode.IF_NEEDED,
                PYTHON,
                List.of(hash("foo-1.0.tar.gz")));

    assertThat(sdist.version()).isEqualTo(VERSION_1_0);
  }

  @Test
  void reportsAvailableVersionsIfNoneMatches() {
    publish("foo-1.0.tar.gz", "foo-1.9.tar.gz");

    assertProblem(
            Problem.NotFound.class,
            () ->
                createFinder()
                    .selectBest(
                        FOO,
                        VersionSpecifierSet.parse(">=2"),
                        PrereleaseMode.IF_NEEDED,
                        PYTHON,
                        List.of()))
        .hasMessageContaining("source distribution of foo >=2")
        .hasMessageContaining("a version that has an sdist: 1.9, 1.0");
  }

  private static org.assertj.core.api.AbstractThrowableAssert<?, ?> assertProblem(
      Class<? extends Problem> type, org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
    return assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            AsamanException.class, e -> assertThat(e.problem()).isInstanceOf(type));
  }
}
