package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import org.asaman.formats.digest.Digest;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;

/// A project whose dependencies each have an sdist, and a published wheel that may differ from the
/// wheel that this sdist builds.
final class TwoWheelReleaseFixture implements AutoCloseable {
  private static final String BACKEND =
      """
      import base64, hashlib, os, zipfile
      def build_wheel(folder, config_settings=None, metadata_directory=None):
          paths = [os.path.join(top, name)[4:] for top, _, names in os.walk("src") for name in names]
          record, wheel = "", "%1$s-py3-none-any.whl"
          with zipfile.ZipFile(os.path.join(folder, wheel), "w") as archive:
              for path in paths:
                  content, name = open("src/" + path, "rb").read(), path.rstrip("*")
                  member = zipfile.ZipInfo(name)
                  member.external_attr = (0o100644 if name == path else 0o100755) << 16
                  archive.writestr(member, content)
                  digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=")
                  record += f"{name},sha256={digest.decode()},{len(content)}\\n"
              archive.writestr("%1$s.dist-info/RECORD", record + "%1$s.dist-info/RECORD,,\\n")
          return wheel
      """;

  private static final String UV_LOCK =
      """
      version = 1
      [[package]]
      name = "app"
      version = "1"
      source = { virtual = "." }
      dependencies = [%s]
      """;
  private static final String UV_PACKAGE =
      """
      [[package]]
      name = "%s"
      version = "1.0"
      source = { registry = "https://index.invalid/simple" }
      sdist = { url = "https://files.invalid/%s", hash = "sha256:%s" }
      wheels = [%s]
      """;

  final LockAndBuildCommandFixture commands;
  private final List<Path> sdists = new ArrayList<>();

  TwoWheelReleaseFixture(Path directory) {
    commands = new LockAndBuildCommandFixture(directory);
    configure("");
  }

  void configure(String settings) {
    commands.writeFile("asaman.toml", "[sync.'requirements.txt']\nhermetic = false\n" + settings);
  }

  /// Returns the files of a wheel. A path that ends in `*` is executable.
  ///
  /// @param pathsAndContents alternates between a path and its content. The content of `METADATA`
  ///   is added to the usual fields, and a path that starts with `/` is in `.dist-info`
  static Map<String, String> files(String... pathsAndContents) {
    Map<String, String> files = new TreeMap<>();
    for (int i = 0; i < pathsAndContents.length; i += 2) {
      files.put(pathsAndContents[i], pathsAndContents[i + 1]);
    }
    return files;
  }

  /// Adds version 1.0 of a package to the index and to the project's requirements.
  void publish(String name, Map<String, String> published, Map<String, String> built)
      throws IOException {
    publishWithoutWheel(name, built);
    upload(name, "1.0", published);
  }

  /// Adds a wheel to the index, and returns its digest.
  Digest upload(String name, String versionAndBuildTag, Map<String, String> published)
      throws IOException {
    ByteArrayOutputStream wheel = new ByteArrayOutputStream();
    try (ZipArchiveOutputStream zip = new ZipArchiveOutputStream(wheel)) {
      for (Map.Entry<String, String> file : withMetadata(name, published).entrySet()) {
        ZipArchiveEntry entry = new ZipArchiveEntry(file.getKey().replace("*", ""));
        entry.setUnixMode(file.getKey().endsWith("*") ? 0100755 : 0100644);
        zip.putArchiveEntry(entry);
        zip.write(file.getValue().getBytes(UTF_8));
        zip.closeArchiveEntry();
      }
    }
    commands.index.add(
        name, name + "-" + versionAndBuildTag + "-py3-none-any.whl", wheel.toByteArray());
    return Digest.of(wheel.toByteArray());
  }

  /// Adds a package whose published wheel equals its source, and whose build writes other files.
  void publishWithBuildStep(String name, Map<String, String> source, Map<String, String> written)
      throws IOException {
    StringBuilder step = new StringBuilder();
    written.forEach((path, content) ->
        step.append(
            "open('src/%s', 'wb').write(bytes.fromhex('%s'))\n"
                .formatted(path, HexFormat.of().formatHex(content.getBytes(UTF_8)))));
    publishSdist(name, source, step.toString());
    upload(name, "1.0", source);
  }

  void publishWithoutWheel(String name, Map<String, String> built) {
    publishSdist(name, built, "");
  }

  private void publishSdist(String name, Map<String, String> built, String buildStep) {
    SdistBuilder sdist =
        new SdistBuilder(name, "1.0")
            .file("backend/own.py", BACKEND.formatted(name + "-1.0") + buildStep);
    withMetadata(name, built).forEach((path, content) -> sdist.file("src/" + path, content));
    sdists.add(commands.publishSdist(sdist, name, "1.0"));
    commands.writeRequirements(sdists.toArray(Path[]::new));
  }

  /// Makes the project sync a `uv.lock` with the published sdists.
  ///
  /// @param dependencies the TOML tables of the project's own dependencies
  /// @param wheels the TOML tables of each package's wheels
  void useUvLock(String dependencies, String wheels) throws IOException {
    StringBuilder lock = new StringBuilder(UV_LOCK.formatted(dependencies));
    for (Path sdist : sdists) {
      String fileName = String.valueOf(sdist.getFileName());
      lock.append(
          UV_PACKAGE.formatted(
              fileName.replace("-1.0.tar.gz", ""),
              fileName,
              LockAndBuildCommandFixture.sha256(sdist),
              wheels));
    }
    Files.delete(commands.directory.resolve("requirements.txt"));
    commands.writeFile("uv.lock", lock.toString());
    commands.writeFile("asaman.toml", "[sync.'uv.lock']\nhermetic = false\n");
  }

  private static Map<String, String> withMetadata(String name, Map<String, String> files) {
    String distInfo = name + "-1.0.dist-info/";
    Map<String, String> allFiles = new TreeMap<>();
    files.forEach((path, content) -> allFiles.put(path.replaceFirst("^/", distInfo), content));
    allFiles.remove("METADATA");
    allFiles.put(
        distInfo + "METADATA",
        "Metadata-Version: 2.1\nName: %s\nVersion: 1.0\n".formatted(name)
            + files.getOrDefault("METADATA", ""));
    allFiles.put(
        distInfo + "WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n");
    return allFiles;
  }

  CliTestRunner.Result sync(String... options) {
    return commands.run(
        Stream.concat(
                Stream.of("sync", commands.directory.toString(), "--no-install"),
                Stream.of(options))
            .toArray(String[]::new));
  }

  @Override
  public void close() {
    commands.close();
  }
}
