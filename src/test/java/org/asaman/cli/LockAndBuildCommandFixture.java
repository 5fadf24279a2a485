package org.asaman.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.cli.terminal.Console;
import org.asaman.formats.digest.Digest;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.asaman.testing.TestPrerequisites;

/// A test fixture for `asaman lock` and `asaman build`, with a project directory and a fake package
/// index.
final class LockAndBuildCommandFixture implements AutoCloseable {
  static final String SDIST_UPLOAD_TIME = "2024-03-01T00:00:00Z";
  private static final String WHEEL_UPLOAD_TIME = "2024-02-01T00:00:00Z";

  final Path directory;
  final FakeIndex index = new FakeIndex();
  private final CliTestRunner cliRunner;

  LockAndBuildCommandFixture(Path directory) {
    System.setProperty("asaman.uv", TestPrerequisites.findUv().toString());
    this.directory = directory;
    this.cliRunner =
        new CliTestRunner(directory, Optional.of(index), LockAndBuildCommandFixture::runAsaman);
  }

  private static int runAsaman(
      Map<String, String> environment,
      java.io.PrintStream out,
      java.io.PrintStream err,
      String... arguments) {
    return new CommandLineRunner("asaman", new Console(environment, out, err)).run(arguments);
  }

  /// Creates an sdist with an in-tree build backend and the given build requirements, and adds it
  /// to the fake index.
  Path publishSdist(String name, String version, String... buildRequirements) {
    return publishSdist(new SdistBuilder(name, version), name, version, buildRequirements);
  }

  Path publishSdist(
      SdistBuilder builder, String name, String version, String... buildRequirements) {
    String quotedRequirements =
        String.join(
            ", ",
            List.of(buildRequirements).stream()
                .map(requirement -> "'" + requirement + "'")
                .toList());
    String toolTables =
        builder
            .files()
            .getOrDefault("pyproject.toml", "")
            .replaceFirst("(?s)^.*?(?=\\[tool\\.|\\z)", "");
    Path sdist =
        builder
            .file(
                "pyproject.toml",
                """
                [build-system]
                requires = [%s]
                build-backend = "own"
                backend-path = ["backend"]
                """
                        .formatted(quotedRequirements)
                    + toolTables)
            .write(directory);
    addToIndex(name, sdist);
    return sdist;
  }

  /// Creates a pure Python wheel and adds it to the fake index.
  Path publishWheel(String name, String version) {
    try {
      Path wheel =
          new TestWheelWriter(Files.createDirectories(directory.resolve("offered")))
              .add(name, version);
      addToIndex(name, wheel);
      return wheel;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Creates a wheel and adds it to the fake index with the given file name and upload time.
  Path publishWheel(String fileName, String name, String version, String uploadTime) {
    try {
      Path wheel =
          new TestWheelWriter(Files.createDirectories(directory.resolve("offered")))
              .add(fileName, name, version);
      FakeIndex _ =
          index.add(
              name,
              fileName,
              readBytes(wheel),
              Map.of("upload-time", uploadTime, "core-metadata", false));
      return wheel;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String sha256(Path file) {
    return Digest.of(readBytes(file)).hash();
  }

  static String sha512(Path file) {
    return HexFormat.of().formatHex(Digest.newMessageDigest("sha512").digest(readBytes(file)));
  }

  private void addToIndex(String name, Path file) {
    byte[] content = readBytes(file);
    FakeIndex _ =
        index.add(
            name,
            String.valueOf(file.getFileName()),
            content,
            Map.of(
                "upload-time",
                file.toString().endsWith(".whl") ? WHEEL_UPLOAD_TIME : SDIST_UPLOAD_TIME,
                "core-metadata",
                false));
  }

  /// Writes a text file below the fixture's directory, creating parent directories as needed.
  Path writeFile(String name, String text) {
    try {
      Path file = directory.resolve(name);
      Files.createDirectories(file.getParent());
      return Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Writes a `requirements.txt` that pins each sdist by version and SHA-256 hash, and returns its
  /// path.
  Path writeRequirements(Path... sdists) {
    StringBuilder text = new StringBuilder();
    for (Path sdist : sdists) {
      String stem = sdist.getFileName().toString().replace(".tar.gz", "");
      int dashIndex = stem.lastIndexOf('-');
      text.append(stem, 0, dashIndex)
          .append("==")
          .append(stem.substring(dashIndex + 1))
          .append(" --hash=sha256:")
          .append(Digest.of(readBytes(sdist)).hash())
          .append('\n');
    }
    return writeFile("requirements.txt", text.toString());
  }

  String readLockFile() {
    return new String(
        readBytes(directory.resolve("requirements.build.toml")),
        java.nio.charset.StandardCharsets.UTF_8);
  }

  /// Removes a build dependency from the first package of the lock that has it.
  void removeLockedTool(String name) {
    editLock(
        Pattern.compile(
                "(?s)\\[\\[targets.packages.build-requirements]]\nname = \"" + name + "\".*?\n]\n")
            .matcher(readLockFile())
            .results()
            .findFirst()
            .orElseThrow()
            .group(),
        "");
  }

  void editLock(String oldText, String newText) {
    String text = readLockFile();
    if (!text.contains(oldText)) {
      throw new AssertionError("the lock has no " + oldText + ":\n" + text);
    }
    Path _ = writeFile("requirements.build.toml", text.replace(oldText, newText));
  }

  CliTestRunner.Result run(String... arguments) {
    return cliRunner.run(arguments);
  }

  CliTestRunner.Result runWithCache(String cacheName, String... arguments) {
    return cliRunner.runWithCache(cacheName, arguments);
  }

  /// Runs asaman to build the packages in `requirements.txt` into the `wheels` directory.
  CliTestRunner.Result build(String... options) {
    return buildWithCache("store", options);
  }

  CliTestRunner.Result buildWithCache(String cacheName, String... options) {
    java.util.ArrayList<String> arguments =
        new java.util.ArrayList<>(
            List.of(
                "-r",
                directory.resolve("requirements.txt").toString(),
                "-o",
                directory.resolve("wheels").toString()));
    arguments.addAll(List.of(options));
    return cliRunner.runWithCache(cacheName, arguments.toArray(String[]::new));
  }

  CliTestRunner.Result lock(String... options) {
    java.util.ArrayList<String> arguments =
        new java.util.ArrayList<>(
            List.of("lock", directory.resolve("requirements.txt").toString()));
    arguments.addAll(List.of(options));
    return cliRunner.run(arguments.toArray(String[]::new));
  }

  String hashBuiltWheel(String wheelFileName) {
    return Digest.of(readBytes(directory.resolve("wheels").resolve(wheelFileName))).hash();
  }

  String readBuildRecord(String wheelFileName) {
    return new String(
        readBytes(directory.resolve("wheels").resolve(wheelFileName + ".build.json")),
        java.nio.charset.StandardCharsets.UTF_8);
  }

  static byte[] readBytes(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    index.close();
  }
}
