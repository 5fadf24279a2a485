package org.asaman.host.git;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LocalGitRevisionTest {
  @Test
  void takesNoContributorsRemoteForTheDefaultBranch(@TempDir Path folder) throws Exception {
    Files.writeString(folder.resolve("file"), "");
    GitTestCommands.git(folder, "init", "-q", "-b", "main");
    GitTestCommands.commitAll(folder);
    addRemote(folder, "team");
    assertThat(LocalGitRevision.findDefaultBranch(folder, System.getenv())).contains("team/next");

    addRemote(folder, "fork");
    assertThat(LocalGitRevision.findDefaultBranch(folder, System.getenv())).contains("main");
  }

  private static void addRemote(Path folder, String name) throws Exception {
    String prefix = "refs/remotes/" + name;
    GitTestCommands.git(folder, "update-ref", prefix + "/next", "HEAD");
    GitTestCommands.git(folder, "symbolic-ref", prefix + "/HEAD", prefix + "/next");
  }
}
