package org.asaman.engine.plan;

import static org.asaman.formats.problem.AsamanException.refuseIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.BuildLockFile;
import org.asaman.engine.lock.file.MultiTargetLock;
import org.asaman.engine.lock.file.BuildLockWriter;
import org.asaman.engine.lock.file.LockedInterpreter;
import org.asaman.engine.lock.file.PackageSelection;
import org.asaman.engine.toolchain.python.Interpreter;
import org.asaman.engine.service.request.BuildRequest;
import org.asaman.engine.service.request.ToolchainOptions;
import org.asaman.formats.config.Config;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;

/// Finds the lock of a requirements file and gives every line its place in it.
///
/// @param bundled the lock of the request's bundle, if there is one
record PackagePlanner(
    RequirementsInput input,
    InputFileCache.Lock beside,
    Interpreter interpreter,
    BuildRequest request,
    Optional<BuildLock> bundled) {

  /// Adds a plan for each line to one of the two lists, and says which lock is used.
  void plan(List<PackagePlan> built, List<PublishedWheelPlan> taken, ProgressListener listener) {
    Path file = BuildLockFile.pathFor(input.path());
    boolean ignored = !request.settings().isolation();
    Optional<BuildLock> lock = ignored ? Optional.empty() : lock(file);
    if (ignored && Files.exists(file)) {
      listener.note(file + " is not used: --no-isolation installs nothing");
    }
    if (!request.packages().isSynced()) {
      nameIdle(lock, listener);
    }
    // Without a table in the settings, the lock may choose published wheels.
    PackageSelection choice =
        request.packages().stated().isPresent()
            ? request.packages()
            : request.packages().withOnlyBinaryFrom(lock.stream().toList(), input.lines());
    List<RequirementLine> lines = new ArrayList<>();
    for (RequirementLine line : input.lines()) {
      Optional<DistributionFile> wheel = lock.flatMap(one -> one.findPublishedWheel(line));
      if (input.takesPublished(line, choice, interpreter.target())) {
        taken.add(new PublishedWheelPlan(line, wheel, Optional.of(pinFile())));
      } else {
        lines.add(line);
      }
    }
    if (lock.isEmpty()) {
      if (request.lockedBy().isPresent()) {
        throw AsamanException.badFile(
            file,
            "not found, and " + request.lockedBy().get() + " needs it",
            "make it with " + command());
      }
      lines.forEach(line ->
          built.add(PackagePlan.of(line, input.config(), Optional.empty(), input.installer())));
      return;
    }
    Path shown = pinFile().path();
    if (request.bundle().isPresent()) {
      requireNoNetwork(lock.get());
    }
    if (request.settings().buildsToolsFromSource() && !lock.get().fromSource()) {
      throw AsamanException.badFile(
          shown,
          "does not say how to build the build tools from source",
          "make it with " + command());
    }
    refuseIf(
        request.settings().asOf().filter(asked -> !isAsOf(lock.get(), asked)).isPresent(),
        "--exclude-newer has no effect with the lock file " + shown,
        "use it with asaman lock");
    LockStatus status =
        LockStatus.of(
            bundled.map(one -> new MultiTargetLock(List.of(one))).or(beside.content()).orElseThrow(),
            LockedInterpreter.of(interpreter),
            input,
            request.withPackages(choice));
    if (status.has(LockStatus.Reason.TOOLCHAIN)) {
      throw otherToolchain(shown, lock.get());
    }
    status.requireUsable(pinFile());
    if (!request.packages().isSynced()) {
      listener.note("using the build tools pinned in " + shown);
    }
    lock.get().pythonMismatchWarning(interpreter).ifPresent(text -> listener.warn(shown + " " + text));
    status.warnings(shown).forEach(listener::warn);
    for (RequirementLine line : lines) {
      PinSource.Locked pins =
          new PinSource.Locked(
              pinFile(), lock.get(), Objects.requireNonNull(status.entries().get(line)));
      built.add(PackagePlan.of(line, input.config(), Optional.of(pins), input.installer()));
    }
  }

  private AsamanException otherToolchain(Path shown, BuildLock lock) {
    ToolchainOptions asked = request.settings().toolchain();
    return AsamanException.badFile(
        shown,
        asked.hermetic() && lock.hermeticToolchain().isEmpty()
            ? "is not hermetic"
            : "does not pin the toolchain " + asked.spec().orElseThrow(),
        "run " + command() + " " + asked.toCommandLine());
  }

  private Optional<BuildLock> lock(Path file) {
    Optional<BuildLock> own = beside.of(interpreter);
    if (bundled.isEmpty()) {
      return own;
    }
    if (own.isPresent()
        && !BuildLockWriter.renderPortable(own.get().restrictTo(bundled.get().packages().keySet()))
            .equals(BuildLockWriter.renderPortable(bundled.get()))) {
      throw AsamanException.staleLock(pinFile(), "it was made with a different " + file);
    }
    return bundled;
  }

  /// A bundle stands for a build that reaches nothing else.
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

  /// Says which settings are for nothing here: the name may be misspelt.
  private void nameIdle(Optional<BuildLock> lock, ProgressListener listener) {
    Set<ProjectName> known = new HashSet<>();
    input.file().lines().forEach(line -> line.target().name().ifPresent(known::add));
    lock.ifPresent(l -> l.packages().keySet().forEach(release -> known.add(release.name())));
    input.config().entries().stream()
        .map(Config.PackageEntry::name)
        .filter(name -> !known.contains(name))
        .distinct()
        .map(name -> ": no package here is " + name + ", so its settings change nothing")
        .forEach(text -> listener.note(input.config().file() + text));
  }

  private String command() {
    return "asaman lock "
        + (request.settings().buildsToolsFromSource() ? "--build-deps=source " : "")
        + input.path();
  }

  private PinFile pinFile() {
    return request
        .bundle()
        .map(bundle -> new PinFile(bundle, PinFile.Kind.BUNDLE))
        .orElse(beside.file());
  }

  /// A sync and a hermetic build write their lock with the same options as they build with.
  private boolean isAsOf(BuildLock lock, ResolutionCutoff asked) {
    return (lock.hermeticToolchain().isPresent() || request.packages().isSynced())
        && lock.packages().values().stream()
            .flatMap(one -> one.cutoff().stream())
            .allMatch(date -> date.instant().equals(asked.instant()));
  }
}
