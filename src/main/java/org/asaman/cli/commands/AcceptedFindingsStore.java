package org.asaman.cli.commands;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.asaman.check.input.VerifyTargets;
import org.asaman.check.result.policy.MultiProjectVerificationPolicy;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.files.AtomicFile;

/// Reads and writes `asaman-accepted.toml`, which lists the verification findings that the user has
/// reviewed and accepted.
public record AcceptedFindingsStore(List<ProjectFindings> projects, VerificationPolicy policy) {
  record ProjectFindings(List<Path> inputs, Path file, List<AcceptedFinding> findings) {}

  /// Reads the `asaman-accepted.toml` of each project that is being verified.
  ///
  /// @param defaultProjectFile a file such as `pyproject.toml`, used to locate the project if
  ///   `targets` includes no lock or requirements file
  static AcceptedFindingsStore read(
      VerifyTargets targets, Path defaultProjectFile, VerificationPolicy policy) {
    // Lock and requirements files that share an `asaman-accepted.toml` count as one project.
    Map<Path, List<Path>> inputsByFindingsFile = new LinkedHashMap<>();
    for (Path input :
        targets.dependencyFiles().isEmpty()
            ? List.of(defaultProjectFile)
            : targets.dependencyFiles()) {
      inputsByFindingsFile
          .computeIfAbsent(PathCanonicalizer.of(resolveFindingsFile(input)), _ -> new ArrayList<>())
          .add(input);
    }
    List<ProjectFindings> projects = new ArrayList<>();
    for (List<Path> projectInputs : inputsByFindingsFile.values()) {
      Path file = resolveFindingsFile(projectInputs.getFirst());
      projects.add(
          new ProjectFindings(projectInputs, file, AcceptedFindingsFile.read(file).findings()));
    }
    return new AcceptedFindingsStore(List.copyOf(projects), policy);
  }

  /// Creates the policies that decide which wheels pass verification. An accepted finding applies
  /// only to the project that accepted it.
  ///
  /// @param targets must already hold the packages of each lock or requirements file, if the
  ///   policies are to evaluate results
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
                                Files.isSymbolicLink(resolveFindingsFile(input))
                                    || targets
                                        .mayBeListedInUnreadFiles(
                                            ProjectDependencyFiles.settingsLookupPath(input))
                                        .test(name))))
            .toList());
  }

  /// Creates the policy that `asaman sync --accept` uses for stopped updates. The policy never
  /// removes an entry from `asaman-accepted.toml`, because a sync checks too few wheels to prove
  /// that an entry is obsolete.
  static MultiProjectVerificationPolicy forUpdates(Path input, VerificationPolicy policy) {
    return new MultiProjectVerificationPolicy(
        policy,
        List.of(
            new MultiProjectVerificationPolicy.ProjectAcceptedFindings(
                resolveFindingsFile(input),
                policy.config().acceptedFindings(),
                _ -> true,
                _ -> true)));
  }

  static Path resolveFindingsFile(Path input) {
    return AcceptedFindingsFile.pathFor(ProjectDependencyFiles.settingsLookupPath(input));
  }

  /// Adds and removes entries in an `asaman-accepted.toml` file.
  public static void write(
      Path file, List<AcceptedFinding> addedFindings, Set<AcceptedFinding> droppedFindings) {
    if (addedFindings.isEmpty() && droppedFindings.isEmpty()) {
      return;
    }
    // The user or another run may have edited the file since this command read it.
    FileAccessTracker.forget(file);
    // The write follows symbolic links. If a link points to an unrelated file, parsing fails here,
    // before that file is overwritten.
    AtomicFile.writeFollowingSymlink(
        file, AcceptedFindingsFile.read(file).renderWithChanges(addedFindings, droppedFindings));
  }
}
