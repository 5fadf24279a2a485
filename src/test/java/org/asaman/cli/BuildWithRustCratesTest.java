package org.asaman.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.asaman.testing.CliTestRunner.Result;
import org.asaman.testing.SdistBuilder;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Tests packages whose build backend runs Cargo. The tests download real crates from the registry
/// that Cargo is configured to use.
class BuildWithRustCratesTest {
  private static final String CARGO_TOML =
      """
      [package]
      name = "tool"
      version = "0.1.0"
      edition = "2021"

      [dependencies]
      itoa = "=1.0.11"
      """;

  /// Python code for a build backend that compiles and runs the Rust program, and appends the
  /// program's output to `module.py`.
  private static final String CARGO_BACKEND_SCRIPT =
      """
      import subprocess
      of_module = build_wheel

      def build_wheel(folder, *rest):
          subprocess.run(["cargo", "build", "--release", "--locked"], check=True)
          said = subprocess.run(["target/release/tool"], capture_output=True, text=True, check=True)
          with open("module.py", "a") as module:
              module.write("said = %r\\n" % said.stdout)
          return of_module(folder, *rest)
      """;

  @TempDir Path tempDir;
  private LockAndBuildCommandFixture fixture;

  @BeforeEach
  void requireCargoAndPublishMaturin() throws Exception {
    boolean hasCargo = new ProcessBuilder("cargo", "--version").start().waitFor() == 0;
    TestPrerequisites.require(hasCargo, "cargo");
    fixture = new LockAndBuildCommandFixture(tempDir);
    Path _ = fixture.publishWheel("maturin", "1.0");
  }

  @AfterEach
  void tearDown() {
    fixture.close();
  }

  private Path publishRustSdist(String mainSource) {
    return fixture.publishSdist(
        new SdistBuilder("rusty", "1.0")
            .file("Cargo.toml", CARGO_TOML)
            .file("src/main.rs", mainSource)
            .appendToBackend(CARGO_BACKEND_SCRIPT),
        "rusty",
        "1.0",
        "maturin");
  }

  private static final String MAIN_RS =
      "fn main() { println!(\"{} {}\", itoa::Buffer::new().format(42), file!()); }\n";

  @Test
  void generatesAndPinsCargoLockWhenSdistHasNone() throws Exception {
    Path sdist = publishRustSdist(MAIN_RS);
    Path requirements = fixture.writeRequirements(sdist);
    Result lockResult = fixture.lock();
    assertThat(lockResult.exitCode()).as(lockResult.err()).isZero();
    assertThat(fixture.readLockFile())
        .contains("crates = [\n    \"itoa 1.0.11 sha256:")
        .contains("cargo-locks = [\n    { path = \"Cargo.lock\", text = ");

    Result buildResult = fixture.build("--locked");
    assertThat(buildResult.exitCode()).as(buildResult.err()).isZero();
    JsonNode crates =
        new JsonMapper()
            .readTree(fixture.readBuildRecord("rusty-1.0-py3-none-any.whl"))
            .at("/inputs/crates");
    assertThat(crates.path(0).asString("")).startsWith("itoa 1.0.11 sha256:");
    byte[] wheelBytes = Files.readAllBytes(builtWheelPath());

    Path bundle = tempDir.resolve("bundle.tar");
    Result bundleResult = fixture.run("bundle", requirements.toString(), "-o", bundle.toString());
    assertThat(bundleResult.exitCode()).as(bundleResult.err()).isZero();
    Files.delete(builtWheelPath());
    Result offlineResult = fixture.buildWithCache("empty", "--bundle", bundle.toString());
    assertThat(offlineResult.exitCode()).as(offlineResult.err()).isZero();
    assertThat(Files.readAllBytes(builtWheelPath())).isEqualTo(wheelBytes);

    fixture.editLock("path = \"Cargo.lock\"", "path = \"module.py\"");
    Result wrongPathResult = fixture.buildWithCache("second", "--locked");
    assertThat(wrongPathResult.exitCode()).isEqualTo(1);
    assertThat(wrongPathResult.err())
        .contains("rusty-1.0.tar.gz: the build lock adds an unexpected Cargo.lock");
    fixture.editLock("path = \"module.py\"", "path = \"Cargo.lock\"");

    fixture.editLock("itoa 1.0.11 sha256:", "itoa 1.0.10 sha256:");
    Result staleLockResult = fixture.buildWithCache("third", "--locked");
    assertThat(staleLockResult.exitCode()).isEqualTo(1);
    assertThat(staleLockResult.err())
        .contains("rusty 1.0: its Cargo.lock does not match the locked Rust crates");
  }

  @Test
  void reportsCrateMissingFromRegistry() {
    Path sdist =
        fixture.publishSdist(
            new SdistBuilder("rusty", "1.0")
                .file("Cargo.toml", CARGO_TOML.replace("1.0.11", "1.99999.0"))
                .file("src/main.rs", MAIN_RS)
                .appendToBackend(CARGO_BACKEND_SCRIPT),
            "rusty",
            "1.0",
            "maturin");
    Path _ = fixture.writeRequirements(sdist);

    Result result = fixture.build();

    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err()).contains("cannot build rusty 1.0", "failed to fetch its Rust crates");
  }

  /// Builds an sdist whose `Cargo.lock` was generated from `otherManifest` instead of the sdist's
  /// own `Cargo.toml`.
  private Result buildWithCargoLockFrom(String otherManifest) throws Exception {
    Path otherProject = tempDir.resolve("other");
    Files.createDirectories(otherProject.resolve("src"));
    Files.writeString(otherProject.resolve("Cargo.toml"), otherManifest);
    Files.writeString(otherProject.resolve("src/main.rs"), MAIN_RS);
    assertThat(
            new ProcessBuilder("cargo", "generate-lockfile", "--quiet")
                .directory(otherProject.toFile())
                .start()
                .waitFor())
        .isZero();
    SdistBuilder source =
        new SdistBuilder("rusty", "1.0")
            .file("Cargo.toml", CARGO_TOML)
            .file("Cargo.lock", Files.readString(otherProject.resolve("Cargo.lock")))
            .file("src/main.rs", MAIN_RS)
            .appendToBackend(CARGO_BACKEND_SCRIPT.replace("--locked", "--offline"));
    Path _ = fixture.writeRequirements(fixture.publishSdist(source, "rusty", "1.0", "maturin"));
    return fixture.build();
  }

  @Test
  void acceptsCargoLockWithUnusedCrates() throws Exception {
    // The unused crate also tests file names that differ only in case: windows-link 0.2.0 contains
    // both `readme.md` and `README.md`.
    Result result = buildWithCargoLockFrom(CARGO_TOML + "windows-link = \"=0.2.0\"\n");
    assertThat(result.exitCode()).as(result.err()).isZero();
    assertThat(builtWheelPath()).exists();
  }

  @Test
  void rejectsCargoLockMissingRequiredCrate() throws Exception {
    Result result = buildWithCargoLockFrom(CARGO_TOML.replace("1.0.11", "1.0.10"));
    assertThat(result.exitCode()).isEqualTo(1);
    assertThat(result.err()).contains("its Cargo.lock is out of date", "the crate itoa");
  }

  private Path builtWheelPath() {
    return tempDir.resolve("wheels/rusty-1.0-py3-none-any.whl");
  }

  @Test
  void advisesIncludingCargoLockInProjectSdist() throws Exception {
    SdistBuilder sdistBuilder =
        new SdistBuilder("rusty", "1.0")
            .file("Cargo.toml", CARGO_TOML.replaceFirst("itoa.*", ""))
            .file("src/main.rs", "fn main() {}");
    Path _ = fixture.publishSdist(sdistBuilder, "rusty", "1.0", "maturin");
    Result lockResult =
        fixture.run("lock", sdistBuilder.writeProject(tempDir.resolve("project")).toString());
    assertThat(lockResult.exitCode()).as(lockResult.err()).isZero();
    assertThat(lockResult.err())
        .contains("run `cargo generate-lockfile`", "include Cargo.lock in your source distribution")
        .doesNotContain("asaman lock");
    assertThat(lockResult.out()).endsWith(": 1 build tool\n");

    Path project = tempDir.resolve("project");
    assertThat(
            new ProcessBuilder("cargo", "generate-lockfile", "--offline")
                .directory(project.toFile())
                .start()
                .waitFor())
        .isZero();
    assertThat(fixture.run("lock", project.toString()).err())
        .contains("include Cargo.lock")
        .doesNotContain("generate-lockfile");
  }
}
