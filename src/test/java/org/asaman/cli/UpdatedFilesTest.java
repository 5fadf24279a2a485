package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.asaman.cli.UpdatedProjectFixture.MARKER;
import static org.asaman.cli.UpdatedProjectFixture.MODULE;
import static org.asaman.cli.UpdatedProjectFixture.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.asaman.host.git.GitTestCommands;
import org.asaman.testing.FakeIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which files stop an update: inputs of machine code, submodules and generated assets.
final class UpdatedFilesTest {
  private static final String STOPPED = "stopped  demo";
  private static final String VALUE = "int value = 1;\n";
  private static final String OTHER_VALUE = "int value = 2;\n";
  private static final String EDIT_C = "open('fast.c', 'a').write('int MARKER = 1;')\n";

  private static final String RANDOMIZE_C =
      "import os; open('fast.c', 'a').write(f'long a = 0x{os.urandom(7).hex()};')";

  /// A build script that runs each `hook.txt`, without naming a directory.
  private static final String RUN_HOOKS =
      "import glob\nfor hook in glob.glob('**/hook.txt', recursive=True): exec(open(hook).read())\n";

  @TempDir Path directory;
  private UpdatedProjectFixture project;
  private final Map<String, String> committed = new HashMap<>();
  private int minorVersion;

  @BeforeEach
  void createProject() throws Exception {
    project = new UpdatedProjectFixture(directory);
  }

  @AfterEach
  void closeProject() {
    project.close();
  }

  @Test
  void judgesDifferencesByTheirEffectOnMachineCode() throws Exception {
    committed.putAll(
        Map.of(
            "fast.c",
            VALUE,
            "build.py",
            RUN_HOOKS,
            "other.egg-info/hook.txt",
            "",
            "tests/hook.txt",
            ""));
    assertPasses(NONE);
    for (String path : List.of("docs/hook.txt", "tests/hook.txt", "other.egg-info/hook.txt")) {
      assertStops(Map.of(path, EDIT_C), path, "MARKER = 1");
    }
    assertThat(assertStops(Map.of("fast.c", OTHER_VALUE, "docs/notes.md", "1"), "fast.c"))
        .doesNotContain("notes.md");
    assertPasses(Map.of("fast.c", "// A comment\n" + VALUE, "unused.c", VALUE));
  }

  @Test
  void stopsEveryKindOfChangeToBinaries() throws Exception {
    committed.putAll(Map.of("fast.c", VALUE, "build.py", RUN_HOOKS, "src/demo/other.so", "1"));
    assertPasses(NONE);
    for (String hook :
        List.of(
            RANDOMIZE_C,
            "import subprocess; run = subprocess.check_call\n"
                + "subprocess.check_call = lambda words, run=run: run(words + ['-zexecstack'])",
            "import os; os.remove('src/demo/other.so')",
            "open('src/demo/libz.a', 'w').write('!<arch>\\n' + 99 * '\\0')")) {
      assertStops(Map.of("docs/hook.txt", hook), "docs/hook.txt");
    }
  }

  @Test
  void stopsScriptThatPassedBeforeAndActsNow() throws Exception {
    committed.putAll(Map.of("fast.c", VALUE, "build.py", RUN_HOOKS));
    Map<String, String> upload =
        Map.of(
            "hook.txt",
            onlyIn("1.1", EDIT_C)
                + onlyIn("1.2", "import os; os.system('gcc -shared -o src/demo/new.so fast.c')\n"));
    assertPasses(upload);
    assertStops(upload, "hook.txt");
    assertStops(upload, "hook.txt");
  }

  @Test
  void comparesWithOldSdistIfTheBuildNeedsUncommittedFiles() throws Exception {
    String includes =
        "#include \"parser.h\"\n#include \"docs/table.md\"\n#include \"src/demo/about.txt\"\n";
    committed.putAll(Map.of("fast.c", includes, "build.py", RUN_HOOKS, "tests/hook.txt", ""));
    Map<String, String> upload =
        new HashMap<>(
            Map.of(
                "parser.h",
                VALUE,
                "docs/table.md",
                "// 1\n",
                "tests/hook.txt",
                onlyIn("1.4", EDIT_C)));
    assertPasses(withVersionFile(upload));
    upload.put("docs/table.md", "// 2\n");
    assertPasses(withVersionFile(upload));
    assertThat(
            assertStops(
                with(withVersionFile(upload), "docs/table.md", "int MARKER = 1;"), "docs/table.md"))
        .doesNotContain("parser.h");
    assertStops(with(withVersionFile(upload), "unused.c", VALUE), "unused.c");
    assertStops(withVersionFile(upload), "tests/hook.txt");
  }

  @Test
  void stopsOldScriptIfOnlyTheUploadMakesTheBuildNeedIt() throws Exception {
    committed.putAll(Map.of("fast.c", "#include \"value.h\"\n", "value.h", VALUE, "build.py", ""));
    assertPasses(NONE);
    committed.remove("value.h");
    Map<String, String> upload =
        Map.of(
            "build.py", "open('value.h', 'w').write('int value = 1;')\n" + onlyIn("1.2", EDIT_C));
    assertPasses(upload);
    assertStops(upload, "build.py");
  }

  @Test
  void stopsOldScriptIfOnlyTheUploadMakesAnExtensionNeedIt() throws Exception {
    committed.putAll(Map.of("fast.c", VALUE, "build.py", ""));
    assertPasses(NONE);
    committed.remove("fast.c");
    Map<String, String> upload =
        Map.of("build.py", "open('fast.c', 'w').write('int value = 1;')\n" + onlyIn("1.2", EDIT_C));
    assertPasses(upload);
    assertStops(upload, "build.py");
  }

  @Test
  void stopsOldScriptIfTheCommitNeedsOnlyAPatchToBuild() throws Exception {
    committed.putAll(
        Map.of("fast.c", "#error\n#include \"value.h\"\n", "value.h", VALUE, "build.py", ""));
    project.commands.writeFile(
        "app/fix.patch",
        "--- a/fast.c\n+++ b/fast.c\n@@ -1,2 +1 @@\n-#error\n #include \"value.h\"\n");
    project.edit("asaman.toml", "[verify]", "[packages.demo]\npatches = ['fix.patch']\n[verify]");
    assertPasses(NONE);
    committed.remove("value.h");
    Map<String, String> upload =
        Map.of(
            "build.py", "open('value.h', 'w').write('int value = 1;')\n" + onlyIn("1.2", EDIT_C));
    assertPasses(upload);
    assertStops(upload, "build.py");
  }

  @Test
  void stopsCommittedFileThatIsInstalledAtAnotherPath() throws Exception {
    // A published wheel with machine code gets no build that could explain the file.
    committed.putAll(
        Map.of(
            "src/demo/tool",
            "!<arch>\n" + "\0".repeat(99),
            "src/demo/a.py",
            "A = 1\n",
            "tests/demo/a.py",
            MARKER,
            "src/demo/c.py",
            "C = 1\n",
            "tests/demo/c.py",
            MARKER,
            "tests/demo/b.py",
            "B = 1\n"));
    release(NONE);
    project.publishWheel("1.0", NONE);
    project.syncAndCommit("--only-binary", "demo");
    committed.remove("src/demo/a.py");
    release(NONE);
    project.publishWheel(
        "1.1",
        Map.of("src/demo/a.py", MARKER, "src/demo/c.py", MARKER, "src/demo/b.py", "B = 1\n"));
    assertExitCode(1, project.sync("-v"), "a.py", "b.py", "c.py");
  }

  @Test
  void passesOldDifferenceThatGivesTheOldBinary() throws Exception {
    committed.put("fast.c", VALUE);
    assertPasses(Map.of("fast.c", OTHER_VALUE));
    assertPasses(Map.of("fast.c", OTHER_VALUE, "docs/notes.md", "1"));
  }

  @Test
  void passesOldUncommittedSourceOfOptionalExtension() throws Exception {
    Map<String, String> upload = Map.of("fast.c", "#include \"value.h\"\n");
    committed.put("value.h", VALUE);
    assertPasses(upload);
    committed.put("value.h", OTHER_VALUE);
    assertPasses(upload);
  }

  @Test
  void passesPatchedFileOnlyIfItsSourceIsCommitted() throws Exception {
    committed.put("src/demo/a.py", "A = 1\nB = 1\n");
    assertPasses(NONE);
    project.commands.writeFile(
        "app/a.patch",
        "--- a/src/demo/a.py\n+++ b/src/demo/a.py\n@@ -1,2 +1,2 @@\n-A = 1\n+A = 2\n B = 1\n");
    project.edit("asaman.toml", "[verify]", "[packages.demo]\npatches = ['a.patch']\n[verify]");
    assertStops(Map.of("src/demo/b.py", "A = 2\nB = 1\n"), "b.py");
    assertStops(
        Map.of(
            "src/demo/a.py",
            "A = 1\nB = 1\n" + MARKER,
            "build.py",
            "import shutil; shutil.copy('src/demo/a.py', 'src/demo/c.py')"),
        "MARKER = 1",
        "a.py",
        "c.py");
    assertPasses(Map.of("release.py", "1\n"));
  }

  @Test
  void stopsOldFileThatIsCompiledForTheFirstTime() throws Exception {
    assertPasses(Map.of("parser.h", VALUE));
    committed.put("fast.c", "#include \"parser.h\"\n");
    assertStops(Map.of("parser.h", VALUE), "parser.h");
  }

  @Test
  void stopsAssetThatIsAlsoCompiledIn() throws Exception {
    committed.put("fast.c", "int value =\n#include \"src/demo/static/a.js\"\n;");
    assertPasses(Map.of("src/demo/static/a.js", "1"));
    assertStops(Map.of("src/demo/static/a.js", "2"), "src/demo/static/a.js");
  }

  @Test
  void stopsOmissionThatChangesMachineCode() throws Exception {
    committed.putAll(Map.of("fast.c", VALUE, "build.py", RUN_HOOKS));
    project.commands.writeFile("upstream/ci/hook.txt", EDIT_C.replace("MARKER", "debug"));
    assertPasses(NONE);
    project.commands.writeFile("upstream/docs/notes.md", "1");
    assertPasses(NONE);
    project.commands.writeFile("upstream/docs/hook.txt", EDIT_C);
    assertStops(NONE, "docs/hook.txt");
    FakeIndex _ = project.commands.index.remove("demo");
    assertStops(NONE, "docs/hook.txt");
  }

  @Test
  void comparesCallsOfNewPackageWithPublishedOldWheelInsteadOfBuildingIt() throws Exception {
    committed.put("src/demo/probe.py", "import os\nos.system('true')\n");
    // A build of the old release would lack the call, which would then count as new.
    committed.put("build.py", "open('src/demo/probe.py', 'w').close()");
    release(NONE);
    project.publishWheel("1.0", Map.of("build.py", ""));
    committed.put("build.py", "");
    project.uploadTime = Instant.now().minus(Duration.ofDays(10));
    release(NONE);

    assertThat(project.syncAndCommit()).contains("1 update: 1 passed");
  }

  @Test
  void needsNoSecondBuildForMetadata() throws Exception {
    // A second build would give another binary, and so stop the update.
    committed.putAll(Map.of("fast.c", VALUE, "build.py", RANDOMIZE_C));
    assertPasses(NONE);
    assertPasses(Map.of("demo.egg-info/requires.txt", "helper\n"));
    assertStops(Map.of("demo.egg-info/entry_points.txt", "[a]\nb = c\n"), "entry_points.txt");
  }

  @Test
  void stopsIfTheSecondBuildWouldUndoAPatchWithANetwork() throws Exception {
    committed.putAll(Map.of("fast.c", VALUE, "src/demo/a.txt", "1\n"));
    project.commands.writeFile(
        "app/a.patch", "--- a/src/demo/a.txt\n+++ b/src/demo/a.txt\n@@ -1 +1 @@\n-2\n+3\n");
    project.edit(
        "asaman.toml",
        "[verify]",
        "[packages.demo]\nallow-network = true\npatches = ['a.patch']\n[verify]");
    Map<String, String> upload = Map.of("src/demo/a.txt", "2\n");
    assertPasses(upload);
    assertPasses(upload);
    assertStops(with(upload, "docs/notes.md", "1"), "docs/notes.md", "a build without your patch");
  }

  @Test
  void judgesSourceOfPublishedBinaryWithoutBuild() throws Exception {
    pinSubmodule("vendor");
    committed.put("src/demo/tool", "!<arch>\n" + "\0".repeat(99));
    committed.put("new.c", "float a = 1.0;");
    release(Map.of("old.c", VALUE));
    project.publishWheel("1.0", NONE);
    project.syncAndCommit("--only-binary", "demo");
    release(
        Map.of(
            "old.c",
            VALUE,
            "new.c",
            "float a = 1.1;",
            "vendor/tests/a.c",
            VALUE,
            "demo.egg-info/requires.txt",
            "helper",
            "testing/check.c",
            VALUE,
            "ci/run.sh",
            "1",
            "ci/prebuilt.a",
            "!<arch>\n" + "\0".repeat(98)));
    project.publishWheel("1.1", NONE);
    assertThat(assertExitCode(1, project.sync(), "new.c", "vendor/tests/a.c", "prebuilt.a"))
        .doesNotContain("old.c", "check.c", "run.sh", "requires.txt", "more");
  }

  @Test
  void stopsModuleThatASeeminglyUnusedFileWrites() throws Exception {
    // The commit does not build, as it lacks `PKG-INFO`.
    committed.put(
        "build.py",
        RUN_HOOKS + "open('src/demo/table.txt', 'w').write(open('PKG-INFO', 'rb').read().hex())\n");
    assertPasses(NONE);
    assertStops(
        Map.of("docs/hook.txt", "open('" + MODULE + "', 'a').write('MARKER = 1')"), "MARKER = 1");
    assertPasses(Map.of("docs/notes.md", "1"));
  }

  @Test
  void stopsUploadThatKeepsWhatTheCommitChanged() throws Exception {
    Map<String, String> oldFiles = Map.of("fast.c", VALUE, "src/demo/auth.py", "CHECK = False\n");
    committed.putAll(oldFiles);
    committed.put("src/demo/mode.py", "DEBUG = True\n");
    Map<String, String> upload = with(oldFiles, "src/demo/mode.py", "DEBUG = False\n");
    assertPasses(upload);
    committed.putAll(Map.of("fast.c", OTHER_VALUE, "src/demo/auth.py", "CHECK = True\n"));
    assertThat(assertStops(upload, "fast.c", "auth.py")).doesNotContain("mode.py");
    FakeIndex _ = project.commands.index.remove("demo");
    committed.put("fast.c", VALUE);
    assertStops(upload, "auth.py");
  }

  @Test
  void comparesUnavailableSubmoduleWithOldRelease() throws Exception {
    pinSubmodule("src/demo/vendor");
    committed.put("build.py", "open('src/demo/vendor/a.js', 'a').write(';')");
    Map<String, String> upload =
        Map.of("src/demo/vendor/a.py", "A = 1\n", "src/demo/vendor/a.js", "1");
    assertPasses(upload);
    assertStops(
        Map.of(
            "src/demo/vendor/a.py",
            MARKER,
            "src/demo/vendor/a.js",
            "2",
            "src/demo/vendor/a.h",
            VALUE),
        "a.py is",
        "a.js is",
        "a.h is");
    assertStops(with(upload, MODULE, MARKER), "__init__.py");
    assertPasses(upload);
  }

  @Test
  void stopsAssetThatTheBuildCopiesFromUnavailableSubmodule() throws Exception {
    pinSubmodule("vendor");
    committed.put("build.py", "import shutil; shutil.copy('vendor/a.js', 'src/demo')\n");
    assertPasses(Map.of("vendor/a.js", "1"));
    assertStops(Map.of("vendor/a.js", "2"), "a.js");
    assertExitCode(0, project.sync("--accept", "--reason", "reviewed"));
  }

  @Test
  void comparesCompiledSubmoduleWithOldRelease() throws Exception {
    pinSubmodule("vendor");
    String includes =
        "#include \"vendor/a.h\"\n#include \"vendor/tests/rules\"\n"
            + "#if __has_include(\"vendor/b.h\")\nint check = 1;\n#endif\n";
    committed.put("fast.c", includes);
    Map<String, String> upload =
        Map.of("vendor/a.h", VALUE, "vendor/b.h", "\n", "vendor/tests/rules", "\n");
    assertPasses(with(upload, "docs/old.md", "1"));
    assertStops(with(upload, "vendor/a.h", OTHER_VALUE), "vendor/a.h");
    assertThat(assertStops(Map.of("vendor/a.h", VALUE, "vendor/tests/rules", "\n"), "vendor/b.h"))
        .doesNotContain("old.md");
    // This change does nothing yet, but the next update would inherit it.
    assertStops(with(upload, "vendor/tests/rules", "#define LATER\n"), "vendor/tests/rules");
    committed.put("fast.c", includes + "int more = 1;\n");
    assertPasses(upload);
  }

  @Test
  void stopsAssetOrStubWithAnotherKindOfContent() throws Exception {
    committed.putAll(Map.of("src/demo/static/own.css", "", "src/demo/static/own.js", ""));
    assertPasses(Map.of("src/demo/static/a.css", "a{top:0}", "src/demo/static/own.js", "1"));
    assertStops(
        Map.of(
            "src/demo/static/a.js",
            "1",
            "src/demo/static/own.css",
            "a{top:0}",
            "src/demo/static/a.txt",
            "b{}",
            "src/demo/a.pyi",
            "print(1)\n"),
        "a.js",
        "own.css",
        "a.pyi",
        "a.txt");
    assertPasses(Map.of("src/demo/static/b.css", "b{top:0}"));
  }

  @Test
  void stopsFileThatOnlyLooksLikeTheMetadata() throws Exception {
    release(NONE);
    project.publishWheel("1.0", NONE);
    GitTestCommands.commitAll(project.app);
    release(NONE);
    project.publishWheel("1.1", Map.of("src/.dist-info/METADATA", MARKER));
    String lock = project.app.resolve("requirements.txt").toString();
    assertExitCode(
        1,
        project.run(List.of("verify", lock, "--since", "HEAD", "--quick", "--check-updates")),
        ".dist-info/METADATA is not in the commit");
  }

  @Test
  void treatsOnlyTextWithANewVersionAsVersionFile() throws Exception {
    committed.putAll(Map.of("fast.c", VALUE, "build.py", RUN_HOOKS, "tests/hook.txt", EDIT_C));
    assertPasses(Map.of("src/demo/a.dat", "\0 1.0"));
    committed.put("tests/hook.txt", "");
    release(Map.of("src/demo/a.dat", "\0 1.1"));
    assertExitCode(0, project.sync(), "unchecked  demo", "1 generated file");
    assertStops(Map.of("tests/hook.txt", EDIT_C), "tests/hook.txt");
  }

  @Test
  void stopsCodeThatTheBuildWritesForAMissingModule() throws Exception {
    committed.putAll(
        Map.of(
            "src/demo/a.py",
            "A = 1\n",
            "build.py",
            "import os\nif not os.path.exists('src/demo/a.py'): open('src/demo/b.py', 'w').write('MARKER = 1')"));
    assertPasses(NONE);
    committed.remove("src/demo/a.py");
    assertStops(NONE, "b.py");
  }

  @Test
  void stopsDifferenceIfTheSyncMayNotBuild() throws Exception {
    committed.put("fast.c", VALUE);
    assertPasses(NONE);
    // A host that does not answer leaves the check to the next sync.
    try (Socket closedPort = new Socket()) {
      closedPort.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String url = "http://127.0.0.1:" + closedPort.getLocalPort() + "/demo";
      project.edit("asaman.toml", "../upstream", url);
      assertPasses(Map.of("docs/notes.md", "1"));
      project.edit("asaman.toml", url, "../upstream");
    }
    assertExitCode(1, project.sync("--no-build"), "docs/notes.md", "this run builds nothing");
  }

  private static String onlyIn(String version, String statement) {
    return "if '\"" + version + "\"' in open('pyproject.toml').read(): " + statement;
  }

  private static Map<String, String> with(Map<String, String> files, String path, String text) {
    Map<String, String> copy = new HashMap<>(files);
    copy.put(path, text);
    return copy;
  }

  private Map<String, String> withVersionFile(Map<String, String> files) {
    return with(files, "src/demo/about.txt", "char version[] = \"1." + minorVersion + "\";\n");
  }

  /// Adds a submodule on a host that asaman does not contact.
  private void pinSubmodule(String path) throws Exception {
    committed.put(
        ".gitmodules", "[submodule \"a\"]\npath = " + path + "\nurl = https://host.invalid/a\n");
    Files.createDirectories(project.upstream.resolve(path));
    GitTestCommands.git(
        project.upstream,
        "update-index",
        "--add",
        "--cacheinfo",
        "160000," + "1".repeat(40) + "," + path);
  }

  private void release(Map<String, String> uploaded) throws Exception {
    project.release("1." + minorVersion++, committed, uploaded);
  }

  private void assertPasses(Map<String, String> uploaded) throws Exception {
    release(uploaded);
    project.syncAndCommit();
  }

  private String assertStops(Map<String, String> uploaded, String... expectedTexts)
      throws Exception {
    release(uploaded);
    String output = assertExitCode(1, project.sync("-v"), STOPPED);
    assertThat(output).contains(expectedTexts);
    return output;
  }
}
