package org.asaman.apps.cli;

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
import org.asaman.testing.Commands;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.Needed;
import org.asaman.testing.SdistBuilder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// An index whose one project, `tool`, can be published again and again. One store keeps the
/// builds.
final class RepublishableReleaseFixture implements AutoCloseable {
  static final String HONEST = "answer = 42\n";
  static final String MARKED = HONEST + "print('not in the source')\n";

  /// A file on the index.
  ///
  /// @param attributes those of its link, such as `data-yanked`
  record Upload(String name, byte[] content, String statedHash, String attributes) {
    Upload(String name, byte[] content) {
      this(name, content, FakeIndex.sha256(content), "");
    }

    Upload with(String other) {
      return new Upload(name, content, statedHash, other);
    }

    Upload named(String other) {
      return new Upload(other, content, statedHash, attributes);
    }

    boolean isWheel() {
      return name.endsWith(".whl");
    }
  }

  final FakeIndex index = new FakeIndex();
  final String python;
  final String minor;
  final String machine;
  final Upload sdist;
  final Upload localSdist;
  private final Path folder;
  final Commands commands;

  /// More environment variables for the program.
  final Map<String, String> variables = new HashMap<>();

  RepublishableReleaseFixture(Path folder) throws IOException {
    System.setProperty("asaman.uv", Needed.uv().toString());
    this.folder = folder;
    commands =
        new Commands(
            folder,
            Optional.of(index),
            (environment, out, err, arguments) -> {
              Map<String, String> all = new HashMap<>(environment);
              all.putAll(variables);
              return PublishedWheelFixture.program(all, out, err, arguments);
            });
    String script =
        "import os, sys; print(sys.executable, sys.version_info[1], os.uname()[4], sep='\\n')";
    try (BufferedReader answer =
        new ProcessBuilder(PublishedWheelFixture.python(), "-c", script).start().inputReader()) {
      python = answer.readLine();
      minor = answer.readLine();
      machine = answer.readLine();
    }
    sdist = sdist(new SdistBuilder("tool", "1.0").file("tool.py", HONEST));
    localSdist = sdist(new SdistBuilder("tool", "1.0+local"));
  }

  Upload sdist(SdistBuilder builder) throws IOException {
    Path file = builder.write(folder);
    return new Upload(file.getFileName().toString(), Files.readAllBytes(file));
  }

  /// Fills in `MINOR` and `MACHINE`.
  String here(String name) {
    return name.replace("MINOR", minor).replace("MACHINE", machine);
  }

  /// @param name such as `1.0-py3-none-any`
  Upload wheel(String name, String module) {
    return wheel(name, Map.of("tool.py", module));
  }

  Upload wheel(String name, Map<String, String> code) {
    List<String> parts = List.of(here(name).split("-"));
    int tags = parts.size() - 3;
    String info = "tool-" + parts.getFirst() + ".dist-info/";
    Map<String, String> texts = new LinkedHashMap<>(new TreeMap<>(code));
    texts.put(
        info + "METADATA",
        "Metadata-Version: 2.1\nName: tool\nVersion: " + parts.getFirst() + "\n");
    texts.put(
        info + "WHEEL",
        "Wheel-Version: 1.0\nGenerator: own\nRoot-Is-Purelib: true\n"
            + (tags == 2 ? "Build: " + parts.get(1) + "\n" : "")
            + Stream.of(parts.get(tags).split("\\."))
                .map(one -> "Tag: %s-%s-%s\n".formatted(one, parts.get(tags + 1), parts.getLast()))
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
    files.put(info + "RECORD", (record + info + "RECORD,,\n").getBytes(ISO_8859_1));
    return new Upload("tool-" + here(name) + ".whl", PublishedWheelFixture.zip(files));
  }

  /// Replaces what the index lists.
  void publish(List<Upload> files) {
    publish("/simple/", files);
  }

  void publish(String root, List<Upload> files) {
    files.forEach(file -> index.add("tool", file.name(), file.content()));
    index.page(
        root + "tool/",
        "text/html",
        files.stream()
            .map(file ->
                "<a href=\"%s#sha256=%s\" %s>%s</a>"
                    .formatted(url(file), file.statedHash(), file.attributes(), file.name()))
            .collect(Collectors.joining("\n", "<!DOCTYPE html>\n", "")));
  }

  private String url(Upload file) {
    return index.url("/files/") + file.name().replace("%", "%25").replace("+", "%2B");
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(Files.createTempDirectory(folder, "project").resolve(name), text);
  }

  Path requirements(String requirement, List<Upload> hashed) throws IOException {
    return write(
        "requirements.txt",
        hashed.stream()
            .map(file -> " --hash=sha256:" + file.statedHash())
            .collect(Collectors.joining("", requirement, "\n")));
  }

  /// @param group empty for a dependency of the project itself
  Path uvLock(List<Upload> wheels, String group, String marker) throws IOException {
    Path lock =
        write(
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
                    locked(sdist),
                    wheels.stream().map(this::locked).toList()));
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

  private String locked(Upload file) {
    return "{ url = \"%s\", hash = \"sha256:%s\" }".formatted(url(file), file.statedHash());
  }

  Commands.Result verify(Object target, String... options) throws IOException {
    Files.deleteIfExists(folder.resolve("result.json"));
    return commands.run(
        Stream.concat(
                Stream.of(
                    "verify",
                    target.toString(),
                    "--python",
                    python,
                    "--json",
                    folder.resolve("result.json").toString()),
                Stream.of(options))
            .toArray(String[]::new));
  }

  /// The results of the last run.
  List<JsonNode> results() {
    return JsonMapper.shared()
        .readTree(folder.resolve("result.json"))
        .path("wheels")
        .valueStream()
        .toList();
  }

  @Override
  public void close() {
    index.close();
  }
}
