package org.asaman.proof.input;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.plan.InterpreterFilteredRequirements;
import org.asaman.engine.plan.packagemanager.PackageManagerSettings;
import org.asaman.engine.service.WheelBuildService;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.DependencyUrlOrPath;
import org.asaman.formats.requirements.PipOption;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.WheelVerificationResult;

/// Builds a copy of [VerifyTargets] in which files and project names are resolved to releases.
public final class VerifyTargetsResolver {
  private final VerifyTargets targets;
  private final List<DependencyToVerify> dependencies;
  private final List<WheelToVerify> originals;
  private final List<WheelVerificationResult> unknown;
  private final List<VerificationCoverage.LeftOut> leftOut;
  private final Set<Release> behindMarkers = new HashSet<>();
  private final Set<ProjectName> noBinary = new HashSet<>();
  private final Map<WheelVerificationResult, RequirementLine> direct = new HashMap<>();
  private final Map<Path, Map<String, List<RequirementLine>>> listed = new HashMap<>();
  private final Set<Path> read = new HashSet<>();
  private Optional<BaselineLockFileDiff> diff = Optional.empty();

  public VerifyTargetsResolver(VerifyTargets targets) {
    this.targets = targets;
    this.dependencies = new ArrayList<>(targets.dependencies());
    this.originals = new ArrayList<>(targets.originals());
    this.unknown = new ArrayList<>(targets.unknown());
    this.leftOut = new ArrayList<>(targets.leftOut());
  }

  public VerifyTargets build() {
    return new VerifyTargets(
        targets.files(),
        targets.pipes(),
        targets.folders(),
        targets.newest(),
        dependencies,
        originals,
        targets.recorded(),
        targets.environments(),
        unknown,
        leftOut,
        targets.baseline(),
        new VerifyTargets.Resolution(behindMarkers, noBinary, listed, read, diff));
  }

  /// Adds what the files list, and the newest release of each project that was named alone.
  public void resolve(WheelBuildService.RebuildSession builds, ProgressListener listener) {
    for (ProjectName name : targets.newest()) {
      Release release = NewestReleaseFinder.of(name, builds.index(), builds.python());
      listener.note("verifying " + release.displayName() + ", the newest release for this Python");
      dependencies.add(DependencyToVerify.of(release));
    }
    UnpublishedWheelSdistFinder unpublished =
        new UnpublishedWheelSdistFinder(builds.index(), builds.rebuilders().getFirst().store());
    originals.replaceAll(original ->
        original instanceof WheelToVerify.OnDisk wheel
                && VerifyTargets.isReleaseFolder(wheel.path().resolveSibling(""))
            ? unpublished.withSource(wheel)
            : original);
    List<InterpreterFilteredRequirements> inputs = builds.inputs();
    inputs.stream()
        .filter(input -> targets.pipes().contains(input.path()))
        .forEach(input -> SkippedRequirementCollector.requireContent(List.of(input)));
    if (Stream.of(dependencies, originals, targets.recorded(), targets.environments())
        .allMatch(List::isEmpty)) {
      SkippedRequirementCollector.requireContent(inputs);
    }
    findNoBinary(inputs, builds.rebuilders().getFirst());
    inputs.forEach(input -> addLines(input, input.lines()));
    dropRepeated();
    warnOfUnreadFiles(inputs, listener);
  }

  /// A wheel is left out only if no target leads to it.
  private void findNoBinary(
      List<InterpreterFilteredRequirements> inputs, PublishedWheelRebuilder builds) {
    Set<ProjectName> withWheels = new HashSet<>();
    dependencies.forEach(one -> withWheels.add(one.release().name()));
    for (InterpreterFilteredRequirements input : inputs) {
      List<ProjectName> names =
          input.file().lines().stream().flatMap(line -> line.target().name().stream()).toList();
      List<ProjectName> built =
          names.stream().filter(PackageManagerSettings.noBinary(input.file())).toList();
      boolean sure =
          !built.isEmpty()
              && (DependencyFileReader.isLock(input.path())
                  ? builds.uv().canParseProjectSettings(input.path())
                  : inputs.stream()
                      .filter(other -> !other.path().equals(input.path()))
                      .noneMatch(VerifyTargetsResolver::allowsWheels));
      names.forEach(name -> (sure && built.contains(name) ? noBinary : withWheels).add(name));
    }
    noBinary.removeAll(withWheels);
  }

  /// pip joins the options of all files that it gets, so one can undo the `--no-binary` of another.
  private static boolean allowsWheels(InterpreterFilteredRequirements input) {
    return input.file().optionLines().stream()
        .flatMap(line -> line.options().stream())
        .anyMatch(use -> use.option() == PipOption.ONLY_BINARY || use.value().contains(":none:"));
  }

  /// Adds the packages whose markers do not hold here.
  public void addOtherPlatforms(
      List<InterpreterFilteredRequirements> inputs, GroupAndExtraSelection selection) {
    Set<Release> here =
        dependencies.stream().map(DependencyToVerify::release).collect(Collectors.toSet());
    inputs.forEach(
        input -> addLines(input, OtherPlatformRequirementFinder.lines(input, selection)));
    dropRepeated();
    dependencies.stream()
        .map(DependencyToVerify::release)
        .filter(release -> !here.contains(release))
        .forEach(behindMarkers::add);
  }

  /// Removes what the baseline already had. Call it after [#resolve].
  public void leaveOutUnchanged(
      WheelBuildService.RebuildSession builds,
      GroupAndExtraSelection selection,
      DiskCacheStore store,
      ProgressListener listener) {
    diff =
        targets
            .baseline()
            .map(earlier ->
                new BaselineLockFileReader(
                        earlier, builds.python(), selection, behindMarkers, listener)
                    .compare(builds.inputs(), store));
    List<DependencyToVerify> unchanged =
        diff.stream().flatMap(one -> dependencies.stream().filter(one::isUnchanged)).toList();
    dependencies.removeAll(unchanged);
    if (unchanged.stream().anyMatch(one -> one.hashes().isEmpty())) {
      listener.note(
          "pins without hashes count as unchanged by their version; only a run on all pins sees a wheel that was uploaded later");
    }
    direct.forEach((result, line) -> {
      if (diff.filter(one -> one.isUnchanged(line)).isPresent()
          && unknown.removeIf(result::equals)) {
        leftOut.add(
            new VerificationCoverage.LeftOut(
                VerificationCoverage.Reason.UNCHANGED, result.artifact().subject()));
      }
    });
    unchanged.forEach(one ->
        leftOut.add(
            new VerificationCoverage.LeftOut(
                VerificationCoverage.Reason.UNCHANGED, one.release().displayName())));
  }

  private void addLines(InterpreterFilteredRequirements input, List<RequirementLine> lines) {
    Map<String, List<RequirementLine>> byName =
        listed.computeIfAbsent(input.path(), _ -> new HashMap<>());
    for (RequirementLine line : lines) {
      line.target()
          .name()
          .ifPresent(
              name -> byName.computeIfAbsent(name.value(), _ -> new ArrayList<>()).add(line));
      DependencyToVerify.of(line)
          .ifPresentOrElse(
              dependencies::add,
              () -> {
                unknown.add(withoutRelease(line.target()).at(Optional.of(line.origin())));
                direct.put(unknown.getLast(), line);
              });
    }
  }

  private void dropRepeated() {
    Set<List<?>> seen = new HashSet<>();
    dependencies.removeIf(one -> !seen.add(one.permitted()));
  }

  private void warnOfUnreadFiles(
      List<InterpreterFilteredRequirements> inputs, ProgressListener listener) {
    inputs.stream()
        .flatMap(input -> input.file().files().stream())
        .forEach(file -> read.add(file.toAbsolutePath().normalize()));
    String unread =
        targets.folders().stream()
            .flatMap(folder ->
                Stream.of(
                    DependencyFileFinder.find(folder),
                    DependencyFileFinder.findLowPriorityLock(folder).stream().toList(),
                    ProjectDependencyFiles.listRequirementsFolder(folder)))
            .flatMap(List::stream)
            .map(Path::normalize)
            .filter(file -> !read.contains(file.toAbsolutePath().normalize()))
            .distinct()
            .map(Path::toString)
            .collect(Collectors.joining(", "));
    if (!unread.isEmpty()) {
      listener.warn("files not verified: " + unread + "; name those that you install from");
    }
  }

  /// The result of an entry that is not one release of an index.
  private static WheelVerificationResult withoutRelease(RequirementTarget target) {
    DistributionFileId shown = DistributionFileId.named(target.toString());
    return switch (target) {
      case RequirementTarget.Named named ->
          WheelVerificationResult.unknown(
              shown, "is not pinned; write " + named.requirement().name() + "==VERSION");
      case RequirementTarget.Invalid odd ->
          WheelVerificationResult.unknown(
              odd.name().map(name -> DistributionFileId.of(name, odd.version())).orElse(shown),
              ProblemFormatter.oneLine(odd.problem()));
      case RequirementTarget.NonIndexDependency other ->
          WheelVerificationResult.directReference(other.project(), other.version(), other.source());
      case RequirementTarget.Url _,
          RequirementTarget.ArchivePath _,
          RequirementTarget.Git _,
          RequirementTarget.WorkspaceProject _ ->
          target
              .name()
              .map(name ->
                  WheelVerificationResult.directReference(
                      name,
                      Optional.empty(),
                      new DependencyUrlOrPath(
                          target instanceof RequirementTarget.Url url
                              ? url.uri().toString()
                              : target.toString())))
              .orElseGet(() ->
                  WheelVerificationResult.unknown(shown, "names no project; write NAME @ URL"));
    };
  }
}
