package org.asaman.proof.policy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFinding.Check;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.proof.model.CheckNotRunResult;
import org.asaman.proof.model.FileExecutionRisk;
import org.asaman.proof.model.FindingFingerprint;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.GitRepositoryCheckResult.ProblemReason;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.RebuildCheckResult;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.VerificationStrictness;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.tree.ArchiveMemberPaths;

/// One reason why a wheel fails, as a user can accept it.
///
/// @param distributionFilename the wheel or source distribution that has it
/// @param finding empty for a cause
public record PolicyViolation(
    Check check,
    AcceptedFinding.Subject subject,
    String distributionFilename,
    Optional<VerificationFinding> finding) {

  /// These say nothing against a release's files, so a decision holds for later releases too.
  private static final Set<ProblemReason> PACKAGE_WIDE_REASONS =
      Set.of(
          ProblemReason.NO_REPOSITORY,
          ProblemReason.HOST_NOT_ALLOWED,
          ProblemReason.TOO_LARGE,
          ProblemReason.GENERATED);

  /// What keeps a wheel from the required result. The caller knows whether it may be accepted.
  static List<PolicyViolation> findWheelViolations(
      WheelVerificationResult wheel,
      WheelMatchLevel requiredLevel,
      VerificationStrictness strictness) {
    String filename = wheel.artifact().filename();
    String sha256 = wheel.artifact().sha256();
    WheelToSdistStageResult comparison = wheel.wheelComparison();
    Check check = comparison instanceof RebuildCheckResult ? Check.REBUILD : Check.QUICK;
    List<PolicyViolation> violations = new ArrayList<>();
    wheel.effectiveWheelComparison().findings().stream()
        .filter(VerificationFinding::isMismatch)
        .forEach(finding -> violations.add(fromFinding(check, finding, filename, sha256)));

    // With all those files accepted, the wheel may still not be good enough.
    if (wheel.hasCause(MismatchOrFailureCause.DIRECT_REFERENCE)) {
      String url = String.join(" ", comparison.remarks());
      violations.add(fromCause(Check.QUICK, MismatchOrFailureCause.DIRECT_REFERENCE, url, "", ""));
    } else if (wheel.hasCause(MismatchOrFailureCause.NO_SDIST)) {
      violations.add(fromCause(Check.QUICK, MismatchOrFailureCause.NO_SDIST, "", "", filename));
    } else if (!matchLevelIgnoringMismatches(comparison).isAtLeastAsGoodAs(requiredLevel)) {
      violations.add(
          switch (comparison) {
            case QuickCheckResult _ ->
                fromCause(Check.QUICK, VerificationResultLabel.TRACED, "", sha256, filename);
            case CheckNotRunResult _ when !comparison.causes().isEmpty() ->
                fromCause(Check.REBUILD, comparison.causes().getFirst(), "", sha256, filename);
            case CheckNotRunResult _, RebuildCheckResult _ ->
                fromCause(
                    Check.REBUILD, matchLevelIgnoringMismatches(comparison), "", sha256, filename);
          });
    }
    if (strictness.rejectsMachineCodeProof(comparison)) {
      violations.add(
          fromCause(
              Check.REBUILD, MismatchOrFailureCause.OTHER_INSTRUCTIONS, "", sha256, filename));
    }
    return violations;
  }

  /// The rank of an outcome without the files that make it differ.
  private static WheelMatchLevel matchLevelIgnoringMismatches(WheelToSdistStageResult comparison) {
    if (comparison instanceof QuickCheckResult quickCheck) {
      return VerificationPolicy.bestLevelWithoutRebuild(quickCheck.hasMachineCode());
    }
    return comparison.matchLevel() != WheelMatchLevel.DIFFERS
            || comparison.findings().stream().noneMatch(VerificationFinding::isMismatch)
        ? comparison.matchLevel()
        : comparison.findings().stream()
            .filter(finding -> !finding.isMismatch())
            .map(finding -> finding.category().matchLevel())
            .reduce(WheelMatchLevel.REPACKED, BinaryOperator.maxBy(Comparator.naturalOrder()));
  }

  /// What the release can do and the one before could not.
  static List<PolicyViolation> findUpdateViolations(WheelVerificationResult wheel) {
    return wheel.publication().newCapabilities().stream()
        .map(finding ->
            fromFinding(
                Check.UPDATE, finding, wheel.artifact().filename(), wheel.artifact().sha256()))
        .toList();
  }

  static List<PolicyViolation> findRepositoryViolations(GitRepositoryCheckResult repositoryResult) {
    GitRepositoryCheckResult.ComparedFile file = repositoryResult.comparedFileOrEmpty();
    return Stream.concat(
            repositoryResult.blockingFindings().stream()
                .map(finding ->
                    fromFinding(Check.REPOSITORY, finding, file.filename(), file.sha256())),
            repositoryResult.problems().stream()
                .map(problem -> fromRepositoryProblem(repositoryResult, problem)))
        .toList();
  }

  static PolicyViolation fromRepositoryProblem(
      GitRepositoryCheckResult repositoryResult,
      GitRepositoryCheckResult.RepositoryProblem problem) {
    GitRepositoryCheckResult.ComparedFile file = repositoryResult.comparedFileOrEmpty();
    boolean isPackageWide = PACKAGE_WIDE_REASONS.contains(problem.reason());
    String repositoryLocation =
        repositoryResult
            .source()
            .map(source ->
                source.repositoryUrl()
                    + source.commit().filter(_ -> !isPackageWide).map(" at "::concat).orElse(""))
            .orElse("");
    return fromCause(
        Check.REPOSITORY,
        problem.reason(),
        repositoryLocation,
        isPackageWide ? "" : file.sha256(),
        file.filename());
  }

  /// A finding that an earlier version stored has no digests, so it holds for its archive alone.
  private static PolicyViolation fromFinding(
      Check check, VerificationFinding finding, String filename, String archiveSha256) {
    AcceptedFinding.Subject subject =
        finding
            .fingerprint()
            .map(fingerprint -> createAcceptanceSubject(finding.type(), fingerprint, filename))
            .orElse(
                new AcceptedFinding.Cause(
                    finding.type().toString(), finding.path(), archiveSha256));
    return new PolicyViolation(check, subject, filename, Optional.of(finding));
  }

  /// A library is accepted by its content and name. Outside the wheel's own folder, a copy of it
  /// could replace that of another package.
  private static AcceptedFinding.Subject createAcceptanceSubject(
      FindingType findingType, FindingFingerprint fingerprint, String wheelFilename) {
    String packageName = ProjectName.normalize(wheelFilename.replaceFirst("-.*", ""));
    return BundledLibrary.fromPath(fingerprint.path())
        .filter(library ->
            findingType == FindingType.BUNDLED_LIBRARY
                && ProjectName.normalize(library.project()).equals(packageName))
        .<AcceptedFinding.Subject>map(_ ->
            new AcceptedFinding.Cause(
                findingType.toString(),
                BundledLibrary.originalName(ArchiveMemberPaths.fileName(fingerprint.path())),
                fingerprint.sha256()))
        .orElse(
            new AcceptedFinding.File(
                fingerprint.path(), fingerprint.sha256(), fingerprint.source()));
  }

  private static PolicyViolation fromCause(
      Check check, Enum<?> cause, String detail, String sha256, String distributionFilename) {
    return new PolicyViolation(
        check,
        new AcceptedFinding.Cause(cause.toString(), detail, sha256),
        distributionFilename,
        Optional.empty());
  }

  /// The name of its rule or cause.
  public String id() {
    return subject instanceof AcceptedFinding.Cause cause
        ? cause.id()
        : finding.orElseThrow().type().toString();
  }

  public AcceptedFinding toAcceptedFinding(ProjectName name, String reason) {
    return new AcceptedFinding(name, check, subject, distributionFilename, reason);
  }

  /// Whether a pattern covers it. A wildcard takes only what the source lacks, and nothing that
  /// starts with Python.
  public boolean matches(PathGlob pattern) {
    return subject instanceof AcceptedFinding.File(String path, String sha256, String sourceSha256)
        && canBeAcceptedByGlob()
        && (pattern.text().equals(path)
            || (sourceSha256.isEmpty() && !sha256.isEmpty() && pattern.matches(path)));
  }

  public boolean canBeAcceptedByGlob() {
    return subject instanceof AcceptedFinding.File
        && check != Check.UPDATE
        && finding
            .filter(fileFinding ->
                fileFinding.executionRisk() != FileExecutionRisk.STARTUP
                    && !FileExecutionRisk.mayRunAtPythonStartup(fileFinding.path()))
            .filter(fileFinding ->
                !fileFinding.path().matches("PKG-INFO|.*-info/.*")
                    && fileFinding.type() != FindingType.NOT_DECLARED_IN_COMMIT)
            .isPresent();
  }
}
