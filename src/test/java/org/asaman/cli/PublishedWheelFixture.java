package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.asaman.cli.terminal.Console;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.ScriptedSdist;
import org.asaman.testing.TestPrerequisites;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A test fixture for `asaman verify`. The fixture puts an sdist on a fake index and builds its
/// wheel, which tests can tamper with and publish.
final class PublishedWheelFixture implements AutoCloseable {
  static final String WHEEL_FILE_NAME = "tool-1.0-py3-none-any.whl";
  static final String DIST_INFO_DIR = "tool-1.0.dist-info/";
  static final String NATIVE_MODULE_PATH = "tool/_fast.cpython-311-x86_64-linux-gnu.so";
  static final String BYTECODE_PATH = "tool/core.pyc";

  /// Python code for the build backend that adds sample modules, data, binaries and entry points to
  /// the wheel.
  private static final String EXTRA_FILES_SCRIPT =
      """
      files["tool/core.py"] = "def pay(amount):\\n    return amount\\n"
      files["tool/long.py"] = "".join("a%%d = %%d\\n" %% (n, n) for n in range(300))
      files["tool/data.json"] = '{"host": "a.example"}\\n'
      files["%s"] = "\\x7fELF as it was compiled\\n"
      files["%s"] = "\\0bytecode\\n"
      files["%sentry_points.txt"] = "[console_scripts]\\ntool = tool.core:pay\\n"
      """
          .formatted(NATIVE_MODULE_PATH, BYTECODE_PATH, DIST_INFO_DIR);

  private static final Map<String, Object> UPLOAD_METADATA =
      Map.of("upload-time", "2024-03-01T00:00:00Z");
  private static final JsonMapper JSON = new JsonMapper();

  final Path directory;
  final FakeIndex index = new FakeIndex();
  private final CliTestRunner cliRunner;
  private final byte[] originalWheel;

  PublishedWheelFixture(Path directory) {
    System.setProperty("asaman.uv", TestPrerequisites.findUv().toString());
    this.directory = directory;
    this.cliRunner =
        new CliTestRunner(directory, Optional.of(index), PublishedWheelFixture::runAsaman);
    try {
      Path sdist = new ScriptedSdist("tool", EXTRA_FILES_SCRIPT).write(directory);
      index.add("tool", "tool-1.0.tar.gz", Files.readAllBytes(sdist), UPLOAD_METADATA);
      CliTestRunner.Result buildResult =
          run("-s", sdist.toString(), "--raw", "-o", directory.resolve("raw").toString());
      assertThat(buildResult.exitCode()).as(buildResult.err()).isZero();
      originalWheel = Files.readAllBytes(directory.resolve("raw").resolve(WHEEL_FILE_NAME));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static int runAsaman(
      Map<String, String> environment,
      java.io.PrintStream out,
      java.io.PrintStream err,
      String... arguments) {
    return new CommandLineRunner("asaman", new Console(environment, out, err)).run(arguments);
  }

  /// Returns a copy of the wheel's bytes, exactly as the build backend wrote them.
  byte[] originalWheel() {
    return originalWheel.clone();
  }

  /// Adds the wheel to the fake index, and returns this fixture.
  PublishedWheelFixture publishWheel(byte[] wheel) {
    index.add("tool", WHEEL_FILE_NAME, wheel, UPLOAD_METADATA);
    return this;
  }

  /// Writes the wheel to a local file without publishing it, and returns the file's path.
  Path writeLocalWheel(byte[] wheel) {
    try {
      return Files.write(
          Files.createDirectories(directory.resolve("given")).resolve(WHEEL_FILE_NAME), wheel);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  CliTestRunner.Result run(String... arguments) {
    return cliRunner.run(arguments);
  }

  /// Runs `asaman verify -v` with the `python3` on `PATH`. Use [#readResults] to read the JSON
  /// report afterwards.
  CliTestRunner.Result verify(String... arguments) {
    String[] allArguments = new String[arguments.length + 8];
    allArguments[0] = "verify";
    System.arraycopy(arguments, 0, allArguments, 1, arguments.length);
    // Pass a full path to `--python`, which stops asaman from searching for other interpreters.
    int nextIndex = arguments.length + 1;
    allArguments[nextIndex++] = "--python";
    allArguments[nextIndex++] = findPython();
    allArguments[nextIndex++] = "-v";
    allArguments[nextIndex++] = "--recipes";
    allArguments[nextIndex++] = directory.resolve("recipes").toString();
    allArguments[nextIndex++] = "--json";
    allArguments[nextIndex] = directory.resolve("result.json").toString();
    return run(allArguments);
  }

  /// Returns the path of the first `python3` on `PATH`.
  static String findPython() {
    for (String pathEntry : System.getenv("PATH").split(":")) {
      Path python = Path.of(pathEntry, "python3");
      if (Files.isExecutable(python)) {
        return python.toString();
      }
    }
    throw new IllegalStateException("no python3 on PATH");
  }

  /// Simulates an installation by extracting the original wheel into `sitePackages`.
  void install(Path sitePackages) throws IOException {
    for (Map.Entry<String, byte[]> file : readWheelFiles().entrySet()) {
      Path target = sitePackages.resolve(file.getKey());
      Files.createDirectories(target.resolveSibling(""));
      Files.write(target, file.getValue());
    }
  }

  /// Returns the first wheel's entry in the JSON report of the last [#verify] call.
  JsonNode readFirstResult() {
    return readResults().path(0);
  }

  JsonNode readResults() {
    try {
      JsonNode json = JSON.readTree(Files.readString(directory.resolve("result.json")));
      assertThat(json.path("schema").asString()).isEqualTo("asaman/verify/1");
      return json.path("wheels");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// An in-place edit of a wheel's files, which are given as a map from path to content.
  interface WheelEdit {
    void applyTo(Map<String, byte[]> files);
  }

  /// Returns a copy of the wheel with the edit applied and `RECORD` updated to match the edited
  /// files.
  byte[] tamperAndUpdateRecord(WheelEdit edit) {
    Map<String, byte[]> files = readWheelFiles();
    edit.applyTo(files);
    regenerateRecord(files);
    return zip(files);
  }

  /// Returns a copy of the wheel with the edit applied, without updating the hashes in `RECORD`.
  byte[] tamperWithoutUpdatingRecord(WheelEdit edit) {
    Map<String, byte[]> files = readWheelFiles();
    edit.applyTo(files);
    return zip(files);
  }

  private Map<String, byte[]> readWheelFiles() {
    Map<String, byte[]> files = new LinkedHashMap<>();
    try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(originalWheel))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        files.put(entry.getName(), in.readAllBytes());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return files;
  }

  private static void regenerateRecord(Map<String, byte[]> files) {
    MessageDigest sha256 = Digest.newSha256();
    StringBuilder record = new StringBuilder();
    files.remove(DIST_INFO_DIR + "RECORD");
    files.forEach((path, content) -> {
      String hash = Base64.getUrlEncoder().withoutPadding().encodeToString(sha256.digest(content));
      record.append(path + ",sha256=" + hash + "," + content.length + "\n");
    });
    files.put(DIST_INFO_DIR + "RECORD", (record + DIST_INFO_DIR + "RECORD,,\n").getBytes(UTF_8));
  }

  static byte[] zip(Map<String, byte[]> files) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(bytes)) {
      for (var file : files.entrySet()) {
        ZipEntry entry = new ZipEntry(file.getKey());
        entry.setTimeLocal(java.time.LocalDateTime.of(2020, 2, 2, 0, 0));
        out.putNextEntry(entry);
        out.write(file.getValue());
        out.closeEntry();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  @Override
  public void close() {
    index.close();
  }
}
