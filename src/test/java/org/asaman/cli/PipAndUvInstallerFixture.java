package org.asaman.cli;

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
import org.asaman.testing.TestPrerequisites;

/// Installs wheels from a fake package index with three real installers: an old pip, the latest pip
/// and uv.
final class PipAndUvInstallerFixture implements AutoCloseable {
  private final SinglePackageIndexFixture releaseFixture;
  private final Path directory;
  private final String uvPath = TestPrerequisites.findUv().toString();
  private final Map<String, Process> pipProcesses = new TreeMap<>();

  PipAndUvInstallerFixture(SinglePackageIndexFixture releaseFixture, Path directory)
      throws IOException, InterruptedException {
    this.releaseFixture = releaseFixture;
    this.directory = directory;
    // An old pip accepts file names that the latest one refuses.
    for (String pipRequirement : List.of("pip==23.2.1", "pip")) {
      String pipDirectory = directory.resolve(pipRequirement).toString();
      Process installProcess =
          new ProcessBuilder(
                  releaseFixture.pythonPath,
                  "-m",
                  "pip",
                  "install",
                  "-q",
                  "--no-compile",
                  "--target",
                  pipDirectory,
                  pipRequirement)
              .redirectErrorStream(true)
              .start();
      String log = new String(installProcess.getInputStream().readAllBytes(), UTF_8);
      TestPrerequisites.require(installProcess.waitFor() == 0, pipRequirement + ": " + log);
      pipProcesses.put(
          pipRequirement,
          createIsolatedProcessBuilder(
                  List.of(
                      releaseFixture.pythonPath,
                      "-S",
                      "-Wignore",
                      "src/test/python/warm_pip.py",
                      pipDirectory))
              .redirectErrorStream(true)
              .start());
    }
  }

  private ProcessBuilder createIsolatedProcessBuilder(List<String> command) {
    ProcessBuilder builder = new ProcessBuilder(command);
    String indexUrl = releaseFixture.index.url("/simple").toString();
    builder.environment().clear();
    builder
        .environment()
        .putAll(
            Map.of(
                "HOME",
                directory.toString(),
                "PATH",
                directory.toString(),
                "PIP_CONFIG_FILE",
                "/dev/null",
                "PIP_INDEX_URL",
                indexUrl,
                "UV_DEFAULT_INDEX",
                indexUrl,
                "UV_NO_CONFIG",
                "1",
                "UV_PYTHON",
                releaseFixture.pythonPath,
                "UV_PYTHON_DOWNLOADS",
                "never"));
    return builder;
  }

  /// Installs the dependencies with each installer (pip or uv) that can read `dependencyFile`.
  /// Returns the installation directories, keyed by installer name.
  private Map<String, Path> install(Path dependencyFile, List<String> groupOptions)
      throws IOException, InterruptedException {
    Map<String, Path> targets = new TreeMap<>();
    List<String> command = new ArrayList<>(List.of(uvPath));
    if (dependencyFile.endsWith("uv.lock")) {
      targets.put(
          "uv sync",
          dependencyFile.resolveSibling(
              ".venv/lib/python3." + releaseFixture.pythonMinorVersion + "/site-packages"));
      command.addAll(List.of("sync", "--frozen"));
      command.addAll(groupOptions);
    } else {
      targets.put("uv pip", dependencyFile.resolveSibling("uv"));
      command.addAll(List.of("pip", "install", "--target", "uv", "-r", dependencyFile.toString()));
      for (var pip : pipProcesses.entrySet()) {
        Path target = dependencyFile.resolveSibling(pip.getKey());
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
                    dependencyFile + "\n"))
            .flush();
      }
      for (var pip : pipProcesses.entrySet()) {
        assertThat(pip.getValue().inputReader().readLine()).as(pip.getKey()).isIn("0", "1");
      }
    }
    command.addAll(List.of("--no-build", "--refresh-package", "tool"));
    createIsolatedProcessBuilder(command)
        .directory(dependencyFile.getParent().toFile())
        .redirectErrorStream(true)
        .redirectOutput(dependencyFile.resolveSibling("uv.log").toFile())
        .start()
        .waitFor();
    return targets;
  }

  /// Installs the dependencies, and returns a map from each installed path to its file mode and
  /// SHA-256 hash.
  Map<String, String> installAndSnapshot(Path dependencyFile)
      throws IOException, InterruptedException {
    Map<String, String> snapshot = new TreeMap<>();
    for (Path target : install(dependencyFile, List.of()).values()) {
      try (Stream<Path> files = Files.walk(Files.createDirectories(target))) {
        for (Path file : files.toList()) {
          String name = dependencyFile.getParent().relativize(file).toString();
          // Do not hash `.dist-info` files. Metadata matters here only if it changes which files
          // are installed.
          boolean shouldHash = Files.isRegularFile(file) && !name.contains(".dist-info/");
          snapshot.put(
              name,
              Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS)
                  + (shouldHash ? " " + FakeIndex.sha256(Files.readAllBytes(file)) : ""));
        }
      }
    }
    return snapshot;
  }

  /// Installs the dependencies with pip and uv, and returns the names of the installers that picked
  /// the tampered test wheel.
  List<String> findInstallersOfTamperedModule(Path dependencyFile, List<String> groupOptions)
      throws IOException, InterruptedException {
    List<String> installerNames = new ArrayList<>();
    for (var target : install(dependencyFile, groupOptions).entrySet()) {
      Path module = target.getValue().resolve("tool.py");
      if (Files.exists(module)
          && Files.readString(module).equals(SinglePackageIndexFixture.TAMPERED_MODULE)) {
        installerNames.add(target.getKey());
      }
    }
    return installerNames;
  }

  @Override
  public void close() {
    pipProcesses.values().forEach(Process::destroy);
  }
}
