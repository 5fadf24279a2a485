package org.asaman.sync.read;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.DependencySelectionOptions;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.lock.file.OwnProjectPins;
import org.asaman.build.plan.BuildLockStalenessReport;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.OwnProject;
import org.asaman.build.plan.PackageIndexClients;
import org.asaman.build.plan.ParsedProjectFileCache;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.host.platform.PythonBuildTarget;

/// An immutable snapshot of a project's files, so that no later step reads them again.
///
/// @param files the parsed application lock and settings
/// @param committedLock the build lock of build tools, as found; empty if missing or unreadable
/// @param newLock the updated lock, once this sync has made one
/// @param outdated why the committed lock must be updated
/// @param listed the wheels and hashes in the verified file
/// @param wheels the wheels in the output folder, by name and public version
public record SyncProject(
    SyncRequest request,
    ParsedProjectFileCache files,
    List<SyncTarget> targets,
    Optional<MultiTargetBuildLock> committedLock,
    Optional<MultiTargetBuildLock> newLock,
    List<BuildLockStalenessReport.Difference> outdated,
    VerifiedFileIndex listed,
    Map<Release, List<WheelFile>> wheels) {

  /// The application's lock or requirements file, with all its groups and extras.
  public DependencyFileReader.ParsedFile input() {
    return files.parse(request.input());
  }

  /// The requirements of all groups and extras that asaman could build wheels for.
  public List<RequirementLine> buildableLines() {
    return input().entriesForBuild();
  }

  /// The groups, extras and `only-binary` packages that the build lock was made with.
  public DependencySelectionOptions lockedChoice() {
    return files.lockOf(request.input()).header().get().selection();
  }

  /// The parts of the build lock as this sync found it, one for each Python and platform.
  public Stream<BuildLock> committedTargets() {
    return committedLock.stream().flatMap(lock -> lock.locks().stream());
  }

  public Optional<BuildLock> findCommittedLock(SyncTarget target) {
    return committedLock.flatMap(lock -> lock.find(target.key()));
  }

  /// The build lock that this sync uses: the updated one, or else the committed one.
  public Optional<MultiTargetBuildLock> currentLock() {
    return newLock.or(() -> committedLock);
  }

  public Optional<OwnProjectPins> findPins(OwnProject project, PythonBuildTarget target) {
    return currentLock().flatMap(lock -> lock.findProject(project.path(), target));
  }

  public boolean needsNewLock() {
    return newLock.isEmpty() && (!outdated.isEmpty() || request.upgrade().isUpgrade());
  }

  /// Explains why the build lock is out of date, with one message for each reason.
  public List<String> lockDifferences() {
    return outdated.stream().map(BuildLockStalenessReport.Difference::message).distinct().toList();
  }

  public List<WheelFile> allWheels() {
    return wheels.values().stream().flatMap(List::stream).toList();
  }

  public SyncProject withRequest(SyncRequest newRequest) {
    return new SyncProject(
        newRequest, files, targets, committedLock, newLock, outdated, listed, wheels);
  }

  /// Returns a copy that sees only these wheels of the output folder.
  public SyncProject withWheels(Predicate<WheelFile> filter) {
    Map<Release, List<WheelFile>> visible = new TreeMap<>(wheels);
    visible.replaceAll((_, candidates) -> candidates.stream().filter(filter).toList());
    return new SyncProject(
        request, files, targets, committedLock, newLock, outdated, listed, visible);
  }

  public List<WheelFile> wheelsOf(Release release) {
    return wheels.getOrDefault(release.withoutLocal(), List.of());
  }

  /// The indexes that its builds use. A page that is read before them is not fetched again.
  public PackageIndexClients indexesOfBuilds(BuildPlanner planner) {
    return request.kind().hermetic()
        ? planner.hermeticIndexClients(
            request.build(),
            targets.stream().map(SyncTarget::input).toList(),
            targets.getFirst().markers())
        : indexes(planner);
  }

  /// The package indexes from the application's lock and the command line.
  public PackageIndexClients indexes(BuildPlanner planner) {
    return planner.indexClients(request.build(), targets.stream().map(SyncTarget::input).toList());
  }
}
