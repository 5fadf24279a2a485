package org.asaman.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.asaman.build.source.patch.PatchWriter;
import org.asaman.host.process.ChildProcess;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;

/// A project whose only dependency, `demo`, is patched by `fix.patch`.
///
/// The wheel of `demo` has the files below `src`. Its build first runs the sdist's `build.py`, and
/// compiles the C files that `sources.txt` lists into `demo/_fast.so`.
final class PatchedProjectFixture implements AutoCloseable {
  static final String FIX = "{ path = 'fix.patch', fixes = ['CVE-2099-1'] }";

  private static final String BACKEND =
      """
      import base64, hashlib, os, pathlib, runpy, subprocess, sysconfig, zipfile
      def build_wheel(folder, config_settings=None, metadata_directory=None):
          tag = "py3-none-any"
          if os.path.exists("build.py"):
              runpy.run_path("build.py")
          if os.path.exists("sources.txt"):
              tag = "py3-none-" + sysconfig.get_platform().replace("-", "_")
              sources = open("sources.txt").read().split()
              subprocess.check_call(["gcc", "-g", "-shared", "-fPIC", "-o", "src/demo/_fast.so", *sources])
          files = {str(p.relative_to("src")): p.read_bytes() for p in pathlib.Path("src").rglob("*") if p.is_file()}
          files["demo-1.0.dist-info/METADATA"] = b"Metadata-Version: 2.1\\nName: demo\\nVersion: 1.0\\n"
          files["demo-1.0.dist-info/WHEEL"] = f"Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\nTag: {tag}\\n".encode()
          digest = lambda data: base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b"=").decode()
          record = "".join(f"{path},sha256={digest(data)},{len(data)}\\n" for path, data in files.items())
          files["demo-1.0.dist-info/RECORD"] = record + "demo-1.0.dist-info/RECORD,,\\n"
          with zipfile.ZipFile(f"{folder}/demo-1.0-{tag}.whl", "w") as archive:
              for path, data in files.items():
                  archive.writestr(path, data)
          return f"demo-1.0-{tag}.whl"
      """;

  final LockAndBuildCommandFixture commands;
  private final Map<String, String> files;

  PatchedProjectFixture(Path directory, Map<String, String> files) {
    this.commands = new LockAndBuildCommandFixture(directory);
    this.files = files;
    SdistBuilder sdist =
        new SdistBuilder("demo", "1.0")
            .file("backend/own.py", BACKEND)
            .file("src/demo/__init__.py", "");
    files.forEach(sdist::file);
    commands.writeRequirements(commands.publishSdist(sdist, "demo", "1.0"));
    configure(FIX);
  }

  /// @param patches the entries of the `patches` setting
  void configure(String patches) {
    Path file = commands.directory.resolve("asaman.toml");
    String settings =
        Files.exists(file)
            ? new String(LockAndBuildCommandFixture.readBytes(file), ISO_8859_1)
            : "[sync.'requirements.txt']\nhermetic = false\n[packages.demo]\npatches = []\n";
    commands.writeFile(
        "asaman.toml", settings.replaceFirst("patches = .*", "patches = [" + patches + "]"));
  }

  /// Writes a patch that gives files of the sdist a new content.
  void writePatch(Map<String, String> newFiles) {
    commands.writeFile("fix.patch", diff(newFiles));
  }

  String diff(Map<String, String> newFiles) {
    return new TreeMap<>(newFiles)
        .entrySet().stream()
            .map(file ->
                PatchWriter.diff(
                    file.getKey(), Optional.ofNullable(files.get(file.getKey())), file.getValue()))
            .collect(Collectors.joining());
  }

  /// Writes the build lock as the versions did that checked no patches, and syncs from it.
  CliTestRunner.Result syncFromOlderLock() {
    assertExitCode(0, commands.lock());
    commands.writeFile(
        SyncedProjectFixture.LOCK_FILE,
        commands.readLockFile().replaceAll(" *\"(patch-rules|patch-check|require-patch) .*\n", ""));
    return sync();
  }

  CliTestRunner.Result sync(String... options) {
    return syncWithCache("store", options);
  }

  CliTestRunner.Result syncWithCache(String cacheName, String... options) {
    return commands.runWithCache(
        cacheName,
        Stream.concat(
                Stream.of("sync", commands.directory.toString(), "--no-install"),
                Stream.of(options))
            .toArray(String[]::new));
  }

  CliTestRunner.Result verify(String... options) {
    return commands.run(
        Stream.concat(
                Stream.of("verify", commands.directory.resolve("wheels").toString()),
                Stream.of(options))
            .toArray(String[]::new));
  }

  /// Runs `asaman sbom --vex`, and returns whether either document calls an advisory fixed.
  boolean claimsFix(String cacheName) throws IOException {
    Path sbom = commands.directory.resolve("sbom.json");
    Path vex = commands.directory.resolve("vex.json");
    assertExitCode(
        0,
        commands.runWithCache(
            cacheName,
            "sbom",
            commands.directory.toString(),
            "-o",
            sbom.toString(),
            "--vex",
            vex.toString()));
    return (Files.readString(sbom) + Files.readString(vex)).contains("CVE-");
  }

  /// Runs `asaman evidence`, which must pass, and returns whether its SBOM calls an advisory fixed.
  boolean claimsFixInEvidence() throws IOException {
    Path archive = commands.directory.resolve("evidence.zip");
    assertExitCode(
        0,
        commands.runWithCache(
            "auditor",
            "evidence",
            commands.directory.resolve("wheels").toString(),
            "-o",
            archive.toString()));
    try (ZipFile zip = new ZipFile(archive.toFile())) {
      return new String(zip.getInputStream(zip.getEntry("bom.cdx.json")).readAllBytes(), ISO_8859_1)
          .contains("CVE-");
    }
  }

  void commit() throws Exception {
    String script =
        "git init -q; git add asaman.toml fix.patch *requirements* wheels; git -c user.name=t -c user.email=t@example.org commit -qm change";
    ChildProcess git =
        new ChildProcess(
            List.of("bash", "-ec", script),
            System.getenv(),
            commands.directory,
            "",
            Duration.ofMinutes(1));
    assertThat(git.run().exitCode()).isZero();
  }

  Path wheel() throws IOException {
    try (var wheels = Files.newDirectoryStream(commands.directory.resolve("wheels"), "*.whl")) {
      return wheels.iterator().next();
    }
  }

  String readFromWheel(String path) throws IOException {
    try (ZipFile wheel = new ZipFile(wheel().toFile())) {
      return new String(wheel.getInputStream(wheel.getEntry(path)).readAllBytes(), ISO_8859_1);
    }
  }

  @Override
  public void close() {
    commands.close();
  }
}
