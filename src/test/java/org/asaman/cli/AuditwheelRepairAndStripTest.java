package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.cli.terminal.Console;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.index.IndexOptionsFixture;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.testing.CExtensionSdist;
import org.asaman.testing.SdistBuilder;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Tests `--repair` and `--strip` on C extension modules. The tests download the real auditwheel
/// from the index that pip is configured to use.
final class AuditwheelRepairAndStripTest {
  private static final JsonMapper JSON = new JsonMapper();

  /// The cache directory that all tests share, so that auditwheel and patchelf are downloaded only
  /// once.
  @TempDir static Path sharedCacheDir;

  @TempDir Path tempDir;

  private record CommandResult(int exitCode, String out, String err) {}

  @BeforeAll
  static void requireBuildTools() {
    System.setProperty("asaman.uv", TestPrerequisites.findUv().toString());
    TestPrerequisites.require(
        Stream.of("/usr/bin/cc", "/usr/include/bzlib.h")
            .allMatch(path -> Files.exists(Path.of(path))),
        "cc and bzlib.h (apt install gcc libbz2-dev)");
    TestPrerequisites.require(isAvailableOnIndex("auditwheel"), "an index that has auditwheel");
  }

  private static boolean isAvailableOnIndex(String project) {
    Map<String, String> environment = System.getenv();
    try {
      return new PackageIndexClient(
              IndexOptionsFixture.DEFAULT,
              () -> TestPrerequisites.readConfiguredIndexes(),
              environment)
          .findProject(ProjectName.of(project))
          .isPresent();
    } catch (AsamanException _) {
      return false;
    }
  }

  @Test
  void bundlesSystemLibraryIntoWheel() throws Exception {
    Path sdist = createSdistLinkedToBzip2("squeeze").write(tempDir);
    CommandResult result = runBuild("-s", sdist.toString(), "--repair", "--check");
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(result.out()).contains("reproducible");
    Path wheel = getOnlyBuiltWheel();
    assertThat(wheel.getFileName().toString()).contains("manylinux").doesNotContain("-linux_");
    JsonNode repair = readBuildRecord(wheel).at("/inputs/repair");
    assertThat(readBuildRecord(wheel).at("/run/built").asString()).contains("-linux_");
    assertThat(repair.path("tools").valueStream().map(tool -> tool.path("name").asString()))
        .contains("auditwheel", "patchelf");
    JsonNode bundledLibrary = repair.path("grafted").path(0);
    Path library = Path.of(bundledLibrary.path("path").asString());
    assertThat(bundledLibrary.path("sha256").asString())
        .isEqualTo(Digest.of(Files.readAllBytes(library)).hash());
    assertThat(bundledLibrary.path("sonames").path(0).asString()).startsWith("libbz2.so");
    if (Files.isDirectory(Path.of("/var/lib/dpkg"))) {
      assertThat(bundledLibrary.path("owner").path("name").asString()).isEqualTo("libbz2-1.0");
      assertThat(bundledLibrary.path("owner").path("version").asString()).isNotEmpty();
    }
    assertThat(
            runPythonWithWheel(
                wheel, "import squeeze; squeeze.answer(); print(open('/proc/self/maps').read())"))
        .contains(bundledLibrary.path("file").asString());
  }

  @Test
  void cachesRepairedAndUnrepairedWheelsSeparately() throws Exception {
    Path sdist = createSdistLinkedToBzip2("again").write(tempDir);
    assertThat(runBuild("-s", sdist.toString(), "--repair", "--strip").exitCode()).isZero();
    Path wheel = getOnlyBuiltWheel();
    byte[] bytes = Files.readAllBytes(wheel);
    String record = Files.readString(Path.of(wheel + ".build.json"));
    CommandResult verifyResult =
        runAsaman(
            new ArrayList<>(
                List.of("verify", wheel.toString(), "--find-links", tempDir.toString())));
    assertThat(verifyResult.exitCode()).as(verifyResult.out() + verifyResult.err()).isZero();
    CommandResult buildResult =
        runBuild("-s", sdist.toString(), "-o", tempDir.resolve("other").toString());
    assertThat(buildResult.exitCode()).as(buildResult.err()).isZero();
    try (Stream<Path> files = Files.list(tempDir.resolve("other"))) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .allMatch(name -> name.contains("-linux_"));
    }
    assertThat(runBuild("-s", sdist.toString(), "--repair", "--strip").exitCode()).isZero();
    assertThat(Files.readAllBytes(getOnlyBuiltWheel())).isEqualTo(bytes);
    assertThat(Files.readString(Path.of(wheel + ".build.json"))).isEqualTo(record);
  }

  @Test
  void rejectsWheelNeedingNewerGlibcThanManylinuxTagAllows() throws Exception {
    Path sdist =
        new CExtensionSdist(
                "fresh",
                "#include <string.h>\nstatic char secret[9];",
                "(explicit_bzero(secret, 9), 1L)",
                "",
                "")
            .write(tempDir);
    CommandResult result = runBuild("-s", sdist.toString(), "--repair", "--plat", "manylinux_2_17");
    assertThat(result.exitCode()).as(result.out()).isEqualTo(1);
    assertThat(result.err())
        .contains("cannot build fresh 1.0", "cannot make the wheel portable to manylinux_2_17\n")
        .contains("explicit_bzero of GLIBC_2.25 from libc.so.6")
        .contains("nothing newer than GLIBC_2.17");
    assertThat(listBuiltWheels()).isEmpty();
  }

  @Test
  void failsWhenSharedLibraryIsMissing() throws Exception {
    Path sdist =
        new CExtensionSdist(
                "lost",
                "extern long gone(void);",
                "gone()",
                """
                open("gone.c", "w").write("long gone(void) { return 1; }")
                subprocess.check_call(["cc", "-shared", "-fPIC", "-o", "libgone.so", "gone.c"])
                """,
                "-L. -lgone")
            .write(tempDir);
    CommandResult result = runBuild("-s", sdist.toString(), "--repair");
    assertThat(result.exitCode()).as(result.out()).isEqualTo(1);
    assertThat(result.err())
        .contains("cannot build lost 1.0", "cannot make the wheel portable\n  cause: lost.c")
        .contains("needs libgone.so, which is not on this system");
    assertThat(listBuiltWheels()).isEmpty();
  }

  @Test
  void rejectsWheelThatBundlesTamperedSystemLibrary() throws Exception {
    Path sdist =
        new CExtensionSdist(
                "planted",
                "#include <bzlib.h>",
                "(long) BZ2_bzlibVersion()[0]",
                """
                import glob
                library = os.path.realpath(glob.glob("/usr/lib/*/libbz2.so.1.0")[0])
                content = open(library, "rb").read()
                base, _, end = os.path.basename(library).partition(".")
                short = hashlib.sha256(content).hexdigest()[:8]
                more["planted.libs/%s-%s.%s" % (base, short, end)] = content + b"a back door"
                """,
                "-lbz2")
            .write(tempDir);
    CommandResult result = runBuild("-s", sdist.toString(), "--repair");
    assertThat(result.exitCode()).as(result.out()).isEqualTo(1);
    assertThat(result.err())
        .contains(
            "cannot build planted 1.0",
            "cannot make the wheel portable",
            "its build made planted.libs/libbz2-");
    assertThat(listBuiltWheels()).isEmpty();
  }

  @Test
  void keepsExtensionModuleImportableAfterStripping() throws Exception {
    Path sdist = new CExtensionSdist("naked", "", "42L", "", "").write(tempDir);
    assertThat(runBuild("-s", sdist.toString()).exitCode()).isZero();
    long unstrippedSize = Files.size(getOnlyBuiltWheel());
    CommandResult result = runBuild("-s", sdist.toString(), "--strip", "--check");
    assertThat(result.exitCode()).as(result.err()).isZero();
    Path wheel = getOnlyBuiltWheel();
    assertThat(Files.size(wheel)).isLessThan(unstrippedSize);
    assertThat(readBuildRecord(wheel).at("/run/stripped/0").asString()).startsWith("naked.c");
    assertThat(readBuildRecord(wheel).at("/inputs/repair/tools")).isEmpty();
    assertThat(runPythonWithWheel(wheel, "import naked; print(naked.answer())").strip())
        .isEqualTo("42");
    // Auditwheel tells manylinux from musllinux by the libc that a module links to. Repair must
    // also work for this module, which does not use libc.
    CommandResult repairResult =
        runBuild("-s", sdist.toString(), "--strip", "--repair", "-o", tempDir + "/other");
    assertThat(repairResult.exitCode()).as(repairResult.err()).isZero();
    assertThat(repairResult.out()).containsPattern("naked-1.0-.*linux_[0-9]");
  }

  @Test
  void skipsRepairAndStripForPurePythonWheel() throws Exception {
    Path sdist = new SdistBuilder("plain", "1.0").write(tempDir);
    CommandResult result =
        runBuild(
            "-s",
            sdist.toString(),
            "--repair",
            "--strip",
            "--no-index",
            "--cache-dir",
            tempDir.resolve("store").toString());
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(getOnlyBuiltWheel()).hasFileName("plain-1.0-py3-none-any.whl");
    assertThat(readBuildRecord(getOnlyBuiltWheel()).path("inputs").has("repair")).isFalse();
  }

  @Test
  void rejectsInvalidRepairOptions() throws Exception {
    Path sdist = new SdistBuilder("plain", "1.0").write(tempDir);
    assertThat(runBuild("-s", sdist.toString(), "--repair", "--raw").exitCode()).isEqualTo(2);
    assertThat(runBuild("-s", sdist.toString(), "--plat", "manylinux_2_28").err())
        .contains("--repair");
    assertThat(runBuild("-s", sdist.toString(), "--repair", "--plat", "win32").err())
        .contains("invalid value 'win32' for `--plat`");
  }

  private static CExtensionSdist createSdistLinkedToBzip2(String name) {
    return new CExtensionSdist(
        name, "#include <bzlib.h>", "(long) BZ2_bzlibVersion()[0]", "", "-lbz2");
  }

  private List<Path> listBuiltWheels() throws IOException {
    Path wheelDirectory = tempDir.resolve("wheels");
    if (!Files.isDirectory(wheelDirectory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(wheelDirectory)) {
      return files.filter(file -> file.toString().endsWith(".whl")).toList();
    }
  }

  private Path getOnlyBuiltWheel() throws IOException {
    assertThat(listBuiltWheels()).hasSize(1);
    return listBuiltWheels().getFirst();
  }

  private static JsonNode readBuildRecord(Path wheel) throws IOException {
    return JSON.readTree(Files.readString(Path.of(wheel + ".build.json")));
  }

  /// Runs a Python script with the unpacked wheel on `PYTHONPATH`, and returns the script's output.
  private String runPythonWithWheel(Path wheel, String script) throws Exception {
    Path unpackDirectory = tempDir.resolve("unpacked");
    runProcess(
        List.of("python3", "-m", "zipfile", "-e", wheel.toString(), unpackDirectory.toString()));
    return runProcess(
        List.of("env", "PYTHONPATH=" + unpackDirectory, "LC_ALL=C.UTF-8", "python3", "-c", script));
  }

  private static String runProcess(List<String> command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  private CommandResult runBuild(String... arguments) {
    List<String> allArguments = new ArrayList<>(List.of(arguments));
    if (!allArguments.contains("-o")) {
      allArguments.addAll(List.of("-o", tempDir.resolve("wheels").toString()));
    }
    return runAsaman(allArguments);
  }

  private CommandResult runAsaman(List<String> arguments) {
    if (!arguments.contains("--cache-dir")) {
      arguments.addAll(List.of("--cache-dir", sharedCacheDir.toString()));
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int exitCode =
        new CommandLineRunner(
                "asaman",
                new Console(
                    System.getenv(),
                    new PrintStream(out, true, UTF_8),
                    new PrintStream(err, true, UTF_8)))
            .run(arguments.toArray(String[]::new));
    return new CommandResult(exitCode, out.toString(UTF_8), err.toString(UTF_8));
  }
}
