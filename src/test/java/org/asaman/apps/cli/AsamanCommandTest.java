package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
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
import org.asaman.apps.cli.terminal.Console;
import org.asaman.apps.cli.terminal.ExitCode;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.Answers;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.Needed;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The whole command on real builds: sdists that hold their own backend, in the real sandbox.
final class AsamanCommandTest {
  private static final JsonMapper JSON = new JsonMapper();

  @TempDir Path folder;

  @BeforeAll
  static void useTheUvOfTheCheckout() {
    System.setProperty("asaman.uv", Needed.uv().toString());
  }

  private record Result(int exitCode, String out, String err) {}

  @Test
  void anSdistWithoutBuildRequirementsNeedsNoIndexNoPipAndNoNetwork() throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").write(folder);
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.put("PIP_INDEX_URL", "http://127.0.0.1:9/nowhere/");
    environment.put("PIP_CONFIG_FILE", "/nowhere/at/all");
    Result result = run(environment, "-s", sdist.toString());
    assertThat(result.err()).doesNotContain("warning");
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(wheel("demo-1.0-py3-none-any.whl")).exists();
    assertThat(result.out()).contains("demo", "1.0", "built");
  }

  @Test
  void theRecordTellsWhatWasBuiltFromWhat() throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").write(folder);
    assertThat(run("-s", sdist.toString()).exitCode()).isZero();
    JsonNode record = record("demo-1.0-py3-none-any.whl");
    byte[] bytes = Files.readAllBytes(wheel("demo-1.0-py3-none-any.whl"));
    assertThat(record.at("/wheel/sha256").asString()).isEqualTo(Digest.of(bytes).hash());
    assertThat(record.at("/inputs/sdist/sha256").asString())
        .isEqualTo(Digest.of(Files.readAllBytes(sdist)).hash());
    assertThat(record.at("/inputs/build-system/build-backend").asString()).isEqualTo("own");
    assertThat(record.at("/inputs/environment/SOURCE_DATE_EPOCH").asString())
        .isEqualTo("1309379017");
    assertThat(record.at("/run/sandbox").asString()).isIn("bwrap", "unshare");
    assertThat(record.at("/run/action").asString()).matches("[0-9a-f]{64}/[0-9]+");
    assertThat(record.at("/run/changes").valueStream().map(c -> c.path("id").asString()))
        .contains("order", "times");
  }

  @Test
  void aSecondRunBuildsNothing() throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").write(folder);
    assertThat(run("-s", sdist.toString()).out()).contains("built");
    Path wheel = wheel("demo-1.0-py3-none-any.whl");
    byte[] first = Files.readAllBytes(wheel);
    Files.delete(wheel);
    assertThat(run("-s", sdist.toString()).out()).contains("cached").doesNotContain("built");
    assertThat(Files.readAllBytes(wheel)).isEqualTo(first);
  }

  @Test
  void anSdistThatIsNamedAsAnotherIsRefused() throws IOException {
    Path evil = new SdistBuilder("evil", "2.0").write(folder);
    Path named = Files.move(evil, folder.resolve("oddpkg-1.0.tar.gz"));
    Result result = run("-s", named.toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(result.err())
        .contains(
            "oddpkg-1.0.tar.gz: member 'PKG-INFO': says it is evil 2.0, but the file is named as"
                + " oddpkg 1.0\n");
    assertThat(folder.resolve("wheels")).isEmptyDirectory();
  }

  @Test
  void thatOthersCanExchangeANewStoreIsToldOnce() throws IOException {
    Path shared = Files.createDirectory(folder.resolve("shared"));
    Files.setPosixFilePermissions(shared, PosixFilePermissions.fromString("rwxrwxrwx"));
    Path evil = new SdistBuilder("evil", "2.0").write(folder);
    String refused = Files.move(evil, folder.resolve("oddpkg-1.0.tar.gz")).toString();
    String warning = "other users can rename folders in " + shared;
    assertThat(run("-s", refused, "--store", shared + "/a/store").err()).containsOnlyOnce(warning);
    assertThat(run("-s", refused, "--store", shared + "/a/store").err()).doesNotContain(warning);
    assertThat(run("-s", refused).err()).doesNotContain("rename folders");
    Map<String, String> job = new HashMap<>(System.getenv());
    job.put("CI", "true");
    assertThat(run(job, "-s", refused, "--store", shared + "/b/store").err())
        .doesNotContain("rename folders");
  }

  @Test
  void anSdistMayBeNamedInAnySpellingOrForNothing() throws IOException {
    Path spelled = new SdistBuilder("demo_1", "2.0").write(folder);
    Path unnamed = new SdistBuilder("other", "1.0").write(folder);
    Result result =
        run(
            "-s",
            Files.move(spelled, folder.resolve("Demo-1-2.tar.gz")).toString(),
            "-s",
            Files.move(unnamed, folder.resolve("main.tar.gz")).toString());
    assertThat(result.exitCode()).as(result.err()).isZero();
  }

  @Test
  void aRunThatEndsBeforeItBuildsLeavesNothingInTheStore() throws IOException {
    Result result = run("-r", folder.resolve("missing.txt").toString());
    assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(folder.resolve("store/tmp")).isEmptyDirectory();
  }

  @Test
  void whatTheStoreLostIsMadeAnew() throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").file("extra.txt", "lost").write(folder);
    assertThat(run("-s", sdist.toString()).exitCode()).isZero();
    int lost = 0;
    try (Stream<Path> blobs = Files.walk(folder.resolve("store/cas"))) {
      for (Path blob : blobs.filter(Files::isRegularFile).toList()) {
        if (Files.readString(blob, ISO_8859_1).contains("extra.txt")) {
          Files.delete(blob);
          lost++;
        }
      }
    }
    assertThat(lost).isPositive();
    Result result = run("-s", sdist.toString(), "--sde", "1500000000");
    assertThat(result.exitCode()).as(result.err()).isZero();
  }

  @Test
  void everySandboxGivesTheSameBytes() throws IOException {
    Path sdist =
        new SdistBuilder("demo", "1.0")
            .backend(
                """
                import getpass, os, socket, tempfile, time
                NAME = NAME
                open("module.py", "a").write(repr([os.getcwd(), os.environ["HOME"], getpass.getuser(),
                    os.umask(0o22), time.tzname, sorted(os.listdir(".")), tempfile.mktemp(), hash("x"),
                    sorted(os.environ), int(os.stat("module.py").st_mtime)]))
                """)
            .write(folder);
    List<String> hashes = new ArrayList<>();
    for (String form : List.of("auto", "unshare", "none")) {
      Result result =
          run("-s", sdist.toString(), "--sandbox", form, "--store", folder + "/" + form);
      assertThat(result.exitCode()).as(result.err()).isZero();
      hashes.add(record("demo-1.0-py3-none-any.whl").at("/wheel/sha256").asString());
    }
    assertThat(hashes.stream().distinct()).as(hashes.toString()).hasSize(1);
  }

  @Test
  void oneFailureDoesNotStopTheOthersAndIsExplained() throws IOException {
    Path sdists = Files.createDirectory(folder.resolve("sdists"));
    new SdistBuilder("bad", "1.0").backend("import not_there_at_all").write(sdists);
    new SdistBuilder("good", "1.0").write(sdists);
    Result result = run("-d", sdists.toString(), "--json", folder.resolve("out.json").toString());
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(wheel("good-1.0-py3-none-any.whl")).exists();
    assertThat(result.err())
        .contains("No module named 'not_there_at_all'")
        .contains("the build needs not_there_at_all", "'extra-build-requires' in")
        .containsPattern("log: " + folder.resolve("store/logs") + "/bad-1\\.0-[0-9a-f]{8}\\.log");
    Path log = Path.of(result.err().replaceFirst("(?s).*log: (\\S+).*", "$1"));
    assertThat(log).content().contains("Traceback");
    JsonNode json = JSON.readTree(Files.readString(folder.resolve("out.json")));
    assertThat(json.path("wheels").valueStream().map(w -> w.path("result").asString()))
        .containsExactly("failed", "built");
  }

  @Test
  void aBuildThatReachesForTheNetworkOrTheHostGetsNothing() throws IOException {
    try (FakeIndex index = new FakeIndex()) {
      Path sdist =
          new SdistBuilder("demo", "1.0")
              .backend(
                  "import os, urllib.request\n"
                      + "assert not os.path.exists('"
                      + folder
                      + "')\n"
                      + "urllib.request.urlopen('"
                      + index.url("/")
                      + "')\n")
              .write(folder);
      Result result = run("-s", sdist.toString());
      assertThat(result.exitCode()).isEqualTo(1);
      assertThat(result.err())
          .containsAnyOf("Connection refused", "Network is unreachable")
          .doesNotContain("AssertionError");
    }
  }

  @Test
  void aBackendThatLiesIsRefused() throws IOException {
    Path other = new SdistBuilder("demo", "1.0").backend("VERSION = '2.0'").write(folder);
    Result result = run("-s", other.toString());
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err()).contains("is of version 2.0, not 1.0");
    assertThat(wheel("demo-2.0-py3-none-any.whl")).doesNotExist();
    Path climbing =
        new SdistBuilder("climb", "1.0")
            .backend("build_wheel = lambda *a, **k: '../climb-1.0-py3-none-any.whl'")
            .write(folder);
    assertThat(run("-s", climbing.toString()).err()).contains("not the name of a wheel");
  }

  @Test
  void aBackendThatAsksForNothingNewForEverIsRefusedAndStopsNoOther() throws IOException {
    Path sdists = Files.createDirectory(folder.resolve("sdists"));
    new SdistBuilder("asking", "1.0")
        .backend(
            """
            build = build_wheel
            def build_wheel(folder, config_settings=None, metadata_directory=None):
                os._exit(0)
            """)
        .write(sdists);
    new SdistBuilder("good", "1.0").write(sdists);
    Result result = run("-d", sdists.toString());
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err())
        .contains("asking 1.0: its build backend asks again for what is installed");
    assertThat(wheel("good-1.0-py3-none-any.whl")).exists();
  }

  @Test
  void dynamicRequirementsWhoseMarkersDoNotApplyNeedNothing() throws IOException {
    Path sdist =
        new SdistBuilder("demo", "1.0")
            .backend(
                """
                def get_requires_for_build_wheel(config_settings=None):
                    return ["nothing-like-it; extra == 'all'", "other; python_version < '3'"]
                """)
            .write(folder);
    Result result = run("-s", sdist.toString());
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(record("demo-1.0-py3-none-any.whl").at("/inputs/build-system/dynamic-requires"))
        .as("but that of an extra, which nothing has to be asked for")
        .hasSize(1);
  }

  @Test
  void aResultOfABuildWithoutASandboxIsNotTakenForOneWith() throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").write(folder);
    Result open = run("-s", sdist.toString(), "--sandbox", "none");
    assertThat(open.err()).contains("warning: without a sandbox");
    assertThat(run("-s", sdist.toString()).out()).contains("built");
    assertThat(record("demo-1.0-py3-none-any.whl").at("/run/sandbox").asString())
        .isNotEqualTo("none");
  }

  @Test
  void twoDifferentWheelsOfOneNameAreRefused() throws IOException {
    Path one = new SdistBuilder("demo", "1.0").write(Files.createDirectory(folder.resolve("1")));
    Path two =
        new SdistBuilder("demo", "1.0")
            .file("module.py", "answer = 43\n")
            .write(Files.createDirectory(folder.resolve("2")));
    Result result = run("-s", one.toString(), "-s", two.toString(), "-j", "1");
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err()).contains("was built twice with different content");
  }

  @Test
  void rawKeepsTheBackendsOwnBytes() throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").write(folder);
    assertThat(run("-s", sdist.toString(), "--raw").exitCode()).isZero();
    JsonNode record = record("demo-1.0-py3-none-any.whl");
    assertThat(record.at("/wheel/sha256")).isEqualTo(record.at("/run/raw-sha256"));
    assertThat(record.at("/wheel/canonical").asBoolean()).isFalse();
    String raw = record.at("/wheel/sha256").asString();
    assertThat(run("-s", sdist.toString()).exitCode()).isZero();
    assertThat(record("demo-1.0-py3-none-any.whl").at("/run/raw-sha256").asString()).isEqualTo(raw);
    assertThat(record("demo-1.0-py3-none-any.whl").at("/wheel/sha256").asString())
        .isNotEqualTo(raw);
  }

  @Test
  void aRequirementsFileIsBuiltFromFindLinksAlone() throws IOException {
    Path links = Files.createDirectory(folder.resolve("links"));
    Path sdist = new SdistBuilder("demo", "1.0").write(links);
    Path file = folder.resolve("requirements.txt");
    String hash = Digest.of(Files.readAllBytes(sdist)).hash();
    Files.writeString(
        file,
        "Demo == 1.0 --hash=sha256:"
            + hash
            + "\nnever==1; python_version<'3'"
            + " --hash=sha256:"
            + hash
            + "\n");
    Result result =
        run(
            "-r",
            file.toString(),
            "--no-index",
            "--find-links",
            links.toString(),
            "--keep-sources");
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(Files.readAllBytes(wheel("demo-1.0.tar.gz"))).isEqualTo(Files.readAllBytes(sdist));
    Files.writeString(file, "demo==1.0 --hash=sha256:" + "0".repeat(64) + "\n");
    Result wrong = run("-r", file.toString(), "--no-index", "--find-links", links.toString());
    assertThat(wrong.exitCode()).isEqualTo(1);
    assertThat(wrong.err()).contains("error: " + file + ":1: ");
  }

  @Test
  void allBadLinesAreReportedAtOnce() throws IOException {
    Path file = folder.resolve("requirements.txt");
    Files.writeString(file, "-e ../other\nsix\nsix==1.0\ngit+https://example.invalid/x.git\n");
    Result result = run("-r", file.toString());
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(
            result.err().lines().map(line -> line.replaceAll(".*requirements.txt:(\\d):.*", "$1")))
        .containsExactlyInAnyOrder("1", "2", "3", "4");
  }

  @Test
  void wrongUsageIsOneLineAndExitCode2() {
    for (String[] wrong :
        new String[][] {
          {"--nonsense"},
          {"-j", "0", "-s", "x"},
          {"--sde", "soon", "-s", "x"},
          {"--as-of", "yesterday", "-s", "x"},
          {"--sandbox", "glass", "-s", "x"},
          {"--python", "/nowhere/python", "-s", "x"},
          {"-r", "/nowhere/requirements.txt"},
          {"-d", "/nowhere"},
          {"-q", "-v", "-s", "x"},
          {"-j", "many", "-s", "x"},
          {"--timeout", "99999999999", "-s", "x"}
        }) {
      Result result = run(wrong);
      assertThat(result.exitCode()).as(String.join(" ", wrong) + result.err()).isEqualTo(2);
      assertThat(result.err().lines()).as(result.err()).hasSize(1);
      assertThat(result.err()).startsWith("error: ").doesNotContain("Exception");
    }
  }

  @Test
  void everyOptionOfTheOriginalStillWorks() {
    PrintStream nowhere = new PrintStream(new ByteArrayOutputStream(), true, UTF_8);
    CommandSpec build =
        CommandLineRunner.asaman(new Console(Map.of(), nowhere, nowhere))
            .getSubcommands()
            .get("build")
            .getCommandSpec();
    assertThat(
            Stream.of(
                    "-s --source -d --directory -o --output -r --requirement --sde --no-hash"
                        .split(" "),
                    "--keep-sources --with-index --trusted-host --skip-build-deps".split(" "))
                .flatMap(Stream::of))
        .allMatch(option -> build.findOption(option) != null);
    assertThat(run("--version").out()).startsWith("asaman 1.");
  }

  @Test
  void theShortHelpOfVerifyFitsOneScreen() {
    assertThat(run("verify", "--help").out())
        .contains("--quick", "--repository", "--help-all")
        .doesNotContain("--index-url");
    assertThat(run("verify", "--help").out().lines()).hasSizeLessThan(50);
    assertThat(run("verify", "--help-all").out()).contains("--index-url");
  }

  @Test
  void theShortHelpOfBuildLeavesOutRareOptions() {
    assertThat(run("build", "--help").out())
        .contains("--hermetic", "--python PYTHON", "--help-all")
        .doesNotContain("--source-date-epoch");
    assertThat(run("build", "--help-all").out()).contains("--source-date-epoch");
  }

  @Test
  void aloneItSaysWhatItIsFor() {
    Result result = run();
    assertThat(result.exitCode()).isZero();
    assertThat(result.out())
        .startsWith("Is the Python wheel")
        .contains("asaman verify --quick", "--repository");
    assertThat(result.out()).isEqualTo(run("--help").out());
  }

  @Test
  void whatUsersOfPipTypeIsAnsweredWithWhatTheyMean() {
    assertThat(run("wheel").err()).contains("unknown command 'wheel'; use asaman build; ");
    assertThat(run("biuld").err()).contains("use build; ");
    assertThat(run("build", "--wheel-dir", "x").err()).contains("use --output; ");
  }

  @Test
  void aProjectIsBuiltFromTheSourceDistributionOfItsOwnBackend() throws Exception {
    Path sdist =
        new SdistBuilder("demo", "1.0")
            .backend(
                """
                import tarfile
                def get_requires_for_build_sdist(settings=None):
                    return []
                def build_sdist(folder, settings=None):
                    with tarfile.open(folder + "/demo-1.0.tar.gz", "w:gz") as archive:
                        archive.add(".", "demo-1.0")
                    return "demo-1.0.tar.gz"
                """)
            .write(folder);
    Path project = Files.createDirectory(folder.resolve("project"));
    new ProcessBuilder("tar", "-xf", sdist.toString(), "--strip-components=1")
        .directory(project.toFile())
        .start()
        .waitFor();
    Path junk = Files.createDirectory(project.resolve("cache"));
    Files.writeString(junk.resolve("CACHEDIR.TAG"), "");
    Result result = run("build", project.toString(), "--keep-sources");
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.out()).contains("pip install ").contains("demo-1.0-py3-none-any.whl");
    Path made = wheel("demo-1.0.tar.gz");
    Result again = run("build", project.toString(), "--keep-sources");
    assertThat(again.out()).contains("cached");
    Process listing = new ProcessBuilder("tar", "-tf", made.toString()).start();
    assertThat(new String(listing.getInputStream().readAllBytes(), UTF_8))
        .contains("demo-1.0/module.py")
        .doesNotContain("CACHEDIR.TAG");
  }

  @Test
  void theProjectsSettingsHoldUnlessTheCommandLineSaysOtherwise() throws IOException {
    Path sdist = new SdistBuilder("demo", "1.0").write(folder);
    Path settings = folder.resolve("asaman.toml");
    Files.writeString(settings, "source-date-epoch = \"2020-01-01\"\nkeep-sources = true\n");
    assertThat(run("build", sdist.toString()).exitCode()).isZero();
    assertThat(wheel("demo-1.0.tar.gz")).exists();
    assertThat(epoch()).isEqualTo("1577836800");
    assertThat(run("build", sdist.toString(), "--sde", "1500000000").exitCode()).isZero();
    assertThat(epoch()).isEqualTo("1500000000");
    Files.writeString(settings, "source-date-epoc = 3\n");
    assertThat(run("build", sdist.toString()).err())
        .contains(settings + ":1:1: unknown key 'source-date-epoc'; use 'source-date-epoch'");
    Files.writeString(settings, "python = \"./mine\"\n");
    assertThat(run("build", sdist.toString()).err()).contains("not the name of a program");
  }

  private String epoch() throws IOException {
    return record("demo-1.0-py3-none-any.whl")
        .at("/inputs/environment/SOURCE_DATE_EPOCH")
        .asString();
  }

  @Test
  void aPackageForOtherPythonsIsRefusedAsPipDoes() throws IOException {
    Path sdist =
        new SdistBuilder("demo", "1.0")
            .file(
                "PKG-INFO",
                "Metadata-Version: 2.1\nName: demo\nVersion: 1.0\nRequires-Python: >=99\n")
            .write(folder);
    Result result = run("-s", sdist.toString());
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err()).contains("but demo 1.0 requires >=99; ");
  }

  @Test
  void twoVersionsOfOneProjectAreRefusedAsPipDoes() throws IOException {
    Path file = folder.resolve("requirements.txt");
    String hash = " --hash=sha256:" + "0".repeat(64) + "\n";
    Files.writeString(file, "demo==1.0" + hash + "Demo==2.0" + hash);
    assertThat(run("build", file.toString()).err())
        .contains(file + ":2: demo==2.0 contradicts demo==1.0 in line 1; keep one of them");
  }

  @Test
  void aBuildPastItsTimeIsEnded() throws IOException {
    Path sdist =
        new SdistBuilder("demo", "1.0").backend("import time; time.sleep(300)").write(folder);
    Result result = run("-s", sdist.toString(), "--timeout", "2");
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err()).contains("timed out");
  }

  private Result run(String... arguments) {
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.remove("CI");
    return run(environment, arguments);
  }

  private Result run(Map<String, String> environment, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Map<String, String> plain = new HashMap<>(environment);
    plain.put("TERM", "dumb");
    Console console =
        new Console(plain, new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
    List<String> all = new ArrayList<>(List.of(arguments));
    if (arguments.length > 0 && !arguments[0].startsWith("--")) {
      all.addAll(List.of("-o", folder.resolve("wheels").toString()));
      if (!all.contains("--store")) {
        Answers.putInto(folder.resolve("store"), plain);
        all.addAll(List.of("--store", folder.resolve("store").toString()));
      }
    }
    int exitCode = new CommandLineRunner("asaman", console).run(all.toArray(String[]::new));
    return new Result(exitCode, out.toString(UTF_8), err.toString(UTF_8));
  }

  private Path wheel(String name) {
    return folder.resolve("wheels").resolve(name);
  }

  private JsonNode record(String wheel) throws IOException {
    return JSON.readTree(Files.readString(wheel(wheel + ".build.json")));
  }
}
