package org.asaman.engine.build;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.event.Event;
import org.asaman.engine.event.Listener;
import org.asaman.engine.exec.SandboxChoice;
import org.asaman.engine.fetch.SdistRequest;
import org.asaman.engine.index.IndexOptions;
import org.asaman.engine.installer.InstallerConfig;
import org.asaman.engine.python.Interpreter;
import org.asaman.engine.store.Store;
import org.asaman.engine.toolchain.ToolchainChoice;
import org.asaman.formats.config.Config;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.testing.Needed;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BuildRunTest {
  @TempDir Path folder;

  @Test
  void aBugThatOnePackageMeetsStopsNoOther() throws InterruptedException {
    List<Job> jobs =
        List.of(
            job(new SdistBuilder("odd", "1.0").write(folder)),
            job(new SdistBuilder("good", "1.0").write(folder)));
    Listener listener =
        event -> {
          if (event instanceof Event.Waiting waiting && waiting.subject().startsWith("odd")) {
            throw new IllegalStateException("a bug");
          }
        };
    try (Store store = Store.open(folder.resolve("store"))) {
      List<Outcome> outcomes = setup(store).build(jobs, new EarlierWheels(), listener);
      assertThat(outcomes.getFirst())
          .isInstanceOfSatisfying(
              Outcome.Failed.class, o -> assertThat(o.problem()).isInstanceOf(Problem.Bug.class));
      assertThat(outcomes.getLast()).isInstanceOf(Outcome.Wheel.class);
    }
  }

  @Test
  void aPackageThatNeedsAllMemoryStopsNoOther() throws InterruptedException {
    List<Job> jobs =
        List.of(
            job(new SdistBuilder("huge", "1.0").write(folder)),
            job(new SdistBuilder("large", "1.0").write(folder)),
            job(new SdistBuilder("good", "1.0").write(folder)));
    Listener listener =
        event -> {
          boolean reads = event instanceof Event.Waiting one && one.subject().startsWith("huge");
          boolean checks =
              event instanceof Event.Phase one
                  && one.subject().startsWith("large")
                  && one.phase().equals("check");
          if (reads || checks) {
            throw new OutOfMemoryError("as if");
          }
        };
    try (Store store = Store.open(folder.resolve("store"))) {
      List<Outcome> outcomes = setup(store).build(jobs, new EarlierWheels(), listener);
      assertThat(outcomes.subList(0, 2))
          .allSatisfy(outcome ->
              assertThat(outcome)
                  .isInstanceOfSatisfying(
                      Outcome.Failed.class,
                      o -> assertThat(Wording.oneLine(o.problem())).contains("too large")));
      assertThat(outcomes.getLast()).isInstanceOf(Outcome.Wheel.class);
    }
  }

  private static Job job(Path sdist) {
    return new Job(
        new SdistRequest.File(sdist, Config.NONE), Optional.empty(), InstallerConfig.NONE);
  }

  private BuildSetup setup(Store store) {
    Map<String, String> environment = System.getenv();
    IndexOptions none = new IndexOptions(Optional.empty(), List.of(), List.of(), true, List.of());
    Settings settings =
        new Settings(
            Settings.DEFAULT_EPOCH,
            folder.resolve("wheels"),
            1,
            Optional.empty(),
            Duration.ofMinutes(1),
            false,
            true,
            BuildDeps.BINARY,
            OutputLayout.WHEELS,
            Repair.NONE,
            ToolchainChoice.SYSTEM);
    return new BuildSetup(
        new BuildHost("asaman", Needed.uv(), store, environment),
        Interpreter.probe("python3", environment),
        settings,
        SandboxChoice.AUTO,
        Optional.empty(),
        Optional.empty(),
        none,
        none,
        Optional.empty(),
        _ -> false);
  }
}
