package org.asaman.sync.plan;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLockDiff;
import org.asaman.build.request.LockUpdateOptions;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.WheelhouseClient;
import org.asaman.host.platform.PythonBuildTarget;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.WheelFile;

/// Says for each requirement, Python and platform whether its wheel is kept, downloaded or built.
///
/// `asaman sync` carries the plan out, and `--dry-run` prints it. `asaman verify wheels` makes the
/// same plan, but keeps only the wheels that it may trust. Planning downloads and writes nothing.
public final class SyncPlan {
  private final SyncProject project;
  private final List<WheelFile> fetched;
  private final Map<PythonBuildTarget, List<WheelFile>> built;
  private final Predicate<PlannedWheel> mayKeep;
  private final List<PlannedWheel> wheels = new ArrayList<>();
  private final Supplier<Map<Release, List<PlannedWheel>>> byRelease =
      new Lazy<>(() ->
          wheels.stream()
              .filter(planned -> planned.wheel().isPresent())
              .collect(Collectors.groupingBy(planned -> planned.chosenWheel().release())));

  private SyncPlan(
      SyncProject project,
      List<WheelFile> fetched,
      Map<PythonBuildTarget, List<WheelFile>> built,
      Predicate<PlannedWheel> mayKeep) {
    this.project = project;
    this.fetched = fetched;
    this.built = built;
    this.mayKeep = mayKeep;
    WheelReuseCheck reuse = new WheelReuseCheck(project, fetched);
    for (SyncTarget target : project.targets()) {
      List<PlannedWheel> earlier = List.copyOf(wheels);
      Map<ProjectName, List<WheelFile>> ownByName =
          built.getOrDefault(target.key(), List.of()).stream()
              .collect(Collectors.groupingBy(wheel -> wheel.release().name()));
      for (RequirementLine line : target.input().lines()) {
        PlannedWheel missing =
            new PlannedWheel(
                target,
                line,
                target.takesPublished(line, request())
                    ? PlannedWheel.Action.DOWNLOAD
                    : PlannedWheel.Action.BUILD,
                Optional.empty());
        wheels.add(
            missing.release().isEmpty()
                ? missing
                : shared(missing, earlier)
                    .or(() -> fromThisRun(missing, ownByName))
                    .orElseGet(() -> existing(missing, reuse)));
      }
    }
    wheels.forEach(this::requireOnlyForItsTarget);
  }

  public static SyncPlan of(SyncProject project) {
    return new SyncPlan(project, List.of(), Map.of(), _ -> true);
  }

  /// Returns a new plan for the project after its lock was updated.
  public SyncPlan with(SyncProject relocked) {
    return new SyncPlan(relocked, fetched, built, mayKeep);
  }

  /// Returns a new plan that also considers downloaded wheels, and reuses only what `filter`
  /// accepts.
  public SyncPlan withFetched(List<WheelFile> files, Predicate<PlannedWheel> filter) {
    return new SyncPlan(project, files, built, filter);
  }

  /// Returns a new plan that uses these newly built wheels, also for other Pythons that they fit.
  public SyncPlan withBuilt(PythonBuildTarget target, List<WheelFile> files) {
    Map<PythonBuildTarget, List<WheelFile>> all = new HashMap<>(built);
    all.merge(
        target, files, (before, added) -> Stream.concat(before.stream(), added.stream()).toList());
    return files.isEmpty() ? this : new SyncPlan(project, fetched, all, mayKeep);
  }

  /// Finds a wheel of another Python or platform that also fits this one, such as a pure wheel.
  private static Optional<PlannedWheel> shared(PlannedWheel missing, List<PlannedWheel> earlier) {
    Optional<ProjectName> name = missing.line().project();
    return earlier.stream()
        .filter(
            other -> other.line().project().equals(name) && source(other).equals(source(missing)))
        .flatMap(other -> other.wheel().stream())
        .filter(wheel -> missing.target().python().canInstall(wheel.name()))
        .findFirst()
        .map(wheel -> missing.with(PlannedWheel.Action.SHARE, Optional.of(wheel)));
  }

  private static List<?> source(PlannedWheel planned) {
    return List.of(
        planned.release(),
        planned.entry().flatMap(entry -> entry.sdist().sha256()),
        planned.published().map(file -> List.of(file.filename(), file.hashes())));
  }

  private static Optional<PlannedWheel> fromThisRun(
      PlannedWheel missing, Map<ProjectName, List<WheelFile>> builtByName) {
    return builtByName.getOrDefault(missing.lockedRelease().name(), List.of()).stream()
        .filter(wheel -> missing.accepts(wheel.release()))
        .findFirst()
        .map(wheel -> missing.with(PlannedWheel.Action.KEEP, Optional.of(wheel)));
  }

  private PlannedWheel existing(PlannedWheel missing, WheelReuseCheck reuse) {
    List<WheelFile> candidates = reuse.candidates(missing);
    Optional<WheelFile> match =
        candidates.stream().flatMap(wheel -> reuse.match(missing, wheel).stream()).findFirst();
    PlannedWheel kept = missing.with(PlannedWheel.Action.KEEP, match);
    return match.isPresent() && mayKeep.test(kept)
        ? kept
        : missing.with(missing.action(), match.or(() -> candidates.stream().findFirst()));
  }

  /// Fails if an installer could pick this published wheel for a Python or platform that builds the
  /// package.
  private void requireOnlyForItsTarget(PlannedWheel planned) {
    Optional<WheelName> name = planned.published().map(file -> WheelName.parse(file.filename()));
    for (SyncTarget other : project.targets()) {
      if (name.filter(other.python()::matchesAbiAndPlatform).isPresent()
          && !other.takesPublished(planned.line(), request())) {
        throw AsamanException.usage(
            Message.of("cannot limit `only-binary` to one platform or Python")
                .withCause(name.get().fileName() + " also matches Python " + other.key())
                .withHints(
                    Hint.of(
                        "change the `only-binary` entry to plain '"
                            + name.get().name()
                            + "', or remove it")));
      }
    }
  }

  public SyncProject project() {
    return project;
  }

  public SyncRequest request() {
    return project.request();
  }

  public List<PlannedWheel> wheels() {
    return Collections.unmodifiableList(wheels);
  }

  public List<PlannedWheel> wheels(SyncTarget target) {
    return wheels.stream().filter(planned -> planned.target().key().equals(target.key())).toList();
  }

  public List<PlannedWheel> wheels(PlannedWheel.Action action) {
    return wheels.stream().filter(planned -> planned.action() == action).toList();
  }

  /// The wheels that a target already has.
  public Map<Release, Path> finished(SyncTarget target) {
    return wheels(target).stream()
        .filter(planned -> !planned.isMissing())
        .collect(
            Collectors.toMap(
                PlannedWheel::lockedRelease,
                planned -> planned.chosenWheel().file(),
                (first, _) -> first));
  }

  /// The sorted names of the packages with this action, such as `six==1.16.0`.
  public List<String> subjects(PlannedWheel.Action action) {
    return subjects(planned -> planned.action() == action);
  }

  public List<String> subjects(Predicate<PlannedWheel> filter) {
    return wheels.stream().filter(filter).map(PlannedWheel::subject).distinct().sorted().toList();
  }

  /// The releases of all requirements whose version is known without a build.
  public Set<Release> releases() {
    return wheels.stream()
        .flatMap(planned -> planned.expectedRelease().stream())
        .collect(Collectors.toSet());
  }

  /// The wheels that this sync downloaded instead of building them.
  public List<WheelFile> fetched() {
    return fetched;
  }

  /// The wheel files that the plan already has, without duplicates.
  public List<WheelFile> files() {
    Map<Path, WheelFile> byPath = new TreeMap<>();
    wheels.forEach(planned -> planned.wheel().ifPresent(wheel -> byPath.put(wheel.file(), wheel)));
    return List.copyOf(byPath.values());
  }

  /// The options of `--upgrade`, with the libraries that the plan's wheels bundle.
  public LockUpdateOptions upgrade() {
    return request().upgrade().withWheels(files().stream().map(WheelFile::file).toList());
  }

  /// What the updated lock changes.
  public BuildLockDiff lockChanges() {
    return BuildLockDiff.between(
        project.committedLock(), project.currentLock().orElseThrow(), upgrade().bundledLibraries());
  }

  /// Maps each Python and platform to the hash of its wheel for this release.
  public Map<PythonBuildTarget, Hash> hashesOf(Release release) {
    return byRelease.get().getOrDefault(release, List.of()).stream()
        .collect(
            Collectors.toMap(
                planned -> planned.target().key(),
                planned -> planned.chosenWheel().hash(),
                (first, _) -> first));
  }

  /// Returns the hashes and file names to look for in a wheelhouse, instead of building the wheel.
  public List<WheelhouseClient.WheelRequest> fetchable(PlannedWheel planned) {
    return planned.isMissing() && planned.release().isPresent()
        ? new WheelReuseCheck(project, List.of()).listedFiles(planned)
        : List.of();
  }

  /// Whether this sync adds the wheel to the project, so that it must pass the gate. With
  /// `--locked`, a sync adds nothing. A shared wheel counts only for its first target.
  public boolean addsWheel(PlannedWheel planned) {
    return !request().locked()
        && planned.action() == PlannedWheel.Action.KEEP
        && planned.isNewTo(project.listed(), request());
  }

  /// Whether no wheel is missing.
  public boolean hasAllWheels() {
    return wheels.stream().noneMatch(PlannedWheel::isMissing);
  }

  /// Returns a placeholder for each missing wheel that the verified file names. With these, a plan
  /// is complete without a download.
  public List<WheelFile> placeholders() {
    return wheels.stream()
        .flatMap(planned -> fetchable(planned).stream())
        .filter(wheel -> wheel.hash().algorithm().equals("sha256") && wheel.fileName().isPresent())
        .map(wheel ->
            new WheelFile(
                request().output().resolve(wheel.fileName().orElseThrow()),
                new Digest(wheel.hash().hex(), wheel.maxBytes()),
                Optional.empty(),
                WheelFile.Origin.LISTED))
        .toList();
  }

  /// Whether `build-tag = "auto"` was turned on or off since the verified file got this package's
  /// hashes. That renames its wheel, and changes its hash.
  public boolean changesBuildTag(PlannedWheel planned) {
    if (planned.entry().isEmpty()) {
      return false;
    }
    Release release = planned.lockedRelease();
    List<WheelName> names =
        Stream.concat(
                project.listed().wheelCommentsOf(release).stream()
                    .map(comment -> WheelName.parse(comment.fileName())),
                project.wheelsOf(release).stream()
                    .filter(project.listed()::has)
                    .map(WheelFile::name))
            .filter(planned.target().python()::canInstall)
            .toList();
    return planned.needsBuildTag()
        || (!names.isEmpty()
            && names.stream().anyMatch(WheelName::hasAutoBuildTag)
                != planned.target().input().config().hasAutoBuildTag());
  }

  /// Warns of a published wheel whose hash also counts for a Python that builds the package. No
  /// marker tells 3.14 from 3.14t, so the verified file lists both hashes on one line.
  public void warnOfSharedHashes(ProgressListener listener) {
    for (PlannedWheel planned : wheels) {
      for (SyncTarget other : project.targets()) {
        if (planned.published().isPresent()
            && other.key().hasSameMarkersAs(planned.target().key())
            && !other.takesPublished(planned.line(), request())) {
          listener.warn(
              Message.of(
                      "an index could give Python %s the published wheel of %s for %s"
                          .formatted(
                              other.key(), planned.lockedRelease().name(), planned.target().key()))
                  .withCause("no environment marker tells these Python versions apart")
                  .withHints(
                      Hint.of("install with `asaman sync --locked` instead of pip or uv"),
                      Hint.of("or make `only-binary` apply to both versions, or to neither")));
        }
      }
    }
  }

  /// Returns the entry of the target that gets this wheel first. A shared wheel was built with the
  /// pins of that target.
  public PlannedWheel original(PlannedWheel planned) {
    return planned.action() != PlannedWheel.Action.SHARE
        ? planned
        : wheels.stream()
            .filter(other -> other.wheel().equals(planned.wheel()))
            .findFirst()
            .orElseThrow();
  }
}
