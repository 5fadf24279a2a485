package org.asaman.check.repository;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipFile;
import org.asaman.check.commit.ReleaseToCommitComparerFixture;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.formats.config.GitRepositoryConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.GitRepositoryCheckResult.ProblemReason;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryProblem;
import org.asaman.gate.facts.GitRepositoryCheckResult.Status;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.git.GitRetryPolicy;
import org.asaman.host.git.GitRunner;
import org.asaman.host.git.GitTestCommands;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.IndexOptionsFixture;
import org.asaman.host.index.IndexProjectPage;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.process.ChildProcess;
import org.asaman.rebuild.search.PackageComparisonFixture;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the comparison of an sdist with its Git commit. Changes that are normal during a release,
/// such as a version bump, must pass. Code injected into the changed files must be reported.
class SdistVersusGitCommitTest {
  private static final String INJECTED_CODE = "print('marker')\n";
  private static final String INIT_PATH = "demo/__init__.py";
  private static final String PYPROJECT_PATH = "pyproject.toml";
  private static final String PYPROJECT_CONTENT =
      "[build-system]\nrequires = ['hatchling']\nbuild-backend = 'hatchling.build'\n[project]\nname = 'demo'\nversion = '1.0'\n";

  @TempDir Path tempDir;
  private final Map<String, String> commitFiles =
      new TreeMap<>(Map.of(PYPROJECT_PATH, PYPROJECT_CONTENT, INIT_PATH, "a = 1\n"));
  private final Map<String, String> sdistFiles = new TreeMap<>(commitFiles);
  private final FakeIndex attestationServer = new FakeIndex();
  private Map<String, Object> indexAttributes = Map.of();
  private Path repository;
  private DiskCacheStore store;

  @BeforeEach
  void setUp() throws IOException {
    repository = Files.createDirectories(tempDir.resolve("o/demo"));
    store = DiskCacheStore.open(tempDir.resolve("cache"));
  }

  @AfterEach
  void tearDown() {
    store.close();
    attestationServer.close();
  }

  @Test
  void acceptsFileChangesCausedByGitattributes() throws Exception {
    commitFiles.put(
        ".gitattributes",
        "[attr]filled export-subst\n*.txt filled\ndemo/drafts export-ignore\n*.sh text eol=crlf\n");
    commitFiles.put(
        "demo/.gitattributes",
        "id.py ident\nplain.txt -export-subst\n\"wide one.rc\" working-tree-encoding=UTF-16LE-BOM\n");
    commitFiles.put("demo/drafts/a.py", "");
    commitFiles.put("demo/a.bin", "a\\\n");
    commitFiles.merge(".gitattributes", "*.bin eol=crlf binary\n", String::concat);
    commitFiles.put("demo/id.py", "id = '$Id$'\n");
    commitFiles.put("demo/run.sh", "echo \\\none\n");
    commitFiles.put("demo/plain.txt", "$Format:%H$\n");
    commitFiles.put("demo/wide one.rc", "\377\376a\0\n\0");
    commitFiles.put(
        "demo/made.txt",
        "$Format:%H %h %t %p|%cI %ci %ct %an <%ae> %s%n%d$\nrefs: $Format:%D$\nname: $Format:%(describe:tags=true,match=*[0-9]*)$\n");
    commitAndTag("v1.0");
    GitTestCommands.git(repository, "archive", "-o", "../all.zip", "v1.0");
    try (ZipFile gitArchive = new ZipFile(tempDir.resolve("o/all.zip").toFile())) {
      for (var entry : gitArchive.stream().filter(zipEntry -> !zipEntry.isDirectory()).toList()) {
        sdistFiles.put(
            entry.getName(),
            FileContentClassifier.decodeLatin1(gitArchive.getInputStream(entry).readAllBytes()));
      }
    }
    String substitutedText = sdistFiles.get("demo/made.txt");
    assertThat(substitutedText).contains("tag: v1.0").doesNotContain("$Format");
    assertVerified();
    for (String tamperedText :
        List.of(
            substitutedText + INJECTED_CODE,
            "0000" + substitutedText.substring(4),
            substitutedText.replace("state", "marker"),
            substitutedText.replace("refs: ", "refs: '); print('marker"),
            substitutedText.replace("name: v1.0", "name: marker"))) {
      assertFileReported("demo/made.txt", tamperedText);
    }
    assertFileReported("demo/a.bin", "a\\\r\n");
    assertFileReported(
        "demo/made.txt", substitutedText.replace("tag: v1.0", "tag: v99.0, tag: v1.0"));
    assertFileReported("demo/plain.txt", substitutedText.substring(0, 40) + "\n");
    assertFileReported("demo/id.py", "id = '$Id: '; print('marker'); ' $'\n");
    assertFileReported("demo/run.sh", "echo \\\r\none\n");
    assertFileReported("demo/wide one.rc", "\377\376b\0\n\0");
  }

  @Test
  void acceptsFileThatMatchesGitLfsPointer() throws Exception {
    String data = "\0".repeat(FileTree.MAX_CONTENT_BYTES + 1);
    String pointer =
        "version https://example.org/spec/v1\noid sha256:%s\nsize %d\n"
            .formatted(Digest.ofUtf8(data).hash(), data.length());
    addToCommitAndSdist(".gitattributes", "*.bin filter=lfs\n");
    addToCommitAndSdist("demo/pointer.txt", pointer);
    commitFiles.put("demo/a.bin", pointer);
    sdistFiles.put("demo/a.bin", data);
    commitAndTag("v1.0");
    assertVerified();
    assertFileReported("demo/a.bin", INJECTED_CODE + data.substring(INJECTED_CODE.length()));
    assertFileReported("demo/pointer.txt", data);
  }

  @Test
  void acceptsPlaceholderVersionReplacedWithTaggedVersion() throws Exception {
    String initTemplate =
        "__version__ = '%s'  # set by CI\n__version_tuple__ = (%s)\nclass Wire:\n    version = '0.0.0'\nMIN_VERSION = '0.0.0'\n";
    String cargoLockTemplate =
        "name = \"demo\"\nversion = \"%s\"\n\nname = \"other\"\nversion = \"0.0.0\"\nsource = \"registry\"\n";
    commitFiles.putAll(
        Map.of(
            PYPROJECT_PATH,
            PYPROJECT_CONTENT.replace("1.0", "0.0.0"),
            INIT_PATH,
            initTemplate.formatted("0.0.0", "0, 0, 0"),
            "demo/VERSION",
            "dev\n",
            "Cargo.lock",
            cargoLockTemplate.formatted("0.0.0")));
    sdistFiles.putAll(
        Map.of(
            "pyproject.toml.orig",
            PYPROJECT_CONTENT,
            INIT_PATH,
            initTemplate.formatted("1.0", "1, 0"),
            "demo/VERSION",
            "1.0\n",
            "Cargo.lock",
            cargoLockTemplate.formatted("1.0")));
    addToCommitAndSdist("demo/vendored/__init__.py", "__version__ = '2.31.0'\n");
    addToCommitAndSdist("demo/schema/VERSION", "7\n");
    commitAndTag("other-1.0");
    assertThat(check().status()).isEqualTo(Status.DIFFERS);
    GitTestCommands.git(repository, "tag", "v1.0");
    assertVerified();
    for (String tamperedText :
        List.of(
            initTemplate.replace("  # set by CI", "; print('marker')"),
            initTemplate.replace(" version = '0.0.0'", " version = '1.0'"),
            initTemplate.replace("N = '0.0.0'", "N = '1.0'"),
            initTemplate + INJECTED_CODE)) {
      assertFileReported(INIT_PATH, tamperedText.formatted("1.0", "1, 0"));
    }
    assertFileReported(INIT_PATH, initTemplate.formatted("1.0+marker", "1, 0"));
    assertFileReported("demo/VERSION", "1.0\n" + INJECTED_CODE);
    assertFileReported("demo/vendored/__init__.py", "__version__ = '1.0'\n");
    assertFileReported("demo/schema/VERSION", "1.0\n");
    assertFileReported("Cargo.lock", cargoLockTemplate.formatted("1.0").replace("0.0.0", "1.0"));
    assertFileReported(PYPROJECT_PATH, PYPROJECT_CONTENT + "description = 'marker'\n");
    assertFileReported("pyproject.toml.orig", PYPROJECT_CONTENT + "# marker\n");
  }

  @Test
  void acceptsVersionBumpInSetupPyAndSetupCfg() throws Exception {
    commitFiles.remove(PYPROJECT_PATH);
    sdistFiles.remove(PYPROJECT_PATH);
    String script =
        "from setuptools import setup\nsetup(name='demo', version='%s', packages=['demo'])\n";
    commitFiles.putAll(
        Map.of("setup.py", script.formatted("0.9"), "setup.cfg", "[metadata]\nversion = 0.9\n"));
    sdistFiles.putAll(
        Map.of("setup.py", script.formatted("1.0"), "setup.cfg", "[metadata]\nversion = 1.0\n"));
    commitAndTag("1.0");
    assertVerified();
    assertFileReported("setup.py", script.formatted("1.0' + print('marker') + '"));
    assertFileReported("setup.cfg", "[metadata]\nversion = attr: marker.version\n");
  }

  @Test
  void requiresPackageSpecificTagForVersionBumpInMonorepo() throws Exception {
    commitFiles.put(PYPROJECT_PATH, PYPROJECT_CONTENT.replace("1.0", "0.7"));
    moveCommitFilesTo("lib/");
    commitAndTag("v1.0");
    assertThat(check().status()).isEqualTo(Status.DIFFERS);
    GitTestCommands.git(repository, "tag", "demo-v1.0");
    assertVerified();
  }

  @Test
  void acceptsVersionFileWrittenBySetuptoolsScmInMonorepo() throws Exception {
    addToCommitAndSdist(
        PYPROJECT_PATH,
        PYPROJECT_CONTENT
            + "[tool.setuptools_scm]\nroot = '..'\nwrite_to = 'py/demo/_version.py'\n");
    moveCommitFilesTo("py/");
    sdistFiles.put("demo/_version.py", "version = '1.0'\n");
    commitAndTag("v1.0");
    assertVerified();
    assertFileReported("demo/_version.py", "version = '1.0'\n" + INJECTED_CODE);
  }

  @Test
  void findsProjectDirectoryByDeclaredProjectName() throws Exception {
    commitFiles.put(PYPROJECT_PATH, PYPROJECT_CONTENT + "# changed by the job\n");
    moveCommitFilesTo("python/");
    for (String name : List.of("README.md", "LICENSE", "NOTICE", "AUTHORS", "CHANGELOG.md")) {
      addToCommitAndSdist(name, name);
    }
    commitFiles.putAll(
        Map.of(
            PYPROJECT_PATH,
            PYPROJECT_CONTENT.replace("demo", "all"),
            "tests/a/" + PYPROJECT_PATH,
            PYPROJECT_CONTENT,
            "tests/a/" + INIT_PATH,
            INJECTED_CODE,
            "template/" + PYPROJECT_PATH,
            "{{"));
    commitAndTag("v1.0");
    assertThat(assertVerified().source().orElseThrow().subdirectory()).isEqualTo("python");
    assertFileReported(INIT_PATH, INJECTED_CODE);
  }

  @Test
  void acceptsMaturinSdistBuiltFromCargoWorkspace() throws Exception {
    String pyprojectTemplate =
        PYPROJECT_CONTENT.replace("hatchling.build", "maturin").replace("hatchling", "maturin")
            + "readme = '%s'\n[tool.maturin]\n%s";
    commitFiles.put(PYPROJECT_PATH, pyprojectTemplate.formatted("../README.md", ""));
    moveCommitFilesTo("py/");
    addToCommitAndSdist("README.md", "text\n");
    addToCommitAndSdist("py/Cargo.toml", "[package]\nname = 'demo'\n");
    addToCommitAndSdist("py/src/lib.rs", "");
    addToCommitAndSdist("other/Cargo.toml", "[package]\nname = 'other'\n");
    commitFiles.put("demo/old.py", INJECTED_CODE);
    String workspace = "[workspace]\nmembers = ['py']\n";
    commitFiles.put(
        "Cargo.toml", "[package]\nname = 'all'\n" + workspace.replace("'py'", "'py', 'other'"));
    sdistFiles.put("Cargo.toml", workspace);
    sdistFiles.put("other/README.md", "text\n");
    sdistFiles.put(
        PYPROJECT_PATH,
        pyprojectTemplate.formatted("README.md", "manifest-path = 'py/Cargo.toml'\n"));
    commitAndTag("v1.0");
    assertThat(assertVerified().source().orElseThrow().subdirectory()).isEqualTo("py");
    assertFileReported(INIT_PATH, INJECTED_CODE);
    assertFileReported("demo/old.py", INJECTED_CODE);
    assertFileReported("py/src/lib.rs", "// marker\n");
    assertFileReported("py/Cargo.toml", "");
    assertFileReported("other/README.md", INJECTED_CODE);
    assertFileReported(
        "Cargo.toml", workspace + "[patch.crates-io]\nmarker = { path = 'other' }\n");
    assertFileReported(
        PYPROJECT_PATH,
        pyprojectTemplate.formatted("README.md", "manifest-path = 'other/Cargo.toml'\n"));
  }

  @Test
  void acceptsExtraFilesThatPyprojectTellsHatchToInclude() throws Exception {
    addToCommitAndSdist(
        PYPROJECT_PATH,
        PYPROJECT_CONTENT
            + "[tool.hatch.build.targets.sdist.force-include]\n'../shared' = 'demo/shared'\n");
    moveCommitFilesTo("python/");
    commitFiles.putAll(Map.of("shared/a.py", "a = 2\n", "tools/b.py", INJECTED_CODE));
    sdistFiles.put("demo/shared/a.py", "a = 2\n");
    commitAndTag("v1.0");
    assertVerified();
    assertFileReported("demo/shared/a.py", INJECTED_CODE);
    assertFileReported("demo/shared/b.py", INJECTED_CODE);
  }

  @Test
  void acceptsExtraFilesListedInHatchToml() throws Exception {
    addToCommitAndSdist(
        "hatch.toml", "[build.targets.sdist.force-include]\n'../shared' = 'demo/shared'\n");
    moveCommitFilesTo("python/");
    commitFiles.put("shared/a.py", "a = 2\n");
    sdistFiles.put("demo/shared/a.py", "a = 2\n");
    commitAndTag("v1.0");
    assertVerified();
    assertFileReported("demo/shared/a.py", INJECTED_CODE);
  }

  @Test
  void findsCommitForSdistWithCrlfLineEndings() throws Exception {
    addToCommitAndSdist("tools/run.sh", "echo \\\none\n");
    addToCommitAndSdist("demo/run.sh", "");
    GitTestCommands.commitAll(writeWorkingTree());
    sdistFiles.replaceAll((_, text) -> text.replace("\n", "\r\n"));
    for (int revision = 2; revision < 5; revision++) {
      commitFiles.put(INIT_PATH, "a = " + revision + "\n");
      GitTestCommands.commitAll(writeWorkingTree());
    }
    assertVerified();
    assertFileReported(INIT_PATH, "a = 1\r\n#\r" + INJECTED_CODE);
  }

  @Test
  void toleratesUncommittedMacOsMetadataAndLogFiles() throws Exception {
    commitAndTag("v1.0");
    sdistFiles.putAll(
        Map.of(
            "demo/.DS_Store",
            "\0\0\0\1Bud1\0",
            "demo/.___init__.py",
            "\0\5\26\7",
            "build.log",
            "done\n",
            "notes/todo.txt",
            "x"));
    assertThat(assertVerified().minorFindings())
        .extracting(VerificationFinding::path)
        .containsExactlyInAnyOrder("demo/.DS_Store", "demo/.___init__.py");
    for (String path :
        List.of(
            "demo/.DS_Store",
            "demo/.___init__.py",
            "demo/a.py.orig",
            "build.py",
            "uv.toml",
            "hatch.toml")) {
      assertFileReported(path, "# marker\n");
    }
    assertFileReported("demo/._b.py", "\0\5\26\7 PK\5\6");
    assertFileReported("demo/fast/._a", "\0\5\26\7");
    assertFileReported("._a.pth", "\0\5\26\7\nimport marker\n");
  }

  @Test
  void rejectsSdistWhenCommitDefinesNoPythonProject() throws Exception {
    commitFiles.put(PYPROJECT_PATH, "[tool.ruff]\n");
    commitAndTag("v1.0");
    assertThat(check().problems())
        .extracting(RepositoryProblem::reason)
        .containsExactly(ProblemReason.GENERATED);
    assertThat(check().status()).isEqualTo(Status.DIFFERS);
  }

  @Test
  void supportsGitRepositoryWithSha256ObjectFormat() throws Exception {
    GitTestCommands.git(repository, "init", "-q", "--object-format=sha256");
    commitAndTag("v1.0");
    assertThat(assertVerified().source().orElseThrow().commit().orElseThrow()).hasSize(64);
    assertFileReported(INIT_PATH, INJECTED_CODE);
  }

  @Test
  void acceptsAttestedCommitOnlyIfReachableFromBranch() throws Exception {
    GitTestCommands.commitAll(writeWorkingTree());
    String firstCommit = readHeadCommit();
    GitTestCommands.commitAll(repository);
    publishAttestation(firstCommit);
    GitRepositoryCheckResult outcome = assertVerified();
    assertThat(outcome.source().orElseThrow().commit()).contains(firstCommit);
    assertThat(outcome.source().orElseThrow().describe())
        .contains("example.org/o/demo", "the index vouches");
    assertThat(outcome.remarks()).anyMatch(note -> note.contains("does not check its signature"));
    assertFileReported(INIT_PATH, INJECTED_CODE);
    sdistFiles.put(INIT_PATH, INJECTED_CODE);
    assertThat(check().source().orElseThrow().commit()).contains(firstCommit);

    GitTestCommands.git(repository, "checkout", "-q", "--detach");
    addToCommitAndSdist(INIT_PATH, INJECTED_CODE);
    GitTestCommands.commitAll(writeWorkingTree());
    GitTestCommands.git(repository, "update-ref", "refs/pull/1/head", "HEAD");
    publishAttestation(readHeadCommit());
    GitTestCommands.git(repository, "checkout", "-q", "-");
    assertThat(check().status()).isEqualTo(Status.DIFFERS);
    assertThat(check().remarks()).anyMatch(note -> note.contains("on no branch"));
  }

  private String readHeadCommit() {
    return new GitRunner(repository, System.getenv(), Duration.ofMinutes(1), 100)
        .run("rev-parse", "HEAD");
  }

  private void publishAttestation(String commitId) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                System.getProperty("java.home") + "/bin/keytool",
                "-genkeypair",
                "-keyalg",
                "EC",
                "-dname",
                "CN=test",
                "-alias",
                "a",
                "-keystore",
                commitId,
                "-storepass",
                "secret"));
    Map.of(12, "https://example.org/o/demo", 13, commitId)
        .forEach((oidSuffix, text) ->
            command.addAll(
                List.of(
                    "-ext",
                    "1.3.6.1.4.1.57264.1.%d=0c%02x%s"
                        .formatted(
                            oidSuffix,
                            text.length(),
                            HexFormat.of().formatHex(text.getBytes(ISO_8859_1))))));
    assertThat(
            new ChildProcess(command, Map.of(), tempDir, "", Duration.ofMinutes(1))
                .run()
                .exitCode())
        .isZero();
    byte[] certificate =
        KeyStore.getInstance(tempDir.resolve(commitId).toFile(), "secret".toCharArray())
            .getCertificate("a")
            .getEncoded();
    attestationServer.addPage(
        "/" + commitId,
        "application/json",
        """
        {"attestation_bundles": [{"publisher": {"kind": "GitLab", "repository": "o/other"},
          "attestations": [{"verification_material": {"certificate": "%s"}}]}]}
        """
            .formatted(Base64.getEncoder().encodeToString(certificate)));
    indexAttributes = Map.of("provenance", attestationServer.url("/" + commitId).toString());
  }

  private void addToCommitAndSdist(String path, String text) {
    commitFiles.put(path, text);
    sdistFiles.put(path, text);
  }

  private void moveCommitFilesTo(String subdirectory) {
    Map<String, String> originalFiles = Map.copyOf(commitFiles);
    commitFiles.clear();
    originalFiles.forEach((path, text) -> commitFiles.put(subdirectory + path, text));
  }

  private Path writeWorkingTree() throws IOException {
    for (Map.Entry<String, String> file : commitFiles.entrySet()) {
      Files.createDirectories(repository.resolve(file.getKey()).getParent());
      Files.writeString(repository.resolve(file.getKey()), file.getValue(), ISO_8859_1);
    }
    return repository;
  }

  private void commitAndTag(String name) throws Exception {
    GitTestCommands.commitAll(writeWorkingTree());
    GitTestCommands.git(repository, "tag", name);
  }

  private GitRepositoryCheckResult assertVerified() throws Exception {
    GitRepositoryCheckResult outcome = check();
    assertThat(outcome.status()).as("%s", outcome).isEqualTo(Status.VERIFIED);
    return outcome;
  }

  private void assertFileReported(String path, String text) throws Exception {
    Map<String, String> tamperedFiles = new TreeMap<>(sdistFiles);
    tamperedFiles.put(path, text);
    assertThat(check(tamperedFiles).findings())
        .as("%.200s", text)
        .extracting(VerificationFinding::path)
        .contains(path);
  }

  private GitRepositoryCheckResult check() throws Exception {
    return check(sdistFiles);
  }

  private GitRepositoryCheckResult check(Map<String, String> files) throws Exception {
    Map<String, String> archiveFiles = new TreeMap<>(files);
    archiveFiles.put("PKG-INFO", "Metadata-Version: 2.1\nName: demo\nVersion: 1.0\n");
    Path archive = PackageComparisonFixture.writeZip(tempDir, "demo-1.0/", archiveFiles);
    Release release = PackageComparisonFixture.RELEASE;
    try (FakeIndex fakeIndex = new FakeIndex()) {
      fakeIndex.add("demo", "demo-1.0.zip", Files.readAllBytes(archive), indexAttributes);
      PackageIndexClient index =
          new PackageIndexClient(
              IndexOptionsFixture.DEFAULT,
              () -> IndexConfiguration.of(fakeIndex.indexUrl()),
              Map.of());
      IndexProjectPage project = index.findProject(release.name()).orElseThrow();
      GitRepositoryConfig config =
          new GitRepositoryConfig(
              indexAttributes.isEmpty() ? Map.of(release.name(), repository.toString()) : Map.of(),
              List.of("example.org"));
      Path gitConfig =
          Files.writeString(
              tempDir.resolve("gitconfig"),
              "[url \"%s\"]\ninsteadOf = https://example.org/\n".formatted(tempDir.toUri()));
      return new GitRepositoryCheck(
              store,
              index,
              config,
              Map.of(
                  "PATH",
                  System.getenv("PATH"),
                  "GIT_CONFIG_GLOBAL",
                  gitConfig.toString(),
                  "GIT_ALLOW_PROTOCOL",
                  "file"),
              _ -> {},
              GitRetryPolicy.PERSISTENT)
          .check(
              release,
              project.files().getFirst(),
              archive,
              ReleaseToCommitComparerFixture::compare);
    }
  }
}
