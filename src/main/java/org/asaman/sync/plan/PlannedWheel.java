package org.asaman.sync.plan;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.LockedPackage;
import org.asaman.build.lock.file.LockedSettingsTamperCheck;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.plan.PinnedVersionsOrigin;
import org.asaman.build.plan.PinnedWheelValidator;
import org.asaman.build.plan.WheelDownloadPlan;
import org.asaman.build.plan.buildrecord.ExpectedBuildInputs;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageBuildConfig.Patch;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.read.WheelFile;

/// Says how one requirement gets its wheel, for one Python and platform.
///
/// @param wheel the wheel to use or, until that is built or downloaded, the outdated one in the
///   output folder
public record PlannedWheel(
    SyncTarget target, RequirementLine line, Action action, Optional<WheelFile> wheel) {
  /// Where the wheel comes from.
  public enum Action {
    /// An up-to-date wheel is already in the output folder or the cache.
    KEEP,
    /// A wheel that is planned for another Python or platform also fits this one.
    SHARE,
    /// The published wheel must be downloaded, because of `only-binary`.
    DOWNLOAD,
    BUILD
  }

  public boolean isMissing() {
    return action == Action.DOWNLOAD || action == Action.BUILD;
  }

  /// Returns true if the package comes from an index, rather than from a URL, a path or a git
  /// commit.
  public boolean isFromIndex() {
    return line.target() instanceof RequirementTarget.Named;
  }

  /// Returns the package's entry in the build lock, if it is built from source.
  public Optional<LockedPackage> entry() {
    return target.status().map(status -> status.entries().get(line));
  }

  /// Returns the part of the build lock that pins this build. It is not the target's own part if
  /// another Python builds the wheel.
  public BuildLock buildLock() {
    return target.lock().builderOf(lockedRelease());
  }

  /// Returns the published wheel that the build lock pins, if `only-binary` names the package.
  public Optional<DistributionFile> published() {
    return target.status().map(status -> status.publishedWheels().get(line));
  }

  /// Returns the package's name and version; empty until the build lock has it.
  public Optional<Release> release() {
    return entry()
        .map(LockedPackage::release)
        .or(() -> published().map(file -> WheelName.parse(file.filename()).release()));
  }

  /// Returns the package's name and version. Throws if the build lock lacks the package.
  public Release lockedRelease() {
    return release().orElseThrow();
  }

  /// Like [#lockedRelease], but without a local version label such as `+cpu`.
  public Release publicRelease() {
    return lockedRelease().withoutLocal();
  }

  /// Returns the locked sdist if asaman builds the wheel, and otherwise the published wheel.
  public DistributionFile lockedFile() {
    return published().orElseGet(() -> entry().orElseThrow().sdist());
  }

  /// Whether a wheel of this release can be its own. A build may add a local label, as in `2+cpu`,
  /// unless another requirement locks that version.
  boolean accepts(Release wheel) {
    return wheel.equals(lockedRelease())
        || (wheel.isBuildOf(lockedRelease()) && !target.lock().releases().contains(wheel));
  }

  /// Returns the wheel. Throws if it has not been built or downloaded yet.
  public WheelFile chosenWheel() {
    return wheel.orElseThrow();
  }

  /// Returns the package's name for messages, such as `six==1.16.0`.
  public String subject() {
    return expectedRelease().map(Release::toString).orElse(line.target().toString());
  }

  /// Returns the package's name and version from the build lock. If that lacks the package, returns
  /// the version that the application's lock pins, if any.
  public Optional<Release> expectedRelease() {
    return release()
        .or(() -> DependencyToVerify.of(line).map(DependencyToVerify::release))
        .or(this::archiveRelease);
  }

  /// Returns the name and version that the application's lock gives an archive such as `main.zip`.
  private Optional<Release> archiveRelease() {
    return line.target() instanceof RequirementTarget.Archive archive
        ? archive
            .name()
            .flatMap(name -> archive.version().map(version -> new Release(name, version)))
        : Optional.empty();
  }

  /// Returns the sdist, tools and settings that this wheel must have been built with.
  public ExpectedBuildInputs expectedInputs(WheelName name) {
    return new ExpectedBuildInputs(
        name,
        target.input().path(),
        Optional.of(line),
        Optional.of(pins(true)),
        target.input().installer());
  }

  /// Whether this is a reusable wheel that only lacks the tag of `build-tag = "auto"`.
  public boolean needsBuildTag() {
    return action == Action.KEEP
        && entry().isPresent()
        && target.input().config().hasAutoBuildTag()
        && !chosenWheel().name().hasAutoBuildTag();
  }

  /// Returns true if the `build-python` setting chooses the Python that builds this wheel.
  public boolean usesBuildPython() {
    return entry().isPresent()
        && buildLock().hermeticToolchain().isPresent()
        && target.input().buildPython(line).isPresent();
  }

  /// Returns the instructions to build this wheel.
  ///
  /// @param strict whether to fail if the index does not list the file of a pinned build tool
  public PackageBuildPlan toBuild(boolean strict) {
    PackageManagerBuildConfig installer = target.input().installer();
    return PackageBuildPlan.of(line, installer.config(), Optional.of(pins(strict)), installer);
  }

  /// Returns the settings that the wheel is built with, apart from asaman's built-in ones. The
  /// package must have an entry in the build lock.
  public PackageBuildConfig config() {
    return target
        .input()
        .config()
        .forDependency(lockedRelease(), Optional.of(line))
        .withPatchesAsLockedIn(entry().orElseThrow().settings());
  }

  /// Returns the patches of a wheel that is built from source.
  public List<Patch> patches() {
    return entry().isPresent() ? config().patches() : List.of();
  }

  /// Returns true if a patch claims to fix security advisories, but the build lock does not yet
  /// require a check that the wheel contains the patch. An earlier sync or verification of the
  /// wheel then does not confirm those fixes.
  public boolean hasUncheckedFixes() {
    return patches().stream()
        .anyMatch(patch -> !patch.fixes().isEmpty() && !patch.isCheckedByLock());
  }

  /// Returns true if the wheel is new to a project that had this verified file. A patch without an
  /// effect leaves the hash as it was, so a patched wheel is also new if its inputs have changed.
  public boolean isNewTo(VerifiedFileIndex listed, SyncRequest request) {
    Release release = lockedRelease();
    return !listed.has(chosenWheel())
        || (!patches().isEmpty()
            && listed.wheelCommentsOf(release).stream()
                .anyMatch(comment -> comment.seal().isPresent())
            && listed
                .findSeal(release, target.seal(release, chosenWheel().hash(), request))
                .isEmpty());
  }

  /// Returns the instructions to download the published wheel.
  public WheelDownloadPlan toDownload() {
    return new WheelDownloadPlan(line, published(), Optional.of(lockFile(false)));
  }

  /// Throws unless the build lock pins the published wheel that a sync would choose.
  public void requireBestPublished(
      Supplier<List<PythonInterpreter>> pythons, Supplier<PackageIndexClient> index) {
    new PinnedWheelValidator(target.lock(), line, published().orElseThrow())
        .requireBestMatch(lockFile(true), pythons, index);
  }

  private PinnedVersionsOrigin.Locked pins(boolean strict) {
    return new PinnedVersionsOrigin.Locked(lockFile(strict), target.lock(), entry().orElseThrow());
  }

  /// Whether the build lock agrees with the current build settings of pip and uv for this package.
  public boolean hasInstallerSettings() {
    BuildLock lock = buildLock();
    return entry().stream()
        .flatMap(entry -> lock.sourceBuildEntries(entry.release()))
        .allMatch(entry ->
            LockedSettingsTamperCheck.findMismatch(
                    lockFile(false),
                    entry,
                    target
                        .input()
                        .installer()
                        .forLockedPackage(entry.release().name(), entry.installer()))
                .isEmpty());
  }

  private PinnedBuildInputsFile lockFile(boolean strict) {
    return new PinnedBuildInputsFile(
        BuildLockPaths.pathFor(target.input().path()),
        PinnedBuildInputsFile.Kind.REQUIREMENTS_LOCK,
        strict);
  }

  /// Whether a build tool comes from a local folder or git. Such a tool can change without a new
  /// version, so the wheel cannot be reused.
  public boolean usesOwnTool() {
    return entry().stream()
        .flatMap(entry -> entry.buildRequirements().stream())
        .anyMatch(tool ->
            target.input().installer().nonIndexSources().containsKey(tool.name())
                && buildLock().requirement(tool).isSourceOnly());
  }

  public PlannedWheel with(Action newAction, Optional<WheelFile> newWheel) {
    return new PlannedWheel(target, line, newAction, newWheel);
  }
}
