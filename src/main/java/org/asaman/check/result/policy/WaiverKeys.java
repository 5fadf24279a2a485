package org.asaman.check.result.policy;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.check.result.StatedFact;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFinding.Check;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.gate.WaiverKey;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.FindingFingerprint;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.GitRepositoryCheckResult.ProblemReason;
import org.asaman.gate.facts.Observation;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.RebuildCheckResult;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationNotRunResult;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelToSdistComparisonResult;

/// Names what a stop is about, in the form that `asaman-accepted.toml` and the `allow` setting use.
/// Users store these names, so they must never change.
final class WaiverKeys {
  /// Repository problems that concern a whole package rather than the files of one release.
  /// Accepting such a problem also covers later releases.
  private static final Set<ProblemReason> PACKAGE_WIDE_REASONS =
      Set.of(
          ProblemReason.NO_REPOSITORY,
          ProblemReason.HOST_NOT_ALLOWED,
          ProblemReason.TOO_LARGE,
          ProblemReason.GENERATED);

  private WaiverKeys() {}

  /// Returns the key of an observation on the comparison of a wheel with its sdist.
  static WaiverKey ofWheelComparison(Observation seen, WheelVerificationResult wheel) {
    Optional<AcceptedFinding.Cause> fault = wheel.statedFact().flatMap(StatedFact::subject);
    if (fault.isPresent()) {
      // Only a run in which the wheel is new sees the fault. `--accept` keeps an entry of the
      // `UPDATE` check as long as its release is locked. No `allow` entry covers the fault.
      return new WaiverKey(
          Check.UPDATE,
          fault.get(),
          wheel.artifact().filename(),
          Optional.empty(),
          Optional.empty(),
          Set.of(),
          wheel.artifact().sha256());
    }
    if (seen.has(Fact.HAS_OTHER_INSTRUCTIONS)) {
      return ofCause(
          wheel,
          Check.REBUILD,
          VerificationResultCause.OTHER_INSTRUCTIONS,
          "",
          wheel.artifact().sha256());
    }
    return seen.finding()
        .map(finding -> ofWheelFile(wheel, finding))
        .orElseGet(() -> ofWheel(wheel));
  }

  private static WaiverKey ofWheelFile(WheelVerificationResult wheel, VerificationFinding finding) {
    DistributionFileId file = wheel.artifact();
    Check check =
        finding.type() == FindingType.NEW_IN_UPDATE
            ? Check.UPDATE
            : wheel.wheelComparison() instanceof RebuildCheckResult ? Check.REBUILD : Check.QUICK;
    return new WaiverKey(
        check,
        toSubject(finding, file.filename(), file.sha256()),
        file.filename(),
        Optional.of(finding),
        Optional.empty(),
        listResults(wheel),
        file.sha256());
  }

  /// Returns the key of the reason for which a wheel fails even if all its files are accepted, such
  /// as a missing sdist.
  private static WaiverKey ofWheel(WheelVerificationResult wheel) {
    WheelToSdistComparisonResult comparison = wheel.wheelComparison();
    String sha256 = wheel.artifact().sha256();
    if (wheel.hasCause(VerificationResultCause.DIRECT_REFERENCE)) {
      return ofCause(
          wheel,
          Check.QUICK,
          VerificationResultCause.DIRECT_REFERENCE,
          String.join(" ", comparison.remarks()),
          "");
    }
    if (wheel.hasCause(VerificationResultCause.NO_SDIST)) {
      return ofCause(wheel, Check.QUICK, VerificationResultCause.NO_SDIST, "", "");
    }
    return switch (comparison) {
      case QuickVerificationResult _ ->
          ofCause(wheel, Check.QUICK, VerificationResultLabel.TRACED, "", sha256);
      case VerificationNotRunResult _ when !comparison.causes().isEmpty() ->
          ofCause(wheel, Check.REBUILD, comparison.causes().getFirst(), "", sha256);
      case VerificationNotRunResult _, RebuildCheckResult _ ->
          ofCause(
              wheel,
              Check.REBUILD,
              WheelFacts.computeLevelIgnoringMismatches(comparison),
              "",
              sha256);
    };
  }

  private static WaiverKey ofCause(
      WheelVerificationResult wheel, Check check, Enum<?> cause, String detail, String sha256) {
    return new WaiverKey(
        check,
        new AcceptedFinding.Cause(cause.toString(), detail, sha256),
        wheel.artifact().filename(),
        Optional.empty(),
        Optional.empty(),
        listResults(wheel),
        wheel.artifact().sha256());
  }

  /// An `allow` entry for `differs` also covers a failure of `verify --quick`.
  private static Set<VerificationResultLabel> listResults(WheelVerificationResult wheel) {
    return Set.copyOf(
        wheel.wheelComparison() instanceof QuickVerificationResult quickCheck
            ? List.of(
                quickCheck.label(),
                WheelFacts.toMatchLevel(quickCheck).label(),
                VerificationResultLabel.DIFFERS)
            : List.of(
                wheel.matchLevel().label(), wheel.matchLevel().withoutMachineCodeProof().label()));
  }

  /// Returns the key of a finding or problem from the comparison with a commit. Returns empty if
  /// the observation has neither.
  ///
  /// @param release identifies the update, if the comparison belongs to one
  static Optional<WaiverKey> ofCommitComparison(
      Observation seen,
      GitRepositoryCheckResult comparison,
      DistributionFileId wheel,
      Optional<AcceptedFinding.LockedRelease> release) {
    GitRepositoryCheckResult.ComparedFile file = comparison.comparedFileOrEmpty();
    // An `allow` entry for `repository-differs` also covers `repository-unknown`.
    Set<VerificationResultLabel> results =
        EnumSet.of(
            VerificationResultLabel.REPOSITORY_DIFFERS,
            comparison
                .withProblems(seen.problem().stream().toList())
                .withFindings(
                    seen.finding().map(VerificationFinding::escalateMinor).stream().toList())
                .label());
    if (seen.has(Fact.REPOSITORY_HAS_VANISHED)) {
      // One entry covers the later releases too, as long as they keep the dead link.
      AcceptedFinding.Subject link =
          toSubject(
              new GitRepositoryCheckResult.RepositoryProblem(ProblemReason.NO_REPOSITORY, ""),
              comparison);
      return Optional.of(
          new WaiverKey(
              Check.REPOSITORY,
              link,
              file.filename(),
              Optional.empty(),
              Optional.empty(),
              results,
              file.sha256()));
    }
    boolean isAboutWheel =
        seen.finding().filter(finding -> finding.type() == FindingType.NEW_IN_UPDATE).isPresent();
    Check check = isAboutWheel ? Check.UPDATE : Check.REPOSITORY;
    String filename = isAboutWheel ? wheel.filename() : file.filename();
    return seen.finding()
        .map(finding -> toSubject(finding, filename, isAboutWheel ? wheel.sha256() : file.sha256()))
        .or(() -> seen.problem().map(problem -> toSubject(problem, comparison)))
        .map(subject ->
            new WaiverKey(
                check, subject, filename, seen.finding(), release, results, file.sha256()));
  }

  private static AcceptedFinding.Subject toSubject(
      GitRepositoryCheckResult.RepositoryProblem problem, GitRepositoryCheckResult comparison) {
    boolean isPackageWide = PACKAGE_WIDE_REASONS.contains(problem.reason());
    String repositoryLocation =
        comparison
            .source()
            .map(source ->
                source.repositoryUrl()
                    + source.commit().filter(_ -> !isPackageWide).map(" at "::concat).orElse(""))
            .orElse("");
    return new AcceptedFinding.Cause(
        problem.reason().toString(),
        repositoryLocation,
        isPackageWide ? "" : comparison.comparedFileOrEmpty().sha256());
  }

  private static AcceptedFinding.Subject toSubject(
      VerificationFinding finding, String filename, String archiveSha256) {
    // Findings stored by older asaman versions lack file hashes, so fall back to the hash of the
    // whole archive.
    return finding
        .fingerprint()
        .map(fingerprint -> createAcceptanceKey(finding.type(), fingerprint, filename))
        .orElse(
            new AcceptedFinding.Cause(finding.type().toString(), finding.path(), archiveSha256));
  }

  /// Returns the key that `--accept` saves to recognize this finding in later runs, normally the
  /// file's path and hashes.
  private static AcceptedFinding.Subject createAcceptanceKey(
      FindingType findingType, FindingFingerprint fingerprint, String wheelFilename) {
    // A bundled library is keyed by name and hash, but only inside this package's library
    // directory. Elsewhere, the library could overwrite another package's copy.
    String packageName = ProjectName.normalize(wheelFilename.replaceFirst("-.*", ""));
    String path = fingerprint.path();
    if (findingType == FindingType.BUNDLED_LIBRARY
        && BundledLibrary.fromPath(path)
            .filter(library -> ProjectName.normalize(library.project()).equals(packageName))
            .isPresent()) {
      String name = BundledLibrary.originalName(ArchiveMemberPaths.fileName(path));
      return new AcceptedFinding.Cause(findingType.toString(), name, fingerprint.sha256());
    }
    return new AcceptedFinding.File(path, fingerprint.sha256(), fingerprint.source());
  }
}
