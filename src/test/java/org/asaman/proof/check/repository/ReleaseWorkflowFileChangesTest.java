package org.asaman.proof.check.repository;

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
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.process.ChildProcess;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.index.IndexOptionsFixture;
import org.asaman.engine.index.IndexProjectPage;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.source.git.GitRunner;
import org.asaman.engine.source.git.GitTestCommands;
import org.asaman.formats.config.GitRepositoryConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.rebuild.VerificationStagesFixture;
import org.asaman.proof.check.source.ReleaseToCommitComparerFixture;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.GitRepositoryCheckResult.Obstacle;
import org.asaman.proof.model.GitRepositoryCheckResult.Reason;
import org.asaman.proof.model.GitRepositoryCheckResult.Status;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.FileTree;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What git, a backend or a release job does to a commit passes. A marker behind it does not.
class ReleaseWorkflowFileChangesTest {
  private static final String MARKER = "print('marker')\n";
  private static final String INIT = "demo/__init__.py";
  private static final String PYPROJECT = "pyproject.toml";
  private static final String PROJECT =
      "[build-system]\nrequires = ['hatchling']\nbuild-backend = 'hatchling.build'\n[project]\nname = 'demo'\nversion = '1.0'\n";

  @TempDir Path folder;
  private final Map<String, String> commit =
      new TreeMap<>(Map.of(PYPROJECT, PROJECT, INIT, "a = 1\n"));
  private final Map<String, String> sdist = new TreeMap<>(commit);
  private final FakeIndex served = new FakeIndex();
  private Map<String, Object> listed = Map.of();
  private Path repository;
  private DiskCacheStore store;

  @BeforeEach
  void open() throws IOException {
    repository = Files.createDirectories(folder.resolve("o/demo"));
    store = DiskCacheStore.open(folder.resolve("cache"));
  }

  @AfterEach
  void close() {
    store.close();
    served.close();
  }

  @Test
  void takesWhatGitArchiveWrites() throws Exception {
    commit.put(
        ".gitattributes",
        "[attr]filled export-subst\n*.txt filled\ndemo/drafts export-ignore\n*.sh text eol=crlf\n");
    commit.put(
        "demo/.gitattributes",
        "id.py ident\nplain.txt -export-subst\n\"wide one.rc\" working-tree-encoding=UTF-16LE-BOM\n");
    commit.put("demo/drafts/a.py", "");
    commit.put("demo/a.bin", "a\\\n");
    commit.merge(".gitattributes", "*.bin eol=crlf binary\n", String::concat);
    commit.put("demo/id.py", "id = '$Id$'\n");
    commit.put("demo/run.sh", "echo \\\none\n");
    commit.put("demo/plain.txt", "$Format:%H$\n");
    commit.put("demo/wide one.rc", "\377\376a\0\n\0");
    commit.put(
        "demo/made.txt",
        "$Format:%H %h %t %p|%cI %ci %ct %an <%ae> %s%n%d$\nrefs: $Format:%D$\nname: $Format:%(describe:tags=true,match=*[0-9]*)$\n");
    tag("v1.0");
    GitTestCommands.git(repository, "archive", "-o", "../all.zip", "v1.0");
    try (ZipFile all = new ZipFile(folder.resolve("o/all.zip").toFile())) {
      for (var entry : all.stream().filter(one -> !one.isDirectory()).toList()) {
        sdist.put(
            entry.getName(), FileContentClassifier.text(all.getInputStream(entry).readAllBytes()));
      }
    }
    String made = sdist.get("demo/made.txt");
    assertThat(made).contains("tag: v1.0").doesNotContain("$Format");
    verified();
    for (String changed :
        List.of(
            made + MARKER,
            "0000" + made.substring(4),
            made.replace("state", "marker"),
            made.replace("refs: ", "refs: '); print('marker"),
            made.replace("name: v1.0", "name: marker"))) {
      finds("demo/made.txt", changed);
    }
    finds("demo/a.bin", "a\\\r\n");
    finds("demo/made.txt", made.replace("tag: v1.0", "tag: v99.0, tag: v1.0"));
    finds("demo/plain.txt", made.substring(0, 40) + "\n");
    finds("demo/id.py", "id = '$Id: '; print('marker'); ' $'\n");
    finds("demo/run.sh", "echo \\\r\none\n");
    finds("demo/wide one.rc", "\377\376b\0\n\0");
  }

  @Test
  void takesALargeFileByItsPointer() throws Exception {
    String data = "\0".repeat(FileTree.MOST_TEXT + 1);
    String pointer =
        "version https://example.org/spec/v1\noid sha256:%s\nsize %d\n"
            .formatted(Digest.ofUtf8(data).hash(), data.length());
    both(".gitattributes", "*.bin filter=lfs\n");
    both("demo/pointer.txt", pointer);
    commit.put("demo/a.bin", pointer);
    sdist.put("demo/a.bin", data);
    tag("v1.0");
    verified();
    finds("demo/a.bin", MARKER + data.substring(MARKER.length()));
    finds("demo/pointer.txt", data);
  }

  @Test
  void takesTheVersionFromTheProjectsOwnTag() throws Exception {
    String init =
        "__version__ = '%s'  # set by CI\n__version_tuple__ = (%s)\nclass Wire:\n    version = '0.0.0'\nMIN_VERSION = '0.0.0'\n";
    String lock =
        "name = \"demo\"\nversion = \"%s\"\n\nname = \"other\"\nversion = \"0.0.0\"\nsource = \"registry\"\n";
    commit.putAll(
        Map.of(
            PYPROJECT,
            PROJECT.replace("1.0", "0.0.0"),
            INIT,
            init.formatted("0.0.0", "0, 0, 0"),
            "demo/VERSION",
            "dev\n",
            "Cargo.lock",
            lock.formatted("0.0.0")));
    sdist.putAll(
        Map.of(
            "pyproject.toml.orig",
            PROJECT,
            INIT,
            init.formatted("1.0", "1, 0"),
            "demo/VERSION",
            "1.0\n",
            "Cargo.lock",
            lock.formatted("1.0")));
    both("demo/vendored/__init__.py", "__version__ = '2.31.0'\n");
    both("demo/schema/VERSION", "7\n");
    tag("other-1.0");
    assertThat(check().status()).isEqualTo(Status.DIFFERS);
    GitTestCommands.git(repository, "tag", "v1.0");
    verified();
    for (String changed :
        List.of(
            init.replace("  # set by CI", "; print('marker')"),
            init.replace(" version = '0.0.0'", " version = '1.0'"),
            init.replace("N = '0.0.0'", "N = '1.0'"),
            init + MARKER)) {
      finds(INIT, changed.formatted("1.0", "1, 0"));
    }
    finds(INIT, init.formatted("1.0+marker", "1, 0"));
    finds("demo/VERSION", "1.0\n" + MARKER);
    finds("demo/vendored/__init__.py", "__version__ = '1.0'\n");
    finds("demo/schema/VERSION", "1.0\n");
    finds("Cargo.lock", lock.formatted("1.0").replace("0.0.0", "1.0"));
    finds(PYPROJECT, PROJECT + "description = 'marker'\n");
    finds("pyproject.toml.orig", PROJECT + "# marker\n");
  }

  @Test
  void takesTheVersionInTheFilesOfSetuptools() throws Exception {
    commit.remove(PYPROJECT);
    sdist.remove(PYPROJECT);
    String script =
        "from setuptools import setup\nsetup(name='demo', version='%s', packages=['demo'])\n";
    commit.putAll(
        Map.of("setup.py", script.formatted("0.9"), "setup.cfg", "[metadata]\nversion = 0.9\n"));
    sdist.putAll(
        Map.of("setup.py", script.formatted("1.0"), "setup.cfg", "[metadata]\nversion = 1.0\n"));
    tag("1.0");
    verified();
    finds("setup.py", script.formatted("1.0' + print('marker') + '"));
    finds("setup.cfg", "[metadata]\nversion = attr: marker.version\n");
  }

  @Test
  void aTagOfTheWholeRepositoryDoesNotRenumberAFolder() throws Exception {
    commit.put(PYPROJECT, PROJECT.replace("1.0", "0.7"));
    moveCommitTo("lib/");
    tag("v1.0");
    assertThat(check().status()).isEqualTo(Status.DIFFERS);
    GitTestCommands.git(repository, "tag", "demo-v1.0");
    verified();
  }

  @Test
  void takesAVersionFileThatIsNamedFromTheRoot() throws Exception {
    both(
        PYPROJECT,
        PROJECT + "[tool.setuptools_scm]\nroot = '..'\nwrite_to = 'py/demo/_version.py'\n");
    moveCommitTo("py/");
    sdist.put("demo/_version.py", "version = '1.0'\n");
    tag("v1.0");
    verified();
    finds("demo/_version.py", "version = '1.0'\n" + MARKER);
  }

  @Test
  void findsTheFolderByItsName() throws Exception {
    commit.put(PYPROJECT, PROJECT + "# changed by the job\n");
    moveCommitTo("python/");
    for (String name : List.of("README.md", "LICENSE", "NOTICE", "AUTHORS", "CHANGELOG.md")) {
      both(name, name);
    }
    commit.putAll(
        Map.of(
            PYPROJECT,
            PROJECT.replace("demo", "all"),
            "tests/a/" + PYPROJECT,
            PROJECT,
            "tests/a/" + INIT,
            MARKER,
            "template/" + PYPROJECT,
            "{{"));
    tag("v1.0");
    assertThat(verified().source().orElseThrow().folder()).isEqualTo("python");
    finds(INIT, MARKER);
  }

  @Test
  void followsMaturinOutOfAWorkspace() throws Exception {
    String settings =
        PROJECT.replace("hatchling.build", "maturin").replace("hatchling", "maturin")
            + "readme = '%s'\n[tool.maturin]\n%s";
    commit.put(PYPROJECT, settings.formatted("../README.md", ""));
    moveCommitTo("py/");
    both("README.md", "text\n");
    both("py/Cargo.toml", "[package]\nname = 'demo'\n");
    both("py/src/lib.rs", "");
    both("other/Cargo.toml", "[package]\nname = 'other'\n");
    commit.put("demo/old.py", MARKER);
    String workspace = "[workspace]\nmembers = ['py']\n";
    commit.put(
        "Cargo.toml", "[package]\nname = 'all'\n" + workspace.replace("'py'", "'py', 'other'"));
    sdist.put("Cargo.toml", workspace);
    sdist.put("other/README.md", "text\n");
    sdist.put(PYPROJECT, settings.formatted("README.md", "manifest-path = 'py/Cargo.toml'\n"));
    tag("v1.0");
    assertThat(verified().source().orElseThrow().folder()).isEqualTo("py");
    finds(INIT, MARKER);
    finds("demo/old.py", MARKER);
    finds("py/src/lib.rs", "// marker\n");
    finds("py/Cargo.toml", "");
    finds("other/README.md", MARKER);
    finds("Cargo.toml", workspace + "[patch.crates-io]\nmarker = { path = 'other' }\n");
    finds(PYPROJECT, settings.formatted("README.md", "manifest-path = 'other/Cargo.toml'\n"));
  }

  @Test
  void takesWhatHatchlingIncludesFromElsewhere() throws Exception {
    both(
        PYPROJECT,
        PROJECT + "[tool.hatch.build.targets.sdist.force-include]\n'../shared' = 'demo/shared'\n");
    moveCommitTo("python/");
    commit.putAll(Map.of("shared/a.py", "a = 2\n", "tools/b.py", MARKER));
    sdist.put("demo/shared/a.py", "a = 2\n");
    tag("v1.0");
    verified();
    finds("demo/shared/a.py", MARKER);
    finds("demo/shared/b.py", MARKER);
  }

  @Test
  void takesWhatHatchTomlIncludesFromElsewhere() throws Exception {
    both("hatch.toml", "[build.targets.sdist.force-include]\n'../shared' = 'demo/shared'\n");
    moveCommitTo("python/");
    commit.put("shared/a.py", "a = 2\n");
    sdist.put("demo/shared/a.py", "a = 2\n");
    tag("v1.0");
    verified();
    finds("demo/shared/a.py", MARKER);
  }

  @Test
  void findsTheCommitOfACheckoutOnWindows() throws Exception {
    both("tools/run.sh", "echo \\\none\n");
    both("demo/run.sh", "");
    GitTestCommands.commitAll(write());
    sdist.replaceAll((_, text) -> text.replace("\n", "\r\n"));
    for (int later = 2; later < 5; later++) {
      commit.put(INIT, "a = " + later + "\n");
      GitTestCommands.commitAll(write());
    }
    verified();
    finds(INIT, "a = 1\r\n#\r" + MARKER);
  }

  @Test
  void notesWhatNothingCanLoad() throws Exception {
    tag("v1.0");
    sdist.putAll(
        Map.of(
            "demo/.DS_Store",
            "\0\0\0\1Bud1\0",
            "demo/.___init__.py",
            "\0\5\26\7",
            "build.log",
            "done\n",
            "notes/todo.txt",
            "x"));
    assertThat(verified().notes())
        .extracting(VerificationFinding::member)
        .containsExactlyInAnyOrder("demo/.DS_Store", "demo/.___init__.py");
    for (String path :
        List.of(
            "demo/.DS_Store",
            "demo/.___init__.py",
            "demo/a.py.orig",
            "build.py",
            "uv.toml",
            "hatch.toml")) {
      finds(path, "# marker\n");
    }
    finds("demo/._b.py", "\0\5\26\7 PK\5\6");
    finds("demo/fast/._a", "\0\5\26\7");
    finds("._a.pth", "\0\5\26\7\nimport marker\n");
  }

  @Test
  void saysThatAReleaseIsGenerated() throws Exception {
    commit.put(PYPROJECT, "[tool.ruff]\n");
    tag("v1.0");
    assertThat(check().obstacles()).extracting(Obstacle::reason).containsExactly(Reason.GENERATED);
    assertThat(check().status()).isEqualTo(Status.DIFFERS);
  }

  @Test
  void readsARepositoryWithSha256() throws Exception {
    GitTestCommands.git(repository, "init", "-q", "--object-format=sha256");
    tag("v1.0");
    assertThat(verified().source().orElseThrow().commit().orElseThrow()).hasSize(64);
    finds(INIT, MARKER);
  }

  @Test
  void takesTheAttestedCommitIfABranchHasIt() throws Exception {
    GitTestCommands.commitAll(write());
    String first = head();
    GitTestCommands.commitAll(repository);
    attest(first);
    GitRepositoryCheckResult outcome = verified();
    assertThat(outcome.source().orElseThrow().commit()).contains(first);
    assertThat(outcome.source().orElseThrow().sentence())
        .contains("example.org/o/demo", "the index vouches");
    assertThat(outcome.remarks()).anyMatch(note -> note.contains("does not check its signature"));
    finds(INIT, MARKER);
    sdist.put(INIT, MARKER);
    assertThat(check().source().orElseThrow().commit()).contains(first);

    GitTestCommands.git(repository, "checkout", "-q", "--detach");
    both(INIT, MARKER);
    GitTestCommands.commitAll(write());
    GitTestCommands.git(repository, "update-ref", "refs/pull/1/head", "HEAD");
    attest(head());
    GitTestCommands.git(repository, "checkout", "-q", "-");
    assertThat(check().status()).isEqualTo(Status.DIFFERS);
    assertThat(check().remarks()).anyMatch(note -> note.contains("on no branch"));
  }

  private String head() {
    return new GitRunner(repository, System.getenv(), Duration.ofMinutes(1), 100)
        .run("rev-parse", "HEAD");
  }

  private void attest(String id) throws Exception {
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
                id,
                "-storepass",
                "secret"));
    Map.of(12, "https://example.org/o/demo", 13, id)
        .forEach((number, text) ->
            command.addAll(
                List.of(
                    "-ext",
                    "1.3.6.1.4.1.57264.1.%d=0c%02x%s"
                        .formatted(
                            number,
                            text.length(),
                            HexFormat.of().formatHex(text.getBytes(ISO_8859_1))))));
    assertThat(
            new ChildProcess(command, Map.of(), folder, "", Duration.ofMinutes(1)).run().exitCode())
        .isZero();
    byte[] certificate =
        KeyStore.getInstance(folder.resolve(id).toFile(), "secret".toCharArray())
            .getCertificate("a")
            .getEncoded();
    served.page(
        "/" + id,
        "application/json",
        """
        {"attestation_bundles": [{"publisher": {"kind": "GitLab", "repository": "o/other"},
          "attestations": [{"verification_material": {"certificate": "%s"}}]}]}
        """
            .formatted(Base64.getEncoder().encodeToString(certificate)));
    listed = Map.of("provenance", served.url("/" + id).toString());
  }

  private void both(String path, String text) {
    commit.put(path, text);
    sdist.put(path, text);
  }

  private void moveCommitTo(String inner) {
    Map<String, String> old = Map.copyOf(commit);
    commit.clear();
    old.forEach((path, text) -> commit.put(inner + path, text));
  }

  private Path write() throws IOException {
    for (Map.Entry<String, String> file : commit.entrySet()) {
      Files.createDirectories(repository.resolve(file.getKey()).getParent());
      Files.writeString(repository.resolve(file.getKey()), file.getValue(), ISO_8859_1);
    }
    return repository;
  }

  private void tag(String name) throws Exception {
    GitTestCommands.commitAll(write());
    GitTestCommands.git(repository, "tag", name);
  }

  private GitRepositoryCheckResult verified() throws Exception {
    GitRepositoryCheckResult outcome = check();
    assertThat(outcome.status()).as("%s", outcome).isEqualTo(Status.VERIFIED);
    return outcome;
  }

  private void finds(String path, String text) throws Exception {
    Map<String, String> changed = new TreeMap<>(sdist);
    changed.put(path, text);
    assertThat(check(changed).findings())
        .as("%.200s", text)
        .extracting(VerificationFinding::member)
        .contains(path);
  }

  private GitRepositoryCheckResult check() throws Exception {
    return check(sdist);
  }

  private GitRepositoryCheckResult check(Map<String, String> files) throws Exception {
    Map<String, String> all = new TreeMap<>(files);
    all.put("PKG-INFO", "Metadata-Version: 2.1\nName: demo\nVersion: 1.0\n");
    Path archive = VerificationStagesFixture.zip(folder, "demo-1.0/", all);
    Release release = VerificationStagesFixture.RELEASE;
    try (FakeIndex pages = new FakeIndex()) {
      pages.add("demo", "demo-1.0.zip", Files.readAllBytes(archive), listed);
      PackageIndexClient index =
          new PackageIndexClient(
              IndexOptionsFixture.DEFAULT, () -> IndexConfiguration.of(pages.index()), Map.of());
      IndexProjectPage project = index.findProject(release.name()).orElseThrow();
      GitRepositoryConfig config =
          new GitRepositoryConfig(
              listed.isEmpty() ? Map.of(release.name(), repository.toString()) : Map.of(),
              List.of("example.org"));
      Path settings =
          Files.writeString(
              folder.resolve("gitconfig"),
              "[url \"%s\"]\ninsteadOf = https://example.org/\n".formatted(folder.toUri()));
      return new GitRepositoryCheck(
              store,
              index,
              config,
              Map.of(
                  "PATH",
                  System.getenv("PATH"),
                  "GIT_CONFIG_GLOBAL",
                  settings.toString(),
                  "GIT_ALLOW_PROTOCOL",
                  "file"),
              _ -> {})
          .check(
              release,
              project.files().getFirst(),
              archive,
              ReleaseToCommitComparerFixture::compare);
    }
  }
}
