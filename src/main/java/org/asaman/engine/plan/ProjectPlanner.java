package org.asaman.engine.plan;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.plan.packagemanager.InstallerConfig;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.formats.problem.AsamanException;

/// Decides what the lock of a project folder means for a run.
record ProjectPlanner(BuildPlan run, InputFileCache files, ProgressListener listener) {
  /// @param lockedBy the option or command that needs the lock
  ProjectPlan toBuild(Path folder, InstallerConfig installer, Optional<String> lockedBy) {
    return plan(folder, installer, lockedBy, /* strict= */ false);
  }

  /// Plans a rebuild, which requires the project's lock and checks its pins strictly.
  ProjectPlan toVerify(Path folder, InstallerConfig installer) {
    return plan(folder, installer, Optional.of("asaman verify"), /* strict= */ true);
  }

  private ProjectPlan plan(
      Path folder, InstallerConfig installer, Optional<String> lockedBy, boolean strict) {
    BuildSettings settings = run.request().settings();
    Interpreter python = run.python();
    InputFileCache.Lock found = files.lockOfProject(folder);
    Path file = found.file().path();
    BuildLock lock = settings.isolation() ? found.of(python).orElse(null) : null;
    if (lock == null) {
      if (lockedBy.isPresent()) {
        throw AsamanException.badFile(
            file,
            "not found, and " + lockedBy.get() + " needs it",
            "make it with asaman lock " + folder);
      }
      return ProjectPlan.unlocked(folder, installer);
    }
    Optional<ResolutionCutoff> date = lock.projectEntry().cutoff();
    refuseIf(
        date.isPresent()
            && settings
                .asOf()
                .filter(asked -> !asked.instant().equals(date.get().instant()))
                .isPresent(),
        "--exclude-newer has no effect with the lock file " + file,
        "use it with asaman lock " + folder);
    if (!settings.toolchain().isSatisfiedBy(lock.toolchain())) {
      throw AsamanException.badFile(
          file,
          "does not pin this toolchain",
          "run asaman lock " + folder + " " + settings.toolchain().toCommandLine());
    }
    ProjectPlan plan =
        new ProjectPlan(
            folder,
            installer,
            Optional.of(lock).filter(one -> one.isFor(python)),
            Optional.of(date.orElse(ResolutionCutoff.today(Instant.now()))),
            strict);
    if (plan.lock().isPresent()) {
      listener.note("using the build tools pinned in " + file);
      lock.pythonMismatchWarning(python).ifPresent(text -> listener.warn(file + " " + text));
      LockStatus status = LockStatus.of(plan, python, settings);
      status.requireUsable(found.file());
      status.warnings(file).forEach(listener::warn);
    } else if (lockedBy.isPresent() || lock.toolchain().isPresent()) {
      throw AsamanException.staleLock(found.file(), "it is for " + lock.interpreter());
    } else {
      listener.warn(
          file
              + " is for "
              + lock.interpreter()
              + "; this Python gets the build tools of its date, without its hashes");
    }
    return plan;
  }
}
