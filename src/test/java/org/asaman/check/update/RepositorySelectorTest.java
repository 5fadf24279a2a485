package org.asaman.check.update;

import static org.asaman.check.update.HostedPackageFixture.COPY;
import static org.asaman.check.update.HostedPackageFixture.DISALLOWED;
import static org.asaman.check.update.HostedPackageFixture.HOST;
import static org.asaman.check.update.HostedPackageFixture.REAL;
import static org.asaman.check.update.HostedPackageFixture.SILENT;
import static org.asaman.check.update.UpdateCheckFixture.locked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.UpdateRemark;
import org.asaman.check.update.HostedPackageFixture.Upload;
import org.asaman.check.update.PackageHistory.Replaced;
import org.asaman.check.update.PackageHistory.RepositoryEvidence;
import org.asaman.formats.config.GitRepositoryConfig;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.host.git.GitTestCommands;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which repository and which old files an update is compared with, whatever its uploader
/// does.
final class RepositorySelectorTest {
  private static final String MOVED = "stopped: other-repository";
  private static final String HAS_MARKER = "stopped: module.py";
  private static final String OTHER = HOST + "team/other";

  private static final PackageHistory NEW_PACKAGE =
      PackageHistory.withoutComments(Optional.empty());

  @TempDir Path directory;
  private HostedPackageFixture demo;
  private UpdateCheckResult result;
  private boolean hasGit = true;
  private GitRepositoryConfig config = GitRepositoryConfig.NONE;

  @BeforeEach
  void setUp() throws IOException {
    demo = new HostedPackageFixture(directory);
  }

  @AfterEach
  void tearDown() {
    demo.close();
  }

  private static PackageHistory commented(
      Upload old, String url, RepositoryEvidence evidence, Path... wheels) {
    return new PackageHistory(
        Optional.of(
            new Replaced(
                old.release(),
                old.hashes().subList(0, 1),
                old.hashes().subList(1, 2),
                List.of(wheels),
                Optional.of(url).filter(_ -> !url.isEmpty()),
                evidence)),
        Optional.empty(),
        true);
  }

  private static PackageHistory compared(Upload old) {
    return commented(old, REAL, RepositoryEvidence.COMPARED);
  }

  private String check(Upload upload, PackageHistory history) throws Exception {
    result =
        UpdateCheckFixture.run(
            demo,
            directory.resolve("cache"),
            config,
            hasGit ? demo.gitEnvironment() : Map.of("PATH", directory.toString()),
            upload,
            history);
    return UpdateCheckFixture.summarize(result);
  }

  @Test
  void takesOnlyARedirectFromTheOldUrlForARename() throws Exception {
    Upload old = demo.publish("1.0");
    Upload update = demo.release("1.1").commitTo(REAL).naming(COPY).upload();
    GitTestCommands.git(demo.hostDirectory, "clone", "-q", "team/demo", "stranger/demo");
    assertThat(check(update, locked(old))).isEqualTo(MOVED);
    assertThat(UpdateCheckFixture.listStops(result).problems().getFirst().detail())
        .isEqualTo("1.0 names " + REAL);

    demo.host.redirects.put("/stranger/demo", "/team/demo");
    assertThat(check(update, compared(old))).isEqualTo(MOVED);

    demo.host.redirects.clear();
    demo.host.redirects.put("/team/demo", "/stranger/demo");
    assertThat(check(update, locked(old))).isEqualTo(COPY);
  }

  @Test
  void takesARedirectOfTheWebPageForARename() throws Exception {
    Upload old = demo.publish("1.0");
    Upload update = demo.release("1.1").commitTo(REAL).naming(COPY).upload();
    GitTestCommands.git(demo.hostDirectory, "clone", "-q", "team/demo", "stranger/demo");
    demo.host.pageRedirects.put("/team/demo", "/stranger/demo");
    assertThat(check(update, locked(old))).isEqualTo(COPY);
  }

  @ParameterizedTest
  @ValueSource(ints = {429, 403})
  void retriesAThrottledPageAndThenBlamesTheHost(int status) throws Exception {
    Upload old = demo.publish("1.0");
    Upload update = demo.release("1.1").commitTo(REAL).naming(COPY).upload();
    GitTestCommands.git(demo.hostDirectory, "clone", "-q", "team/demo", "stranger/demo");
    demo.host.pageRedirects.put("/team/demo", "/stranger/demo");
    demo.host.throttleStatus = status;
    demo.host.pagesToThrottle.set(100);
    assertThat(check(update, locked(old))).isEqualTo("stopped: unreachable");
    assertThat(UpdateCheckFixture.listStops(result).isUnreachable()).isTrue();
    assertThat(UpdateCheckFixture.listStops(result).problems().getFirst().detail())
        .contains("cannot check for a rename", String.valueOf(status));

    demo.host.pagesToThrottle.set(1);
    assertThat(check(update, locked(old))).isEqualTo(COPY);
  }

  @Test
  void followsAMoveWithinTheSameOwner() throws Exception {
    Upload old = demo.publish("1.0");
    Upload update = demo.release("1.1").commitTo(OTHER).naming(OTHER).upload();
    assertThat(check(update, compared(old))).isEqualTo(OTHER);
    assertThat(check(update, locked(old))).isEqualTo(OTHER);
    assertThat(result.description().remarks())
        .containsExactly(new UpdateRemark(UpdateRemark.Kind.MOVED, OTHER));
    assertThat(
            check(
                demo.release("1.2").commitTo(OTHER).naming(OTHER).withMarker().upload(),
                locked(old)))
        .isEqualTo(HAS_MARKER);
    assertThat(
            check(
                demo.release("1.3").commitTo(OTHER).naming(OTHER).wheelNaming(COPY).upload(),
                locked(old)))
        .isEqualTo(MOVED);

    // Anybody may have taken the name of the former owner.
    demo.host.pageRedirects.put("/team/demo", "/new-team/demo");
    assertThat(check(update, locked(old))).isEqualTo(MOVED);
  }

  @Test
  void stopsAMoveToAWikiOrToACommitThatStatesNoVersion() throws Exception {
    Upload old = demo.publish("1.0");
    assertThat(
            check(
                demo.release("1.1").commitTo(REAL + ".wiki").naming(REAL + ".wiki").upload(),
                locked(old)))
        .isEqualTo(MOVED);

    Upload update =
        demo.release("1.2")
            .replace("pyproject.toml", "[project]\nname = 'demo'\ndynamic = ['version']\n")
            .commitTo(OTHER)
            .naming(OTHER)
            .upload();
    assertThat(check(update, locked(old))).doesNotStartWith(MOVED);
    demo.host.git("team/other", "tag", "-d", "v1.2");
    assertThat(check(update, locked(old))).startsWith(MOVED);
  }

  @Test
  void stopsAMoveToACopyThatHasOnlyAnotherProjectsTag() throws Exception {
    Upload old = demo.publish("1.0");
    Upload update =
        demo.release("2.0")
            .replace("pyproject.toml", "[project]\nname = 'demo'\ndynamic = ['version']\n")
            .commitTo(OTHER)
            .naming(OTHER)
            .upload();
    Files.createDirectories(demo.hostDirectory.resolve("team/other/third_party/demo"));
    demo.host.git(
        "team/other",
        "mv",
        "pyproject.toml",
        "backend",
        "demo.py",
        "module.py",
        "third_party/demo");
    demo.host.commit("team/other", Map.of("pyproject.toml", "[project]\nname = 'other'\n"));
    demo.host.git("team/other", "tag", "-f", "v2.0");
    assertThat(check(update, locked(old))).startsWith(MOVED);

    demo.host.git("team/other", "tag", "demo-2.0");
    assertThat(check(update, locked(old))).doesNotStartWith(MOVED);
  }

  @Test
  void stopsAWheelThatDropsTheUrlAlthoughTheOldWheelIsGone() throws Exception {
    Upload old = demo.publish("1.0");
    demo.delete(old.wheel);
    assertThat(check(demo.release("1.1").commitTo(REAL).wheelNaming("").upload(), locked(old)))
        .isEqualTo(MOVED);
  }

  @Test
  void recentReleaseWithoutHashesExcusesNothingAlone() throws Exception {
    String binary = "\u007fELF\2\1\1" + "\0".repeat(99);
    Upload old = demo.release("1.0").naming("").withWheelFile("a.so", binary).recent().upload();
    Upload update =
        demo.release("1.1").naming("").withWheelFile("a.so", binary + 1).recent().upload();
    PackageHistory unhashed =
        PackageHistory.withoutComments(Optional.of(Replaced.ofLock(old.release(), List.of())));
    assertThat(check(update, locked(old))).isEqualTo("unchecked: no-repository");
    assertThat(check(update, unhashed)).isEqualTo("stopped: no-repository a.so");

    demo.release("0.9").naming("").withWheelFile("a.so", binary).upload();
    assertThat(check(update, unhashed)).isEqualTo("stopped: no-repository");
  }

  @Test
  void firstReleaseMayOmitNoModule() throws Exception {
    Upload first =
        demo.release("1.0")
            .replace(
                "pyproject.toml",
                "[build-system]\nrequires = ['hatchling']\nbuild-backend = 'hatchling.build'\n[project]\nname = 'demo'\nversion = '1.0'\n[tool.hatch.build.targets.wheel]\ninclude = ['demo.py', 'module.py', 'fix.py']\n")
            .append("fix.py", "A = 1\n")
            .commitTo(REAL)
            .upload();
    assertThat(check(first, NEW_PACKAGE)).isEqualTo("stopped: fix.py");
  }

  @Test
  void stopsAMoveToACommitOnNoBranch() throws Exception {
    Upload old = demo.publish("1.0");
    demo.host.commit("team/other", Map.of("README", ""));
    Upload update = demo.release("1.1").commitTo(OTHER).naming(OTHER).upload();
    demo.host.git("team/other", "reset", "-q", "--hard", "HEAD^");
    assertThat(check(update, locked(old))).startsWith(MOVED);
  }

  @Test
  void stopsAMoveToAnotherProject() throws Exception {
    Upload old = demo.publish("1.0");
    Upload update =
        demo.release("1.1")
            .replace("pyproject.toml", "[project]\nname = 'other'\n")
            .commitTo(OTHER)
            .naming(OTHER)
            .upload();
    assertThat(check(update, locked(old))).startsWith(MOVED);
  }

  @Test
  void stopsAMoveToAnOlderCommit() throws Exception {
    Upload update = demo.release("1.1").commitTo(OTHER).naming(OTHER).upload();
    Upload old =
        demo.release("1.0")
            .withIndexField("upload-time", "2100-01-01T00:00:00Z")
            .commitTo(REAL)
            .upload();
    assertThat(check(update, locked(old))).isEqualTo(MOVED);
  }

  @Test
  void stopsEveryNewUrlThatTheNextUpdateWouldTrust() throws Exception {
    Upload old = demo.publish("1.0");
    assertThat(check(demo.release("1.1").commitTo(REAL).wheelNaming(COPY).upload(), compared(old)))
        .isEqualTo(MOVED);
    assertThat(
            check(
                demo.release("1.2")
                    .commitTo(REAL)
                    .naming("")
                    .wheelNaming(COPY)
                    .withMarker()
                    .upload(),
                compared(old)))
        .isEqualTo(MOVED + " module.py");
    assertThat(
            check(
                demo.release("1.3")
                    .commitTo(REAL)
                    .attestedBy(REAL)
                    .naming(COPY)
                    .wheelNaming(REAL)
                    .upload(),
                compared(old)))
        .isEqualTo(MOVED);
    assertThat(check(demo.release("1.4").commitTo(COPY).attestedBy(COPY).upload(), compared(old)))
        .isEqualTo(MOVED);
    assertThat(check(demo.release("1.5").commitTo(REAL).naming(DISALLOWED).upload(), compared(old)))
        .isEqualTo(MOVED);
  }

  @Test
  void toleratesOldUrlsButDoesNotLetTheUpdateChooseAmongThem() throws Exception {
    Upload old =
        demo.release("1.0")
            .commitTo(REAL)
            .attestedBy(REAL)
            .naming(SILENT)
            .wheelNaming(OTHER)
            .upload();
    assertThat(
            check(
                demo.release("1.1")
                    .commitTo(REAL)
                    .attestedBy(REAL)
                    .naming(SILENT)
                    .wheelNaming(OTHER)
                    .upload(),
                locked(old)))
        .isEqualTo(REAL);
    assertThat(
            check(
                demo.release("1.2").commitTo(REAL).naming(SILENT).withMarker().upload(),
                compared(old)))
        .isEqualTo(HAS_MARKER);
  }

  @Test
  void prefersCommentedRepositoryToTheOldMetadata() throws Exception {
    Upload old = demo.release("1.0").naming(DISALLOWED).upload();
    assertThat(check(demo.release("1.1").commitTo(REAL).naming(DISALLOWED).upload(), compared(old)))
        .isEqualTo(REAL);
    assertThat(check(demo.release("1.2").naming(DISALLOWED).upload(), locked(old)))
        .isEqualTo("unchecked: host-not-allowed");
    assertThat(check(demo.publish("1.3"), locked(old))).isEqualTo(MOVED);
  }

  @Test
  void passesDroppedUrlOnlyIfACheckCommentSaysSo() throws Exception {
    Upload old = demo.publish("1.0");
    Upload update = demo.release("1.1").commitTo(REAL).naming("").upload();
    assertThat(check(update, compared(old))).isEqualTo(REAL);
    assertThat(check(update, locked(old))).isEqualTo(MOVED);

    Upload next = demo.release("1.2").commitTo(REAL).naming("").upload();
    assertThat(check(next, locked(update))).isEqualTo(REAL);
    assertThat(check(next, PackageHistory.withoutComments(compared(update).replaced())))
        .isEqualTo(MOVED);
  }

  @Test
  void deletingTheOldReleaseGainsNothing() throws Exception {
    Upload old = demo.publish("1.0");
    old.delete();
    Upload unnamed = demo.release("1.1").commitTo(REAL).naming("").withMarker().upload();
    Upload copied = demo.release("1.2").withMarker().commitTo(COPY).naming(COPY).upload();
    Upload silent = demo.release("1.3").naming(SILENT).upload();

    for (PackageHistory history :
        List.of(
            compared(old),
            commented(old, REAL, RepositoryEvidence.IN_COMMENT),
            commented(old, "", RepositoryEvidence.NONE, old.wheel))) {
      assertThat(check(unnamed, history)).isEqualTo(HAS_MARKER);
      assertThat(check(copied, history)).isEqualTo(MOVED);
      assertThat(check(silent, history)).isEqualTo(MOVED + " unreachable");
    }
    assertThat(
            check(
                unnamed,
                PackageHistory.withoutComments(
                    commented(old, "", RepositoryEvidence.NONE, old.wheel).replaced())))
        .startsWith(MOVED);
    assertThat(check(unnamed, locked(old))).isEqualTo("stopped: no-repository");
    assertThat(check(copied, locked(old))).isEqualTo("stopped: new-repository");
    assertThat(check(silent, locked(old))).isEqualTo("stopped: new-repository unreachable");
    assertThat(check(unnamed, commented(old, "", RepositoryEvidence.IN_COMMENT)))
        .isEqualTo("unchecked: no-repository");
  }

  @Test
  void deletingOnlyTheOldSdistGainsNothing() throws Exception {
    Upload old = demo.release("1.0").commitTo(REAL).wheelNaming("").upload();
    demo.delete(old.sdist);
    assertThat(check(demo.release("1.1").naming("").upload(), locked(old)))
        .isEqualTo("stopped: no-repository");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void ignoresOldFilesThatWereNotLocked(boolean listsHashes) throws Exception {
    Upload old = demo.publish("1.0");
    Upload replacement = demo.release("1.0").withMarker().naming(COPY);
    (listsHashes ? replacement : replacement.withIndexField("hashes", Map.of())).upload();
    Upload update = demo.release("1.1").commitTo(REAL).withMarker().upload();

    assertThat(check(update, compared(old))).isEqualTo(HAS_MARKER);
    assertThat(check(update, compared(replacement))).isEqualTo(REAL);
    Replaced wheelOnly =
        new Replaced(
            old.release(),
            List.of(),
            old.hashes(),
            List.of(old.wheel),
            Optional.empty(),
            RepositoryEvidence.NONE);
    assertThat(
            check(
                demo.release("1.2").commitTo(COPY).naming(COPY).upload(),
                PackageHistory.withoutComments(Optional.of(wheelOnly))))
        .isEqualTo(MOVED);
  }

  @Test
  void releaseThatWasNeverLockedCannotOverruleTheCheckComment() throws Exception {
    demo.release("0.9").naming(COPY).upload();
    Upload old = demo.release("1.0").naming("").wheelNaming(COPY).upload();
    assertThat(
            check(
                demo.release("1.1").commitTo(COPY).naming(COPY).upload(),
                commented(old, "", RepositoryEvidence.IN_COMMENT, old.wheel)))
        .isEqualTo("unchecked: new-repository");
  }

  @Test
  void firstRepositoryStaysUnconfirmedUntilTheSettingsNameIt() throws Exception {
    Upload old = demo.release("1.0").naming("").upload();
    Upload first = demo.publish("1.1");
    Upload second = demo.publish("1.2");
    PackageHistory unconfirmed = commented(first, REAL, RepositoryEvidence.UNCONFIRMED);
    assertThat(check(first, commented(old, "", RepositoryEvidence.IN_COMMENT)))
        .isEqualTo("unchecked: new-repository");
    // Without a record, the next update would take the repository for a confirmed one.
    assertThat(check(first, locked(old))).isEqualTo("stopped: new-repository");
    assertThat(check(second, unconfirmed)).isEqualTo("unchecked: new-repository");

    config = new GitRepositoryConfig(Map.of(ProjectName.of("demo"), REAL), List.of());
    assertThat(check(second, unconfirmed)).isEqualTo(REAL);
    assertThat(check(demo.release("1.3").commitTo(REAL).naming(COPY).upload(), locked(old)))
        .isEqualTo(REAL);
  }

  @Test
  void postponesCheckOnlyIfTheProjectHasNeverReachedAHostThatTheUploaderDidNotChoose()
      throws Exception {
    Optional<Set<String>> noHost = Optional.of(Set.of());
    Optional<Set<String>> otherHost = Optional.of(Set.of("github.com"));
    Upload old = demo.release("1.0").naming(SILENT).upload();
    PackageHistory newPackage = new PackageHistory(Optional.empty(), Optional.empty(), true);
    assertThat(check(old, newPackage.withReachedHosts(noHost))).isEqualTo("pending");
    assertThat(check(old, newPackage.withReachedHosts(otherHost)))
        .isEqualTo("stopped: unreachable");

    Upload update = demo.release("1.1").commitTo(COPY).naming(COPY).upload();
    PackageHistory history = commented(old, SILENT, RepositoryEvidence.IN_COMMENT);
    assertThat(check(update, history.withReachedHosts(otherHost))).isEqualTo("pending");
    assertThat(check(update, history.withReachedHosts(Optional.of(Set.of("gitlab.com")))))
        .startsWith("stopped: unreachable");
    assertThat(check(update, locked(old))).startsWith("stopped: unreachable");
  }

  @Test
  void failedFetchIsNoOutageWhileTheHostAnswers() throws Exception {
    Upload old = demo.publish("1.0");
    Upload update = demo.publish("1.1");
    Files.delete(
        demo.hostDirectory.resolve(
            "team/demo/.git/objects/"
                + old.commit.substring(0, 2)
                + "/"
                + old.commit.substring(2)));
    Files.delete(demo.hostDirectory.resolve("team/demo/.git/refs/tags/v1.0"));

    old.delete();
    assertThat(check(update, NEW_PACKAGE)).isEqualTo("stopped: unreachable");
  }

  @Test
  void stopsWhenTheOldReleasesRepositoryIsGone() throws Exception {
    Upload old = demo.release("1.0").upload();
    Upload update = demo.release("1.1").upload();
    assertThat(check(update, locked(old))).isEqualTo("stopped: unreachable");
    assertThat(check(update, compared(old))).isEqualTo("stopped: unreachable");
    assertThat(
            check(
                demo.release("1.2").commitTo(COPY).naming(COPY).withMarker().upload(), locked(old)))
        .isEqualTo(MOVED + " module.py");

    config = new GitRepositoryConfig(Map.of(ProjectName.of("demo"), REAL), List.of());
    assertThat(check(update, locked(old))).isEqualTo("stopped: unreachable");

    config = GitRepositoryConfig.NONE;
    demo.delete(old.sdist);
    assertThat(check(update, locked(old))).isEqualTo("stopped: unreachable");
  }

  @Test
  void stopsReleaseThatCannotBeRead() throws Exception {
    Upload old = demo.publish("1.0");
    Upload update = demo.publish("1.1");
    Files.writeString(update.sdist, "no archive");
    demo.delete(update.wheel);

    assertThat(check(update, commented(old, REAL, RepositoryEvidence.IN_COMMENT)))
        .isEqualTo("stopped: unreadable");
    old.delete();
    config = new GitRepositoryConfig(Map.of(ProjectName.of("demo"), REAL), List.of());
    assertThat(check(update, NEW_PACKAGE)).isEqualTo("stopped: unreadable");
  }

  @Test
  void newPackageKeepsTheRepositoryOfItsPendingCheck() throws Exception {
    PackageHistory pending = new PackageHistory(Optional.empty(), Optional.of(REAL), true);
    Upload first = demo.publish("1.0");
    assertThat(check(first, pending)).isEqualTo(REAL);

    first.delete();
    assertThat(check(demo.release("1.1").commitTo(COPY).naming(COPY).upload(), pending))
        .isEqualTo(MOVED);
  }

  private Upload untag(Upload upload) throws Exception {
    demo.host.git("team/demo", "tag", "-d", "v" + upload.version);
    return upload.upload();
  }

  @Test
  void closestCommitServesOnlyIfItHasTheInstalledFiles() throws Exception {
    Upload old = demo.publish("1.0");
    Upload inexact = untag(demo.release("1.1").commitTo(REAL).append("backend/own.py", "x = 1\n"));
    assertThat(check(inexact, locked(old))).isEqualTo(REAL);

    Upload marked = untag(demo.release("1.2").commitTo(REAL).withMarker());
    assertThat(check(marked, locked(old))).isEqualTo("stopped: no-commit module.py");

    assertThat(check(demo.release("1.3").upload(), locked(old))).isEqualTo(REAL);
  }

  @Test
  void unrelatedRepositoryStopsOnlyAPackagesFirstRelease() throws Exception {
    demo.host.commit("team/demo", Map.of("other.txt", "other"));
    Upload first = demo.release("1.0").upload();
    assertThat(check(first, NEW_PACKAGE)).isEqualTo("stopped: no-commit");

    config = new GitRepositoryConfig(Map.of(ProjectName.of("demo"), REAL), List.of());
    Upload second = demo.release("1.1").upload();
    assertThat(check(second, locked(first))).isEqualTo("unchecked: no-commit");
    // A lock that has only the wheel of a release has lost nothing.
    assertThat(
            check(
                second,
                PackageHistory.withoutComments(
                    Optional.of(Replaced.ofLock(first.release(), first.hashes().subList(1, 2))))))
        .isEqualTo("unchecked: no-commit");
    demo.delete(first.wheel);
    assertThat(check(second, locked(first))).isEqualTo("unchecked: no-commit");
  }

  @Test
  void newPackageIsComparedWithALowerVersionOfItsOwnKind() throws Exception {
    for (String version : List.of("1.0", "1.1rc1", "3.0")) {
      demo.release(version).naming("").upload();
    }
    check(demo.release("1.2").naming("").upload(), NEW_PACKAGE);
    assertThat(result.previous()).contains(Version.parse("1.0"));
    check(demo.release("1.1rc2").naming("").upload(), NEW_PACKAGE);
    assertThat(result.previous()).contains(Version.parse("1.1rc1"));
  }

  @Test
  void lockWithoutHashesAllowsOnlyTheFilesOfItsVersion() throws Exception {
    demo.release("0.9").naming(COPY).upload();
    Replaced old = Replaced.ofLock(demo.publish("1.0").release(), List.of());
    assertThat(check(demo.publish("1.1"), PackageHistory.withoutComments(Optional.of(old))))
        .isEqualTo(REAL);
  }

  @Test
  void startupFileAndEntryPointStopOnlyWhenTheyAreNew() throws Exception {
    List<Upload> uploads = new ArrayList<>(List.of(demo.publish("1.0")));
    for (String version : List.of("1.1", "1.2")) {
      uploads.add(
          demo.release(version)
              .commitTo(REAL)
              .withWheelFile("demo.pth", "import demo\n")
              .withWheelFile(
                  "demo-" + version + ".dist-info/entry_points.txt",
                  "[pytest11]\n" + "\n".repeat(uploads.size()) + "demo = demo\n")
              .upload());
    }
    assertThat(check(uploads.get(1), locked(uploads.get(0))))
        .containsOnlyOnce("demo.pth")
        .contains("entry_points.txt");
    assertThat(check(uploads.get(2), locked(uploads.get(1)))).isEqualTo(REAL);
  }

  @Test
  void oldReleaseExcusesNoAssetWithoutItsCommitAndItsWheel() throws Exception {
    Upload old = demo.release("1.0").commitTo(REAL).withWheelFile("static/a.js", "var a;").upload();
    Upload update =
        demo.release("1.1").commitTo(REAL).withWheelFile("static/a.js", "var b;").upload();
    assertThat(check(update, compared(old))).isEqualTo(REAL);
    demo.delete(old.wheel);
    assertThat(check(update, compared(old))).isEqualTo("stopped: static/a.js");
    demo.delete(old.sdist);
    assertThat(check(update, commented(old, REAL, RepositoryEvidence.COMPARED, old.wheel)))
        .isEqualTo("stopped: static/a.js");
  }

  @Test
  void outageLeavesTheWholeReleasePendingAndMissingGitAbortsTheRun() throws Exception {
    Upload old = demo.release("1.0").naming("").upload();
    Upload update = demo.release("1.1").commitTo(REAL).append("backend/own.py", "x = 1\n").upload();
    PackageHistory history =
        commented(old, "", RepositoryEvidence.IN_COMMENT).withReachedHosts(Optional.of(Set.of()));
    check(update, history);
    UpdateCheckResult finished = result;
    assertThat(UpdateCheckFixture.decide(finished).verdicts())
        .noneMatch(verdict -> verdict.row().strictOutcome().fails());

    demo.setHostAnswers(false);
    assertThat(check(update, history)).isEqualTo("pending");
    assertThat(List.of(finished.merge(result), result.merge(finished)))
        .allMatch(merged -> merged.isIncomplete() && merged.sourceDiffers());

    hasGit = false;
    assertThatThrownBy(() -> check(update, history))
        .isInstanceOf(MachineSetupException.class)
        .hasMessageContaining("git");
  }
}
