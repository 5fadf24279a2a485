package org.asaman.engine.plan;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.asaman.engine.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.plan.packagemanager.PackageManagerBuildConfig;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.service.request.BuildSettings;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;

/// Plans the build of a local project folder. Checks that the project's build lock matches the
/// current Python and build options.
record LocalProjectBuildPlanner(
    BuildPlan buildPlan, ParsedProjectFileCache inputFiles, ProgressListener listener) {
  /// Plans a build, using the project's build lock file if there is one.
  ///
  /// @param lockRequiredBy the option or command that requires a build lock file, if any. A missing
  ///   file then causes an error that names this option or command
  LocalProjectBuildPlan planBuild(
      Path folder, PackageManagerBuildConfig installer, Optional<String> lockRequiredBy) {
    return plan(folder, installer, lockRequiredBy, /* strict= */ false);
  }

  /// Plans a rebuild for `asaman verify`. The project must have a build lock. The rebuild fails if
  /// a locked build tool cannot be verified, for example because the index is down.
  LocalProjectBuildPlan planVerification(Path folder, PackageManagerBuildConfig installer) {
    return plan(folder, installer, Optional.of("asaman verify"), /* strict= */ true);
  }

  private LocalProjectBuildPlan plan(
      Path folder,
      PackageManagerBuildConfig installer,
      Optional<String> lockRequiredBy,
      boolean strict) {
    BuildSettings settings = buildPlan.request().settings();
    PythonInterpreter python = buildPlan.python();
    ParsedProjectFileCache.LazyLock lockFile = inputFiles.lockOfProject(folder);
    Path file = lockFile.file().path();
    BuildLock lock = settings.isolation() ? lockFile.bestMatch(python).orElse(null) : null;
    if (lock == null) {
      if (lockRequiredBy.isPresent()) {
        throw AsamanException.badFile(
            file,
            "not found, and " + lockRequiredBy.get() + " needs it",
            Hint.of("make it with asaman lock " + folder));
      }
      return LocalProjectBuildPlan.unlocked(folder, installer);
    }
    Optional<ExcludeNewerCutoff> lockedCutoff = lock.projectEntry().cutoff();
    throwUsageIf(
        lockedCutoff.isPresent()
            && settings
                .cutoff()
                .filter(cutoff -> !cutoff.instant().equals(lockedCutoff.get().instant()))
                .isPresent(),
        "--exclude-newer has no effect with the lock file " + file,
        Hint.of("use it with asaman lock " + folder));
    if (!settings.toolchain().isSatisfiedBy(lock.toolchain())) {
      throw AsamanException.badFile(
          file,
          "does not pin this toolchain",
          Hint.of("run asaman lock " + folder + " " + settings.toolchain().toCommandLine()));
    }
    LocalProjectBuildPlan plan =
        new LocalProjectBuildPlan(
            folder,
            installer,
            Optional.of(lock).filter(buildLock -> buildLock.isFor(python)),
            Optional.of(lockedCutoff.orElse(ExcludeNewerCutoff.today(Instant.now()))),
            strict);
    if (plan.lock().isPresent()) {
      listener.note("using the build tools pinned in " + file);
      lock.pythonMismatchWarning(file, python).ifPresent(listener::warn);
      BuildLockStalenessReport staleness = BuildLockStalenessReport.of(plan, python, settings);
      staleness.requireUsable(lockFile.file());
      staleness.warnings(file).forEach(listener::warn);
    } else if (lockRequiredBy.isPresent() || lock.toolchain().isPresent()) {
      throw AsamanException.staleLock(lockFile.file(), "it is for " + lock.interpreter());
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
