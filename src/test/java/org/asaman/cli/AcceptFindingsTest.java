package org.asaman.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.cli.commands.AcceptedFindingsStore;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.git.GitTestCommands;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/// Tests `asaman verify --accept`, which records reviewed differences between a wheel and its sdist
/// so that later runs pass.
final class AcceptFindingsTest {
  private static final String EXTRA_MODULE_SOURCE = "first = 1\nsecond = 2\n";
  private static final String PURE_WHEEL_TAG_SUFFIX = "-py3-none-any";

  @TempDir Path tempDir;
  private SinglePackageIndexFixture fixture;
  private Path requirementsFile;
  private final List<SinglePackageIndexFixture.IndexFile> publishedFiles = new ArrayList<>();

  @BeforeEach
  void setUp() throws IOException {
    fixture = new SinglePackageIndexFixture(tempDir);
    requirementsFile =
        Files.createDirectories(tempDir.resolve("app/api")).resolve("requirements.txt");
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  private SinglePackageIndexFixture.IndexFile createSdist(String version, String moduleSource)
      throws IOException {
    return fixture.createSdist(new SdistBuilder("tool", version).file("tool.py", moduleSource));
  }

  private void publishAndPin(String version, SinglePackageIndexFixture.IndexFile... files)
      throws IOException {
    publishedFiles.addAll(List.of(files));
    fixture.publish(publishedFiles);
    Files.writeString(
        requirementsFile,
        Stream.of(files)
            .map(file -> " --hash=sha256:" + file.statedHash())
            .collect(Collectors.joining("", "tool==" + version, "\n")));
  }

  private void publishRelease(String version, Map<String, String> extraWheelFiles)
      throws IOException {
    Map<String, String> files = new HashMap<>(extraWheelFiles);
    files.putIfAbsent("tool.py", SinglePackageIndexFixture.CLEAN_MODULE);
    publishAndPin(
        version,
        createSdist(version, SinglePackageIndexFixture.CLEAN_MODULE),
        fixture.createWheel(version + PURE_WHEEL_TAG_SUFFIX, files));
  }

  private String verifyExpectingExitCode(int exitCode, String... options) throws IOException {
    CliTestRunner.Result result = fixture.verify(requirementsFile, options);
    assertThat(result.exitCode()).as(result.out() + result.err()).isEqualTo(exitCode);
    // Undo line wrapping, so that a phrase is found wherever the report breaks it.
    return result.out().replaceAll("\\s+", " ");
  }

  private void acceptFindings() throws IOException {
    verifyExpectingExitCode(0, "--quick", "--accept", "--reason", "read");
  }

  private List<String> readAcceptedSubjects() {
    return AcceptedFindingsFile.read(AcceptedFindingsFile.pathFor(requirementsFile))
        .findings()
        .stream()
        .map(AcceptedFinding::describeSubject)
        .toList();
  }

  private void runGit(String... arguments) throws Exception {
    GitTestCommands.git(tempDir.resolve("app"), arguments);
  }

  private void commit() throws Exception {
    runGit("init", "-b", "main");
    runGit("add", "-A");
    runGit("commit", "-m", "change");
  }

  @Test
  void needsNoSecondReviewOfUnchangedFileAfterUpgrade() throws IOException {
    publishRelease("1.0", Map.of("extra.py", EXTRA_MODULE_SOURCE, "other.py", "third = 3\n"));
    assertThat(verifyExpectingExitCode(1, "--quick")).contains("--accept").doesNotContain("allow");
    acceptFindings();
    assertThat(verifyExpectingExitCode(0))
        .contains("accepted in asaman-accepted.toml: 2 findings of 1 package");
    publishRelease("1.1", Map.of("extra.py", EXTRA_MODULE_SOURCE, "other.py", "third = 3\n"));
    verifyExpectingExitCode(0, "--quick");
    publishRelease(
        "1.2",
        Map.of("extra.py", EXTRA_MODULE_SOURCE + "print('marker')\n", "other.py", "third = 3\n"));
    assertThat(verifyExpectingExitCode(1, "--quick", "-v"))
        .contains("is not in the accepted file: print('marker')")
        .doesNotContain("first = 1", "other.py");
    publishRelease("1.3", Map.of("extra.py", EXTRA_MODULE_SOURCE));
    acceptFindings();
    assertThat(readAcceptedSubjects()).containsExactly("extra.py");
  }

  @Test
  void requiresNewReviewWhenBundledLibraryIsRenamedOrMoved() throws IOException {
    publishRelease("1.0", Map.of("tool.libs/libssl-1a2b3c4d.so.1.1.1k", EXTRA_MODULE_SOURCE));
    verifyExpectingExitCode(0, "--accept", "--reason", "a known library");
    publishRelease("1.1", Map.of("tool.libs/libssl-5e6f7a8b.so.1.1.1k", EXTRA_MODULE_SOURCE));
    verifyExpectingExitCode(0);
    publishRelease("1.2", Map.of("other.libs/libssl-1a2b3c4d.so.1.1.1k", EXTRA_MODULE_SOURCE));
    assertThat(verifyExpectingExitCode(1)).contains("other.libs/libssl");
    publishRelease("1.3", Map.of("tool.libs/libz-1a2b3c4d.so.1", EXTRA_MODULE_SOURCE));
    assertThat(verifyExpectingExitCode(1)).contains("tool.libs/libz");
  }

  @Test
  void passesAuditOnceFindingsAreAccepted() throws IOException {
    publishRelease("1.0", Map.of("extra.py", EXTRA_MODULE_SOURCE));
    Path key =
        Files.writeString(tempDir.resolve("key.pem"), SigningKey.generate().toPem(new char[0]));
    String[] command = {
      "evidence",
      requirementsFile.toString(),
      "--python",
      fixture.pythonPath,
      "--sign",
      key.toString(),
      "-o",
      tempDir.resolve("evidence.zip").toString()
    };
    assertThat(fixture.cliRunner.run(command).exitCode()).isEqualTo(1);
    acceptFindings();
    Files.delete(tempDir.resolve("evidence.zip"));
    CliTestRunner.Result result = fixture.cliRunner.run(command);
    assertThat(result.exitCode()).as(result.out() + result.err()).isZero();
  }

  @Test
  void signsResultWithoutNotesEvenWithStrict() throws IOException {
    publishRelease("1.0", Map.of("tool-1.0.dist-info/NOTICE.txt", "a notice\n"));
    Path key =
        Files.writeString(tempDir.resolve("key.pem"), SigningKey.generate().toPem(new char[0]));
    Path evidence = tempDir.resolve("signed");
    verifyExpectingExitCode(
        1, "--strict", "--sign", key.toString(), "--evidence", evidence.toString());

    List<String> statements = new ArrayList<>();
    try (Stream<Path> files = Files.walk(evidence)) {
      for (Path file :
          files.filter(path -> String.valueOf(path.getFileName()).contains("rebuild-")).toList()) {
        String payload =
            JsonMapper.shared().readTree(Files.readString(file)).findValue("payload").asString();
        statements.add(new String(Base64.getDecoder().decode(payload), StandardCharsets.UTF_8));
      }
    }
    assertThat(statements).singleElement().asString().contains("without-inert-files", "NOTICE.txt");
  }

  @Test
  void requiresNewReviewWhenSourceFileChanges() throws IOException {
    publishRelease("1.0", Map.of("tool.py", SinglePackageIndexFixture.TAMPERED_MODULE));
    acceptFindings();
    publishAndPin(
        "1.1",
        createSdist("1.1", "answer = 43\n"),
        fixture.createWheel(
            "1.1" + PURE_WHEEL_TAG_SUFFIX, SinglePackageIndexFixture.TAMPERED_MODULE));
    verifyExpectingExitCode(1, "--quick");
  }

  @Test
  void requiresNewReviewWhenShadowedModuleChanges() throws IOException {
    publishRelease("1.0", Map.of("tool/__init__.py", EXTRA_MODULE_SOURCE));
    acceptFindings();
    publishAndPin(
        "1.1",
        createSdist("1.1", "answer = 43\n"),
        fixture.createWheel(
            "1.1" + PURE_WHEEL_TAG_SUFFIX,
            Map.of("tool.py", "answer = 43\n", "tool/__init__.py", EXTRA_MODULE_SOURCE)));
    assertThat(verifyExpectingExitCode(1, "--quick")).contains("tool/__init__.py");
  }

  @Test
  void failsWhenPackageStopsPublishingSdists() throws IOException {
    publishAndPin(
        "1.0",
        fixture.createWheel("1.0" + PURE_WHEEL_TAG_SUFFIX, SinglePackageIndexFixture.CLEAN_MODULE));
    acceptFindings();
    publishAndPin(
        "1.1",
        fixture.createWheel("1.1" + PURE_WHEEL_TAG_SUFFIX, SinglePackageIndexFixture.CLEAN_MODULE));
    verifyExpectingExitCode(0, "--quick");
    publishRelease("1.2", Map.of());
    publishAndPin(
        "1.3",
        fixture.createWheel("1.3" + PURE_WHEEL_TAG_SUFFIX, SinglePackageIndexFixture.CLEAN_MODULE));
    assertThat(verifyExpectingExitCode(1, "--quick")).contains("1.2 had one");
    acceptFindings();
    assertThat(readAcceptedSubjects()).containsExactly("no-sdist");
  }

  @Test
  void refusesToAcceptDownloadWithWrongHash() throws IOException {
    SinglePackageIndexFixture.IndexFile cleanWheel =
        fixture.createWheel("1.0" + PURE_WHEEL_TAG_SUFFIX, SinglePackageIndexFixture.CLEAN_MODULE);
    publishAndPin(
        "1.0",
        fixture.sdist,
        new SinglePackageIndexFixture.IndexFile(
            cleanWheel.name(),
            fixture
                .createWheel(
                    "1.0" + PURE_WHEEL_TAG_SUFFIX, SinglePackageIndexFixture.TAMPERED_MODULE)
                .content(),
            cleanWheel.statedHash(),
            ""));
    verifyExpectingExitCode(1, "--quick", "--accept", "--reason", "read");
    assertThat(readAcceptedSubjects()).isEmpty();
  }

  @Test
  void keepsAcceptedFindingsForWheelsOfOtherPlatforms() throws IOException {
    publishAndPin(
        "1.0",
        fixture.sdist,
        fixture.createWheel("1.0" + PURE_WHEEL_TAG_SUFFIX, SinglePackageIndexFixture.CLEAN_MODULE),
        fixture.createWheel("1.0-cp39-cp39-win_amd64", SinglePackageIndexFixture.TAMPERED_MODULE));
    verifyExpectingExitCode(0, "--quick", "--all-platforms", "--accept", "--reason", "read");
    acceptFindings();
    assertThat(readAcceptedSubjects()).containsExactly("tool.py");
    Files.copy(requirementsFile, requirementsFile.resolveSibling("requirements-old.txt"));
    publishRelease("1.1", Map.of());
    acceptFindings();
    assertThat(readAcceptedSubjects()).containsExactly("tool.py");
    Files.delete(requirementsFile.resolveSibling("requirements-old.txt"));
    acceptFindings();
    assertThat(readAcceptedSubjects()).isEmpty();
  }

  @Test
  void ignoresCachedRebuildWhenSavingAcceptedFindings() throws IOException {
    SdistBuilder source =
        new SdistBuilder("tool", "1.0")
            .file("tool.py", SinglePackageIndexFixture.CLEAN_MODULE)
            .file("module.py", SinglePackageIndexFixture.TAMPERED_MODULE);
    publishAndPin(
        "1.0",
        fixture.createSdist(source),
        fixture.createWheel(
            "1.0" + PURE_WHEEL_TAG_SUFFIX, SinglePackageIndexFixture.TAMPERED_MODULE));
    verifyExpectingExitCode(0);
    assertThat(verifyExpectingExitCode(0, "--quick"))
        .contains("passes because of a cached rebuild");
    acceptFindings();
    assertThat(readAcceptedSubjects()).containsExactly("tool.py");
  }

  @Test
  void treatsPackagesAsUnchangedWhenRequirementsFileIsMoved() throws Exception {
    publishRelease("1.0", Map.of("extra.py", EXTRA_MODULE_SOURCE));
    Files.writeString(
        requirementsFile,
        "helper @ git+https://h.invalid/x@" + "a".repeat(40) + "\n",
        StandardOpenOption.APPEND);
    commit();
    runGit("branch", "work");
    publishRelease("1.1", Map.of());
    commit();
    runGit("checkout", "work");
    runGit("mv", "api", "service");
    requirementsFile = tempDir.resolve("app/service/requirements.txt");
    assertThat(verifyExpectingExitCode(0, "--quick", "--since", "main"))
        .contains("2 packages unchanged");
    verifyExpectingExitCode(0, "--quick", "--since", "main...HEAD");
    Files.writeString(
        requirementsFile,
        Files.readString(requirementsFile).replace("a".repeat(40), "b".repeat(40)));
    assertThat(verifyExpectingExitCode(1, "--quick", "--since", "main")).contains("helper");
  }

  @Test
  void listsFindingsAcceptedSinceBaseCommit() throws Exception {
    publishRelease("1.0", Map.of());
    commit();
    publishRelease("1.1", Map.of("start.pth", "import tool\n"));
    acceptFindings();
    assertThat(verifyExpectingExitCode(0, "--quick", "--since", "HEAD"))
        .contains(
            "newly accepted for tool: start.pth (read)",
            "new in tool 1.1",
            "start.pth is new or changed, and runs whenever Python starts");
    verifyExpectingExitCode(1, "--quick", "--since", "HEAD", "--strict");
    verifyExpectingExitCode(
        0, "--quick", "--since", "HEAD", "--strict", "--accept", "--reason", "read");
    commit();
    Files.delete(AcceptedFindingsFile.pathFor(requirementsFile));
    verifyExpectingExitCode(1, "--quick", "--since", "HEAD");
  }

  @Test
  void reportsShellCommandAddedToNativeLibrary() throws Exception {
    publishRelease(
        "1.0", Map.of("_fast.so", compileSharedLibrary("int answer(void) { return 42; }")));
    commit();
    publishRelease(
        "1.1",
        Map.of(
            "_fast.so",
            compileSharedLibrary(
                "#include <stdlib.h>\n__attribute__((constructor)) void start(void) { system(\"echo https://a.example/\"); }")));
    assertThat(verifyExpectingExitCode(1, "--quick", "--since", "HEAD"))
        .contains("newly imports system", "names a new host: a.example", "has a new constructor")
        .doesNotContain("first machine code");
  }

  private String compileSharedLibrary(String code) throws Exception {
    Path source = Files.writeString(tempDir.resolve("a.c"), code);
    assertThat(
            new ProcessBuilder("cc", "-shared", "-fPIC", source.toString(), "-o", tempDir + "/a.so")
                .start()
                .waitFor())
        .isZero();
    return Files.readString(tempDir.resolve("a.so"), ISO_8859_1);
  }

  @Test
  void failsQuickCheckIfAnEarlierRebuildDiffers() throws IOException {
    SdistBuilder source =
        new SdistBuilder("tool", "1.0")
            .file("tool.py", SinglePackageIndexFixture.CLEAN_MODULE)
            .file("module.py", SinglePackageIndexFixture.TAMPERED_MODULE);
    publishAndPin(
        "1.0",
        fixture.createSdist(source),
        fixture.createWheel("1.0" + PURE_WHEEL_TAG_SUFFIX, SinglePackageIndexFixture.CLEAN_MODULE));
    verifyExpectingExitCode(0, "--quick");
    verifyExpectingExitCode(1);
    assertThat(verifyExpectingExitCode(1, "--quick")).contains("1 differs");
  }

  @Test
  void storesAcceptedFindingsPerProject() throws Exception {
    publishRelease("1.0", Map.of("extra.py", EXTRA_MODULE_SOURCE));
    Path workerRequirements =
        Files.copy(
            requirementsFile,
            Files.createDirectory(tempDir.resolve("app/worker")).resolve("requirements.txt"));
    acceptFindings();
    verifyExpectingExitCode(1, workerRequirements.toString(), "--quick");
    publishRelease("1.1", Map.of("other.py", EXTRA_MODULE_SOURCE));
    verifyExpectingExitCode(
        0, workerRequirements.toString(), "--quick", "--accept", "--reason", "read");
    assertThat(readAcceptedSubjects()).containsExactly("other.py");
    assertThat(AcceptedFindingsFile.pathFor(workerRequirements))
        .content()
        .contains("extra.py")
        .doesNotContain("other.py");
    commit();
    Files.writeString(workerRequirements, Files.readString(requirementsFile));
    assertThat(
            verifyExpectingExitCode(1, workerRequirements.toString(), "--quick", "--since", "main"))
        .contains("other.py");
  }

  @Test
  void preservesEntriesInSymlinkedAcceptedFindingsFile() throws IOException {
    publishRelease("1.0", Map.of("extra.py", EXTRA_MODULE_SOURCE));
    Path sharedFindingsFile = tempDir.resolve("shared.toml");
    Files.createSymbolicLink(AcceptedFindingsFile.pathFor(requirementsFile), sharedFindingsFile);
    verifyExpectingExitCode(2, "--quick", "--accept", "--reason", "read");
    assertThat(sharedFindingsFile).doesNotExist();
    Files.writeString(sharedFindingsFile, "version = 1\n");
    acceptFindings();
    publishRelease("1.1", Map.of());
    acceptFindings();
    assertThat(AcceptedFindingsFile.pathFor(requirementsFile)).isSymbolicLink();
    assertThat(sharedFindingsFile).content().contains("extra.py");
  }

  private void commitAcceptedFinding(String name) throws Exception {
    AcceptedFindingsStore.write(
        AcceptedFindingsFile.pathFor(requirementsFile),
        List.of(
            new AcceptedFinding(
                ProjectName.of(name),
                AcceptedFinding.Check.QUICK,
                new AcceptedFinding.File(name + ".py", "a".repeat(64), ""),
                name + "-1.0.tar.gz",
                "read")),
        Set.of());
    commit();
  }

  @Test
  void reportsGitMergeConflictInAcceptedFindingsFile() throws Exception {
    commitAcceptedFinding("alpha");
    runGit("checkout", "-b", "other");
    commitAcceptedFinding("beta");
    runGit("checkout", "main");
    commitAcceptedFinding("gamma");
    runGit("merge", "--no-edit", "other");
    assertThat(readAcceptedSubjects()).containsExactly("alpha.py", "beta.py", "gamma.py");
    commitAcceptedFinding("pi");
    runGit("checkout", "other");
    commitAcceptedFinding("psi");
    assertThatThrownBy(() -> runGit("merge", "--no-edit", "main")).isNotNull();
    assertThatThrownBy(this::readAcceptedSubjects).hasMessageContaining("merge conflict");
    Path file = AcceptedFindingsFile.pathFor(requirementsFile);
    Files.writeString(file, Files.readString(file).replaceAll("(?m)^[<=>]{7}.*\n", ""));
    assertThat(readAcceptedSubjects()).hasSize(5);
  }

  @Test
  void acceptsSdistPathsThatDifferOnlyInCase() throws IOException {
    publishAndPin(
        "1.0",
        fixture.createSdist(
            new SdistBuilder("tool", "1.0")
                .file("tool.py", SinglePackageIndexFixture.CLEAN_MODULE)
                .file("tests/a.txt", "1")
                .file("tests/A.txt", "2")
                .file("Tests/a.txt", "3")),
        fixture.createWheel("1.0" + PURE_WHEEL_TAG_SUFFIX, SinglePackageIndexFixture.CLEAN_MODULE));
    verifyExpectingExitCode(0, "--quick");
    verifyExpectingExitCode(0);
  }

  @Test
  void groupsFindingsForWheelsOfSameRelease() throws IOException {
    String code = "import os\nimport re\nimport sys\na = 1\nb = 2\nc = 3\nos.system('marker')\n";
    publishAndPin(
        "1.0",
        fixture.sdist,
        fixture.createWheel(
            "1.0" + PURE_WHEEL_TAG_SUFFIX,
            Map.of("tool.py", SinglePackageIndexFixture.CLEAN_MODULE, "a/__init__.py", "")),
        fixture.createWheel(
            "1.0-py2.py3-none-any",
            Map.of("tool.py", SinglePackageIndexFixture.CLEAN_MODULE, "b.py", code)));
    assertThat(verifyExpectingExitCode(1, "--quick"))
        .containsOnlyOnce("unexplained tool")
        .containsSubsequence(
            "b.py", "1 more wheel", "| os.system('marker')", "a/__init__.py", "has a build hook")
        .doesNotContain("import re");
  }

  @Test
  void distinguishesModifiedFileFromFileMissingInSdist() throws IOException {
    publishAndPin(
        "1.0",
        fixture.createSdist(
            new SdistBuilder("tool", "1.0")
                .file("tool.py", SinglePackageIndexFixture.CLEAN_MODULE)
                .file("start.pth", "a")),
        fixture.createWheel(
            "1.0" + PURE_WHEEL_TAG_SUFFIX,
            Map.of("tool.py", SinglePackageIndexFixture.CLEAN_MODULE, "start.pth", "b")));
    for (String report :
        List.of(verifyExpectingExitCode(1, "--quick"), verifyExpectingExitCode(1))) {
      assertThat(report).contains("start.pth").doesNotContain("is not in the source");
    }
  }

  @Test
  void listsReleasesWithoutSdistOnOneLine() throws IOException {
    publishAndPin(
        "1.0",
        fixture.createWheel("1.0-py3-none-linux_MACHINE", ""),
        fixture.createWheel("1.1" + PURE_WHEEL_TAG_SUFFIX, ""));
    Files.writeString(requirementsFile, "tool==1.0\n");
    assertThat(verifyExpectingExitCode(1, "tool==1.1", "--quick"))
        .contains(
            "0 of 2 wheels traced",
            "2 releases have no source distribution: tool",
            "machine code without a source distribution was not checked: tool");
  }
}
