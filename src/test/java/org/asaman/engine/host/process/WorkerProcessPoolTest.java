package org.asaman.engine.host.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class WorkerProcessPoolTest {
  @TempDir Path folder;

  /// Creates a pool whose workers run each task as a shell command.
  private WorkerProcessPool createPool(Duration timeout) {
    String script = "echo $$ >> workers; while read -r task; do eval \"$task\"; echo; done";
    return new WorkerProcessPool(
        new ChildProcess(
            List.of("/bin/sh", "-c", script),
            Map.of("PATH", "/usr/bin:/bin"),
            folder,
            "",
            timeout));
  }

  private List<String> readWorkerPids() throws IOException {
    return Files.readAllLines(folder.resolve("workers"));
  }

  private Optional<ProcessHandle> firstWorker() throws IOException {
    return ProcessHandle.of(Long.parseLong(readWorkerPids().getFirst()));
  }

  @Test
  void reusesWorkerUntilIdleTimeout() throws Exception {
    WorkerProcessPool pool = createPool(Duration.ofMinutes(5));
    assertThat(pool.run("word=kept\n")).isTrue();
    assertThat(pool.run("echo $word > said\n")).isTrue();

    assertThat(folder.resolve("said")).hasContent("kept");
    assertThat(readWorkerPids()).hasSize(1);
    while (firstWorker().isPresent()) {
      Thread.sleep(50);
    }
    assertThat(pool.run(":\n")).isTrue();
    assertThat(readWorkerPids()).hasSize(2);
  }

  @Test
  void startsNewWorkerAfterOneDies() throws IOException {
    WorkerProcessPool pool = createPool(Duration.ofMinutes(5));
    assertThat(pool.run("exit\n")).isFalse();
    assertThat(pool.run(":\n")).isTrue();
    assertThat(readWorkerPids()).hasSize(2);
  }

  @Test
  void killsWorkerOnTimeout() throws IOException {

    assertThat(createPool(Duration.ofMillis(200)).run("exec sleep 3017\n")).isFalse();
    assertThat(ProcessHandle.current().children())
        .noneMatch(child -> child.info().commandLine().orElse("").endsWith("sleep 3017"));
  }

  @Test
  void killsWorkerOnInterrupt() throws Exception {
    FutureTask<Boolean> staysInterrupted =
        new FutureTask<>(() -> {
          assertThatThrownBy(() -> createPool(Duration.ofMinutes(5)).run(": > began; sleep 300\n"))
              .isInstanceOf(CancellationException.class);
          return Thread.interrupted();
        });
    Thread thread = Thread.ofPlatform().start(staysInterrupted);
    while (!Files.exists(folder.resolve("began"))) {
      Thread.sleep(10);
    }
    thread.interrupt();

    assertThat(staysInterrupted.get()).isTrue();
    assertThat(firstWorker()).isEmpty();
  }
}
