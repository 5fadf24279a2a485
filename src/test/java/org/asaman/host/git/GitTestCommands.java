package org.asaman.host.git;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.asaman.host.process.ChildProcess;

/// Runs git commands to set up repositories for tests.
public final class GitTestCommands {
  private GitTestCommands() {}

  public static void git(Path folder, String... arguments) throws IOException, TimeoutException {
    List<String> command =
        new ArrayList<>(
            List.of("git", "-c", "user.name=test", "-c", "user.email=test@example.org"));
    command.addAll(List.of(arguments));
    ChildProcess.ProcessResult result =
        new ChildProcess(
                command, Map.of("PATH", System.getenv("PATH")), folder, "", Duration.ofMinutes(1))
            .run();
    assertThat(result.exitCode()).as(result.stderr()).isZero();
  }

  public static void commitAll(Path folder) throws IOException, TimeoutException {
    git(folder, "init", "-q");
    git(folder, "add", "-A");
    git(folder, "commit", "--allow-empty", "-qm", "state");
  }
}
