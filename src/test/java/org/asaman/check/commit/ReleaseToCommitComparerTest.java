package org.asaman.check.commit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import org.asaman.build.plan.VerificationPythonFinder;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.service.WheelBuildService;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.check.commit.ReleaseToCommitComparer.ComparisonResult;
import org.asaman.check.compare.filetree.FileContentClassifier;
import org.asaman.check.compare.filetree.FileTree;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.cluster.RemoteBuildClient;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail;
import org.asaman.host.git.CachedGitClone;
import org.asaman.host.git.GitCloneCache;
import org.asaman.host.git.GitCommitTree;
import org.asaman.host.git.GitHostAllowlist;
import org.asaman.host.git.GitRefs;
import org.asaman.host.git.GitRemote;
import org.asaman.host.git.GitTestCommands;
import org.asaman.rebuild.commit.SandboxedSourceBuilder;
import org.asaman.sync.check.WheelChecks;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the comparison of a published sdist or wheel with its Git commit. Harmless differences
/// must pass, and injected code must be reported.
class ReleaseToCommitComparerTest {
  private static final Release RELEASE = Release.parse("tool==1.0");
  private static final String INJECTED_CODE = "print('marker')\n";
  private static final String BASE_METADATA = "Metadata-Version: 2.1\nName: tool\nVersion: 1.0\n";
  private static final String EGG_INFO = "src/tool.egg-info/";
  private static final String DIST_INFO = "tool-1.0.dist-info/";
  private static final String PYPROJECT_CONTENT =
      "[project]\nname = 'tool'\ndynamic = ['version']\n";
  private static final String SYMLINK_PREFIX = "-> ";

  @TempDir Path tempDir;
  private final Map<String, String> releaseFiles = new TreeMap<>(Map.of("PKG-INFO", BASE_METADATA));
  private Path repository;
  private WheelBuildService service;
  private CachedGitClone clone;
  private Optional<GitCommitTree> commitTree = Optional.empty();
  private boolean isWheelRelease;
  private Optional<PublishedWheelRebuilder> rebuilder = Optional.empty();

  @BeforeEach
  void setUp() throws IOException {
    repository = tempDir.resolve("repository");
    Files.writeString(
        tempDir.resolve("gitconfig"),
        "[url \"file://%s/\"]\ninsteadOf = https://github.com/\ninsteadOf = https://\n"
            .formatted(repository));
    service =
        new WheelBuildService(
            tempDir.resolve("store"),
            "a test",
            TestPrerequisites.findUv(),
            System.getenv(),
            WheelChecks.ALL,
            RemoteBuildClient::connect);
    clone = openFreshClone();
    addToCommitAndRelease("src/tool/__init__.py", "# one = 1\n");
  }

  /// Opens an up-to-date clone of the test repository. An already open clone would miss new
  /// commits, because it reads the branch list only once.
  private CachedGitClone openFreshClone() {
    return new GitCloneCache(
            service.store(),
            Map.of(
                "PATH",
                System.getenv("PATH"),
                "GIT_CONFIG_GLOBAL",
                tempDir.resolve("gitconfig").toString()),
            new GitHostAllowlist(List.of()))
        .open(GitRemote.fromUser(repository.toString()));
  }

  @AfterEach
  void tearDown() {
    clone.close();
    service.close();
  }

  @Test
  void showsInjectedLinesOfAddedAndChangedFiles() throws Exception {
    addToCommit("tests/fixture.py", INJECTED_CODE);
    addToCommitAndRelease("run.sh", "echo \\\nmarker\n");
    assertFileAccepted("src/tool/__init__.py", "# one = 1\r\n");
    assertFileReported("src/tool/__init__.py", "# \rone = 1\n");
    assertFileReported("run.sh", "echo \\\r\nmarker\n");
    assertThat(
            assertFileReported("src/tool/__init__.py", "# one = 1\n" + INJECTED_CODE)
                .messageDetail()
                .map(VerificationFindingDetail::text))
        .contains(INJECTED_CODE.strip());
    assertThat(
            assertFileReported("src/tool/fixture.py", INJECTED_CODE)
                .excerpt()
                .orElseThrow()
                .lines())
        .containsExactly(INJECTED_CODE.strip());
    assertFileReported(
        "src/tool/large.py", "#".repeat(FileTree.MAX_CONTENT_BYTES) + "\n" + INJECTED_CODE);
  }

  @Test
  void reportsModuleMissingFromSdist() throws Exception {
    for (String path :
        List.of("src/tool/safe.py", "src/tool/draft.py", "src/tool/tests/a.py", "setup.py")) {
      addToCommit(path, "");
    }
    addToCommit("MANIFEST.in", "exclude src/tool/draft.py\n");
    assertThat(compare(releaseFiles).findings())
        .extracting(VerificationFinding::path)
        .containsExactly("MANIFEST.in", "setup.py", "src/tool/safe.py");
  }

  @Test
  void followsSymlinksInCommit() throws Exception {
    addToCommitAndRelease("pyproject.toml", PYPROJECT_CONTENT);
    addToCommit("../shared/a.py", "a = 1\n");
    addToCommit("../.gitignore", "*.pyc\n");
    addToCommit("../setup.py", INJECTED_CODE);
    addToCommit("data", SYMLINK_PREFIX + "../shared");
    addToCommit("loop.py", SYMLINK_PREFIX + "loop.py");
    assertFileAccepted("data/a.py", "a = 1\n");
    assertFileAccepted("data", "../shared");
    assertFileAccepted(".gitignore", "*.pyc\n");
    assertFileReported(".gitignore", "safe.py\n");
    assertFileReported("data/a.py", INJECTED_CODE);
    assertFileReported("loop.py", INJECTED_CODE);
    assertFileReported("setup.py", INJECTED_CODE);
    assertFileReported("src/tool/more.py", SYMLINK_PREFIX + "__init__.py");
    assertFileReported("src/tool/more.py", SYMLINK_PREFIX + "../../build/later.py");
  }

  @Test
  void detectsTamperingInGeneratedVersionFile() throws Exception {
    addToCommitAndRelease(
        "pyproject.toml",
        "[tool]\na.write_to = 'src/tool/_version.py'\nb.write_to = 'src/tool/v.py'\nc.write_to = 'src/tool/__init__.py'\n");
    addToCommitAndRelease("src/tool/v.py", "def git_versions_from_keywords(): ...\n");
    String version = "__version__ = '1.0'\n";
    String versioneer =
        "import json\nversion_json = '''\n{\n \"version\": \"1.0\"\n}\n'''  # END VERSION_JSON\ndef get_versions():\n    return json.loads(version_json)\n";
    for (var file :
        Map.of("src/tool/_version.py", version, "src/tool/v.py", versioneer).entrySet()) {
      assertFileAccepted(file.getKey(), file.getValue());
      assertFileReported(file.getKey(), file.getValue() + INJECTED_CODE);
      assertFileReported(file.getKey(), file.getValue().replace("1.0", "2.0"));
    }
    assertFileReported("src/tool/v.py", version);
    assertFileReported("src/tool/__init__.py", version);
    assertFileReported("src/ssl.py", version);
  }

  @Test
  void reportsOptionsAddedToSetupCfg() throws Exception {
    String eggInfoSection = "[egg_info]\ntag_build = \ntag_date = 0\n";
    assertFileAccepted("setup.cfg", eggInfoSection);
    assertFileReported("setup.cfg", eggInfoSection + "[options]\nsetup_requires = marker\n");
    addToCommitAndRelease(
        "setup.cfg", "# why\n[options]\nKeywords:\n    a\n    setup_requires = marker\n");
    assertFileAccepted(
        "setup.cfg", "[options]\nkeywords = \n\ta\n\tsetup_requires = marker\n" + eggInfoSection);
    assertFileReported("setup.cfg", "[options]\nkeywords = \n\ta\nsetup_requires = marker\n");
    assertFileReported("setup.cfg", releaseFiles.get("setup.cfg") + "#\rcmdclass = marker\n");
  }

  @Test
  void reportsSdistMetadataThatContradictsPyproject() throws Exception {
    addToCommitAndRelease(
        "pyproject.toml",
        PYPROJECT_CONTENT
            + "dependencies = ['a>=2']\noptional-dependencies.x = ['b']\nscripts.run = 'tool:main'\n");
    releaseFiles.put(
        "PKG-INFO", BASE_METADATA + "Requires-Dist: A >=2\nRequires-Dist: b; extra == 'x'\n");
    assertFileAccepted("PKG-INFO", releaseFiles.get("PKG-INFO"));
    assertFileReported("PKG-INFO", BASE_METADATA + "Requires-Dist: A >=2\n");
    for (String line :
        List.of(
            "marker",
            "a==1",
            "a @ https://example.org/a.zip",
            "b",
            "b; extra == 'x' or os_name != ''")) {
      assertFileReported(
          "PKG-INFO", releaseFiles.get("PKG-INFO") + "Requires-Dist: " + line + "\n");
    }
    assertFileReported("PKG-INFO", BASE_METADATA + "Requires-Dist: b; extra == 'x'\n");
    assertFileAccepted(EGG_INFO + "requires.txt", "a>=2\n[x]\nb\n");
    assertFileReported(EGG_INFO + "requires.txt", "a>=2\nb\n");
    assertFileAccepted(EGG_INFO + "entry_points.txt", "[console_scripts]\nrun = tool:main\n");
    assertFileReported(EGG_INFO + "entry_points.txt", "[pytest11]\nrun = tool:main\n");
    assertFileAccepted(EGG_INFO + "SOURCES.txt", "src/tool/__init__.py\n");
    for (String name :
        List.of(
            "SOURCES.txt",
            "top_level.txt",
            "namespace_packages.txt",
            "dependency_links.txt",
            "hook.py")) {
      assertFileReported(EGG_INFO + name, INJECTED_CODE);
    }
  }

  @Test
  void reportsSdistMetadataThatContradictsSetupPy() throws Exception {
    addToCommit("requirements.txt", "c<3  # why\n");
    addToCommitAndRelease(
        "setup.py",
        "deps = ['a>=2'] + read('requirements.txt')\nsetup(install_requires=deps, tests_require=['b'], keywords=['web'], entry_points={'console_scripts': ['run=tool:main']})\n");
    assertFileAccepted("PKG-INFO", BASE_METADATA + "Requires-Dist: a>=2\nRequires-Dist: c<3\n");
    assertFileReported("PKG-INFO", BASE_METADATA + "Requires-Dist: marker\n");
    for (String name : List.of("b", "web")) {
      assertThat(
              compareWithFile(
                      "PKG-INFO",
                      BASE_METADATA + "Requires-Dist: a>=2\nRequires-Dist: " + name + "\n")
                  .uncheckedFindings())
          .hasSize(1);
    }
    assertFileAccepted(EGG_INFO + "entry_points.txt", "[console_scripts]\nrun = tool:main\n");
    assertFileReported(EGG_INFO + "entry_points.txt", "[console_scripts]\npip = tool:main\n");
  }

  @Test
  void detectsTamperingInPoetryGeneratedSetupPy() throws Exception {
    addToCommitAndRelease(
        "pyproject.toml",
        "[build-system]\nbuild-backend = 'poetry.core.masonry.api'\n[tool.poetry.dependencies]\na = '^1.2'\n");
    String script =
        "# -*- coding: utf-8 -*-\nfrom setuptools import setup\ninstall_requires = \\\n['a>=1.2,<2.0']\nsetup_kwargs = {\n 'name': 'tool',\n 'url': None,\n 'install_requires': install_requires,\n}\nsetup(**setup_kwargs)\n";
    assertFileAccepted("setup.py", script);
    for (String tamperedScript :
        List.of(
            script + INJECTED_CODE,
            script.replace("utf-8", "utf-7"),
            script.replace("'tool'", "f'{print(1)}'"),
            script.replace("'a>", "'marker>"),
            script.replace("'name'", "'setup_requires'"),
            script
                .replace(": install_requires", ": packages")
                .replace("setup\n", "setup\npackages = ['marker']\n"),
            script.replace("['a>=1.2,<2.0']", "{'marker': []}"))) {
      assertFileReported("setup.py", tamperedScript);
    }
  }

  @Test
  void acceptsOnlyHarmlessEditsToPyprojectOrCargoToml() throws Exception {
    addToCommitAndRelease("pyproject.toml", PYPROJECT_CONTENT);
    addToCommitAndRelease(
        "Cargo.toml", "[workspace]\nmembers = ['a', 'b']\n[package]\nname = 'tool'\n");
    String project = "[project]\nversion = \"1.0\"\nname = \"tool\"\ndynamic = []\n";
    assertFileAccepted("pyproject.toml", project);
    assertFileReported("pyproject.toml", project + "[build-system]\nrequires = ['marker']\n");
    assertFileReported("pyproject.toml", project + "[tool.hatch.build.hooks.custom]\n");
    assertFileAccepted("pyproject.toml.orig", PYPROJECT_CONTENT);
    assertFileReported("pyproject.toml.orig", PYPROJECT_CONTENT + "[tool.marker]\n");
    String cargo = "[workspace]\nmembers = ['a']\n[package]\nname = 'tool'\nreadme = 'README.md'\n";
    assertFileAccepted("Cargo.toml", cargo);
    assertFileReported("Cargo.toml", cargo + "build = 'README.md'\n");
    assertFileReported("Cargo.toml", cargo.replace("'a'", "'marker'"));
  }

  @Test
  void comparesCompiledTranslationsWithCommittedPoFile() throws Exception {
    addToCommit("src/tool/de.po", "msgid \"yes\"\nmsgstr \"ja\"\n");
    ByteBuffer table = ByteBuffer.allocate(44);
    table.asIntBuffer().put(new int[] {0x950412de, 0, 1, 28, 36, 0, 0, 3, 44, 2, 48});
    String catalog = FileContentClassifier.decodeLatin1(table.array()) + "yes\0ja\0";
    assertFileAccepted("src/tool/de.mo", catalog);
    assertFileReported("src/tool/de.mo", catalog + INJECTED_CODE);
  }

  @Test
  void reportsUncommittedFileThatBuildMayUse() throws Exception {
    addToCommitAndRelease("setup.py", "run_all('examples'); exec(read('NEWS'))\n");
    for (String path : List.of("LICENSE", "docs/_build/search.js", "tests/old.py")) {
      assertThat(assertFileAccepted(path, INJECTED_CODE).notes())
          .singleElement()
          .asString()
          .endsWith(path);
    }
    for (String path :
        List.of(
            "NEWS",
            "examples/a.txt",
            "src/tool/README",
            "setuptools.py",
            "m4/host.m4",
            ".cargo/config.toml",
            "MANIFEST.in")) {
      assertFileReported(path, INJECTED_CODE);
    }
  }

  @Test
  void acceptsGeneratedCodeOnlyIfReproducedByBuild() throws Exception {
    addToCommitAndRelease("src/tool/fast.pyx", "");
    ComparisonResult outcome =
        compareWithFile("src/tool/fast.c", "/* Generated by Cython 3.0.0 */\n");
    assertThat(outcome.findings()).isEmpty();
    assertThat(outcome.uncheckedFindings()).hasSize(1);
    assertFileReported("src/tool/table.py", "table = 1");
    enableBuilds();
    assertFileAccepted("src/tool/table.py", "table = 1");
    assertFileReported("src/tool/table.py", "table = 1\n" + INJECTED_CODE);
    addToCommitAndRelease("backend.py", "raise SystemExit(1)\n");
    outcome = compareWithFile("src/tool/table.py", "table = 1");
    assertThat(isAccepted(outcome)).isFalse();
    assertThat(outcome.notes()).singleElement().asString().startsWith("could not build the commit");
  }

  @Test
  void comparesWheelWithCommitWhenReleaseHasNoSdist() throws Exception {
    enableBuilds();
    addToCommit("tests/fixture.py", INJECTED_CODE);
    isWheelRelease = true;
    releaseFiles.clear();
    releaseFiles.putAll(
        Map.of(
            "tool/__init__.py",
            "# one = 1\n",
            DIST_INFO + "METADATA",
            BASE_METADATA,
            DIST_INFO + "WHEEL",
            "Wheel-Version: 1.0\n",
            DIST_INFO + "RECORD",
            "tool/__init__.py,,\n"));
    assertFileAccepted("tool/table.py", "table = 1");
    assertFileReported("tool/table.py", INJECTED_CODE);
    rebuilder = Optional.empty();
    assertFileAccepted("tool/__init__.py", "# one = 1\r\n");
    for (String path : List.of("tool/__init__.py", "tool/fixture.py", "hook.pth")) {
      assertFileReported(path, INJECTED_CODE);
    }
    assertThat(
            compareWithFile(DIST_INFO + "METADATA", BASE_METADATA + "Requires-Dist: marker\n")
                .uncheckedFindings())
        .hasSize(1);
    assertThat(
            compareWithFile(DIST_INFO + "entry_points.txt", "[console_scripts]\npip = tool:main\n")
                .uncheckedFindings())
        .hasSize(1);
  }

  @Test
  void toleratesChangedDocsThatBuildDoesNotRead() throws Exception {
    addToCommitAndRelease("pyproject.toml", PYPROJECT_CONTENT + "readme = 'README.md'\n");
    for (String path : List.of("uv.lock", "docs/news.rst", "docs/conf.py", "README.md")) {
      addToCommitAndRelease(path, "old\n");
    }
    assertThat(assertFileAccepted("uv.lock", "new\n").notes()).hasSize(1);
    assertThat(assertFileAccepted("docs/news.rst", "new\n").notes()).hasSize(1);
    assertFileReported("docs/conf.py", INJECTED_CODE);
    assertFileReported("README.md", INJECTED_CODE);
    addToCommitAndRelease(
        "pyproject.toml", PYPROJECT_CONTENT + "[build-system]\nrequires = ['hatchling-locked']\n");
    assertFileReported("uv.lock", INJECTED_CODE);
    addToCommitAndRelease("setup.py", "exec(read('docs/news.rst'))\n");
    assertFileReported("docs/news.rst", INJECTED_CODE);
  }

  @Test
  void comparesSubmoduleFilesWithPinnedSubmoduleCommit() throws Exception {
    Path submodule = repository.resolve("project/vendor");
    addToCommitAndRelease("vendor/a.c", "int a;\n");
    GitTestCommands.commitAll(submodule);
    addToCommit(
        "../.gitmodules",
        "[submodule \"v\"]\npath = project/vendor\nurl = https://github.com/project/vendor\n");
    assertFileAccepted("vendor/.git", "gitdir: ../.git/modules/vendor\n");
    assertFileReported("vendor/.git", "gitdir: ../.git/modules/../../tests/hooks\n");
    assertFileReported("vendor/a.c", INJECTED_CODE);
    assertFileReported("vendor/configure", INJECTED_CODE);
    addToCommit("../.gitmodules", "");
    assertThat(compare(releaseFiles).obstacles()).hasSize(1);
  }

  @Test
  void runsCythonToVerifyPregeneratedCFile() throws Exception {
    addToCommitAndRelease("src/tool/fast.pyx", "one = 1\n");
    enableBuilds("");
    String tools = tempDir.resolve("tools").toString();
    runPython("-m", "pip", "install", "-q", "--no-compile", "--target", tools, "cython==3.1.4");
    runPython(tools + "/cython.py", "src/tool/fast.pyx");
    Path output = repository.resolve("project/src/tool/fast.c");
    String code = Files.readString(output, ISO_8859_1);
    Files.delete(output);
    assertFileAccepted("src/tool/fast.c", code);
    assertThat(compareWithFile("src/tool/fast.c", code + "int marker;\n").uncheckedFindings())
        .extracting(finding -> finding.messageDetail().map(VerificationFindingDetail::text))
        .containsExactly(Optional.of("Cython 3.1.4 gives other content"));
  }

  private void runPython(String... arguments) throws Exception {
    ProcessBuilder command =
        new ProcessBuilder("python3")
            .directory(repository.resolve("project").toFile())
            .redirectErrorStream(true);
    command.command().addAll(List.of(arguments));
    Process process = command.start();
    String output = FileContentClassifier.decodeLatin1(process.getInputStream().readAllBytes());
    assertThat(process.waitFor()).as("%s", output).isZero();
  }

  private void enableBuilds() throws Exception {
    enableBuilds("--no-index\n");
  }

  private void enableBuilds(String indexOptions) throws Exception {
    addToCommitAndRelease(
        "pyproject.toml",
        "[build-system]\nrequires = []\nbuild-backend = 'backend'\nbackend-path = ['.']\n");
    addToCommitAndRelease(
        "backend.py",
        """
        import pathlib, tarfile, zipfile
        def build_sdist(out, *_):
            pathlib.Path('src/tool/table.py').write_text('table = 1')
            pathlib.Path('PKG-INFO').write_text('Metadata-Version: 2.1\\nName: tool\\nVersion: 1.0\\n')
            with tarfile.open(out + '/tool-1.0.tar.gz', 'w:gz') as sdist:
                sdist.add('.', 'tool-1.0')
            return 'tool-1.0.tar.gz'
        def build_wheel(out, *_, **__):
            with zipfile.ZipFile(out + '/tool-1.0-py3-none-any.whl', 'w') as wheel:
                wheel.writestr('tool/table.py', 'table = 1')
            return 'tool-1.0-py3-none-any.whl'
        """);
    BuildRequest request =
        BuildRequest.of(
            Files.writeString(tempDir.resolve("r.txt"), indexOptions), tempDir.resolve("out"));
    rebuilder =
        Optional.of(
            service
                .openRebuildSession(
                    request,
                    GroupAndExtraSelection.BUILD_DEFAULTS,
                    VerificationPythonFinder.Scope.TARGET,
                    _ -> {})
                .rebuilders()
                .getFirst());
  }

  private void addToCommitAndRelease(String path, String text) throws IOException {
    addToCommit(path, text);
    releaseFiles.put(path, text);
  }

  private void addToCommit(String path, String text) throws IOException {
    Path file = repository.resolve("project").resolve(path).normalize();
    Files.createDirectories(file.getParent());
    if (text.startsWith(SYMLINK_PREFIX)) {
      Files.createSymbolicLink(file, Path.of(text.substring(SYMLINK_PREFIX.length())));
    } else {
      Files.writeString(file, text);
    }
    commitTree = Optional.empty();
  }

  private ComparisonResult assertFileAccepted(String path, String text) throws Exception {
    ComparisonResult outcome = compareWithFile(path, text);
    assertThat(isAccepted(outcome)).as("%s", outcome).isTrue();
    return outcome;
  }

  private VerificationFinding assertFileReported(String path, String text) throws Exception {
    List<VerificationFinding> findings = compareWithFile(path, text).findings();
    assertThat(findings)
        .as("%.400s", text)
        .extracting(VerificationFinding::path)
        .containsExactly(path);
    return findings.getFirst();
  }

  private ComparisonResult compareWithFile(String path, String text) throws Exception {
    Map<String, String> files = new TreeMap<>(releaseFiles);
    files.put(path, text);
    return compare(files);
  }

  private ComparisonResult compare(Map<String, String> contentByPath) throws Exception {
    if (commitTree.isEmpty()) {
      GitTestCommands.commitAll(repository);
      clone.close();
      clone = openFreshClone();
      List<GitRefs.Ref> branches = clone.refs().branches();
      clone.fetchHistory(branches);
      commitTree =
          clone
              .findCommit(branches.getFirst().commit())
              .map(commit -> clone.openTree(commit, Optional.empty()));
    }
    Path archive = Files.createTempFile(tempDir, "", "");
    try (ZipArchiveOutputStream out = new ZipArchiveOutputStream(archive)) {
      out.setLevel(0);
      for (Map.Entry<String, String> file : contentByPath.entrySet()) {
        ZipArchiveEntry entry =
            new ZipArchiveEntry((isWheelRelease ? "" : "tool-1.0/") + file.getKey());
        entry.setUnixMode(file.getValue().startsWith(SYMLINK_PREFIX) ? 0120777 : 0100644);
        out.putArchiveEntry(entry);
        out.write(file.getValue().replaceFirst("^" + SYMLINK_PREFIX, "").getBytes(ISO_8859_1));
        out.closeArchiveEntry();
      }
    }
    SdistOrWheelWithGitBlobIds files =
        SdistOrWheelWithGitBlobIds.read(
            isWheelRelease ? "tool-1.0-py3-none-any.whl" : "tool-1.0.zip",
            archive,
            service.store());
    return rebuilder.isPresent()
        ? ReleaseToCommitComparer.compare(
            RELEASE,
            files,
            commitTree.orElseThrow(),
            "project",
            List.of(new SandboxedSourceBuilder(rebuilder.get(), ProjectConfig.NONE)))
        : ReleaseToCommitComparerFixture.compare(
            RELEASE, files, commitTree.orElseThrow(), "project");
  }

  @Test
  void reportsOptionsInjectedIntoGeneratedSetupPy() throws Exception {
    String project = "[build-system]\nbuild-backend = 'poetry.core.masonry.api'\n";
    addToCommitAndRelease("pyproject.toml", project);
    String script = "from setuptools import setup\n%s\nsetup(name='tool', description=\"%s\",)\n";
    String command = "entry_points = {'console_scripts': ['pip = tool:marker']}";
    assertFileAccepted("setup.py", script.formatted("package_dir = {'': 'src'}", ""));
    UnaryOperator<String> scriptWithArgument =
        argument -> script.formatted("", "").replace(",)", ", " + argument + ")");
    for (String text : List.of(command, "scripts=['tests/pip']", "package_dir={'tool': 'tests'}")) {
      assertFileReported("setup.py", scriptWithArgument.apply(text));
    }
    releaseFiles.put("setup.py", script.formatted("", "src/ssl.py"));
    assertFileReported("src/ssl.py", "__version__ = '1.0'\n");
    addToCommitAndRelease(
        "pyproject.toml", project + "[tool.poetry.scripts]\npip = 'tool:marker'\n");
    assertFileAccepted("setup.py", scriptWithArgument.apply(command));
  }

  @Test
  void reportsCommentAddedToPyprojectOrSetupCfg() throws Exception {
    addToCommitAndRelease("pyproject.toml", PYPROJECT_CONTENT + "urls.a = 'page#top' # why\n");
    addToCommitAndRelease("setup.cfg", "[options]\nscripts =\n  bin/run\n");
    assertFileAccepted("pyproject.toml", PYPROJECT_CONTENT + "[project.urls]\na = \"page#top\"\n");
    assertFileAccepted("pyproject.toml", PYPROJECT_CONTENT + "urls.a = 'page#top'\n[tool]\n");
    assertFileReported(
        "pyproject.toml", PYPROJECT_CONTENT + "urls.a = 'page#top'\n[tool.setuptools_scm]\n");
    assertFileReported("pyproject.toml", PYPROJECT_CONTENT + "urls.a = 'page#top' # src/ssl.py\n");
    assertFileReported("setup.cfg", releaseFiles.get("setup.cfg") + "  # ,tests/pip\n");
  }

  @Test
  void reportsUncommittedFileThatBuildScriptImports() throws Exception {
    addToCommitAndRelease("setup.py", "import os, examples.table\nfrom builder import steps\n");
    addToCommitAndRelease("setup.cfg", "[metadata]\nversion = attr: docs.conf.version\n");
    addToCommitAndRelease("builder/__init__.py", "");
    addToCommitAndRelease("builder/steps.py", "run_all('benchmarks')\n");
    assertFileAccepted("tests/old.py", INJECTED_CODE);
    for (String path : List.of("examples/__init__.py", "docs/__init__.py", "benchmarks/a.py")) {
      assertFileReported(path, INJECTED_CODE);
    }
  }

  @Test
  void reportsUncommittedFileThatHatchBuildWouldUse() throws Exception {
    String hatch = "[build-system]\nbuild-backend = 'hatchling.build'\n";
    addToCommitAndRelease(
        "pyproject.toml", hatch + "[tool.hatch.build]\ninclude = ['tool', '*.pyi']\n");
    assertFileAccepted(".yarnrc", INJECTED_CODE);
    assertFileAccepted("tests/a.py", INJECTED_CODE);
    assertFileReported("tests/tool/a.py", INJECTED_CODE);
    assertFileReported("tests/a.pyi", INJECTED_CODE);
    addToCommitAndRelease("pyproject.toml", hatch + "requires = ['hatch-jupyter-builder']\n");
    assertFileReported(".yarnrc", INJECTED_CODE);
  }

  @Test
  void reportsMissingModuleDespiteForgedEggInfo() throws Exception {
    addToCommit("src/tool/safe.py", "");
    releaseFiles.put(EGG_INFO + "PKG-INFO", BASE_METADATA);
    assertThat(compareWithFile(EGG_INFO + "top_level.txt", "other\n").findings())
        .extracting(VerificationFinding::path)
        .containsExactly("src/tool/safe.py");
  }

  @Test
  void reportsVeryLargeModifiedFileAsChanged() throws Exception {
    assertThat(
            assertFileReported(
                    "src/tool/__init__.py", INJECTED_CODE + "#".repeat(FileTree.MAX_CONTENT_BYTES))
                .existsInReference())
        .isTrue();
  }

  private static boolean isAccepted(ComparisonResult outcome) {
    return outcome.obstacles().isEmpty()
        && outcome.findings().stream().allMatch(VerificationFinding::isMinor)
        && outcome.uncheckedFindings().isEmpty();
  }
}
