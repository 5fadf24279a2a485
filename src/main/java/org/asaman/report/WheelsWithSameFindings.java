package org.asaman.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.check.result.DiffPreviewSelector;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.PolicyDecisionStatus;
import org.asaman.check.result.policy.VerificationPolicyDecision;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;

/// Wheels from one release that have the same verification findings, and so share one entry in a
/// report.
///
/// @param decision whether the wheels pass verification
/// @param message the description of the failure
/// @param findings the findings to show, most severe first; omits those accepted with `verify
///   --accept`
public record WheelsWithSameFindings(
    List<WheelVerificationVerdict> wheels,
    VerificationPolicyDecision<?> decision,
    VerificationResultLabel resultLabel,
    Message message,
    boolean messageDescribesFirstFinding,
    List<VerificationFinding> findings) {
  static final Comparator<WheelsWithSameFindings> WORST_FIRST =
      Comparator.comparing((WheelsWithSameFindings group) -> !group.hasDifferences())
          .thenComparing(group -> !group.firstResult().isAltered())
          .thenComparing(WheelsWithSameFindings::worstFinding, VerificationFinding.WORST_FIRST);

  /// Groups the items by key. Both the groups and their items keep the encounter order.
  static <T> Stream<List<T>> groupBy(Stream<T> items, Function<T, ?> keyExtractor) {
    Map<Object, List<T>> groups = new LinkedHashMap<>();
    items.forEach(
        item -> groups.computeIfAbsent(keyExtractor.apply(item), _ -> new ArrayList<>()).add(item));
    return groups.values().stream();
  }

  static Stream<WheelsWithSameFindings> groupFailingWheels(List<WheelVerificationVerdict> entries) {
    return groupBy(
            entries.stream().filter(entry -> entry.wheelDecision().fails()),
            entry -> of(List.of(entry)).groupingKey())
        .map(WheelsWithSameFindings::of);
  }

  /// Merges the groups that have the same release and verification result, even if their findings
  /// differ. A finding that would print like an earlier one is dropped.
  static List<WheelsWithSameFindings> mergeByRelease(List<WheelsWithSameFindings> groups) {
    // Repository comparisons and entries that need their own summary line stay separate.
    return groupBy(
            groups.stream(),
            group ->
                group.needsFailureMessage() || group.repositoryResult().isPresent()
                    ? group
                    : List.of(group.subject(), group.resultLabel))
        .map(WheelsWithSameFindings::merge)
        .toList();
  }

  private static WheelsWithSameFindings merge(List<WheelsWithSameFindings> groups) {
    WheelsWithSameFindings firstGroup = groups.getFirst();
    if (groups.size() == 1) {
      return firstGroup;
    }
    List<VerificationFinding> findings =
        groupBy(
                groups.stream().flatMap(group -> group.findings.stream()),
                finding ->
                    List.of(
                        VerificationFindingFormatter.formatHeadline(finding),
                        DiffPreviewSelector.selectLines(
                            finding, DiffPreviewSelector.MAX_LINES_IN_JSON)))
            .map(List::getFirst)
            .sorted(VerificationFinding.WORST_FIRST)
            .toList();
    return new WheelsWithSameFindings(
        groups.stream().flatMap(group -> group.wheels.stream()).toList(),
        firstGroup.decision,
        firstGroup.resultLabel,
        summarizeFindings(findings, findings.size()),
        true,
        findings);
  }

  static List<WheelsWithSameFindings> groupByRepositoryResult(
      List<WheelVerificationVerdict> entries) {
    return groupBy(
            entries.stream().filter(entry -> entry.repositoryDecision().isPresent()),
            entry -> List.of(entry.result().displayName(), entry.repositoryDecision()))
        .map(WheelsWithSameFindings::ofRepositoryCheck)
        .sorted(
            Comparator.comparing(
                group -> VerificationFindingFormatter.findHighestRisk(group.findings)))
        .toList();
  }

  private static WheelsWithSameFindings ofRepositoryCheck(List<WheelVerificationVerdict> wheels) {
    VerificationPolicyDecision<GitRepositoryCheckResult> decision =
        wheels.getFirst().repositoryDecision().orElseThrow();
    GitRepositoryCheckResult result = decision.remainingResult();
    List<GitRepositoryCheckResult.RepositoryProblem> problems = result.problems();
    List<VerificationFinding> findings = result.blockingFindings();
    if (problems.isEmpty()) {
      return new WheelsWithSameFindings(
          wheels,
          decision,
          result.label(),
          Message.of(result.summary()),
          !findings.isEmpty(),
          findings);
    }
    List<String> details = problems.stream().skip(1).map(problem -> problem.describe()).toList();
    List<Hint> hints =
        problems.stream()
            .flatMap(problem -> VerificationFailureHints.suggestForRepository(problem).stream())
            .toList();
    Message message = problems.getFirst().message().withDetails(details).withHints(hints);
    return new WheelsWithSameFindings(wheels, decision, result.label(), message, false, findings);
  }

  private static WheelsWithSameFindings of(List<WheelVerificationVerdict> groupWheels) {
    WheelVerificationResult wheel = groupWheels.getFirst().result();
    VerificationPolicyDecision<WheelToSdistComparisonResult> decision =
        groupWheels.getFirst().wheelDecision();
    List<VerificationFinding> findings =
        new ArrayList<>(decision.remainingResult().majorFindings());
    decision.acceptable().stream()
        .filter(violation -> violation.check() == AcceptedFinding.Check.UPDATE)
        .forEach(violation -> violation.finding().ifPresent(findings::add));
    findings.removeIf(finding ->
        wheel.matchLevel() == WheelMatchLevel.DIFFERS
            && finding.category().matchLevel() == WheelMatchLevel.REPACKED);
    findings.sort(VerificationFinding.WORST_FIRST);
    // The wheel's original summary could name a finding that the user has accepted, and must then
    // be replaced.
    boolean needsNewSummary =
        !decision.accepted().isEmpty()
            || findings.stream()
                .map(VerificationFinding::type)
                .anyMatch(
                    Set.of(FindingType.CHANGED_SINCE_ACCEPTED, FindingType.NEW_IN_UPDATE)
                        ::contains);
    WheelToSdistComparisonResult comparison = wheel.wheelComparison();
    boolean namesFirstFile =
        needsNewSummary
            && !decision.acceptable().isEmpty()
            && decision.acceptable().stream()
                .allMatch(violation -> violation.finding().isPresent());
    Message message;
    if (namesFirstFile) {
      message = summarizeFindings(findings, findings.size());
    } else if (wheel.update().filter(UpdateCheckResult::movesToUrl).isPresent()) {
      message =
          Message.of(
              "moves to git or a URL that the project has not used for it",
              Hint.of("check who controls the new source before you accept it"));
    } else if (comparison instanceof QuickVerificationResult quickCheck
        && (quickCheck.isExplainedBySdist() || (needsNewSummary && findings.isEmpty()))) {
      message = Message.of("only a rebuild can give the result that you require");
    } else {
      namesFirstFile = !findings.isEmpty() && isMainCauseOfFailure(comparison, findings.getFirst());
      message =
          addSdistAndVoteDetails(
              wheel,
              namesFirstFile
                  ? summarizeFindings(
                      findings, findings.stream().filter(VerificationFinding::isMismatch).count())
                  : comparison.explanation().orElse(Message.of(comparison.summary())));
    }
    return new WheelsWithSameFindings(
        groupWheels, decision, comparison.label(), message, namesFirstFile, findings);
  }

  /// Returns true if `finding` is the main reason why a wheel does not match its sdist.
  private static boolean isMainCauseOfFailure(
      WheelToSdistComparisonResult comparison, VerificationFinding finding) {
    return comparison.explanation().isEmpty()
        && (comparison instanceof QuickVerificationResult
            || comparison.matchLevel() == WheelMatchLevel.DIFFERS)
        && comparison.majorFindings().indexOf(finding) == 0
        && !VerificationFinding.isProvenExceptBundledLibraries(comparison.findings());
  }

  private static Message summarizeFindings(List<VerificationFinding> findings, long fileCount) {
    return Message.of(
        VerificationFindingFormatter.formatHeadline(findings.getFirst())
            + VerificationMessageFormatter.formatMoreFilesSuffix(fileCount - 1));
  }

  private static Message addSdistAndVoteDetails(WheelVerificationResult wheel, Message message) {
    List<String> details = new ArrayList<>();
    wheel
        .publication()
        .lastVersionWithSdist()
        .ifPresent(version -> details.add("version " + version + " had one"));
    wheel
        .builderResults()
        .filter(votes ->
            !votes.reachesQuorum()
                && (!votes.confirmingResults().isEmpty() || !votes.includesLocalRebuild()))
        .ifPresent(votes -> details.add(votes.toString()));
    return message.summary().isEmpty()
        ? message.withSummary(String.join("; ", details))
        : message.withDetails(details);
  }

  /// Returns a one-line description of the failure, including its causes and hints.
  String summary() {
    return repositoryResult()
        .map(GitRepositoryCheckResult::summary)
        .orElseGet(() -> VerificationMessageFormatter.toSummary(message));
  }

  String summaryWithoutHints() {
    return VerificationMessageFormatter.toSummary(message.withoutHints());
  }

  boolean canBeAccepted() {
    return !decision.acceptable().isEmpty();
  }

  DiffSideLabels diffLabels() {
    return repositoryResult().isPresent()
        ? DiffSideLabels.PUBLISHED_AND_SOURCE
        : DiffSideLabels.forWheel(firstResult());
  }

  private List<?> groupingKey() {
    List<VerificationFinding> comparableFindings =
        findings.stream().map(finding -> finding.withFingerprint(Optional.empty())).toList();
    return List.of(
        subject(),
        resultLabel,
        summary(),
        decision.status(),
        requirementLocation(),
        comparableFindings);
  }

  /// Returns the most severe finding, for sorting failures.
  private VerificationFinding worstFinding() {
    // A failure without findings, such as a moved Git tag, could hide any code. It therefore ranks
    // like a difference in machine code.
    List<VerificationFinding> candidates =
        findings.isEmpty() && repositoryResult().isEmpty()
            ? firstResult().effectiveWheelComparison().majorFindings()
            : findings;
    return candidates.isEmpty()
        ? VerificationFinding.of(FindingType.MACHINE_CODE, "")
        : candidates.getFirst();
  }

  private boolean hasDifferences() {
    return Set.of(
                VerificationResultLabel.DIFFERS,
                VerificationResultLabel.UNEXPLAINED,
                VerificationResultLabel.REPOSITORY_DIFFERS)
            .contains(resultLabel)
        || (resultLabel == VerificationResultLabel.UNKNOWN
            && !firstResult().effectiveWheelComparison().majorFindings().isEmpty());
  }

  WheelVerificationResult firstResult() {
    return wheels.getFirst().result();
  }

  DistributionFileId artifact() {
    return firstResult().artifact();
  }

  String subject() {
    return firstResult().displayName();
  }

  Optional<LineLocation> requirementLocation() {
    return firstResult().requirementLocation();
  }

  /// Returns true if the group's only problem is that the release has no sdist.
  boolean onlyLacksSdist() {
    return repositoryResult().isEmpty()
        && firstResult().hasCause(VerificationResultCause.NO_SDIST)
        && findings.isEmpty()
        && resultLabel == VerificationResultLabel.UNKNOWN
        && !isUnconfirmed();
  }

  /// Returns a remark for `verify --quick` reports that a build hook may have generated the wheel's
  /// unexpected files. Returns empty if the remark does not apply.
  Optional<String> formatBuildHookRemark() {
    if (!(decision.remainingResult() instanceof QuickVerificationResult quickCheck)
        || findings.isEmpty()) {
      return Optional.empty();
    }
    return quickCheck
        .buildHook()
        .map(
            "the source distribution has a build hook (%s), which may write such files"::formatted);
  }

  boolean isUnconfirmed() {
    return decision.status() == PolicyDecisionStatus.UNCONFIRMED;
  }

  /// Returns true if the findings alone do not explain the failure, so that a report must also
  /// print the failure message.
  boolean needsFailureMessage() {
    return !messageDescribesFirstFinding() || firstResult().builderResults().isPresent();
  }

  /// Returns the result of comparing the release with its Git repository, if this group reports on
  /// that comparison.
  Optional<GitRepositoryCheckResult> repositoryResult() {
    // The remaining result omits the findings that the user accepted.
    return decision.remainingResult() instanceof GitRepositoryCheckResult repositoryResult
        ? Optional.of(repositoryResult)
        : Optional.empty();
  }

  List<GitRepositoryCheckResult.RepositoryProblem> repositoryProblems() {
    return repositoryResult().map(GitRepositoryCheckResult::problems).orElse(List.of());
  }

  /// Returns a report line that names the Git repository and commit that the release was compared
  /// with, if any.
  Optional<String> formatRepositoryAndCommit() {
    return repositoryResult()
        .flatMap(GitRepositoryCheckResult::source)
        .map(commitSource -> "repository: " + commitSource.describe());
  }

  String checkedFileSha256OrEmpty() {
    return repositoryResult()
        .map(repositoryResult -> repositoryResult.comparedFileOrEmpty().sha256())
        .orElse(artifact().sha256());
  }

  /// Names the checked files for a report, such as `demo-1.0-py3-none-any.whl and 2 more wheels`.
  String formatFileNames() {
    if (repositoryResult().isPresent()) {
      return repositoryResult().get().comparedFileOrEmpty().filename();
    }
    if (wheels.size() == 1) {
      return artifact().filename();
    }
    long variantCount =
        wheels.stream().map(entry -> of(List.of(entry)).groupingKey()).distinct().count();
    return artifact().filename()
        + " and "
        + ProblemFormatter.pluralize(wheels.size() - 1, "more wheel")
        + (variantCount > 1 && !findings.isEmpty() ? ", whose findings are not all the same" : "");
  }
}
