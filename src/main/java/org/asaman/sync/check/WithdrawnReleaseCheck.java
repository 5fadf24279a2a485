package org.asaman.sync.check;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedBuildRequirement;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.plan.OutputAsInputGuard;
import org.asaman.build.plan.PackageIndexClients;
import org.asaman.check.result.VerificationErrorClassification;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.Fact;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.YankedRelease;
import org.asaman.host.index.http.Urls;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.WheelFile;

/// Asks the index whether a locked package or build dependency was quarantined, deleted or yanked.
/// A sync asks about its new wheels. `asaman verify wheels` asks about all, even those that
/// `--since` skips, because this can happen at any time.
///
/// A quarantined project always fails. [VerificationPolicy#stopsWithdrawnPin] decides on a release
/// that the index lacks, and on a yanked build dependency, as nobody reviews the build lock. A
/// yanked release only causes a warning here, as the check of updates stops a new pin of one.
public final class WithdrawnReleaseCheck {
  private final SyncPlan plan;
  private final Path lockFile;
  private final Predicate<Pin> isNew;
  private final VerificationPolicy policy;

  private final ProgressListener listener;
  private final Set<DistributionFile> unlistedFiles = new HashSet<>();
  private final Set<Release> unlistedTools = new HashSet<>();
  private final List<WheelVerificationResult> yankedTools = new ArrayList<>();
  private final List<WheelVerificationResult> errors = new CopyOnWriteArrayList<>();

  /// True once a request has failed. The check then stops, to avoid one timeout for each package.
  private final AtomicBoolean indexUnreachable = new AtomicBoolean();

  /// A locked release, with the files that the build lock pins for it.
  ///
  /// @param builtEntry the package that uses the release as a build dependency; empty if the
  ///   application installs the release
  public record Pin(
      PlannedWheel planned,
      Release release,
      List<DistributionFile> files,
      Optional<LockedPackage> builtEntry) {
    private DistributionFileId wheelId() {
      return planned
          .wheel()
          .map(WheelFile::id)
          .orElseGet(() -> DistributionFileId.of(planned.lockedRelease()));
    }
  }

  /// What the index has said.
  ///
  /// @param unlistedFiles the locked sdists and published wheels that must fail because the index
  ///   lacks them
  /// @param unlistedTools the build dependencies of which the index has no pinned file
  /// @param yankedTools a stop for each new pin of a yanked build dependency
  /// @param errors what nobody can accept, such as a quarantined project or a failed request
  public record Result(
      Set<DistributionFile> unlistedFiles,
      Set<Release> unlistedTools,
      List<WheelVerificationResult> yankedTools,
      List<WheelVerificationResult> errors) {
    /// Returns a stop for each build dependency of the wheel that the index lacks. It may have been
    /// deleted, or somebody may have made it up and added it to the build lock.
    public List<WheelVerificationResult> findUnlistedTools(PlannedWheel planned) {
      return buildDependencyPins(planned)
          .filter(pin -> unlistedTools.contains(pin.release()))
          .map(pin ->
              stopUnlisted(
                  pin.wheelId(),
                  pin.release(),
                  pin.files(),
                  "it may have been deleted, or made up to alter this wheel"))
          .distinct()
          .toList();
    }
  }

  /// @param isNew selects the pins that the project has not had before
  public WithdrawnReleaseCheck(
      SyncPlan plan, Predicate<Pin> isNew, VerificationPolicy policy, ProgressListener listener) {
    this.plan = plan;
    this.lockFile = plan.request().lockFile();
    this.isNew = isNew;
    this.policy = policy;
    this.listener = listener;
  }

  /// Checks the pins of these wheels.
  public Result run(List<PlannedWheel> wheels, PackageIndexClients indexes)
      throws InterruptedException {
    check(
        wheels.stream().flatMap(WithdrawnReleaseCheck::dependencyPin).toList(),
        indexes.sdistIndex());
    check(
        wheels.stream().flatMap(WithdrawnReleaseCheck::buildDependencyPins).toList(),
        indexes.toolIndex());
    return new Result(
        unlistedFiles, unlistedTools, yankedTools.stream().distinct().toList(), errors);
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
    Map<ProjectName, ?> nonIndexSources = planned.target().input().installer().nonIndexSources();
    List<Pin> pins = new ArrayList<>();
    for (LockedPackage entry : lock.sourceBuildEntries(planned.lockedRelease()).toList()) {
      for (Release release : entry.buildRequirements()) {
        LockedBuildRequirement tool = lock.requirement(release);
        if (!tool.isFromProject() && !nonIndexSources.containsKey(release.name())) {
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
    List<Optional<Pin>> fetchedPins =
        ParallelTasks.mapIo(
            pins, pin -> Optional.of(pin).filter(_ -> fetchPages(pin, fullIndex, index)));
    fetchedPins.forEach(fetched -> fetched.ifPresent(pin -> check(pin, fullIndex, index)));
  }

  /// Loads the index pages of a release into `index`. Returns false if a request fails. It also
  /// returns false if the release comes from `--find-links`, because a project with the same name
  /// on the index may be unrelated.
  private boolean fetchPages(Pin pin, PackageIndexClient fullIndex, PackageIndexClient index) {
    Release release = pin.release();
    // `--find-links` may name the project's own wheel directory. Ignore the files there, because
    // they do not replace the release on the index.
    OutputAsInputGuard output = new OutputAsInputGuard(plan.request().output(), List.of());
    try {
      if (indexUnreachable.get()
          || fullIndex.listFindLinksFiles(release).stream()
              .anyMatch(file -> !output.contains(file.url()))) {
        return false;
      }
      var _ = index.listFilesIncluding(release, pin.files());
      return true;
    } catch (AsamanException e) {
      addFailure(release, e.problem());
    } catch (MachineSetupException e) {
      addFailure(release, e.error().problem());
    }
    return false;
  }

  private void addFailure(Release release, Problem problem) {
    if (!indexUnreachable.getAndSet(true)) {
      errors.add(
          WheelVerificationResult.ofNoAnswer(
              release,
              "cannot confirm that no locked release was withdrawn from the index",
              problem));
    }
  }

  private void check(Pin pin, PackageIndexClient fullIndex, PackageIndexClient index) {
    Release release = pin.release();
    try {
      index.requireNotQuarantined(release.name());
    } catch (AsamanException e) {
      WheelVerificationResult result =
          VerificationErrorClassification.classify(e.problem())
              .toVerificationResult(release, e.problem());
      List<String> details =
          pin.builtEntry().map(_ -> lockFile + " pins it as a build dependency").stream().toList();
      errors.add(
          result.withWheelComparison(
              result.wheelComparison().mapExplanation(message -> message.withDetails(details))));
      return;
    }
    List<DistributionFile> projectFiles = index.listFilesIncluding(release, pin.files());
    List<DistributionFile> releaseFiles =
        projectFiles.stream().filter(file -> file.belongsTo(release)).toList();
    List<DistributionFile> pinnedFiles =
        releaseFiles.stream()
            .filter(file -> pin.files().stream().anyMatch(locked -> isSameFile(locked, file)))
            .toList();
    if (pin.builtEntry().isPresent()) {
      if (pinnedFiles.isEmpty()) {
        unlistedTools.add(release);
      }
    } else if (releaseFiles.stream().noneMatch(file -> mayBeLockedFile(pin, file))) {
      // The check of updates counts a deletion as news, as it can mean malware.
      if (policy.stopsWithdrawnPin(isNew.test(pin) || policy.checksUpdates())
          && !comesFromElsewhere(pin, fullIndex, projectFiles)) {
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
    YankedRelease.find(release, pinnedFiles.stream()).ifPresent(yanked -> report(pin, yanked));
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
    if (isChosenByUser(pin, entry) || !policy.stopsWithdrawnPin(isNew.test(pin))) {
      listener.warn(yanked.asPinIn(lockFile));
      return;
    }
    String use = "it builds " + entry.release().displayName() + ", and can alter that wheel";
    yankedTools.add(stopYanked(pin.wheelId(), yanked, pin.files(), use));
  }

  /// @param use says what the build dependency builds
  static WheelVerificationResult stopYanked(
      DistributionFileId subject, YankedRelease tool, List<DistributionFile> files, String use) {
    String name = tool.release().displayName();
    return WheelVerificationResult.ofFault(
        subject,
        Fact.IS_WITHDRAWN,
        toCause("yanked-build-dependency", tool.release(), files),
        Message.of("the index has yanked the locked build dependency " + name)
            .withDetails(tool.details())
            .withDetail(use)
            .withHints(tool.upgradeHint()));
  }

  /// @param use says what the build dependency can do
  static WheelVerificationResult stopUnlisted(
      DistributionFileId subject, Release tool, List<DistributionFile> files, String use) {
    String purpose = "to lock a version that the index has, run";
    return WheelVerificationResult.ofFault(
        subject,
        Fact.IS_WITHDRAWN,
        toCause("unlisted-build-dependency", tool, files),
        Message.of("the index does not list the locked build dependency " + tool.displayName())
            .withDetail(use)
            .withHints(Hint.command(purpose, "asaman", "sync", "--upgrade", tool.name())));
  }

  static AcceptedFinding.Cause toCause(String id, Release tool, List<DistributionFile> files) {
    Stream<String> hashes =
        files.stream().flatMap(file -> file.hashes().stream()).map(Hash::toString);
    return new AcceptedFinding.Cause(id, tool.toString(), BuiltWheelCheck.hash(hashes));
  }

  static boolean pinsExactly(Requirement requirement, Release release) {
    return requirement.name().equals(release.name())
        && requirement.specifier().pinnedVersion().equals(Optional.of(release.version()));
  }

  /// Returns true if the user's own files pin exactly this version of the build dependency. A pin
  /// in the sdist or the build lock does not count, because nobody has reviewed it.
  private boolean isChosenByUser(Pin pin, LockedPackage entry) {
    Release release = pin.release();
    SyncTarget target = pin.planned().target();
    Stream<Requirement> requirements =
        Stream.concat(
            target
                .input()
                .config()
                .forPackage(entry.release().name(), entry.release().version())
                .extraBuildRequires()
                .stream()
                .flatMap(text -> Requirement.tryParse(text).stream()),
            target
                .input()
                .installer()
                .forPackage(entry.release().name())
                .constraints(target.markers())
                .stream()
                .map(InstallerBuildSettings.Constraint::requirement));
    return plan.wheels().stream().anyMatch(planned -> planned.lockedRelease().equals(release))
        || requirements.anyMatch(requirement -> pinsExactly(requirement, release));
  }
}
