package org.asaman.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.cli.ErrorOutputAssertions.assertOnlyErrors;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.cli.terminal.Console;
import org.asaman.cli.terminal.ExitCode;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.PreparedCache;
import org.asaman.testing.SdistBuilder;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// End-to-end tests of the `asaman` command. The tests build small sdists with an in-tree build
/// backend in the real sandbox.
final class AsamanCommandTest {
  private static final JsonMapper JSON = new JsonMapper();

  @TempDir Path tempDir;

  @BeforeAll
  static void configureUvPath() {
    System.setProperty("asaman.uv", TestPrerequisites.findUv().toString());
  }

  private record CommandResult(int exitCode, String out, String err) {}

  @Test
  void buildsOfflineWhenSdistHasNoBuildRequirements() throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").write(tempDir);
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.put("PIP_INDEX_URL", "http://127.0.0.1:9/nowhere/");
    environment.put("PIP_CONFIG_FILE", "/nowhere/at/all");
    CommandResult result = run(environment, "-s", sdist.toString());
    assertThat(result.err()).doesNotContain("warning");
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(resolveOutputFile("demo-1.0-py3-none-any.whl")).exists();
    assertThat(result.out()).contains("demo", "1.0", "built");
  }

  @Test
  void rejectsLocalSdistThatLacksRequiredHash() throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").write(tempDir);
    String requirement = sdist + " --hash=sha256:" + Digest.of(Files.readAllBytes(sdist)).hash();
    Path requirements = Files.writeString(tempDir.resolve("requirements.txt"), requirement);
    new SdistBuilder("demo", "1.0").file("module.py", "MARKER = 1\n").write(tempDir);

    CommandResult result = run("-r", requirements.toString());

    assertThat(result.exitCode()).as(result.err()).isOne();
    assertThat(result.err()).contains("hash mismatch");
    assertThat(resolveOutputFile("demo-1.0-py3-none-any.whl")).doesNotExist();
  }

  @Test
  void recordsBuildInputsAndWheelHash() throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").write(tempDir);
    assertThat(run("-s", sdist.toString()).exitCode()).isZero();
    JsonNode record = readBuildRecord("demo-1.0-py3-none-any.whl");
    byte[] bytes = Files.readAllBytes(resolveOutputFile("demo-1.0-py3-none-any.whl"));
    assertThat(record.at("/wheel/sha256").asString()).isEqualTo(Digest.of(bytes).hash());
    assertThat(record.at("/inputs/sdist/sha256").asString())
        .isEqualTo(Digest.of(Files.readAllBytes(sdist)).hash());
    assertThat(record.at("/inputs/build-system/build-backend").asString()).isEqualTo("own");
    assertThat(record.at("/inputs/environment/SOURCE_DATE_EPOCH").asString())
        .isEqualTo("1309379017");
    assertThat(record.at("/run/sandbox").asString()).isIn("bwrap", "unshare");
    assertThat(record.at("/run/action").asString()).matches("[0-9a-f]{64}/[0-9]+");
    assertThat(record.at("/run/changes").valueStream().map(change -> change.path("id").asString()))
        .contains("order", "modes");
  }

  @Test
  void reusesCachedWheelOnSecondRun() throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").write(tempDir);
    assertThat(run("-s", sdist.toString()).out()).contains("built");
    Path wheel = resolveOutputFile("demo-1.0-py3-none-any.whl");
    byte[] firstWheelBytes = Files.readAllBytes(wheel);
    Files.delete(wheel);
    assertThat(run("-s", sdist.toString()).out()).contains("cached").doesNotContain("built");
    assertThat(Files.readAllBytes(wheel)).isEqualTo(firstWheelBytes);
  }

  @Test
  void rejectsSdistWhoseFileNameContradictsPkgInfo() throws IOException {
    Path sdist = new SdistBuilder("evil", "2.0").write(tempDir);
    Path misnamedSdist = Files.move(sdist, tempDir.resolve("oddpkg-1.0.tar.gz"));
    CommandResult result = run("-s", misnamedSdist.toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.err())
        .contains(
            "oddpkg-1.0.tar.gz\n",
            "member 'PKG-INFO' says it is evil 2.0, but the file is named as oddpkg 1.0\n");
    assertThat(tempDir.resolve("wheels")).isEmptyDirectory();
  }

  @Test
  void warnsOnceAboutCacheInWorldWritableDirectory() throws IOException {
    Path sharedDirectory = Files.createDirectory(tempDir.resolve("shared"));
    Files.setPosixFilePermissions(sharedDirectory, PosixFilePermissions.fromString("rwxrwxrwx"));
    Path sdist = new SdistBuilder("evil", "2.0").write(tempDir);
    String misnamedSdist = Files.move(sdist, tempDir.resolve("oddpkg-1.0.tar.gz")).toString();
    String warning = "they can rename directories in " + sharedDirectory;
    assertThat(run("-s", misnamedSdist, "--cache-dir", sharedDirectory + "/a/store").err())
        .containsOnlyOnce(warning);
    assertThat(run("-s", misnamedSdist, "--cache-dir", sharedDirectory + "/a/store").err())
        .doesNotContain(warning);
    assertThat(run("-s", misnamedSdist).err()).doesNotContain("rename directories");
    Map<String, String> ciEnvironment = new HashMap<>(System.getenv());
    ciEnvironment.put("CI", "true");
    assertThat(
            run(ciEnvironment, "-s", misnamedSdist, "--cache-dir", sharedDirectory + "/b/store")
                .err())
        .doesNotContain("rename directories");
  }

  @Test
  void acceptsSdistWithNonStandardFileName() throws IOException {
    Path demoSdist = new SdistBuilder("demo_1", "2.0").write(tempDir);
    Path otherSdist = new SdistBuilder("other", "1.0").write(tempDir);
    CommandResult result =
        run(
            "-s",
            Files.move(demoSdist, tempDir.resolve("Demo-1-2.tar.gz")).toString(),
            "-s",
            Files.move(otherSdist, tempDir.resolve("main.tar.gz")).toString());
    assertThat(result.exitCode()).as(result.err()).isZero();
  }

  @Test
  void leavesNoTempFilesInCacheAfterUsageError() throws IOException {
    CommandResult result = run("-r", tempDir.resolve("missing.txt").toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(tempDir.resolve("store/tmp")).isEmptyDirectory();
  }

  @Test
  void recreatesBlobsDeletedFromCache() throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").file("extra.txt", "lost").write(tempDir);
    assertThat(run("-s", sdist.toString()).exitCode()).isZero();
    int deletedBlobCount = 0;
    try (Stream<Path> blobs = Files.walk(tempDir.resolve("store/cas"))) {
      for (Path blob : blobs.filter(Files::isRegularFile).toList()) {
        if (Files.readString(blob, ISO_8859_1).contains("extra.txt")) {
          Files.delete(blob);
          deletedBlobCount++;
        }
      }
    }
    assertThat(deletedBlobCount).isPositive();
    CommandResult result = run("-s", sdist.toString(), "--sde", "1500000000");
    assertThat(result.exitCode()).as(result.err()).isZero();
  }

  @Test
  void buildsIdenticalWheelInEverySandboxMode() throws IOException {
    Path sdist =
        new SdistBuilder("demo", "1.0")
            .appendToBackend(
                """
                import getpass, os, socket, tempfile, time
                NAME = NAME
                open("module.py", "a").write(repr([os.getcwd(), os.environ["HOME"], getpass.getuser(),
                    os.umask(0o22), time.tzname, sorted(os.listdir(".")), tempfile.mktemp(), hash("x"),
                    sorted(os.environ), int(os.stat("PKG-INFO").st_mtime)]))
                """)
            .write(tempDir);
    List<String> hashes = new ArrayList<>();
    for (String sandboxMode : List.of("auto", "unshare", "none")) {
      CommandResult result =
          run(
              "-s",
              sdist.toString(),
              "--sandbox",
              sandboxMode,
              "--cache-dir",
              tempDir + "/" + sandboxMode);
      assertThat(result.exitCode()).as(result.err()).isZero();
      hashes.add(readBuildRecord("demo-1.0-py3-none-any.whl").at("/wheel/sha256").asString());
    }
    assertThat(hashes.stream().distinct()).as(hashes.toString()).hasSize(1);
  }

  @Test
  void reportsFailedBuildAndBuildsRemainingPackages() throws IOException {
    Path sdistDirectory = Files.createDirectory(tempDir.resolve("sdists"));
    new SdistBuilder("bad", "1.0").appendToBackend("import not_there_at_all").write(sdistDirectory);
    new SdistBuilder("good", "1.0").write(sdistDirectory);
    CommandResult result =
        run("-d", sdistDirectory.toString(), "--json", tempDir.resolve("out.json").toString());
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(resolveOutputFile("good-1.0-py3-none-any.whl")).exists();
    assertThat(result.err())
        .contains("No module named 'not_there_at_all'")
        .contains("the build needs not_there_at_all", "extra-build-requires = [")
        .containsPattern("log: " + tempDir.resolve("store/logs") + "/bad-1\\.0-[0-9a-f]{8}\\.log");
    Path log = Path.of(result.err().replaceFirst("(?s).*log: (\\S+).*", "$1"));
    assertThat(log).content().contains("Traceback");
    JsonNode json = JSON.readTree(Files.readString(tempDir.resolve("out.json")));
    assertThat(json.path("wheels").valueStream().map(wheel -> wheel.path("result").asString()))
        .containsExactly("failed", "built");
  }

  @Test
  void isolatesBuildFromNetworkAndHostFiles() throws IOException {
    try (FakeIndex index = new FakeIndex()) {
      Path sdist =
          new SdistBuilder("demo", "1.0")
              .appendToBackend(
                  "import os, urllib.request\n"
                      + "assert not os.path.exists('"
                      + tempDir
                      + "')\n"
                      + "urllib.request.urlopen('"
                      + index.url("/")
                      + "')\n")
              .write(tempDir);
      CommandResult result = run("-s", sdist.toString());
      assertThat(result.exitCode()).isEqualTo(1);
      assertThat(result.err())
          .containsAnyOf("Connection refused", "Network is unreachable")
          .doesNotContain("AssertionError");
    }
  }

  @Test
  void rejectsBuiltWheelWithWrongVersionOrUnsafePath() throws IOException {
    Path wrongVersionSdist =
        new SdistBuilder("demo", "1.0").appendToBackend("VERSION = '2.0'").write(tempDir);
    CommandResult result = run("-s", wrongVersionSdist.toString());
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err()).contains("is of version 2.0, not 1.0");
    assertThat(resolveOutputFile("demo-2.0-py3-none-any.whl")).doesNotExist();
    Path pathTraversalSdist =
        new SdistBuilder("climb", "1.0")
            .appendToBackend("build_wheel = lambda *a, **k: '../climb-1.0-py3-none-any.whl'")
            .write(tempDir);
    assertThat(run("-s", pathTraversalSdist.toString()).err()).contains("not the name of a wheel");
  }

  @Test
  void buildsOtherPackagesWhenOneBackendProducesNoWheel() throws IOException {
    Path sdistDirectory = Files.createDirectory(tempDir.resolve("sdists"));
    new SdistBuilder("asking", "1.0")
        .appendToBackend(
            """
            build = build_wheel
            def build_wheel(folder, config_settings=None, metadata_directory=None):
                os._exit(0)
            """)
        .write(sdistDirectory);
    new SdistBuilder("good", "1.0").write(sdistDirectory);
    CommandResult result = run("-d", sdistDirectory.toString());
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err())
        .contains("cannot build asking 1.0", "requests dependencies that are already installed");
    assertThat(resolveOutputFile("good-1.0-py3-none-any.whl")).exists();
  }

  @Test
  void skipsBuildDependenciesWhoseMarkersDoNotMatch() throws IOException {
    Path sdist =
        new SdistBuilder("demo", "1.0")
            .appendToBackend(
                """
                def get_requires_for_build_wheel(config_settings=None):
                    return ["nothing-like-it; extra == 'all'", "other; python_version < '3'"]
                """)
            .write(tempDir);
    CommandResult result = run("-s", sdist.toString());
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(
            readBuildRecord("demo-1.0-py3-none-any.whl")
                .at("/inputs/build-system/dynamic-requires"))
        .as("but that of an extra, which nothing has to be asked for")
        .hasSize(1);
  }

  @Test
  void doesNotReuseUnsandboxedResultForSandboxedBuild() throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").write(tempDir);
    CommandResult unsandboxedResult = run("-s", sdist.toString(), "--sandbox", "none");
    assertThat(unsandboxedResult.err()).contains("warning: without a sandbox");
    assertThat(run("-s", sdist.toString()).out()).contains("built");
    assertThat(readBuildRecord("demo-1.0-py3-none-any.whl").at("/run/sandbox").asString())
        .isNotEqualTo("none");
  }

  @Test
  void rejectsTwoDifferentWheelsWithSameFileName() throws IOException {
    Path firstSdist =
        new SdistBuilder("demo", "1.0").write(Files.createDirectory(tempDir.resolve("1")));
    Path secondSdist =
        new SdistBuilder("demo", "1.0")
            .file("module.py", "answer = 43\n")
            .write(Files.createDirectory(tempDir.resolve("2")));
    CommandResult result =
        run("-s", firstSdist.toString(), "-s", secondSdist.toString(), "-j", "1");
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err()).contains("was built twice with different content");
  }

  @Test
  void leavesBuiltWheelUnmodifiedWithRawOption() throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").write(tempDir);
    assertThat(run("-s", sdist.toString(), "--raw").exitCode()).isZero();
    JsonNode record = readBuildRecord("demo-1.0-py3-none-any.whl");
    assertThat(record.at("/wheel/sha256")).isEqualTo(record.at("/run/raw-sha256"));
    assertThat(record.at("/wheel/canonical").asBoolean()).isFalse();
    String rawHash = record.at("/wheel/sha256").asString();
    assertThat(run("-s", sdist.toString()).exitCode()).isZero();
    assertThat(readBuildRecord("demo-1.0-py3-none-any.whl").at("/run/raw-sha256").asString())
        .isEqualTo(rawHash);
    assertThat(readBuildRecord("demo-1.0-py3-none-any.whl").at("/wheel/sha256").asString())
        .isNotEqualTo(rawHash);
  }

  @Test
  void buildsRequirementsFromFindLinksWithoutIndex() throws IOException {
    Path findLinksDirectory = Files.createDirectory(tempDir.resolve("links"));
    Path sdist = new SdistBuilder("demo", "1.0").write(findLinksDirectory);
    Path requirementsFile = tempDir.resolve("requirements.txt");
    String hash = Digest.of(Files.readAllBytes(sdist)).hash();
    Files.writeString(
        requirementsFile,
        "Demo == 1.0 --hash=sha256:"
            + hash
            + "\nnever==1; python_version<'3'"
            + " --hash=sha256:"
            + hash
            + "\n");
    CommandResult result =
        run(
            "-r",
            requirementsFile.toString(),
            "--no-index",
            "--find-links",
            findLinksDirectory.toString(),
            "--keep-sources");
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(Files.readAllBytes(resolveOutputFile("demo-1.0.tar.gz")))
        .isEqualTo(Files.readAllBytes(sdist));
    Files.writeString(requirementsFile, "demo==1.0 --hash=sha256:" + "0".repeat(64) + "\n");
    CommandResult wrongHashResult =
        run(
            "-r",
            requirementsFile.toString(),
            "--no-index",
            "--find-links",
            findLinksDirectory.toString());
    assertThat(wrongHashResult.exitCode()).isEqualTo(1);
    assertThat(wrongHashResult.err()).contains("error: " + requirementsFile + ":1: ");
  }

  @Test
  void reportsAllInvalidRequirementLinesAtOnce() throws IOException {
    Path requirementsFile = tempDir.resolve("requirements.txt");
    Files.writeString(
        requirementsFile, "-e ../other\nsix\nsix==1.0\ngit+https://example.invalid/x.git\n");
    CommandResult result = run("-r", requirementsFile.toString());
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(
            result
                .err()
                .lines()
                .filter(line -> !line.matches("(  |hint: ).*"))
                .map(line -> line.replaceAll(".*requirements.txt:(?:(\\d):.*| )", "$1")))
        .containsExactlyInAnyOrder("1", "2 requirements have no hash (six, six==1.0)", "4");
  }

  @Test
  void exitsWith2OnInvalidArguments() {
    for (String[] invalidArguments :
        new String[][] {
          {"--nonsense"},
          {"-j", "0", "-s", "x"},
          {"--sde", "soon", "-s", "x"},
          {"--exclude-newer", "yesterday", "-s", "x"},
          {"--sandbox", "glass", "-s", "x"},
          {"--python", "/nowhere/python", "-s", "x"},
          {"-r", "/nowhere/requirements.txt"},
          {"-d", "/nowhere"},
          {"-q", "-v", "-s", "x"},
          {"-j", "many", "-s", "x"},
          {"--timeout", "99999999999", "-s", "x"}
        }) {
      CommandResult result = run(invalidArguments);
      assertThat(result.exitCode())
          .as(String.join(" ", invalidArguments) + result.err())
          .isEqualTo(2);
      assertOnlyErrors(1, result.err());
      assertThat(result.err()).startsWith("error: ").doesNotContain("Exception");
    }
  }

  @Test
  void hasAllOptionsOfThe2021Tool() {
    PrintStream ignoredOutput = new PrintStream(new ByteArrayOutputStream(), true, UTF_8);
    CommandSpec buildCommand =
        CommandLineRunner.createAsamanCommandLine(
                new Console(Map.of(), ignoredOutput, ignoredOutput))
            .getSubcommands()
            .get("build")
            .getCommandSpec();
    assertThat(
            Stream.of(
                    "-s --source -d --directory -o --output -r --requirement --sde --no-hash"
                        .split(" "),
                    "--keep-sources --with-index --trusted-host --skip-build-deps".split(" "))
                .flatMap(Stream::of))
        .allMatch(option -> buildCommand.findOption(option) != null);
    assertThat(run("--version").out()).matches("asaman \\d+\\.\\d+\\.\\d+\\S*\n");
  }

  @Test
  void keepsVerifyHelpUnder50Lines() {
    assertThat(run("verify", "--help").out())
        .contains("--quick", "--repository", "--help-all")
        .doesNotContain("--index-url");
    assertThat(run("verify", "--help").out().lines()).hasSizeLessThan(50);
    assertThat(run("verify", "--help-all").out()).contains("--index-url");
  }

  @Test
  void omitsRareOptionsFromShortBuildHelp() {
    assertThat(run("build", "--help").out())
        .contains("--hermetic", "--python PYTHON", "--help-all")
        .doesNotContain("--source-date-epoch");
    assertThat(run("build", "--help-all").out()).contains("--source-date-epoch");
  }

  @Test
  void printsHelpWhenRunWithoutArguments() {
    CommandResult result = run();
    assertThat(result.exitCode()).isZero();
    assertThat(result.out())
        .startsWith("Is the Python wheel")
        .contains("asaman verify --quick", "--repository");
    assertThat(result.out()).isEqualTo(run("--help").out());
  }

  @Test
  void suggestsCorrectionForTyposAndPipStyleArguments() {
    assertThat(run("wheel").err()).contains("unknown command 'wheel'", "\n  asaman build\n");
    assertThat(run("biuld").err()).contains("did you mean `build`?");
    assertThat(run("build", "--wheel-dir", "x").err()).contains("did you mean `--output`?");
  }

  @Test
  void buildsProjectDirectoryByCreatingSdistFirst() throws Exception {
    Path sdist =
        new SdistBuilder("demo", "1.0")
            .appendToBackend(
                """
                import tarfile
                def get_requires_for_build_sdist(settings=None):
                    return []
                def build_sdist(folder, settings=None):
                    with tarfile.open(folder + "/demo-1.0.tar.gz", "w:gz") as archive:
                        archive.add(".", "demo-1.0")
                    return "demo-1.0.tar.gz"
                """)
            .write(tempDir);
    Path project = Files.createDirectory(tempDir.resolve("project"));
    new ProcessBuilder("tar", "-xf", sdist.toString(), "--strip-components=1")
        .directory(project.toFile())
        .start()
        .waitFor();
    Path cacheDirectory = Files.createDirectory(project.resolve("cache"));
    Files.writeString(cacheDirectory.resolve("CACHEDIR.TAG"), "");
    CommandResult result = run("build", project.toString(), "--keep-sources");
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.out()).contains("pip install ").contains("demo-1.0-py3-none-any.whl");
    Path generatedSdist = resolveOutputFile("demo-1.0.tar.gz");
    CommandResult secondResult = run("build", project.toString(), "--keep-sources");
    assertThat(secondResult.out()).contains("cached");
    Process tarProcess = new ProcessBuilder("tar", "-tf", generatedSdist.toString()).start();
    assertThat(new String(tarProcess.getInputStream().readAllBytes(), UTF_8))
        .contains("demo-1.0/module.py")
        .doesNotContain("CACHEDIR.TAG");
  }

  @Test
  void usesProjectSettingsAsDefaultsForOptions() throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").write(tempDir);
    Path settings = tempDir.resolve("asaman.toml");
    Files.writeString(settings, "source-date-epoch = \"2020-01-01\"\nkeep-sources = true\n");
    assertThat(run("build", sdist.toString()).exitCode()).isZero();
    assertThat(resolveOutputFile("demo-1.0.tar.gz")).exists();
    assertThat(readRecordedSourceDateEpoch()).isEqualTo("1577836800");
    assertThat(run("build", sdist.toString(), "--sde", "1500000000").exitCode()).isZero();
    assertThat(readRecordedSourceDateEpoch()).isEqualTo("1500000000");
    Files.writeString(settings, "source-date-epoc = 3\n");
    assertThat(run("build", sdist.toString()).err())
        .contains(
            settings + ":1:1: unknown key 'source-date-epoc'", "hint: use 'source-date-epoch'");
    Files.writeString(settings, "python = \"./mine\"\n");
    assertThat(run("build", sdist.toString()).err()).contains("must be the name of a program");
  }

  private String readRecordedSourceDateEpoch() throws IOException {
    return readBuildRecord("demo-1.0-py3-none-any.whl")
        .at("/inputs/environment/SOURCE_DATE_EPOCH")
        .asString();
  }

  @Test
  void rejectsSdistWithIncompatibleRequiresPython() throws IOException {
    Path sdist =
        new SdistBuilder("demo", "1.0")
            .file(
                "PKG-INFO",
                "Metadata-Version: 2.1\nName: demo\nVersion: 1.0\nRequires-Python: >=99\n")
            .write(tempDir);
    CommandResult result = run("-s", sdist.toString());
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err()).contains("but demo 1.0 requires >=99\n", "`--python`");
  }

  @Test
  void rejectsRequirementsWithTwoVersionsOfOnePackage() throws IOException {
    Path requirementsFile = tempDir.resolve("requirements.txt");
    String hash = " --hash=sha256:" + "0".repeat(64) + "\n";
    Files.writeString(requirementsFile, "demo==1.0" + hash + "Demo==2.0" + hash);
    assertThat(run("build", requirementsFile.toString()).err())
        .contains(
            requirementsFile + ":2: demo==2.0 conflicts with demo==1.0 on line 1",
            "remove one of the two requirements");
  }

  @Test
  void stopsBuildThatExceedsTimeout() throws IOException {
    Path sdist =
        new SdistBuilder("demo", "1.0")
            .appendToBackend("import time; time.sleep(300)")
            .write(tempDir);
    CommandResult result = run("-s", sdist.toString(), "--timeout", "2");
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err()).contains("timed out");
  }

  private CommandResult run(String... arguments) {
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.remove("CI");
    return run(environment, arguments);
  }

  private CommandResult run(Map<String, String> environment, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Map<String, String> consoleEnvironment = new HashMap<>(environment);
    consoleEnvironment.put("TERM", "dumb");
    Console console =
        new Console(
            consoleEnvironment,
            new PrintStream(out, true, UTF_8),
            new PrintStream(err, true, UTF_8));
    List<String> allArguments = new ArrayList<>(List.of(arguments));
    if (arguments.length > 0 && !arguments[0].startsWith("--")) {
      allArguments.addAll(List.of("-o", tempDir.resolve("wheels").toString()));
      if (!allArguments.contains("--cache-dir")) {
        PreparedCache.populateNewCache(tempDir.resolve("store"), consoleEnvironment);
        allArguments.addAll(List.of("--cache-dir", tempDir.resolve("store").toString()));
      }
    }
    int exitCode =
        new CommandLineRunner("asaman", console).run(allArguments.toArray(String[]::new));
    return new CommandResult(exitCode, out.toString(UTF_8), err.toString(UTF_8));
  }

  private Path resolveOutputFile(String name) {
    return tempDir.resolve("wheels").resolve(name);
  }

  private JsonNode readBuildRecord(String wheelFileName) throws IOException {
    return JSON.readTree(Files.readString(resolveOutputFile(wheelFileName + ".build.json")));
  }
}
