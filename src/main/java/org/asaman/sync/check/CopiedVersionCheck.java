package org.asaman.sync.check;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.check.WheelCheck;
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
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.VerifiedFileIndex;

/// Warns if `extra-build-requires` still pins the old version of a package that the application has
/// updated. Such pins exist because `--fix` in older asaman versions copied them from the
/// application's lock.
record CopiedVersionCheck(PlannedWheelChecker checker) implements WheelCheck<PlannedWheel> {
  @Override
  public Optional<Problem> check(PlannedWheel planned) {
    planned.entry().ifPresent(entry -> warn(planned.target(), entry));
    return Optional.empty();
  }

  private void warn(SyncTarget target, LockedPackage entry) {
    VerifiedFileIndex listed = checker.plan().project().listed();
    Release release = entry.release();
    PackageBuildConfig config = target.configOf(release);
    for (String text : config.extraBuildRequires()) {
      Requirement requirement = Requirement.parse(text);
      ProjectName tool = requirement.name();
      Optional<Release> copy =
          requirement
              .specifier()
              .pinnedVersion()
              .map(version -> new Release(tool, version))
              .filter(listed::has);
      if (copy.isEmpty() || entry.installer().findRuntimeMatch(tool).isPresent()) {
        continue;
      }
      for (Release locked : target.lock().releases()) {
        if (locked.name().equals(tool) && !locked.equals(copy.get()) && !listed.has(locked)) {
          Hint hint =
              Hint.snippet(
                  "to follow the locked version, replace that entry in "
                      + config.file().path()
                      + " with",
                  List.of("{ requirement = \"" + tool + "\", match-runtime = true }"));
          String summary =
              "%s is still built with %s, but %s is locked"
                  .formatted(release.displayName(), copy.get().displayName(), locked.version());
          Message warning =
              Message.of(summary, hint).withCause("its `extra-build-requires` has " + requirement);
          checker.planner().listener().warn(warning);
        }
      }
    }
  }
}
