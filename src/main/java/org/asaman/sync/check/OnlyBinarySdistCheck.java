package org.asaman.sync.check;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.engine.build.check.WheelCheck;
import org.asaman.engine.event.ProgressEvent;
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.request.BuildRequest;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.input.WheelsFromAsamanSync;
import org.asaman.proof.result.policy.VerificationPolicy;
import org.asaman.proof.service.PublishedWheelScreening;
import org.asaman.proof.service.VerifyOptions;
import org.asaman.proof.service.WheelVerificationService;
import org.asaman.sync.build.OnlyBinaryWheels;
import org.asaman.sync.build.PlannedWheelChecker;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Compares each newly added `only-binary` wheel with its sdist, and warns if `asaman verify
/// wheels` may reject it. It builds nothing, because the user opted out of building the package.
final class OnlyBinarySdistCheck implements WheelCheck<PlannedWheel> {
  private final Map<Path, WheelsFromAsamanSync.OnlyBinaryWheel> added = new TreeMap<>();
  private final WheelBuildService engine;
  private final SyncPlan plan;

  OnlyBinarySdistCheck(PlannedWheelChecker checker) {
    this.engine = checker.engine();
    this.plan = checker.plan();
  }

  @Override
  public Optional<Problem> check(PlannedWheel planned) {
    if (planned.published().isPresent()
        && (planned.line().target() instanceof RequirementTarget.Named
            || !planned.line().listsOnlyWheels())
        && !plan.project().listed().has(planned.chosenWheel())) {
      added.put(
          planned.chosenWheel().file(),
          OnlyBinaryWheels.toVerify(planned, /* isNamedInSettings= */ true));
    }
    return Optional.empty();
  }

  /// Returns true if the build lock has no published wheel of this package yet. Only such a package
  /// gets the note that says `asaman verify wheels` will try to rebuild it.
  private boolean isNewPackage(PublishedWheelScreening screening) {
    String name = screening.verdict().result().artifact().normalizedName();
    return plan.project()
        .committedTargets()
        .flatMap(lock -> lock.publishedWheels().stream())
        .flatMap(wheel -> WheelName.tryParse(wheel.filename()).stream())
        .noneMatch(wheel -> wheel.name().value().equals(name));
  }

  /// Compares all collected wheels in one run, which downloads their sdists concurrently.
  @Override
  public void finish(ProgressListener log) throws InterruptedException {
    if (added.isEmpty()) {
      return;
    }
    log.onEvent(new ProgressEvent.Stage("comparing published wheels with their sdists"));
    BuildRequest build = plan.request().build().withPythons(List.of());
    ProjectConfig config =
        UnixFileOwnership.readVerifyConfig(
            ProjectDependencyFiles.settingsLookupPath(plan.request().input()));
    VerificationPolicy policy =
        VerificationPolicy.of(Optional.of(VerificationResultLabel.COMPILED), config.verify());
    ScreeningMessages messages =
        new ScreeningMessages(plan.request().output(), config.settingsFile());
    try {
      List<PublishedWheelScreening> screenings =
          new WheelVerificationService(
                  engine,
                  VerifyOptions.forProject(engine.program(), build, config, policy),
                  _ -> {})
              .screenPublishedWheels(
                  new WheelsFromAsamanSync(
                      build,
                      plan.project().targets().getFirst().input(),
                      List.of(),
                      List.copyOf(added.values())));
      screenings.forEach(screening -> messages.warning(screening).ifPresent(log::warn));
      messages
          .rebuildNotes(screenings.stream().filter(this::isNewPackage).toList())
          .forEach(log::note);
    } catch (AsamanException e) {
      log.warn(
          Message.of("failed to compare the published wheels with their sdists")
              .withCause(ProblemFormatter.message(e.problem()))
              .withHints(plan.request().verifyHint("to compare them later, run")));
    }
  }
}
