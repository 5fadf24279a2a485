package org.asaman.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.asaman.build.lock.file.LockfileCreatorCommand;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.service.WheelBuildService;
import org.asaman.cluster.RemoteBuildClient;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.sync.check.WheelChecks;
import org.asaman.sync.log.ReleaseChanges;
import org.asaman.sync.read.ProjectFinder;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.read.SyncOutputFolder;
import org.asaman.sync.read.SyncRequest;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the actions that `asaman sync` plans, without downloading or building anything. The sample
/// project was synced by a released asaman version, and has two Python versions, one extra and one
/// binary-only package.
final class SyncPlanTest {
  private static final String BUILD_LOCK_FILE = "uv.lock.build.toml";
  private static final String VERIFIED_FILE = "verified-uv.txt";
  private static final String PYPROJECT_FILE = "pyproject.toml";
  private static final String WEB_WHEEL_PATH = "wheels/web-1.0-py3-none-any.whl";
  private static final String SYNC_SETTINGS_TOML =
      """
      [tool.asaman.sync."uv.lock"]
      python = ["3.11", "3.12"]
      extras = ["db"]
      only-binary = ["closed"]
      build-rules = 2
      """;

  @TempDir Path projectDirectory;
  @TempDir static Path cacheDirectory;
  private final List<ProgressEvent> events = new ArrayList<>();

  @BeforeEach
  void copySampleProject() throws IOException {
    org.apache.commons.io.file.PathUtils.copyDirectory(
        Path.of("src/test/released/dfaa0efc/synced"), projectDirectory);
    append(PYPROJECT_FILE, SYNC_SETTINGS_TOML);
  }

  private void append(String file, String text) throws IOException {
    Files.createDirectories(projectDirectory.resolve(file).getParent());
    Files.writeString(
        projectDirectory.resolve(file), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private void replaceInFile(String file, String oldText, String newText) throws IOException {
    String text = Files.readString(projectDirectory.resolve(file));
    assertThat(text).contains(oldText);
    Files.writeString(projectDirectory.resolve(file), text.replace(oldText, newText));
  }

  private SyncPreview previewSync(boolean locked, UnaryOperator<BuildRequest> customizeRequest)
      throws InterruptedException {
    ProjectLayout project = ProjectFinder.find(projectDirectory);
    BuildRequest request =
        customizeRequest.apply(
            BuildRequest.of(project.input(), project.output())
                .withPackages(project.storedChoice()));
    try (WheelBuildService service =
        new WheelBuildService(
            cacheDirectory,
            "asaman",
            TestPrerequisites.findUv(),
            System.getenv(),
            WheelChecks.ALL,
            RemoteBuildClient::connect)) {
      ProgressListener listener = ProgressListener.withoutRepeats(events::add);
      SyncRequest options =
          SyncRequest.of(
              project, request, locked ? SyncRequest.Mode.LOCKED : SyncRequest.Mode.DEFAULT);
      return SyncPreview.of(
          Sync.plan(options, service, listener),
          Optional.empty(),
          List.of(),
          Optional.empty(),
          service,
          listener);
    }
  }

  private SyncPreview previewSync() throws InterruptedException {
    return previewSync(false, request -> request);
  }

  private void assertLockedSyncFails(String expectedMessage) {
    assertThatThrownBy(() -> previewSync(true, request -> request))
        .isInstanceOfSatisfying(
            AsamanException.class,
            e ->
                assertThat(String.join("\n", ProblemFormatter.lines(e.problem())))
                    .contains(expectedMessage));
  }

  private void assertNothingToDo() throws InterruptedException {
    assertThat(previewSync())
        .isEqualTo(previewSync(true, request -> request))
        .isEqualTo(
            new SyncPreview(
                List.of(),
                Optional.empty(),
                List.of(),
                projectDirectory.resolve(BUILD_LOCK_FILE),
                List.of(),
                Optional.empty(),
                List.of("closed==1.0", "driver==1.0", "old==1.0", "web==1.0"),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                ReleaseChanges.between(Set.of(), Set.of()),
                Optional.empty(),
                Optional.empty()));
  }

  @Test
  void keepsAllWheelsWhenProjectIsUnchanged() throws Exception {
    assertNothingToDo();
    assertThat(events).isEmpty();
  }

  @Test
  void ignoresOrderOfPythonVersionsInSettings() throws Exception {
    replaceInFile(PYPROJECT_FILE, "[\"3.11\", \"3.12\"]", "[\"3.12\", \"3.11\"]");
    assertNothingToDo();
  }

  @Test
  void warnsWhenPyprojectHasNoSyncSettings() throws Exception {
    replaceInFile(PYPROJECT_FILE, SYNC_SETTINGS_TOML, "");
    previewSync(true, request -> request);
    assertThat(events).filteredOn(ProgressEvent.Warning.class::isInstance).hasSize(1);
    assertThat(events).hasSize(1);
    assertThat(((ProgressEvent.Warning) events.getFirst()).message().hints())
        .singleElement()
        .isInstanceOfSatisfying(
            Hint.Snippet.class,
            snippet -> assertThat(snippet.lines()).isEqualTo(SYNC_SETTINGS_TOML.lines().toList()));
    assertThat(previewSync().settings()).isPresent();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          build-rules = 2 | platform = ["linux-arm64"]                       | unsupported platform 'linux-arm64'
          ["closed"]      | ["closed:linux-arm64"]                           | unsupported platform 'linux-arm64'
          build-rules = 2 | platform = "linux-aarch64"~hermetic = false      | cannot be used with `hermetic = false`
          """)
  void rejectsUnsupportedTargetPlatform(String oldText, String newText, String expectedMessage)
      throws Exception {
    replaceInFile(PYPROJECT_FILE, oldText, newText.replace('~', '\n'));
    assertThatThrownBy(this::previewSync).hasMessageContaining(expectedMessage);
  }

  @Test
  void doesNotRestoreDeletedSyncSettingsFromLockFile() throws Exception {
    replaceInFile(PYPROJECT_FILE, SYNC_SETTINGS_TOML, "");
    replaceInFile(BUILD_LOCK_FILE, "asaman sync", LockfileCreatorCommand.SYNC.toString());
    append(".python-version", "3.12\n");
    assertThat(previewSync().keep()).doesNotContain("closed==1.0", "driver==1.0", "old==1.0");
    assertLockedSyncFails(PYPROJECT_FILE);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          extras = ["db"]          | extras = []           | driver 1.0 is locked
          only-binary = ["closed"] | only-binary = []      | it locks the published closed
          ["closed"]               | ["closed", "web"]     | missing the published wheel of web
          ["3.11", "3.12"]         | ["3.12"]              | you selected Python 3.12,
          ["3.11", "3.12"]         | ["3.13", "3.11"]      | you selected Python 3.11 and 3.13
          build-rules = 2          | platform = "linux-aarch64" | you selected Python 3.11 and 3.12 on linux-aarch64
          only-binary = ["closed"] | only-binary = ["closed:linux-aarch64"] | it locks the published closed
          build-rules = 2          | build-rules = 1       | build rules 1
          build-rules = 2          | build-deps = "source" | with build tools from source
          """)
  void rejectsLockFileThatContradictsSettingsInLockedMode(
      String oldText, String newText, String expectedMessage) throws Exception {
    replaceInFile(PYPROJECT_FILE, oldText, newText);
    assertThat(previewSync().settings()).isEmpty();
    assertLockedSyncFails(expectedMessage);
  }

  @Test
  void evaluatesMarkersWithPythonVersionFromSettings() throws Exception {
    replaceInFile("uv.lock", "python_full_version < '3.12'", "python_full_version < '3.11.3'");
    replaceInFile(PYPROJECT_FILE, "python_version < '3.12'", "python_full_version < '3.11.3'");
    replaceInFile(BUILD_LOCK_FILE, "version = \"3.11.17\"", "version = \"3.11.2\"");
    assertLockedSyncFails("old 1.0 is locked");
    replaceInFile(PYPROJECT_FILE, "[\"3.11\"", "[\"3.11.2\"");
    assertNothingToDo();
  }

  @Test
  void ignoresWhitespaceChangesInLockFile() throws Exception {
    replaceInFile(BUILD_LOCK_FILE, " = ", "   =\t");
    assertNothingToDo();
  }

  @Test
  void savesPythonVersionsFromCommandLineToSettings() throws Exception {
    assertThat(
            previewSync(false, request -> request.withPythons(List.of("3.13", "3.12")))
                .settings()
                .orElseThrow()
                .edits()
                .getFirst()
                .values())
        .isEqualTo(Map.of("python", List.of("3.12", "3.13")));
  }

  @Test
  void rejectsUnconfiguredPythonVersionInLockedMode() throws Exception {
    assertThat(previewSync(true, request -> request.withPythons(List.of("3.12"))))
        .isEqualTo(previewSync());
    assertThatThrownBy(() -> previewSync(true, request -> request.withPythons(List.of("3.13"))))
        .hasMessageContaining(PYPROJECT_FILE);
  }

  @Test
  void buildsOrDownloadsMissingWheels() throws Exception {
    Files.delete(projectDirectory.resolve(WEB_WHEEL_PATH));
    Files.delete(projectDirectory.resolve(WEB_WHEEL_PATH.replace("web", "closed")));
    SyncPreview preview = previewSync();
    assertThat(List.of(preview.lock(), preview.build(), preview.published()))
        .containsExactly(List.of(), List.of("web==1.0"), List.of("closed==1.0"));
  }

  @Test
  void rebuildsWheelThatWasModifiedOnDisk() throws Exception {
    append(WEB_WHEEL_PATH, "x");
    assertThat(previewSync().build()).containsExactly("web==1.0");
  }

  @Test
  void rebuildsPackageWhoseBuildSettingsChanged() throws Exception {
    append(PYPROJECT_FILE, "[tool.asaman.packages.web]\nenvironment = { MODE = 'small' }\n");
    assertThat(previewSync().build()).containsExactly("web==1.0");
    assertLockedSyncFails("web 1.0 has different settings");
  }

  @Test
  void rejectsSourcePatchForBinaryOnlyPackage() throws Exception {
    append("fix.patch", "");
    append(PYPROJECT_FILE, "[tool.asaman.packages.closed]\npatches = ['fix.patch']\n");
    assertThatThrownBy(this::previewSync).hasMessageContaining("cannot apply the patch for closed");
  }

  @Test
  void removesUnusedWheelOnlyIfWrittenByAsaman() throws Exception {
    Path driverWheel = projectDirectory.resolve(WEB_WHEEL_PATH.replace("web", "driver"));
    replaceInFile(PYPROJECT_FILE, "extras = [\"db\"]", "");
    append("wheels/supplied-1-py3-none-any.whl", "x");
    assertThat(previewSync().remove()).containsExactly(driverWheel);
    append(driverWheel.toString(), "patched");
    assertThat(previewSync().remove()).isEmpty();
  }

  @Test
  void keepsWheelListedInAnotherRequirementsFile() throws Exception {
    replaceInFile(PYPROJECT_FILE, "extras = [\"db\"]", "");
    Files.copy(
        projectDirectory.resolve(VERIFIED_FILE), projectDirectory.resolve("verified-other.txt"));
    assertThat(previewSync().remove()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "web",     | "web>1",        | requires of web
          "web",     | "web[fast]",    | requires of web
          ["driver"] | ["driver", "x"] | requires of x
          "web",     | "web","driver", | requires of driver
          "web",     | "web>0",        | requires of web
          "web",     | ''              | contains web, which pyproject.toml no longer requires
          """)
  void rejectsOutdatedUvLockInLockedMode(String oldText, String newText, String expectedMessage)
      throws Exception {
    replaceInFile(PYPROJECT_FILE, oldText, newText);
    assertLockedSyncFails(expectedMessage);
  }

  @Test
  void reusesWheelWithChecksumWrittenByEarlierAsamanVersion() throws Exception {
    Files.delete(projectDirectory.resolve(WEB_WHEEL_PATH + ".build.json"));
    assertThat(previewSync().build()).containsExactly("web==1.0");

    String comment =
        "$0    # wheel: web-1.0-py3-none-any.whl %d 28d609f999037cb9\n"
            .formatted(Files.size(projectDirectory.resolve(WEB_WHEEL_PATH)));
    Files.writeString(
        projectDirectory.resolve(VERIFIED_FILE),
        Files.readString(projectDirectory.resolve(VERIFIED_FILE))
            .replaceFirst("web==.*\n.*\n.*inputs.*\n", comment));

    assertThat(previewSync().build()).isEmpty();
  }

  @Test
  void toleratesInvalidEnvironmentMarkerInPyproject() throws Exception {
    replaceInFile(PYPROJECT_FILE, "\"web\",", "\"web; python_version < '<3.10'\",");
    assertNothingToDo();
  }

  @Test
  void ignoresPoetryAndPdmDependenciesInUvProject() throws Exception {
    append(
        PYPROJECT_FILE,
        "[tool.poetry.group.dev.dependencies]\nblack = '*'\n[tool.pdm.dev-dependencies]\ntest = ['pytest']\n");
    assertNothingToDo();
  }

  @Test
  void findsProjectRootFromNestedWheelDirectory() throws Exception {
    append(PYPROJECT_FILE, "output = 'vendor/wheels'\n");
    append("vendor/verified-requirements.txt", "");
    assertThat(SyncOutputFolder.find(projectDirectory.resolve("vendor/wheels")).getFirst().root())
        .isEqualTo(projectDirectory);
  }

  @Test
  void findsProjectFromWheelDirectoryDespiteCorruptLockFile() throws Exception {
    append(PYPROJECT_FILE, "output = 'vendor/python'\n");
    append("vendor/verified-x.txt", "");
    append("vendor/verified-x.build.toml", "# options = ['--nonsense']\n");
    assertThat(
            SyncOutputFolder.find(projectDirectory.resolve("vendor/python")).getFirst().projects())
        .hasSize(1);
  }

  @Test
  void findsNestedProjectFromTopLevelWheelDirectory() throws Exception {
    append("all/services/api/deploy/prod.txt", "");
    append("all/services/api/asaman.toml", "[sync.'deploy/prod.txt']\noutput = '../../wheels'\n");
    assertThat(SyncOutputFolder.find(projectDirectory.resolve("all/wheels")).getFirst().root())
        .isEqualTo(projectDirectory.resolve("all/services/api"));
  }

  @Test
  void findsAllWheelDirectoriesConfiguredInProject() throws Exception {
    append("dev.txt", "");
    append(PYPROJECT_FILE, "[tool.asaman.sync.'dev.txt']\noutput = 'wheels-dev'\n");
    assertThat(SyncOutputFolder.find(projectDirectory.resolve("wheels")))
        .map(SyncOutputFolder::folder)
        .containsExactly(
            projectDirectory.resolve("wheels"), projectDirectory.resolve("wheels-dev"));
  }

  @Test
  void toleratesReformattedRequirementsFileInLockedMode() throws Exception {
    replaceInFile(VERIFIED_FILE, "# Written", "\uFEFF# Written");
    replaceInFile(VERIFIED_FILE, "\n", "\r\n");
    assertNothingToDo();
    replaceInFile(VERIFIED_FILE, "# Written", "\n# checked by Åsa\n# Written");
    replaceInFile(VERIFIED_FILE, "web==1.0 \\\r\n", "  web == 1.0");
    assertThat(previewSync(true, request -> request).verifiedFile()).isEmpty();
    assertThat(previewSync().verifiedFile()).contains(projectDirectory.resolve(VERIFIED_FILE));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--find-links more",
        "more==1",
        "# a\f--find-links more",
        "# a\u2028more==1",
        "# coding: utf-7",
        "# Å --find-links more",
        "# Å-f more",
        "-r verified-uv.txt"
      })
  void rejectsTamperedRequirementsFileInLockedMode(String line) throws Exception {
    append(VERIFIED_FILE, line + "\n");
    assertLockedSyncFails(VERIFIED_FILE);
  }

  @Test
  void findsNearestEnclosingProjectFromSubdirectory() throws Exception {
    append("tests/unit/test.py", "");
    append("other/pyproject.toml", "[project]\nname = 'other'\n");
    assertThat(ProjectFinder.find(projectDirectory.resolve("tests/unit")).output())
        .isEqualTo(projectDirectory.resolve("wheels"));
    assertThatThrownBy(() -> ProjectFinder.find(projectDirectory.resolve("other")))
        .hasMessageContaining("no lock");
    append(PYPROJECT_FILE, "[tool.uv.workspace]\nmembers = ['other']\n");
    assertThat(ProjectFinder.find(projectDirectory.resolve("other")).input())
        .isEqualTo(projectDirectory.resolve("uv.lock"));
  }

  @ParameterizedTest
  @CsvSource({
    "requirements/prod.txt,''",
    "deploy/prod.txt,''",
    "services/api/requirements.txt,services/api"
  })
  void placesSettingsAndWheelDirectoryInProjectRoot(String input, String root) throws Exception {
    append(input, "");
    ProjectLayout project = ProjectLayout.of(projectDirectory.resolve(input));
    assertThat(
            List.of(
                project.root(),
                project.output().getParent(),
                Path.of(project.settings().file()).getParent()))
        .containsOnly(projectDirectory.resolve(root));
  }

  @Test
  void keepsUsingUvLockWhenSimilarlyNamedFileIsAdded() throws Exception {
    append("uv.lock.txt", "");
    assertNothingToDo();
    replaceInFile(PYPROJECT_FILE, SYNC_SETTINGS_TOML, "");
    assertThat(previewSync().keep()).hasSize(4);
    assertThatThrownBy(ProjectLayout.of(projectDirectory.resolve("uv.lock.txt"))::requireOwnFiles)
        .hasMessageContaining("would share");
  }

  @Test
  void prefersPipfileLockToRequirementsFileWithoutHashes() throws Exception {
    append("app/Pipfile.lock", "{}");
    append("app/requirements.txt", "web==1.0");
    assertThat(ProjectFinder.find(projectDirectory.resolve("app")).input())
        .hasFileName("Pipfile.lock");
    append("app/requirements.txt", " --hash=sha256:0");
    assertThat(ProjectFinder.find(projectDirectory.resolve("app")).input())
        .hasFileName("requirements.txt");
  }
}
