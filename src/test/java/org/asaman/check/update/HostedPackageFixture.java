package org.asaman.check.update;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.host.git.FakeGitServer;
import org.asaman.sync.verifiedfile.TestWheelWriter;
import org.asaman.testing.FakeIndex;
import org.asaman.testing.SdistBuilder;

/// The package `demo`, with an index and a code host on loopback.
public final class HostedPackageFixture implements AutoCloseable {
  public static final String HOST = "https://github.com/";
  public static final String REAL = HOST + "team/demo";
  public static final String COPY = HOST + "stranger/demo";

  /// A repository on an allowed host that never answers.
  public static final String SILENT = "https://gitlab.com/stranger/demo";

  public static final String DISALLOWED = "https://example.org/team/demo";
  public static final String MARKER = "MARKER = 1\n";

  public final FakeIndex index = new FakeIndex();
  public final FakeGitServer host;
  public final Path hostDirectory;
  private final Path directory;
  private final Map<Path, Map<String, Object>> uploads = new LinkedHashMap<>();
  private int releaseCount;

  public HostedPackageFixture(Path directory) throws IOException {
    this.directory = directory;
    this.hostDirectory = Files.createDirectories(directory.resolve("host"));
    this.host = new FakeGitServer(hostDirectory);
  }

  /// Returns the variables that send git to [#host].
  public Map<String, String> gitEnvironment() {
    return Uncheck.get(() ->
        host.createEnvironment("[url \"http://127.0.0.1:9/\"]\ninsteadOf = https://gitlab.com/\n"));
  }

  public void setHostAnswers(boolean answers) {
    host.status = answers ? 200 : 403;
  }

  /// Starts a release that names [#REAL], and is 60 days younger than the one before.
  public Upload release(String version) {
    return new Upload(version);
  }

  /// Commits, tags and uploads an honest release.
  public Upload publish(String version) throws Exception {
    return release(version).commitTo(REAL).upload();
  }

  public void delete(Path... files) {
    Stream.of(files).forEach(uploads::remove);
    FakeIndex _ = index.remove("demo");
    uploads.forEach(this::addToIndex);
  }

  private void addToIndex(Path file, Map<String, Object> fields) {
    FakeIndex _ =
        index.add(
            "demo",
            file.getFileName().toString(),
            Uncheck.get(() -> Files.readAllBytes(file)),
            fields);
  }

  /// An sdist and a wheel of one version.
  public final class Upload {
    public final String version;
    public String commit;
    public Path sdist;
    public Path wheel;
    private final Path folder = directory.resolve("upload-" + ++releaseCount);
    private final Map<String, String> files = new TreeMap<>();
    private final Map<String, Object> fields = new HashMap<>(Map.of("core-metadata", false));
    private final Map<String, String> wheelFiles = new TreeMap<>();
    private final List<String> executables = new ArrayList<>();
    private String url = REAL;
    private String wheelUrl = REAL;
    private String requirements = "";
    private String tag = "py3-none-any";

    private Upload(String version) {
      this.version = version;
      files.putAll(new SdistBuilder("demo", version).files());
      files.remove("PKG-INFO");
      // A build must have the modules of the published wheel, or a sync stops.
      files.computeIfPresent(
          "backend/own.py",
          (_, code) ->
              code.replace("open(\"module.py\")", "open('demo.py')")
                  .replace("files = {", "files = {'module.py': open('module.py').read(),"));
      files.merge(
          "pyproject.toml",
          "[project]\nname = 'demo'\nversion = '" + version + "'\n",
          String::concat);
      files.put("demo.py", "# demo-" + version + "-" + tag + ".whl\n");
      fields.put(
          "upload-time",
          Instant.parse("2020-01-01T00:00:00Z")
              .plus(Duration.ofDays(60L * releaseCount))
              .toString());
    }

    /// @param newUrl the repository in the metadata; empty for none
    public Upload naming(String newUrl) {
      url = newUrl;
      return wheelNaming(newUrl);
    }

    public Upload wheelNaming(String newUrl) {
      wheelUrl = newUrl;
      return this;
    }

    /// Adds a requirement to the metadata of both files, but not to the source.
    public Upload requiring(String requirement) {
      requirements += "Requires-Dist: " + requirement + "\n";
      return this;
    }

    public Upload wheelFor(String newTag) {
      tag = newTag;
      return this;
    }

    public Upload attestedBy(String repository) {
      return attestedBy(repository, "release.yml");
    }

    public Upload attestedBy(String repository, String workflow) {
      String path = "/" + folder.getFileName();
      FakeIndex _ =
          index.addPage(
              path,
              "application/json",
              "{\"attestation_bundles\": [{\"publisher\": {\"kind\": \"GitHub\", \"repository\": \"%s\", \"workflow\": \"%s\"}}]}"
                  .formatted(repository.substring(HOST.length()), workflow));
      return withIndexField("provenance", index.url(path).toString());
    }

    public Upload withIndexField(String name, Object value) {
      fields.put(name, value);
      return this;
    }

    /// Makes the release too old to wait, and too young for a first sync to trust it.
    public Upload lastWeek() {
      return withIndexField("upload-time", Instant.now().minus(Duration.ofDays(7)).toString());
    }

    public Upload recent() {
      return withIndexField(
          "upload-time",
          Instant.now().minus(Duration.ofDays(1)).truncatedTo(ChronoUnit.SECONDS).toString());
    }

    /// Appends to a file. A commit has the text only if [#commitTo] comes later.
    public Upload append(String path, String text) {
      files.merge(path, text, String::concat);
      return this;
    }

    public Upload replace(String path, String text) {
      files.put(path, text);
      return this;
    }

    public Upload withWheelFile(String path, String text) {
      wheelFiles.put(path, text);
      return this;
    }

    public Upload withExecutableInWheel(String path) {
      executables.add(path);
      return this;
    }

    public Upload withMarker() {
      return append("module.py", MARKER);
    }

    public Upload commitTo(String repository) throws Exception {
      commit = host.commit(repository.substring(HOST.length()), files);
      host.git(repository.substring(HOST.length()), "tag", "-f", "v" + version);
      return this;
    }

    /// Uploads both files, in place of any with the same names.
    public Upload upload() throws IOException {
      SdistBuilder builder = new SdistBuilder("demo", version);
      files.forEach(builder::file);
      sdist =
          builder
              .file("PKG-INFO", builder.files().get("PKG-INFO") + formatUrl(url) + requirements)
              .write(Files.createDirectories(folder));
      uploads.put(sdist, fields);
      addToIndex(sdist, fields);
      return uploadWheel();
    }

    public Upload uploadWheel() throws IOException {
      wheel =
          new TestWheelWriter(Files.createDirectories(folder))
              .add(
                  "demo-" + version + "-" + tag + ".whl",
                  "demo",
                  version,
                  formatUrl(wheelUrl) + requirements,
                  Stream.concat(
                          Stream.of(Map.entry("module.py", files.get("module.py"))),
                          wheelFiles.entrySet().stream())
                      .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
      for (String path : executables) {
        try (FileSystem zip =
            FileSystems.newFileSystem(wheel, Map.of("enablePosixFileAttributes", true))) {
          Files.setPosixFilePermissions(
              zip.getPath(path), PosixFilePermissions.fromString("rwxr-xr-x"));
        }
      }
      uploads.put(wheel, fields);
      addToIndex(wheel, fields);
      return this;
    }

    private static String formatUrl(String url) {
      return url.isEmpty() ? "" : "Project-URL: Source, " + url + "\n";
    }

    public void delete() {
      HostedPackageFixture.this.delete(sdist, wheel);
    }

    public Release release() {
      return Release.parse("demo==" + version);
    }

    /// Returns the hashes of the sdist and of the wheel.
    public List<Hash> hashes() {
      return Stream.of(sdist, wheel)
          .map(file -> Hash.parse(Uncheck.get(() -> TestWheelWriter.hash(file))))
          .toList();
    }
  }

  @Override
  public void close() {
    index.close();
    host.close();
  }
}
