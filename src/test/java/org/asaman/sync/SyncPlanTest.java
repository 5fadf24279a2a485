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
import java.util.function.UnaryOperator;
import org.asaman.engine.lock.file.LockfileCreatorCommand;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.sync.read.ProjectFinder;
import org.asaman.sync.read.ProjectLayout;
import org.asaman.sync.read.SyncOutputFolder;
import org.asaman.sync.read.SyncRequest;
import org.asaman.testing.Needed;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Plans for the project that a release synced: two Pythons, an extra and a published wheel.
/// Nothing is downloaded or built.
final class SyncPlanTest {
  private static final String LOCK = "uv.lock.build.toml";
  private static final String VERIFIED = "verified-uv.txt";
  private static final String SETTINGS = "pyproject.toml";
  private static final String WEB = "wheels/web-1.0-py3-none-any.whl";
  private static final String TABLE =
      """
      [tool.asaman.sync."uv.lock"]
      python = ["3.11", "3.12"]
      extras = ["db"]
      only-binary = ["closed"]
      build-rules = 2
      """;

  @TempDir Path folder;
  @TempDir static Path cache;
  private final List<ProgressEvent> said = new ArrayList<>();

  @BeforeEach
  void copySample() throws IOException {
    org.apache.commons.io.file.PathUtils.copyDirectory(
        Path.of("src/test/released/dfaa0efc/synced"), folder);
    append(SETTINGS, TABLE);
  }

  private void append(String file, String text) throws IOException {
    Files.createDirectories(folder.resolve(file).getParent());
    Files.writeString(
        folder.resolve(file), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  private void edit(String file, String from, String to) throws IOException {
    String text = Files.readString(folder.resolve(file));
    assertThat(text).contains(from);
    Files.writeString(folder.resolve(file), text.replace(from, to));
  }

  private SyncPreview plan(boolean locked, UnaryOperator<BuildRequest> options)
      throws InterruptedException {
    ProjectLayout project = ProjectFinder.find(folder);
    BuildRequest build =
        options.apply(
            BuildRequest.of(project.input(), project.output())
                .withPackages(project.storedChoice()));
    try (WheelBuildService service =
        new WheelBuildService(cache, "asaman", Needed.uv(), System.getenv())) {
      return SyncPreview.of(
          SyncRequest.of(
              project, build, locked ? SyncRequest.Mode.LOCKED : SyncRequest.Mode.DEFAULT),
          service,
          said::add);
    }
  }

  private SyncPreview plan() throws InterruptedException {
    return plan(false, build -> build);
  }

  private void lockedFails(String why) {
    assertThatThrownBy(() -> plan(true, build -> build))
        .isInstanceOfSatisfying(
            AsamanException.class,
            e -> assertThat(String.join("\n", ProblemFormatter.lines(e.problem()))).contains(why));
  }

  private void assertNothingToDo() throws InterruptedException {
    assertThat(plan())
        .isEqualTo(plan(true, build -> build))
        .isEqualTo(
            new SyncPreview(
                Optional.empty(),
                folder.resolve(LOCK),
                List.of(),
                Optional.empty(),
                List.of("closed==1.0", "driver==1.0", "old==1.0", "web==1.0"),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty()));
  }

  @Test
  void anUnchangedProjectKeepsEverything() throws Exception {
    assertNothingToDo();
    assertThat(said).isEmpty();
  }

  @Test
  void reorderedPythonsKeepTheOrderOfTheLock() throws Exception {
    edit(SETTINGS, "[\"3.11\", \"3.12\"]", "[\"3.12\", \"3.11\"]");
    assertNothingToDo();
  }

  @Test
  void aProjectWithoutATableKeepsItsFilesAndGetsOneWarningWithTheTable() throws Exception {
    edit(SETTINGS, TABLE, "");
    plan();
    assertThat(said).filteredOn(ProgressEvent.Warning.class::isInstance).hasSize(1);
    assertThat(said).hasSize(1);
    assertThat(((ProgressEvent.Warning) said.getFirst()).message().hints())
        .singleElement()
        .isInstanceOfSatisfying(
            Hint.Snippet.class,
            snippet -> assertThat(snippet.lines()).isEqualTo(TABLE.lines().toList()));
    assertNothingToDo();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          build-rules = 2 | platform = ["linux-arm64"]                       | is no platform
          ["closed"]      | ["closed:linux-arm64"]                           | is no platform
          build-rules = 2 | platform = "linux-aarch64"~hermetic = false      | only hermetic builds
          """)
  void aPlatformThatCannotBeBuiltIsRefused(String from, String to, String why) throws Exception {
    edit(SETTINGS, from, to.replace('~', '\n'));
    assertThatThrownBy(this::plan).hasMessageContaining(why);
  }

  @Test
  void aLockWhoseTableIsGoneChoosesNothing() throws Exception {
    edit(SETTINGS, TABLE, "");
    edit(LOCK, "asaman sync", LockfileCreatorCommand.SYNC.toString());
    append(".python-version", "3.12\n");
    assertThat(plan().keep()).doesNotContain("closed==1.0", "driver==1.0", "old==1.0");
    lockedFails(SETTINGS);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          extras = ["db"]          | extras = []           | driver 1.0 is locked
          only-binary = ["closed"] | only-binary = []      | it takes the published closed
          ["closed"]               | ["closed", "web"]     | lacks the published wheel of web
          ["3.11", "3.12"]         | ["3.12"]              | you chose Python 3.12,
          ["3.11", "3.12"]         | ["3.13", "3.11"]      | you chose Python 3.11 and 3.13
          build-rules = 2          | platform = "linux-aarch64" | you chose Python 3.11 and 3.12 on linux-aarch64
          only-binary = ["closed"] | only-binary = ["closed:linux-aarch64"] | it takes the published closed
          build-rules = 2          | build-rules = 1       | build rules 1
          build-rules = 2          | build-deps = "source" | with build tools from source
          """)
  void aLockThatContradictsTheSettingsIsOutdated(String from, String to, String why)
      throws Exception {
    edit(SETTINGS, from, to);
    assertThat(plan().settings()).isEmpty();
    lockedFails(why);
  }

  @Test
  void theVersionOfPythonThatALockClaimsSelectsNothing() throws Exception {
    edit("uv.lock", "python_full_version < '3.12'", "python_full_version < '3.11.3'");
    edit(SETTINGS, "python_version < '3.12'", "python_full_version < '3.11.3'");
    edit(LOCK, "version = \"3.11.17\"", "version = \"3.11.2\"");
    lockedFails("old 1.0 is locked");
    edit(SETTINGS, "[\"3.11\"", "[\"3.11.2\"");
    assertNothingToDo();
  }

  @Test
  void theStyleOfALockChangesNothing() throws Exception {
    edit(LOCK, " = ", "   =\t");
    assertNothingToDo();
  }

  @Test
  void anOptionChangesOnlyItsKey() throws Exception {
    assertThat(
            plan(false, build -> build.withPythons(List.of("3.13", "3.12")))
                .settings()
                .orElseThrow()
                .edits()
                .getFirst()
                .values())
        .isEqualTo(Map.of("python", List.of("3.12", "3.13")));
  }

  @Test
  void withLockedAnOptionPicksAPythonAndAddsNone() throws Exception {
    assertThat(plan(true, build -> build.withPythons(List.of("3.12")))).isEqualTo(plan());
    assertThatThrownBy(() -> plan(true, build -> build.withPythons(List.of("3.13"))))
        .hasMessageContaining(SETTINGS);
  }

  @Test
  void aMissingWheelIsBuiltOrFetched() throws Exception {
    Files.delete(folder.resolve(WEB));
    Files.delete(folder.resolve(WEB.replace("web", "closed")));
    SyncPreview plan = plan();
    assertThat(List.of(plan.lock(), plan.build(), plan.published()))
        .containsExactly(List.of(), List.of("web==1.0"), List.of("closed==1.0"));
  }

  @Test
  void aChangedWheelIsNotKept() throws Exception {
    append(WEB, "x");
    assertThat(plan().build()).containsExactly("web==1.0");
  }

  @Test
  void aNewSettingRebuildsItsPackage() throws Exception {
    append(SETTINGS, "[tool.asaman.packages.web]\nenvironment = { MODE = 'small' }\n");
    assertThat(plan().build()).containsExactly("web==1.0");
    lockedFails("web 1.0 has different settings");
  }

  @Test
  void aPatchForAPublishedWheelIsAnError() throws Exception {
    append("fix.patch", "");
    append(SETTINGS, "[tool.asaman.packages.closed]\npatches = ['fix.patch']\n");
    assertThatThrownBy(this::plan).hasMessageContaining("has a patch for closed");
  }

  @Test
  void onlyAWheelThatAsamanWroteIsRemoved() throws Exception {
    Path driver = folder.resolve(WEB.replace("web", "driver"));
    edit(SETTINGS, "extras = [\"db\"]", "");
    append("wheels/supplied-1-py3-none-any.whl", "x");
    assertThat(plan().remove()).containsExactly(driver);
    append(driver.toString(), "patched");
    assertThat(plan().remove()).isEmpty();
  }

  @Test
  void aWheelOfAnotherInputStays() throws Exception {
    edit(SETTINGS, "extras = [\"db\"]", "");
    Files.copy(folder.resolve(VERIFIED), folder.resolve("verified-other.txt"));
    assertThat(plan().remove()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          "web",     | "web>1",        | requires of web
          "web",     | "web[fast]",    | requires of web[fast]
          ["driver"] | ["driver", "x"] | requires of x
          "web",     | "web","driver", | requires of driver
          "web",     | "web>0",        | requires of web
          "web",     | ''              | has web, which pyproject.toml no longer requires
          """)
  void lockedFailsIfTheApplicationsLockIsOutdated(String from, String to, String why)
      throws Exception {
    edit(SETTINGS, from, to);
    lockedFails(why);
  }

  @Test
  void theSealOfAWheelNeverChanges() throws Exception {
    Files.delete(folder.resolve(WEB + ".build.json"));
    assertThat(plan().build()).containsExactly("web==1.0");

    String note =
        "$0    # wheel: web-1.0-py3-none-any.whl %d 28d609f999037cb9\n"
            .formatted(Files.size(folder.resolve(WEB)));
    Files.writeString(
        folder.resolve(VERIFIED),
        Files.readString(folder.resolve(VERIFIED)).replaceFirst("web==.*\n.*\n.*inputs.*\n", note));

    assertThat(plan().build()).isEmpty();
  }

  @Test
  void aConditionThatUvIgnoresDoesNotOutdateIt() throws Exception {
    edit(SETTINGS, "\"web\",", "\"web; python_version < '<3.10'\",");
    assertNothingToDo();
  }

  @Test
  void theTablesOfAnotherToolDoNotOutdateIt() throws Exception {
    append(
        SETTINGS,
        "[tool.poetry.group.dev.dependencies]\nblack = '*'\n[tool.pdm.dev-dependencies]\ntest = ['pytest']\n");
    assertNothingToDo();
  }

  @Test
  void generatedFilesThatPoseAsANearerProjectDoNotTakeTheFolder() throws Exception {
    append(SETTINGS, "output = 'vendor/wheels'\n");
    append("vendor/verified-requirements.txt", "");
    assertThat(SyncOutputFolder.find(folder.resolve("vendor/wheels")).getFirst().root())
        .isEqualTo(folder);
  }

  @Test
  void aDamagedLockBesideTheFolderDoesNotHideItsTable() throws Exception {
    append(SETTINGS, "output = 'vendor/python'\n");
    append("vendor/verified-x.txt", "");
    append("vendor/verified-x.build.toml", "# options = ['--nonsense']\n");
    assertThat(SyncOutputFolder.find(folder.resolve("vendor/python")).getFirst().projects())
        .hasSize(1);
  }

  @Test
  void aProjectIsFoundFromAFolderAboveIt() throws Exception {
    append("all/services/api/deploy/prod.txt", "");
    append("all/services/api/asaman.toml", "[sync.'deploy/prod.txt']\noutput = '../../wheels'\n");
    assertThat(SyncOutputFolder.find(folder.resolve("all/wheels")).getFirst().root())
        .isEqualTo(folder.resolve("all/services/api"));
  }

  @Test
  void theFoldersOfOtherTablesAreProvedToo() throws Exception {
    append("dev.txt", "");
    append(SETTINGS, "[tool.asaman.sync.'dev.txt']\noutput = 'wheels-dev'\n");
    assertThat(SyncOutputFolder.find(folder.resolve("wheels")))
        .map(SyncOutputFolder::folder)
        .containsExactly(folder.resolve("wheels"), folder.resolve("wheels-dev"));
  }

  @Test
  void lockedComparesAVerifiedFileByItsContentAndAPlainSyncRewritesIt() throws Exception {
    edit(VERIFIED, "# Written", "\uFEFF# Written");
    edit(VERIFIED, "\n", "\r\n");
    assertNothingToDo();
    edit(VERIFIED, "# Written", "\n# checked by Åsa\n# Written");
    edit(VERIFIED, "web==1.0 \\\r\n", "  web == 1.0");
    assertThat(plan(true, build -> build).verifiedFile()).isEmpty();
    assertThat(plan().verifiedFile()).contains(folder.resolve(VERIFIED));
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
  void aVerifiedFileThatCouldSayMoreIsOutdated(String line) throws Exception {
    append(VERIFIED, line + "\n");
    lockedFails(VERIFIED);
  }

  @Test
  void theProjectIsFoundFromASubfolderButNotFromAnotherProject() throws Exception {
    append("tests/unit/test.py", "");
    append("other/pyproject.toml", "[project]\nname = 'other'\n");
    assertThat(ProjectFinder.find(folder.resolve("tests/unit")).output())
        .isEqualTo(folder.resolve("wheels"));
    assertThatThrownBy(() -> ProjectFinder.find(folder.resolve("other")))
        .hasMessageContaining("no lock");
    append(SETTINGS, "[tool.uv.workspace]\nmembers = ['other']\n");
    assertThat(ProjectFinder.find(folder.resolve("other")).input())
        .isEqualTo(folder.resolve("uv.lock"));
  }

  @ParameterizedTest
  @CsvSource({
    "requirements/prod.txt,''",
    "deploy/prod.txt,''",
    "services/api/requirements.txt,services/api"
  })
  void theRootHoldsTheSettingsAndTheWheels(String input, String root) throws Exception {
    append(input, "");
    ProjectLayout project = ProjectLayout.of(folder.resolve(input));
    assertThat(
            List.of(
                project.root(),
                project.output().getParent(),
                Path.of(project.settings().file()).getParent()))
        .containsOnly(folder.resolve(root));
  }

  @Test
  void aNewFileDoesNotBecomeTheInput() throws Exception {
    append("uv.lock.txt", "");
    assertNothingToDo();
    edit(SETTINGS, TABLE, "");
    assertNothingToDo();
    assertThatThrownBy(ProjectLayout.of(folder.resolve("uv.lock.txt"))::requireOwnFiles)
        .hasMessageContaining("would share");
  }

  @Test
  void aToolsLockBeatsAnExportWithoutHashes() throws Exception {
    append("app/Pipfile.lock", "{}");
    append("app/requirements.txt", "web==1.0");
    assertThat(ProjectFinder.find(folder.resolve("app")).input()).hasFileName("Pipfile.lock");
    append("app/requirements.txt", " --hash=sha256:0");
    assertThat(ProjectFinder.find(folder.resolve("app")).input()).hasFileName("requirements.txt");
  }
}
