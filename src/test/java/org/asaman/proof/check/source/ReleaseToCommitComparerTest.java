package org.asaman.proof.check.source;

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
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.plan.VerificationPythonFinder;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.source.git.CachedGitClone;
import org.asaman.engine.source.git.GitCloneCache;
import org.asaman.engine.source.git.GitCommitTree;
import org.asaman.engine.source.git.GitHostAllowlist;
import org.asaman.engine.source.git.GitRefs;
import org.asaman.engine.source.git.GitRemote;
import org.asaman.engine.source.git.GitTestCommands;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.source.ReleaseToCommitComparer.Outcome;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.tree.FileContentClassifier;
import org.asaman.proof.tree.FileTree;
import org.asaman.proof.tree.ReleaseFilesWithGitBlobIds;
import org.asaman.testing.Needed;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each rule accepts an honest release, and finds code that hides behind it.
class ReleaseToCommitComparerTest {
  private static final Release RELEASE = Release.parse("tool==1.0");
  private static final String CODE = "print('marker')\n";
  private static final String HEAD = "Metadata-Version: 2.1\nName: tool\nVersion: 1.0\n";
  private static final String EGG = "src/tool.egg-info/";
  private static final String INFO = "tool-1.0.dist-info/";
  private static final String PROJECT = "[project]\nname = 'tool'\ndynamic = ['version']\n";
  private static final String LINK = "-> ";

  @TempDir Path folder;
  private final Map<String, String> release = new TreeMap<>(Map.of("PKG-INFO", HEAD));
  private Path repository;
  private WheelBuildService service;
  private CachedGitClone copy;
  private Optional<GitCommitTree> tree = Optional.empty();
  private boolean wheel;
  private Optional<PublishedWheelRebuilder> builds = Optional.empty();

  @BeforeEach
  void open() throws IOException {
    repository = folder.resolve("repository");
    Files.writeString(
        folder.resolve("gitconfig"),
        "[url \"file://%s/\"]\ninsteadOf = https://github.com/\ninsteadOf = https://\n"
            .formatted(repository));
    service =
        new WheelBuildService(folder.resolve("store"), "a test", Needed.uv(), System.getenv());
    copy = newRun();
    both("src/tool/__init__.py", "# one = 1\n");
  }

  /// A run lists the branches once.
  private CachedGitClone newRun() {
    return new GitCloneCache(
            service.store(),
            Map.of(
                "PATH",
                System.getenv("PATH"),
                "GIT_CONFIG_GLOBAL",
                folder.resolve("gitconfig").toString()),
            new GitHostAllowlist(List.of()))
        .open(GitRemote.fromUser(repository.toString()));
  }

  @AfterEach
  void close() {
    copy.close();
    service.close();
  }

  @Test
  void comparesByPathAndShowsTheLines() throws Exception {
    committed("tests/fixture.py", CODE);
    both("run.sh", "echo \\\nmarker\n");
    accepts("src/tool/__init__.py", "# one = 1\r\n");
    finds("src/tool/__init__.py", "# \rone = 1\n");
    finds("run.sh", "echo \\\r\nmarker\n");
    assertThat(
            finds("src/tool/__init__.py", "# one = 1\n" + CODE)
                .fact()
                .map(FindingHeadlineDetail::text))
        .contains(CODE.strip());
    assertThat(finds("src/tool/fixture.py", CODE).excerpt().orElseThrow().lines())
        .containsExactly(CODE.strip());
    finds("src/tool/large.py", "#".repeat(FileTree.MOST_TEXT) + "\n" + CODE);
  }

  @Test
  void findsWhatIsLeftOutUnlessTheCommitExcludesIt() throws Exception {
    for (String path :
        List.of("src/tool/safe.py", "src/tool/draft.py", "src/tool/tests/a.py", "setup.py")) {
      committed(path, "");
    }
    committed("MANIFEST.in", "exclude src/tool/draft.py\n");
    assertThat(compare(release).findings())
        .extracting(VerificationFinding::member)
        .containsExactly("MANIFEST.in", "setup.py", "src/tool/safe.py");
  }

  @Test
  void followsLinksAndTakesDocumentsFromAbove() throws Exception {
    both("pyproject.toml", PROJECT);
    committed("../shared/a.py", "a = 1\n");
    committed("../.gitignore", "*.pyc\n");
    committed("../setup.py", CODE);
    committed("data", LINK + "../shared");
    committed("loop.py", LINK + "loop.py");
    accepts("data/a.py", "a = 1\n");
    accepts("data", "../shared");
    accepts(".gitignore", "*.pyc\n");
    finds(".gitignore", "safe.py\n");
    finds("data/a.py", CODE);
    finds("loop.py", CODE);
    finds("setup.py", CODE);
    finds("src/tool/more.py", LINK + "__init__.py");
    finds("src/tool/more.py", LINK + "../../build/later.py");
  }

  @Test
  void checksVersionFiles() throws Exception {
    both(
        "pyproject.toml",
        "[tool]\na.write_to = 'src/tool/_version.py'\nb.write_to = 'src/tool/v.py'\nc.write_to = 'src/tool/__init__.py'\n");
    both("src/tool/v.py", "def git_versions_from_keywords(): ...\n");
    String version = "__version__ = '1.0'\n";
    String versioneer =
        "import json\nversion_json = '''\n{\n \"version\": \"1.0\"\n}\n'''  # END VERSION_JSON\ndef get_versions():\n    return json.loads(version_json)\n";
    for (var file :
        Map.of("src/tool/_version.py", version, "src/tool/v.py", versioneer).entrySet()) {
      accepts(file.getKey(), file.getValue());
      finds(file.getKey(), file.getValue() + CODE);
      finds(file.getKey(), file.getValue().replace("1.0", "2.0"));
    }
    finds("src/tool/v.py", version);
    finds("src/tool/__init__.py", version);
    finds("src/ssl.py", version);
  }

  @Test
  void readsSetupCfg() throws Exception {
    String tags = "[egg_info]\ntag_build = \ntag_date = 0\n";
    accepts("setup.cfg", tags);
    finds("setup.cfg", tags + "[options]\nsetup_requires = marker\n");
    both("setup.cfg", "# why\n[options]\nKeywords:\n    a\n    setup_requires = marker\n");
    accepts("setup.cfg", "[options]\nkeywords = \n\ta\n\tsetup_requires = marker\n" + tags);
    finds("setup.cfg", "[options]\nkeywords = \n\ta\nsetup_requires = marker\n");
    finds("setup.cfg", release.get("setup.cfg") + "#\rcmdclass = marker\n");
  }

  @Test
  void comparesMetadataWithAStaticProject() throws Exception {
    both(
        "pyproject.toml",
        PROJECT
            + "dependencies = ['a>=2']\noptional-dependencies.x = ['b']\nscripts.run = 'tool:main'\n");
    release.put("PKG-INFO", HEAD + "Requires-Dist: A >=2\nRequires-Dist: b; extra == 'x'\n");
    accepts("PKG-INFO", release.get("PKG-INFO"));
    finds("PKG-INFO", HEAD + "Requires-Dist: A >=2\n");
    for (String line :
        List.of(
            "marker",
            "a==1",
            "a @ https://example.org/a.zip",
            "b",
            "b; extra == 'x' or os_name != ''")) {
      finds("PKG-INFO", release.get("PKG-INFO") + "Requires-Dist: " + line + "\n");
    }
    finds("PKG-INFO", HEAD + "Requires-Dist: b; extra == 'x'\n");
    accepts(EGG + "requires.txt", "a>=2\n[x]\nb\n");
    finds(EGG + "requires.txt", "a>=2\nb\n");
    accepts(EGG + "entry_points.txt", "[console_scripts]\nrun = tool:main\n");
    finds(EGG + "entry_points.txt", "[pytest11]\nrun = tool:main\n");
    accepts(EGG + "SOURCES.txt", "src/tool/__init__.py\n");
    for (String name :
        List.of(
            "SOURCES.txt",
            "top_level.txt",
            "namespace_packages.txt",
            "dependency_links.txt",
            "hook.py")) {
      finds(EGG + name, CODE);
    }
  }

  @Test
  void comparesMetadataWithSetupPy() throws Exception {
    committed("requirements.txt", "c<3  # why\n");
    both(
        "setup.py",
        "deps = ['a>=2'] + read('requirements.txt')\nsetup(install_requires=deps, tests_require=['b'], keywords=['web'], entry_points={'console_scripts': ['run=tool:main']})\n");
    accepts("PKG-INFO", HEAD + "Requires-Dist: a>=2\nRequires-Dist: c<3\n");
    finds("PKG-INFO", HEAD + "Requires-Dist: marker\n");
    for (String name : List.of("b", "web")) {
      assertThat(
              with("PKG-INFO", HEAD + "Requires-Dist: a>=2\nRequires-Dist: " + name + "\n")
                  .unchecked())
          .hasSize(1);
    }
    accepts(EGG + "entry_points.txt", "[console_scripts]\nrun = tool:main\n");
    finds(EGG + "entry_points.txt", "[console_scripts]\npip = tool:main\n");
  }

  @Test
  void checksPoetrysSetupPy() throws Exception {
    both(
        "pyproject.toml",
        "[build-system]\nbuild-backend = 'poetry.core.masonry.api'\n[tool.poetry.dependencies]\na = '^1.2'\n");
    String script =
        "# -*- coding: utf-8 -*-\nfrom setuptools import setup\ninstall_requires = \\\n['a>=1.2,<2.0']\nsetup_kwargs = {\n 'name': 'tool',\n 'url': None,\n 'install_requires': install_requires,\n}\nsetup(**setup_kwargs)\n";
    accepts("setup.py", script);
    for (String other :
        List.of(
            script + CODE,
            script.replace("utf-8", "utf-7"),
            script.replace("'tool'", "f'{print(1)}'"),
            script.replace("'a>", "'marker>"),
            script.replace("'name'", "'setup_requires'"),
            script
                .replace(": install_requires", ": packages")
                .replace("setup\n", "setup\npackages = ['marker']\n"),
            script.replace("['a>=1.2,<2.0']", "{'marker': []}"))) {
      finds("setup.py", other);
    }
  }

  @Test
  void comparesManifestsAsData() throws Exception {
    both("pyproject.toml", PROJECT);
    both("Cargo.toml", "[workspace]\nmembers = ['a', 'b']\n[package]\nname = 'tool'\n");
    String project = "[project]\nversion = \"1.0\"\nname = \"tool\"\ndynamic = []\n";
    accepts("pyproject.toml", project);
    finds("pyproject.toml", project + "[build-system]\nrequires = ['marker']\n");
    finds("pyproject.toml", project + "[tool.hatch.build.hooks.custom]\n");
    accepts("pyproject.toml.orig", PROJECT);
    finds("pyproject.toml.orig", PROJECT + "[tool.marker]\n");
    String cargo = "[workspace]\nmembers = ['a']\n[package]\nname = 'tool'\nreadme = 'README.md'\n";
    accepts("Cargo.toml", cargo);
    finds("Cargo.toml", cargo + "build = 'README.md'\n");
    finds("Cargo.toml", cargo.replace("'a'", "'marker'"));
  }

  @Test
  void checksCompiledTranslations() throws Exception {
    committed("src/tool/de.po", "msgid \"yes\"\nmsgstr \"ja\"\n");
    ByteBuffer table = ByteBuffer.allocate(44);
    table.asIntBuffer().put(new int[] {0x950412de, 0, 1, 28, 36, 0, 0, 3, 44, 2, 48});
    String catalog = FileContentClassifier.text(table.array()) + "yes\0ja\0";
    accepts("src/tool/de.mo", catalog);
    finds("src/tool/de.mo", catalog + CODE);
  }

  @Test
  void notesOnlyStraysThatReachNothing() throws Exception {
    both("setup.py", "run_all('examples'); exec(read('NEWS'))\n");
    for (String path : List.of("LICENSE", "docs/_build/search.js", "tests/old.py")) {
      assertThat(accepts(path, CODE).notes()).singleElement().asString().endsWith(path);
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
      finds(path, CODE);
    }
  }

  @Test
  void onlyABuildConfirmsGeneratedCode() throws Exception {
    both("src/tool/fast.pyx", "");
    Outcome outcome = with("src/tool/fast.c", "/* Generated by Cython 3.0.0 */\n");
    assertThat(outcome.findings()).isEmpty();
    assertThat(outcome.unchecked()).hasSize(1);
    finds("src/tool/table.py", "table = 1");
    withBuilds();
    accepts("src/tool/table.py", "table = 1");
    finds("src/tool/table.py", "table = 1\n" + CODE);
    both("backend.py", "raise SystemExit(1)\n");
    outcome = with("src/tool/table.py", "table = 1");
    assertThat(isExplained(outcome)).isFalse();
    assertThat(outcome.notes()).singleElement().asString().startsWith("could not build the commit");
  }

  @Test
  void comparesAWheelWithTheCommitOrItsBuild() throws Exception {
    withBuilds();
    committed("tests/fixture.py", CODE);
    wheel = true;
    release.clear();
    release.putAll(
        Map.of(
            "tool/__init__.py",
            "# one = 1\n",
            INFO + "METADATA",
            HEAD,
            INFO + "WHEEL",
            "Wheel-Version: 1.0\n",
            INFO + "RECORD",
            "tool/__init__.py,,\n"));
    accepts("tool/table.py", "table = 1");
    finds("tool/table.py", CODE);
    builds = Optional.empty();
    accepts("tool/__init__.py", "# one = 1\r\n");
    for (String path : List.of("tool/__init__.py", "tool/fixture.py", "hook.pth")) {
      finds(path, CODE);
    }
    assertThat(with(INFO + "METADATA", HEAD + "Requires-Dist: marker\n").unchecked()).hasSize(1);
    assertThat(with(INFO + "entry_points.txt", "[console_scripts]\npip = tool:main\n").unchecked())
        .hasSize(1);
  }

  @Test
  void notesChangedProseAndLocksThatNoBuildReads() throws Exception {
    both("pyproject.toml", PROJECT + "readme = 'README.md'\n");
    for (String path : List.of("uv.lock", "docs/news.rst", "docs/conf.py", "README.md")) {
      both(path, "old\n");
    }
    assertThat(accepts("uv.lock", "new\n").notes()).hasSize(1);
    assertThat(accepts("docs/news.rst", "new\n").notes()).hasSize(1);
    finds("docs/conf.py", CODE);
    finds("README.md", CODE);
    both("pyproject.toml", PROJECT + "[build-system]\nrequires = ['hatchling-locked']\n");
    finds("uv.lock", CODE);
    both("setup.py", "exec(read('docs/news.rst'))\n");
    finds("docs/news.rst", CODE);
  }

  @Test
  void comparesSubmodulesAtTheirPinnedCommit() throws Exception {
    Path module = repository.resolve("project/vendor");
    both("vendor/a.c", "int a;\n");
    GitTestCommands.commitAll(module);
    committed(
        "../.gitmodules",
        "[submodule \"v\"]\npath = project/vendor\nurl = https://github.com/project/vendor\n");
    accepts("vendor/.git", "gitdir: ../.git/modules/vendor\n");
    finds("vendor/.git", "gitdir: ../.git/modules/../../tests/hooks\n");
    finds("vendor/a.c", CODE);
    finds("vendor/configure", CODE);
    committed("../.gitmodules", "");
    assertThat(compare(release).obstacles()).hasSize(1);
  }

  @Test
  void runsCythonWhereTheBuildDoesNot() throws Exception {
    both("src/tool/fast.pyx", "one = 1\n");
    withBuilds("");
    String tools = folder.resolve("tools").toString();
    python("-m", "pip", "install", "-q", "--no-compile", "--target", tools, "cython==3.1.4");
    python(tools + "/cython.py", "src/tool/fast.pyx");
    Path output = repository.resolve("project/src/tool/fast.c");
    String code = Files.readString(output, ISO_8859_1);
    Files.delete(output);
    accepts("src/tool/fast.c", code);
    assertThat(with("src/tool/fast.c", code + "int marker;\n").unchecked())
        .extracting(one -> one.fact().map(FindingHeadlineDetail::text))
        .containsExactly(Optional.of("Cython 3.1.4 gives other content"));
  }

  private void python(String... arguments) throws Exception {
    ProcessBuilder command =
        new ProcessBuilder("python3")
            .directory(repository.resolve("project").toFile())
            .redirectErrorStream(true);
    command.command().addAll(List.of(arguments));
    Process process = command.start();
    String output = FileContentClassifier.text(process.getInputStream().readAllBytes());
    assertThat(process.waitFor()).as("%s", output).isZero();
  }

  private void withBuilds() throws Exception {
    withBuilds("--no-index\n");
  }

  private void withBuilds(String indexOptions) throws Exception {
    both(
        "pyproject.toml",
        "[build-system]\nrequires = []\nbuild-backend = 'backend'\nbackend-path = ['.']\n");
    both(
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
            Files.writeString(folder.resolve("r.txt"), indexOptions), folder.resolve("out"));
    builds =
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

  private void both(String path, String text) throws IOException {
    committed(path, text);
    release.put(path, text);
  }

  private void committed(String path, String text) throws IOException {
    Path file = repository.resolve("project").resolve(path).normalize();
    Files.createDirectories(file.getParent());
    if (text.startsWith(LINK)) {
      Files.createSymbolicLink(file, Path.of(text.substring(LINK.length())));
    } else {
      Files.writeString(file, text);
    }
    tree = Optional.empty();
  }

  private Outcome accepts(String path, String text) throws Exception {
    Outcome outcome = with(path, text);
    assertThat(isExplained(outcome)).as("%s", outcome).isTrue();
    return outcome;
  }

  private VerificationFinding finds(String path, String text) throws Exception {
    List<VerificationFinding> findings = with(path, text).findings();
    assertThat(findings)
        .as("%.400s", text)
        .extracting(VerificationFinding::member)
        .containsExactly(path);
    return findings.getFirst();
  }

  private Outcome with(String path, String text) throws Exception {
    Map<String, String> files = new TreeMap<>(release);
    files.put(path, text);
    return compare(files);
  }

  private Outcome compare(Map<String, String> texts) throws Exception {
    if (tree.isEmpty()) {
      GitTestCommands.commitAll(repository);
      copy.close();
      copy = newRun();
      List<GitRefs.Ref> branches = copy.refs().branches();
      copy.fetchHistory(branches);
      tree =
          copy.findCommit(branches.getFirst().commit())
              .map(commit -> copy.openTree(commit, Optional.empty()));
    }
    Path archive = Files.createTempFile(folder, "", "");
    try (ZipArchiveOutputStream out = new ZipArchiveOutputStream(archive)) {
      out.setLevel(0);
      for (Map.Entry<String, String> file : texts.entrySet()) {
        ZipArchiveEntry entry = new ZipArchiveEntry((wheel ? "" : "tool-1.0/") + file.getKey());
        entry.setUnixMode(file.getValue().startsWith(LINK) ? 0120777 : 0100644);
        out.putArchiveEntry(entry);
        out.write(file.getValue().replaceFirst("^" + LINK, "").getBytes(ISO_8859_1));
        out.closeArchiveEntry();
      }
    }
    ReleaseFilesWithGitBlobIds files =
        ReleaseFilesWithGitBlobIds.read(
            wheel ? "tool-1.0-py3-none-any.whl" : "tool-1.0.zip", archive, service.store());
    return builds.isPresent()
        ? ReleaseToCommitComparer.compare(
            RELEASE,
            files,
            tree.orElseThrow(),
            "project",
            List.of(builds.get()),
            ProjectConfig.NONE)
        : ReleaseToCommitComparerFixture.compare(RELEASE, files, tree.orElseThrow(), "project");
  }

  @Test
  void aGeneratedSetupPyVouchesForNothing() throws Exception {
    String project = "[build-system]\nbuild-backend = 'poetry.core.masonry.api'\n";
    both("pyproject.toml", project);
    String script = "from setuptools import setup\n%s\nsetup(name='tool', description=\"%s\",)\n";
    String command = "entry_points = {'console_scripts': ['pip = tool:marker']}";
    accepts("setup.py", script.formatted("package_dir = {'': 'src'}", ""));
    UnaryOperator<String> passing =
        argument -> script.formatted("", "").replace(",)", ", " + argument + ")");
    for (String text : List.of(command, "scripts=['tests/pip']", "package_dir={'tool': 'tests'}")) {
      finds("setup.py", passing.apply(text));
    }
    release.put("setup.py", script.formatted("", "src/ssl.py"));
    finds("src/ssl.py", "__version__ = '1.0'\n");
    both("pyproject.toml", project + "[tool.poetry.scripts]\npip = 'tool:marker'\n");
    accepts("setup.py", passing.apply(command));
  }

  @Test
  void rewrittenSettingsGainNoComments() throws Exception {
    both("pyproject.toml", PROJECT + "urls.a = 'page#top' # why\n");
    both("setup.cfg", "[options]\nscripts =\n  bin/run\n");
    accepts("pyproject.toml", PROJECT + "[project.urls]\na = \"page#top\"\n");
    finds("pyproject.toml", PROJECT + "urls.a = 'page#top' # src/ssl.py\n");
    finds("setup.cfg", release.get("setup.cfg") + "  # ,tests/pip\n");
  }

  @Test
  void whatBuildCodeImportsIsNoStray() throws Exception {
    both("setup.py", "import os, examples.table\nfrom builder import steps\n");
    both("setup.cfg", "[metadata]\nversion = attr: docs.conf.version\n");
    both("builder/__init__.py", "");
    both("builder/steps.py", "run_all('benchmarks')\n");
    accepts("tests/old.py", CODE);
    for (String path : List.of("examples/__init__.py", "docs/__init__.py", "benchmarks/a.py")) {
      finds(path, CODE);
    }
  }

  @Test
  void whatAPatternOrAPlugInMayTakeIsNoStray() throws Exception {
    String hatch = "[build-system]\nbuild-backend = 'hatchling.build'\n";
    both("pyproject.toml", hatch + "[tool.hatch.build]\ninclude = ['tool', '*.pyi']\n");
    accepts(".yarnrc", CODE);
    accepts("tests/a.py", CODE);
    finds("tests/tool/a.py", CODE);
    finds("tests/a.pyi", CODE);
    both("pyproject.toml", hatch + "requires = ['hatch-jupyter-builder']\n");
    finds(".yarnrc", CODE);
  }

  @Test
  void eggInfoCannotHideAMissingModule() throws Exception {
    committed("src/tool/safe.py", "");
    release.put(EGG + "PKG-INFO", HEAD);
    assertThat(with(EGG + "top_level.txt", "other\n").findings())
        .extracting(VerificationFinding::member)
        .containsExactly("src/tool/safe.py");
  }

  @Test
  void aLargeChangedFileIsStillTheCommits() throws Exception {
    assertThat(finds("src/tool/__init__.py", CODE + "#".repeat(FileTree.MOST_TEXT)).expected())
        .isTrue();
  }

  private static boolean isExplained(Outcome outcome) {
    return outcome.obstacles().isEmpty()
        && outcome.findings().stream().allMatch(VerificationFinding::isNote)
        && outcome.unchecked().isEmpty();
  }
}
