package org.asaman.cli;

import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.host.git.GitTestCommands;
import org.asaman.host.process.ChildProcess;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;

/// A project whose dependency `demo` has a repository in `upstream`, and gets new releases.
///
/// The wheel of `demo` has the files below `src`, and the requirements in `requires.txt`. Its build
/// first runs `build.py`, and compiles `fast.c`, if the source has them.
final class UpdatedProjectFixture implements AutoCloseable {
  static final String MARKER = "MARKER = 1\n";
  static final String MODULE = "src/demo/__init__.py";
  static final Map<String, String> NONE = Map.of();

  private static final String BACKEND =
      """
      import base64, hashlib, os, pathlib, runpy, subprocess, sysconfig, tomllib, zipfile
      def build_wheel(folder, config_settings=None, metadata_directory=None):
          version, tag = tomllib.load(open("pyproject.toml", "rb"))["project"]["version"], "py3-none-any"
          if os.path.exists("build.py"):
              runpy.run_path("build.py")
          if os.path.exists("fast.c"):
              tag = "py3-none-" + sysconfig.get_platform().replace("-", "_")
              subprocess.check_call(["gcc", "-shared", "-fPIC", "-o", "src/demo/_fast.so", "fast.c"])
          files = {str(p.relative_to("src")): p.read_bytes() for p in pathlib.Path("src").rglob("*") if p.is_file()}
          info, requires = f"demo-{version}.dist-info/", open("requires.txt").read().split()
          files[info + "METADATA"] = (f"Metadata-Version: 2.1\\nName: demo\\nVersion: {version}\\n" + "".join(f"Requires-Dist: {r}\\n" for r in requires)).encode()
          files[info + "WHEEL"] = f"Wheel-Version: 1.0\\nRoot-Is-Purelib: true\\nTag: {tag}\\n".encode()
          digest = lambda data: base64.urlsafe_b64encode(hashlib.sha256(data).digest()).rstrip(b"=").decode()
          record = "".join(f"{path},sha256={digest(data)},{len(data)}\\n" for path, data in files.items())
          files[info + "RECORD"] = record + info + "RECORD,,\\n"
          with zipfile.ZipFile(f"{folder}/demo-{version}-{tag}.whl", "w") as archive:
              for path, data in files.items():
                  archive.writestr(path, data)
          return f"demo-{version}-{tag}.whl"
      """;

  final LockAndBuildCommandFixture commands;
  final Path app;
  final Path upstream;

  /// The upload time of the next release.
  Instant uploadTime = Instant.parse("2024-01-01T00:00:00Z");

  UpdatedProjectFixture(Path directory) throws Exception {
    commands = new LockAndBuildCommandFixture(directory);
    app = Files.createDirectory(directory.resolve("app"));
    upstream = Files.createDirectory(directory.resolve("upstream"));
    GitTestCommands.git(upstream, "init", "-q", "-b", "main");
    configure("[verify]\n[verify.repositories]\ndemo = '../upstream'\n");
  }

  void configure(String settings) {
    commands.writeFile(
        "app/asaman.toml", settings + "[sync.'requirements.txt']\nhermetic = false\n");
  }

  void edit(String name, String before, String after) throws IOException {
    assertThat(read(name)).contains(before);
    commands.writeFile("app/" + name, read(name).replace(before, after));
  }

  String read(String name) throws IOException {
    return Files.readString(app.resolve(name));
  }

  /// Commits and tags a release, uploads its sdist, and pins that in the project.
  ///
  /// @param committed files that both the commit and the sdist get
  /// @param uploaded files that only the sdist gets
  void release(String version, Map<String, String> committed, Map<String, String> uploaded)
      throws Exception {
    SdistBuilder sdist =
        new SdistBuilder("demo", version)
            .file(
                "pyproject.toml",
                """
                [build-system]
                requires = []
                build-backend = "own"
                backend-path = ["backend"]
                [project]
                name = "demo"
                version = "%s"
                dynamic = ["dependencies"]
                """
                    .formatted(version))
            .file("backend/own.py", BACKEND)
            .file("requires.txt", "")
            .file(MODULE, "VERSION = '" + version + "'\n");
    committed.forEach(sdist::file);
    sdist.files().forEach((path, text) -> commands.writeFile("upstream/" + path, text));
    Files.delete(upstream.resolve("PKG-INFO"));
    GitTestCommands.commitAll(upstream);
    GitTestCommands.git(upstream, "tag", "v" + version);
    uploaded.forEach(sdist::file);
    Path file = sdist.write(commands.directory);
    upload(file);
    commands.writeFile(
        "app/requirements.txt",
        "demo==" + version + " --hash=sha256:" + LockAndBuildCommandFixture.sha256(file) + "\n");
    uploadTime = uploadTime.plus(Duration.ofDays(60));
  }

  private void upload(Path file) {
    FakeIndex _ =
        commands.index.add(
            "demo",
            String.valueOf(file.getFileName()),
            LockAndBuildCommandFixture.readBytes(file),
            Map.of("upload-time", uploadTime.toString(), "core-metadata", false));
  }

  /// Builds and uploads a wheel of the last release, and lets the project's lock allow it.
  ///
  /// @param changes files that only the wheel's build gets
  void publishWheel(String version, Map<String, String> changes) throws Exception {
    Path source = commands.directory.resolve("wheel-" + version);
    GitTestCommands.git(commands.directory, "clone", "-q", upstream.toString(), source.toString());
    changes.forEach((path, text) -> commands.writeFile("wheel-" + version + "/" + path, text));
    List<String> command =
        List.of(
            "python3",
            "-Bc",
            "import runpy; runpy.run_path('backend/own.py')['build_wheel']('..')");
    assertThat(
            new ChildProcess(command, System.getenv(), source, "", Duration.ofMinutes(1))
                .run()
                .exitCode())
        .isZero();
    Path wheel =
        ProjectDependencyFiles.glob(commands.directory, "demo-" + version + "-*.whl").getFirst();
    upload(wheel);
    edit(
        "requirements.txt",
        "\n",
        " --hash=sha256:" + LockAndBuildCommandFixture.sha256(wheel) + "\n");
  }

  /// Adds a second package to the index and to the project's lock.
  void pinHelper() throws IOException {
    String hash = LockAndBuildCommandFixture.sha256(commands.publishSdist("helper", "1.0"));
    commands.writeFile(
        "app/requirements.txt",
        read("requirements.txt") + "helper==1.0 --hash=sha256:" + hash + "\n");
  }

  /// Syncs, which must pass, and commits the project.
  String syncAndCommit(String... options) throws Exception {
    String output = assertExitCode(0, sync(options));
    GitTestCommands.commitAll(app);
    return output;
  }

  CliTestRunner.Result sync(String... options) {
    return run(List.of("sync", app.toString(), "--no-install"), options);
  }

  CliTestRunner.Result review(String... options) {
    return run(List.of("review", app.toString(), "--since", "HEAD"), options);
  }

  CliTestRunner.Result verify(String... options) {
    return run(List.of("verify", app.resolve("wheels").toString(), "--since", "HEAD"), options);
  }

  CliTestRunner.Result run(List<String> arguments, String... options) {
    return commands.run(
        Stream.concat(arguments.stream(), Stream.of(options)).toArray(String[]::new));
  }

  /// Writes the wheel and the generated files of an update without its check, as a pull request
  /// may.
  void syncWithoutCheck() throws IOException {
    edit("asaman.toml", "check-updates = true", "check-updates = false");
    assertThat(assertExitCode(0, sync())).doesNotContain("check-updates");
    edit("asaman.toml", "check-updates = false", "check-updates = true");
  }

  @Override
  public void close() {
    commands.close();
  }
}
