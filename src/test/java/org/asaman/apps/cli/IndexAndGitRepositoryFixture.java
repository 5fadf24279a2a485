package org.asaman.apps.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asaman.testing.Commands;
import org.asaman.testing.SdistBuilder;

/// An index and a code host for the project `tool`. Git maps every https address to a local folder.
final class IndexAndGitRepositoryFixture implements AutoCloseable {
  static final String URL = "https://code.test/team/tool";
  final RepublishableReleaseFixture releases;
  private final Path folder;

  IndexAndGitRepositoryFixture(Path folder) throws IOException {
    this.folder = folder;
    releases = new RepublishableReleaseFixture(folder);
    Path config =
        Files.writeString(
            folder.resolve("gitconfig"),
            """
            [url "%shosts/"]
            insteadOf = https://
            [uploadpack]
            allowFilter = true
            [user]
            name = test
            email = test@example.invalid
            """
                .formatted(folder.toUri()));
    releases.variables.putAll(
        Map.of("GIT_CONFIG_GLOBAL", config.toString(), "GIT_CONFIG_NOSYSTEM", "1"));
    Files.writeString(requirements(), "tool==1.0\n");
    settings("");
  }

  Path requirements() {
    return folder.resolve("requirements.txt");
  }

  void settings(String more) throws IOException {
    Files.writeString(
        folder.resolve("pyproject.toml"),
        "[tool.asaman.verify]\nrepository-hosts = ['code.test']\n" + more + "\n");
  }

  static SdistBuilder project(String version, String url) {
    SdistBuilder project =
        new SdistBuilder("tool", version).file("tool.py", RepublishableReleaseFixture.HONEST);
    return project.file(
        "PKG-INFO", project.files().get("PKG-INFO") + "Project-URL: Source, " + url + "\n");
  }

  Path checkout(String url) {
    return folder.resolve(url.replace("https://", "hosts/"));
  }

  String git(String url, String... arguments) throws Exception {
    ProcessBuilder command =
        new ProcessBuilder(Stream.concat(Stream.of("git"), Stream.of(arguments)).toList())
            .directory(Files.createDirectories(checkout(url)).toFile())
            .redirectErrorStream(true);
    command.environment().putAll(releases.variables);
    Process git = command.start();
    String output = new String(git.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(git.waitFor()).as(output).isZero();
    return output;
  }

  /// Commits and tags the project's files, and returns the commit.
  String commit(String url, SdistBuilder project, String tag) throws Exception {
    git(url, "init", "-b", "main");
    for (var file : project.files().entrySet()) {
      Path path = checkout(url).resolve(file.getKey());
      Files.createDirectories(path.resolveSibling(""));
      Files.writeString(path, file.getValue());
    }
    git(url, "add", ".", ":!PKG-INFO");
    git(url, "commit", "--allow-empty", "-m", "Release " + tag + " at " + url);
    git(url, "tag", "-f", tag);
    return git(url, "rev-parse", "HEAD");
  }

  /// Publishes source distributions, and a wheel that agrees with the last.
  void publish(SdistBuilder... projects) throws IOException {
    List<RepublishableReleaseFixture.Upload> files = new ArrayList<>();
    for (SdistBuilder project : projects) {
      files.add(releases.sdist(project));
    }
    files.add(
        releases.wheel(
            "1.0-py3-none-any", projects[projects.length - 1].files().getOrDefault("tool.py", "")));
    releases.publish(files);
  }

  String verify(int exitCode, String... options) throws IOException {
    Commands.Result run = releases.verify(requirements(), options);
    assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
    return run.out();
  }

  String field(String pointer) {
    return releases.results().getFirst().at(pointer).asString("");
  }

  @Override
  public void close() {
    releases.close();
  }
}
