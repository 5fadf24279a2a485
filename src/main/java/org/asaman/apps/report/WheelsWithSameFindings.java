package org.asaman.apps.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.LineLocation;
import org.asaman.proof.result.DistributionFileId;
import org.asaman.proof.result.FindingPreviewLineSelector;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.MismatchOrFailureCause;
import org.asaman.proof.result.QuickCheckResult;
import org.asaman.proof.result.ResultAndFindingFormatter;
import org.asaman.proof.result.VerificationFinding;
import org.asaman.proof.result.WheelMatchLevel;
import org.asaman.proof.result.WheelToSdistStageResult;
import org.asaman.proof.result.WheelVerificationResult;
import org.asaman.proof.result.policy.PolicyDecisionStatus;
import org.asaman.proof.result.policy.VerificationPolicyDecision;
import org.asaman.proof.result.policy.ViolationsByAcceptance;
import org.asaman.proof.result.policy.WheelWithPolicyDecisions;

/// A group of wheels from one release that have the same verification result and findings. Reports
/// show the group as a single entry.
///
/// @param findings the findings that the user has not accepted, most severe first
public record WheelsWithSameFindings(
    List<WheelWithPolicyDecisions> wheels,
    VerificationPolicyDecision<?> decision,
    VerificationResultLabel resultLabel,
    String summary,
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

  static Stream<WheelsWithSameFindings> groupFailingWheels(List<WheelWithPolicyDecisions> entries) {
    return groupBy(
            entries.stream().filter(entry -> entry.wheelDecision().fails()),
            entry -> of(List.of(entry)).groupingKey())
        .map(WheelsWithSameFindings::of);
  }

  /// Merges groups with the same release and result label, and drops duplicate findings. Repository
  /// comparisons and groups that need their own summary line stay separate.
  static List<WheelsWithSameFindings> mergeByRelease(List<WheelsWithSameFindings> groups) {
    return groupBy(
            groups.stream(),
            group ->
                group.needsSummary() || group.repositoryResult().isPresent()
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
                        FindingExcerptFormatter.formatHeadline(finding),
                        FindingPreviewLineSelector.selectLines(
                            finding, FindingPreviewLineSelector.MAX_LINES_IN_JSON)))
            .map(List::getFirst)
            .sorted(VerificationFinding.WORST_FIRST)
            .toList();
    return new WheelsWithSameFindings(
        groups.stream().flatMap(group -> group.wheels.stream()).toList(),
        firstGroup.decision,
        firstGroup.resultLabel,
        FindingExcerptFormatter.formatHeadline(findings.getFirst())
            + ResultAndFindingFormatter.formatMoreFilesSuffix(findings.size() - 1),
        findings);
  }

  static List<WheelsWithSameFindings> groupByRepositoryResult(
      List<WheelWithPolicyDecisions> entries) {
    return groupBy(
            entries.stream().filter(entry -> entry.repositoryDecision().isPresent()),
            entry -> List.of(entry.result().displayName(), entry.repositoryDecision()))
        .map(groupWheels -> {
          VerificationPolicyDecision<GitRepositoryCheckResult> decision =
              groupWheels.getFirst().repositoryDecision().orElseThrow();
          GitRepositoryCheckResult repositoryResult = decision.remainingResult();
          return new WheelsWithSameFindings(
              groupWheels,
              decision,
              repositoryResult.label(),
              repositoryResult.summary(),
              repositoryResult.blockingFindings());
        })
        .sorted(Comparator.comparing(group -> FindingExcerptFormatter.highestRisk(group.findings)))
        .toList();
  }

  private static WheelsWithSameFindings of(List<WheelWithPolicyDecisions> groupWheels) {
    WheelVerificationResult wheel = groupWheels.getFirst().result();
    VerificationPolicyDecision<WheelToSdistStageResult> decision =
        groupWheels.getFirst().wheelDecision();
    List<VerificationFinding> findings =
        new ArrayList<>(decision.remainingResult().findingsWithoutNotes());
    decision.violations().unacceptedViolations().stream()
        .filter(violation -> violation.check() == AcceptedFinding.Check.UPDATE)
        .forEach(violation -> violation.finding().ifPresent(findings::add));
    findings.removeIf(finding ->
        wheel.matchLevel() == WheelMatchLevel.DIFFERS
            && finding.category().matchLevel() == WheelMatchLevel.REPACKED);
    findings.sort(VerificationFinding.WORST_FIRST);
    return new WheelsWithSameFindings(
        groupWheels,
        decision,
        wheel.wheelComparison().label(),
        formatSummary(wheel, decision.violations(), findings),
        findings);
  }

  /// Returns a one-line summary of the wheel's failure. The wheel's original summary is replaced
  /// when it could name a finding that the user has accepted.
  private static String formatSummary(
      WheelVerificationResult wheel,
      ViolationsByAcceptance violations,
      List<VerificationFinding> findings) {
    boolean needsNewSummary =
        !violations.acceptedViolations().isEmpty()
            || findings.stream()
                .map(VerificationFinding::type)
                .anyMatch(
                    Set.of(FindingType.CHANGED_SINCE_ACCEPTED, FindingType.NEW_IN_UPDATE)
                        ::contains);
    if (needsNewSummary
        && !violations.unacceptedViolations().isEmpty()
        && violations.unacceptedViolations().stream()
            .allMatch(violation -> violation.finding().isPresent())) {
      return FindingExcerptFormatter.formatHeadline(findings.getFirst())
          + ResultAndFindingFormatter.formatMoreFilesSuffix(findings.size() - 1);
    }
    if (wheel.wheelComparison() instanceof QuickCheckResult quickCheck
        && (quickCheck.isExplainedBySdist() || (needsNewSummary && findings.isEmpty()))) {
      return "only a rebuild can give the result that you require: run without --quick";
    }
    List<String> parts = new ArrayList<>(List.of(wheel.summary()));
    wheel
        .publication()
        .lastVersionWithSdist()
        .ifPresent(version -> parts.add(version + " had one"));
    wheel
        .votes()
        .filter(votes ->
            !votes.reachesQuorum()
                && (!votes.confirmingVotes().isEmpty() || !votes.includesLocalRebuild()))
        .ifPresent(votes -> parts.add(votes.toString()));
    parts.remove("");
    return String.join("; ", parts);
  }

  private List<?> groupingKey() {
    List<VerificationFinding> comparableFindings =
        findings.stream().map(finding -> finding.withFingerprint(Optional.empty())).toList();
    return List.of(
        subject(),
        resultLabel,
        summary,
        decision.status(),
        requirementLocation(),
        comparableFindings);
  }

  /// Returns the most severe finding, for sorting. A failure without findings, such as a moved git
  /// tag, could hide any code and so ranks as a machine code finding.
  private VerificationFinding worstFinding() {
    List<VerificationFinding> candidates =
        findings.isEmpty() && repositoryResult().isEmpty()
            ? firstResult().effectiveWheelComparison().findingsWithoutNotes()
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
            && !firstResult().effectiveWheelComparison().findingsWithoutNotes().isEmpty());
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
        && firstResult().hasCause(MismatchOrFailureCause.NO_SDIST)
        && findings.isEmpty()
        && resultLabel == VerificationResultLabel.UNKNOWN
        && !isUnconfirmed();
  }

  /// Returns a note that the sdist has a build hook, which may have generated the reported files.
  /// Applies only to wheels that were checked without a rebuild.
  Optional<String> formatBuildHookNote() {
    return decision.remainingResult() instanceof QuickCheckResult quickCheck && !findings.isEmpty()
        ? quickCheck
            .buildHook()
            .map(name ->
                "the source distribution has a build hook ("
                    + name
                    + "), which may write such files")
        : Optional.empty();
  }

  boolean isUnconfirmed() {
    return decision.status() == PolicyDecisionStatus.UNCONFIRMED;
  }

  /// Returns true if the summary starts with the headline of the first finding.
  boolean summaryNamesFirstFile() {
    return !findings.isEmpty()
        && summary.startsWith(FindingExcerptFormatter.formatHeadline(findings.getFirst()));
  }

  /// Returns true if the summary has information that the list of findings lacks, so a report must
  /// print both.
  boolean needsSummary() {
    return !summaryNamesFirstFile() || firstResult().votes().isPresent();
  }

  /// Returns the result of the comparison with the git repository, without accepted findings.
  /// Returns empty if this group compares wheels with their sdist instead.
  Optional<GitRepositoryCheckResult> repositoryResult() {
    return decision.remainingResult() instanceof GitRepositoryCheckResult repositoryResult
        ? Optional.of(repositoryResult)
        : Optional.empty();
  }

  List<GitRepositoryCheckResult.RepositoryProblem> repositoryObstacles() {
    return repositoryResult().map(GitRepositoryCheckResult::problems).orElse(List.of());
  }

  /// Returns a report line that names the compared git repository and commit, if any.
  Optional<String> formatRepositoryAndCommit() {
    return repositoryResult()
        .flatMap(GitRepositoryCheckResult::source)
        .map(commitSource -> "repository: " + commitSource.describe());
  }

  /// Returns the SHA-256 hash of the compared wheel or sdist, or an empty string if unknown.
  String sha256() {
    return repositoryResult()
        .map(repositoryResult -> repositoryResult.comparedFileOrEmpty().sha256())
        .orElse(artifact().sha256());
  }

  /// Returns the compared file's name, with a suffix such as `and 2 more wheels` if several wheels
  /// were compared.
  String formatFileNames() {
    String otherWheelsSuffix =
        wheels.size() == 1
            ? ""
            : " and "
                + ProblemFormatter.pluralize(wheels.size() - 1, "more wheel")
                + (wheels.stream().map(entry -> of(List.of(entry)).groupingKey()).distinct().count()
                            > 1
                        && !findings.isEmpty()
                    ? ", whose findings are not all the same; -v shows each"
                    : "");
    return repositoryResult()
        .map(repositoryResult -> repositoryResult.comparedFileOrEmpty().filename())
        .orElse(artifact().filename() + otherWheelsSuffix);
  }
}
