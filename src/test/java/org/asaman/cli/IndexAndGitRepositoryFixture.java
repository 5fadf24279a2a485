package org.asaman.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.testing.CliTestRunner;
import org.asaman.testing.SdistBuilder;

/// A test fixture with a fake package index and Git repositories for a package named `tool`. Git is
/// configured to map every HTTPS URL to a local directory.
final class IndexAndGitRepositoryFixture implements AutoCloseable {
  static final String REPOSITORY_URL = "https://code.test/team/tool";
  final SinglePackageIndexFixture releaseFixture;
  private final Path directory;

  IndexAndGitRepositoryFixture(Path directory) throws IOException {
    this.directory = directory;
    releaseFixture = new SinglePackageIndexFixture(directory);
    Path config =
        Files.writeString(
            directory.resolve("gitconfig"),
            """
            [url "%shosts/"]
            insteadOf = https://
            [uploadpack]
            allowFilter = true
            [user]
            name = test
            email = test@example.invalid
            """
                .formatted(directory.toUri()));
    releaseFixture.extraEnvironment.putAll(
        Map.of("GIT_CONFIG_GLOBAL", config.toString(), "GIT_CONFIG_NOSYSTEM", "1"));
    Files.writeString(requirementsFile(), "tool==1.0\n");
    writeSettings("");
  }

  Path requirementsFile() {
    return directory.resolve("requirements.txt");
  }

  void writeSettings(String extraSettings) throws IOException {
    Files.writeString(
        directory.resolve("pyproject.toml"),
        "[tool.asaman.verify]\nrepository-hosts = ['code.test']\n" + extraSettings + "\n");
  }

  static SdistBuilder createProject(String version, String url) {
    SdistBuilder project =
        new SdistBuilder("tool", version).file("tool.py", SinglePackageIndexFixture.CLEAN_MODULE);
    return project.file(
        "PKG-INFO", project.files().get("PKG-INFO") + "Project-URL: Source, " + url + "\n");
  }

  Path getRepositoryDirectory(String url) {
    return directory.resolve(url.replace("https://", "hosts/"));
  }

  String runGit(String url, String... arguments) throws Exception {
    ProcessBuilder command =
        new ProcessBuilder(Stream.concat(Stream.of("git"), Stream.of(arguments)).toList())
            .directory(Files.createDirectories(getRepositoryDirectory(url)).toFile())
            .redirectErrorStream(true);
    command.environment().putAll(releaseFixture.extraEnvironment);
    Process process = command.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  /// Commits the project's files to the repository for `url`, tags the commit, and returns the
  /// commit hash.
  String commitAndTag(String url, SdistBuilder project, String tag) throws Exception {
    runGit(url, "init", "-b", "main");
    for (var file : project.files().entrySet()) {
      Path path = getRepositoryDirectory(url).resolve(file.getKey());
      Files.createDirectories(path.resolveSibling(""));
      Files.writeString(path, file.getValue());
    }
    runGit(url, "add", ".", ":!PKG-INFO");
    runGit(url, "commit", "--allow-empty", "-m", "Release " + tag + " at " + url);
    runGit(url, "tag", "-f", tag);
    return runGit(url, "rev-parse", "HEAD");
  }

  /// Adds an sdist for each of the given projects to the fake index, plus a wheel for the last
  /// project.
  void publish(SdistBuilder... projects) throws IOException {
    List<SinglePackageIndexFixture.IndexFile> files = new ArrayList<>();
    for (SdistBuilder project : projects) {
      files.add(releaseFixture.createSdist(project));
    }
    files.add(
        releaseFixture.createWheel(
            "1.0-py3-none-any", projects[projects.length - 1].files().getOrDefault("tool.py", "")));
    releaseFixture.publish(files);
  }

  String verifyExpectingExitCode(int exitCode, String... options) throws IOException {
    CliTestRunner.Result result = releaseFixture.verify(requirementsFile(), options);
    assertThat(result.exitCode()).as(result.out() + result.err()).isEqualTo(exitCode);
    return result.out();
  }

  String readResultField(String jsonPointer) {
    return releaseFixture.readResults().getFirst().at(jsonPointer).asString("");
  }

  @Override
  public void close() {
    releaseFixture.close();
  }
}
