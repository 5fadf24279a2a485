package org.asaman.host.git;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GitRunnerTest {
  private static final Map<String, String> GIT_HOOK_ENVIRONMENT =
      Map.of("PATH", System.getenv("PATH"), "GIT_DIR", "elsewhere");
  @TempDir Path repository;
  @TempDir Path targetFolder;

  @BeforeEach
  void createRepository() throws Exception {
    Files.writeString(repository.resolve("large file"), "x".repeat(200_000));
    Files.createSymbolicLink(repository.resolve("link"), Path.of("large file"));
    Files.createSymbolicLink(repository.resolve("outside"), repository.resolve("large file"));
    Files.writeString(repository.resolve(".gitattributes"), "* filter=upper\n");
    GitTestCommands.commitAll(repository);
  }

  @Test
  void extractsFilesWithoutRunningSmudgeFilters() throws Exception {
    GitTestCommands.git(repository, "config", "filter.upper.smudge", "tr x X");
    LocalGitRevision.findMergeBase(repository, "HEAD", GIT_HOOK_ENVIRONMENT)
        .extractFiles(
            Stream.of("absent", "outside", "link").map(targetFolder::resolve).toList(),
            targetFolder);
    assertThat(targetFolder.toFile().list()).containsExactly("link");
    assertThat(targetFolder.resolve("link")).hasContent("x".repeat(200_000));
  }

  @Test
  void doesNotRunGitHooks() throws Exception {
    Path hook =
        Files.writeString(
            Files.createDirectories(repository.resolve(".git/hooks"))
                .resolve("reference-transaction"),
            "#!/bin/sh\nexit 1\n");
    assertThat(hook.toFile().setExecutable(true)).isTrue();
    assertThat(git().run("fetch", ".", "HEAD:copy")).isEmpty();
    assertThat(git().run("rev-parse", "copy")).isEqualTo(git().run("rev-parse", "HEAD"));
  }

  @Test
  void failsWhenOutputExceedsLimit() {
    assertThatThrownBy(() -> git().run("cat-file", "blob", "HEAD:large file"))
        .hasMessageContaining("exceeds 1000 bytes");
  }

  @Test
  void reportsRevisionMissingFromShallowClone() throws Exception {
    GitTestCommands.commitAll(repository);
    GitTestCommands.git(targetFolder, "clone", "--depth=1", repository.toUri().toString(), ".");
    assertThatThrownBy(
            () -> LocalGitRevision.findMergeBase(targetFolder, "HEAD~1", GIT_HOOK_ENVIRONMENT))
        .hasMessageContaining("'HEAD~1' is missing from this shallow clone");
    assertThatThrownBy(
            () -> LocalGitRevision.findMergeBase(repository, "--all", GIT_HOOK_ENVIRONMENT))
        .hasMessageContaining("unknown git revision '--all'");
  }

  private GitRunner git() {
    return new GitRunner(repository, GIT_HOOK_ENVIRONMENT, Duration.ofMinutes(1), 1000);
  }
}
