package org.asaman.build.steps.wheel;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.lock.file.LockedSettingsTamperCheck;
import org.asaman.build.plan.LocalProjectBuildPlan;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.plan.PinnedVersionsOrigin;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildHints;
import org.asaman.build.steps.frontend.BuildLogReporter;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.build.toolchain.hermetic.MesonWrapFetcher;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.SettingsListSorter;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.OnlineCheck;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.FileHasher;
import org.asaman.host.index.LockedDistributionVerifier;
import org.asaman.host.index.SdistFinder;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.python.PythonInterpreter;

/// Prepares a package for building: fetches its source, applies the user's settings, and selects
/// its compilers and libraries.
///
/// @param environment the user's environment variables, for git
/// @param offlineSource the bundle that an offline run reads from, for messages
/// @param sdistIndexCheck verifies that the package index lists a dependency's locked sdist
/// @param toolIndexCheck verifies that the package index lists a build tool's locked sdist
/// @param cachePolicy whether the versions of conda packages and git dependencies may come from the
///   cache
public record SourceCodePreparer(
    SourceFetcher sourceFetcher,
    Map<String, String> environment,
    Optional<String> offlineSource,
    SourceVersionFinder versionFinder,
    TargetSystem system,
    LockedDistributionVerifier sdistIndexCheck,
    LockedDistributionVerifier toolIndexCheck,
    BuildToolAgeCheck excludeNewerCheck,
    CachePolicy cachePolicy,
    ProgressListener listener) {
  public SourcePackage prepare(PackageBuildPlan plan) throws InterruptedException {
    return withPins(plan, fetchCompatible(plan));
  }

  /// Fetches a package's source and checks its `requires-python`. This is faster than [#prepare],
  /// which also resolves compilers and libraries from conda-forge.
  public SourcePackage fetchCompatible(PackageBuildPlan plan) throws InterruptedException {
    // `asaman verify` may rebuild a wheel with a different Python version than the original build
    // used. It therefore checks `requires-python` only if the build lock file pins the Python
    // version.
    boolean skipPythonCheck =
        plan.pins() instanceof PinnedVersionsOrigin.Recorded
            || plan.lockedPins()
                .filter(pins -> pins.pinFile().strict() && !pins.pinsPython())
                .isPresent();
    SourcePackage source = fetch(plan);
    if (!(plan.sdistRequest() instanceof SdistFetchRequest.BuildTool)
        && !(plan.pins() instanceof PinnedVersionsOrigin.Recorded)) {
      requireBuildPython(source);
    }
    return skipPythonCheck ? source : requireCompatiblePython(source);
  }

  /// Throws if `build-python` names another Python than this build has.
  private void requireBuildPython(SourcePackage source) {
    String python = system.python().name().minor();
    String wanted = source.config().buildPython().orElse(python);
    if (wanted.equals(python)) {
      return;
    }
    Message message =
        Message.of("`build-python` asks for Python " + wanted + ", but this build has " + python);
    throw BuildLogReporter.errorWithoutLog(
        source,
        system.rules().supportsMultiTargetLock()
            ? message.withHints(
                Hint.of(
                    "if you require no exact version of it, remove the version from the table's name"),
                Hint.of(
                    "if it is a build dependency of another package, set `build-python` for that one too"))
            : message
                .withCause(
                    "asaman downloads another Python only for the requirements of a hermetic lock")
                .withHints(
                    BuildHints.hermeticUpgrade("to lock Python too"),
                    Hint.of("or remove `build-python` from " + source.config().file().path())));
  }

  /// Fetches a package's source, and attaches the user's uv or pip build settings to the result.
  /// Compilers and libraries are not selected yet.
  public SourcePackage fetch(PackageBuildPlan plan) throws InterruptedException {

    SourcePackage source =
        plan.sdistRequest() instanceof SdistFetchRequest.FromRequirement request
                && request.line().target() instanceof RequirementTarget.Git git
            ? new GitDependencyArchiver(
                    sourceFetcher, environment, offlineSource, versionFinder, plan, request, git)
                .fetch(cachePolicy)
            : fetchArchive(plan);
    InstallerBuildSettings settings = plan.installerSettings(source.name());
    if (plan.sdistRequest() instanceof SdistFetchRequest.BuildTool) {
      checkBuildConstraints(source, settings);
    }
    return source.with(settings);
  }

  private SourcePackage fetchArchive(PackageBuildPlan plan) throws InterruptedException {
    SourcePackage source = sourceFetcher.fetch(plan.sdistRequest());
    if (sourceFetcher.index().isOffline()
        && plan.requirementLine().filter(RequirementLine::isUrlWithoutHash).isPresent()) {
      listener.skippedOffline(OnlineCheck.URL_FILES, source.name().value());
    }
    return source.kind() == SourcePackage.Kind.UNVERSIONED_ARCHIVE
            && plan.sdistRequest() instanceof SdistFetchRequest.FromRequirement request
        ? sourceFetcher.withVersion(source, findVersion(source, plan), request)
        : source;
  }

  /// Returns the version of an archive that neither it nor the user's files state.
  ///
  /// A sync reuses the locked version. A verification finds the version again, because it decides
  /// which settings and patches apply.
  private Version findVersion(SourcePackage source, PackageBuildPlan plan)
      throws InterruptedException {
    if (plan.lockedPins().isEmpty()) {
      return versionFinder.find(source, plan);
    }
    PinnedVersionsOrigin.Locked pins = plan.lockedPins().get();
    Version lockedVersion = pins.entry().release().version();
    Version version = pins.pinFile().strict() ? versionFinder.find(source, plan) : lockedVersion;
    // Compare strings: 1.0 and 1.0.0 are equal versions, but can produce different wheels.
    if (!version.toString().equals(lockedVersion.toString())) {
      throw AsamanException.staleLock(
          pins.pinFile(),
          "%s has version %s of %s, not %s as locked"
              .formatted(source.sdist().fileName(), version, source.name(), lockedVersion),
          source.name().value());
    }
    return version;
  }

  /// Throws if a build tool's sdist does not match the hashes in the user's build constraints.
  private void checkBuildConstraints(SourcePackage tool, InstallerBuildSettings settings) {
    Path sdist = sourceFetcher.store().verifiedPath(tool.sdist().digest());
    for (InstallerBuildSettings.Constraint constraint :
        settings.constraints(system.toolPython().markers())) {
      if (!constraint.hashes().isEmpty()
          && !constraint.allows(tool.release(), hashes -> FileHasher.matchesAny(sdist, hashes))) {
        throw new AsamanException(
            new Problem.HashMismatch(
                tool.sdist().fileName() + " (build constraint " + constraint.requirement() + ")",
                constraint.hashes().stream().map(Hash::toString).toList(),
                "sha256:" + tool.sdist().digest().hash()));
      }
    }
  }

  public SourcePackage withPins(PackageBuildPlan plan, SourcePackage source) {
    return switch (plan.pins()) {
      case PinnedVersionsOrigin.None _ -> withNewPins(source);
      case PinnedVersionsOrigin.Project project ->
          applyPins(project.plan().pinFile(), source, project.packagePins());
      case PinnedVersionsOrigin.Recorded record -> {
        requireListedOnIndex(record.file(), plan.sdistRequest(), source);
        yield applyAndCheckPins(record.file(), source, record.packagePins());
      }
      case PinnedVersionsOrigin.Locked pins -> {
        pins.requireLockedPython(system.python());
        excludeNewerCheck.checkCondaPackages(source, pins, plan.installer());
        requireListedOnIndex(pins.pinFile(), plan.sdistRequest(), source);
        InstallerBuildSettings locked = pins.entry().installer();
        yield applyLockEntry(
            pins, plan.installer().forLockedPackage(source.name(), locked), source);
      }
    };
  }

  /// Returns a copy of a local project's source package with its compiler and library versions
  /// pinned. The versions come from the project's build lock, if there is one.
  public SourcePackage withPins(LocalProjectBuildPlan plan, SourcePackage projectSource) {
    SourcePackage source = projectSource.with(plan.installerSettings());
    return plan.lockedPins()
        .map(pins -> applyLockEntry(pins, plan.currentInstallerSettings(), source))
        .orElseGet(() -> withNewPins(source));
  }

  private SourcePackage applyLockEntry(
      PinnedVersionsOrigin.Locked pins,
      InstallerBuildSettings currentSettings,
      SourcePackage source) {
    LockedPackage entry = pins.entry();
    new LockedSettingsTamperCheck(sourceFetcher.store(), pins.pinFile())
        .requireTrusted(entry, currentSettings);
    SourcePackage pinnedSource = applyAndCheckPins(pins.pinFile(), source, entry.pins());
    return pinnedSource.with(
        new SettingsListSorter(entry.settings()).applyTo(pinnedSource.config()));
  }

  private SourcePackage applyAndCheckPins(
      PinnedBuildInputsFile pinFile, SourcePackage source, PackagePins pins) {
    SourcePackage pinnedSource = applyPins(pinFile, source, pins);
    system.checkPins(pinFile, pinnedSource, listener);
    return pinnedSource;
  }

  private SourcePackage applyPins(
      PinnedBuildInputsFile pinFile, SourcePackage source, PackagePins pins) {
    SourcePackage pinnedSource =
        system.withPinnedCondaPackages(
            source, Optional.of(pins), sourceFetcher.index(), cachePolicy, listener);
    return new MesonWrapFetcher(sourceFetcher, pinnedSource, MesonWrapFetcher.AllowedHosts.ANY)
        .fetchPinned(pinFile, pins.wraps());
  }

  private SourcePackage withNewPins(SourcePackage source) {
    SourcePackage pinnedSource =
        system.withPinnedCondaPackages(
            source, Optional.empty(), sourceFetcher.index(), cachePolicy, listener);
    return system.rules().pinsMesonWraps()
        ? new MesonWrapFetcher(sourceFetcher, pinnedSource, MesonWrapFetcher.AllowedHosts.ANY)
            .fetchAndPin(listener)
        : pinnedSource;
  }

  /// Checks that the sdist named in the build lock is really listed on the package index, and
  /// throws otherwise.
  ///
  /// No check is needed if the user's requirements already identify the sdist, for example with
  /// `--hash`.
  private void requireListedOnIndex(
      PinnedBuildInputsFile pinFile, SdistFetchRequest request, SourcePackage source) {
    if (request instanceof SdistFetchRequest.FromRequirement(var line, _, var lockedSdist)
        && lockedSdist.isPresent()
        && !line.pinsSdist()) {
      sdistIndexCheck.requireListed(source.toPin(pinFile, lockedSdist.get()), line.hashes());
    } else if (request instanceof SdistFetchRequest.BuildTool tool) {
      tool.lockedSdist()
          .ifPresent(file -> toolIndexCheck.requireListed(source.toPin(pinFile, file)));
    }
  }

  /// Throws if the package's `requires-python` excludes the target interpreter, as pip does.
  public SourcePackage requireCompatiblePython(SourcePackage source) {
    PythonInterpreter python = system.python();
    Optional<String> specifier = source.requiresPython();
    if (specifier.isPresent()
        && !SdistFinder.allowsPython(specifier.get(), Version.parse(python.version()))) {
      throw python.unsuitableError(
          "this is Python %s, but %s requires %s"
              .formatted(python.version(), source.subject(), specifier.get()),
          Hint.of("pass a matching Python with `--python`"));
    }
    return source;
  }
}
