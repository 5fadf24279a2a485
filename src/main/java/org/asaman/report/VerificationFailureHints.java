package org.asaman.report;

import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.recipe.BuildInputOrigin;
import org.asaman.formats.config.PackageSettingsFile;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.rebuild.service.WheelVerificationService;

/// The hints that a report prints after the verification failures.
///
/// @param fixes suggested next steps, such as adding a repository URL to the settings
/// @param ruleIds the sections of `docs/rules.md` that explain the failures, most severe first
/// @param acceptHint present if the user can accept at least one failure with `--accept`
record VerificationFailureHints(Set<Hint> fixes, Set<String> ruleIds, Optional<Hint> acceptHint) {
  static VerificationFailureHints forReport(VerificationReport report) {
    List<WheelsWithSameFindings> failures = report.failures();
    Set<Hint> fixes = new LinkedHashSet<>();
    failures.stream()
        .map(group -> suggestRebuild(group, report))
        .filter(hints -> !hints.isEmpty())
        .findFirst()
        .ifPresent(fixes::addAll);
    fixes.addAll(suggestRepositorySettings(report));
    Set<String> ruleIds = new LinkedHashSet<>();
    for (WheelsWithSameFindings group : failures) {
      group.findings().forEach(finding -> ruleIds.add(finding.type().toString()));
      group.repositoryProblems().forEach(obstacle -> ruleIds.add(obstacle.reason().toString()));

      if (group.findings().isEmpty() && group.repositoryResult().isEmpty()) {
        WheelVerificationResult wheel = group.firstResult();
        wheel.wheelComparison().causes().forEach(cause -> ruleIds.add(cause.toString()));
      }
    }

    ruleIds.removeIf(id -> FindingTypeDocumentation.findById(id).isEmpty());
    return new VerificationFailureHints(
        fixes,
        ruleIds,
        Optional.of(report.command().with("--accept").toHint("to review and accept findings, run"))
            .filter(_ -> failures.stream().anyMatch(WheelsWithSameFindings::canBeAccepted)));
  }

  /// Suggests a command that rebuilds a wheel which failed the quick comparison with its sdist.
  /// Returns no hints if a rebuild cannot help. Unless the user passed `--quick`, the wheel must
  /// also be buildable on this machine.
  static List<Hint> suggestRebuild(WheelsWithSameFindings group, VerificationReport report) {
    if (!rebuildMayHelp(group)) {
      return List.of();
    }
    if (report.command().has("--quick")) {
      return List.of(
          report.command().withoutQuick().toHint("to see if a rebuild explains it, run"));
    }
    Optional<Release> release = group.artifact().release();
    if (release.isEmpty()
        || !isBuildableHere(group.firstResult())
        || !group.firstResult().hasLockStatus(BuildInputOrigin.LockStatus.PUBLISHED)) {
      return List.of();
    }
    String purpose = "to see if a rebuild explains it, install a compiler and run";
    return List.of(
        Hint.command(purpose, "asaman", "verify", release.get()),
        Hint.of("if that rebuild matches, accept the finding"));
  }

  private static boolean rebuildMayHelp(WheelsWithSameFindings group) {
    return group.firstResult().wheelComparison() instanceof QuickVerificationResult
        && (group.repositoryResult().isEmpty()
            || !group.findings().stream()
                .allMatch(finding ->
                    finding.existsInReference() || finding.type() == FindingType.NEW_IN_UPDATE));
  }

  /// Returns false if the wheel is for another platform, or if its build has already failed.
  static boolean isBuildableHere(WheelVerificationResult wheel) {
    return !wheel.hasCause(VerificationResultCause.BUILD_FAILS)
        && wheel.artifact().wheelName().stream()
            .flatMap(name -> name.tags().stream())
            .anyMatch(WheelVerificationService::isBuildableOnThisMachine);
  }

  /// Returns advice for a failed comparison with a git repository, such as asking the maintainers
  /// to push a missing tag.
  static Optional<Hint> suggestForRepository(GitRepositoryCheckResult.RepositoryProblem problem) {
    // Problems that a setting can fix get no advice here, because `suggestRepositorySettings`
    // covers them.
    return Optional.ofNullable(
            switch (problem.reason()) {
              case OTHER_REPOSITORY ->
                  "check that the project really moved before you install this release";
              case NOT_ON_BRANCH -> "review that commit before you install this release";
              case TAG_MOVED -> "find out why the tag changed before you install this release";
              case OLDER_COMMIT -> "check that this release has the fixes that you rely on";
              case NO_COMMIT -> "ask the maintainers to push the tag of this release";
              case GENERATED ->
                  "review the release's files, or ask its maintainers how they are generated";
              case UNREACHABLE, SUBMODULE ->
                  problem.repositoryNotFound()
                      ? "find out why the repository is gone, or whether it needs a login"
                      : "check that git can reach the host, and run again";
              case UNREADABLE -> "report it to the publisher, or use another version";
              case NO_REPOSITORY, NEW_REPOSITORY, HOST_NOT_ALLOWED, TOO_LARGE -> null;
            })
        .map(Hint::of);
  }

  static List<Hint> suggestRepositorySettings(VerificationReport report) {
    PackageSettingsFile file = report.settingsFile();
    Map<String, String> repositories = new TreeMap<>();
    Map<String, String> movedRepositories = new TreeMap<>();
    Map<String, String> localClones = new TreeMap<>();
    Set<String> hosts = new TreeSet<>();
    for (WheelsWithSameFindings group : report.failures()) {
      String name = group.artifact().normalizedName();
      if (mayHaveMoved(group)) {
        movedRepositories.put(name, "URL");
      }
      for (GitRepositoryCheckResult.RepositoryProblem problem : group.repositoryProblems()) {
        switch (problem.reason()) {
          case NO_REPOSITORY, OTHER_REPOSITORY, NEW_REPOSITORY -> repositories.put(name, "URL");
          case HOST_NOT_ALLOWED ->
              findHttpsHost(problem.detail())
                  .ifPresentOrElse(hosts::add, () -> repositories.put(name, "URL"));
          case TOO_LARGE -> localClones.put(name, "/path/to/clone");
          case UNREACHABLE -> {
            if (problem.isUnanswered()) {
              localClones.put(name, "/path/to/clone");
            }
          }
          default -> {}
        }
      }
    }
    List<Hint> hints = new ArrayList<>();
    BiConsumer<String, Map<String, String>> addTableHint =
        (purpose, entries) -> {
          if (!entries.isEmpty()) {
            hints.add(file.tableHint(purpose, List.of("verify", "repositories"), entries));
          }
        };
    movedRepositories.keySet().removeAll(repositories.keySet());
    addTableHint.accept("if you know the right repository", repositories);
    addTableHint.accept("if the project has moved to another repository", movedRepositories);
    addTableHint.accept("to use a local clone", localClones);
    if (!hosts.isEmpty()) {
      hints.add(file.verifyHint("if you trust the host", "repository-hosts", List.copyOf(hosts)));
    }
    return hints;
  }

  /// Returns true if the project may have moved: the repository from its metadata does not exist,
  /// or has no commit that matches the release. This happens when new maintainers release from a
  /// fork and forget to update the URL.
  private static boolean mayHaveMoved(WheelsWithSameFindings group) {
    GitRepositoryCheckResult result = group.repositoryResult().orElse(null);
    if (result == null || result.source().isEmpty()) {
      return false;
    }
    GitRepositoryCheckResult.SourceRevision source = result.source().get();
    return source.urlSource() != GitRepositoryCheckResult.RepositoryUrlSource.SETTINGS
        && (result.isRepositoryNotFound()
            || result.problems().stream()
                .anyMatch(
                    problem -> problem.reason() == GitRepositoryCheckResult.ProblemReason.NO_COMMIT)
            || (source.tag().isEmpty()
                && result.blockingFindings().stream()
                    .anyMatch(VerificationFinding::isModifiedFile)));
  }

  private static Optional<String> findHttpsHost(String repositoryUrl) {
    return ExceptionTranslator.tryParse(() -> URI.create(repositoryUrl))
        .filter(url -> "https".equals(url.getScheme()))
        .map(URI::getHost);
  }
}
