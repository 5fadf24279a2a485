package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.host.git.GitTestCommands;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class VerifyChangesSinceCommitTest {
  private static final String REQUIREMENTS_FILE = "requirements.txt";
  private static final String SECOND_WHEEL = "tool-1.0-py2.py3-none-any.whl";
  private static final String ALLOW_ENTRY =
      "[[verify.allow]]\npackage='tool==1.0'\nresult='unknown'\nreason='no source'\n";
  private static final Map<String, String> LOCK_TEMPLATES_BY_FILE_NAME =
      Map.of(
          REQUIREMENTS_FILE,
          "tool==1.0 ; MARKER --hash=sha256:HASH",
          "pylock.toml",
          """
          lock-version = "1.0"
          created-by = "a test"
          [[packages]]
          name = "tool"
          version = "1.0"
          marker = "MARKER"
          index = "https://team.invalid/simple"
          wheels = [{url = "https://team.invalid/FILE", hashes = {sha256 = "HASH"}}]
          """,
          "uv.lock",
          """
          version = 1
          [[package]]
          name = "app"
          version = "1"
          source = {virtual = "."}
          dependencies = [{name = "tool", marker = "MARKER"}]
          [[package]]
          name = "tool"
          version = "1.0"
          source = {registry = "https://team.invalid/simple"}
          wheels = [{url = "https://team.invalid/FILE", hash = "sha256:HASH"}]
          """,
          "poetry.lock",
          """
          metadata = {lock-version = "2.1"}
          [[package]]
          name = "tool"
          version = "1.0"
          groups = ["main"]
          markers = "MARKER"
          files = [{file = "FILE", hash = "sha256:HASH"}]
          """,
          "pdm.lock",
          """
          metadata = {lock_version = "4.5.0", groups = ["default"], strategy = ["inherit_metadata"]}
          [[package]]
          name = "tool"
          version = "1.0"
          groups = ["default"]
          marker = "MARKER"
          files = [{file = "FILE", hash = "sha256:HASH"}]
          """,
          "Pipfile.lock",
          """
          {"_meta": {"pipfile-spec": 6}, "default": {"tool": {"version": "==1.0", "markers": "MARKER", "hashes": ["sha256:HASH"]}}}
          """);

  @TempDir static Path sharedTempDir;
  @TempDir Path projectDir;
  private final FakeIndex index = new FakeIndex();
  private String wheelHash = "";
  private String lastOutput = "";

  /// Adds a wheel to the fake index. The wheel deliberately has no sdist, so that verifying it
  /// never starts a build.
  @BeforeEach
  void setUp() {
    System.setProperty("asaman.uv", TestPrerequisites.findUv().toString());
    wheelHash = publishWheel(PublishedWheelFixture.WHEEL_FILE_NAME);
  }

  @AfterEach
  void tearDown() {
    index.close();
  }

  static Set<String> names() {
    return new TreeSet<>(LOCK_TEMPLATES_BY_FILE_NAME.keySet());
  }

  @ParameterizedTest
  @MethodSource("names")
  void rechecksPackageOnlyWhenHashOrMarkerChanges(String name) throws Exception {
    assertThat(
            listWheelsCheckedAfterChange(name, formatLockFile(name), formatLockFile(name) + "\n"))
        .isEmpty();
    assertThat(lastOutput).contains("no new wheel since HEAD", "1 package unchanged");
    for (String oldLock :
        List.of(
            formatLockFile(name).replace(wheelHash, "0".repeat(64)),
            formatLockFile(name).replace("!=", "=="))) {
      assertThat(listWheelsCheckedAfterChange(name, oldLock, formatLockFile(name))).hasSize(1);
      assertThat(lastOutput).doesNotContain("verifying all packages");
    }
  }

  @Test
  void failsIfTheIndexDoesNotServeTheOldRelease() throws Exception {
    String oldWheel = "tool-0.9-py3-none-any.whl";
    commitThenEdit(
        REQUIREMENTS_FILE,
        "tool==0.9 --hash=sha256:" + publishWheel(oldWheel),
        formatLockFile(REQUIREMENTS_FILE));
    write("asaman.toml", ALLOW_ENTRY);
    FakeIndex.Fault outage = new FakeIndex.Fault.Status(503, Map.of());
    index.injectFaults("/files/" + oldWheel, outage, outage);

    CliTestRunner.Result result = run(REQUIREMENTS_FILE, "HEAD");

    assertThat(result.out()).contains("cannot compare the wheel with the old release");
    assertThat(result.exitCode()).isEqualTo(1);
  }

  @Test
  void rechecksWheelWhenLockEntryChanges() throws Exception {
    String newLock = formatLockFile("pylock.toml");
    for (String oldLock :
        List.of(
            newLock.replace("none-any", "none-win32"),
            newLock.replace("/simple", "/other"),
            newLock
                + "sdist = {url='https://team.invalid/tool-1.0.tar.gz', hashes={sha256='"
                + "0".repeat(64)
                + "'}}")) {
      assertThat(listWheelsCheckedAfterChange("pylock.toml", oldLock, newLock)).hasSize(1);
      assertThat(lastOutput).doesNotContain("verifying all packages");
    }
    // Poetry installs `dev` by default, so the old lock has selected this wheel too.
    assertThat(
            listWheelsCheckedAfterChange(
                "poetry.lock",
                formatLockFile("poetry.lock").replace("main", "dev"),
                formatLockFile("poetry.lock")))
        .isEmpty();
    assertThat(verify("poetry.lock", "HEAD", "--no-dev").path("wheels")).hasSize(1);
    assertThat(
            listWheelsCheckedAfterChange(
                REQUIREMENTS_FILE,
                "-i https://me:secret@team.invalid/\n" + formatLockFile(REQUIREMENTS_FILE),
                formatLockFile(REQUIREMENTS_FILE)))
        .hasSize(1);
    assertThat(lastOutput)
        .contains("changed indexes: the default (was -i https://team.invalid/)")
        .doesNotContain("secret");
  }

  @Test
  void checksWheelAddedInNestedRequirementsFile() throws Exception {
    write(REQUIREMENTS_FILE, "-r middle.in");
    write("middle.in", "-r pins");
    write("pins", formatLockFile(REQUIREMENTS_FILE));
    GitTestCommands.commitAll(projectDir);
    write(
        "pins",
        formatLockFile(REQUIREMENTS_FILE)
            + " --hash=sha256:"
            + publishWheel("tool-1.0-py3-none-win32.whl"));
    assertThat(verify(REQUIREMENTS_FILE, "HEAD").path("wheels")).isEmpty();
    write(
        "pins", formatLockFile(REQUIREMENTS_FILE) + " --hash=sha256:" + publishWheel(SECOND_WHEEL));
    assertThat(verify(REQUIREMENTS_FILE, "HEAD").path("wheels").toString())
        .contains(SECOND_WHEEL)
        .doesNotContain(PublishedWheelFixture.WHEEL_FILE_NAME);
    assertThat(lastOutput).contains("1 wheel unchanged");
  }

  @Test
  void skipsUnchangedPackageWhenCheckingAllPlatforms() throws Exception {
    String windowsLock = formatLockFile("uv.lock").replace("!=", "==");
    commitThenEdit("uv.lock", windowsLock, windowsLock);
    assertThat(run("uv.lock", "HEAD", "--quick", "--all-platforms").out())
        .contains("no new wheel", "1 package unchanged");
    write("uv.lock", formatLockFile("uv.lock"));
    assertThat(run("uv.lock", "HEAD", "--quick", "--all-platforms").out()).contains("1 unknown");
  }

  @Test
  void checksAllWheelsWhenOldLockFileIsUnusable() throws Exception {
    assertThat(listWheelsCheckedAfterChange(REQUIREMENTS_FILE, "tool==1.0", "tool==1.0")).isEmpty();
    assertThat(lastOutput).contains("skipped if their version is unchanged");
    assertThat(
            listWheelsCheckedAfterChange(
                REQUIREMENTS_FILE, formatLockFile(REQUIREMENTS_FILE), "tool==1.0"))
        .hasSize(1);
    assertThat(listWheelsCheckedAfterChange("uv.lock", "<<<<<<<", formatLockFile("uv.lock")))
        .hasSize(1);
    assertThat(lastOutput).contains("verifying all packages", "failed to compare with HEAD");
    String absoluteInclude = "-r " + write("pins", formatLockFile(REQUIREMENTS_FILE));
    assertThat(listWheelsCheckedAfterChange(REQUIREMENTS_FILE, absoluteInclude, absoluteInclude))
        .hasSize(1);
    assertThat(verify(REQUIREMENTS_FILE, write("old.txt", "-r pins")).path("wheels")).hasSize(1);
    GitTestCommands.commitAll(projectDir);
    write(".python-version", "3");
    assertThat(verify("uv.lock", "HEAD").path("wheels")).hasSize(1);
    write("pdm.lock", formatLockFile("pdm.lock"));
    assertThat(verify("pdm.lock", "HEAD").path("wheels")).hasSize(1);
  }

  @Test
  void comparesWithOldLockFileInsteadOfGitCommit() throws Exception {
    String currentLockFile = write("uv.lock", formatLockFile("uv.lock"));
    assertThat(verify("uv.lock", write("uv.lock.old", formatLockFile("uv.lock"))).path("wheels"))
        .isEmpty();
    assertThat(run("uv.lock", currentLockFile).err()).contains("the file to verify with itself");
    assertThat(run("uv.lock", "no-such-name").exitCode()).isEqualTo(2);
  }

  @Test
  void rechecksWheelsWhenPolicyBecomesStricter() throws Exception {
    assertThat(verifyAfterSettingsChange(ALLOW_ENTRY, ALLOW_ENTRY).path("wheels")).isEmpty();
    assertThat(lastOutput).doesNotContain("warning", "review");
    assertThat(verifyAfterSettingsChange(ALLOW_ENTRY, "").path("wheels")).hasSize(1);
    assertThat(verifyAfterSettingsChange("", "verify.require='match'").path("wheels")).hasSize(1);
  }

  @Test
  void reportsSettingChangesThatWeakenVerification() throws Exception {
    write("fix.patch", "--- a/x\n+++ b/x\n@@ -1 +1 @@\n-a\n+b\n");
    String commonSettings = "output='out'\n[packages.other]\npatches=['fix.patch']\n";
    String oldContent =
        commonSettings
            + "[verify]\nrequire='match'\nall-groups=true\nall-extras=true\n"
            + ALLOW_ENTRY
            + "sha256='"
            + wheelHash
            + "'\n[trust]\nquorum=2\n"
            + formatTrustedBuilder("gone", "e")
            + formatTrustedBuilder("kept", "e")
            + "projects=['a']\nuntil=2020-01-01T00:00:00Z\n";
    assertThat(verifyAfterSettingsChange(oldContent, oldContent).path("wheels")).isEmpty();
    assertThat(lastOutput).doesNotContain("review");
    String newContent =
        "no-hash=true\n"
            + commonSettings
            + "allow-network=true\n"
            + ALLOW_ENTRY
            + "[trust]\nquorum=1\n"
            + formatTrustedBuilder("kept", "f")
            + formatTrustedBuilder("added", "e");
    assertThat(
            verifyAfterSettingsChange(oldContent, newContent)
                .path("since")
                .findValuesAsString("kind"))
        .containsExactlyInAnyOrder(
            "exception",
            "require",
            "all-groups",
            "all-extras",
            "quorum",
            "builder",
            "builder-removed",
            "builder-key",
            "builder-evidence",
            "builder-period",
            "builder-projects",
            "build",
            "option");
    assertThat(lastOutput).contains("asaman.toml: lower quorum: 1 (was 2)");
    assertThat(run(REQUIREMENTS_FILE, "HEAD", "--format=markdown").out()).contains("lower quorum");
    assertThat(
            JsonMapper.shared()
                .readTree(run(REQUIREMENTS_FILE, "HEAD", "--format=sarif").out())
                .at("/runs/0/results")
                .toString())
        .contains("loosened-setting", "lower quorum", "asaman.toml");
  }

  private static String formatTrustedBuilder(String name, String attestationLocation)
      throws Exception {
    VerifyingKey key =
        new VerifyingKey(
            KeyPairGenerator.getInstance("Ed25519").generateKeyPair().getPublic(), "ed25519");
    return "[[trust.builder]]\nname='%s'\nkey='%s'\nevidence='%s'\n"
        .formatted(name, key, attestationLocation);
  }

  private String publishWheel(String name) {
    byte[] wheel = PublishedWheelFixture.zip(Map.of(name, new byte[0]));
    index.add("tool", name, wheel, Map.of());
    return FakeIndex.sha256(wheel);
  }

  private String formatLockFile(String name) {
    return Objects.requireNonNull(LOCK_TEMPLATES_BY_FILE_NAME.get(name))
        .replace("MARKER", "os_name != 'nt'")
        .replace("FILE", PublishedWheelFixture.WHEEL_FILE_NAME)
        .replace("HASH", wheelHash);
  }

  private JsonNode verifyAfterSettingsChange(String oldContent, String newContent)
      throws Exception {
    write(REQUIREMENTS_FILE, formatLockFile(REQUIREMENTS_FILE));
    commitThenEdit("asaman.toml", oldContent, newContent);
    return verify(REQUIREMENTS_FILE, "HEAD");
  }

  private JsonNode listWheelsCheckedAfterChange(String name, String oldContent, String newContent)
      throws Exception {
    commitThenEdit(name, oldContent, newContent);
    return verify(name, "HEAD").path("wheels");
  }

  private void commitThenEdit(String name, String oldContent, String newContent) throws Exception {
    write(name, oldContent);
    GitTestCommands.commitAll(projectDir);
    write(name, newContent);
  }

  private String write(String name, String text) throws IOException {
    return Files.writeString(projectDir.resolve(name), text).toString();
  }

  private JsonNode verify(String name, String baseline, String... options) throws IOException {
    Path json = sharedTempDir.resolve("result.json");
    Files.deleteIfExists(json);
    CliTestRunner.Result result =
        run(
            name,
            baseline,
            Stream.concat(Stream.of("--json=" + json), Stream.of(options)).toArray(String[]::new));
    lastOutput = CliTestRunner.unwrapLines(result.out() + result.err());
    assertThat(json).as(lastOutput).exists();
    return JsonMapper.shared().readTree(json);
  }

  private CliTestRunner.Result run(String name, String baseline, String... extraOptions) {
    return new CliTestRunner(sharedTempDir, Optional.of(index), PublishedWheelFixture::runAsaman)
        .run(
            Stream.concat(
                    Stream.of(
                        "verify",
                        projectDir.resolve(name).toString(),
                        "--since",
                        baseline,
                        "--python",
                        PublishedWheelFixture.findPython()),
                    Stream.of(extraOptions))
                .toArray(String[]::new));
  }
}
