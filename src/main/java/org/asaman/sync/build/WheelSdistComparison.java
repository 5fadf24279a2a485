package org.asaman.sync.build;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.ShellQuoter;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.proof.input.SyncedWheels;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.policy.DecidedWheel;
import org.asaman.proof.policy.Policy;
import org.asaman.proof.verify.Verifier;
import org.asaman.proof.verify.VerifyOptions;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Compares each newly added `only-binary` wheel with its sdist, and warns if they differ.
record WheelSdistComparison(WheelBuildService engine, ProgressListener log) {
  void run(SyncPlan plan) throws InterruptedException {
    Map<Path, SyncedWheels.Published> added = new TreeMap<>();
    for (PlannedWheel planned : plan.wheels()) {
      if (planned.published().isPresent() && !planned.line().listsOnlyWheels()) {
        planned
            .wheel()
            .filter(wheel -> !plan.project().listed().has(wheel))
            .ifPresent(wheel -> added.put(wheel.file(), planned.toVerify(true, false)));
      }
    }
    if (added.isEmpty()) {
      return;
    }
    log.onEvent(new ProgressEvent.Stage("comparing published wheels with their sdists"));
    BuildRequest build = plan.request().build().withPythons(List.of());
    Policy policy =
        Policy.of(
            Optional.of(VerificationResultLabel.COMPILED),
            UnixFileOwnership.readVerifyConfig(
                    ProjectDependencyFiles.settingsLookupPath(plan.request().input()))
                .verify());
    try {
      new Verifier(
              engine,
              VerifyOptions.ofServer(
                  engine.program(), build, build.packages().selection(), false, policy),
              _ -> {})
          .screen(
              new SyncedWheels(
                  build,
                  plan.project().targets().getFirst().input(),
                  List.of(),
                  List.copyOf(added.values())))
          .forEach(this::warn);
    } catch (AsamanException e) {
      log.warn(
          "the published wheels are not compared with their sdists: "
              + ProblemFormatter.oneLine(e.problem()));
    }
  }

  private void warn(DecidedWheel decided) {
    VerificationResult result = decided.result();
    List<Finding> findings =
        decided.wheel().open().findings().stream().filter(Finding::differs).toList();
    if (decided.wheel().fails() && (!findings.isEmpty() || result.result() == Result.UNKNOWN)) {
      log.warn(
          "%s: %s; to see more, run asaman verify --quick %s"
              .formatted(
                  result.artifact().subject(),
                  findings.isEmpty()
                      ? "its published wheel is not compared: " + result.summary()
                      : "in its published wheel, " + ResultText.worst(findings),
                  ShellQuoter.quote(result.artifact().subject().replace(" ", "=="))));
    }
  }
}
