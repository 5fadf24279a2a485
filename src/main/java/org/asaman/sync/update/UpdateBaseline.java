package org.asaman.sync.update;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.update.PackageUpdate;
import org.asaman.proof.check.update.PackageUpdate.Replaced;
import org.asaman.proof.input.LockFileChangeDetector;
import org.asaman.proof.result.DependencyToVerify;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.read.WheelFile;

/// The releases that a project has used so far. Any other release in its lock is an update.
///
/// @param releases the releases, without local version labels
/// @param names the packages that the project has had wheels of
/// @param isKnown tests whether the project has already used the source of a planned wheel
public record UpdateBaseline(
    List<Replaced> releases, Set<ProjectName> names, Predicate<PlannedWheel> isKnown) {
  /// Returns the releases that the last sync wrote to the verified requirements file. Either that
  /// sync checked them, or they came with a reviewed commit.
  static UpdateBaseline ofLastSync(SyncProject project) {
    VerifiedFileIndex listed = project.listed();
    if (listed.text().isEmpty()) {
      return ofNewProject();
    }
    Map<Release, List<Hash>> sdistHashes = lockedSdistHashes(project);
    return new UpdateBaseline(
        listed.hashes().keySet().stream()
            .map(release ->
                new Replaced(
                    release,
                    sdistHashes.getOrDefault(release, List.of()),
                    project.wheelsOf(release).stream()
                        .filter(listed::has)
                        .map(WheelFile::file)
                        .toList()))
            .toList(),
        listedNames(listed),
        planned ->
            listed.has(planned.chosenWheel())
                || (listed.has(planned.lockedRelease())
                    && !Collections.disjoint(
                        lockedFile(planned).hashes(),
                        sdistHashes.getOrDefault(
                            planned.lockedRelease().withoutLocal(), List.of()))));
  }

  /// Returns the baseline of a new project, which trusts all releases older than two weeks.
  public static UpdateBaseline ofNewProject() {
    Instant now = Instant.now();
    return new UpdateBaseline(
        List.of(), Set.of(), planned -> !PackageUpdate.isRecent(lockedFile(planned), now));
  }

  private static Set<ProjectName> listedNames(VerifiedFileIndex listed) {
    return listed.hashes().keySet().stream().map(Release::name).collect(Collectors.toSet());
  }

  /// Returns the hashes of the sdists in the committed build lock, by public version.
  private static Map<Release, List<Hash>> lockedSdistHashes(SyncProject project) {
    return project.committedLock().stream()
        .flatMap(lock -> lock.locks().stream())
        .flatMap(lock -> lock.requestedPackages().stream())
        .collect(
            Collectors.groupingBy(
                entry -> entry.release().withoutLocal(),
                Collectors.flatMapping(
                    entry -> entry.source().stream().flatMap(sdist -> sdist.hashes().stream()),
                    Collectors.toList())));
  }

  /// Returns the releases that the application's lock allowed at a reviewed revision.
  ///
  /// @param listed the revision's verified requirements file. It lacks the packages that are locked
  ///   only for other platforms
  /// @param wheels the revision's wheels, as far as they are available locally
  public static UpdateBaseline ofReviewedLock(
      List<RequirementLine> lines, VerifiedFileIndex listed, List<Path> wheels) {
    List<Replaced> releases =
        lines.stream()
            .flatMap(line -> DependencyToVerify.of(line).stream())
            .map(old ->
                new Replaced(
                    old.release().withoutLocal(),
                    old.hashes(),
                    wheels.stream()
                        .filter(wheel -> WheelName.of(wheel).release().isBuildOf(old.release()))
                        .toList()))
            .toList();
    return new UpdateBaseline(
        releases,
        listedNames(listed),
        planned ->
            releases.stream()
                .anyMatch(old ->
                    old.release().equals(planned.lockedRelease().withoutLocal())
                        && lockedFile(planned).mayHaveAnyHash(old.hashes())));
  }

  /// Returns the locked sdist if asaman builds the wheel, and otherwise the published wheel.
  static DistributionFile lockedFile(PlannedWheel planned) {
    return planned.published().orElseGet(() -> planned.entry().orElseThrow().sdist());
  }

  /// Returns a copy in which each key of `updates` counts as an update again. The key's value is
  /// the release that the update replaced.
  UpdateBaseline reverting(Map<Release, Optional<Release>> updates) {
    return new UpdateBaseline(
        Stream.concat(
                releases.stream().filter(old -> !updates.containsKey(old.release())),
                updates.values().stream()
                    .flatMap(Optional::stream)
                    .map(old -> new Replaced(old, List.of(), List.of())))
            .toList(),
        names,
        planned ->
            isKnown.test(planned) && !updates.containsKey(planned.lockedRelease().withoutLocal()));
  }

  /// Returns the wheels of a plan that are updates.
  List<PlannedWheel> findUpdates(SyncPlan plan) {
    return plan.wheels().stream()
        .filter(planned ->
            planned.action() != PlannedWheel.Action.SHARE
                && planned.line().target() instanceof RequirementTarget.Named
                && planned.wheel().filter(WheelFile::exists).isPresent()
                && !isKnown.test(planned))
        .toList();
  }

  Optional<Replaced> findReplaced(Release release) {
    return LockFileChangeDetector.selectReplaced(
        releases.stream(), Replaced::release, release.withoutLocal());
  }
}
