package org.asaman.sync.verify;

import static org.asaman.formats.problem.AsamanException.throwUsageIf;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.steps.wheel.BuildToolAgeCheck;
import org.asaman.check.input.ProjectSettingsComparer;
import org.asaman.check.input.ProjectSnapshot;
import org.asaman.check.input.SinceReference;
import org.asaman.check.result.LoosenedVerificationSetting;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.DependencyCooldown;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.packagemanager.PipAndUvSettingsReader;
import org.asaman.sync.check.WithdrawnReleaseCheck;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.update.SyncRevision;
import org.asaman.sync.update.UpdateBaseline;
import org.asaman.sync.verifiedfile.VerifiedFileConverter;
import org.asaman.sync.verifiedfile.WheelComment;

/// The state of the project at the git revision passed to `--since`. The wheels of that revision
/// are assumed to be verified already.
///
/// This is the revision itself and not its merge base with `HEAD`, because the merge base may be an
/// unverified commit of a pull request.
///
/// @param lock the build lock at that revision; empty if all wheels must be rebuilt
/// @param verifiedFile the verified file at that revision, even if all wheels must be rebuilt;
///   empty without `--since`
/// @param updateBaseline the releases that the project had at that revision; empty unless this run
///   checks the updates since then
/// @param loosenedSettings the settings and accepted findings that have made verification less
///   strict since that revision
/// @param hasEarlierCutoff whether the `exclude-newer` date is earlier than at that revision
record TrustedRevision(
    SyncProject project,
    Optional<MultiTargetBuildLock> lock,
    VerifiedFileIndex listed,
    Optional<VerifiedFileIndex> verifiedFile,
    List<RequirementLine> lines,
    Optional<UpdateBaseline> updateBaseline,
    List<LoosenedVerificationSetting> loosenedSettings,
    boolean hasEarlierCutoff) {
  static TrustedRevision read(
      Optional<SinceReference> since,
      SyncProject project,
      VerificationPolicy policy,
      DiskCacheStore store,
      ProgressListener listener) {
    if (since.isEmpty()) {
      return new TrustedRevision(
          project,
          Optional.empty(),
          VerifiedFileIndex.NONE,
          Optional.empty(),
          List.of(),
          Optional.empty(),
          List.of(),
          /* hasEarlierCutoff= */ false);
    }
    SyncRequest request = project.request();
    ProjectSnapshot copy =
        ExceptionTranslator.read(
            request.input(),
            () ->
                since
                    .get()
                    .extractAtRevision(
                        PathCanonicalizer.resolveParent(request.input()), store, listener));
    throwUsageIf(
        copy.revision().isEmpty(),
        "`--since` needs a git revision to verify your wheels, but '" + since.get() + "' is a file",
        Hint.of("pass a branch, tag or commit, as in `--since origin/main`"));
    SyncRevision base = new SyncRevision(copy, request);
    Optional<ProjectConfig> before = base.readSettings();
    ProjectConfig now =
        SettingsFiles.withWaivers(
            PathCanonicalizer.resolveParent(
                Path.of(request.layout().rootSettings().orDefaultIfFileMissing().file())));
    Optional<MultiTargetBuildLock> lock =
        before
            .filter(settings ->
                ExceptionTranslator.tryGet(() ->
                        keepsWheels(
                            settings.forInput(copy.file()), now.forInput(request.input()), request))
                    .orElse(false))
            .flatMap(_ -> base.lock())
            .filter(targets -> targets.options().targets().equals(request.kind().targets()));
    return new TrustedRevision(
        project,
        lock,
        lock.isPresent() ? base.listed() : VerifiedFileIndex.NONE,
        Optional.of(base.listed()),
        base.lines(),
        Optional.of(base)
            .filter(_ -> policy.checksUpdates())
            .map(_ -> UpdateBaseline.ofRevision(base, project, store)),
        ProjectSettingsComparer.of(before.orElse(ProjectConfig.NONE), now, copy)
            .loosenedSettingsOfSync(copy.file(), request.input()),
        ExceptionTranslator.tryGet(() ->
                hasEarlierCutoff(
                    copy.file(),
                    before.orElse(ProjectConfig.NONE).forInput(copy.file()),
                    project.targets().getFirst()))
            .orElse(true));
  }

  /// Returns true if a fixed `exclude-newer` date has moved earlier since the trusted revision. The
  /// wheels must then be rebuilt to check their build dependencies against the new date, because
  /// the upload times in the build lock could be forged.
  private static boolean hasEarlierCutoff(
      Path oldInput, ProjectConfig oldConfig, SyncTarget target) {
    InstallerBuildSettings before =
        new InstallerBuildSettings(
            PipAndUvSettingsReader.readForInput(oldInput, Map.of(), target.markers())
                .projectCutoffs());
    PackageManagerBuildConfig installer = target.input().installer();
    InstallerBuildSettings now = new InstallerBuildSettings(installer.projectCutoffs());
    BiPredicate<DependencyCooldown, DependencyCooldown> isEarlier =
        (limit, oldLimit) ->
            BuildToolAgeCheck.projectLimit(installer.config(), limit)
                .fixedCutoff()
                .isBefore(BuildToolAgeCheck.projectLimit(oldConfig, oldLimit).fixedCutoff());
    Set<ProjectName> tools = now.excludeNewerByTool().keySet();
    return isEarlier.test(now.excludeNewer(), before.excludeNewer())
        || tools.stream()
            .anyMatch(tool -> isEarlier.test(now.excludeNewer(tool), before.excludeNewer(tool)))
        // If a build tool's per-package date was removed, the general date applies to it. Rebuild
        // even if the general date is unchanged: older asaman versions checked only the upload time
        // of the tool's first file, so its wheel may be too new.
        || (!tools.containsAll(before.excludeNewerByTool().keySet())
            && BuildToolAgeCheck.projectLimit(installer.config(), now.excludeNewer())
                .fixedCutoff()
                .isBefore(Instant.MAX));
  }

  /// Returns false if a setting that affects all wheels has changed.
  private static boolean keepsWheels(ProjectConfig before, ProjectConfig now, SyncRequest request) {
    BuildSettings options = request.build().settings();
    return options.withConfig(before).equals(options.withConfig(now))
        && before.hasSameVerifyPolicy(now);
  }

  /// Returns true if `--since` may skip this wheel. The wheel, its requirement, its pinned build
  /// inputs and its `# checked:` comment must all be the same as at the trusted revision.
  boolean has(PlannedWheel planned) {
    BuildLock current = planned.target().lock();
    Optional<BuildLock> old = lock.flatMap(targets -> targets.find(current.target()));
    if (old.isEmpty()
        || planned.action() != PlannedWheel.Action.KEEP
        || planned.usesOwnTool()
        || planned.hasUncheckedFixes()
        || updateBaseline.filter(baseline -> baseline.needsConfirmation(planned)).isPresent()) {
      return false;
    }
    WheelFile wheel = planned.chosenWheel();
    Release release = planned.lockedRelease();
    RequirementLine line = planned.line();
    return listed.has(wheel)
        && listed.hashesOf(release).equals(project.listed().hashesOf(release))
        && lines.stream()
            .anyMatch(other ->
                other.project().equals(line.project())
                    && other.hashes().equals(line.hashes())
                    && other.wheelHashes().equals(line.wheelHashes()))
        && planned
            .published()
            .map(_ -> !line.wheelHashes().isEmpty() && pinsSamePublished(planned))
            .orElseGet(() ->
                old.get().hasSamePins(release, current)
                    && !hasEarlierCutoff
                    && planned.hasInstallerSettings()
                    && Set.copyOf(listed.wheelCommentsOf(release))
                        .equals(Set.copyOf(project.listed().wheelCommentsOf(release)))
                    && (listed.wheelCommentsOf(release).isEmpty()
                        ? wheel.hasOriginalTags()
                        : hasWheelComment(planned, wheel)));
  }

  /// Whether the project has added this wheel since the revision. Returns false if there is no
  /// revision to compare with.
  boolean isNew(PlannedWheel planned) {
    Release release = planned.lockedRelease();
    return verifiedFile
        .filter(before ->
            planned.isMissing()
                ? !before.hashesOf(release).containsAll(project.listed().hashesOf(release))
                : planned.isNewTo(before, project.request()))
        .isPresent();
  }

  /// Whether nothing shows that the project already had this wheel, as in a run without `--since`.
  boolean mayBeNew(PlannedWheel planned) {
    return verifiedFile.isEmpty() || isNew(planned);
  }

  /// Whether a package's wheel is new, or a build dependency is new among those of its package.
  boolean isNewPin(WithdrawnReleaseCheck.Pin pin) {
    PlannedWheel planned = pin.planned();
    if (pin.builtEntry().isEmpty()) {
      return isNew(planned);
    }
    return lock.isPresent()
        && lock.flatMap(targets -> targets.find(planned.target().lock().target()))
            .map(old ->
                old.builderOf(planned.lockedRelease())
                    .packages()
                    .get(pin.builtEntry().get().release()))
            .filter(entry -> entry.buildRequirements().contains(pin.release()))
            .isEmpty();
  }

  /// Whether the revision took the same published wheel for this Python and platform.
  boolean pinsSamePublished(PlannedWheel planned) {
    return lock.flatMap(targets -> targets.find(planned.target().lock().target()))
        .filter(old -> old.publishedWheels().contains(planned.published().orElseThrow()))
        .isPresent();
  }

  /// Whether the verified file may still list the wheels of all platforms on one line. It may not
  /// once the trusted revision has a separate line for each.
  boolean allowsOlderForm() {
    return lock.isEmpty()
        || listed.text().isEmpty()
        || VerifiedFileConverter.lacksMarkers(
            project.request().verifiedFile(), listed.text(), lock.get());
  }

  /// Whether the revision's verified file names this wheel, as built with the same pins.
  private boolean hasWheelComment(PlannedWheel planned, WheelFile wheel) {
    Release release = planned.lockedRelease();
    return listed
        .wheelCommentsOf(release)
        .contains(
            new WheelComment(
                wheel.fileName(),
                wheel.digest().size(),
                wheel.inputs().orElse(""),
                listed.findSeal(
                    release, planned.target().seal(release, wheel.hash(), project.request()))));
  }

  /// Returns a copy in which the wheels of these packages are not trusted, so `--since` does not
  /// skip them.
  TrustedRevision without(Set<ProjectName> names) {
    return new TrustedRevision(
        project,
        lock,
        listed,
        verifiedFile,
        lines.stream().filter(line -> line.project().filter(names::contains).isEmpty()).toList(),
        updateBaseline,
        loosenedSettings,
        hasEarlierCutoff);
  }
}
