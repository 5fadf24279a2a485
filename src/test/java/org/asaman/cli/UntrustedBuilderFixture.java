package org.asaman.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.cli.terminal.Console;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// A test fixture that simulates an untrusted party who builds a project's wheel with different
/// build dependencies or settings.
final class UntrustedBuilderFixture implements AutoCloseable {
  static final String DEMO_WHEEL = "wheels/demo-1.0-py3-none-any.whl";
  static final String DEMO_BUILD_RECORD = DEMO_WHEEL + ".build.json";
  static final String LOCK_FILE = "requirements.build.toml";
  static final JsonMapper JSON = new JsonMapper();

  /// Python code for a build backend that writes its build dependencies and settings into the
  /// wheel, so that different inputs give different wheels.
  private static final String BACKEND_SCRIPT =
      """
      import importlib.metadata, shutil, sys

      def get_requires_for_build_wheel(config_settings=None):
          return ["lib>=1", *getattr(sys, "forged", []), *([] if shutil.which("ls") else ["ls"])]

      def build_wheel(folder, config_settings=None, metadata_directory=None, build=build_wheel):
          tools = sorted((one.name, one.version, len(one.files)) for one in importlib.metadata.distributions())
          with open("module.py", "a") as module:
              module.write(repr((tools, os.environ.get("MODE"), config_settings)))
          return build(folder)
      """;

  final LockAndBuildCommandFixture buildFixture;
  final Path sdist;

  UntrustedBuilderFixture(Path directory) throws IOException {
    buildFixture = new LockAndBuildCommandFixture(directory);
    String dependencyMetadata =
        "Requires-Dist: part>=2\nProvides-Extra: more\nRequires-Dist: optional; extra == 'more'\nRequires-Dist: windows; os_name == 'nt'\n";
    for (String version : List.of("0.5", "1.0", "2.0")) {
      publishBuildDependency("tool", version, dependencyMetadata, Map.of());
    }
    for (String name : List.of("part", "lib", "optional", "windows", "ls")) {
      publishBuildDependency(name, "2.0", "", Map.of());
    }
    publishBuildDependency("part", "1.0", "", Map.of());
    publishBuildDependency(
        "helper", "2.0", "", Map.of("helper.pth", "import sys; sys.forged = ['helper']\n"));
    sdist = buildFixture.publishSdist(createDemoSource(), "demo", "1.0", "tool>=1");
    buildFixture.writeRequirements(sdist);
    buildFixture.writeFile(
        "fix.patch", "--- a/module.py\n+++ b/module.py\n@@ -1 +1 @@\n-answer = 42\n+answer = 43\n");
  }

  static SdistBuilder createDemoSource() {
    return new SdistBuilder("demo", "1.0").appendToBackend(BACKEND_SCRIPT);
  }

  private void publishBuildDependency(
      String name, String version, String metadata, Map<String, String> extraFiles)
      throws IOException {
    String file = name + "-" + version + "-py3-none-any.whl";
    buildFixture.index.add(
        name,
        file,
        LockAndBuildCommandFixture.readBytes(
            new TestWheelWriter(resolve("offered")).add(file, name, version, metadata, extraFiles)),
        Map.of("upload-time", "2024-02-01T00:00:00Z", "core-metadata", false));
  }

  /// The output of one build: the text of the lock file, the wheel, and the wheel's JSON build
  /// record.
  record BuildArtifacts(String lock, Path wheel, ObjectNode record) {}

  /// Locks and builds `demo` in a separate directory, using `settings` as the content of
  /// `pyproject.toml`.
  BuildArtifacts buildWithSettings(String settings) throws IOException {
    Path builderDir = Files.createTempDirectory(buildFixture.directory, "builder");
    Files.writeString(builderDir.resolve("pyproject.toml"), settings);
    Files.copy(resolve("fix.patch"), builderDir.resolve("fix.patch"));
    String requirements =
        Files.copy(resolve("requirements.txt"), builderDir.resolve("requirements.txt")).toString();
    assertPasses(buildFixture.run("lock", requirements));
    assertPasses(
        buildFixture.run("build", requirements, "-o", builderDir.resolve("wheels").toString()));
    return new BuildArtifacts(
        Files.readString(builderDir.resolve(LOCK_FILE)),
        builderDir.resolve(DEMO_WHEEL),
        (ObjectNode) JSON.readTree(builderDir.resolve(DEMO_BUILD_RECORD)));
  }

  /// Builds the `demo` package with the given build dependencies instead of the declared ones. The
  /// returned lock file and build metadata are forged to hide the override.
  BuildArtifacts buildWithDependencies(String... buildDependencies) throws IOException {
    BuildArtifacts artifacts =
        buildWithSettings(
            "[tool.asaman.packages.demo]\nbuild-requires = "
                + JSON.writeValueAsString(buildDependencies));
    ObjectNode buildSystem = artifacts.record().withObject("/inputs/build-system");
    buildSystem.putArray("settings");
    buildSystem.putArray("requires").add("tool>=1");
    buildSystem.putArray("dynamic-requires").add("lib>=1");
    return new BuildArtifacts(
        artifacts
            .lock()
            .replaceFirst("(?s)\nsettings = \\[.*?\n]", "")
            .replaceFirst(
                "\nrequires = .*\n.*",
                "\nrequires = [\"tool>=1\"]\ndynamic-requires = [\"lib>=1\"]"),
        artifacts.wheel(),
        artifacts.record());
  }

  void copyIntoProject(Path wheel, JsonNode record) throws IOException {
    buildFixture.writeFile(DEMO_BUILD_RECORD, record.toString());
    Files.copy(wheel, resolve(DEMO_WHEEL), StandardCopyOption.REPLACE_EXISTING);
  }

  void copyIntoProject(BuildArtifacts artifacts) throws IOException {
    copyIntoProject(artifacts.wheel(), artifacts.record());
  }

  CliTestRunner.Result verify(String... options) {
    return buildFixture.run(
        Stream.concat(
                Stream.of(
                    "verify",
                    resolve("requirements.txt").toString(),
                    resolve("wheels").toString(),
                    "--python",
                    "python3"),
                Stream.of(options))
            .toArray(String[]::new));
  }

  CliTestRunner.Result generate(String... options) {
    return new CliTestRunner(
            buildFixture.directory,
            Optional.empty(),
            (environment, out, err, arguments) ->
                new CommandLineRunner("asaman-generate", new Console(environment, out, err))
                    .run(arguments))
        .runWithoutCacheOption(
            Stream.concat(
                    Stream.of(
                        resolve("requirements.txt").toString(), "-w", resolve("wheels").toString()),
                    Stream.of(options))
                .toArray(String[]::new));
  }

  Path resolve(String name) {
    return buildFixture.directory.resolve(name);
  }

  static void assertPasses(CliTestRunner.Result result, String... expectedTexts) {
    SyncedProjectFixture.assertExitCode(0, result, expectedTexts);
  }

  static void assertFails(CliTestRunner.Result result, String... expectedTexts) {
    SyncedProjectFixture.assertExitCode(1, result, expectedTexts);
  }

  @Override
  public void close() {
    buildFixture.close();
  }
}
