package org.asaman.sync.update;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.input.ProjectDifference;
import org.asaman.check.update.PackageHistory;
import org.asaman.check.update.PackageHistory.Replaced;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.ComputeOnceMap;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.index.DistributionFile;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.verifiedfile.CheckComment;
import org.asaman.sync.verifiedfile.ListedRelease;

/// The releases that a project has used so far. The update check runs on every planned wheel of any
/// other release.
///
/// Only releases in a verified file (`verified-*.txt`) are part of the baseline, because a sync
/// writes that file after the update check has passed.
public final class UpdateBaseline {
  private final ReleaseHistory history;
  private final Function<ProjectName, List<ListedRelease>> releaseFinder;
  private final Map<ProjectName, List<ListedRelease>> releasesByName = new HashMap<>();

  private final ComputeOnceMap<Release, Optional<Replaced>> replacedByRelease =
      new ComputeOnceMap<>();

  /// Present only during a project's first sync. It tests whether a wheel's release was already
  /// locked before this sync.
  private final Optional<Predicate<PlannedWheel>> firstSync;

  private final FirstSyncPins firstPins;

  /// The releases that the application's lock pinned at the base revision. Used only if that
  /// revision has no verified file.
  private final List<Replaced> pinned;

  /// Present if a check may be postponed, which only a baseline of the working tree allows.
  private Optional<CheckPostponement> postponement = Optional.empty();

  private UpdateBaseline(
      ReleaseHistory history,
      Function<ProjectName, List<ListedRelease>> releaseFinder,
      Optional<Predicate<PlannedWheel>> firstSync,
      FirstSyncPins firstPins,
      List<Replaced> pinned) {
    this.history = history;
    this.releaseFinder = releaseFinder;
    this.firstSync = firstSync;
    this.firstPins = firstPins;
    this.pinned = pinned;
  }

  /// Returns the baseline for a sync: the releases in the working tree's verified file. If a
  /// package or its [CheckComment] was removed from that file, the package's entry in the committed
  /// file is used instead.
  public static UpdateBaseline ofWorkingTree(SyncPlan plan, DiskCacheStore store) {
    UpdateBaseline baseline = readWorkingTree(plan, store);
    baseline.postponement = Optional.of(new CheckPostponement(baseline.history));
    return baseline;
  }

  private static UpdateBaseline readWorkingTree(SyncPlan plan, DiskCacheStore store) {
    SyncProject project = plan.project();
    VerifiedFileIndex index = project.listed();
    Supplier<Optional<SyncRevision>> head = new Lazy<>(() -> SyncRevision.ofHead(project, store));
    FirstSyncPins firstPins = new FirstSyncPins(project, store, head, /* usesCache= */ true);
    if (index.text().isEmpty()) {
      // Detect a first sync that failed earlier, which leaves an uncommitted build lock and no
      // wheels. Replacing a pin in that build lock is not an update.
      Supplier<Boolean> hasFailed =
          new Lazy<>(() ->
              project.allWheels().isEmpty() && head.get().flatMap(SyncRevision::lock).isEmpty());
      Predicate<PlannedWheel> keepsPin =
          planned -> !replacesPin(planned, project) || hasFailed.get();
      Optional<SyncRevision> revision = head.get();
      if (revision.isPresent()) {
        return ofRevision(revision.get(), project, store, keepsPin, firstPins, List.of());
      }
      ReleaseHistory none = new ReleaseHistory(project, store, List::of);
      return new UpdateBaseline(none, _ -> List.of(), Optional.of(keepsPin), firstPins, List.of());
    }
    ReleaseHistory history =
        new ReleaseHistory(
            project,
            store,
            new Lazy<>(() ->
                head.get().stream()
                    .flatMap(revision ->
                        Stream.concat(Stream.of(revision), revision.siblings().stream()))
                    .toList()));
    return new UpdateBaseline(
        history,
        name -> {
          List<ListedRelease> releases =
              ReleaseHistory.list(index, name, release -> findSdists(release, plan, history));
          boolean hasLostComment =
              releases.stream().anyMatch(old -> !old.comment().isInFile())
                  && head.get()
                      .filter(revision ->
                          countComments(revision.listed(), name) > countComments(index, name))
                      .isPresent();
          return releases.isEmpty() || hasLostComment ? history.listCommitted(name) : releases;
        },
        Optional.empty(),
        firstPins,
        List.of());
  }

  private static long countComments(VerifiedFileIndex index, ProjectName name) {
    return index.checkComments().keySet().stream()
        .filter(release -> release.name().equals(name))
        .count();
  }

  /// Returns the hashes of the sdists that a release's wheels in the verified file were built from.
  /// If a planned wheel has the same digest of inputs, it has the same sdist, so this works even if
  /// the old build lock is gone.
  private static Set<Hash> findSdists(Release release, SyncPlan plan, ReleaseHistory history) {
    VerifiedFileIndex index = plan.project().listed();
    Set<Hash> sdists =
        plan.wheels().stream()
            .filter(planned -> planned.publicRelease().equals(release))
            .filter(planned ->
                planned
                    .wheel()
                    .flatMap(WheelFile::inputs)
                    .filter(index.inputsOf(release)::contains)
                    .isPresent())
            .flatMap(planned -> planned.entry().flatMap(entry -> entry.sdist().sha256()).stream())
            .map(Hash::sha256)
            .collect(Collectors.toSet());
    return sdists.isEmpty()
        ? history.findSdists(release, index, plan.project()::committedLock)
        : sdists;
  }

  /// Returns true if the existing build lock pins this wheel's package to a different sdist or
  /// wheel.
  private static boolean replacesPin(PlannedWheel planned, SyncProject project) {
    List<DistributionFile> files =
        project
            .committedTargets()
            .flatMap(lock ->
                planned.published().isPresent()
                    ? lock.publishedWheels().stream()
                    : lock.requestedPackages().stream().flatMap(entry -> entry.source().stream()))
            .filter(file -> file.version(planned.lockedRelease().name()).isPresent())
            .toList();
    return !files.isEmpty()
        && files.stream().noneMatch(file -> file.hasAnyHash(planned.lockedFile().hashes()));
  }

  /// Returns the baseline for `asaman verify wheels --since`: the releases in the given commit.
  public static UpdateBaseline ofRevision(
      SyncRevision base, SyncProject project, DiskCacheStore store) {
    List<Replaced> pinned = base.listPins();
    FirstSyncPins firstPins =
        new FirstSyncPins(project, store, () -> Optional.of(base), /* usesCache= */ false);
    Predicate<PlannedWheel> keepsPin =
        planned -> !base.hasInput() || pinned.stream().anyMatch(old -> isPinOf(old, planned));
    return ofRevision(base, project, store, keepsPin, firstPins, pinned);
  }

  private static boolean isPinOf(Replaced pin, PlannedWheel planned) {
    return pin.release().equals(planned.publicRelease())
        && planned.lockedFile().mayHaveAnyHash(pin.allHashes());
  }

  /// Returns the baseline of the releases in a commit. This run is treated as a first sync only if
  /// the lock file was never synced, and no verified file of that commit is missing from the
  /// working tree, as it would be after a switch to another lock file.
  private static UpdateBaseline ofRevision(
      SyncRevision revision,
      SyncProject project,
      DiskCacheStore store,
      Predicate<PlannedWheel> keepsPin,
      FirstSyncPins firstPins,
      List<Replaced> pinned) {
    Optional<SyncRevision> lastSynced = revision.findLastSynced(store);
    List<SyncRevision> revisions =
        Stream.concat(lastSynced.stream(), revision.siblings().stream()).toList();
    ReleaseHistory history = new ReleaseHistory(project, store, () -> revisions);
    boolean isNew = lastSynced.isEmpty() && !revision.hasLostVerifiedFile();
    return new UpdateBaseline(
        history,
        history::listCommitted,
        Optional.of(keepsPin).filter(_ -> isNew),
        firstPins,
        lastSynced.isEmpty() ? pinned : List.of());
  }

  /// Groups the plan's existing wheels by release, without local version labels. Omits dependencies
  /// from git, a URL or a path.
  static Map<Release, List<PlannedWheel>> groupByRelease(SyncPlan plan) {
    return plan.wheels().stream()
        .filter(planned ->
            planned.action() != PlannedWheel.Action.SHARE
                && planned.isFromIndex()
                && planned.wheel().filter(WheelFile::exists).isPresent())
        // Skip a published wheel whose hash differs from the build lock. It fails another check
        // anyway, and may be unreadable.
        .filter(planned ->
            planned.published().stream()
                .allMatch(file -> file.mayHaveAnyHash(List.of(planned.chosenWheel().hash()))))
        .collect(
            Collectors.groupingBy(PlannedWheel::publicRelease, TreeMap::new, Collectors.toList()));
  }

  /// Returns the check comment of the wheel's release, if the baseline includes this wheel or its
  /// sdist. Returns empty if the wheel is an update.
  Optional<CheckComment> findComment(PlannedWheel planned) {
    Release release = planned.publicRelease();
    return listTrusted(release.name())
        .filter(old -> old.release().equals(release) && covers(old, planned))
        .map(ListedRelease::comment)
        .findFirst();
  }

  private static boolean covers(ListedRelease old, PlannedWheel planned) {
    boolean isListed = old.wheels().contains(planned.chosenWheel().hash());
    return planned.published().isPresent()
        ? isListed
        : !Collections.disjoint(planned.lockedFile().hashes(), old.comment().sdists())
            && (isListed || old.comment().scope() == CheckComment.Scope.SDIST);
  }

  /// Returns true if the project has this wheel or its sdist, whether or not it has been checked.
  boolean has(PlannedWheel planned) {
    return list(planned.publicRelease().name()).stream()
        .filter(old -> old.release().equals(planned.publicRelease()))
        .anyMatch(
            old -> old.wheels().contains(planned.chosenWheel().hash()) || covers(old, planned));
  }

  boolean isKnown(PlannedWheel planned) {
    return findComment(planned).isPresent();
  }

  /// Returns true if the baseline includes the wheel, and its check comment in the working tree is
  /// the same as in the baseline.
  boolean isUnchanged(PlannedWheel planned) {
    return isKnown(planned)
        && findComment(planned).filter(CheckComment::isInFile).equals(findCurrentComment(planned));
  }

  /// Returns true if the wheel's check comment must be verified, because the wheel is new or its
  /// comment differs from the baseline.
  public boolean needsConfirmation(PlannedWheel planned) {
    boolean isStillPending =
        findCurrentComment(planned)
            .filter(CheckComment::isPending)
            .filter(comment ->
                list(comment.release().name()).stream()
                    .map(ListedRelease::comment)
                    .anyMatch(comment::equals))
            .isPresent();
    return planned.isFromIndex() && !isStillPending && !isUnchanged(planned);
  }

  private Optional<CheckComment> findCurrentComment(PlannedWheel planned) {
    return history.project().listed().findCheckComment(planned.lockedRelease());
  }

  /// Saves the pins of the application's lock if this is the project's first sync. A later sync
  /// that adds a group or a Python then does not mistake them for updates.
  void saveFirstPins() {
    if (firstSync.isPresent()) {
      FirstSyncPins.save(history.project(), history.store());
    }
  }

  /// Returns true if the application's lock already had this release at the project's first sync,
  /// so that it needs no update check. Returns false if it replaces another version of the package.
  boolean isFirstSync(PlannedWheel planned) {
    Release release = planned.publicRelease();
    List<ListedRelease> listed = list(release.name());
    if (firstSync.isPresent()) {
      return listed.isEmpty() && firstSync.get().test(planned);
    }
    return listed.stream()
            .allMatch(old ->
                old.release().equals(release)
                    ? extendsFirstSync(planned, old)
                    : isStillLocked(old.release()))
        && firstPins.contains(planned);
  }

  /// Returns true if the application's lock had this wheel's sdist or published file at the
  /// project's first sync, as for an extra that takes a package from a second index.
  boolean wasLockedAtFirstSync(PlannedWheel planned) {
    return firstPins.contains(planned);
  }

  /// Returns true if the project's first sync accepted `old` without an update check, and
  /// `planned`, a wheel of the same release, may skip the check too. It may not if `old` was a
  /// published wheel and `planned` is built from the sdist.
  private static boolean extendsFirstSync(PlannedWheel planned, ListedRelease old) {
    return old.comment().status() == CheckComment.Status.FIRST_SYNC
        && (planned.published().isPresent() || covers(old, planned));
  }

  private boolean isStillLocked(Release release) {
    return SyncRevision.mapPins(
            history.project().buildableLines(), (pinnedRelease, _) -> pinnedRelease)
        .contains(release);
  }

  private synchronized List<ListedRelease> list(ProjectName name) {
    return releasesByName.computeIfAbsent(name, releaseFinder);
  }

  /// Returns the releases of a package that the baseline trusts. If a release's update check has
  /// not run yet, this returns the release before it instead.
  private Stream<ListedRelease> listTrusted(ProjectName name) {
    return list(name).stream()
        .flatMap(
            old -> old.comment().isPending() ? old.comment().previous().stream() : Stream.of(old));
  }

  ReleaseHistory history() {
    return history;
  }

  /// Returns the packages in the plan that the project has used before. Omits a newly added package
  /// whose update check has not run yet.
  Set<ProjectName> findUsedPackages(SyncPlan plan) {
    return plan.wheels().stream()
        .map(planned -> planned.lockedRelease().name())
        .filter(name -> listTrusted(name).findAny().isPresent())
        .collect(Collectors.toSet());
  }

  /// Returns the older release of the same package that `release` replaces, if any.
  Optional<ListedRelease> findPrevious(Release release) {
    return ProjectDifference.selectReplaced(
        listTrusted(release.name()), ListedRelease::release, release);
  }

  /// Compares the requirements of these updates with the entries that the application's lock had
  /// for the releases that they replace.
  public ProjectDifference compare(Map<Release, List<PlannedWheel>> updates) {
    List<RequirementLine> before = new ArrayList<>();
    for (Release release : updates.keySet()) {
      findReplaced(release)
          .flatMap(old -> history.findPinning(old).flatMap(commit -> commit.findLine(old)))
          .ifPresent(before::add);
    }
    return ProjectDifference.between(
        before, updates.values().stream().flatMap(List::stream).map(PlannedWheel::line).toList());
  }

  private Optional<Replaced> findReplaced(Release release) {
    return replacedByRelease.get(
        release,
        () ->
            findPrevious(release)
                .or(() ->
                    ProjectDifference.selectReplaced(
                        list(release.name()).stream()
                            .filter(
                                old -> old.comment().isStopped() && !old.release().equals(release)),
                        ListedRelease::release,
                        release))
                .map(history::describe)
                .or(() ->
                    ProjectDifference.selectReplaced(pinned.stream(), Replaced::release, release)));
  }

  /// Returns the repository URL that was saved for a newly added package whose update check has not
  /// run yet.
  Optional<String> findPendingRepository(ProjectName name) {
    return list(name).stream()
        .filter(_ -> listTrusted(name).findAny().isEmpty())
        .flatMap(old -> old.comment().repository().stream())
        .findFirst();
  }

  /// Returns the history for a check whose result is to replace a release's lack of one. A release
  /// that the project has only trusted is checked like a new package, because it would pass with
  /// any content if it were its own old release. It must keep the repository in its check comment.
  ///
  /// @param wheels the planned wheels of one release
  PackageHistory describeForResult(List<PlannedWheel> wheels) {
    PlannedWheel first = wheels.getFirst();
    return wheels.stream().allMatch(this::isOnlyTrusted)
        ? new PackageHistory(
            Optional.empty(),
            findComment(first).flatMap(CheckComment::repository),
            /* writesComment= */ true)
        : describe(first.publicRelease(), /* writesComment= */ true);
  }

  private boolean isOnlyTrusted(PlannedWheel planned) {
    return findComment(planned)
        .map(CheckComment::isOnlyTrusted)
        .orElseGet(() -> isFirstSync(planned));
  }

  /// Returns what the update check needs to know about the package's past, such as the release that
  /// `release` replaces.
  ///
  /// @param writesComment whether the check's result will be saved in the verified file
  PackageHistory describe(Release release, boolean writesComment) {
    return new PackageHistory(
            findReplaced(release), findPendingRepository(release.name()), writesComment)
        .withReachedHosts(postponement.flatMap(rule -> rule.findReachedHosts(release)));
  }
}
