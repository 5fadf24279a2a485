package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.build.execution.sandbox.LibfaketimeLocator;
import org.asaman.cli.terminal.Console;
import org.asaman.host.git.GitTestCommands;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.ScriptedSdist;
import org.asaman.testing.SdistBuilder;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Tests `asaman stress` with build backends that deliberately depend on the clock, the CPU count
/// or other sources of nondeterminism.
final class StressCommandTest {
  private static final JsonMapper JSON = new JsonMapper();

  @TempDir Path tempDir;

  @BeforeAll
  static void requireUvAndLibfaketime() {
    System.setProperty("asaman.uv", TestPrerequisites.findUv().toString());
    assumeTrue(
        LibfaketimeLocator.findOnHost().isPresent() || "true".equals(System.getenv("CI")),
        "install libfaketime");
  }

  @Test
  void reportsDeterministicBuildAsReproducible() throws IOException {
    JsonNode wheel = runStress(0, new ScriptedSdist("clean", "pass"), "--without-asaman");
    assertThat(wheel.path("verdict").asString()).isEqualTo("reproducible");
    assertThat(
            wheel.path("rebuilds").valueStream().map(rebuild -> rebuild.path("sha256").asString()))
        .hasSize(2)
        .containsOnly(wheel.path("sha256").asString());
    assertThat(readCauses(wheel, "causes")).isEmpty();
    assertThat(readCauses(wheel, "naked")).isEmpty();
  }

  @Tag("heavy")
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          time       | files["x.txt"] = str(time.time())
          cpu-count  | files["x.txt"] = str(os.cpu_count())
          jobs       | files["x.txt"] = os.environ.get("MAX_JOBS", "?")
          kernel     | files["x.txt"] = os.uname().release
          randomness | files["x.txt"] = str(uuid.uuid4())
          """)
  void identifiesCauseOfNondeterministicBuild(String cause, String code) throws IOException {
    JsonNode wheel = runStress(1, new ScriptedSdist("suspect", code));
    assertThat(wheel.path("verdict").asString()).isEqualTo("different");
    assertThat(readCauses(wheel, "causes")).containsExactly(cause);
    JsonNode reportedCause = wheel.path("causes").path(0);
    assertThat(reportedCause.path("members").valueStream().map(JsonNode::asString))
        .containsExactly("x.txt");
    assertThat(reportedCause.path("detail").asString())
        .startsWith("x.txt, line 1: ")
        .contains(" in one build, ");
    assertThat(reportedCause.path("hint").asString()).isNotBlank();
  }

  @Test
  void identifiesKernelAsCauseOfNondeterministicBuild() throws IOException {
    identifiesCauseOfNondeterministicBuild("kernel", "files['x.txt'] = os.uname().release");
  }

  @Tag("heavy")
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          path        | files["x.txt"] = os.getcwd()
          home        | files["x.txt"] = os.path.expanduser("~")
          user        | files["x.txt"] = pwd.getpwuid(os.getuid()).pw_name
          hostname    | files["x.txt"] = socket.gethostname()
          umask       | open("new", "w").close(); modes["suspect/__init__.py"] = os.stat("new").st_mode & 0o777
          locale      | files["x.txt"] = locale.setlocale(locale.LC_ALL, "")
          timezone    | files["x.txt"] = time.strftime("%H", time.localtime(0))
          hash-seed   | files["x.txt"] = "".join(set("abcdefghijklm"))
          file-order  | files["x.txt"] = "".join(os.listdir("data"))
          environment | files["x.txt"] = os.environ.get("CI", "no")
          environment | files["x.txt"] = " ".join(sorted(set(os.environ)))
          environment | files["x.txt"] = str(sys.stdout.isatty())
          time        | files["x.txt"] = str(os.stat("data/a").st_mtime)
          randomness  | files["x.txt"] = tempfile.mkdtemp()
          """)
  void explainsWhyPipStyleBuildIsNotReproducible(String cause, String code) throws IOException {
    JsonNode wheel = runStress(0, new ScriptedSdist("suspect", code), "--without-asaman");
    assertThat(wheel.path("verdict").asString()).isEqualTo("reproducible");
    assertThat(readCauses(wheel, "causes")).isEmpty();
    assertThat(readCauses(wheel, "naked")).containsExactly(cause);
    assertThat(wheel.at("/naked/0/hint").asString()).isNotBlank();
  }

  /// One build records each detail that [#explainsWhyPipStyleBuildIsNotReproducible] has a row for.
  @Test
  void hidesEveryDetailOfTheMachineFromTheBuild() throws IOException {
    String code =
        """
        open("new", "w").close()
        files["x.txt"] = repr([
            os.getcwd(), os.path.expanduser("~"), pwd.getpwuid(os.getuid()).pw_name, socket.gethostname(),
            os.stat("new").st_mode, locale.setlocale(locale.LC_ALL, ""), time.strftime("%H", time.localtime(0)),
            "".join(set("abcdefghijklm")), os.listdir("data"), os.environ.get("CI"), sorted(os.environ),
            sys.stdout.isatty(), os.stat("data/a").st_mtime, tempfile.mkdtemp()])
        """;

    assertThat(runStress(0, new ScriptedSdist("suspect", code)).path("verdict").asString())
        .isEqualTo("reproducible");
  }

  @Test
  void allowsBuildBackendToReconfigureStdout() throws IOException {
    ScriptedSdist project = new ScriptedSdist("clean", "sys.stdout.reconfigure(errors='replace')");
    assertThat(readCauses(runStress(0, project, "--without-asaman"), "naked")).isEmpty();
  }

  @Tag("heavy")
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          time,randomness  | files["x.txt"] = str(time.time()) + "\\n" + str(uuid.uuid4())
          time,cpu-count   | files["x.txt"] = str(time.time()) + "\\n" + str(os.cpu_count())
          time,kernel      | files["x.txt"] = str(time.time()) + os.uname().release
          cpu-count,jobs   | if os.cpu_count() == 1 and "MAX_JOBS" in os.environ: files["x.txt"] = "both"
          """)
  void identifiesTwoCausesOfNondeterminismInOneBuild(String expectedCauses, String code)
      throws IOException {
    JsonNode wheel = runStress(1, new ScriptedSdist("suspect", code));
    assertThat(readCauses(wheel, "causes")).containsExactly(expectedCauses.split(","));
  }

  @Test
  void identifiesTwoCausesThatOnlyActTogether() throws IOException {
    identifiesTwoCausesOfNondeterminismInOneBuild(
        "cpu-count,jobs",
        "if os.cpu_count() == 1 and 'MAX_JOBS' in os.environ: files['x.txt'] = 'both'");
  }

  @Tag("heavy")
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          hash-seed,file-order | files["x.txt"] = "".join(set("abcdefghijklm")) + "".join(os.listdir("data"))
          path,umask           | files["x.txt"] = os.getcwd(); open("new", "w").close(); modes["x.txt"] = os.stat("new").st_mode & 0o777
          path,home            | files["x.txt"] = os.getcwd() + os.path.expanduser("~")
          hostname,timezone    | if socket.gethostname() != "asaman" and time.timezone: files["x.txt"] = "both"
          """)
  void findsTwoReasonsWhyPipStyleBuildIsNotReproducible(String expectedCauses, String code)
      throws IOException {
    JsonNode wheel = runStress(0, new ScriptedSdist("suspect", code), "--without-asaman");
    assertThat(readCauses(wheel, "naked")).containsExactly(expectedCauses.split(","));
  }

  @Test
  void findsThatPipStyleBuildDependsOnPathAndHome() throws IOException {
    findsTwoReasonsWhyPipStyleBuildIsNotReproducible(
        "path,home", "files['x.txt'] = os.getcwd() + os.path.expanduser('~')");
  }

  @Test
  void reportsBuildThatFailsOnSingleCpu() throws IOException {
    JsonNode wheel =
        runStress(
            1, new ScriptedSdist("suspect", "assert os.cpu_count() > 1, 'too few processors'"));
    assertThat(readCauses(wheel, "causes")).containsExactly("cpu-count");
    assertThat(wheel.at("/causes/0/detail").asString())
        .startsWith("no wheel: ")
        .contains("too few processors");
    assertThat(wheel.at("/rebuilds/0/sha256").asString()).isEmpty();
  }

  @Test
  void variesOnlyRequestedBuildConditions() throws IOException {
    ScriptedSdist project = new ScriptedSdist("suspect", "files['x.txt'] = str(os.cpu_count())");
    JsonNode wheel = runStress(0, project, "--vary", "clock,kernel");
    assertThat(wheel.at("/rebuilds/0/variation").asString()).isEqualTo("clock=+400d, kernel=2.6");
    assertThat(runStress(1, project, "--vary", "cpu-count").path("causes")).hasSize(1);
    assertThat(runStress(0, project, "--vary", "nothing").at("/rebuilds/1/variation").asString())
        .isEqualTo("nothing");
    ScriptedSdist randomizedProject =
        new ScriptedSdist("suspect", "files['x.txt'] = str(uuid.uuid4())");
    assertThat(readCauses(runStress(1, randomizedProject, "--vary", "nothing"), "causes"))
        .containsExactly("randomness");
  }

  @Test
  void variesOnlyParallelismWhenSandboxIsDisabled() throws IOException {
    JsonNode wheel = runStress(0, new ScriptedSdist("clean", "pass"), "--sandbox", "none");
    assertThat(wheel.at("/rebuilds/0/variation").asString()).isEqualTo("jobs=1");
    assertThat(wheel.at("/notes/0").asString())
        .startsWith("only the number of parallel jobs was varied");
  }

  @Test
  void rejectsUnsupportedBuildCondition() {
    CliTestRunner.Result unknownVariationResult =
        run("stress", "-s", writeDeterministicSdist(), "--vary", "moon");
    assertThat(unknownVariationResult.exitCode()).isEqualTo(2);
    assertThat(unknownVariationResult.err())
        .contains("invalid value 'moon' for `--vary`", "asaman stress --help")
        .hasLineCount(3);
    CliTestRunner.Result pathVariationResult =
        run("stress", "-s", writeDeterministicSdist(), "--vary", "path");
    assertThat(pathVariationResult.exitCode()).isEqualTo(2);
    assertThat(pathVariationResult.err()).contains("pass `--without-asaman`").hasLineCount(2);
  }

  @Test
  void reusesCachedRebuildsByDefault() throws IOException {
    ScriptedSdist randomizedProject =
        new ScriptedSdist(
            "suspect", "files['x.txt'] = str(uuid.uuid4()) if os.cpu_count() == 1 else ''");
    String firstHash = runStress(1, randomizedProject).at("/rebuilds/0/sha256").asString();
    assertThat(runStress(1, randomizedProject).at("/rebuilds/0/sha256").asString())
        .isEqualTo(firstHash);
    assertThat(runStress(1, randomizedProject, "--fresh").at("/rebuilds/0/sha256").asString())
        .isNotEqualTo(firstHash);
  }

  @Test
  void reportsFailingBuildAsUnbuildable() throws IOException {
    JsonNode wheel = runStress(1, new ScriptedSdist("suspect", "raise SystemExit('no')"));
    assertThat(wheel.path("verdict").asString()).isEqualTo("unbuildable");
    assertThat(wheel.path("name").asString()).isEqualTo("suspect");
    assertThat(wheel.path("problem").path(0).asString()).contains("the build failed");
  }

  @Test
  void keepsBuiltWheelWhenReproducibilityCheckFails() throws IOException {
    Path sdist = new ScriptedSdist("suspect", "files['x.txt'] = str(time.time())").write(tempDir);
    Path wheels = tempDir.resolve("wheels");
    CliTestRunner.Result result = run("-s", sdist.toString(), "-o", wheels.toString(), "--check");
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.out()).contains("different", "time - x.txt, line 1", "hint: ");
    assertThat(wheels.resolve("suspect-1.0-py3-none-any.whl")).exists();
  }

  /// Checks that `asaman stress` tests exactly the files that `asaman build --release` would
  /// produce.
  @Test
  void producesSameWheelAndSdistAsBuildCommand() throws Exception {
    // This backend records the Git branch, as setuptools-scm does. A release build hides the
    // branch, so the hashes match only if `asaman stress` hides it too.
    Path project =
        new SdistBuilder("demo", "1.0")
            .appendToBackend(
                "if os.path.isdir('.git'): open('branch', 'w').write(open('.git/HEAD').read())")
            .writeProject(tempDir.resolve("project"));
    GitTestCommands.git(project, "init", "-q");
    GitTestCommands.commitAll(project);
    CliTestRunner.Result stressResult = run("stress", project.toString(), "--vary", "nothing");
    assertThat(stressResult.exitCode()).as(stressResult.err() + stressResult.out()).isZero();
    assertThat(project.resolve("dist")).doesNotExist();

    assertThat(run("build", project.toString(), "--release").exitCode()).isZero();
    for (String file : List.of("dist/demo-1.0.tar.gz", "dist/demo-1.0-py3-none-any.whl")) {
      assertThat(stressResult.out())
          .contains(LockAndBuildCommandFixture.sha256(project.resolve(file)).substring(0, 12));
    }
  }

  private String writeDeterministicSdist() {
    return new ScriptedSdist("clean", "pass").write(tempDir).toString();
  }

  private JsonNode runStress(int exitCode, ScriptedSdist project, String... options)
      throws IOException {
    Path json = tempDir.resolve("verdicts.json");
    List<String> arguments =
        new ArrayList<>(
            List.of("stress", "-s", project.write(tempDir).toString(), "--json", json.toString()));
    arguments.addAll(List.of(options));
    CliTestRunner.Result result = run(arguments.toArray(String[]::new));
    assertThat(result.exitCode()).as(result.err() + result.out()).isEqualTo(exitCode);
    JsonNode document = JSON.readTree(Files.readString(json, UTF_8));
    assertThat(document.path("wheels")).hasSize(1);
    return document.path("wheels").path(0);
  }

  private static List<String> readCauses(JsonNode wheel, String field) {
    return wheel.path(field).valueStream().map(cause -> cause.path("cause").asString()).toList();
  }

  private CliTestRunner.Result run(String... arguments) {
    return createRunner(Optional.empty()).run(arguments);
  }

  private CliTestRunner createRunner(Optional<FakeIndex> index) {
    return new CliTestRunner(
        tempDir,
        index,
        (environment, out, err, arguments) ->
            new CommandLineRunner("asaman", new Console(environment, out, err)).run(arguments));
  }
}
