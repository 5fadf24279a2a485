package org.asaman.check.review;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.input.VerifyTargets;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.review.PublishedUpdateCheck.CheckedRelease;
import org.asaman.check.update.HiddenRequirementFinder;
import org.asaman.check.update.PackageUpdate;
import org.asaman.check.update.PinConflictFinder;
import org.asaman.check.update.UnpinnedRequirementFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.DirectDependencies;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementsFile;
import org.asaman.gate.facts.Observation;
import org.asaman.host.project.DependencyFileCache;
import org.asaman.host.python.PythonInterpreter;

/// Compares what the updated releases require with what the project's dependency files list. These
/// facts depend on the project, and not only on the release.
record UpdateRequirementsCheck(
    VerifyTargets targets,
    DependencyFileCache files,
    PythonInterpreter python,
    PublishedDistributionFetcher fetcher) {
  /// Returns the releases with the facts on their hidden and unpinned dependencies added, and with
  /// a remark on each pin that they contradict.
  List<CheckedRelease> run(List<CheckedRelease> releases) throws InterruptedException {
    Map<Release, PackageUpdate> updates = new HashMap<>();
    releases.forEach(release ->
        release.updates().stream()
            .findFirst()
            .ifPresent(update -> updates.put(release.dependency().release(), update)));
    Map<Release, List<Observation>> facts = new HashMap<>();
    List<PinConflictFinder.Conflict> conflicts = new ArrayList<>();
    for (Path file : targets.dependencyFiles()) {
      List<Release> updated =
          listPins(listLines(file)).filter(updates::containsKey).distinct().toList();
      if (updated.isEmpty()) {
        continue;
      }
      conflicts.addAll(createPinConflictFinder(file).find(updates));
      HiddenRequirementFinder hidden = createHiddenRequirementFinder(file, updates);
      Optional<UnpinnedRequirementFinder> unpinned = createUnpinnedRequirementFinder(file);
      for (Release release : updated) {
        List<Observation> found = facts.computeIfAbsent(release, _ -> new ArrayList<>());
        found.addAll(hidden.collect(release, fetcher));
        if (unpinned.isPresent()
            && !targets.resolvedInputs().otherPlatformReleases().contains(release)) {
          found.addAll(unpinned.get().collect(Objects.requireNonNull(updates.get(release))));
        }
      }
    }
    return releases.stream()
        .map(release ->
            addFacts(release, facts.getOrDefault(release.dependency().release(), List.of())))
        .map(release -> addRemarks(release, conflicts))
        .toList();
  }

  private static CheckedRelease addRemarks(
      CheckedRelease release, List<PinConflictFinder.Conflict> conflicts) {
    for (PinConflictFinder.Conflict conflict : conflicts) {
      if (List.of(conflict.dependent(), conflict.dependency())
          .contains(release.dependency().release())) {
        release =
            release.mapResults(result ->
                result.withUpdate(result.update().orElseThrow().with(conflict.toRemark())));
      }
    }
    return release;
  }

  private PinConflictFinder createPinConflictFinder(Path file) {
    List<RequirementLine> lines =
        listLines(file).stream()
            .filter(line ->
                listPins(List.of(line))
                    .noneMatch(targets.resolvedInputs().otherPlatformReleases()::contains))
            .toList();
    return new PinConflictFinder(files.parse(file), lines, python.markers(), fetcher);
  }

  private static CheckedRelease addFacts(CheckedRelease release, List<Observation> facts) {
    for (Observation fact : facts) {
      release =
          release.mapResults(result -> result.withUpdate(result.update().orElseThrow().with(fact)));
    }
    return release;
  }

  private List<RequirementLine> listLines(Path file) {
    return targets
        .resolvedInputs()
        .requirementsByFile()
        .getOrDefault(file, Map.of())
        .values()
        .stream()
        .flatMap(List::stream)
        .toList();
  }

  private List<RequirementLine> earlierLines() {
    return targets.difference().orElseThrow().before();
  }

  private static Stream<Release> listPins(List<RequirementLine> lines) {
    return DependencyToVerify.listPins(lines).map(DependencyToVerify::release);
  }

  /// Creates the finder for one file. Only the wheels of the updates are on this machine.
  private HiddenRequirementFinder createHiddenRequirementFinder(
      Path file, Map<Release, PackageUpdate> updates) {
    List<RequirementLine> lines = listLines(file);
    Set<ProjectName> previousNames =
        earlierLines().stream()
            .flatMap(line -> line.project().stream())
            .collect(Collectors.toSet());
    if (listPins(lines).map(Release::name).allMatch(previousNames::contains)) {
      return HiddenRequirementFinder.NONE;
    }
    List<HiddenRequirementFinder.Dependency> dependencies = new ArrayList<>();
    for (RequirementLine line : lines) {
      DependencyToVerify.of(line)
          .map(DependencyToVerify::release)
          .ifPresent(release -> {
            Optional<Path> wheel =
                Optional.ofNullable(updates.get(release))
                    .filter(update -> update.origin() != PackageUpdate.WheelOrigin.UNBUILT)
                    .map(PackageUpdate::wheel);
            dependencies.add(
                new HiddenRequirementFinder.Dependency(
                    release, line, Optional.empty(), wheel, /* isKnown= */ wheel.isEmpty()));
          });
    }
    // A package may be needed in a way that no wheel shows: by an sdist, by a requirement that pins
    // no release, on another platform, or as a constraint. It then counts as direct, unless a
    // hidden requirement leads to it.
    DependencyFileReader.ParsedFile parsed = files.parse(file);
    DirectDependencies direct = DirectDependencies.of(parsed);
    Set<ProjectName> undetermined = new HashSet<>(direct.undetermined());
    parsed.requirements().stream()
        .flatMap(requirements -> requirements.constraints().stream())
        .forEach(line -> line.project().ifPresent(undetermined::add));
    // An uploader must not gain that doubt by publishing only an sdist. So an updated package
    // raises it only if its old release was built too, and a new sdist vouches for no new sdist.
    Set<Release> newSdists = new HashSet<>();
    Set<Release> rebuiltSdists = new HashSet<>();
    updates.forEach((release, update) -> {
      if (update.origin() == PackageUpdate.WheelOrigin.UNBUILT
          && update.history().trustsOldSdist()) {
        (update.history().replaced().isEmpty() ? newSdists : rebuiltSdists).add(release);
      }
    });
    listPins(lines)
        .filter(release ->
            dependencies.size() < lines.size()
                || !rebuiltSdists.isEmpty()
                || (!newSdists.isEmpty() && !newSdists.contains(release))
                || targets.resolvedInputs().otherPlatformReleases().contains(release))
        .forEach(release -> undetermined.add(release.name()));
    return new HiddenRequirementFinder(
        dependencies,
        previousNames,
        new DirectDependencies(direct.requests(), undetermined, direct.knowsAllExtras()),
        List.of(python.markers()));
  }

  /// Creates the finder for a requirements file. A lock file pins every dependency.
  private Optional<UnpinnedRequirementFinder> createUnpinnedRequirementFinder(Path file) {
    if (DependencyFileReader.isLock(file)) {
      return Optional.empty();
    }
    RequirementsFile requirements = files.parse(file).requirements().orElseThrow();
    List<RequirementLine> lines =
        Stream.of(
                requirements.lines().stream(),
                requirements.constraints().stream(),
                targets.dependencyFiles().stream().flatMap(other -> listLines(other).stream()))
            .flatMap(part -> part)
            .toList();
    return Optional.of(
        new UnpinnedRequirementFinder(lines, earlierLines(), python.markers(), fetcher));
  }
}
