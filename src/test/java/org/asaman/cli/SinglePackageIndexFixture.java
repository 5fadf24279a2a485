package org.asaman.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;
import org.asaman.testing.TestPrerequisites;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A test fixture with a fake index that hosts one package, `tool`, whose files a test can replace
/// at any time. All asaman runs share one build cache.
final class SinglePackageIndexFixture implements AutoCloseable {
  static final String CLEAN_MODULE = "answer = 42\n";
  static final String TAMPERED_MODULE = CLEAN_MODULE + "print('not in the source')\n";

  /// A wheel or sdist on the fake index.
  ///
  /// @param statedHash the SHA-256 hash that the index page lists
  /// @param attributes extra HTML attributes for the file's link, such as `data-yanked`
  record IndexFile(String name, byte[] content, String statedHash, String attributes) {
    IndexFile(String name, byte[] content) {
      this(name, content, FakeIndex.sha256(content), "");
    }

    IndexFile withAttributes(String newAttributes) {
      return new IndexFile(name, content, statedHash, newAttributes);
    }

    IndexFile withName(String newName) {
      return new IndexFile(newName, content, statedHash, attributes);
    }

    boolean isWheel() {
      return name.endsWith(".whl");
    }
  }

  final FakeIndex index = new FakeIndex();
  final String pythonPath;
  final String pythonMinorVersion;
  final String architecture;
  final IndexFile sdist;
  final IndexFile localVersionSdist;
  private final Path directory;
  final CliTestRunner cliRunner;

  /// Additional environment variables for every asaman command that this fixture runs.
  final Map<String, String> extraEnvironment = new HashMap<>();

  SinglePackageIndexFixture(Path directory) throws IOException {
    System.setProperty("asaman.uv", TestPrerequisites.findUv().toString());
    this.directory = directory;
    cliRunner =
        new CliTestRunner(
            directory,
            Optional.of(index),
            (environment, out, err, arguments) -> {
              Map<String, String> mergedEnvironment = new HashMap<>(environment);
              mergedEnvironment.putAll(extraEnvironment);
              return PublishedWheelFixture.runAsaman(mergedEnvironment, out, err, arguments);
            });
    String script =
        "import os, sys; print(sys.executable, sys.version_info[1], os.uname()[4], sep='\\n')";
    try (BufferedReader pythonOutput =
        new ProcessBuilder(PublishedWheelFixture.findPython(), "-c", script)
            .start()
            .inputReader()) {
      pythonPath = pythonOutput.readLine();
      pythonMinorVersion = pythonOutput.readLine();
      architecture = pythonOutput.readLine();
    }
    sdist = createSdist(new SdistBuilder("tool", "1.0").file("tool.py", CLEAN_MODULE));
    localVersionSdist = createSdist(new SdistBuilder("tool", "1.0+local"));
  }

  IndexFile createSdist(SdistBuilder builder) throws IOException {
    Path file = builder.write(directory);
    return new IndexFile(file.getFileName().toString(), Files.readAllBytes(file));
  }

  /// Replaces `MINOR` in the template with Python's minor version, and `MACHINE` with the host's
  /// CPU architecture.
  String expandPlaceholders(String template) {
    return template.replace("MINOR", pythonMinorVersion).replace("MACHINE", architecture);
  }

  /// Creates a wheel whose only module is `tool.py`.
  ///
  /// @param versionAndTags the middle of the wheel's file name, such as `1.0-py3-none-any`
  IndexFile createWheel(String versionAndTags, String moduleSource) {
    return createWheel(versionAndTags, Map.of("tool.py", moduleSource));
  }

  IndexFile createWheel(String versionAndTags, Map<String, String> contentsByPath) {
    List<String> parts = List.of(expandPlaceholders(versionAndTags).split("-"));
    int pythonTagIndex = parts.size() - 3;
    String distInfoDir = "tool-" + parts.getFirst() + ".dist-info/";
    Map<String, String> texts = new LinkedHashMap<>(new TreeMap<>(contentsByPath));
    texts.put(
        distInfoDir + "METADATA",
        "Metadata-Version: 2.1\nName: tool\nVersion: " + parts.getFirst() + "\n");
    texts.put(
        distInfoDir + "WHEEL",
        "Wheel-Version: 1.0\nGenerator: own\nRoot-Is-Purelib: true\n"
            + (pythonTagIndex == 2 ? "Build: " + parts.get(1) + "\n" : "")
            + Stream.of(parts.get(pythonTagIndex).split("\\."))
                .map(pythonTag ->
                    "Tag: %s-%s-%s\n"
                        .formatted(pythonTag, parts.get(pythonTagIndex + 1), parts.getLast()))
                .collect(Collectors.joining()));
    Map<String, byte[]> files = new LinkedHashMap<>();
    StringBuilder record = new StringBuilder();
    texts.forEach((path, text) -> {
      byte[] content = text.getBytes(ISO_8859_1);
      byte[] hash = HexFormat.of().parseHex(FakeIndex.sha256(content));
      files.put(path, content);
      record.append(
          "%s,sha256=%s,%d\n"
              .formatted(
                  path,
                  Base64.getUrlEncoder().withoutPadding().encodeToString(hash),
                  content.length));
    });
    files.put(distInfoDir + "RECORD", (record + distInfoDir + "RECORD,,\n").getBytes(ISO_8859_1));
    return new IndexFile(
        "tool-" + expandPlaceholders(versionAndTags) + ".whl", PublishedWheelFixture.zip(files));
  }

  /// Replaces the index page of the `tool` package with one that lists exactly the given files.
  void publish(List<IndexFile> files) {
    publish("/simple/", files);
  }

  void publish(String indexPath, List<IndexFile> files) {
    files.forEach(file -> index.add("tool", file.name(), file.content()));
    index.addPage(
        indexPath + "tool/",
        "text/html",
        files.stream()
            .map(file ->
                "<a href=\"%s#sha256=%s\" %s>%s</a>"
                    .formatted(
                        formatFileUrl(file), file.statedHash(), file.attributes(), file.name()))
            .collect(Collectors.joining("\n", "<!DOCTYPE html>\n", "")));
  }

  private String formatFileUrl(IndexFile file) {
    return index.url("/files/") + file.name().replace("%", "%25").replace("+", "%2B");
  }

  private Path writeInNewProject(String name, String text) throws IOException {
    return Files.writeString(Files.createTempDirectory(directory, "project").resolve(name), text);
  }

  Path writeRequirements(String requirement, List<IndexFile> pinnedFiles) throws IOException {
    return writeInNewProject(
        "requirements.txt",
        pinnedFiles.stream()
            .map(file -> " --hash=sha256:" + file.statedHash())
            .collect(Collectors.joining("", requirement, "\n")));
  }

  /// Creates a project that depends on the `tool` package, and returns the path of its `uv.lock`.
  ///
  /// @param group the dependency group that lists `tool`, or an empty string for a regular
  ///   dependency
  Path writeUvLock(List<IndexFile> wheels, String group, String marker) throws IOException {
    Path lock =
        writeInNewProject(
            "uv.lock",
            """
            version = 1
            requires-python = ">=3.8"
            [[package]]
            name = "app"
            version = "1"
            source = { virtual = "." }
            %s = [{ name = "tool", marker = "%s" }]
            [[package]]
            name = "tool"
            version = "1.0"
            source = { registry = "%s" }
            sdist = %s
            wheels = %s
            """
                .formatted(
                    group.isEmpty() ? "dependencies" : "dev-dependencies." + group,
                    marker,
                    index.url("/simple"),
                    formatLockEntry(sdist),
                    wheels.stream().map(this::formatLockEntry).toList()));
    Files.writeString(
        lock.resolveSibling("pyproject.toml"),
        """
        [project]
        name = "app"
        version = "1"
        requires-python = ">=3.8"
        %s = ["tool; %s"]
        """
            .formatted(group.isEmpty() ? "dependencies" : "[dependency-groups]\n" + group, marker));
    return lock;
  }

  private String formatLockEntry(IndexFile file) {
    return "{ url = \"%s\", hash = \"sha256:%s\" }"
        .formatted(formatFileUrl(file), file.statedHash());
  }

  CliTestRunner.Result verify(Object target, String... options) throws IOException {
    Files.deleteIfExists(directory.resolve("result.json"));
    return cliRunner.run(
        Stream.concat(
                Stream.of(
                    "verify",
                    target.toString(),
                    "--python",
                    pythonPath,
                    "--json",
                    directory.resolve("result.json").toString()),
                Stream.of(options))
            .toArray(String[]::new));
  }

  /// Returns each wheel's entry in the JSON report of the last [#verify] call.
  List<JsonNode> readResults() {
    return JsonMapper.shared()
        .readTree(directory.resolve("result.json"))
        .path("wheels")
        .valueStream()
        .toList();
  }

  @Override
  public void close() {
    index.close();
  }
}
