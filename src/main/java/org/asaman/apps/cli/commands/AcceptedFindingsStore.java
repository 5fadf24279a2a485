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
  private record Project(List<Path> inputs, Path file, List<AcceptedFinding> findings) {}

  private final List<Project> projects;
  private final VerificationPolicy policy;

  private AcceptedFindingsStore(List<Project> projects, VerificationPolicy policy) {
    this.projects = List.copyOf(projects);
    this.policy = policy;
  }

  /// Reads them as they are now. Inputs whose files lead to the same place are one project.
  ///
  /// @param settings a path beside those that count if no file is named
  static AcceptedFindingsStore read(
      VerifyTargets targets, Path settings, VerificationPolicy policy) {
    Map<Path, List<Path>> inputs = new LinkedHashMap<>();
    for (Path input : targets.files().isEmpty() ? List.of(settings) : targets.files()) {
      inputs.computeIfAbsent(PathCanonicalizer.of(of(input)), _ -> new ArrayList<>()).add(input);
    }
    List<Project> projects = new ArrayList<>();
    for (List<Path> group : inputs.values()) {
      Path file = of(group.getFirst());
      projects.add(new Project(group, file, AcceptedFindingsFile.read(file).findings()));
    }
    return new AcceptedFindingsStore(projects, policy);
  }

  /// Pairs the findings of each project with the packages that it lists in these targets. To decide
  /// on results, pass resolved targets.
  MultiProjectVerificationPolicy projects(VerifyTargets targets) {
    return new MultiProjectVerificationPolicy(
        policy,
        projects.stream()
            .map(project ->
                new MultiProjectVerificationPolicy.Own(
                    project.file(),
                    project.findings(),
                    wheel ->
                        projects.size() == 1
                            || project.inputs().stream()
                                .anyMatch(input -> targets.lists(input, wheel)),
                    name ->
                        project.inputs().stream()
                            .anyMatch(input ->
                                Files.isSymbolicLink(of(input))
                                    || targets
                                        .mayBeElsewhere(
                                            ProjectDependencyFiles.settingsLookupPath(input))
                                        .test(name))))
            .toList());
  }

  private static Path of(Path input) {
    return AcceptedFindingsFile.pathFor(ProjectDependencyFiles.settingsLookupPath(input));
  }

  /// A link stays a link. Its target was read as such a file, so no other file is overwritten.
  public static void write(Path file, List<AcceptedFinding> added, Set<AcceptedFinding> dropped) {
    if (added.isEmpty() && dropped.isEmpty()) {
      return;
    }
    byte[] text = AcceptedFindingsFile.read(file).renderWithChanges(added, dropped).getBytes(UTF_8);
    ExceptionTranslator.write(
        file,
        Hint.of("check its folder's permissions"),
        () -> AtomicFile.writeFollowingSymlink(file, out -> out.write(text)));
  }
}
