package org.asaman.engine.build.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.asaman.engine.service.event.Event;
import org.asaman.engine.service.event.Listener;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.BuildService;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.Wording;
import org.asaman.testing.Needed;
import org.asaman.testing.SdistBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BuildRunTest {
  @TempDir Path folder;

  @Test
  void aBugThatOnePackageMeetsStopsNoOther() throws Exception {

    Listener listener =
        event -> {
          if (event instanceof Event.Waiting waiting && waiting.subject().contains("odd")) {
            throw new IllegalStateException("a bug");
          }
        };
    List<Outcome> outcomes = build(listener, "odd", "good");
    assertThat(outcomes.getFirst())
        .isInstanceOfSatisfying(
            Outcome.Failed.class,
            o ->
                assertThat(((Problem.Located) o.problem()).problem())
                    .isInstanceOf(Problem.Bug.class));
    assertThat(outcomes.getLast()).isInstanceOf(Outcome.Wheel.class);
  }

  @Test
  void aPackageThatNeedsAllMemoryStopsNoOther() throws Exception {

    Listener listener =
        event -> {
          boolean reads = event instanceof Event.Waiting one && one.subject().contains("huge");
          boolean checks =
              event instanceof Event.Phase one
                  && one.subject().contains("large")
                  && one.phase().equals("check");
          if (reads || checks) {
            throw new OutOfMemoryError("as if");
          }
        };
    List<Outcome> outcomes = build(listener, "huge", "large", "good");
    assertThat(outcomes.subList(0, 2))
        .allSatisfy(outcome ->
            assertThat(outcome)
                .isInstanceOfSatisfying(
                    Outcome.Failed.class,
                    o -> assertThat(Wording.oneLine(o.problem())).contains("too large")));
    assertThat(outcomes.getLast()).isInstanceOf(Outcome.Wheel.class);
  }

  private List<Outcome> build(Listener listener, String... names) throws Exception {
    List<String> lines = new ArrayList<>(List.of("--no-index"));
    for (String name : names) {
      Path sdist = new SdistBuilder(name, "1.0").write(folder);
      lines.add(sdist + " --hash=sha256:" + Digest.of(Files.readAllBytes(sdist)).hash());
    }
    try (BuildService service =
        new BuildService(folder.resolve("store"), "asaman", Needed.uv(), System.getenv())) {
      return service
          .run(
              BuildRequest.of(
                  Files.write(folder.resolve("r.txt"), lines), folder.resolve("wheels")),
              listener)
          .outcomes();
    }
  }
}
