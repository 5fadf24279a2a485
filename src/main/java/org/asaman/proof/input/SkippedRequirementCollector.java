package org.asaman.proof.input;

import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.asaman.engine.plan.InterpreterFilteredRequirements;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.SkippedDependencyReport;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.RequirementsReader;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.ResultAndFindingFormatter;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.WheelVerificationResult;

/// Collects what an installer may take from the input files and a run does not verify.
public record SkippedRequirementCollector(
    List<InterpreterFilteredRequirements> inputs,
    PythonInterpreter python,
    PublishedDistributionFetcher hosted,
    ProgressListener listener) {
  /// Refuses files that list nothing, as a failed export leaves them.
  static void requireContent(List<InterpreterFilteredRequirements> inputs) {
    if (lackContent(inputs)) {
      throw AsamanException.badFile(
          inputs.getFirst().path(),
          "lists no package, so there is nothing to verify",
          Hint.of("check the command that wrote it, or name a lock file"));
    }
  }

  /// A lock file, or a file with a resolver's header, can state that a project has no dependencies.
  private static boolean lackContent(List<InterpreterFilteredRequirements> inputs) {
    return !inputs.isEmpty()
        && inputs.stream()
            .allMatch(input ->
                !DependencyFileReader.isLock(input.path())
                    && input.file().lines().isEmpty()
                    && input.file().files().stream()
                        .noneMatch(RequirementsReader::isGeneratedByResolver));
  }

  /// Unlike a lock, a requirements file need not list what these projects depend on.
  private List<String> ownProjects() {
    return inputs.stream()
        .filter(input -> !DependencyFileReader.isLock(input.path()))
        .flatMap(input -> input.file().lines().stream())
        .map(RequirementLine::target)
        .filter(RequirementTarget.WorkspaceProject.class::isInstance)
        .map(RequirementTarget::toString)
        .toList();
  }

  /// Also warns of skipped groups and of dependencies that are not listed.
  ///
  /// @param wheels what was left out of the releases that were verified
  public VerificationCoverage report(
      List<WheelVerificationResult> results, List<VerificationCoverage.LeftOut> wheels) {
    List<DistributionFileId> artifacts =
        results.stream().map(WheelVerificationResult::artifact).toList();
    Set<VerificationCoverage.LeftOut> leftOut = new LinkedHashSet<>(wheels);
    warnOfHashes(leftOut);
    Set<String> groups = new TreeSet<>();
    for (InterpreterFilteredRequirements input : inputs) {
      SkippedDependencyReport omitted = input.omissions();
      leftOut.addAll(entries(VerificationCoverage.Reason.MARKER, omitted.byMarker()));
      leftOut.addAll(entries(VerificationCoverage.Reason.GROUP, omitted.byGroup()));
      leftOut.addAll(entries(VerificationCoverage.Reason.EXTRA, omitted.byExtra()));
      groups.addAll(omitted.unselectedGroups());
      if (!omitted.unselectedGroups().isEmpty()) {
        warnOfGroups(input.path(), omitted);
      }
    }
    leftOut.addAll(entries(VerificationCoverage.Reason.UNLISTED, unlisted(artifacts)));
    Set<String> verified =
        artifacts.stream().map(DistributionFileId::subject).collect(Collectors.toSet());
    leftOut.removeIf(one -> verified.contains(one.name()));
    wheels.stream()
        .filter(one -> one.reason() == VerificationCoverage.Reason.UNCHANGED)
        .forEach(one ->
            leftOut.remove(
                new VerificationCoverage.LeftOut(VerificationCoverage.Reason.MARKER, one.name())));
    List<String> own = ownProjects();
    boolean nothingElse =
        results.isEmpty()
            && leftOut.isEmpty()
            && inputs.stream().allMatch(input -> input.lines().isEmpty());
    boolean resolved =
        own.isEmpty()
            || inputs.stream()
                .filter(input -> !DependencyFileReader.isLock(input.path()))
                .flatMap(input -> input.file().files().stream())
                .anyMatch(RequirementsReader::isGeneratedByResolver);
    if (nothingElse && !resolved) {
      listener.warn(
          "only your own project is listed, so its dependencies are not verified; list them with uv export or pip-compile");
    }
    leftOut.addAll(entries(VerificationCoverage.Reason.OWN_PROJECT, own));
    return new VerificationCoverage(
        Optional.of(python.version()),
        List.copyOf(leftOut),
        List.copyOf(groups),
        nothingElse && resolved && !lackContent(inputs));
  }

  private static List<VerificationCoverage.LeftOut> entries(
      VerificationCoverage.Reason reason, List<String> names) {
    return names.stream().map(name -> new VerificationCoverage.LeftOut(reason, name)).toList();
  }

  private void warnOfHashes(Set<VerificationCoverage.LeftOut> leftOut) {
    List<VerificationCoverage.LeftOut> hashes =
        leftOut.stream().filter(one -> one.reason() == VerificationCoverage.Reason.HASH).toList();
    if (!hashes.isEmpty()) {
      listener.warn(
          "hashes not in any configured index, and so not verified: "
              + hashes.getFirst().name()
              + ResultAndFindingFormatter.andMore(hashes.size() - 1)
              + "; if you also install from another index, add it with --extra-index-url");
    }
  }

  private void warnOfGroups(Path file, SkippedDependencyReport omitted) {
    String synced =
        omitted.uvDefaultGroups().isEmpty()
            ? ""
            : " (uv sync installs " + String.join(", ", omitted.uvDefaultGroups()) + ")";
    listener.warn(
        "%s: dependency groups not verified: %s%s; add --all-groups"
            .formatted(file, String.join(", ", omitted.unselectedGroups()), synced));
  }

  private List<String> unlisted(List<DistributionFileId> artifacts) {
    List<RequirementLine> lines =
        inputs.stream()
            .filter(input -> !DependencyFileReader.isLock(input.path()))
            .flatMap(input -> input.lines().stream())
            .toList();
    SortedMap<ProjectName, ProjectName> unlisted =
        new UnlistedDependencyFinder(hosted, python.markers(), listener).find(lines, artifacts);
    List<String> own = ownProjects();
    unlisted.keySet().removeIf(name -> own.contains(name.value()));
    if (!unlisted.isEmpty()) {
      String names =
          unlisted.entrySet().stream()
              .map(one -> one.getKey() + " (for " + one.getValue() + ")")
              .collect(Collectors.joining(", "));
      listener.warn(
          "dependencies not listed, and so not verified: "
              + names
              + "; list them all with uv pip compile or pip-compile");
    }
    return unlisted.keySet().stream().map(ProjectName::value).toList();
  }
}
