package org.asaman.build.steps.project;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.plan.LocalProjectBuildPlan;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.plan.PinnedVersionsOrigin;
import org.asaman.build.request.BuildSettings;
import org.asaman.build.request.OutputFolderLayout;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildRequirementProvider;
import org.asaman.build.steps.wheel.BuildToolSelector;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.build.steps.wheel.SourceCodePreparer;
import org.asaman.build.steps.wheel.WheelBuilder;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.BuildLockPaths;
import org.asaman.host.checkout.LocalProjectCheckout;
import org.asaman.host.checkout.PackedFileCheck;
import org.asaman.host.checkout.PackedFileCheck.PackedFile;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.host.packagemanager.PipAndUvSettingsReader;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.host.process.OperatingSystem;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.host.sdist.SdistReader;
import org.asaman.host.sdist.SourceTree;

/// Builds an sdist from a project folder, and refuses one with private files. If the sdist is meant
/// for publishing, also warns about obstacles to reproducing it, such as uncommitted changes.
public record ProjectSdistBuilder(
    SharedBuildResources resources,
    BuildSettings settings,
    PythonInterpreter python,
    SourceFetcher sourceFetcher,
    SourceCodePreparer sourcePreparer,
    BuildToolSelector toolSelector,
    ReproducibleSdistBuilder sdistBuilder,
    WheelBuilder wheelBuilder,
    ProgressListener listener) {
  private static final int MAX_LISTED_FILES = 50;

  /// A project's files, after they have been copied into the cache.
  public record ProjectSnapshot(LocalProjectCheckout checkout, SourcePackage source) {}

  public ProjectSnapshot readProject(Path projectFolder) {
    return readProject(projectFolder, _ -> false);
  }

  private ProjectSnapshot readProject(Path projectFolder, Predicate<Path> isHidden) {
    LocalProjectCheckout checkout =
        LocalProjectCheckout.read(
            projectFolder,
            settings.output(),
            isRelease(),
            isHidden,
            resources.store(),
            resources.environment(),
            listener,
            OperatingSystem.current());
    return createSnapshot(projectFolder, checkout, checkout.files());
  }

  private ProjectSnapshot createSnapshot(
      Path projectFolder, LocalProjectCheckout checkout, SourceTree files) {
    PackageBuildConfig config =
        SdistBuildSettingsReader.read(
            projectFolder, checkout.subdirectory(), resources.environment());
    return new ProjectSnapshot(checkout, sourceFetcher.readFolder(files, projectFolder, config));
  }

  /// Builds the project's sdist, or reuses `existingSdist`. A run for several Python versions needs
  /// to build the sdist only once.
  public LocalProjectSdist buildOrReuse(
      LocalProjectBuildPlan plan, Optional<LocalProjectSdist> existingSdist)
      throws InterruptedException {
    boolean isPublished = settings.layout() == OutputFolderLayout.RELEASE;
    Optional<PackedFileCheck> check =
        PackedFileCheck.of(plan.folder(), isPublished, resources.environment());
    ProjectSnapshot snapshot =
        readProject(
            plan.folder(),
            file -> isRelease() && check.filter(files -> files.hides(file)).isPresent());
    ExcludeNewerCutoff cutoff =
        plan.cutoff().orElseGet(() -> chooseCutoff(plan, snapshot, existingSdist));
    if (existingSdist.isPresent()) {
      return new LocalProjectSdist(
          existingSdist.get().buildResult(),
          existingSdist.get().file(),
          new PinnedVersionsOrigin.Project(
              plan, cutoff, sourcePreparer.withPins(plan, snapshot.source()).pins()));
    }
    LocalProjectSdist sdist = buildPublishable(plan, snapshot, cutoff, check);
    if (isPublished) {
      new UploadCheck(sdist.buildResult().fileName(), readMembers(sdist), resources.store())
          .run(
              check,
              snapshot.checkout(),
              () -> findNameWithoutGit(plan, snapshot, cutoff),
              listener);
    }
    if (isRelease()) {
      warnAboutLocalChanges(snapshot.checkout(), sdist.buildResult());
      warnAboutUnverifiableSettings(sourcePreparer.fetch(sdist.wheelPlan()));
    }
    return sdist;
  }

  /// Builds an sdist that passes [PackedFileCheck]. The wheel needs no check, because its build
  /// sees only the sdist.
  ///
  /// If the first build packs a refused file, a second one runs without that file, to learn whether
  /// it is a stale copy of what the build writes.
  private LocalProjectSdist buildPublishable(
      LocalProjectBuildPlan plan,
      ProjectSnapshot snapshot,
      ExcludeNewerCutoff cutoff,
      Optional<PackedFileCheck> check)
      throws InterruptedException {
    LocalProjectSdist sdist = build(plan, snapshot, cutoff);
    if (check.isEmpty()) {
      return sdist;
    }
    SourceTree members = readMembers(sdist);
    Map<String, Digest> inputs = snapshot.checkout().contents();
    List<PackedFile> packed = new ArrayList<>(check.get().find(members, inputs));
    // With `--hermetic`, this run may just have written the build lock.
    String lock = BuildLockPaths.PROJECT_LOCK_NAME;
    if (packed.remove(new PackedFile(lock, lock, PackedFileCheck.Reason.UNTRACKED))) {
      inputs.remove(lock);
      warnAboutFiles("the release has untracked files", List.of(lock));
    }
    if (packed.isEmpty()) {
      return sdist;
    }
    String fileName = sdist.buildResult().fileName();
    Set<String> hidden = packed.stream().map(PackedFile::file).collect(Collectors.toSet());
    inputs.keySet().removeAll(hidden);
    LocalProjectSdist second;
    try {
      SourceTree files = snapshot.checkout().filesWithout(hidden);
      second = build(plan, createSnapshot(plan.folder(), snapshot.checkout(), files), cutoff);
    } catch (AsamanException _) {
      // The build needs the files, so it does not write them.
      throw check.get().refuse(fileName, packed);
    }
    SourceTree secondMembers = readMembers(second);
    Set<String> changed = secondMembers.changesFrom(members);
    Set<String> rewritten =
        packed.stream()
            .filter(file ->
                !changed.contains(file.member())
                    || (file.isInPlace() && secondMembers.entries().containsKey(file.member())))
            .map(PackedFile::member)
            .collect(Collectors.toSet());
    List<PackedFile> refused = new ArrayList<>(check.get().find(secondMembers, inputs));
    packed.stream().filter(file -> !rewritten.contains(file.member())).forEach(refused::add);
    if (!refused.isEmpty()) {
      throw check.get().refuse(fileName, refused);
    }
    if (!second.buildResult().fileName().equals(fileName)
        || !secondMembers.entries().keySet().containsAll(members.entries().keySet())) {
      throw check.get().refuse(fileName, packed);
    }
    List<String> replaced = rewritten.stream().filter(changed::contains).sorted().toList();
    if (!replaced.isEmpty()) {
      listener.warn(
          Message.of(
                  fileName + " has the build's own version of files that git does not track",
                  Hint.of("delete your copies, or name them in `allow-in-archives` to pack them"))
              .withAbbreviatedDetails(replaced));
    }
    return second;
  }

  /// Returns the sdist's file name if the build has no git history, or empty if it then fails.
  private Optional<String> findNameWithoutGit(
      LocalProjectBuildPlan plan, ProjectSnapshot snapshot, ExcludeNewerCutoff cutoff)
      throws InterruptedException {
    LocalProjectCheckout checkout = snapshot.checkout();
    ProjectSnapshot withoutGit =
        createSnapshot(plan.folder(), checkout, checkout.filesWithoutGit());
    return ValueOrProblem.capture("", _ -> {}, () -> build(plan, withoutGit, cutoff))
        .value()
        .map(sdist -> sdist.buildResult().fileName());
  }

  private SourceTree readMembers(LocalProjectSdist sdist) {
    String fileName = sdist.buildResult().fileName();
    return SdistReader.read(fileName, fileName, sdist.buildResult().digest(), resources.store());
  }

  /// Builds the project's sdist, using the build tool versions pinned in the build lock. Without a
  /// build lock, uses the newest versions published before `cutoff`.
  public LocalProjectSdist build(
      LocalProjectBuildPlan plan, ProjectSnapshot snapshot, ExcludeNewerCutoff cutoff)
      throws InterruptedException {
    SourcePackage source = sourcePreparer.withPins(plan, snapshot.source());
    PinnedVersionsOrigin.Project pins =
        new PinnedVersionsOrigin.Project(plan, cutoff, source.pins());
    BuiltWheel buildResult =
        sdistBuilder.build(source, selectTools(pins, source), BuildVariant.NONE);
    listener.onEvent(new ProgressEvent.Waiting(source.subject()));
    return new LocalProjectSdist(
        buildResult,
        new SdistFetchRequest.LocalFile(
            sdistBuilder.materialize(buildResult, resources.store().createTempFolder("project")),
            plan.installer().config(),
            SourcePackage.Kind.PROJECT_SDIST),
        pins);
  }

  /// Builds a wheel directly from a project folder, without an sdist, as uv does for a local build
  /// dependency.
  public BuiltWheel buildToolWheel(Path projectFolder, PackageManagerBuildConfig installerConfig)
      throws InterruptedException {
    LocalProjectBuildPlan plan =
        LocalProjectBuildPlan.unlocked(
            projectFolder,
            installerConfig.withSourcesOf(
                PipAndUvSettingsReader.readForProject(
                    projectFolder, resources.environment(), python.markers())));
    ProjectSnapshot snapshot = readProject(projectFolder);
    SourcePackage source = sourcePreparer.withPins(plan, snapshot.source());
    ExcludeNewerCutoff cutoff = chooseCutoff(plan, snapshot, Optional.empty());
    PinnedVersionsOrigin.Project pins =
        new PinnedVersionsOrigin.Project(plan, cutoff, source.pins());
    return wheelBuilder.build(source, selectTools(pins, source), WheelRepairSettings.NONE);
  }

  private BuildRequirementProvider selectTools(
      PinnedVersionsOrigin.Project pins, SourcePackage source) {
    LocalProjectBuildPlan plan = pins.plan();
    SdistFetchRequest folder =
        new SdistFetchRequest.LocalFile(plan.folder(), ProjectConfig.NONE, source.kind());
    return toolSelector.select(new PackageBuildPlan(folder, pins, plan.installer()), source);
  }

  private boolean isRelease() {
    return settings.layout().isRelease();
  }

  /// Returns the cutoff date (as in uv's `exclude-newer`) for resolving the build tools of a
  /// project without a lock file.
  private ExcludeNewerCutoff chooseCutoff(
      LocalProjectBuildPlan plan,
      ProjectSnapshot snapshot,
      Optional<LocalProjectSdist> existingSdist) {
    Optional<ExcludeNewerCutoff> chosen = settings.cutoff();
    if (chosen.isEmpty() && isRelease()) {
      chosen =
          snapshot
              .checkout()
              .readCommitTime()
              .map(time -> ExcludeNewerCutoff.ofCommit(time, python));
    }
    ExcludeNewerCutoff cutoff = chosen.orElse(ExcludeNewerCutoff.today(Instant.now()));
    // If the sdist was already built with a later `--exclude-newer` date, use that date for the
    // wheels too. `asaman verify` will rebuild the wheels with that date, and must get the same
    // build tools.
    if (existingSdist.isPresent()
        && !existingSdist.get().pins().cutoff().instant().isBefore(cutoff.instant())) {
      return existingSdist.get().pins().cutoff();
    }
    if (cutoff.reason() == ExcludeNewerCutoff.Reason.TODAY
        && settings.isolation()
        && !snapshot.source().buildRequirements().isEmpty()) {
      listener.warn(
          snapshot.source().subject()
              + " uses the latest build dependencies, so later builds may differ",
          Hint.command("to lock them, run", "asaman", "lock", plan.folder()));
    }
    return cutoff;
  }

  private void warnAboutUnverifiableSettings(SourcePackage source) {
    List<String> ignoredSettings = new ArrayList<>(source.config().wheelLockLines());
    source.environment().forEach((name, _) -> ignoredSettings.add("environment variable " + name));
    if (!source.configSettings().isEmpty()) {
      ignoredSettings.add("`config-settings`");
    }
    if (!source.installer().extraRequires().isEmpty()) {
      ignoredSettings.add("`extra-build-dependencies`");
    }
    if (!ignoredSettings.isEmpty()) {
      listener.warn(
          Message.of("others may be unable to reproduce this release with `asaman verify`")
              .withCause("that command ignores these settings of " + source.subject() + ":")
              .withAbbreviatedDetails(ignoredSettings)
              .withHints(Hint.of("move them into the build backend's own configuration")));
    }
  }

  private void warnAboutLocalChanges(LocalProjectCheckout checkout, BuiltWheel sdist) {
    if (checkout.readCommitTime().isEmpty()) {
      listener.warn(
          sdist.subject()
              + " has no git commit, so nobody can compare this release with a repository",
          Hint.of("commit the project to git, then run the same command again"));
      return;
    }
    warnAboutFiles("the project has uncommitted changes", checkout.findUncommittedChanges());
  }

  private void warnAboutFiles(String description, List<String> files) {
    if (!files.isEmpty()) {
      listener.warn(
          Message.of(
                  description + ", so a fresh clone may build differently",
                  Hint.of("commit or undo them"))
              .withDetail(ProblemFormatter.abbreviateList(files, MAX_LISTED_FILES)));
    }
  }
}
