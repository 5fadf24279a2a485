package org.asaman.rebuild.service;

import java.util.List;
import java.util.function.Supplier;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.service.WheelBuildService;
import org.asaman.check.commit.SourceBuilder;
import org.asaman.check.input.CheckSession;
import org.asaman.check.review.UpdateCheckRunner;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.PackageIndexClient;

/// Creates the inputs of the `check` packages from the build engine, which those packages may not
/// import.
public record CheckFactory(
    WheelBuildService engine, BuildRequest request, ProgressListener listener) {
  public CheckSession createSession(WheelBuildService.RebuildSession session) {
    return new CheckSession(
        session.inputs(),
        session.python(),
        session.index(),
        engine.store(),
        session.rebuilders().getFirst().uv()::canParseProjectSettings);
  }

  /// Sets up the check of updates.
  ///
  /// @param builders supplies a builder for each Python; none if this run does not build
  public UpdateCheckRunner createUpdateCheck(
      PackageIndexClient index,
      Supplier<List<SourceBuilder>> builders,
      VerificationConfig settings) {
    return new UpdateCheckRunner(
        engine.program(),
        engine.store(),
        engine.environment(),
        index,
        builders,
        new Lazy<>(() ->
            engine
                .newPlanner(request, _ -> {})
                .findVerificationPythons(request.withPythons(List.of()))),
        settings,
        listener);
  }
}
