package org.asaman.apps.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.apps.cli.terminal.Console;
import org.asaman.sync.verified.TestWheels;
import org.asaman.testing.Commands;
import org.asaman.testing.SdistBuilder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// A user's project, and a builder who may use other inputs. The wheel of `demo` lists all that its
/// build saw.
final class UntrustedBuilderFixture implements AutoCloseable {
  static final String WHEEL = "wheels/demo-1.0-py3-none-any.whl";
  static final String RECORD = WHEEL + ".build.json";
  static final String LOCK = "requirements.build.toml";
  static final JsonMapper JSON = new JsonMapper();

  private static final String BACKEND =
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

  final BuildLockFixture files;
  final Path sdist;

  UntrustedBuilderFixture(Path folder) throws IOException {
    files = new BuildLockFixture(folder);
    String needs =
        "Requires-Dist: part>=2\nProvides-Extra: more\nRequires-Dist: optional; extra == 'more'\nRequires-Dist: windows; os_name == 'nt'\n";
    for (String version : List.of("0.5", "1.0", "2.0")) {
      tool("tool", version, needs, Map.of());
    }
    for (String name : List.of("part", "lib", "optional", "windows", "ls")) {
      tool(name, "2.0", "", Map.of());
    }
    tool("part", "1.0", "", Map.of());
    tool("helper", "2.0", "", Map.of("helper.pth", "import sys; sys.forged = ['helper']\n"));
    sdist = files.sdist(source(), "demo", "1.0", "tool>=1");
    files.requirements(sdist);
    files.file(
        "fix.patch", "--- a/module.py\n+++ b/module.py\n@@ -1 +1 @@\n-answer = 42\n+answer = 43\n");
  }

  static SdistBuilder source() {
    return new SdistBuilder("demo", "1.0").backend(BACKEND);
  }

  private void tool(String name, String version, String metadata, Map<String, String> more)
      throws IOException {
    String file = name + "-" + version + "-py3-none-any.whl";
    files.index.add(
        name,
        file,
        BuildLockFixture.bytes(
            new TestWheels(path("offered")).add(file, name, version, metadata, more)),
        Map.of("upload-time", "2024-02-01T00:00:00Z", "core-metadata", false));
  }

  /// What a builder hands over.
  record Delivery(String lock, Path wheel, ObjectNode record) {}

  /// Locks and builds in another folder, with this `pyproject.toml`.
  Delivery builtWith(String settings) throws IOException {
    Path other = Files.createTempDirectory(files.folder, "builder");
    Files.writeString(other.resolve("pyproject.toml"), settings);
    Files.copy(path("fix.patch"), other.resolve("fix.patch"));
    String requirements =
        Files.copy(path("requirements.txt"), other.resolve("requirements.txt")).toString();
    passes(files.run("lock", requirements));
    passes(files.run("build", requirements, "-o", other.resolve("wheels").toString()));
    return new Delivery(
        Files.readString(other.resolve(LOCK)),
        other.resolve(WHEEL),
        (ObjectNode) JSON.readTree(other.resolve(RECORD)));
  }

  /// The same with other tools, and without a trace of the setting that chose them.
  Delivery builtWithTools(String... tools) throws IOException {
    Delivery built =
        builtWith(
            "[tool.asaman.packages.demo]\nbuild-requires = " + JSON.writeValueAsString(tools));
    ObjectNode system = built.record().withObject("/inputs/build-system");
    system.putArray("settings");
    system.putArray("requires").add("tool>=1");
    system.putArray("dynamic-requires").add("lib>=1");
    return new Delivery(
        built
            .lock()
            .replaceFirst("(?s)\nsettings = \\[.*?\n]", "")
            .replaceFirst(
                "\nrequires = .*\n.*",
                "\nrequires = [\"tool>=1\"]\ndynamic-requires = [\"lib>=1\"]"),
        built.wheel(),
        built.record());
  }

  void deliver(Path wheel, JsonNode record) throws IOException {
    files.file(RECORD, record.toString());
    Files.copy(wheel, path(WHEEL), StandardCopyOption.REPLACE_EXISTING);
  }

  void deliver(Delivery built) throws IOException {
    deliver(built.wheel(), built.record());
  }

  Commands.Result verify(String... options) {
    return files.run(
        Stream.concat(
                Stream.of(
                    "verify",
                    path("requirements.txt").toString(),
                    path("wheels").toString(),
                    "--python",
                    "python3"),
                Stream.of(options))
            .toArray(String[]::new));
  }

  Commands.Result generate(String... options) {
    return new Commands(
            files.folder,
            Optional.empty(),
            (environment, out, err, all) ->
                new CommandLineRunner("asaman-generate", new Console(environment, out, err))
                    .run(all))
        .runWithoutStore(
            Stream.concat(
                    Stream.of(path("requirements.txt").toString(), "-w", path("wheels").toString()),
                    Stream.of(options))
                .toArray(String[]::new));
  }

  Path path(String name) {
    return files.folder.resolve(name);
  }

  static void passes(Commands.Result result, String... says) {
    ends(0, result, says);
  }

  static void fails(Commands.Result result, String... says) {
    ends(1, result, says);
  }

  private static void ends(int exitCode, Commands.Result result, String... says) {
    String text = result.out() + result.err();
    assertThat(result.exitCode()).as(text).isEqualTo(exitCode);
    Stream.of(says).forEach(assertThat(text)::contains);
  }

  @Override
  public void close() {
    files.close();
  }
}
