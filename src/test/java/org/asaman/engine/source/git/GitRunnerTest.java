package org.asaman.engine.source.git;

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
  private static final Map<String, String> IN_A_HOOK =
      Map.of("PATH", System.getenv("PATH"), "GIT_DIR", "elsewhere");
  @TempDir Path folder;
  @TempDir Path other;

  @BeforeEach
  void commit() throws Exception {
    Files.writeString(folder.resolve("large file"), "x".repeat(200_000));
    Files.createSymbolicLink(folder.resolve("link"), Path.of("large file"));
    Files.createSymbolicLink(folder.resolve("outside"), folder.resolve("large file"));
    Files.writeString(folder.resolve(".gitattributes"), "* filter=upper\n");
    Repositories.commit(folder);
  }

  @Test
  void copiesCommittedBytesWithoutFilters() throws Exception {
    Repositories.git(folder, "config", "filter.upper.smudge", "tr x X");
    LocalGitRevision.find(folder, "HEAD", IN_A_HOOK)
        .copy(Stream.of("absent", "outside", "link").map(other::resolve).toList(), other);
    assertThat(other.toFile().list()).containsExactly("link");
    assertThat(other.resolve("link")).hasContent("x".repeat(200_000));
  }

  @Test
  void runsNoHook() throws Exception {
    Path hook =
        Files.writeString(
            Files.createDirectories(folder.resolve(".git/hooks")).resolve("reference-transaction"),
            "#!/bin/sh\nexit 1\n");
    assertThat(hook.toFile().setExecutable(true)).isTrue();
    assertThat(git().text("fetch", ".", "HEAD:copy")).isEmpty();
    assertThat(git().text("rev-parse", "copy")).isEqualTo(git().text("rev-parse", "HEAD"));
  }

  @Test
  void refusesTooMuchOutput() {
    assertThatThrownBy(() -> git().text("cat-file", "blob", "HEAD:large file"))
        .hasMessageContaining("exceeds 1000 bytes");
  }

  @Test
  void saysWhatAShallowCloneLacks() throws Exception {
    Repositories.commit(folder);
    Repositories.git(other, "clone", "--depth=1", folder.toUri().toString(), ".");
    assertThatThrownBy(() -> LocalGitRevision.find(other, "HEAD~1", IN_A_HOOK))
        .hasMessageContaining("shallow clone lacks 'HEAD~1'");
    assertThatThrownBy(() -> LocalGitRevision.find(folder, "--all", IN_A_HOOK))
        .hasMessageContaining("does not know '--all'");
  }

  private GitRunner git() {
    return new GitRunner(folder, IN_A_HOOK, Duration.ofMinutes(1), 1000);
  }
}
