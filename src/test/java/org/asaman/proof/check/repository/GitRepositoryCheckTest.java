package org.asaman.proof.check.repository;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.index.IndexOptionsFixture;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.source.git.FakeGitServer;
import org.asaman.formats.config.GitRepositoryConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.source.ReleaseToCommitComparerFixture;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.GitRepositoryCheckResult.ClaimedBy;
import org.asaman.proof.model.GitRepositoryCheckResult.Obstacle;
import org.asaman.proof.model.GitRepositoryCheckResult.Reason;
import org.asaman.proof.model.GitRepositoryCheckResult.Source;
import org.asaman.proof.model.GitRepositoryCheckResult.Status;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GitRepositoryCheckTest {
  private static final String REPO = "o/demo";
  private static final String URL = "https://github.com/o/demo";
  private static final String CLEAN = "value = 1\n";
  private static final String MARKED = CLEAN + "print('marker')\n";
  @TempDir Path folder;
  private FakeGitServer host;
  private DiskCacheStore store;
  private final List<ProgressEvent> events = new ArrayList<>();
  private final FakeIndex served = new FakeIndex();
  private GitRepositoryConfig config = GitRepositoryConfig.NONE;

  @BeforeEach
  void start() throws Exception {
    host = new FakeGitServer(folder);
    store = DiskCacheStore.open(folder.resolve("cache"));
  }

  @AfterEach
  void stop() {
    host.close();
    store.close();
    served.close();
  }

  private static Map<String, String> project(String prefix, String code) {
    return Map.of(
        prefix + "pyproject.toml",
        "[project]\nname = 'demo'\ndynamic = ['version']\n",
        prefix + "backend/own.py",
        "# backend\n",
        prefix + "module.py",
        code);
  }

  private String commit(String code) throws Exception {
    return host.commit(REPO, project("", code));
  }

  private void git(String words) throws Exception {
    host.git(REPO, words.split(" ", -1));
  }

  private void publish(String version, String url, String code) throws Exception {
    publish(version, "Project-URL: Source, " + url, code, Map.of());
  }

  private void publish(String version, String metadata, String code, Map<String, Object> listed)
      throws Exception {
    SdistBuilder sdist =
        new SdistBuilder("demo", version)
            .file(
                "PKG-INFO",
                "Metadata-Version: 2.1\nName: demo\nVersion: " + version + "\n" + metadata + "\n");
    project("", code).forEach(sdist::file);
    served.add(
        "demo", "demo-" + version + ".tar.gz", Files.readAllBytes(sdist.write(folder)), listed);
  }

  private GitRepositoryCheckResult check(String version) throws Exception {
    Release release = Release.parse("demo==" + version);
    PackageIndexClient index =
        new PackageIndexClient(
            IndexOptionsFixture.DEFAULT, () -> IndexConfiguration.of(served.index()), Map.of());
    DistributionFile file =
        index.findProject(release.name()).orElseThrow().files().stream()
            .filter(one -> one.filename().equals("demo-" + version + ".tar.gz"))
            .findFirst()
            .orElseThrow();
    return new GitRepositoryCheck(store, index, config, host.createEnvironment(""), events::add)
        .check(
            release,
            file,
            folder.resolve(file.filename()),
            ReleaseToCommitComparerFixture::compare);
  }

  private Source verified(String version) throws Exception {
    GitRepositoryCheckResult outcome = check(version);
    assertThat(outcome.status()).as(outcome.toString()).isEqualTo(Status.VERIFIED);
    return outcome.source().orElseThrow();
  }

  private GitRepositoryCheckResult fails(String version, Status status, Reason... reasons)
      throws Exception {
    GitRepositoryCheckResult outcome = check(version);
    assertThat(outcome.status()).as(outcome.toString()).isEqualTo(status);
    assertThat(outcome.obstacles()).extracting(Obstacle::reason).containsExactly(reasons);
    return outcome;
  }

  @Test
  void namesTheCommitAndReportsItsTagOnceMoved() throws Exception {
    String commit = commit(CLEAN);
    git("tag -am release v1.0");
    String later = commit(CLEAN);
    publish("1.0", URL, CLEAN);
    assertThat(verified("1.0"))
        .isEqualTo(
            new Source(
                URL,
                ClaimedBy.METADATA,
                Optional.of(commit),
                Optional.of("v1.0"),
                Optional.of("main"),
                ""));
    git("tag -f v1.0");
    for (int run = 0; run < 2; run++) {
      assertThat(fails("1.0", Status.DIFFERS, Reason.TAG_MOVED).obstacles().getFirst().detail())
          .contains(commit, later);
    }
  }

  @Test
  void aReleaseWithoutATagNeedsACommitOnABranch() throws Exception {
    String commit = commit(CLEAN);
    commit("value = 2\n");
    publish("1.0", URL, CLEAN);
    publish("1.1", URL, MARKED);
    assertThat(verified("1.0").commit()).contains(commit);
    git("checkout --detach");
    commit(MARKED);
    git("update-ref refs/pull/1/head HEAD");
    assertThat(fails("1.1", Status.DIFFERS, Reason.NO_COMMIT).findings())
        .extracting(VerificationFinding::member)
        .containsExactly("module.py");
    git("branch stable");
    assertThat(verified("1.1").branch()).contains("stable");
  }

  @Test
  void aCleanTagYieldsOnlyToALaterCommitOfTheMainBranch() throws Exception {
    commit(MARKED);
    commit(CLEAN);
    git("tag 1.0");
    git("checkout -b side");
    String later = commit(MARKED);
    git("tag other-1.0");
    publish("1.0", URL, MARKED);
    assertThat(fails("1.0", Status.DIFFERS).findings())
        .extracting(VerificationFinding::member)
        .containsExactly("module.py");
    git("branch -f main");
    assertThat(verified("1.0").commit()).contains(later);
  }

  @Test
  void aTagCountsOnlyWhileABranchHasItsTree() throws Exception {
    commit(CLEAN);
    git("checkout --detach");
    commit(MARKED);
    git("tag 1.0");
    publish("1.0", URL, MARKED);
    fails("1.0", Status.DIFFERS, Reason.NOT_ON_BRANCH);
    git("commit --amend -m squashed");
    git("branch stable");
    assertThat(verified("1.0").branch()).contains("stable");
    git("branch -D stable");
    fails("1.0", Status.DIFFERS, Reason.NOT_ON_BRANCH);
  }

  @Test
  void findsTheTagAndFolderInAMonorepo() throws Exception {
    host.commit(REPO, project("libs/core/", "core = 1\n"));
    git("tag 1.0");
    host.commit(REPO, project("libs/demo/", CLEAN));
    git("tag demo/v1.0");
    String untagged = host.commit(REPO, project("libs/demo/", MARKED));
    publish("1.0", URL, CLEAN);
    publish("1.1", URL, MARKED);
    assertThat(verified("1.0"))
        .returns("libs/demo", Source::folder)
        .returns(Optional.of("demo/v1.0"), Source::tag);
    assertThat(verified("1.1"))
        .returns("libs/demo", Source::folder)
        .returns(Optional.of(untagged), Source::commit);
  }

  @Test
  void anotherRepositoryFailsUnlessTheOldNameLeadsToIt() throws Exception {
    commit(CLEAN);
    git("clone -q . ../fork");
    host.commit("o/fork", project("", MARKED));
    publish("1.0", URL, CLEAN);
    for (String version : List.of("1.1", "1.2")) {
      host.git("o/fork", "tag", version);
      publish(version, "https://github.com/o/fork", MARKED);
      assertThat(
              fails(version, Status.DIFFERS, Reason.OTHER_REPOSITORY)
                  .obstacles()
                  .getFirst()
                  .detail())
          .isEqualTo("1.0 names " + URL);
    }
    host.redirects.put("/o/demo", "/o/gone");
    fails("1.2", Status.UNKNOWN, Reason.UNREACHABLE);
    host.redirects.put("/o/demo", "/o/fork");
    assertThat(verified("1.2").repository()).endsWith("/o/fork");
  }

  @Test
  void manyUploadsInARowDoNotConfirmAnotherRepository() throws Exception {
    commit(CLEAN);
    host.commit("o/fork", project("", MARKED));
    publish("1.0", "Home-page: " + URL, CLEAN, Map.of("upload-time", "2024-01-01T00:00:00Z"));
    for (int day = 1; day <= 8; day++) {
      publish(
          "1." + day,
          "Home-page: https://github.com/o/fork",
          MARKED,
          Map.of("upload-time", "2024-06-0" + day + "T00:00:00Z"));
    }
    fails("1.8", Status.DIFFERS, Reason.OTHER_REPOSITORY);
  }

  @Test
  void prefersSettingsToTheAttestationAndThatToMetadata() throws Exception {
    commit(CLEAN);
    git("tag 1.0");
    served.page(
        "/attested",
        "application/json",
"""
{"attestation_bundles": [{"publisher": {"kind": "GitHub", "repository": "o/demo"}}]}
""");
    publish(
        "1.0",
        "Home-page: https://github.com/o/other",
        CLEAN,
        Map.of("provenance", served.url("/attested").toString()));
    assertThat(verified("1.0").claimedBy()).isEqualTo(ClaimedBy.ATTESTATION);
    host.commit("o/other", project("", MARKED));
    git("tag 1.1");
    publish(
        "1.1",
        "Home-page: https://github.com/o/other",
        MARKED,
        Map.of("provenance", served.url("/attested").toString()));
    assertThat(fails("1.1", Status.DIFFERS).source().orElseThrow().claimedBy())
        .isEqualTo(ClaimedBy.ATTESTATION);
    config =
        new GitRepositoryConfig(
            Map.of(ProjectName.of("demo"), folder.resolve(REPO).toString()), List.of());
    assertThat(verified("1.0").claimedBy()).isEqualTo(ClaimedBy.SETTINGS);
  }

  private void publishAttested() throws Exception {
    commit(CLEAN);
    publish(
        "1.0",
        "Home-page: " + URL,
        CLEAN,
        Map.of("provenance", served.url("/attested").toString()));
  }

  private String publishedHash() throws Exception {
    return Digest.ofFile(folder.resolve("demo-1.0.tar.gz")).hash();
  }

  private void attest(String repository, String name, String hash) {
    String statement =
        "{\"subject\": [{\"name\": \"%s\", \"digest\": {\"sha256\": \"%s\"}}]}"
            .formatted(name, hash);
    served.page(
        "/attested",
        "application/json",
        """
        {"attestation_bundles": [{"publisher": {"kind": "GitHub", "repository": "%s"},
         "attestations": [{"envelope": {"statement": "%s"}}]}]}
        """
            .formatted(repository, Base64.getEncoder().encodeToString(statement.getBytes(UTF_8))));
  }

  private void fallsBack(String why) throws Exception {
    events.clear();
    GitRepositoryCheckResult outcome = fails("1.0", Status.VERIFIED);
    assertThat(outcome.source().orElseThrow().claimedBy()).isEqualTo(ClaimedBy.METADATA);
    assertThat(outcome.remarks()).anyMatch(remark -> remark.contains(why));
    assertThat(events).singleElement().asString().contains(why);
  }

  @Test
  void leavesAnAttestedRepositoryOnlyIfItLacksTheProject() throws Exception {
    publishAttested();
    attest("o/jobs", "demo-1.0.tar.gz", publishedHash());
    fails("1.0", Status.UNKNOWN, Reason.UNREACHABLE);
    host.commit("o/jobs", Map.of("release.yml", ""));
    fallsBack("o/jobs does not hold the project");
    host.commit("o/jobs", Map.of("pyproject.toml", "[project]\nname = 'jobs'\n"));
    fallsBack("o/jobs does not hold the project");
    host.commit("o/jobs", Map.of("setup.py", "setup(name=title())"));
    assertThat(check("1.0").isVerified()).isFalse();
    host.commit("o/jobs", project("lib/", MARKED));
    assertThat(check("1.0").status()).isEqualTo(Status.DIFFERS);
  }

  @Test
  void theAttestationOfAWheelCountsForAnSdistWithoutOne() throws Exception {
    commit(MARKED);
    publish("1.0", URL, MARKED);
    host.commit("o/real", project("", CLEAN));
    String wheel = "demo-1.0-py3-none-any.whl";
    served.add(
        "demo", wheel, new byte[1], Map.of("provenance", served.url("/attested").toString()));
    attest("o/real", wheel, FakeIndex.sha256(new byte[1]));
    assertThat(check("1.0").status()).isEqualTo(Status.DIFFERS);
  }

  @Test
  void aFaultOfTheServerDropsNoAttestation() throws Exception {
    publishAttested();
    served.failing(
        "/attested",
        Collections.nCopies(6, new FakeIndex.Fault.Status(502, Map.of()))
            .toArray(FakeIndex.Fault[]::new));
    assertThatThrownBy(() -> check("1.0")).hasMessageContaining("502");
  }

  @Test
  void saysWhyProvenanceCannotBeUsed() throws Exception {
    publishAttested();
    fallsBack("missing or forbidden");
    served.page("/attested", "text/html", "<html>");
    fallsBack("malformed");

    attest(REPO, "demo-1.0.tar.gz", "0".repeat(64));
    fallsBack("another file");
    attest(REPO, "Demo-1.0.0.tar.gz", publishedHash());
    assertThat(verified("1.0").claimedBy()).isEqualTo(ClaimedBy.ATTESTATION);
  }

  @Test
  void followsNoFolderNoFundingLinkAndNoDescription() throws Exception {
    commit(CLEAN);
    publish("1.0", folder.resolve(REPO).toUri().toString(), CLEAN);
    publish("1.1", "Project-URL: Funding, " + URL + "\n\nHome-page: " + URL, CLEAN, Map.of());
    fails("1.0", Status.UNKNOWN, Reason.HOST_NOT_ALLOWED);
    fails("1.1", Status.UNKNOWN, Reason.NO_REPOSITORY);
    assertThat(host.requests).isEmpty();
  }

  @Test
  void takesTheRepositoryThatASettledDescriptionLinksTo() throws Exception {
    commit(CLEAN);
    git("tag 1.1");
    String description =
        "Summary: none\n\nBuilt on https://github.com/o/base. See " + URL + "/issues.";
    publish("1.0", description, CLEAN, Map.of("upload-time", "2024-01-01T00:00:00Z"));
    publish("1.1", "Summary: none", CLEAN, Map.of("upload-time", "2024-03-01T00:00:00Z"));
    publish(
        "1.2",
        description + " https://github.com/marker/demo",
        CLEAN,
        Map.of("upload-time", "2024-05-01T00:00:00Z"));
    publish(
        "1.3",
        "Home-page: https://github.com/marker/demo",
        MARKED,
        Map.of("upload-time", "2024-07-01T00:00:00Z"));
    host.commit("marker/demo", project("", MARKED));
    assertThat(verified("1.1").claimedBy()).isEqualTo(ClaimedBy.EARLIER_RELEASE);
    fails("1.3", Status.UNKNOWN, Reason.NEW_REPOSITORY);
  }

  @Test
  void forgetsThatAHostWasDown() throws Exception {
    String commit = commit(CLEAN);
    publish("1.0", URL, CLEAN);
    host.status = 503;
    assertThat(fails("1.0", Status.UNKNOWN, Reason.UNREACHABLE).isTemporary()).isTrue();
    host.status = 200;
    assertThat(verified("1.0").commit()).contains(commit);
  }

  @ParameterizedTest
  @CsvSource({
    "a==3.0, release_v3.00, NONE",
    "a==2.0.1, rel_2_0_1, NONE",
    "a==1.0rc1, v1.0.0-rc.1, NONE",
    "a==2024.2.2, 2024-02-02, NONE",
    "h2==4.1, h2-4.1, PROJECT",
    "psycopg-pool==3.3, pool-3.3, PART_OF_NAME",
    "psycopg==3.3, pool-3.3, OTHER",
    "a==1.0, v11.0,",
    "a==1.0, 2.1.0,",
    "a==1.0, rel_2_1_0,",
    "a==1.0, 1.0rc1,"
  })
  void recognisesTags(String release, String tag, ReleaseGitTagMatcher.@Nullable Prefix prefix) {
    assertThat(new ReleaseGitTagMatcher(Release.parse(release)).prefix(tag))
        .isEqualTo(Optional.ofNullable(prefix));
  }

  @Test
  void ignoresATagWithAnInvisibleCharacter() {
    ReleaseGitTagMatcher tags = new ReleaseGitTagMatcher(Release.parse("demo==1.0"));
    assertThat(List.of("1.0\u2003", "\u200b1.0", "v\u00a01.0"))
        .allMatch(tag -> tags.prefix(tag).isEmpty());
  }

  @ParameterizedTest
  @CsvSource({
    "'Project-URL: Source, https://git.example/o/demo', DIFFERS",
    "Summary: no link, UNKNOWN"
  })
  void aTakeoverCannotSupplyTheFirstUsableRepository(String earlier, Status status)
      throws Exception {
    commit(MARKED);
    publish("1.0", earlier, CLEAN, Map.of());
    for (String version : List.of("1.1", "1.2")) {
      publish(version, URL, MARKED);
      assertThat(check(version).status()).isEqualTo(status);
    }
  }

  @Test
  void uploadsCannotPushOutTheWitnessOfAYoungProject() throws Exception {
    commit(CLEAN);
    host.commit("o/fork", project("", MARKED));
    for (int day = 1; day <= 8; day++) {
      publish(
          "1." + day,
          "Home-page: " + (day == 1 ? URL : "https://github.com/o/fork"),
          MARKED,
          Map.of("upload-time", "2024-06-0" + day + "T00:00:00Z"));
    }
    fails("1.8", Status.DIFFERS, Reason.OTHER_REPOSITORY);
  }

  @Test
  void aNewWheelDoesNotSpeakForAnOldRelease() throws Exception {
    commit(CLEAN);
    host.commit("o/fork", project("", MARKED));
    String fork = "Home-page: https://github.com/o/fork";
    publish("1.0", "Home-page: " + URL, CLEAN, Map.of("upload-time", "2024-01-01T00:00:00Z"));
    ByteArrayOutputStream wheel = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(wheel)) {
      zip.putNextEntry(new ZipEntry("demo-1.0.dist-info/METADATA"));
      zip.write(fork.getBytes(UTF_8));
    }
    served.add(
        "demo",
        "demo-1.0-py3-none-any.whl",
        wheel.toByteArray(),
        Map.of("upload-time", "2024-06-01T00:00:00Z"));
    publish("1.1", fork, MARKED, Map.of("upload-time", "2024-06-02T00:00:00Z"));
    fails("1.1", Status.DIFFERS, Reason.OTHER_REPOSITORY);
  }

  @Test
  void aReleaseWithoutATagCannotGoBackBehindAnEarlierRelease() throws Exception {
    commit(MARKED);
    commit(CLEAN);
    git("tag v1.0");
    publish("0.9", URL, MARKED);
    publish("1.1", URL, MARKED);
    publish("1.2", URL, CLEAN);
    verified("0.9");
    assertThat(fails("1.1", Status.DIFFERS, Reason.NO_COMMIT).findings())
        .extracting(VerificationFinding::member)
        .containsExactly("module.py");
    verified("1.2");
  }

  @Test
  void onlyASettledReleaseSpeaksForOneThatNamesNoRepository() throws Exception {
    commit(CLEAN);
    git("tag 1.1");
    git("tag 1.2");
    git("tag 1.3");
    publish("1.0", "Home-page: " + URL, CLEAN, Map.of("upload-time", "2024-01-01T00:00:00Z"));
    publish("1.1", "Summary: none", CLEAN, Map.of("upload-time", "2024-01-02T00:00:00Z"));
    publish("1.2", "Summary: none", CLEAN, Map.of("upload-time", "2024-06-01T00:00:00Z"));
    publish("1.3", "Summary: none", MARKED, Map.of("upload-time", "2024-07-01T00:00:00Z"));

    fails("1.1", Status.UNKNOWN, Reason.NO_REPOSITORY);
    assertThat(verified("1.2").claimedBy()).isEqualTo(ClaimedBy.EARLIER_RELEASE);
    assertThat(fails("1.3", Status.DIFFERS).findings())
        .extracting(VerificationFinding::member)
        .containsExactly("module.py");
  }
}
