package org.asaman.sync.verify;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.asaman.engine.event.ProgressListener;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.index.YankedRelease;
import org.asaman.engine.index.http.Urls;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.LockedBuildRequirement;
import org.asaman.engine.lock.file.LockedPackage;
import org.asaman.engine.plan.OutputAsInputGuard;
import org.asaman.engine.plan.PackageIndexClients;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.proof.result.policy.VerificationPolicy;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Asks the index whether a locked package or build dependency was quarantined, deleted or yanked.
/// The wheels that `--since` skips are checked too, because this can happen at any time.
///
/// A quarantined project always fails. For a deleted release,
/// [VerificationPolicy#rejectsUnlistedRelease] decides. A yanked release only causes a warning,
/// because pip and uv also install a yanked version that is pinned. A yanked build dependency may
/// fail, because nobody reviews the build lock: see
/// [VerificationPolicy#rejectsYankedBuildDependency].
final class WithdrawnReleaseCheck {
  private final SyncPlan plan;
  private final Path lockFile;
  private final TrustedRevision trusted;
  private final VerificationPolicy policy;
  private final GeneratedFileErrors errors;
  private final ProgressListener listener;
  private final Set<DistributionFile> unlistedFiles = new HashSet<>();

  /// True once a request has failed. The check then stops, to avoid one timeout for each package.
  private final AtomicBoolean indexUnreachable = new AtomicBoolean();

  /// A locked release, with the files that the build lock pins for it.
  ///
  /// @param builtEntry the package that uses the release as a build dependency; empty if the
  ///   application installs the release
  private record Pin(
      PlannedWheel planned,
      Release release,
      List<DistributionFile> files,
      Optional<LockedPackage> builtEntry) {}

  WithdrawnReleaseCheck(
      SyncPlan plan,
      TrustedRevision trusted,
      VerificationPolicy policy,
      GeneratedFileErrors errors,
      ProgressListener listener) {
    this.plan = plan;
    this.lockFile = plan.request().lockFile();
    this.trusted = trusted;
    this.policy = policy;
    this.errors = errors;
    this.listener = listener;
  }

  /// Runs the check, and returns the locked sdists and published wheels that must fail because they
  /// are no longer on the index.
  Set<DistributionFile> run(PackageIndexClients indexes) throws InterruptedException {
    List<PlannedWheel> wheels =
        plan.wheels().stream()
            .filter(planned -> planned.action() != PlannedWheel.Action.SHARE)
            .toList();
    check(
        wheels.stream().flatMap(WithdrawnReleaseCheck::dependencyPin).toList(),
        indexes.sdistIndex());
    check(
        wheels.stream().flatMap(WithdrawnReleaseCheck::buildDependencyPins).toList(),
        indexes.toolIndex());
    return unlistedFiles;
  }

  private static Stream<Pin> dependencyPin(PlannedWheel planned) {
    return planned
        .published()
        .or(() -> planned.entry().map(LockedPackage::sdist))
        .filter(_ -> planned.line().target() instanceof RequirementTarget.Named)
        .map(file -> new Pin(planned, planned.lockedRelease(), List.of(file), Optional.empty()))
        .stream();
  }

  private static Stream<Pin> buildDependencyPins(PlannedWheel planned) {
    BuildLock lock = planned.buildLock();
    List<Pin> pins = new ArrayList<>();
    for (LockedPackage entry : lock.sourceBuildEntries(planned.lockedRelease()).toList()) {
      for (Release release : entry.buildRequirements()) {
        LockedBuildRequirement tool = lock.requirement(release);
        if (!tool.isFromProject()
            && !planned
                .target()
                .input()
                .installer()
                .nonIndexSources()
                .containsKey(release.name())) {
          pins.add(new Pin(planned, release, tool.files(), Optional.of(entry)));
        }
      }
    }
    return pins.stream();
  }

  private void check(List<Pin> pins, PackageIndexClient fullIndex) throws InterruptedException {
    if (fullIndex.isIndexDisabled()) {
      return;
    }
    List<Release> releases = pins.stream().map(Pin::release).distinct().toList();
    PackageIndexClient index = fullIndex.limitedTo(releases);
    List<Release> fetchedReleases =
        ParallelTasks.mapIo(
                releases,
                release -> Optional.of(release).filter(_ -> fetchPages(release, fullIndex, index)))
            .stream()
            .flatMap(Optional::stream)
            .toList();
    for (Pin pin : pins) {
      if (fetchedReleases.contains(pin.release())) {
        check(pin, fullIndex, index);
      }
    }
  }

  /// Loads the index pages of a release into `index`. Returns false if a request fails. It also
  /// returns false if the release comes from `--find-links`, because a project with the same name
  /// on the index may be unrelated.
  private boolean fetchPages(
      Release release, PackageIndexClient fullIndex, PackageIndexClient index) {
    // `--find-links` may name the project's own wheel directory. Ignore the files there, because
    // they do not replace the release on the index.
    OutputAsInputGuard output = new OutputAsInputGuard(plan.request().output(), List.of());
    try {
      if (indexUnreachable.get()
          || fullIndex.listFindLinksFiles(release).stream()
              .anyMatch(file -> !output.contains(file.url()))) {
        return false;
      }
      var _ = index.listFilesFromAllIndexes(release.name());
      return true;
    } catch (AsamanException e) {
      warnOfFailure(e.problem());
    } catch (MachineSetupException e) {
      warnOfFailure(e.error().problem());
    }
    return false;
  }

  private void warnOfFailure(Problem problem) {
    if (!indexUnreachable.getAndSet(true)) {
      listener.warn(
          Message.of("cannot confirm that no locked release was yanked or quarantined")
              .withCause(ProblemFormatter.message(problem)));
    }
  }

  private void check(Pin pin, PackageIndexClient fullIndex, PackageIndexClient index) {
    Release release = pin.release();
    try {
      index.requireNotQuarantined(release.name());
    } catch (AsamanException e) {
      errors.addQuarantined(
          release,
          e.problem(),
          pin.builtEntry().map(_ -> lockFile + " pins it as a build dependency").stream().toList());
      return;
    }
    List<DistributionFile> projectFiles = index.listFilesFromAllIndexes(release.name());
    List<DistributionFile> releaseFiles =
        projectFiles.stream().filter(file -> file.belongsTo(release)).toList();
    // Report a locked file that the index no longer lists. Skip build dependencies, because the
    // build itself reports a deleted one.
    if (pin.builtEntry().isEmpty()
        && releaseFiles.stream().noneMatch(file -> mayBeLockedFile(pin, file))) {
      if (policy.rejectsUnlistedRelease() && !comesFromElsewhere(pin, fullIndex, projectFiles)) {
        unlistedFiles.addAll(pin.files());
      } else if (!projectFiles.isEmpty()) {
        listener.warn(
            Message.of(
                release.displayName()
                    + ": the index does not list "
                    + (releaseFiles.isEmpty() ? "this release" : pin.files().getFirst().filename()),
                Hint.of("if the release was deleted from the index, find out why")));
      }
    }
    YankedRelease.find(
            release,
            releaseFiles.stream()
                .filter(file -> pin.files().stream().anyMatch(locked -> isSameFile(locked, file))))
        .ifPresent(yanked -> report(pin, yanked));
  }

  /// Returns true if the index's file `listed` matches the hash in the build lock, or matches the
  /// user's requirement. The second test keeps a forged name or hash in the build lock from being
  /// reported as a deleted file, an error that the user is allowed to accept.
  private static boolean mayBeLockedFile(Pin pin, DistributionFile listed) {
    DistributionFile locked = pin.files().getFirst();
    RequirementLine line = pin.planned().line();
    return listed.hasAnyHash(locked.hashes())
        || ((locked.isWheel() ? listed.filename().equals(locked.filename()) : !listed.isWheel())
            && listed.mayHaveAnyHash(locked.isWheel() ? line.wheelHashes() : line.sdistHashes()));
  }

  /// Returns true if the locked file may never have been on this index, so its absence is no sign
  /// of deletion. Such a file comes from a local directory, or from an index that this run does not
  /// use.
  private static boolean comesFromElsewhere(
      Pin pin, PackageIndexClient fullIndex, List<DistributionFile> projectFiles) {
    if (Urls.isFile(pin.files().getFirst().url())) {
      return projectFiles.isEmpty() || fullIndex.isInFindLinks(pin.release());
    }
    return projectFiles.isEmpty()
        && pin.planned()
            .line()
            .index()
            .filter(locked ->
                locked.address().isPresent()
                    && !fullIndex.hasIndexAt(pin.release().name(), locked.toString()))
            .isPresent();
  }

  /// Returns true if both files are wheels or both are sdists, and their hashes match. File names
  /// are ignored, because an edited build lock could give an sdist any name.
  private static boolean isSameFile(DistributionFile locked, DistributionFile listed) {
    return locked.isWheel() == listed.isWheel() && listed.mayHaveAnyHash(locked.hashes());
  }

  private void report(Pin pin, YankedRelease yanked) {
    if (pin.builtEntry().isEmpty()) {
      listener.warn(yanked.asDependency());
      return;
    }
    LockedPackage entry = pin.builtEntry().get();
    if (isRequiredExactly(pin, entry)
        || !policy.rejectsYankedBuildDependency(
            trusted.lacksBuildDependency(pin.planned(), entry.release(), pin.release()))) {
      listener.warn(yanked.asPinIn(lockFile));
      return;
    }
    errors.add(
        lockFile,
        Message.of(
                "the index has yanked the locked build dependency " + pin.release().displayName())
            .withDetails(yanked.details())
            .withDetail("it builds " + entry.release().displayName() + ", and can alter that wheel")
            .withHints(
                yanked.upgradeHint(),
                pin.planned()
                    .target()
                    .input()
                    .config()
                    .settingsFile()
                    .packageHint(
                        "if you trust this version",
                        entry.release().name().value(),
                        "extra-build-requires",
                        List.of(pin.release().toString()))));
  }

  /// Returns true if the sdist's build requirements or the user's own files pin exactly this
  /// version of the build dependency. Ignores `dynamic-requires` in the build lock, because anyone
  /// who edits that file could add a pin there.
  private boolean isRequiredExactly(Pin pin, LockedPackage entry) {
    Release release = pin.release();
    Map<String, String> markers = pin.planned().target().markers();
    Stream<Requirement> requirements =
        Stream.concat(
            entry.requires().stream()
                .flatMap(text -> Requirement.tryParse(text).stream())
                .filter(requirement -> requirement.isKnownToApply(markers, Set.of())),
            pin
                .planned()
                .target()
                .input()
                .installer()
                .forPackage(entry.release().name())
                .constraints(markers)
                .stream()
                .map(InstallerBuildSettings.Constraint::requirement));
    return plan.wheels().stream().anyMatch(planned -> planned.lockedRelease().equals(release))
        || requirements.anyMatch(requirement ->
            requirement.name().equals(release.name())
                && requirement.specifier().pinnedVersion().equals(Optional.of(release.version())));
  }
}
