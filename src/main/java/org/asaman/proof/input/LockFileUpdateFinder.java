package org.asaman.proof.input;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.plan.InterpreterFilteredRequirements;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.proof.result.DependencyToVerify;

/// Finds the requirements that were added to lock files since a baseline, in any group or extra and
/// for any Python or platform. Unlike `verify --since`, it does not treat an unchanged release as
/// new when the settings change.
final class LockFileUpdateFinder {
  private final List<RequirementLine> earlierLines = new ArrayList<>();
  private final List<RequirementLine> gainedLines = new ArrayList<>();
  private final BaselineLockFileReader reader;

  LockFileUpdateFinder(
      List<InterpreterFilteredRequirements> inputs,
      BaselineLockFileReader reader,
      DiskCacheStore store) {
    this.reader = reader;
    // Compare each project separately. A release must be reviewed for each project that adds it,
    // because projects accept different findings.
    Map<Path, List<InterpreterFilteredRequirements>> inputsByProject =
        inputs.stream()
            .collect(
                Collectors.groupingBy(
                    BaselineLockFileReader::computeProjectKey,
                    LinkedHashMap::new,
                    Collectors.toList()));
    for (List<InterpreterFilteredRequirements> files : inputsByProject.values()) {
      List<RequirementLine> oldLines =
          files.stream().flatMap(file -> reader.readEarlierLines(file, store).stream()).toList();
      List<RequirementLine> newLines =
          findUncovered(files.stream().flatMap(reader::listLinesOnAllPlatforms).toList(), oldLines);
      earlierLines.addAll(oldLines);
      if (!newLines.isEmpty()) {
        gainedLines.addAll(
            compareWithOtherFiles(
                newLines, oldLines, reader.readEarlierLinesOfOtherFiles(files.getFirst(), store)));
      }
    }
  }

  /// Removes from `newLines` the requirements that merely moved from another file of the project.
  ///
  /// Ignores `otherLines` for a release that is also in `ownLines`, the baseline of the compared
  /// files. Otherwise an old entry in a second file could hide a change to the locked hashes.
  private List<RequirementLine> compareWithOtherFiles(
      List<RequirementLine> newLines,
      List<RequirementLine> ownLines,
      List<RequirementLine> otherLines) {
    Set<Optional<ProjectName>> ownNames =
        ownLines.stream().map(line -> line.target().name()).collect(Collectors.toSet());
    Set<Object> ownTargets =
        ownLines.stream().map(LockFileUpdateFinder::identify).collect(Collectors.toSet());
    Set<Object> newTargets =
        newLines.stream().map(LockFileUpdateFinder::identify).collect(Collectors.toSet());
    otherLines.stream()
        .filter(line ->
            !ownNames.contains(line.target().name())
                || (newTargets.contains(identify(line)) && !ownTargets.contains(identify(line))))
        .forEach(earlierLines::add);
    return findUncovered(
        newLines,
        otherLines.stream().filter(line -> !ownTargets.contains(identify(line))).toList());
  }

  private List<RequirementLine> findUncovered(
      List<RequirementLine> lines, List<RequirementLine> oldLines) {
    Map<Object, List<RequirementLine>> oldByTarget =
        oldLines.stream().collect(Collectors.groupingBy(LockFileUpdateFinder::identify));
    return lines.stream()
        .filter(line ->
            oldByTarget.getOrDefault(identify(line), List.of()).stream()
                .noneMatch(old -> covers(old, line)))
        .toList();
  }

  /// Returns a key for matching old and new lines: the pinned release, or the whole requirement if
  /// it is not pinned.
  private static Object identify(RequirementLine line) {
    return DependencyToVerify.of(line)
        .<Object>map(DependencyToVerify::release)
        .orElse(line.target());
  }

  /// Whether two lines for the same release allow exactly the same files. Removing a hash is a
  /// change too, because an installer may then build the sdist instead of using a wheel.
  private boolean covers(RequirementLine old, RequirementLine current) {
    return old.hashes().isEmpty()
        ? current.hashes().isEmpty()
            && old.index().equals(current.index())
            && !reader.loosenedSettings().hasOtherIndexes()
        : Set.copyOf(old.hashes()).equals(Set.copyOf(current.hashes()));
  }

  List<RequirementLine> gainedLines() {
    return gainedLines;
  }

  /// Returns a detector that finds the release that each update replaces, but skips no dependency.
  LockFileChangeDetector createDetector() {
    return new LockFileChangeDetector(
        reader.loosenedSettings(), List.of(), earlierLines, List.of(), reader.baselineIndexes());
  }
}
