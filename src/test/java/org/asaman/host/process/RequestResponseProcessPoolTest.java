package org.asaman.host.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class RequestResponseProcessPoolTest {
  @TempDir Path folder;

  /// Creates a pool whose workers run each task as a shell command.
  private RequestResponseProcessPool createPool(Duration timeout) {
    String script = "echo $$ >> workers; while read -r task; do eval \"$task\"; echo; done";
    return new RequestResponseProcessPool(
        1,
        Duration.ofSeconds(3),
        () ->
            new RequestResponseProcessPool.WorkerSpec(
                new ChildProcess(
                    List.of("/bin/sh", "-c", script),
                    Map.of("PATH", "/usr/bin:/bin"),
                    folder,
                    "",
                    timeout)));
  }

  private List<String> readWorkerPids() throws IOException {
    return Files.readAllLines(folder.resolve("workers"));
  }

  private Optional<ProcessHandle> firstWorker() throws IOException {
    return ProcessHandle.of(Long.parseLong(readWorkerPids().getFirst()));
  }

  @Test
  void reusesWorkerUntilIdleTimeout() throws Exception {
    RequestResponseProcessPool pool = createPool(Duration.ofMinutes(5));
    assertThat(pool.send("word=kept\n", () -> {})).isEmpty();
    assertThat(pool.send("echo $word > said\n", () -> {})).isEmpty();

    assertThat(folder.resolve("said")).hasContent("kept");
    assertThat(readWorkerPids()).hasSize(1);
    while (firstWorker().isPresent()) {
      Thread.sleep(50);
    }
    assertThat(pool.send(":\n", () -> {})).isEmpty();
    assertThat(readWorkerPids()).hasSize(2);
  }

  @Test
  void startsNewWorkerAfterOneDies() throws Exception {
    RequestResponseProcessPool pool = createPool(Duration.ofMinutes(5));
    assertThatThrownBy(() -> pool.send("echo broken >&2; exit\n", () -> {}))
        .isInstanceOf(EOFException.class)
        .hasMessage("broken");
    assertThat(pool.send(":\n", () -> {})).isEmpty();
    assertThat(readWorkerPids()).hasSize(2);
  }

  @Test
  void killsWorkerOnTimeout() {
    assertThatThrownBy(() -> createPool(Duration.ofMillis(200)).send("exec sleep 3017\n", () -> {}))
        .isInstanceOf(TimeoutException.class);
    assertThat(ProcessHandle.current().children())
        .noneMatch(child -> child.info().commandLine().orElse("").endsWith("sleep 3017"));
  }

  @Test
  void killsWorkerOnInterrupt() throws Exception {
    FutureTask<String> request =
        new FutureTask<>(
            () -> createPool(Duration.ofMinutes(5)).send(": > began; sleep 300\n", () -> {}));
    Thread thread = Thread.ofPlatform().start(request);
    while (!Files.exists(folder.resolve("began"))) {
      Thread.sleep(10);
    }
    thread.interrupt();

    assertThatThrownBy(request::get).hasCauseInstanceOf(InterruptedException.class);
    assertThat(firstWorker()).isEmpty();
  }
}
