package org.asaman.cli;

import static org.asaman.cli.ErrorOutputAssertions.assertOnlyErrors;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.HostRootfsBuilder;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Tests `asaman build --root` with a small root file system assembled from the host's files.
final class BuildInRootFileSystemTest {
  /// Python code that runs during a test build and writes the visible directory listings into the
  /// wheel, so that tests can check what the build saw.
  private static final String RECORD_FILE_SYSTEM_SCRIPT =
      """
      import os, pathlib, platform
      seen = [sorted(os.listdir("/")), pathlib.Path("/etc/os-release").read_text(),
          pathlib.Path("/opt/marker").read_text(), sorted(os.listdir("/home") if os.path.exists("/home") else []),
          sorted(os.listdir("/etc")), pathlib.Path("/etc/passwd").read_text()]
      open("module.py", "a").write("seen = " + repr(seen))
      """;

  @TempDir static Path sharedTempDir;
  @TempDir Path tempDir;

  private static Path rootfs;

  @BeforeAll
  static void createRootfs() throws IOException {
    rootfs = HostRootfsBuilder.createWithPython(sharedTempDir.resolve("root"));
    Files.createDirectories(rootfs.resolve("opt"));
    Files.writeString(rootfs.resolve("opt/marker"), "of the root");
    Files.createDirectories(rootfs.resolve("home/someone"));
  }

  @Test
  void buildsSameWheelInBubblewrapAndDefaultSandbox() throws IOException {
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      Path sdist =
          new SdistBuilder("demo", "1.0").appendToBackend(RECORD_FILE_SYSTEM_SCRIPT).write(tempDir);
      List<String> hashes = new ArrayList<>();
      for (String sandboxMode : List.of("bwrap", "auto")) {
        CliTestRunner.Result result =
            fixture.runWithCache(
                sandboxMode,
                "-s",
                sdist.toString(),
                "--root",
                rootfs.toString(),
                "--sandbox",
                sandboxMode,
                "-o",
                tempDir.resolve("wheels").toString());
        assertThat(result.exitCode()).as(result.err()).isZero();
        JsonNode record = readBuildRecord("demo-1.0-py3-none-any.whl");
        hashes.add(record.at("/wheel/sha256").asString());
        assertThat(record.at("/inputs/root/digest").asString()).matches("[0-9a-f]{64}/[0-9]+");
        assertThat(record.at("/inputs/root/system").asString()).isEqualTo("A small root");
        assertThat(record.at("/inputs/toolchain")).isEmpty();
      }
      assertThat(hashes.stream().distinct()).as(hashes.toString()).hasSize(1);
      assertThat(readBuiltModule())
          .contains("'of the root'", "A small root", "build:x:1000:1000", "'ld.so.preload'")
          .doesNotContain("someone");
    }
  }

  @Test
  void rebuildsWhenRootfsContentChanges() throws IOException {
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      Path sdist = new SdistBuilder("demo", "1.0").write(tempDir);
      Path marker = rootfs.resolve("opt/marker");
      String[] buildArguments = {
        "-s",
        sdist.toString(),
        "--root",
        rootfs.toString(),
        "-o",
        tempDir.resolve("wheels").toString()
      };
      assertThat(fixture.runWithCache("store", buildArguments).out()).contains("built");
      assertThat(fixture.runWithCache("store", buildArguments).out()).contains("cached");
      Files.writeString(marker, "of another root");
      try {
        assertThat(fixture.runWithCache("store", buildArguments).out()).contains("built");
      } finally {
        Files.writeString(marker, "of the root");
      }
    }
  }

  @Test
  void installsBuildDependenciesInsideRootfs() throws IOException {
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      fixture.publishWheel("tool", "1.0");
      Path sdist =
          fixture.publishSdist(
              new SdistBuilder("demo", "1.0")
                  .appendToBackend("import importlib.metadata as m; m.version('tool')"),
              "demo",
              "1.0",
              "tool");
      CliTestRunner.Result result =
          fixture.runWithCache(
              "store",
              "-r",
              fixture.writeRequirements(sdist).toString(),
              "--root",
              rootfs.toString(),
              "-o",
              tempDir.resolve("wheels").toString());
      assertThat(result.exitCode()).as(result.err()).isZero();
      assertThat(
              readBuildRecord("demo-1.0-py3-none-any.whl")
                  .at("/inputs/build-requirements/0/filename")
                  .asString())
          .startsWith("tool-1.0");
    }
  }

  @Test
  void runsRootfsProgramsInsideUserNamespace() throws IOException {
    Path envExecutable = rootfs.resolve("usr/bin/env");
    byte[] originalBytes = Files.readAllBytes(envExecutable);
    Files.writeString(
        envExecutable,
        "#!/bin/sh\nread map < /proc/self/uid_map; echo \"map: $map\" >&2; exit 1\n");
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      Path sdist = new SdistBuilder("demo", "1.0").write(tempDir);
      assertThat(buildExpectingError(fixture, sdist, "--root", rootfs.toString()))
          .contains("map: ")
          .doesNotContain("4294967295");
    } finally {
      Files.write(envExecutable, originalBytes);
    }
  }

  @Test
  void reportsUnusableRootfsAsOneError() throws IOException {
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      Path sdist = new SdistBuilder("demo", "1.0").write(tempDir);
      Path emptyDirectory = Files.createDirectory(tempDir.resolve("empty"));
      assertThat(
              buildExpectingError(fixture, sdist, "--root", tempDir.resolve("nowhere").toString()))
          .contains("nowhere: the root file system to build in was not found");
      assertThat(buildExpectingError(fixture, sdist, "--root", sdist.toString()))
          .contains("the program `sh` is missing");
      assertThat(
              buildExpectingError(
                  fixture, sdist, "--root", rootfs.toString(), "--sandbox", "unshare"))
          .contains("`--root` works only with the bubblewrap sandbox");
      assertThat(buildExpectingError(fixture, sdist, "--root", emptyDirectory.toString()))
          .contains("`sh` is missing, and every build needs it");
      assertThat(
              buildExpectingError(
                  fixture, sdist, "--root", rootfs.toString(), "--python", "python2.7"))
          .contains("python2.7: Python interpreter not found on PATH");
      assertThat(
              buildExpectingError(fixture, sdist, "--root", rootfs.toString(), "--sandbox", "none"))
          .contains("`--root` and `--sandbox none` cannot be combined");
    }
  }

  /// The test image mimics pypa/manylinux: `python3` is not on `PATH`, and `/opt/python` holds
  /// absolute symlinks to the interpreters.
  @Test
  void selectsNewestStablePythonInManylinuxImage() throws IOException {
    Path image = HostRootfsBuilder.createWithPython(tempDir.resolve("image"));
    Path bin = Files.createDirectories(image.resolve("opt/_internal/final/bin"));
    Files.move(image.resolve("usr/bin/python3"), bin.resolve("python"));
    Files.createSymbolicLink(bin.resolveSibling("lib"), Path.of("/usr/lib"));
    Path betaPython =
        Files.createDirectories(image.resolve("opt/_internal/beta/bin")).resolve("python");
    Files.writeString(
        betaPython,
        """
        #!/opt/_internal/final/bin/python
        import platform, sys
        platform.python_version = lambda: "3.99.0b1"
        platform.python_version_tuple = lambda: ("3", "99", "0b1")
        exec(sys.argv[-1])
        """);
    assertThat(betaPython.toFile().setExecutable(true, false)).isTrue();
    Path symlinkDirectory = Files.createDirectories(image.resolve("opt/python"));
    Files.createSymbolicLink(
        symlinkDirectory.resolve("cp311-cp311"), Path.of("/opt/_internal/final"));
    Files.createSymbolicLink(
        symlinkDirectory.resolve("cp399-cp399"), Path.of("/opt/_internal/beta"));
    try (LockAndBuildCommandFixture fixture = new LockAndBuildCommandFixture(tempDir)) {
      fixture.writeRequirements(fixture.publishSdist("demo", "1.0"));
      CliTestRunner.Result result = fixture.build("--root", image.toString());
      assertThat(result.exitCode()).as(result.err()).isZero();
      assertThat(fixture.readBuildRecord("demo-1.0-py3-none-any.whl")).doesNotContain("3.99");
    }
  }

  private String buildExpectingError(
      LockAndBuildCommandFixture fixture, Path sdist, String... options) {
    List<String> arguments = new ArrayList<>(List.of("-s", sdist.toString()));
    arguments.addAll(List.of(options));
    CliTestRunner.Result result = fixture.runWithCache("store", arguments.toArray(String[]::new));
    assertThat(result.exitCode()).isIn(1, 2);
    assertOnlyErrors(1, result.err());
    return result.err();
  }

  private JsonNode readBuildRecord(String wheel) throws IOException {
    return new JsonMapper()
        .readTree(Files.readString(tempDir.resolve("wheels").resolve(wheel + ".build.json")));
  }

  private String readBuiltModule() throws IOException {
    try (var wheel =
        FileSystems.newFileSystem(tempDir.resolve("wheels/demo-1.0-py3-none-any.whl"))) {
      return Files.readString(wheel.getPath("demo.py"));
    }
  }
}
