package org.asaman.build.plan;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.request.BuildSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.python.PythonInterpreter;

/// Plans the build of a local project folder. Checks that the project's build lock matches the
/// current Python and build options.
record LocalProjectBuildPlanner(
    BuildPlan buildPlan, ParsedProjectFileCache inputFiles, ProgressListener listener) {
  /// Plans a build, using the project's build lock file if there is one.
  LocalProjectBuildPlan planBuild(Path folder, PackageManagerBuildConfig installer) {
    return plan(folder, installer, /* strict= */ false);
  }

  /// Plans a rebuild for `asaman verify`. The project must have a build lock. The rebuild fails if
  /// a locked build tool cannot be verified, for example because the index is down.
  LocalProjectBuildPlan planVerification(Path folder, PackageManagerBuildConfig installer) {
    return plan(folder, installer, /* strict= */ true);
  }

  private LocalProjectBuildPlan plan(
      Path folder, PackageManagerBuildConfig installer, boolean strict) {
    Optional<String> lockRequiredBy =
        strict ? Optional.of("asaman verify") : buildPlan.request().lockRequiredBy();
    BuildSettings settings = buildPlan.request().settings();
    PythonInterpreter python = buildPlan.python();
    ParsedProjectFileCache.LazyLock lockFile = inputFiles.lockOfProject(folder);
    Path file = lockFile.file().path();
    BuildLock lock = settings.isolation() ? lockFile.bestMatch(python).orElse(null) : null;
    if (lock == null) {
      if (lockRequiredBy.isPresent()) {
        throw AsamanException.badFile(
            file,
            "the build lock is missing, but `" + lockRequiredBy.get() + "` requires it",
            Hint.command("to create it, run", "asaman", "lock", folder));
      }
      return LocalProjectBuildPlan.unlocked(folder, installer);
    }
    Optional<ExcludeNewerCutoff> lockedCutoff = lock.projectEntry().cutoff();
    throwUsageIf(
        lockedCutoff.isPresent()
            && settings.cutoff().isPresent()
            && !settings.cutoff().get().instant().equals(lockedCutoff.get().instant()),
        "`--exclude-newer` has no effect on the versions locked in " + file,
        Hint.of("remove the option, or pass it to `asaman lock` instead"));
    if (!settings.toolchain().isSatisfiedBy(lock.toolchain())) {
      List<String> command = new ArrayList<>(List.of("asaman", "lock", folder.toString()));
      command.addAll(settings.toolchain().toArguments());
      throw AsamanException.badFile(
          file,
          "the build lock does not have the requested toolchain (compilers)",
          Hint.command("to lock it, run", command));
    }
    LocalProjectBuildPlan plan =
        new LocalProjectBuildPlan(
            folder,
            installer,
            Optional.of(lock).filter(buildLock -> buildLock.isFor(python)),
            Optional.of(lockedCutoff.orElse(ExcludeNewerCutoff.today(Instant.now()))),
            strict);
    if (plan.lock().isPresent()) {
      listener.verbose("using the build dependencies locked in " + file);
      lock.pythonMismatchWarning(file, python).ifPresent(listener::warn);
      BuildLockStalenessReport staleness = BuildLockStalenessReport.of(plan, python, settings);
      staleness.requireUsable(lockFile.file());
      staleness.warnings(file).forEach(listener::warn);
    } else if (lockRequiredBy.isPresent() || lock.toolchain().isPresent()) {
      throw AsamanException.staleLock(
          lockFile.file(),
          "it is for another Python: %s, but this is %s"
              .formatted(lock.interpreter(), LockedInterpreter.of(python)));
    } else {
      listener.warn(
          Message.of(
                  "not using the versions and hashes locked in " + file,
                  Hint.of("to use them, select the locked Python with `--python`"))
              .withCause("the file is for " + lock.interpreter())
              .withDetail("this build uses " + LockedInterpreter.of(python))
              .withDetail("build dependencies are resolved again, as of the lock's date"));
    }
    return plan;
  }
}
