package org.asaman.sync.verify;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.buildrecord.ExpectedBuildInputs;
import org.asaman.build.plan.buildrecord.WheelRebuildRequest;
import org.asaman.build.request.BuildRequest;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.VerificationScope;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.project.GitLfsPointerDetector;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.project.WheelWithBuildRecord;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.rebuild.service.VerifyOptions;
import org.asaman.rebuild.service.WheelsFromAsamanSync;
import org.asaman.rebuild.service.WhenToRebuildWheelLocally;
import org.asaman.sync.build.BuildPurpose;
import org.asaman.sync.build.FetchStep;
import org.asaman.sync.build.OnlyBinaryWheels;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.plan.WheelReuseCheck;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.WheelFile;

/// Chooses the wheels of one lock or requirements file that need a rebuild, and collects the
/// results. Every wheel gets a result or an error, unless `--since` skips it.
final class WheelVerifier {
  private static final Hint DELETE_WHEEL_HINT =
      Hint.of("find out who changed the wheel, and delete it");

  private final SyncPlan committed;
  private final SyncProject project;
  private final WheelStorage storage;
  private final TrustedRevision trusted;
  private final BuildPlanner planner;
  private final DiskCacheStore store;
  private final GeneratedFileErrors errors;
  private final WheelRebuilds rebuilds;
  private final Lazy<List<PythonInterpreter>> pythons;
  private final Map<ProjectName, Problem> failedDownloads = new HashMap<>();
  private final Set<DistributionFile> unlistedFiles;
  private final Map<DistributionFile, Boolean> isDownloadable = new ConcurrentHashMap<>();
  private boolean hasWrongHash;

  /// @param committed the plan that a sync would make for the project as it is
  /// @param unlistedFiles the locked files that fail because the index no longer lists them
  WheelVerifier(
      SyncPlan committed,
      WheelStorage storage,
      TrustedRevision trusted,
      BuildPlanner planner,
      GeneratedFileErrors errors,
      Set<DistributionFile> unlistedFiles,
      DiskCacheStore store) {
    this.store = store;
    this.unlistedFiles = unlistedFiles;
    this.committed = committed;
    this.project = committed.project();
    this.storage = storage;
    this.trusted = trusted;
    this.planner = planner;
    this.errors = errors;
    this.rebuilds = new WheelRebuilds(committed, planner, this::failsWhateverItsRebuild);
    this.pythons = new Lazy<>(() -> planner.findVerificationPythons(project.request().build()));
  }

  /// Returns what must receive the builds of [#planFromScratch].
  BuildPurpose rebuilds() {
    return rebuilds;
  }

  /// Plans a sync as if the wheel directory were empty, so that the wheels are rebuilt. A wheel is
  /// not rebuilt if it is `only-binary`, is unchanged since the `--since` revision, has no sdist
  /// left to build from, or may have been signed by a trusted builder.
  SyncPlan planFromScratch(VerifyOptions options) throws InterruptedException {
    boolean signed =
        options.trustedBuilders().isPresent()
            && options.rebuildPolicy() != WhenToRebuildWheelLocally.ALWAYS;
    SyncPlan plan =
        committed.withFetched(
            storage.isOutsideGit() ? committed.placeholders() : List.of(),
            planned ->
                isUnchanged(planned)
                    || lacksSource(planned)
                    || (planned.chosenWheel().exists()
                        && (planned.published().isPresent()
                            || (signed
                                && planned.chosenWheel().record().isPresent()
                                && !planned.hasUncheckedFixes()))));
    FetchStep fetcher = new FetchStep(plan, planner);
    List<PlannedWheel> absent =
        plan.wheels(PlannedWheel.Action.DOWNLOAD).stream()
            .filter(planned ->
                storage.isOutsideGit()
                    && !options.isQuickCheck()
                    && rebuilds.fileInFolder(planned).isEmpty())
            .toList();
    Iterator<ValueOrProblem<WheelFile>> downloads =
        ParallelTasks.mapIo(absent, fetcher::downloadPublished).iterator();
    for (PlannedWheel planned : absent) {
      ValueOrProblem<WheelFile> download = downloads.next();
      download
          .problem()
          .ifPresent(problem -> failedDownloads.put(planned.lockedRelease().name(), problem));
      plan = plan.withBuilt(planned.target().key(), download.value().stream().toList());
    }
    return plan;
  }

  /// Returns true if this release fails verification even if its rebuild matches, for example
  /// because `verified-*.txt` lacks the hash of one of its wheels.
  private boolean failsWhateverItsRebuild(Release release) {
    return errors.has(release)
        || project.wheelsOf(release).stream().anyMatch(wheel -> !project.listed().has(wheel))
        || committed.wheels().stream()
            .filter(planned ->
                planned.lockedRelease().equals(release)
                    && planned.action() != PlannedWheel.Action.SHARE)
            .anyMatch(planned ->
                lacksPin(planned.line())
                    || isUnlisted(planned)
                    || isMissing(planned)
                    || rebuilds
                        .fileInFolder(planned)
                        .map(WheelFile::file)
                        .filter(GitLfsPointerDetector::isPointer)
                        .isPresent());
  }

  /// Whether a requirement leaves its version to the build lock, which nobody reviews.
  private static boolean lacksPin(RequirementLine line) {
    return line.target() instanceof RequirementTarget.Named
        && DependencyToVerify.of(line).isEmpty();
  }

  private boolean isMissing(PlannedWheel planned) {
    return rebuilds.fileInFolder(planned).isEmpty() && !storage.isOutsideGit();
  }

  /// Returns true if `--since` skips this wheel. The wheel is not skipped if `verified-*.txt`
  /// describes one file while the wheel directory holds a different file for the same release.
  private boolean isUnchanged(PlannedWheel planned) {
    return trusted.has(planned) && !hidesFileInFolder(planned);
  }

  private boolean hidesFileInFolder(PlannedWheel planned) {
    return !planned.chosenWheel().exists() && rebuilds.fileInFolder(planned).isPresent();
  }

  private static DistributionFile lockedFile(PlannedWheel planned) {
    return planned.published().orElseGet(() -> planned.entry().orElseThrow().sdist());
  }

  private boolean isUnlisted(PlannedWheel planned) {
    return unlistedFiles.contains(lockedFile(planned));
  }

  /// Returns true if the release was deleted from the index and the wheel cannot be rebuilt without
  /// it. A rebuild is still possible if the requirement pins the sdist's hash and a copy of the
  /// sdist can be downloaded.
  private boolean lacksSource(PlannedWheel planned) {
    return isUnlisted(planned)
        && !hidesFileInFolder(planned)
        // A wheel with a security patch always needs a rebuild. Accepting the wheel by its hash
        // would not show that the patch was applied.
        && planned.patches().stream().allMatch(patch -> patch.fixes().isEmpty())
        && (planned.published().isPresent()
            || !planned.line().pinsSdist()
            || !canDownloadSdist(planned));
  }

  private boolean canDownloadSdist(PlannedWheel planned) {
    return isDownloadable.computeIfAbsent(
        lockedFile(planned),
        sdist ->
            ExceptionTranslator.tryGet(() ->
                    project
                        .indexesOfBuilds(planner)
                        .sdistIndex()
                        .downloadPinned(planned.lockedRelease().name(), sdist, store))
                .isPresent());
  }

  /// Returns the built and the published wheels of `plan`, with what is needed to verify each. Adds
  /// an error for a wheel that cannot be verified, such as a missing one. Passes the wheels that
  /// `--since` skips to `unchanged`.
  WheelsFromAsamanSync results(SyncPlan plan, Consumer<VerificationScope.SkippedItem> unchanged) {
    List<WheelsFromAsamanSync.LocallyBuiltWheel> own = new ArrayList<>();
    List<WheelsFromAsamanSync.OnlyBinaryWheel> published = new ArrayList<>();
    Set<WheelRebuilds.Key> seen = new HashSet<>();
    for (PlannedWheel planned : plan.wheels()) {
      Release release = planned.lockedRelease();
      if (lacksPin(planned.line())) {
        errors.add(
            release,
            Message.of("your requirements do not specify an exact version")
                .withCause(
                    "only the build lock " + project.request().lockFile() + " selects this one")
                .withHints(Hint.of("write `" + release + "` in " + planned.line().origin())));
        continue;
      }
      boolean isShared = planned.action() == PlannedWheel.Action.SHARE;
      if (!isShared && !seen.add(WheelRebuilds.Key.of(planned))) {
        continue;
      }
      try {
        // A shared wheel must also be the best one for this target.
        if (planned.published().isPresent()
            && !(trusted.pinsSamePublished(planned) && isUnchanged(plan.original(planned)))) {
          planned.requireBestPublished(
              pythons, () -> project.indexesOfBuilds(planner).sdistIndex());
        }
        if (isShared) {
          continue;
        }
        rebuilds
            .fileInFolder(planned)
            .map(WheelFile::file)
            .ifPresent(GitLfsPointerDetector::rejectPointer);
        if (isUnlisted(planned) && planned.wheel().isPresent()) {
          errors.addUnlisted(
              rebuilds.fileInFolder(planned).orElseGet(planned::chosenWheel), lockedFile(planned));
          if (planned.action() == PlannedWheel.Action.KEEP && lacksSource(planned)) {
            continue;
          }
        }
        if (rebuilds.of(planned).isEmpty() && isUnchanged(planned)) {
          unchanged.accept(
              new VerificationScope.SkippedItem(
                  VerificationScope.SkipReason.UNCHANGED_WHEEL, planned.chosenWheel().fileName()));
        } else if (isMissing(planned)) {
          errors.add(
              release,
              Message.of(
                  "its wheel is missing from the directory " + project.request().output(),
                  Hint.command("to restore it, run", "asaman", "sync", "--locked")));
        } else if (planned.published().isPresent()) {
          published(planned).ifPresent(published::add);
        } else {
          own(planned).ifPresent(own::add);
        }
      } catch (AsamanException e) {
        errors.add(release, e.problem());
      }
    }
    return new WheelsFromAsamanSync(
        project.request().build(), project.targets().getFirst().input(), own, published);
  }

  private Optional<WheelsFromAsamanSync.LocallyBuiltWheel> own(PlannedWheel planned) {
    SyncRequest request = project.request();
    // Report a patch that did not fully take effect as an error that `--accept` cannot waive. The
    // user can allow it only in the settings, where the patch is declared.
    if (rebuilds.problem(planned.lockedRelease().name()).orElse(null)
        instanceof Problem.IncompletePatch patch) {
      errors.add(planned.lockedRelease(), patch.message());
      return Optional.empty();
    }
    Optional<WheelRebuilds.Rebuild> rebuild = rebuilds.of(planned);
    Optional<WheelWithBuildRecord> wheel =
        rebuild
            .map(WheelRebuilds.Rebuild::wheel)
            .or(() -> planned.wheel().flatMap(WheelFile::recorded));
    if (wheel.isEmpty()) {
      addMissing(planned);
      return Optional.empty();
    }

    if (rebuild.isPresent() && rebuild.get().verdict().isEmpty()) {
      hasWrongHash = true;
      errors.addWrongHash(wheel.get(), request.verifiedFile());
      return Optional.empty();
    }
    ExpectedBuildInputs expected = planned.expectedInputs(wheel.get().name());
    if (!WheelReuseCheck.hasOptions(wheel.get(), expected, request)) {
      throw AsamanException.badFile(
          wheel.get().wheel(),
          "the wheel was built with options that differ from your settings",
          Hint.command("to rebuild it, run", "asaman", "sync"));
    }
    BuildRequest build =
        request.build().withRequirementsAndSettings(List.of(), request.build().settings());
    return Optional.of(
        new WheelsFromAsamanSync.LocallyBuiltWheel(
            WheelRebuildRequest.of(
                wheel.get(), expected, build, pythons.get(), List.of(planned.target().input())),
            rebuild.flatMap(WheelRebuilds.Rebuild::verdict),
            hintsForModifiedWheel(wheel.get())));
  }

  private List<Hint> hintsForModifiedWheel(WheelWithBuildRecord wheel) {
    return rebuilds.isListed(wheel)
        ? List.of(
            DELETE_WHEEL_HINT,
            Hint.of(
                "delete the lines of "
                    + wheel.name().name()
                    + " in "
                    + project.request().verifiedFile()),
            SyncedProjectHints.THEN_SYNC)
        : List.of(DELETE_WHEEL_HINT, SyncedProjectHints.THEN_SYNC);
  }

  private Optional<WheelsFromAsamanSync.OnlyBinaryWheel> published(PlannedWheel planned) {
    Release release = planned.lockedRelease();
    Optional<WheelFile> file =
        rebuilds.fileInFolder(planned).or(() -> planned.wheel().filter(WheelFile::exists));
    if (file.isEmpty()) {
      addMissing(planned);
      return Optional.empty();
    }
    WheelFile wheel = file.get();
    if (!planned.published().orElseThrow().hashes().equals(List.of(wheel.hash()))) {
      errors.add(
          release,
          Message.of(wheel.file() + " is not the published wheel")
              .withCause("its hash differs from the one in " + project.request().lockFile())
              .withHints(DELETE_WHEEL_HINT, SyncedProjectHints.THEN_SYNC));
      return Optional.empty();
    }

    return Optional.of(
        OnlyBinaryWheels.toVerify(
            planned, project.request().layout().choosesPublished(release.name())));
  }

  private void addMissing(PlannedWheel planned) {
    Release release = planned.lockedRelease();
    errors.add(
        release,
        Optional.ofNullable(failedDownloads.get(release.name()))
            .or(() -> rebuilds.problem(release.name()))
            .map(ProblemFormatter::message)
            .orElse(
                Message.of("cannot be verified without a rebuild")
                    .withCause("its wheel or the wheel's .build.json file is missing")
                    .withHints(Hint.of("run again without `--no-rebuild`"))));
  }

  /// Whether every wheel is available, which is needed to render the expected verified file.
  boolean canRender(SyncPlan plan) {
    return plan.wheels().stream().allMatch(planned -> planned.wheel().isPresent()) && !hasWrongHash;
  }

  /// The names of the expected wheels. Any other wheel in the folder fails the verification.
  Set<String> fileNames(SyncPlan plan) {
    return plan.wheels().stream()
        .filter(planned -> planned.action() != PlannedWheel.Action.SHARE)
        .flatMap(planned -> rebuilds.fileInFolder(planned).stream())
        .map(WheelFile::fileName)
        .collect(Collectors.toSet());
  }
}
