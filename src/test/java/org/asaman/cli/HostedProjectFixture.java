package org.asaman.cli;

import static org.asaman.check.update.HostedPackageFixture.MARKER;
import static org.asaman.cli.SyncedProjectFixture.assertExitCode;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.update.HostedPackageFixture;
import org.asaman.check.update.HostedPackageFixture.Upload;
import org.asaman.cli.terminal.Console;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.host.git.GitTestCommands;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.TestPrerequisites;

/// A project in git that depends on the package of a [HostedPackageFixture].
final class HostedProjectFixture implements AutoCloseable {
  static final String VERIFIED = "verified-requirements.txt";
  static final String SETTINGS = "asaman.toml";

  final HostedPackageFixture demo;
  final Path app;
  final Map<String, String> variables = new HashMap<>();
  String otherRequirements = "";
  private final CliTestRunner runner;
  private int cacheNumber;

  HostedProjectFixture(Path directory) throws Exception {
    System.setProperty("asaman.uv", TestPrerequisites.findUv().toString());
    demo = new HostedPackageFixture(directory);
    app = Files.createDirectory(directory.resolve("app"));
    runner =
        new CliTestRunner(
            directory,
            Optional.of(demo.index),
            (environment, out, err, arguments) -> {
              environment.putAll(demo.gitEnvironment());
              environment.putAll(variables);
              return new CommandLineRunner("asaman", new Console(environment, out, err))
                  .run(arguments);
            });
    git("init -q -b main");
    write(SETTINGS, "[sync.'requirements.txt']\nhermetic = false\ncheck-updates = true\n");
  }

  /// Syncs and commits the project's first release.
  Upload start(String... options) throws Exception {
    Upload first = lock(demo.publish("1.0"));
    assertExitCode(0, sync(options));
    commit();
    return first;
  }

  Upload lock(Upload upload) throws IOException {
    write(
        "requirements.txt",
        upload.hashes().stream()
            .map(hash -> " --hash=" + hash)
            .collect(
                Collectors.joining("", upload.release().toString(), "\n" + otherRequirements)));
    return upload;
  }

  String read(String name) throws IOException {
    return Files.readString(app.resolve(name));
  }

  void write(String name, String text) throws IOException {
    Files.writeString(app.resolve(name), text);
  }

  void replace(String name, String pattern, String replacement) throws IOException {
    assertThat(read(name)).containsPattern(pattern);
    write(name, read(name).replaceAll(pattern, replacement));
  }

  /// Gives the verified file the form that asaman wrote before it kept a record.
  void removeRecord() throws IOException {
    replace(VERIFIED, " *# (checked|unchecked|previous): .*\n", "");
  }

  void git(String arguments) throws Exception {
    GitTestCommands.git(app, arguments.split(" "));
  }

  void commit() throws Exception {
    git("add -A");
    git("commit -q --allow-empty -m change");
  }

  void useNewCache() {
    cacheNumber++;
  }

  CliTestRunner.Result sync(String... options) {
    return run(List.of("sync", app.toString(), "--no-install"), options);
  }

  void syncDuringOutage() {
    demo.setHostAnswers(false);
    assertExitCode(0, sync(), "1 unchecked");
    demo.setHostAnswers(true);
  }

  CliTestRunner.Result verify(String... options) {
    return run(List.of("verify", app.resolve("wheels").toString()), options);
  }

  CliTestRunner.Result review(String... options) {
    return run(List.of("review", app.toString(), "--since", "HEAD"), options);
  }

  CliTestRunner.Result verifyChange() {
    return verify("--since", "HEAD");
  }

  CliTestRunner.Result run(List<String> arguments, String... options) {
    return runner.runWithCache(
        "cache-" + cacheNumber,
        Stream.concat(arguments.stream(), Stream.of(options)).toArray(String[]::new));
  }

  boolean hasMarker() throws IOException {
    for (Path file : ProjectDependencyFiles.glob(app.resolve("wheels"), "*.whl")) {
      try (WheelFileTree wheel = new WheelFileTree(file.getFileName().toString(), file)) {
        if (wheel.paths().stream().anyMatch(path -> wheel.readText(path).contains(MARKER))) {
          return true;
        }
      }
    }
    return false;
  }

  @Override
  public void close() {
    demo.close();
  }
}
