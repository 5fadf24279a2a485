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
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.proof.result.DependencyToVerify;
import org.asaman.proof.result.LoosenedVerificationSetting;

/// Finds what lock files have gained since a baseline, in any group or extra and for any Python or
/// platform. Unlike with `verify --since`, a change of the settings makes no release new.
final class LockFileUpdateFinder {
  private final List<RequirementLine> earlierLines = new ArrayList<>();
  private final List<RequirementLine> gainedLines = new ArrayList<>();
  private final BaselineLockFileReader reader;

  LockFileUpdateFinder(
      List<InterpreterFilteredRequirements> inputs,
      BaselineLockFileReader reader,
      DiskCacheStore store) {
    this.reader = reader;
    // A release that one project had is still new to another, which may not accept its findings.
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
      Map<Optional<ProjectName>, List<RequirementLine>> oldLinesByName =
          oldLines.stream().collect(Collectors.groupingBy(line -> line.target().name()));
      earlierLines.addAll(oldLines);
      files.stream()
          .flatMap(reader::listLinesOnAllPlatforms)
          .filter(line ->
              oldLinesByName.getOrDefault(line.target().name(), List.of()).stream()
                  .noneMatch(old -> covers(old, line)))
          .forEach(gainedLines::add);
    }
  }

  /// Whether the earlier requirement allowed the same files as the current one. A lost file counts
  /// too, because an installer may now build the sdist in place of a wheel.
  private boolean covers(RequirementLine old, RequirementLine current) {
    Optional<Release> release = DependencyToVerify.of(current).map(DependencyToVerify::release);
    boolean isSameTarget =
        release.isPresent()
            ? release.equals(DependencyToVerify.of(old).map(DependencyToVerify::release))
            : old.target().equals(current.target());
    return isSameTarget
        && (old.hashes().isEmpty()
            ? old.index().equals(current.index()) && !hasOtherIndexes()
            : Set.copyOf(old.hashes()).equals(Set.copyOf(current.hashes())));
  }

  private boolean hasOtherIndexes() {
    return reader.loosenedSettings().settings().stream()
        .anyMatch(setting -> setting.kind().equals(LoosenedVerificationSetting.Kind.INDEX));
  }

  List<RequirementLine> gainedLines() {
    return gainedLines;
  }

  /// Returns a detector that knows which release each update replaces, and skips nothing.
  LockFileChangeDetector createDetector() {
    return new LockFileChangeDetector(
        reader.loosenedSettings(), List.of(), earlierLines, List.of());
  }
}
