package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.Needed;

/// An old pip, the newest pip and uv, which install wheels from the index of a
/// [RepublishableReleaseFixture].
final class PipAndUvInstallerFixture implements AutoCloseable {
  private final RepublishableReleaseFixture world;
  private final Path folder;
  private final String uv = Needed.uv().toString();
  private final Map<String, Process> pips = new TreeMap<>();

  PipAndUvInstallerFixture(RepublishableReleaseFixture world, Path folder)
      throws IOException, InterruptedException {
    this.world = world;
    this.folder = folder;
    // pip 20 needs distutils, which Python 3.12 removed.
    for (String pip :
        List.of(Integer.parseInt(world.minor) < 12 ? "pip==20.3.4" : "pip==23.2.1", "pip")) {
      String home = folder.resolve(pip).toString();
      Process fetch =
          new ProcessBuilder(
                  world.python, "-m", "pip", "install", "-q", "--no-compile", "--target", home, pip)
              .redirectErrorStream(true)
              .start();
      String log = new String(fetch.getInputStream().readAllBytes(), UTF_8);
      Needed.require(fetch.waitFor() == 0, pip + ": " + log);
      pips.put(
          pip,
          isolated(List.of(world.python, "-S", "-Wignore", "src/test/python/warm_pip.py", home))
              .redirectErrorStream(true)
              .start());
    }
  }

  private ProcessBuilder isolated(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    String index = world.index.url("/simple").toString();
    builder.environment().clear();
    builder
        .environment()
        .putAll(
            Map.of(
                "HOME",
                folder.toString(),
                "PATH",
                folder.toString(),
                "PIP_CONFIG_FILE",
                "/dev/null",
                "PIP_INDEX_URL",
                index,
                "UV_DEFAULT_INDEX",
                index,
                "UV_NO_CONFIG",
                "1",
                "UV_PYTHON",
                world.python,
                "UV_PYTHON_DOWNLOADS",
                "never"));
    return builder;
  }

  /// Installs a requirements file or `uv.lock`, and returns the folder of each installer.
  private Map<String, Path> install(Path input, List<String> groups)
      throws IOException, InterruptedException {
    Map<String, Path> targets = new TreeMap<>();
    List<String> command = new ArrayList<>(List.of(uv));
    if (input.endsWith("uv.lock")) {
      targets.put(
          "uv sync", input.resolveSibling(".venv/lib/python3." + world.minor + "/site-packages"));
      command.addAll(List.of("sync", "--frozen", "--no-default-groups"));
      command.addAll(groups);
    } else {
      targets.put("uv pip", input.resolveSibling("uv"));
      command.addAll(List.of("pip", "install", "--target", "uv", "-r", input.toString()));
      for (var pip : pips.entrySet()) {
        Path target = input.resolveSibling(pip.getKey());
        targets.put(pip.getKey(), target);
        pip.getValue()
            .outputWriter()
            .append(
                String.join(
                    "\t",
                    target + ".log",
                    "install",
                    "--disable-pip-version-check",
                    "--no-cache-dir",
                    "--no-compile",
                    "--only-binary=:all:",
                    "--target=" + target,
                    "-r",
                    input + "\n"))
            .flush();
      }
      for (var pip : pips.entrySet()) {
        assertThat(pip.getValue().inputReader().readLine()).as(pip.getKey()).isIn("0", "1");
      }
    }
    command.addAll(List.of("--no-build", "--refresh-package", "tool"));
    isolated(command)
        .directory(input.getParent().toFile())
        .redirectErrorStream(true)
        .redirectOutput(input.resolveSibling("uv.log").toFile())
        .start()
        .waitFor();
    return targets;
  }

  /// Every file and folder that each installer writes, dependencies included. Metadata counts by
  /// what the installer makes of it, and all else by its bytes.
  Map<String, String> installed(Path input) throws IOException, InterruptedException {
    Map<String, String> all = new TreeMap<>();
    for (Path target : install(input, List.of()).values()) {
      try (Stream<Path> files = Files.walk(Files.createDirectories(target))) {
        for (Path file : files.toList()) {
          String name = input.getParent().relativize(file).toString();
          boolean hasBytes = Files.isRegularFile(file) && !name.contains(".dist-info/");
          all.put(
              name,
              Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS)
                  + (hasBytes ? " " + FakeIndex.sha256(Files.readAllBytes(file)) : ""));
        }
      }
    }
    return all;
  }

  /// The installers that install the marked module.
  List<String> takingMarked(Path input, List<String> groups)
      throws IOException, InterruptedException {
    List<String> taking = new ArrayList<>();
    for (var target : install(input, groups).entrySet()) {
      Path module = target.getValue().resolve("tool.py");
      if (Files.exists(module)
          && Files.readString(module).equals(RepublishableReleaseFixture.MARKED)) {
        taking.add(target.getKey());
      }
    }
    return taking;
  }

  @Override
  public void close() {
    pips.values().forEach(Process::destroy);
  }
}
