package org.asaman.check.repository;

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
import org.asaman.check.commit.ReleaseToCommitComparerFixture;
import org.asaman.check.result.json.GitRepositoryCheckResultJson;
import org.asaman.formats.config.GitRepositoryConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.GitRepositoryCheckResult.ProblemReason;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryProblem;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryUrlSource;
import org.asaman.gate.facts.GitRepositoryCheckResult.SourceRevision;
import org.asaman.gate.facts.GitRepositoryCheckResult.Status;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.git.FakeGitServer;
import org.asaman.host.git.GitRetryPolicy;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.IndexOptionsFixture;
import org.asaman.host.index.PackageIndexClient;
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
  private static final String REPOSITORY_NAME = "o/demo";
  private static final String REPOSITORY_URL = "https://github.com/o/demo";
  private static final String ORIGINAL_CODE = "value = 1\n";
  private static final String TAMPERED_CODE = ORIGINAL_CODE + "print('marker')\n";
  @TempDir Path tempDir;
  private FakeGitServer gitServer;
  private DiskCacheStore store;
  private final List<ProgressEvent> events = new ArrayList<>();
  private final FakeIndex fakeIndex = new FakeIndex();
  private GitRepositoryConfig config = GitRepositoryConfig.NONE;
  private GitRetryPolicy retryPolicy = GitRetryPolicy.PERSISTENT;

  @BeforeEach
  void setUp() throws Exception {
    gitServer = new FakeGitServer(tempDir);
    store = DiskCacheStore.open(tempDir.resolve("cache"));
  }

  @AfterEach
  void tearDown() {
    gitServer.close();
    store.close();
    fakeIndex.close();
  }

  private static Map<String, String> createProjectFiles(String prefix, String code) {
    return Map.of(
        prefix + "pyproject.toml",
        "[project]\nname = 'demo'\ndynamic = ['version']\n",
        prefix + "backend/own.py",
        "# backend\n",
        prefix + "module.py",
        code);
  }

  private String commit(String code) throws Exception {
    return gitServer.commit(REPOSITORY_NAME, createProjectFiles("", code));
  }

  private void runGit(String arguments) throws Exception {
    gitServer.git(REPOSITORY_NAME, arguments.split(" ", -1));
  }

  private void publish(String version, String url, String code) throws Exception {
    publish(version, "Project-URL: Source, " + url, code, Map.of());
  }

  private void publish(
      String version, String metadata, String code, Map<String, Object> indexAttributes)
      throws Exception {
    SdistBuilder sdist =
        new SdistBuilder("demo", version)
            .file(
                "PKG-INFO",
                "Metadata-Version: 2.1\nName: demo\nVersion: " + version + "\n" + metadata + "\n");
    createProjectFiles("", code).forEach(sdist::file);
    fakeIndex.add(
        "demo",
        "demo-" + version + ".tar.gz",
        Files.readAllBytes(sdist.write(tempDir)),
        indexAttributes);
  }

  private GitRepositoryCheckResult check(String version) throws Exception {
    Release release = Release.parse("demo==" + version);
    PackageIndexClient index =
        new PackageIndexClient(
            IndexOptionsFixture.DEFAULT,
            () -> IndexConfiguration.of(fakeIndex.indexUrl()),
            Map.of());
    DistributionFile file =
        index.findProject(release.name()).orElseThrow().files().stream()
            .filter(candidate -> candidate.filename().equals("demo-" + version + ".tar.gz"))
            .findFirst()
            .orElseThrow();
    GitRepositoryCheck repositoryCheck =
        new GitRepositoryCheck(
            store, index, config, gitServer.createEnvironment(""), events::add, retryPolicy);
    GitRepositoryCheckResult result =
        repositoryCheck.check(
            release,
            file,
            tempDir.resolve(file.filename()),
            ReleaseToCommitComparerFixture::compare);
    repositoryCheck.warnOfIgnoredAttestations();
    return result;
  }

  private SourceRevision assertVerified(String version) throws Exception {
    GitRepositoryCheckResult outcome = check(version);
    assertThat(outcome.status()).as(outcome.toString()).isEqualTo(Status.VERIFIED);
    return outcome.source().orElseThrow();
  }

  private GitRepositoryCheckResult assertStatus(
      String version, Status status, ProblemReason... reasons) throws Exception {
    GitRepositoryCheckResult outcome = check(version);
    assertThat(outcome.status()).as(outcome.toString()).isEqualTo(status);
    assertThat(outcome.problems()).extracting(RepositoryProblem::reason).containsExactly(reasons);
    return outcome;
  }

  @Test
  void reportsTagThatMovedAfterVerification() throws Exception {
    String commit = commit(ORIGINAL_CODE);
    runGit("tag -am release v1.0");
    String laterCommit = commit(ORIGINAL_CODE);
    publish("1.0", REPOSITORY_URL, ORIGINAL_CODE);
    assertThat(assertVerified("1.0"))
        .isEqualTo(
            new SourceRevision(
                REPOSITORY_URL,
                RepositoryUrlSource.METADATA,
                Optional.of(commit),
                Optional.of("v1.0"),
                Optional.of("main"),
                ""));
    runGit("tag -f v1.0");
    for (int run = 0; run < 2; run++) {
      assertThat(
              assertStatus("1.0", Status.DIFFERS, ProblemReason.TAG_MOVED)
                  .problems()
                  .getFirst()
                  .detail())
          .contains(commit, laterCommit);
    }
  }

  @Test
  void requiresUntaggedReleaseToMatchCommitOnBranch() throws Exception {
    String commit = commit(ORIGINAL_CODE);
    commit("value = 2\n");
    publish("1.0", REPOSITORY_URL, ORIGINAL_CODE);
    publish("1.1", REPOSITORY_URL, TAMPERED_CODE);
    assertThat(assertVerified("1.0").commit()).contains(commit);
    runGit("checkout --detach");
    commit(TAMPERED_CODE);
    runGit("update-ref refs/pull/1/head HEAD");
    assertThat(assertStatus("1.1", Status.DIFFERS, ProblemReason.NO_COMMIT).findings())
        .extracting(VerificationFinding::path)
        .containsExactly("module.py");
    runGit("branch stable");
    assertThat(assertVerified("1.1").branch()).contains("stable");
  }

  @Test
  void acceptsSdistBuiltFromMainBranchAfterReleaseTag() throws Exception {
    commit(TAMPERED_CODE);
    commit(ORIGINAL_CODE);
    runGit("tag 1.0");
    runGit("checkout -b side");
    String laterCommit = commit(TAMPERED_CODE);
    runGit("tag other-1.0");
    publish("1.0", REPOSITORY_URL, TAMPERED_CODE);
    assertThat(assertStatus("1.0", Status.DIFFERS).findings())
        .extracting(VerificationFinding::path)
        .containsExactly("module.py");
    runGit("branch -f main");
    assertThat(assertVerified("1.0").commit()).contains(laterCommit);
  }

  @Test
  void rejectsReleaseTagThatIsNotOnAnyBranch() throws Exception {
    commit(ORIGINAL_CODE);
    runGit("checkout --detach");
    commit(TAMPERED_CODE);
    runGit("tag 1.0");
    publish("1.0", REPOSITORY_URL, TAMPERED_CODE);
    assertStatus("1.0", Status.DIFFERS, ProblemReason.NOT_ON_BRANCH);
    runGit("commit --amend -m squashed");
    runGit("branch stable");
    assertThat(assertVerified("1.0").branch()).contains("stable");
    runGit("branch -D stable");
    assertStatus("1.0", Status.DIFFERS, ProblemReason.NOT_ON_BRANCH);
  }

  @Test
  void findsTagAndProjectDirectoryInMonorepo() throws Exception {
    gitServer.commit(REPOSITORY_NAME, createProjectFiles("libs/core/", "core = 1\n"));
    runGit("tag 1.0");
    gitServer.commit(REPOSITORY_NAME, createProjectFiles("libs/demo/", ORIGINAL_CODE));
    runGit("tag demo/v1.0");
    String untaggedCommit =
        gitServer.commit(REPOSITORY_NAME, createProjectFiles("libs/demo/", TAMPERED_CODE));
    publish("1.0", REPOSITORY_URL, ORIGINAL_CODE);
    publish("1.1", REPOSITORY_URL, TAMPERED_CODE);
    assertThat(assertVerified("1.0"))
        .returns("libs/demo", SourceRevision::subdirectory)
        .returns(Optional.of("demo/v1.0"), SourceRevision::tag);
    assertThat(assertVerified("1.1"))
        .returns("libs/demo", SourceRevision::subdirectory)
        .returns(Optional.of(untaggedCommit), SourceRevision::commit);
  }

  @Test
  void rejectsReleaseThatSwitchesRepositoryUrlToFork() throws Exception {
    commit(ORIGINAL_CODE);
    runGit("clone -q . ../fork");
    gitServer.commit("o/fork", createProjectFiles("", TAMPERED_CODE));
    publish("1.0", REPOSITORY_URL, ORIGINAL_CODE);
    for (String version : List.of("1.1", "1.2")) {
      gitServer.git("o/fork", "tag", version);
      publish(version, "https://github.com/o/fork", TAMPERED_CODE);
      assertThat(
              assertStatus(version, Status.DIFFERS, ProblemReason.OTHER_REPOSITORY)
                  .problems()
                  .getFirst()
                  .detail())
          .isEqualTo("1.0 names " + REPOSITORY_URL);
    }
    gitServer.redirects.put("/o/demo", "/o/gone");
    assertStatus("1.2", Status.DIFFERS, ProblemReason.OTHER_REPOSITORY);
    gitServer.redirects.put("/o/demo", "/o/fork");
    assertThat(assertVerified("1.2").repositoryUrl()).endsWith("/o/fork");
  }

  @Test
  void detectsRepositoryUrlChangeMadeSeveralReleasesAgo() throws Exception {
    commit(ORIGINAL_CODE);
    gitServer.commit("o/fork", createProjectFiles("", TAMPERED_CODE));
    publish(
        "1.0",
        "Home-page: " + REPOSITORY_URL,
        ORIGINAL_CODE,
        Map.of("upload-time", "2024-01-01T00:00:00Z"));
    for (int day = 1; day <= 8; day++) {
      publish(
          "1." + day,
          "Home-page: https://github.com/o/fork",
          TAMPERED_CODE,
          Map.of("upload-time", "2024-06-0" + day + "T00:00:00Z"));
    }
    assertStatus("1.8", Status.DIFFERS, ProblemReason.OTHER_REPOSITORY);
  }

  @Test
  void prefersConfiguredOrAttestedRepositoryUrlToMetadata() throws Exception {
    commit(ORIGINAL_CODE);
    runGit("tag 1.0");
    fakeIndex.addPage(
        "/attested",
        "application/json",
"""
{"attestation_bundles": [{"publisher": {"kind": "GitHub", "repository": "o/demo"}}]}
""");
    publish(
        "1.0",
        "Home-page: https://github.com/o/other",
        ORIGINAL_CODE,
        Map.of("provenance", fakeIndex.url("/attested").toString()));
    assertThat(assertVerified("1.0").urlSource()).isEqualTo(RepositoryUrlSource.ATTESTATION);
    gitServer.commit("o/other", createProjectFiles("", TAMPERED_CODE));
    runGit("tag 1.1");
    publish(
        "1.1",
        "Home-page: https://github.com/o/other",
        TAMPERED_CODE,
        Map.of("provenance", fakeIndex.url("/attested").toString()));
    assertThat(assertStatus("1.1", Status.DIFFERS).source().orElseThrow().urlSource())
        .isEqualTo(RepositoryUrlSource.ATTESTATION);
    config =
        new GitRepositoryConfig(
            Map.of(ProjectName.of("demo"), tempDir.resolve(REPOSITORY_NAME).toString()), List.of());
    assertThat(assertVerified("1.0").urlSource()).isEqualTo(RepositoryUrlSource.SETTINGS);
  }

  private void publishAttested() throws Exception {
    commit(ORIGINAL_CODE);
    publish(
        "1.0",
        "Home-page: " + REPOSITORY_URL,
        ORIGINAL_CODE,
        Map.of("provenance", fakeIndex.url("/attested").toString()));
  }

  private String hashPublishedSdist() throws Exception {
    return Digest.ofFile(tempDir.resolve("demo-1.0.tar.gz")).hash();
  }

  private void attest(String repository, String name, String hash) {
    String statement =
        "{\"subject\": [{\"name\": \"%s\", \"digest\": {\"sha256\": \"%s\"}}]}"
            .formatted(name, hash);
    fakeIndex.addPage(
        "/attested",
        "application/json",
        """
        {"attestation_bundles": [{"publisher": {"kind": "GitHub", "repository": "%s"},
         "attestations": [{"envelope": {"statement": "%s"}}]}]}
        """
            .formatted(repository, Base64.getEncoder().encodeToString(statement.getBytes(UTF_8))));
  }

  private void assertFallsBackToMetadata(String expectedReason) throws Exception {
    events.clear();
    GitRepositoryCheckResult outcome = assertStatus("1.0", Status.VERIFIED);
    assertThat(outcome.source().orElseThrow().urlSource()).isEqualTo(RepositoryUrlSource.METADATA);
    assertThat(outcome.remarks()).anyMatch(remark -> remark.contains(expectedReason));
    assertThat(events).singleElement().asString().contains(expectedReason);
  }

  @Test
  void usesHomePageUrlWhenAttestedRepositoryLacksTheProject() throws Exception {
    publishAttested();
    attest("o/jobs", "demo-1.0.tar.gz", hashPublishedSdist());
    assertStatus("1.0", Status.UNKNOWN, ProblemReason.UNREACHABLE);
    gitServer.commit("o/jobs", Map.of("release.yml", ""));
    assertFallsBackToMetadata("o/jobs does not contain the project");
    gitServer.commit("o/jobs", Map.of("pyproject.toml", "[project]\nname = 'jobs'\n"));
    assertFallsBackToMetadata("o/jobs does not contain the project");
    gitServer.commit("o/jobs", Map.of("setup.py", "setup(name=title())"));
    assertThat(check("1.0").isVerified()).isFalse();
    gitServer.commit("o/jobs", createProjectFiles("lib/", TAMPERED_CODE));
    assertThat(check("1.0").status()).isEqualTo(Status.DIFFERS);
  }

  @Test
  void usesWheelAttestationWhenSdistIsNotAttested() throws Exception {
    commit(TAMPERED_CODE);
    publish("1.0", REPOSITORY_URL, TAMPERED_CODE);
    gitServer.commit("o/real", createProjectFiles("", ORIGINAL_CODE));
    String wheel = "demo-1.0-py3-none-any.whl";
    fakeIndex.add(
        "demo", wheel, new byte[1], Map.of("provenance", fakeIndex.url("/attested").toString()));
    attest("o/real", wheel, FakeIndex.sha256(new byte[1]));
    assertThat(check("1.0").status()).isEqualTo(Status.DIFFERS);
  }

  @Test
  void failsWhenAttestationDownloadReturnsServerError() throws Exception {
    publishAttested();
    fakeIndex.injectFaults(
        "/attested",
        Collections.nCopies(6, new FakeIndex.Fault.Status(502, Map.of()))
            .toArray(FakeIndex.Fault[]::new));
    assertThatThrownBy(() -> check("1.0")).hasMessageContaining("502");
  }

  @Test
  void failsWhenIndexDropsTheConnectionForAnAttestation() throws Exception {
    publishAttested();
    fakeIndex.injectFaults(
        "/attested",
        Collections.nCopies(20, new FakeIndex.Fault.Reset()).toArray(FakeIndex.Fault[]::new));
    assertThatThrownBy(() -> check("1.0")).hasMessageContaining("the request failed");
  }

  @Test
  void reportsMissingMalformedOrMismatchedAttestation() throws Exception {
    publishAttested();
    assertFallsBackToMetadata("missing or forbidden");
    fakeIndex.addPage("/attested", "text/html", "<html>");
    assertFallsBackToMetadata("malformed");

    attest(REPOSITORY_NAME, "demo-1.0.tar.gz", "0".repeat(64));
    assertFallsBackToMetadata("another file");
    attest(REPOSITORY_NAME, "Demo-1.0.0.tar.gz", hashPublishedSdist());
    assertThat(assertVerified("1.0").urlSource()).isEqualTo(RepositoryUrlSource.ATTESTATION);
  }

  @Test
  void doesNotCloneUnsafeOrUnrelatedUrlsFromMetadata() throws Exception {
    commit(ORIGINAL_CODE);
    publish("1.0", tempDir.resolve(REPOSITORY_NAME).toUri().toString(), ORIGINAL_CODE);
    publish(
        "1.1",
        "Project-URL: Funding, " + REPOSITORY_URL + "\n\nHome-page: " + REPOSITORY_URL,
        ORIGINAL_CODE,
        Map.of());
    assertStatus("1.0", Status.UNKNOWN, ProblemReason.HOST_NOT_ALLOWED);
    assertStatus("1.1", Status.UNKNOWN, ProblemReason.NO_REPOSITORY);
    assertThat(gitServer.requests).isEmpty();
  }

  @Test
  void findsRepositoryUrlInReadmeOfOlderRelease() throws Exception {
    commit(ORIGINAL_CODE);
    runGit("tag 1.1");
    String description =
        "Summary: none\n\nBuilt on https://github.com/o/base. See " + REPOSITORY_URL + "/issues.";
    publish("1.0", description, ORIGINAL_CODE, Map.of("upload-time", "2024-01-01T00:00:00Z"));
    publish("1.1", "Summary: none", ORIGINAL_CODE, Map.of("upload-time", "2024-03-01T00:00:00Z"));
    publish(
        "1.2",
        description + " https://github.com/marker/demo",
        ORIGINAL_CODE,
        Map.of("upload-time", "2024-05-01T00:00:00Z"));
    publish(
        "1.3",
        "Home-page: https://github.com/marker/demo",
        TAMPERED_CODE,
        Map.of("upload-time", "2024-07-01T00:00:00Z"));
    gitServer.commit("marker/demo", createProjectFiles("", TAMPERED_CODE));
    assertThat(assertVerified("1.1").urlSource()).isEqualTo(RepositoryUrlSource.EARLIER_RELEASE);
    assertStatus("1.3", Status.UNKNOWN, ProblemReason.NEW_REPOSITORY);
  }

  @Test
  void doesNotCacheGitServerOutage() throws Exception {
    String commit = commit(ORIGINAL_CODE);
    publish("1.0", REPOSITORY_URL, ORIGINAL_CODE);
    gitServer.status = 503;
    retryPolicy = GitRetryPolicy.FAIL_FAST;
    assertThat(assertStatus("1.0", Status.UNKNOWN, ProblemReason.UNREACHABLE).isUnreachable())
        .isTrue();
    gitServer.status = 200;
    assertThat(assertVerified("1.0").commit()).contains(commit);
    // The cached clone cannot tell whether the commit is still on a branch.
    gitServer.status = 503;
    assertThat(check("1.0").isUnreachable()).isTrue();
  }

  @Test
  void distinguishesMissingRepositoryFromOutageWithoutChangingJson() throws Exception {
    publish("1.0", REPOSITORY_URL, ORIGINAL_CODE);
    GitRepositoryCheckResult result = check("1.0");
    assertThat(result.isRepositoryNotFound()).isTrue();
    assertThat(result.isUnreachable()).isFalse();
    String json = GitRepositoryCheckResultJson.serializeWithoutDiffs(result);
    assertThat(json)
        .contains("[{\"reason\":\"unreachable\",\"detail\":")
        .doesNotContain("NotFound");
    assertThat(GitRepositoryCheckResultJson.deserialize(json).summary())
        .isEqualTo(result.summary());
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
  void matchesGitTagsToReleaseVersions(
      String release, String tag, ReleaseGitTagMatcher.@Nullable TagPrefixKind prefix) {
    assertThat(new ReleaseGitTagMatcher(Release.parse(release)).classifyPrefix(tag))
        .isEqualTo(Optional.ofNullable(prefix));
  }

  @Test
  void ignoresGitTagWithInvisibleCharacter() {
    ReleaseGitTagMatcher tagMatcher = new ReleaseGitTagMatcher(Release.parse("demo==1.0"));
    assertThat(List.of("1.0\u2003", "\u200b1.0", "v\u00a01.0"))
        .allMatch(tag -> tagMatcher.classifyPrefix(tag).isEmpty());
  }

  @ParameterizedTest
  @CsvSource({
    "'Project-URL: Source, https://git.example/o/demo', DIFFERS",
    "Summary: no link, UNKNOWN"
  })
  void distrustsRecentlyAddedOrChangedRepositoryUrl(String earlierMetadata, Status status)
      throws Exception {
    commit(TAMPERED_CODE);
    publish("1.0", earlierMetadata, ORIGINAL_CODE, Map.of());
    for (String version : List.of("1.1", "1.2")) {
      publish(version, REPOSITORY_URL, TAMPERED_CODE);
      assertThat(check(version).status()).isEqualTo(status);
    }
  }

  @Test
  void detectsRepositoryUrlChangeInWeekOldProject() throws Exception {
    commit(ORIGINAL_CODE);
    gitServer.commit("o/fork", createProjectFiles("", TAMPERED_CODE));
    for (int day = 1; day <= 8; day++) {
      publish(
          "1." + day,
          "Home-page: " + (day == 1 ? REPOSITORY_URL : "https://github.com/o/fork"),
          TAMPERED_CODE,
          Map.of("upload-time", "2024-06-0" + day + "T00:00:00Z"));
    }
    assertStatus("1.8", Status.DIFFERS, ProblemReason.OTHER_REPOSITORY);
  }

  @Test
  void ignoresRepositoryUrlInWheelUploadedLongAfterItsRelease() throws Exception {
    commit(ORIGINAL_CODE);
    gitServer.commit("o/fork", createProjectFiles("", TAMPERED_CODE));
    String forkMetadata = "Home-page: https://github.com/o/fork";
    publish(
        "1.0",
        "Home-page: " + REPOSITORY_URL,
        ORIGINAL_CODE,
        Map.of("upload-time", "2024-01-01T00:00:00Z"));
    ByteArrayOutputStream wheel = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(wheel)) {
      zip.putNextEntry(new ZipEntry("demo-1.0.dist-info/METADATA"));
      zip.write(forkMetadata.getBytes(UTF_8));
    }
    fakeIndex.add(
        "demo",
        "demo-1.0-py3-none-any.whl",
        wheel.toByteArray(),
        Map.of("upload-time", "2024-06-01T00:00:00Z"));
    publish("1.1", forkMetadata, TAMPERED_CODE, Map.of("upload-time", "2024-06-02T00:00:00Z"));
    assertStatus("1.1", Status.DIFFERS, ProblemReason.OTHER_REPOSITORY);
  }

  @Test
  void rejectsSdistBuiltFromCommitOlderThanPreviousRelease() throws Exception {
    commit(TAMPERED_CODE);
    commit(ORIGINAL_CODE);
    runGit("tag v1.0");
    publish("0.9", REPOSITORY_URL, TAMPERED_CODE);
    publish("1.1", REPOSITORY_URL, TAMPERED_CODE);
    publish("1.2", REPOSITORY_URL, ORIGINAL_CODE);
    assertVerified("0.9");
    assertThat(assertStatus("1.1", Status.DIFFERS, ProblemReason.NO_COMMIT).findings())
        .extracting(VerificationFinding::path)
        .containsExactly("module.py");
    assertVerified("1.2");
  }

  @Test
  void takesMissingRepositoryUrlFromOlderRelease() throws Exception {
    commit(ORIGINAL_CODE);
    runGit("tag 1.1");
    runGit("tag 1.2");
    runGit("tag 1.3");
    publish(
        "1.0",
        "Home-page: " + REPOSITORY_URL,
        ORIGINAL_CODE,
        Map.of("upload-time", "2024-01-01T00:00:00Z"));
    publish("1.1", "Summary: none", ORIGINAL_CODE, Map.of("upload-time", "2024-01-02T00:00:00Z"));
    publish("1.2", "Summary: none", ORIGINAL_CODE, Map.of("upload-time", "2024-06-01T00:00:00Z"));
    publish("1.3", "Summary: none", TAMPERED_CODE, Map.of("upload-time", "2024-07-01T00:00:00Z"));

    assertStatus("1.1", Status.UNKNOWN, ProblemReason.NO_REPOSITORY);
    assertThat(assertVerified("1.2").urlSource()).isEqualTo(RepositoryUrlSource.EARLIER_RELEASE);
    assertThat(assertStatus("1.3", Status.DIFFERS).findings())
        .extracting(VerificationFinding::path)
        .containsExactly("module.py");
  }
}
