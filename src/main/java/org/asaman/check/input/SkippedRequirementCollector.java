package org.asaman.check.input;

import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.UnreviewedFile;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.SkippedDependencyReport;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.RequirementsReader;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.host.python.PythonInterpreter;

/// Collects the packages and files that an installer may install but that verification skipped,
/// such as unselected dependency groups.
public record SkippedRequirementCollector(
    List<InterpreterFilteredRequirements> inputs,
    PythonInterpreter python,
    PublishedDistributionFetcher fetcher,
    ProgressListener listener) {
  /// Throws if all inputs are empty requirements files. A failed `uv export`, for example, leaves
  /// an empty file.
  static void requireNonEmptyInputs(List<InterpreterFilteredRequirements> inputs) {
    if (areUnexpectedlyEmpty(inputs)) {
      throw AsamanException.badFile(
          inputs.getFirst().path(),
          "the file lists no package, so there is nothing to verify",
          Hint.of("check the command that wrote it, or pass a lock file"));
    }
  }

  /// Returns true if every input is a requirements file that seems to be empty by mistake.
  private static boolean areUnexpectedlyEmpty(List<InterpreterFilteredRequirements> inputs) {
    // A lock file is legitimately empty if the project has no dependencies.
    return !inputs.isEmpty()
        && inputs.stream()
            .allMatch(input ->
                !DependencyFileReader.isLock(input.path()) && input.file().isUnexpectedlyEmpty());
  }

  /// Returns the user's own projects that the requirements files list, such as `-e .`.
  private List<String> listWorkspaceProjects() {
    // Ignore lock files. Only a requirements file can list a project but omit its dependencies.
    return requirementsFiles()
        .flatMap(input -> input.file().lines().stream())
        .map(RequirementLine::target)
        .filter(RequirementTarget.WorkspaceProject.class::isInstance)
        .map(RequirementTarget::toString)
        .toList();
  }

  /// Returns a report of everything that was not verified, and warns the user about gaps such as
  /// skipped dependency groups.
  ///
  /// @param skippedFiles individual files that were not verified, such as wheels for other
  ///   platforms
  public VerificationScope reportSkippedItems(
      List<WheelVerificationResult> results, List<VerificationScope.SkippedItem> skippedFiles) {
    List<DistributionFileId> artifacts =
        results.stream().map(WheelVerificationResult::artifact).toList();
    Set<VerificationScope.SkippedItem> skippedEntries = new LinkedHashSet<>(skippedFiles);
    warnOfUnmatchedHashes(skippedEntries);
    Set<String> skippedGroups = new TreeSet<>();
    for (InterpreterFilteredRequirements input : inputs) {
      SkippedDependencyReport omissions = input.omissions();
      addAll(skippedEntries, VerificationScope.SkipReason.MARKER, omissions.byMarker());
      addAll(skippedEntries, VerificationScope.SkipReason.GROUP, omissions.byGroup());
      addAll(skippedEntries, VerificationScope.SkipReason.EXTRA, omissions.byExtra());
      skippedGroups.addAll(omissions.unselectedGroups());
      if (!omissions.unselectedGroups().isEmpty()) {
        warnOfSkippedGroups(input.path(), omissions);
      }
    }
    Set<String> unread = new TreeSet<>();
    List<String> unlisted = reportUnlistedDependencies(artifacts, unread);
    addAll(skippedEntries, VerificationScope.SkipReason.UNLISTED, unlisted);
    Set<String> verifiedNames =
        artifacts.stream().map(DistributionFileId::displayName).collect(Collectors.toSet());
    skippedEntries.removeIf(entry -> verifiedNames.contains(entry.name()));
    skippedFiles.stream()
        .filter(entry -> entry.reason() == VerificationScope.SkipReason.UNCHANGED)
        .forEach(entry ->
            skippedEntries.remove(
                new VerificationScope.SkippedItem(
                    VerificationScope.SkipReason.MARKER, entry.name())));
    List<String> workspaceProjects = listWorkspaceProjects();
    boolean hasNoDependencies =
        results.isEmpty()
            && skippedEntries.isEmpty()
            && inputs.stream().allMatch(input -> input.lines().isEmpty());
    boolean isFullyResolved =
        workspaceProjects.isEmpty()
            || requirementsFiles()
                .flatMap(input -> input.file().files().stream())
                .anyMatch(RequirementsReader::isGeneratedByResolver);
    if (hasNoDependencies && !isFullyResolved) {
      listener.warn(
          "only your own project is listed, so its dependencies are not verified",
          Hint.of("list them with `uv export` or `pip-compile`, and verify that file"));
    }
    addAll(skippedEntries, VerificationScope.SkipReason.OWN_PROJECT, workspaceProjects);
    return new VerificationScope(
            Optional.of(python.version()),
            List.copyOf(skippedEntries),
            List.copyOf(skippedGroups),
            hasNoDependencies && isFullyResolved && !areUnexpectedlyEmpty(inputs))
        .withUnreviewedFiles(findIncompleteFile(unlisted, unread));
  }

  /// Returns the requirements file for which an installer would add the `unlisted` packages, or may
  /// add dependencies of the `unread` releases. If the requirements have hashes, pip refuses to do
  /// that.
  private List<UnreviewedFile> findIncompleteFile(List<String> unlisted, Set<String> unread) {
    if ((unlisted.isEmpty() && unread.isEmpty())
        || requirementsFiles()
            .flatMap(input -> input.lines().stream())
            .anyMatch(line -> !line.hashes().isEmpty())) {
      return List.of();
    }
    return List.of(
        new UnreviewedFile(
            requirementsFiles().findFirst().orElseThrow().path().toString(),
            UnreviewedFile.Reason.INCOMPLETE,
            unlisted.isEmpty()
                ? "the dependencies of "
                    + ProblemFormatter.abbreviateList(List.copyOf(unread), 3)
                    + " could not be downloaded"
                : "it does not list " + ProblemFormatter.abbreviateList(unlisted, 3)));
  }

  private static void addAll(
      Set<VerificationScope.SkippedItem> items,
      VerificationScope.SkipReason reason,
      List<String> names) {
    names.forEach(name -> items.add(new VerificationScope.SkippedItem(reason, name)));
  }

  /// Returns the inputs that are requirements files, as opposed to locks.
  private Stream<InterpreterFilteredRequirements> requirementsFiles() {
    return inputs.stream().filter(input -> !DependencyFileReader.isLock(input.path()));
  }

  private void warnOfUnmatchedHashes(Set<VerificationScope.SkippedItem> skippedEntries) {
    List<VerificationScope.SkippedItem> hashes =
        skippedEntries.stream()
            .filter(entry -> entry.reason() == VerificationScope.SkipReason.HASH)
            .toList();
    if (!hashes.isEmpty()) {
      listener.warn(
          Message.of("some locked hashes were not verified")
              .withCause("no configured index has a file with these hashes")
              .withDetail(
                  hashes.getFirst().name()
                      + VerificationMessageFormatter.formatMoreFilesSuffix(hashes.size() - 1))
              .withHints(
                  Hint.of("if you also install from another index, pass `--extra-index-url`")));
    }
  }

  private void warnOfSkippedGroups(Path file, SkippedDependencyReport omissions) {
    listener.warn(
        "%s: dependency groups not verified: %s"
            .formatted(file, String.join(", ", omissions.unselectedGroups())),
        Hint.of("to verify them too, pass `--all-groups`"));
  }

  private List<String> reportUnlistedDependencies(
      List<DistributionFileId> artifacts, Set<String> unread) {
    List<RequirementLine> lines =
        requirementsFiles().flatMap(input -> input.lines().stream()).toList();
    SortedMap<ProjectName, ProjectName> dependentsByUnlistedName =
        new UnlistedDependencyFinder(fetcher, python.markers()).find(lines, artifacts, unread);
    List<String> workspaceProjects = listWorkspaceProjects();
    dependentsByUnlistedName.keySet().removeIf(name -> workspaceProjects.contains(name.value()));
    if (!dependentsByUnlistedName.isEmpty()) {
      List<String> details =
          dependentsByUnlistedName.entrySet().stream()
              .map(entry -> entry.getKey() + " (required by " + entry.getValue() + ")")
              .toList();
      listener.warn(
          Message.of("dependencies missing from your requirements were not verified")
              .withAbbreviatedDetails(details)
              .withHints(
                  Hint.of(
                      "list all dependencies with `uv pip compile` or `pip-compile --allow-unsafe`"),
                  Hint.of("to leave one out on purpose, give the other requirements hashes")));
    }
    return dependentsByUnlistedName.keySet().stream().map(ProjectName::value).toList();
  }
}
