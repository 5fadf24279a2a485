package org.asaman.sync.check;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.check.WheelCheck;
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.sync.build.PlannedWheelChecker;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncTarget;

/// Warns if `extra-build-requires` still pins the old version of a package that the application has
/// updated. In older asaman versions, `--fix` copied such pins from the application's lock.
record CopiedVersionCheck(PlannedWheelChecker checker) implements WheelCheck<PlannedWheel> {
  @Override
  public Optional<Problem> check(PlannedWheel planned) {
    planned
        .entry()
        .ifPresent(
            entry -> warn(checker.plan(), planned.target(), entry, checker.planner().listener()));
    return Optional.empty();
  }

  private static void warn(
      SyncPlan plan, SyncTarget target, LockedPackage entry, ProgressListener listener) {
    Release release = entry.release();
    PackageBuildConfig config =
        target.input().config().forPackage(release.name(), release.version());
    for (String text : config.extraBuildRequires()) {
      Requirement requirement = Requirement.parse(text);
      ProjectName tool = requirement.name();
      Optional<Release> copy =
          requirement
              .specifier()
              .pinnedVersion()
              .map(version -> new Release(tool, version))
              .filter(plan.project().listed()::has);
      if (copy.isEmpty() || entry.installer().findRuntimeMatch(tool).isPresent()) {
        continue;
      }
      target.lock().releases().stream()
          .filter(locked ->
              locked.name().equals(tool)
                  && !locked.equals(copy.get())
                  && !plan.project().listed().has(locked))
          .forEach(locked ->
              listener.warn(
                  Message.of(
                          "%s is still built with %s, but %s is locked"
                              .formatted(
                                  release.displayName(),
                                  copy.get().displayName(),
                                  locked.version()))
                      .withCause("its `extra-build-requires` has " + requirement)
                      .withHints(
                          Hint.snippet(
                              "to follow the locked version, replace that entry in "
                                  + config.file().path()
                                  + " with",
                              List.of(
                                  "{ requirement = \"" + tool + "\", match-runtime = true }")))));
    }
  }
}
