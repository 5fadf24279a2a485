package org.asaman.build.steps.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.service.WheelBuildService;
import org.asaman.cluster.RemoteBuildClient;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.sync.check.WheelChecks;
import org.asaman.testing.SdistBuilder;
import org.asaman.testing.TestPrerequisites;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ParallelBuildRunnerTest {
  @TempDir Path folder;

  @Test
  void buildsOtherPackagesAfterUnexpectedException() throws Exception {

    ProgressListener listener =
        event -> {
          if (event instanceof ProgressEvent.Waiting waiting && waiting.subject().contains("odd")) {
            throw new IllegalStateException("a bug");
          }
        };
    List<PackageBuildOutcome> outcomes = build(listener, "odd", "good");
    assertThat(outcomes.getFirst())
        .isInstanceOfSatisfying(
            PackageBuildOutcome.Failed.class,
            failure ->
                assertThat(((Problem.AtLine) failure.problem()).problem())
                    .isInstanceOf(Problem.Bug.class));
    assertThat(outcomes.getLast()).isInstanceOf(PackageBuildOutcome.Wheel.class);
  }

  @Test
  void buildsOtherPackagesAfterOutOfMemoryError() throws Exception {

    ProgressListener listener =
        event -> {
          boolean failsWhileReading =
              event instanceof ProgressEvent.Waiting waiting && waiting.subject().contains("huge");
          boolean failsWhileChecking =
              event instanceof ProgressEvent.Phase phaseEvent
                  && phaseEvent.subject().contains("large")
                  && phaseEvent.phase().equals("check");
          if (failsWhileReading || failsWhileChecking) {
            throw new OutOfMemoryError("as if");
          }
        };
    List<PackageBuildOutcome> outcomes = build(listener, "huge", "large", "good");
    assertThat(outcomes.subList(0, 2))
        .allSatisfy(outcome ->
            assertThat(outcome)
                .isInstanceOfSatisfying(
                    PackageBuildOutcome.Failed.class,
                    failure ->
                        assertThat(ProblemFormatter.oneLine(failure.problem()))
                            .contains("too large")));
    assertThat(outcomes.getLast()).isInstanceOf(PackageBuildOutcome.Wheel.class);
  }

  private List<PackageBuildOutcome> build(ProgressListener listener, String... names)
      throws Exception {
    List<String> lines = new ArrayList<>(List.of("--no-index"));
    for (String name : names) {
      Path sdist = new SdistBuilder(name, "1.0").write(folder);
      lines.add(sdist + " --hash=sha256:" + Digest.of(Files.readAllBytes(sdist)).hash());
    }
    try (WheelBuildService service =
        new WheelBuildService(
            folder.resolve("store"),
            "asaman",
            TestPrerequisites.findUv(),
            System.getenv(),
            WheelChecks.ALL,
            RemoteBuildClient::connect)) {
      return service
          .run(
              BuildRequest.of(
                  Files.write(folder.resolve("r.txt"), lines), folder.resolve("wheels")),
              listener)
          .outcomes();
    }
  }
}
