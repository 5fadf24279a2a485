package org.asaman.sync.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.index.YankedRelease;
import org.asaman.engine.lock.file.MultiTargetBuildLock;
import org.asaman.engine.lock.file.OwnProjectPins;
import org.asaman.engine.plan.BuildPlanner;
import org.asaman.engine.plan.OwnProject;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.proof.result.DistributionFileId;
import org.asaman.proof.result.WheelVerificationResult;
import org.asaman.sync.read.OwnProjects;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncTarget;

/// Asks the index about the pinned build tools of the user's own projects. As for any other build
/// tool, a file that the index lacks stops the run, and so does a new pin of a yanked release.
public record OwnToolCheck(SyncProject project, BuildPlanner planner) {
  /// Returns the pins that have a file which an earlier build lock lacks.
  public static List<OwnProjectPins> findNew(
      List<OwnProjectPins> projects, Supplier<Optional<MultiTargetBuildLock>> earlier) {
    return projects.stream()
        .filter(pins ->
            earlier.get().stream()
                .flatMap(lock -> lock.projects().stream())
                .noneMatch(old -> listHashes(old).containsAll(listHashes(pins))))
        .toList();
  }

  private static Set<Hash> listHashes(OwnProjectPins pins) {
    return pins.listFiles().values().stream()
        .flatMap(List::stream)
        .flatMap(file -> file.hashes().stream())
        .collect(Collectors.toSet());
  }

  /// @param isNew whether a yanked release stops the run, instead of causing a warning
  public List<WheelVerificationResult> run(
      List<OwnProjectPins> projects, Predicate<OwnProjectPins> isNew) {
    if (projects.isEmpty()) {
      return List.of();
    }
    PackageIndexClient index = project.indexesOfBuilds(planner).toolIndex();
    List<WheelVerificationResult> results = new ArrayList<>();
    for (SyncTarget target : index.isOffline() ? List.<SyncTarget>of() : project.targets()) {
      for (OwnProject own : OwnProjects.list(project.request(), target)) {
        project
            .findPins(own, target.key())
            .filter(projects::contains)
            .ifPresent(pins -> results.addAll(check(own, pins, isNew.test(pins), index)));
      }
    }
    return results.stream().distinct().toList();
  }

  private List<WheelVerificationResult> check(
      OwnProject own, OwnProjectPins pins, boolean isNew, PackageIndexClient index) {
    List<WheelVerificationResult> results = new ArrayList<>();
    for (Map.Entry<Release, List<DistributionFile>> tool : pins.listFiles().entrySet()) {
      Release release = tool.getKey();
      try {
        if (!own.installerWithUrls().nonIndexSources().containsKey(release.name())) {
          check(own, release, tool.getValue(), isNew, index).ifPresent(results::add);
        }
      } catch (AsamanException e) {
        String summary = "cannot confirm this build dependency of your project " + own.name();
        results.add(WheelVerificationResult.ofNoAnswer(release, summary, e.problem()));
        break;
      }
    }
    return results;
  }

  private Optional<WheelVerificationResult> check(
      OwnProject own,
      Release tool,
      List<DistributionFile> files,
      boolean isNew,
      PackageIndexClient index) {
    index.requireNotQuarantined(tool.name());
    List<DistributionFile> listed =
        index.listFilesIncluding(tool, files).stream()
            .filter(file -> files.stream().anyMatch(locked -> isSameFile(locked, file)))
            .toList();
    String use = "it builds your project " + own.name() + ", and runs without a sandbox";
    if (files.isEmpty()
        || !files.stream()
            .allMatch(locked -> listed.stream().anyMatch(file -> isSameFile(locked, file)))) {
      return Optional.of(
          WithdrawnReleaseCheck.stopUnlisted(DistributionFileId.of(tool), tool, files, use));
    }
    Optional<YankedRelease> yanked = YankedRelease.find(tool, listed.stream());
    if (yanked.isEmpty() || (isNew && !isChosenByUser(own, tool))) {
      return yanked.map(release ->
          WithdrawnReleaseCheck.stopYanked(DistributionFileId.of(tool), release, files, use));
    }
    planner.listener().warn(yanked.get().asPinIn(project.request().lockFile()));
    return Optional.empty();
  }

  private static boolean isSameFile(DistributionFile locked, DistributionFile listed) {
    return locked.filename().equals(listed.filename()) && listed.mayHaveAnyHash(locked.hashes());
  }

  private boolean isChosenByUser(OwnProject own, Release tool) {
    return Stream.concat(
            own.requires().stream().map(Requirement::parse),
            own.settings().constraints(project.targets().getFirst().markers()).stream()
                .map(InstallerBuildSettings.Constraint::requirement))
        .anyMatch(requirement -> WithdrawnReleaseCheck.pinsExactly(requirement, tool));
  }
}
