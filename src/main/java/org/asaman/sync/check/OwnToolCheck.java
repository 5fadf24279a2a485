package org.asaman.sync.check;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.lock.file.OwnProjectPins;
import org.asaman.build.plan.BuildPlanner;
import org.asaman.build.plan.OwnProject;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.Fact;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.YankedRelease;
import org.asaman.sync.read.OwnProjects;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncTarget;

/// Asks the index about the pinned build tools of the user's own projects. As for any other build
/// tool, a file that the index lacks stops the run, and so does a new pin of a yanked release. A
/// new pin of a young release stops it too, as these tools run without a sandbox.
public record OwnToolCheck(SyncProject project, BuildPlanner planner) {
  /// Returns the pins that have a file which an earlier build lock lacks.
  public static List<OwnProjectPins> findNew(
      List<OwnProjectPins> projects, Supplier<Optional<MultiTargetBuildLock>> earlier) {
    return projects.stream()
        .filter(pins ->
            earlier.get().stream()
                .flatMap(lock -> lock.projects().stream())
                .noneMatch(old -> old.listHashes().containsAll(pins.listHashes())))
        .toList();
  }

  /// Returns the stops.
  ///
  /// @param isNew whether a yanked or young release stops the run
  public List<WheelVerificationResult> run(
      List<OwnProjectPins> projects, Predicate<OwnProjectPins> isNew) {
    if (projects.isEmpty()) {
      return List.of();
    }
    PackageIndexClient index = project.indexesOfBuilds(planner).toolIndex();
    List<WheelVerificationResult> results = new ArrayList<>();
    for (SyncTarget target : index.isOffline() ? List.<SyncTarget>of() : project.targets()) {
      for (OwnProject own : OwnProjects.list(project, target)) {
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
    if (yanked.isPresent() && isNew && !isChosenByUser(own, tool)) {
      return Optional.of(
          WithdrawnReleaseCheck.stopYanked(DistributionFileId.of(tool), yanked.get(), files, use));
    }
    yanked.ifPresent(
        release -> planner.listener().warn(release.asPinIn(project.request().lockFile())));
    if (!isNew || !isNeedlesslyYoung(own, tool, listed, index)) {
      return Optional.empty();
    }
    return Optional.of(
        WheelVerificationResult.ofFault(
            DistributionFileId.of(tool),
            Fact.IS_YOUNG,
            WithdrawnReleaseCheck.toCause("young-build-dependency", tool, files),
            Message.of("the locked build dependency is younger than your cooldown")
                .withDetail(use)
                .withHints(
                    Hint.command(
                        "to lock an older release, run",
                        "asaman",
                        "sync",
                        "--upgrade",
                        tool.name()))));
  }

  /// Whether a file is younger than the cooldown, although the project allows an older release.
  private boolean isNeedlesslyYoung(
      OwnProject own, Release tool, List<DistributionFile> files, PackageIndexClient index) {
    Instant cooled =
        project
            .request()
            .build()
            .settings()
            .cutoff()
            .map(ExcludeNewerCutoff::instant)
            .orElseGet(() -> OwnProjects.findCooledDate(project.request()));
    Predicate<DistributionFile> isYoung =
        file -> file.uploadTime().filter(cooled::isBefore).isPresent();
    return files.stream().anyMatch(isYoung)
        && index.listFiles(tool.name()).stream()
            .filter(isYoung.negate())
            .flatMap(file -> file.version(tool.name()).stream())
            .anyMatch(version ->
                listRequirements(own)
                    .filter(requirement -> requirement.name().equals(tool.name()))
                    .allMatch(requirement -> requirement.specifier().contains(version)));
  }

  private static boolean isSameFile(DistributionFile locked, DistributionFile listed) {
    return locked.filename().equals(listed.filename()) && listed.mayHaveAnyHash(locked.hashes());
  }

  private boolean isChosenByUser(OwnProject own, Release tool) {
    return listRequirements(own)
        .anyMatch(requirement -> WithdrawnReleaseCheck.pinsExactly(requirement, tool));
  }

  private Stream<Requirement> listRequirements(OwnProject own) {
    return Stream.concat(
        own.requires().stream().map(Requirement::parse),
        own.settings().constraints(project.targets().getFirst().markers()).stream()
            .map(InstallerBuildSettings.Constraint::requirement));
  }
}
