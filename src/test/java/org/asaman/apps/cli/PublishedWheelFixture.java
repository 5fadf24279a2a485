package org.asaman.apps.cli;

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
import org.asaman.apps.cli.terminal.Console;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.Commands;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.Needed;
import org.asaman.testing.Suspect;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A folder, and an index that hosts a wheel beside the sdist that it was built of.
final class PublishedWheelFixture implements AutoCloseable {
  static final String WHEEL = "tool-1.0-py3-none-any.whl";
  static final String INFO = "tool-1.0.dist-info/";
  static final String NATIVE = "tool/_fast.cpython-311-x86_64-linux-gnu.so";
  static final String BYTECODE = "tool/core.pyc";

  /// What is in the wheel beside `tool/__init__.py`.
  private static final String FILES =
      """
      files["tool/core.py"] = "def pay(amount):\\n    return amount\\n"
      files["tool/long.py"] = "".join("a%%d = %%d\\n" %% (n, n) for n in range(300))
      files["tool/data.json"] = '{"host": "a.example"}\\n'
      files["%s"] = "\\x7fELF as it was compiled\\n"
      files["%s"] = "\\0bytecode\\n"
      files["%sentry_points.txt"] = "[console_scripts]\\ntool = tool.core:pay\\n"
      """
          .formatted(NATIVE, BYTECODE, INFO);

  private static final Map<String, Object> UPLOADED = Map.of("upload-time", "2024-03-01T00:00:00Z");
  private static final JsonMapper JSON = new JsonMapper();

  final Path folder;
  final FakeIndex index = new FakeIndex();
  private final Commands commands;
  private final byte[] honest;

  PublishedWheelFixture(Path folder) {
    System.setProperty("asaman.uv", Needed.uv().toString());
    this.folder = folder;
    this.commands = new Commands(folder, Optional.of(index), PublishedWheelFixture::program);
    try {
      Path sdist = new Suspect("tool", FILES).write(folder);
      index.add("tool", "tool-1.0.tar.gz", Files.readAllBytes(sdist), UPLOADED);
      Commands.Result built =
          run("-s", sdist.toString(), "--raw", "-o", folder.resolve("raw").toString());
      assertThat(built.exitCode()).as(built.err()).isZero();
      honest = Files.readAllBytes(folder.resolve("raw").resolve(WHEEL));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static int program(
      Map<String, String> environment,
      java.io.PrintStream out,
      java.io.PrintStream err,
      String... arguments) {
    return new CommandLineRunner("asaman", new Console(environment, out, err)).run(arguments);
  }

  /// The wheel as its backend wrote it.
  byte[] honest() {
    return honest.clone();
  }

  /// Hosts a wheel from now on.
  PublishedWheelFixture hosting(byte[] wheel) {
    index.add("tool", WHEEL, wheel, UPLOADED);
    return this;
  }

  /// Writes a wheel into a folder beside the hosted one.
  Path file(byte[] wheel) {
    try {
      return Files.write(Files.createDirectories(folder.resolve("given")).resolve(WHEEL), wheel);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Commands.Result run(String... arguments) {
    return commands.run(arguments);
  }

  /// Runs `asaman verify` with one interpreter, and has it tell all.
  Commands.Result verify(String... arguments) {
    String[] all = new String[arguments.length + 8];
    all[0] = "verify";
    System.arraycopy(arguments, 0, all, 1, arguments.length);
    int at = arguments.length + 1;
    all[at++] = "--python";
    all[at++] = python();
    all[at++] = "-v";
    all[at++] = "--recipes";
    all[at++] = folder.resolve("recipes").toString();
    all[at++] = "--json";
    all[at] = folder.resolve("result.json").toString();
    return run(all);
  }

  /// The interpreter by its path: then no others are looked for.
  static String python() {
    for (String place : System.getenv("PATH").split(":")) {
      Path python = Path.of(place, "python3");
      if (Files.isExecutable(python)) {
        return python.toString();
      }
    }
    throw new IllegalStateException("no python3 on PATH");
  }

  /// Writes the files of the wheel to where an installer would.
  void install(Path packages) throws IOException {
    for (Map.Entry<String, byte[]> file : files().entrySet()) {
      Path place = packages.resolve(file.getKey());
      Files.createDirectories(place.resolveSibling(""));
      Files.write(place, file.getValue());
    }
  }

  /// The one result of the last run.
  JsonNode result() {
    return results().path(0);
  }

  JsonNode results() {
    try {
      JsonNode json = JSON.readTree(Files.readString(folder.resolve("result.json")));
      assertThat(json.path("schema").asString()).isEqualTo("asaman/verify/1");
      return json.path("wheels");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// What is done to the files of a wheel.
  interface Change {
    void to(Map<String, byte[]> files);
  }

  /// The wheel with a change, its RECORD forged to fit.
  byte[] tampered(Change change) {
    Map<String, byte[]> files = files();
    change.to(files);
    forgeRecord(files);
    return zip(files);
  }

  /// The wheel with a change that its RECORD does not know.
  byte[] tamperedOpenly(Change change) {
    Map<String, byte[]> files = files();
    change.to(files);
    return zip(files);
  }

  private Map<String, byte[]> files() {
    Map<String, byte[]> files = new LinkedHashMap<>();
    try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(honest))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        files.put(entry.getName(), in.readAllBytes());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return files;
  }

  private static void forgeRecord(Map<String, byte[]> files) {
    MessageDigest sha256 = Digest.newSha256();
    StringBuilder record = new StringBuilder();
    files.remove(INFO + "RECORD");
    files.forEach((path, content) -> {
      String hash = Base64.getUrlEncoder().withoutPadding().encodeToString(sha256.digest(content));
      record.append(path + ",sha256=" + hash + "," + content.length + "\n");
    });
    files.put(INFO + "RECORD", (record + INFO + "RECORD,,\n").getBytes(UTF_8));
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
