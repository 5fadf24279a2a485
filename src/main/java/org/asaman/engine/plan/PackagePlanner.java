package org.asaman.engine.plan;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.lock.file.BuildLockWriter;
import org.asaman.engine.lock.file.LockedInterpreter;
import org.asaman.engine.lock.file.MultiTargetBuildLock;
import org.asaman.engine.lock.file.PackageSelection;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.ToolchainOptions;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;

/// Finds the build lock of a requirements file, and matches each requirement to its lock entry.
///
/// @param lockFile the build lock next to the requirements file
/// @param bundleLock the build lock in the request's offline bundle, if any
record PackagePlanner(
    RequirementsInput input,
    InputFileCache.LazyLock lockFile,
    Interpreter interpreter,
    BuildRequest request,
    Optional<BuildLock> bundleLock) {

  /// Adds a plan for each requirement to `packages` or `publishedWheels`, and reports which build
  /// lock is used.
  void plan(
      List<PackagePlan> packages,
      List<PublishedWheelPlan> publishedWheels,
      ProgressListener listener) {
    Path file = BuildLockFile.pathFor(input.path());
    boolean isLockIgnored = !request.settings().isolation();
    Optional<BuildLock> lock = isLockIgnored ? Optional.empty() : selectLock(file);
    if (isLockIgnored && Files.exists(file)) {
      listener.note(file + " is not used: --no-isolation installs nothing");
    }
    if (!request.packages().isSynced()) {
      reportUnusedSettings(lock, listener);
    }
    // Without a `[tool.asaman.sync]` table, the lock may select published wheels too.
    PackageSelection selection =
        request.packages().syncSettings().isPresent()
            ? request.packages()
            : request.packages().withOnlyBinaryFrom(lock.stream().toList(), input.lines());
    List<RequirementLine> linesToBuild = new ArrayList<>();
    for (RequirementLine line : input.lines()) {
      Optional<DistributionFile> wheel =
          lock.flatMap(buildLock -> buildLock.findPublishedWheel(line));
      if (input.usesPublishedWheel(line, selection, interpreter.target())) {
        publishedWheels.add(new PublishedWheelPlan(line, wheel, Optional.of(pinFile())));
      } else {
        linesToBuild.add(line);
      }
    }
    if (lock.isEmpty()) {
      if (request.lockRequiredBy().isPresent()) {
        throw AsamanException.badFile(
            file,
            "not found, and " + request.lockRequiredBy().get() + " needs it",
            "make it with " + lockCommand());
      }
      linesToBuild.forEach(line ->
          packages.add(PackagePlan.of(line, input.config(), Optional.empty(), input.installer())));
      return;
    }
    Path lockPath = pinFile().path();
    if (request.bundle().isPresent()) {
      requireNoNetwork(lock.get());
    }
    if (request.settings().buildsToolsFromSource() && !lock.get().fromSource()) {
      throw AsamanException.badFile(
          lockPath,
          "does not say how to build the build tools from source",
          "make it with " + lockCommand());
    }
    throwUsageIf(
        request
            .settings()
            .cutoff()
            .filter(cutoff -> !wasLockedWithCutoff(lock.get(), cutoff))
            .isPresent(),
        "--exclude-newer has no effect with the lock file " + lockPath,
        "use it with asaman lock");
    LockStatus status =
        LockStatus.of(
            bundleLock
                .map(buildLock -> new MultiTargetBuildLock(List.of(buildLock)))
                .or(lockFile.content())
                .orElseThrow(),
            LockedInterpreter.of(interpreter),
            input,
            request.withPackages(selection));
    if (status.has(LockStatus.Reason.TOOLCHAIN)) {
      throw toolchainMismatchError(lockPath, lock.get());
    }
    status.requireUsable(pinFile());
    if (!request.packages().isSynced()) {
      listener.note("using the build tools pinned in " + lockPath);
    }
    lock.get()
        .pythonMismatchWarning(interpreter)
        .ifPresent(message -> listener.warn(lockPath + " " + message));
    status.warnings(lockPath).forEach(listener::warn);
    for (RequirementLine line : linesToBuild) {
      PinSource.Locked pins =
          new PinSource.Locked(
              pinFile(), lock.get(), Objects.requireNonNull(status.entries().get(line)));
      packages.add(PackagePlan.of(line, input.config(), Optional.of(pins), input.installer()));
    }
  }

  private AsamanException toolchainMismatchError(Path lockPath, BuildLock lock) {
    ToolchainOptions toolchainOptions = request.settings().toolchain();
    return AsamanException.badFile(
        lockPath,
        toolchainOptions.hermetic() && lock.hermeticToolchain().isEmpty()
            ? "is not hermetic"
            : "does not pin the toolchain " + toolchainOptions.spec().orElseThrow(),
        "run " + lockCommand() + " " + toolchainOptions.toCommandLine());
  }

  private Optional<BuildLock> selectLock(Path file) {
    Optional<BuildLock> localLock = lockFile.nearestTo(interpreter);
    if (bundleLock.isEmpty()) {
      return localLock;
    }
    if (localLock.isPresent()
        && !BuildLockWriter.renderPortable(
                localLock.get().restrictTo(bundleLock.get().packages().keySet()))
            .equals(BuildLockWriter.renderPortable(bundleLock.get()))) {
      throw AsamanException.staleLock(pinFile(), "it was made with a different " + file);
    }
    return bundleLock;
  }

  /// Throws if a locked package has `allow-network`, because a build from a bundle must stay
  /// offline.
  private void requireNoNetwork(BuildLock lock) {
    for (Release release : lock.packages().keySet()) {
      if (input.config().forPackage(release.name(), release.version()).allowsNetwork()) {
        throw AsamanException.badFile(
            input.config().file(),
            "allows " + release.name() + " the network, and --bundle uses none",
            "take allow-network out, or build without --bundle");
      }
    }
  }

  /// Reports package settings that match no package, as the name may be misspelled.
  private void reportUnusedSettings(Optional<BuildLock> lock, ProgressListener listener) {
    Set<ProjectName> knownNames = new HashSet<>();
    input.file().lines().forEach(line -> line.target().name().ifPresent(knownNames::add));
    lock.ifPresent(buildLock ->
        buildLock.packages().keySet().forEach(release -> knownNames.add(release.name())));
    input.config().packageEntries().stream()
        .map(ProjectConfig.PackageEntry::name)
        .filter(name -> !knownNames.contains(name))
        .distinct()
        .map(name -> ": no package here is " + name + ", so its settings change nothing")
        .forEach(message -> listener.note(input.config().file() + message));
  }

  private String lockCommand() {
    return "asaman lock "
        + (request.settings().buildsToolsFromSource() ? "--build-deps=source " : "")
        + input.path();
  }

  private PinFile pinFile() {
    return request
        .bundle()
        .map(bundle -> new PinFile(bundle, PinFile.Kind.BUNDLE))
        .orElse(lockFile.file());
  }

  /// Returns true if a sync or a hermetic build created the lock with this cutoff date. Both lock
  /// and build with the same options, so their `--exclude-newer` must not be rejected.
  private boolean wasLockedWithCutoff(BuildLock lock, ExcludeNewerCutoff cutoff) {
    return (lock.hermeticToolchain().isPresent() || request.packages().isSynced())
        && lock.packages().values().stream()
            .flatMap(entry -> entry.cutoff().stream())
            .allMatch(date -> date.instant().equals(cutoff.instant()));
  }
}
