package org.asaman.build.plan;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.BuildLockWriter;
import org.asaman.build.lock.file.DependencySelectionOptions;
import org.asaman.build.lock.file.LockedInterpreter;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.request.BuildRequest;
import org.asaman.build.request.ToolchainOptions;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.python.PythonInterpreter;

/// Plans the builds for one requirements file, using the versions pinned in its build lock file.
///
/// @param lockFile the build lock file next to the requirements file
/// @param bundleLock the build lock file inside the offline archive given with `--bundle`, if any
record RequirementsFileBuildPlanner(
    InterpreterFilteredRequirements input,
    ParsedProjectFileCache.LazyLock lockFile,
    PythonInterpreter interpreter,
    BuildRequest request,
    Optional<BuildLock> bundleLock) {

  /// Decides whether to build or download each requirement, and tells the user which build lock
  /// file is used.
  ///
  /// @param packages an output list, to which the packages to build are added
  /// @param publishedWheels an output list, to which the wheels to download are added
  void plan(
      List<PackageBuildPlan> packages,
      List<WheelDownloadPlan> publishedWheels,
      ProgressListener listener) {
    Path file = BuildLockPaths.pathFor(input.path());
    boolean isLockIgnored = !request.settings().isolation();
    Optional<BuildLock> lock = isLockIgnored ? Optional.empty() : selectLock(file);
    if (isLockIgnored && Files.exists(file)) {
      listener.note(
          "ignoring " + file + ", because `--no-isolation` installs no build dependencies");
    }
    if (!request.packages().isSynced()) {
      reportUnusedSettings(lock, listener);
    }
    // Decide which packages to download as wheels instead of building them (`only-binary`).
    // `[tool.asaman.sync]` settings, if present, are used as they are. Without them, extend the
    // user's selection with the published wheels listed in the build lock file.
    DependencySelectionOptions selection =
        request.packages().syncSettings().isPresent()
            ? request.packages()
            : request.packages().withOnlyBinaryFrom(lock.stream().toList(), input.lines());
    List<RequirementLine> linesToBuild = new ArrayList<>();
    for (RequirementLine line : input.lines()) {
      Optional<DistributionFile> wheel =
          lock.flatMap(buildLock -> buildLock.findPublishedWheel(line)).filter(this::fitsPlatform);
      if (selection.downloadsWheel(input, line, interpreter.target())) {
        publishedWheels.add(new WheelDownloadPlan(line, wheel, Optional.of(pinFile())));
      } else {
        linesToBuild.add(line);
      }
    }
    if (lock.isEmpty()) {
      if (request.bundle().isPresent()) {
        throw AsamanException.badFile(
            request.bundle().get(),
            "the bundle is for several Pythons or platforms, and needs its project's build lock",
            Hint.of("copy %s from the project that it was created in".formatted(file)));
      }
      if (request.lockRequiredBy().isPresent()) {
        throw AsamanException.badFile(
            file,
            "the build lock is missing, but `" + request.lockRequiredBy().get() + "` requires it",
            lockHint("to create it, run", List.of()));
      }
      linesToBuild.forEach(line ->
          packages.add(
              PackageBuildPlan.of(line, input.config(), Optional.empty(), input.installer())));
      return;
    }
    Path lockPath = pinFile().path();
    if (request.bundle().isPresent()) {
      requireNoNetwork(lock.get());
    }
    if (request.settings().buildsToolsFromSource() && !lock.get().fromSource()) {
      throw AsamanException.badFile(
          lockPath,
          "the build lock was created without `--build-deps=source`",
          lockHint("to update it, run", List.of()));
    }
    BuildLockStalenessReport staleness =
        BuildLockStalenessReport.of(
            bundleLock
                .map(buildLock -> new MultiTargetBuildLock(List.of(buildLock)))
                .or(lockFile.content())
                .orElseThrow(),
            LockedInterpreter.of(interpreter),
            input,
            request.withPackages(selection),
            pinFile().kind());
    throwUsageIf(
        request.settings().cutoff().isPresent() && !isExcludeNewerAllowed(staleness),
        "`--exclude-newer` has no effect on the versions locked in " + lockPath,
        Hint.of("remove the option, or pass it to `asaman lock` instead"));
    if (staleness.has(BuildLockStalenessReport.Reason.TOOLCHAIN)) {
      throw toolchainMismatchError(lockPath, lock.get());
    }
    staleness.requireUsable(pinFile());
    if (!request.packages().isSynced()) {
      listener.verbose("using the build dependencies locked in " + lockPath);
    }
    lock.get().pythonMismatchWarning(lockPath, interpreter).ifPresent(listener::warn);
    staleness.warnings(lockPath).forEach(listener::warn);
    for (RequirementLine line : linesToBuild) {
      PinnedVersionsOrigin.Locked pins =
          new PinnedVersionsOrigin.Locked(
              pinFile(), lock.get(), Objects.requireNonNull(staleness.entries().get(line)));
      packages.add(PackageBuildPlan.of(line, input.config(), Optional.of(pins), input.installer()));
    }
  }

  /// Returns false for a pinned wheel that `--plat` rules out. The build then chooses another.
  private boolean fitsPlatform(DistributionFile wheel) {
    return request.settings().repair().platformTag().stream()
        .allMatch(tag -> WheelName.tryParse(wheel.filename()).map(tag::canInstall).orElse(true));
  }

  private AsamanException toolchainMismatchError(Path lockPath, BuildLock lock) {
    ToolchainOptions toolchainOptions = request.settings().toolchain();
    return AsamanException.badFile(
        lockPath,
        toolchainOptions.hermetic() && lock.hermeticToolchain().isEmpty()
            ? "the build lock was created without `--hermetic`"
            : "the build lock does not have the toolchain " + toolchainOptions.spec().orElseThrow(),
        lockHint("to update it, run", toolchainOptions.toArguments()));
  }

  private Optional<BuildLock> selectLock(Path file) {
    Optional<BuildLock> localLock = lockFile.bestMatch(interpreter);
    if (bundleLock.isEmpty()) {
      return localLock;
    }
    if (localLock.isPresent()
        && !BuildLockWriter.renderPortable(
                localLock.get().restrictTo(builtReleases(bundleLock.get())))
            .equals(BuildLockWriter.renderPortable(bundleLock.get()))) {
      throw AsamanException.staleLock(pinFile(), "the bundle was created from a different " + file);
    }
    return bundleLock;
  }

  /// Throws if a locked package has the `allow-network` setting, because a build with `--bundle`
  /// must stay offline.
  private void requireNoNetwork(BuildLock lock) {
    for (Release release : builtReleases(lock)) {
      if (input.config().forPackage(release.name(), release.version()).allowsNetwork()) {
        throw AsamanException.badFile(
            input.config().file(),
            "`allow-network` is set for " + release.name() + ", but `--bundle` builds offline",
            Hint.of("remove `allow-network`, or build without `--bundle`"));
      }
    }
  }

  private static List<Release> builtReleases(BuildLock lock) {
    return Stream.concat(lock.packages().keySet().stream(), lock.builders().keySet().stream())
        .toList();
  }

  /// Reports package settings that match no package, as the name may be misspelled.
  private void reportUnusedSettings(Optional<BuildLock> lock, ProgressListener listener) {
    Set<ProjectName> knownNames = new HashSet<>();
    input.file().lines().forEach(line -> line.target().name().ifPresent(knownNames::add));
    lock.ifPresent(buildLock ->
        buildLock.packages().keySet().forEach(release -> knownNames.add(release.name())));
    List<String> unusedNames =
        input.config().packageEntries().stream()
            .map(ProjectConfig.PackageEntry::name)
            .filter(name -> !knownNames.contains(name))
            .distinct()
            .map(ProjectName::value)
            .toList();
    if (!unusedNames.isEmpty()) {
      listener.note(
          Message.of(
                  "the settings for these packages match no requirement",
                  Hint.of("check the spelling, or remove the settings"))
              .at(input.config().file())
              .withDetails(unusedNames));
    }
  }

  private Hint lockHint(String text, List<String> options) {
    List<String> command = new ArrayList<>(List.of("asaman", "lock"));
    if (request.settings().buildsToolsFromSource()) {
      command.add("--build-deps=source");
    }
    command.add(input.path().toString());
    command.addAll(options);
    return Hint.command(text, command);
  }

  private PinnedBuildInputsFile pinFile() {
    return bundleLock.isPresent()
        ? new PinnedBuildInputsFile(
            request.bundle().orElseThrow(), PinnedBuildInputsFile.Kind.BUNDLE)
        : lockFile.file();
  }

  /// Returns true if the `--exclude-newer` date may be combined with an existing build lock file.
  /// Both conditions must hold:
  /// - The date does not make the lock file outdated.
  /// - The build uses `asaman sync` or `--hermetic`, where locking and building share the same
  ///   options.
  private boolean isExcludeNewerAllowed(BuildLockStalenessReport staleness) {
    return (staleness.lock().hermeticToolchain().isPresent() || request.packages().isSynced())
        && !staleness.has(BuildLockStalenessReport.Reason.CUTOFF_DATE);
  }
}
