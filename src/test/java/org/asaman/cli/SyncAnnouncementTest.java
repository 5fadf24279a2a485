package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.asaman.cli.SyncedProjectFixture.formatPinnedRequirement;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what `asaman sync` says about long compilations and about releases without a usable sdist.
final class SyncAnnouncementTest {
  private static final String PLATFORM =
      "manylinux2014_" + System.getProperty("os.arch").replace("amd64", "x86_64");
  private static final String MUCH_C = "int x;\n".repeat(45_000);

  /// Takes more than three minutes on any machine, so a published wheel is offered for it.
  private static final String HUGE_C = ";".repeat(5_000_000);

  @TempDir Path tempDir;
  private LockAndBuildCommandFixture fixture;

  @BeforeEach
  void createProject() {
    fixture = new LockAndBuildCommandFixture(tempDir);
    fixture.writeFile("app/asaman.toml", "[sync.\"requirements.txt\"]\nhermetic = false\n");
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  private void writeRequirements(String... lines) {
    fixture.writeFile("app/requirements.txt", String.join("", lines));
  }

  private static SdistBuilder sdist(String name) {
    return new SdistBuilder(name, "1.0");
  }

  /// Publishes an sdist and a wheel for `platform`, and returns their requirement line.
  private String publish(String name, SdistBuilder sdist, String platform) {
    return formatPinnedRequirement(
        name,
        fixture.publishSdist(sdist, name, "1.0"),
        fixture.publishWheel(
            name + "-1.0-py3-none-" + platform + ".whl",
            name,
            "1.0",
            LockAndBuildCommandFixture.SDIST_UPLOAD_TIME));
  }

  private String publishSdistOnly(String name, SdistBuilder sdist) {
    return formatPinnedRequirement(name, fixture.publishSdist(sdist, name, "1.0"));
  }

  private String publishWheelOnly(String name) {
    return formatPinnedRequirement(name, fixture.publishWheel(name, "1.0"));
  }

  /// Publishes a wheel whose metadata has `fields`, which the index serves beside it.
  private Path publishWheelWithMetadata(String name, String fields) {
    Path wheel = fixture.publishWheel(name, "1.0");
    String metadata = "Metadata-Version: 2.1\nName: " + name + "\nVersion: 1.0\n" + fields;
    String hash = FakeIndex.sha256(metadata.getBytes(UTF_8));
    fixture
        .index
        .remove(name)
        .add(
            name,
            wheel.getFileName().toString(),
            LockAndBuildCommandFixture.readBytes(wheel),
            Map.of("core-metadata", Map.of("sha256", hash)))
        .addPage("/files/" + wheel.getFileName() + ".metadata", "text/plain", metadata);
    return wheel;
  }

  private CliTestRunner.Result sync(String... options) {
    return fixture.run(
        Stream.concat(
                Stream.of("sync", tempDir.resolve("app").toString(), "--no-install"),
                Stream.of(options))
            .toArray(String[]::new));
  }

  private long downloadsOf(String name) {
    return fixture.index.countRequests("/files/" + name + "-1.0.tar.gz");
  }

  @Test
  void namesAllPackagesOnceBeforeAnyCompiles() {
    writeRequirements(
        publish("bundler", sdist("bundler").file("vendor/lib/configure", ""), PLATFORM),
        publish("large", sdist("large").file("src/large.c", HUGE_C), PLATFORM),
        publish("small", sdist("small").file("small.c", "int x;\n"), PLATFORM));

    String output = assertExitCode(0, sync("-v", "--fix"));

    assertThat(output)
        .containsOnlyOnce("compiling ")
        .containsOnlyOnce("press Ctrl-C and run:\n")
        .containsPattern(
            "note: compiling bundler, large may take about \\d+ minutes\n"
                + "  bundler: about 1 minute\n  large: about \\d+ minutes\n");
    for (String name : List.of("bundler", "large", "small")) {
      assertThat(output)
          .containsSubsequence(
              "--no-install -v --fix",
              " --only-binary large\n",
              "asaman sync --no-binary large ",
              "build  " + name + " 1.0");
      assertThat(downloadsOf(name)).isOne();
    }
    assertExitCode(
        0,
        sync("--fix", "--only-binary", "bundler,large", "--accept", "--reason=test"),
        "2 downloaded");
  }

  @Test
  void delaysCompilersUntilTheLastSdistIsRead() {
    writeRequirements(
        publish("late", sdist("late").file("a.c", MUCH_C), PLATFORM),
        publish("small", sdist("small"), PLATFORM));
    fixture.index.injectFaults(
        "/files/late-1.0.tar.gz", new FakeIndex.Fault.Delay(Duration.ofSeconds(4)));

    assertThat(assertExitCode(0, sync("-v")))
        .containsSubsequence("note: compiling late may take", "build  small 1.0");
    assertThat(downloadsOf("late")).isOne();
  }

  @Test
  void namesBuildWhenItStartsIfTheFirstDownloadFailed() {
    writeRequirements(publish("large", sdist("large").file("a.c", MUCH_C), PLATFORM));
    fixture.index.injectFaults(
        "/files/large-1.0.tar.gz", new FakeIndex.Fault.Status(503, Map.of()));

    assertThat(assertExitCode(0, sync())).containsOnlyOnce("note: compiling large may take");
  }

  @Test
  void dryRunNamesThemWithoutRunningOrWritingAnything() throws IOException {
    writeRequirements(
        publish(
            "large", sdist("large").file("a.c", HUGE_C).appendToBackend("assert False"), PLATFORM),
        publish("grpcio", sdist("grpcio"), PLATFORM),
        publish("pure", sdist("pure").file("data/a.c", MUCH_C), "any"),
        publishWheelOnly("closed"));

    assertThat(assertExitCode(1, sync("--dry-run", "-v")))
        .containsSubsequence(
            "note: compiling grpcio, large may take about",
            " --only-binary closed,grpcio,large\n",
            "error: cannot build closed 1.0\n",
            "  closed @ git+URL@COMMIT\n",
            "hint: to use the published wheel instead, run:\n",
            " --only-binary closed\n")
        .doesNotContain("--dry-run", "build  large");

    assertThat(List.of(downloadsOf("large"), downloadsOf("grpcio"), downloadsOf("pure")))
        .containsExactly(1L, 0L, 0L);
    try (Stream<Path> files = Files.list(tempDir.resolve("app"))) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .containsExactlyInAnyOrder("asaman.toml", "requirements.txt");
    }
  }

  @Test
  void judgesReleaseWithoutWheelsByItsBuildScripts() {
    Path _ = fixture.publishWheel("headers", "1.0");
    writeRequirements(
        publishSdistOnly(
            "headers", sdist("headers").file("a.h", MUCH_C).file("setup.py", "import skbuild")),
        publishSdistOnly(
            "data", sdist("data").file("a.c", MUCH_C).file("configure", "").file("Cargo.toml", "")),
        publishSdistOnly(
            "large", sdist("large").file("a.c", MUCH_C).file("setup.py", "ext_modules=[]")),
        publishSdistOnly(
            "rust",
            sdist("rust").file("Cargo.toml", "").file("setup.py", "import setuptools_rust")));

    assertThat(assertExitCode(0, sync("--dry-run"), "note: compiling large, rust may take"))
        .doesNotContain("--only-binary");
  }

  @Test
  void weighsEachKindOfSource() {
    writeRequirements(
        publish("cpp", sdist("cpp").file("a.cpp", "int x;\n".repeat(9_000)), PLATFORM),
        publish("few", sdist("few").file("a.c", "int x;\n".repeat(9_000)), PLATFORM),
        publish(
            "generated",
            sdist("generated").file("a.c", "/* Generated by Cython */" + MUCH_C),
            PLATFORM),
        publish(
            "packed",
            sdist("packed").file("deps/lib.tar.gz", "").file("setup.py", "run('./configure')"),
            PLATFORM),
        publish("pyx", sdist("pyx").file("a.pyx", "x = 1\n".repeat(16_500)), PLATFORM),
        publish("table", sdist("table").file("a.c", "0x00, 0x01,\n".repeat(200_000)), PLATFORM),
        publish("tested", sdist("tested").file("tests/a.c", MUCH_C), PLATFORM),
        publish(
            "typed",
            sdist("typed").file("a.py", "x = 1\n".repeat(31_500)).file("setup.py", "mypycify()"),
            PLATFORM));

    assertExitCode(0, sync("--dry-run"), "note: compiling cpp, packed, pyx, typed may take");
  }

  /// Publishes a package with 8,000 lines in `src/NAME/core.py`, and 500 in `src/NAME/hot.py`.
  private String publishPython(String name, String buildFile, String content) {
    return publish(
        name,
        sdist(name)
            .file("src/" + name + "/core.py", "x = 1\n".repeat(12_000))
            .file("src/" + name + "/hot.py", "x = 1\n".repeat(500))
            .file(buildFile, content),
        PLATFORM);
  }

  @Test
  void countsOnlyThePythonFilesThatTheBuildCompiles() {
    String hook = "[tool.hatch.build.targets.wheel.hooks.mypyc]\n";
    writeRequirements(
        publishPython("hatched", "pyproject.toml", hook + "exclude = ['/src/hatched/hot.py']"),
        publishPython("excluded", "pyproject.toml", hook + "exclude = ['core.py']"),
        publishPython("included", "pyproject.toml", hook + "include = ['src/*/hot.py']"),
        publishPython("plugged", "pyproject.toml", "[tool.hatch.build.hooks.cython]"),
        publishPython("searched", "setup.py", "SKIP = 'hot.py'; mypycify(src.rglob(PATTERN))"),
        publish(
            "scripted",
            sdist("scripted")
                .file("pyproject.toml", "[tool.poetry.build]\nscript = 'ext.py'")
                .file("ext.py", "cythonize(['core.py'])")
                .file("core.py", "x = 1\n".repeat(12_000)),
            PLATFORM),
        publishPython("named", "setup.py", "mypycify(['src/named/hot.py'])"),
        publishPython("globbed", "setup.py", "cythonize('src/**/*.py')"),
        publishPython("partial", "setup.py", "package_data = ['*.py']; cythonize('*.pyx')"));

    assertExitCode(
        0,
        sync("--dry-run"),
        "note: compiling globbed, hatched, plugged, scripted, searched may take");
  }

  @Test
  void keepsOneJobForTheLongestBuild() {
    writeRequirements(
        publishExtension("first", 900),
        publishExtension("second", 900),
        publishExtension("third", 900),
        publishExtension("widest", 9_000));

    String output = assertExitCode(0, sync("-v", "--jobs", "2"));

    // Packages get ready in any order, so shorter builds may start earlier, but only one at a time.
    assertThat(output).contains("build  widest 1.0");
    int runningBuilds = 0;
    for (String line : output.substring(0, output.indexOf("build  widest 1.0")).lines().toList()) {
      runningBuilds += line.contains("build  ") ? 1 : 0;
      runningBuilds -= line.contains("built   ") ? 1 : 0;
      assertThat(runningBuilds).as(output).isBetween(0, 1);
    }
  }

  private String publishExtension(String name, int statements) {
    return publish(
        name,
        sdist(name).file("a.c", "int x;\n".repeat(statements)).file("setup.py", "ext_modules=[]"),
        PLATFORM);
  }

  @Test
  void suggestsOnlyWheelsThatFit() {
    writeRequirements(
        publish("foreign", sdist("foreign").file("a.c", HUGE_C), "win_amd64"),
        publish("large", sdist("large").file("a.c", HUGE_C), PLATFORM));

    assertExitCode(0, sync("--dry-run"), "compiling foreign, large", " --only-binary large\n");
  }

  @Test
  void namesPackagesOfEveryPythonWithTheWheelsThatFitIt() {
    fixture.writeFile("app/asaman.toml", "");
    Path wheel =
        fixture.publishWheel(
            "large-1.0-cp313-cp313-" + PLATFORM + ".whl",
            "large",
            "1.0",
            LockAndBuildCommandFixture.SDIST_UPLOAD_TIME);
    writeRequirements(
        formatPinnedRequirement(
            "large",
            fixture.publishSdist(sdist("large").file("a.c", HUGE_C), "large", "1.0"),
            wheel),
        publish("newer", sdist("newer").file("a.c", HUGE_C), PLATFORM)
            .replace("==1.0", "==1.0 ; python_version >= '3.14'"));

    assertExitCode(
        0,
        sync("--dry-run", "--python", "3.13", "--python", "3.14"),
        "compiling large, newer may take",
        " --only-binary large:3.13,newer\n");
  }

  @Test
  void suggestsNoOptionUnderLocked() throws IOException {
    // A difference from the published module would get a warning with hints of its own.
    String publishedModule = "# large-1.0-py3-none-" + PLATFORM + ".whl\n";
    SdistBuilder sdist = sdist("large").file("a.c", HUGE_C).file("module.py", publishedModule);
    writeRequirements(publish("large", sdist, PLATFORM));
    assertExitCode(0, sync(), "compiling large");
    org.apache.commons.io.file.PathUtils.deleteDirectory(tempDir.resolve("app/wheels"));

    assertThat(assertExitCode(0, sync("--dry-run"))).doesNotContain("compiling");
    assertThat(
            assertExitCode(
                0,
                fixture.runWithCache(
                    "empty", "sync", tempDir.resolve("app").toString(), "--no-install", "--locked"),
                "compiling large"))
        .doesNotContain("--only-binary");
  }

  @Test
  void leavesFailedDownloadToTheBuild() {
    writeRequirements(
        publish("gone", sdist("gone"), PLATFORM),
        publish("large", sdist("large").file("a.c", MUCH_C), PLATFORM));
    fixture.index.injectFaults(
        "/files/gone-1.0.tar.gz",
        Collections.nCopies(10, new FakeIndex.Fault.Status(404, Map.of()))
            .toArray(FakeIndex.Fault[]::new));

    assertExitCode(
        0, sync("--dry-run"), "cannot tell how long these builds take: gone", "compiling large");
    assertExitCode(1, sync(), "compiling large", "error: ", "gone-1.0.tar.gz");
  }

  @Test
  void dryRunSucceedsIfTheIndexRefuses() {
    writeRequirements(publish("large", sdist("large").file("a.c", MUCH_C), PLATFORM));
    fixture.index.requireAuthorization("Basic other");

    assertExitCode(0, sync("--dry-run"), " + large==1.0", "cannot tell how long");
  }

  @Test
  void suggestsRepositoryOfReleaseWithoutSdist() {
    writeRequirements(
        formatPinnedRequirement(
            "closed",
            publishWheelWithMetadata(
                "closed", "Project-URL: Source, https://github.com/team/closed/tree/main\n")),
        formatPinnedRequirement(
            "hostile",
            publishWheelWithMetadata(
                "hostile",
                "Project-URL: Source, https://github.com/a/$(id)\nHome-page: https://other.example/a/b\n")));

    assertThat(assertExitCode(1, sync(), "--only-binary closed,hostile\n"))
        .containsSubsequence(
            "hint: to build closed from git (check the URL, fill in COMMIT)",
            "requirements.txt:1 with:\n  closed @ git+https://github.com/team/closed@COMMIT\n",
            "hint: to build hostile from git (fill in URL and COMMIT)",
            "  hostile @ git+URL@COMMIT\n")
        .doesNotContain("$(id)", "other.example");
  }

  @Test
  void suggestsNewLockIfTheIndexHasTheSdistByNow() {
    writeRequirements(publishWheelOnly("late"));
    Path _ = fixture.publishSdist("late", "1.0");

    assertExitCode(1, sync(), "to build late from late-1.0.tar.gz, which the index has");
  }

  @Test
  void suggestsNoBuildOfPackageThatIsOnlyForWindows() {
    Path wheel =
        fixture.publishWheel(
            "native-1.0-py3-none-win_amd64.whl",
            "native",
            "1.0",
            LockAndBuildCommandFixture.SDIST_UPLOAD_TIME);
    writeRequirements(formatPinnedRequirement("native", wheel));

    for (CliTestRunner.Result result : List.of(sync(), sync("--only-binary", "native"))) {
      assertThat(assertExitCode(1, result, "sys_platform"))
          .doesNotContain("from git", "build it from source", "another version");
    }
  }

  @Test
  void suggestsRepositoryOnlyIfTheSdistIsAtFault() {
    SdistBuilder empty = sdist("empty");
    empty.file(
        "backend/own.py",
        empty.files().get("backend/own.py").replace("NAME + \".py\"", "info + \"/notes\""));
    Path _ = fixture.publishSdist("omitted", "1.0");
    writeRequirements(publishWheelOnly("omitted"));
    assertThat(assertExitCode(1, sync(), "cannot build omitted")).doesNotContain("omitted @");
    writeRequirements(
        publish("empty", empty, "any"),
        publish("failing", sdist("failing").appendToBackend("assert False"), "any"),
        publishSdistOnly(
            "partial",
            sdist("partial")
                .file(
                    "PKG-INFO",
                    "Metadata-Version: 2.1\nName: partial\nVersion: 1.0\n"
                        + "Home-page: https://gitlab.com/team/partial\n")
                .appendToBackend("open('requirements.txt')")));

    assertThat(assertExitCode(1, sync(), "3 packages failed"))
        .contains("  empty @ git+URL@COMMIT\n")
        .contains("  partial @ git+https://gitlab.com/team/partial@COMMIT\n")
        .doesNotContain("failing @");
  }
}
