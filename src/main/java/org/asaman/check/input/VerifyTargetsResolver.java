package org.asaman.check.input;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.DependencyUrlOrPath;
import org.asaman.formats.requirements.PipOption;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.packagemanager.PackageManagerSettings;
import org.asaman.host.project.InterpreterFilteredRequirements;

/// Expands the lock files and project names in [VerifyTargets] into the releases to verify.
public final class VerifyTargetsResolver {
  private final VerifyTargets.Builder targets;
  private final Set<Release> otherPlatformReleases = new HashSet<>();
  private final Set<ProjectName> noBinaryProjects = new HashSet<>();
  private final Map<WheelVerificationResult, RequirementLine> linesByUnverifiableResult =
      new HashMap<>();
  private final Map<Path, Map<String, List<RequirementLine>>> requirementsByFile = new HashMap<>();
  private final Set<Path> readFiles = new HashSet<>();
  private Optional<ProjectDifference> difference = Optional.empty();

  public VerifyTargetsResolver(VerifyTargets targets) {
    this.targets = targets.toBuilder();
  }

  public VerifyTargets build() {
    targets.resolvedInputs =
        new VerifyTargets.ResolvedInputs(
            otherPlatformReleases, noBinaryProjects, requirementsByFile, readFiles, difference);
    return targets.build();
  }

  /// Collects the releases to verify from the lock and requirements files. For a package named on
  /// the command line without a version, selects the newest release.
  public void resolve(CheckSession session, ProgressListener listener) {
    for (ProjectName name : targets.unversionedProjects) {
      Release release = NewestReleaseFinder.find(name, session.index(), session.python());
      listener.note("verifying " + release.displayName() + ", the newest release for this Python");
      targets.dependencies.add(DependencyToVerify.of(release));
    }
    for (LocalSdistPair pair : targets.localSdists) {
      Collections.replaceAll(
          targets.wheelsAndRecipes,
          pair.wheel(),
          pair.resolve(session.index(), session.store(), listener));
    }
    List<InterpreterFilteredRequirements> inputs = session.inputs();
    inputs.stream()
        .filter(input -> targets.pipedFiles.contains(input.path()))
        .forEach(input -> SkippedRequirementCollector.requireNonEmptyInputs(List.of(input)));
    if (Stream.of(
            targets.dependencies,
            targets.wheelsAndRecipes,
            targets.wheelsWithRecords,
            targets.environments)
        .allMatch(List::isEmpty)) {
      SkippedRequirementCollector.requireNonEmptyInputs(inputs);
    }
    collectNoBinaryProjects(inputs, session);
    inputs.forEach(input -> addLines(input, input.lines()));
    removeDuplicateDependencies();
    warnOfUnreadFiles(inputs, listener);
  }

  /// Collects the projects whose published wheels are never installed because of `no-binary`, and
  /// so need no verification.
  private void collectNoBinaryProjects(
      List<InterpreterFilteredRequirements> inputs, CheckSession session) {
    // A project's wheels must still be verified if any other file or argument allows them.
    Set<ProjectName> projectsUsingWheels = new HashSet<>();
    targets.dependencies.forEach(
        dependency -> projectsUsingWheels.add(dependency.release().name()));
    for (InterpreterFilteredRequirements input : inputs) {
      List<ProjectName> names =
          input.file().lines().stream().flatMap(line -> line.target().name().stream()).toList();
      List<ProjectName> noBinaryNames =
          names.stream().filter(PackageManagerSettings.noBinary(input.file())).toList();
      boolean isNoBinaryEffective =
          !noBinaryNames.isEmpty()
              && (DependencyFileReader.isLock(input.path())
                  ? session.isReadableByUv().test(input.path())
                  : inputs.stream()
                      .filter(otherInput -> !otherInput.path().equals(input.path()))
                      .noneMatch(VerifyTargetsResolver::mayOverrideNoBinary));
      names.forEach(name ->
          (isNoBinaryEffective && noBinaryNames.contains(name)
                  ? noBinaryProjects
                  : projectsUsingWheels)
              .add(name));
    }
    noBinaryProjects.removeAll(projectsUsingWheels);
  }

  /// Returns true if this requirements file may cancel another file's `--no-binary`, through
  /// `--only-binary` or `--no-binary :none:`. pip merges the options of all its input files.
  private static boolean mayOverrideNoBinary(InterpreterFilteredRequirements input) {
    return input.file().optionLines().stream()
        .flatMap(line -> line.options().stream())
        .anyMatch(optionUse ->
            optionUse.option() == PipOption.ONLY_BINARY || optionUse.value().contains(":none:"));
  }

  /// Extends the verification to dependencies that are installed only on other platforms or Python
  /// versions.
  public void addOtherPlatforms(
      List<InterpreterFilteredRequirements> inputs, GroupAndExtraSelection selection) {
    Set<Release> currentPlatformReleases =
        targets.dependencies.stream().map(DependencyToVerify::release).collect(Collectors.toSet());
    inputs.forEach(input ->
        addLines(input, OtherPlatformRequirementFinder.findRequirements(input, selection)));
    removeDuplicateDependencies();
    targets.dependencies.stream()
        .map(DependencyToVerify::release)
        .filter(release -> !currentPlatformReleases.contains(release))
        .forEach(otherPlatformReleases::add);
  }

  /// Skips the dependencies that are unchanged since the revision given with `--since`. Must be
  /// called after [#resolve].
  public void skipUnchanged(
      CheckSession session, GroupAndExtraSelection selection, ProgressListener listener) {
    if (targets.baseline.isEmpty()) {
      return;
    }
    ProjectComparer reader =
        new ProjectComparer(
            targets.baseline.get(), session.python(), selection, session.store(), listener);
    difference =
        Optional.of(
            new UnchangedDependencyFinder(reader, otherPlatformReleases).compare(session.inputs()));
    UnchangedDependencies detector = difference.get().unchanged();
    List<DependencyToVerify> unchangedDependencies =
        targets.dependencies.stream().filter(detector::isUnchanged).toList();
    targets.dependencies.removeAll(unchangedDependencies);
    if (unchangedDependencies.stream().anyMatch(dependency -> dependency.hashes().isEmpty())) {
      listener.note(
          "requirements without hashes were skipped if their version is unchanged",
          Hint.of(
              "to catch wheels that were uploaded later, run `asaman verify` without `--since`"));
    }
    linesByUnverifiableResult.forEach((result, line) -> {
      if (detector.isUnchanged(line) && targets.unverifiableResults.removeIf(result::equals)) {
        skipAsUnchanged(result.artifact().displayName());
      }
    });
    unchangedDependencies.forEach(
        dependency -> skipAsUnchanged(dependency.release().displayName()));
  }

  private void skipAsUnchanged(String name) {
    targets.skippedPackages.add(
        new VerificationScope.SkippedItem(VerificationScope.SkipReason.UNCHANGED, name));
  }

  /// Like [#resolve], but collects only the requirements that were added or changed since the
  /// baseline, for all platforms.
  public void resolveUpdates(
      CheckSession session, GroupAndExtraSelection selection, ProgressListener listener) {
    resolve(session, listener);
    addOtherPlatforms(session.inputs(), selection);
    session
        .inputs()
        .forEach(input -> addLines(input, LockFileUpdateFinder.listIndirectPins(input)));
    removeDuplicateDependencies();
    ProjectComparer reader =
        new ProjectComparer(
            targets.baseline.orElseThrow(), session.python(), selection, session.store(), listener);
    LockFileUpdateFinder finder = new LockFileUpdateFinder(session.inputs(), reader);
    difference = Optional.of(finder.toDifference());
    Set<List<?>> gainedKeys =
        DependencyToVerify.listPins(finder.gainedLines())
            .map(DependencyToVerify::deduplicationKey)
            .collect(Collectors.toSet());
    targets.dependencies.removeIf(
        dependency -> !gainedKeys.contains(dependency.deduplicationKey()));
    targets.unverifiableResults.removeIf(
        result -> !finder.gainedLines().contains(linesByUnverifiableResult.get(result)));
  }

  /// Whether `result` is for a lock or requirements entry that asaman cannot parse. An installer
  /// may still accept that entry and install a package.
  public boolean isInvalid(WheelVerificationResult result) {
    RequirementLine line = linesByUnverifiableResult.get(result);
    return line != null && line.target() instanceof RequirementTarget.Invalid;
  }

  /// Whether `result` is for a package that has moved to git or a URL since the baseline.
  public boolean movesToUrl(WheelVerificationResult result) {
    RequirementLine line = linesByUnverifiableResult.get(result);
    return line != null && difference.orElseThrow().movesToUrl(line);
  }

  private void addLines(InterpreterFilteredRequirements input, List<RequirementLine> lines) {
    Map<String, List<RequirementLine>> byName =
        requirementsByFile.computeIfAbsent(input.path(), _ -> new HashMap<>());
    for (RequirementLine line : lines) {
      line.target()
          .name()
          .ifPresent(
              name -> byName.computeIfAbsent(name.value(), _ -> new ArrayList<>()).add(line));
      Optional<DependencyToVerify> dependency = DependencyToVerify.of(line);
      if (dependency.isPresent()) {
        targets.dependencies.add(dependency.get());
      } else {
        WheelVerificationResult result =
            toUnverifiableResult(line.target()).withRequirementLocation(Optional.of(line.origin()));
        targets.unverifiableResults.add(result);
        linesByUnverifiableResult.put(result, line);
      }
    }
  }

  private void removeDuplicateDependencies() {
    Set<List<?>> seen = new HashSet<>();
    targets.dependencies.removeIf(dependency -> !seen.add(dependency.deduplicationKey()));
  }

  private void warnOfUnreadFiles(
      List<InterpreterFilteredRequirements> inputs, ProgressListener listener) {
    inputs.stream()
        .flatMap(input -> input.file().files().stream())
        .forEach(file -> readFiles.add(file.toAbsolutePath().normalize()));
    String unreadFiles =
        targets.directories.stream()
            .flatMap(directory ->
                Stream.of(
                    DependencyFileFinder.find(directory),
                    DependencyFileFinder.findAlternatives(directory),
                    VerifyCommandArgumentParser.findSyncedFiles(directory),
                    DependencyFileFinder.findLowPriorityLock(directory).stream().toList(),
                    ProjectDependencyFiles.listRequirementsFolder(directory)))
            .flatMap(List::stream)
            .map(Path::normalize)
            .filter(file -> !readFiles.contains(file.toAbsolutePath().normalize()))
            .distinct()
            .map(Path::toString)
            .collect(Collectors.joining(", "));
    if (!unreadFiles.isEmpty()) {
      listener.warn(
          "lock or requirements files not verified: " + unreadFiles,
          Hint.of("if you install from these files, pass them as arguments"));
    }
  }

  /// Returns the `unknown` result for a requirement that does not pin a release on an index, such
  /// as a version range or a git URL.
  private static WheelVerificationResult toUnverifiableResult(RequirementTarget target) {
    DistributionFileId fallbackId = DistributionFileId.ofName(target.toString());
    return switch (target) {
      case RequirementTarget.Named namedTarget ->
          WheelVerificationResult.unknown(
              fallbackId,
              Message.of(
                  "is not pinned to an exact version",
                  Hint.of("write " + namedTarget.requirement().name() + "==VERSION")));
      case RequirementTarget.Invalid invalidTarget ->
          WheelVerificationResult.unknown(
              invalidTarget
                  .name()
                  .map(name -> DistributionFileId.of(name, invalidTarget.version()))
                  .orElse(fallbackId),
              ProblemFormatter.message(invalidTarget.problem()));
      case RequirementTarget.NonIndexDependency nonIndexTarget ->
          WheelVerificationResult.ofDirectReference(
              nonIndexTarget.project(), nonIndexTarget.version(), nonIndexTarget.source());
      case RequirementTarget.Url _,
          RequirementTarget.ArchivePath _,
          RequirementTarget.Git _,
          RequirementTarget.WorkspaceProject _ ->
          target
              .name()
              .map(name ->
                  WheelVerificationResult.ofDirectReference(
                      name,
                      Optional.empty(),
                      new DependencyUrlOrPath(
                          target instanceof RequirementTarget.Url url
                              ? url.uri().toString()
                              : target.toString())))
              .orElseGet(() ->
                  WheelVerificationResult.unknown(
                      fallbackId,
                      Message.of("has no package name", Hint.of("write it as `NAME @ URL`"))));
    };
  }
}
