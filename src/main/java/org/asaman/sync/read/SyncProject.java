package org.asaman.sync.read;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.lockfile.LockTargets;
import org.asaman.engine.lockfile.PackageChoice;
import org.asaman.engine.plan.Indexes;
import org.asaman.engine.plan.InputFiles;
import org.asaman.engine.plan.LockStatus;
import org.asaman.engine.plan.Planner;
import org.asaman.formats.otherlocks.InputReader;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;

/// Everything that a run has read of a project. Later steps take it from here, and not from the
/// disk.
///
/// @param files the parsed input and settings, which the engine shares
/// @param committedLock asaman's lock as the run found it; empty if it is missing or unreadable
/// @param newLock present once this run has renewed the lock
/// @param outdated why the committed lock must be renewed
/// @param listed what the verified file lists
/// @param wheels the wheels in the output folder, by their releases without local version labels
public record SyncProject(
    SyncRequest request,
    InputFiles files,
    List<SyncTarget> targets,
    Optional<LockTargets> committedLock,
    Optional<LockTargets> newLock,
    List<LockStatus.Difference> outdated,
    VerifiedFileIndex listed,
    Map<Release, List<WheelFile>> wheels) {

  /// The application's lock or requirements file, with all its groups and extras.
  public InputReader.Parsed input() {
    return files.parsed(request.input());
  }

  /// The lines of all groups and extras that could be built.
  public List<RequirementLine> buildableLines() {
    return input().buildable();
  }

  /// The options that the committed lock records.
  public PackageChoice recordedChoice() {
    return files.lockOf(request.input()).summary().get().recorded();
  }

  public boolean needsNewLock() {
    return newLock.isEmpty() && (!outdated.isEmpty() || request.upgrade().isUpgrade());
  }

  /// The reasons of [#outdated], for a message.
  public List<String> lockDifferences() {
    return outdated.stream().map(LockStatus.Difference::text).distinct().toList();
  }

  public List<WheelFile> allWheels() {
    return wheels.values().stream().flatMap(List::stream).toList();
  }

  public List<WheelFile> wheelsOf(Release release) {
    return wheels.getOrDefault(release.withoutLocal(), List.of());
  }

  /// The package indexes that the input and the options name.
  public Indexes indexes(Planner planner) {
    return planner.indexes(request.build(), targets.stream().map(SyncTarget::input).toList());
  }
}
