package org.asaman.proof.result.policy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFinding.Check;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.formats.wheel.FileKind;
import org.asaman.proof.result.DistributionFileId;
import org.asaman.proof.result.FileExecutionRisk;
import org.asaman.proof.result.FindingFingerprint;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.GitRepositoryCheckResult;
import org.asaman.proof.result.GitRepositoryCheckResult.ProblemReason;
import org.asaman.proof.result.QuickVerificationResult;
import org.asaman.proof.result.RebuildCheckResult;
import org.asaman.proof.result.VerificationFinding;
import org.asaman.proof.result.VerificationNotRunResult;
import org.asaman.proof.result.VerificationResultCause;
import org.asaman.proof.result.VerificationStrictness;
import org.asaman.proof.result.WheelMatchLevel;
import org.asaman.proof.result.WheelToSdistComparisonResult;
import org.asaman.proof.result.WheelVerificationResult;

/// A reason why a wheel fails verification. The user can waive a violation with `--accept`.
///
/// @param check the check that failed, such as `REBUILD`
/// @param subject what the violation is about, such as a file's path and hashes
/// @param distributionFilename the wheel or sdist in which the violation was found
/// @param finding the differing file; empty for a general problem, such as a missing sdist
/// @param release the new release, if the violation belongs to a dependency update. The user then
///   accepts the whole release instead of each violation
public record VerificationPolicyViolation(
    Check check,
    AcceptedFinding.Subject subject,
    String distributionFilename,
    Optional<VerificationFinding> finding,
    Optional<AcceptedFinding.LockedRelease> release) {

  /// Repository problems that concern a whole package rather than the files of one release.
  /// Accepting such a problem also covers later releases.
  private static final Set<ProblemReason> PACKAGE_WIDE_REASONS =
      Set.of(
          ProblemReason.NO_REPOSITORY,
          ProblemReason.HOST_NOT_ALLOWED,
          ProblemReason.TOO_LARGE,
          ProblemReason.GENERATED);

  /// Returns the reasons why the wheel does not match its source as closely as `requiredLevel`
  /// demands.
  static List<VerificationPolicyViolation> findWheelViolations(
      WheelVerificationResult wheel,
      WheelMatchLevel requiredLevel,
      VerificationStrictness strictness) {
    String filename = wheel.artifact().filename();
    String sha256 = wheel.artifact().sha256();
    WheelToSdistComparisonResult comparison = wheel.wheelComparison();
    Check check = comparison instanceof RebuildCheckResult ? Check.REBUILD : Check.QUICK;
    // The list may include violations that `--accept` must not waive. The caller has to check for
    // those.
    List<VerificationPolicyViolation> violations = new ArrayList<>();
    wheel.effectiveWheelComparison().findings().stream()
        .filter(VerificationFinding::isMismatch)
        .forEach(finding -> violations.add(fromFinding(check, finding, filename, sha256)));

    // Even if every differing file is accepted, the wheel can fail for a general reason, such as a
    // missing sdist.
    if (wheel.hasCause(VerificationResultCause.DIRECT_REFERENCE)) {
      String url = String.join(" ", comparison.remarks());
      violations.add(fromCause(Check.QUICK, VerificationResultCause.DIRECT_REFERENCE, url, "", ""));
    } else if (wheel.hasCause(VerificationResultCause.NO_SDIST)) {
      violations.add(fromCause(Check.QUICK, VerificationResultCause.NO_SDIST, "", "", filename));
    } else if (!computeLevelIgnoringMismatches(comparison).isAtLeastAsGoodAs(requiredLevel)) {
      violations.add(
          switch (comparison) {
            case QuickVerificationResult _ ->
                fromCause(Check.QUICK, VerificationResultLabel.TRACED, "", sha256, filename);
            case VerificationNotRunResult _ when !comparison.causes().isEmpty() ->
                fromCause(Check.REBUILD, comparison.causes().getFirst(), "", sha256, filename);
            case VerificationNotRunResult _, RebuildCheckResult _ ->
                fromCause(
                    Check.REBUILD,
                    computeLevelIgnoringMismatches(comparison),
                    "",
                    sha256,
                    filename);
          });
    }
    if (strictness.rejectsMachineCodeProof(comparison)) {
      violations.add(
          fromCause(
              Check.REBUILD, VerificationResultCause.OTHER_INSTRUCTIONS, "", sha256, filename));
    }
    return violations;
  }

  /// Returns the match level that the wheel would reach if the user accepted every mismatching
  /// file.
  private static WheelMatchLevel computeLevelIgnoringMismatches(
      WheelToSdistComparisonResult comparison) {
    if (comparison instanceof QuickVerificationResult quickCheck) {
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

  /// Returns a violation for each risky feature that a package update introduces, such as a new
  /// entry point.
  static List<VerificationPolicyViolation> findUpdateViolations(WheelVerificationResult wheel) {
    return wheel.publication().newCapabilities().stream()
        .map(finding ->
            fromFinding(
                Check.UPDATE, finding, wheel.artifact().filename(), wheel.artifact().sha256()))
        .toList();
  }

  static List<VerificationPolicyViolation> findRepositoryViolations(
      GitRepositoryCheckResult repositoryResult, DistributionFileId wheel) {
    GitRepositoryCheckResult.ComparedFile file = repositoryResult.comparedFileOrEmpty();
    return Stream.concat(
            repositoryResult.blockingFindings().stream()
                .map(finding ->
                    finding.type() == FindingType.NEW_IN_UPDATE
                        ? fromFinding(Check.UPDATE, finding, wheel.filename(), wheel.sha256())
                        : fromFinding(Check.REPOSITORY, finding, file.filename(), file.sha256())),
            repositoryResult.problems().stream()
                .map(problem -> fromRepositoryProblem(repositoryResult, problem)))
        .toList();
  }

  static VerificationPolicyViolation fromRepositoryProblem(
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

  /// Creates the policy violation for one differing file in the wheel or sdist named `filename`.
  private static VerificationPolicyViolation fromFinding(
      Check failedCheck, VerificationFinding finding, String filename, String archiveSha256) {
    // Findings stored by older asaman versions lack file hashes, so fall back to the hash of the
    // whole archive.
    AcceptedFinding.Subject subject =
        finding
            .fingerprint()
            .map(fingerprint -> createAcceptanceKey(finding.type(), fingerprint, filename))
            .orElse(
                new AcceptedFinding.Cause(
                    finding.type().toString(), finding.path(), archiveSha256));
    return new VerificationPolicyViolation(
        failedCheck, subject, filename, Optional.of(finding), Optional.empty());
  }

  /// Returns the key that `--accept` saves to recognize this finding in later runs, normally the
  /// file's path and hashes.
  private static AcceptedFinding.Subject createAcceptanceKey(
      FindingType findingType, FindingFingerprint fingerprint, String wheelFilename) {
    // A bundled library is keyed by name and hash, but only inside this package's library
    // directory. Elsewhere, the library could overwrite another package's copy.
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

  private static VerificationPolicyViolation fromCause(
      Check check, Enum<?> cause, String detail, String sha256, String distributionFilename) {
    return new VerificationPolicyViolation(
        check,
        new AcceptedFinding.Cause(cause.toString(), detail, sha256),
        distributionFilename,
        Optional.empty(),
        Optional.empty());
  }

  VerificationPolicyViolation withRelease(Optional<AcceptedFinding.LockedRelease> newRelease) {
    return new VerificationPolicyViolation(
        check, subject, distributionFilename, finding, newRelease);
  }

  /// Returns the keys under which `asaman-accepted.toml` may list this violation: `subject`, and
  /// the same subject with the hash that older asaman versions computed.
  Stream<AcceptedFinding.Subject> acceptableSubjects() {
    return Stream.concat(
        Stream.of(subject),
        finding.flatMap(VerificationFinding::fingerprint).stream()
            .flatMap(fingerprint ->
                fingerprint.legacySha256().stream()
                    .map(hash ->
                        new AcceptedFinding.File(fingerprint.path(), hash, fingerprint.source()))));
  }

  /// Returns the ID of the finding type or failure cause, such as `added-file` or `no-sdist`.
  public String id() {
    return subject instanceof AcceptedFinding.Cause cause
        ? cause.id()
        : finding.orElseThrow().type().toString();
  }

  /// Creates the `asaman-accepted.toml` entries that accept the violations. All violations of a
  /// dependency update share a single entry for the release.
  public static List<AcceptedFinding> acceptAll(
      ProjectName name, List<VerificationPolicyViolation> violations, String reason) {
    return violations.stream()
        .map(violation ->
            violation.release.isPresent()
                ? new AcceptedFinding(name, Check.UPDATE, violation.release.get(), "", reason)
                : new AcceptedFinding(
                    name,
                    violation.check,
                    violation.subject,
                    violation.distributionFilename,
                    reason))
        .distinct()
        .toList();
  }

  /// Creates `asaman-accepted.toml` entries that accept all files matching `pattern`. An entry
  /// applies to one kind of check, so one is created for each kind that occurs in `violations`.
  public static List<AcceptedFinding> acceptByPattern(
      ProjectName name,
      PathGlob pattern,
      List<VerificationPolicyViolation> violations,
      String reason) {
    return violations.stream()
        .map(VerificationPolicyViolation::check)
        .distinct()
        .map(check ->
            new AcceptedFinding(name, check, new AcceptedFinding.Paths(pattern), "", reason))
        .toList();
  }

  /// Returns true if the user can accept this violation with the given path pattern, such as
  /// `pkg/data/*.json`.
  public boolean matches(PathGlob pattern) {
    // Wildcards match only files that are absent from the source. No pattern matches a file that
    // runs at Python startup.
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
                    && !FileKind.mayRunAtPythonStartup(fileFinding.path()))
            .filter(fileFinding ->
                !fileFinding.path().matches("PKG-INFO|.*-info/.*")
                    && fileFinding.type() != FindingType.NOT_DECLARED_IN_COMMIT)
            .isPresent();
  }
}
