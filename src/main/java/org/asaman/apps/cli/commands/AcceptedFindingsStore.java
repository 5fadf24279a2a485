package org.asaman.apps.cli.commands;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.asaman.engine.host.files.AtomicFile;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.proof.input.VerifyTargets;
import org.asaman.proof.policy.MultiProjectVerificationPolicy;
import org.asaman.proof.policy.VerificationPolicy;

/// Finds and writes the files of accepted findings that belong to the targets of a run.
public final class AcceptedFindingsStore {
  private record ProjectFindings(List<Path> inputs, Path file, List<AcceptedFinding> findings) {}

  private final List<ProjectFindings> projects;
  private final VerificationPolicy policy;

  private AcceptedFindingsStore(List<ProjectFindings> projects, VerificationPolicy policy) {
    this.projects = List.copyOf(projects);
    this.policy = policy;
  }

  /// Reads them as they are now. Inputs whose files lead to the same place are one project.
  ///
  /// @param fallbackInput a path beside those that count if no file is named
  static AcceptedFindingsStore read(
      VerifyTargets targets, Path fallbackInput, VerificationPolicy policy) {
    Map<Path, List<Path>> inputsByFindingsFile = new LinkedHashMap<>();
    for (Path input :
        targets.dependencyFiles().isEmpty() ? List.of(fallbackInput) : targets.dependencyFiles()) {
      inputsByFindingsFile
          .computeIfAbsent(PathCanonicalizer.of(findingsFileFor(input)), _ -> new ArrayList<>())
          .add(input);
    }
    List<ProjectFindings> projects = new ArrayList<>();
    for (List<Path> projectInputs : inputsByFindingsFile.values()) {
      Path file = findingsFileFor(projectInputs.getFirst());
      projects.add(
          new ProjectFindings(projectInputs, file, AcceptedFindingsFile.read(file).findings()));
    }
    return new AcceptedFindingsStore(projects, policy);
  }

  /// Pairs the findings of each project with the packages that it lists in these targets. To decide
  /// on results, pass resolved targets.
  MultiProjectVerificationPolicy createProjectPolicies(VerifyTargets targets) {
    return new MultiProjectVerificationPolicy(
        policy,
        projects.stream()
            .map(project ->
                new MultiProjectVerificationPolicy.ProjectAcceptedFindings(
                    project.file(),
                    project.findings(),
                    wheel ->
                        projects.size() == 1
                            || project.inputs().stream()
                                .anyMatch(input -> targets.listsRelease(input, wheel)),
                    name ->
                        project.inputs().stream()
                            .anyMatch(input ->
                                Files.isSymbolicLink(findingsFileFor(input))
                                    || targets
                                        .mayBeListedInUnreadFiles(
                                            ProjectDependencyFiles.settingsLookupPath(input))
                                        .test(name))))
            .toList());
  }

  private static Path findingsFileFor(Path input) {
    return AcceptedFindingsFile.pathFor(ProjectDependencyFiles.settingsLookupPath(input));
  }

  /// A link stays a link. Its target was read as such a file, so no other file is overwritten.
  public static void write(
      Path file, List<AcceptedFinding> addedFindings, Set<AcceptedFinding> droppedFindings) {
    if (addedFindings.isEmpty() && droppedFindings.isEmpty()) {
      return;
    }
    byte[] content =
        AcceptedFindingsFile.read(file)
            .renderWithChanges(addedFindings, droppedFindings)
            .getBytes(UTF_8);
    ExceptionTranslator.write(
        file,
        Hint.of("check its folder's permissions"),
        () -> AtomicFile.writeFollowingSymlink(file, out -> out.write(content)));
  }
}
