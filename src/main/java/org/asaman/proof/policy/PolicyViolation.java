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
import org.asaman.proof.model.GitRepositoryCheckResult.Reason;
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
/// @param seenIn the wheel or source distribution that has it
/// @param finding empty for a cause
public record PolicyViolation(
    Check check,
    AcceptedFinding.Subject subject,
    String seenIn,
    Optional<VerificationFinding> finding) {

  /// These say nothing against a release's files, so a decision holds for later releases too.
  private static final Set<Reason> OF_PACKAGE =
      Set.of(Reason.NO_REPOSITORY, Reason.HOST_NOT_ALLOWED, Reason.TOO_LARGE, Reason.GENERATED);

  /// What keeps a wheel from the required result. The caller knows whether it may be accepted.
  static List<PolicyViolation> ofWheel(
      WheelVerificationResult wheel, WheelMatchLevel require, VerificationStrictness strictness) {
    String filename = wheel.artifact().filename();
    String sha256 = wheel.artifact().sha256();
    WheelToSdistStageResult outcome = wheel.outcome();
    Check check = outcome instanceof RebuildCheckResult ? Check.REBUILD : Check.QUICK;
    List<PolicyViolation> all = new ArrayList<>();
    wheel.deepestCheck().findings().stream()
        .filter(VerificationFinding::differs)
        .forEach(finding -> all.add(of(check, finding, filename, sha256)));

    // With all those files accepted, the wheel may still not be good enough.
    if (wheel.has(MismatchOrFailureCause.DIRECT_REFERENCE)) {
      String address = String.join(" ", outcome.remarks());
      all.add(cause(Check.QUICK, MismatchOrFailureCause.DIRECT_REFERENCE, address, "", ""));
    } else if (wheel.has(MismatchOrFailureCause.NO_SDIST)) {
      all.add(cause(Check.QUICK, MismatchOrFailureCause.NO_SDIST, "", "", filename));
    } else if (!withoutFiles(outcome).isAsGoodAs(require)) {
      all.add(
          switch (outcome) {
            case QuickCheckResult _ ->
                cause(Check.QUICK, VerificationResultLabel.TRACED, "", sha256, filename);
            case CheckNotRunResult _ when !outcome.causes().isEmpty() ->
                cause(Check.REBUILD, outcome.causes().getFirst(), "", sha256, filename);
            case CheckNotRunResult _, RebuildCheckResult _ ->
                cause(Check.REBUILD, withoutFiles(outcome), "", sha256, filename);
          });
    }
    if (strictness.refusesProof(outcome)) {
      all.add(
          cause(Check.REBUILD, MismatchOrFailureCause.OTHER_INSTRUCTIONS, "", sha256, filename));
    }
    return all;
  }

  /// The rank of an outcome without the files that make it differ.
  private static WheelMatchLevel withoutFiles(WheelToSdistStageResult outcome) {
    if (outcome instanceof QuickCheckResult screening) {
      return VerificationPolicy.bestWithoutRebuild(screening.hasMachineCode());
    }
    return outcome.result() != WheelMatchLevel.DIFFERS
            || outcome.findings().stream().noneMatch(VerificationFinding::differs)
        ? outcome.result()
        : outcome.findings().stream()
            .filter(finding -> !finding.differs())
            .map(finding -> finding.concern().result())
            .reduce(WheelMatchLevel.REPACKED, BinaryOperator.maxBy(Comparator.naturalOrder()));
  }

  /// What the release can do and the one before could not.
  static List<PolicyViolation> ofUpdate(WheelVerificationResult wheel) {
    return wheel.publication().news().stream()
        .map(finding ->
            of(Check.UPDATE, finding, wheel.artifact().filename(), wheel.artifact().sha256()))
        .toList();
  }

  static List<PolicyViolation> ofRepository(GitRepositoryCheckResult outcome) {
    GitRepositoryCheckResult.Compared file = outcome.file();
    return Stream.concat(
            outcome.files().stream()
                .map(finding -> of(Check.REPOSITORY, finding, file.filename(), file.sha256())),
            outcome.obstacles().stream().map(obstacle -> ofObstacle(outcome, obstacle)))
        .toList();
  }

  static PolicyViolation ofObstacle(
      GitRepositoryCheckResult outcome, GitRepositoryCheckResult.Obstacle obstacle) {
    GitRepositoryCheckResult.Compared file = outcome.file();
    boolean lasting = OF_PACKAGE.contains(obstacle.reason());
    String place =
        outcome
            .source()
            .map(source ->
                source.repository()
                    + source.commit().filter(_ -> !lasting).map(" at "::concat).orElse(""))
            .orElse("");
    return cause(
        Check.REPOSITORY, obstacle.reason(), place, lasting ? "" : file.sha256(), file.filename());
  }

  /// A finding that an earlier version stored has no digests, so it holds for its archive alone.
  private static PolicyViolation of(
      Check check, VerificationFinding finding, String filename, String archive) {
    AcceptedFinding.Subject subject =
        finding
            .identity()
            .map(file -> subject(finding.rule(), file, filename))
            .orElse(
                new AcceptedFinding.Cause(finding.rule().toString(), finding.member(), archive));
    return new PolicyViolation(check, subject, filename, Optional.of(finding));
  }

  /// A library is accepted by its content and name. Outside the wheel's own folder, a copy of it
  /// could replace that of another package.
  private static AcceptedFinding.Subject subject(
      FindingType rule, FindingFingerprint file, String wheel) {
    String project = ProjectName.normalize(wheel.replaceFirst("-.*", ""));
    return BundledLibrary.fromPath(file.path())
        .filter(library ->
            rule == FindingType.BUNDLED_LIBRARY
                && ProjectName.normalize(library.project()).equals(project))
        .<AcceptedFinding.Subject>map(_ ->
            new AcceptedFinding.Cause(
                rule.toString(),
                BundledLibrary.originalName(ArchiveMemberPaths.name(file.path())),
                file.sha256()))
        .orElse(new AcceptedFinding.File(file.path(), file.sha256(), file.source()));
  }

  private static PolicyViolation cause(
      Check check, Enum<?> id, String detail, String sha256, String seenIn) {
    return new PolicyViolation(
        check, new AcceptedFinding.Cause(id.toString(), detail, sha256), seenIn, Optional.empty());
  }

  /// The name of its rule or cause.
  public String id() {
    return subject instanceof AcceptedFinding.Cause cause
        ? cause.id()
        : finding.orElseThrow().rule().toString();
  }

  public AcceptedFinding accept(ProjectName name, String reason) {
    return new AcceptedFinding(name, check, subject, seenIn, reason);
  }

  /// Whether a pattern covers it. A wildcard takes only what the source lacks, and nothing that
  /// starts with Python.
  public boolean matches(PathGlob pattern) {
    return subject instanceof AcceptedFinding.File(String path, String sha256, String source)
        && allowsPattern()
        && (pattern.text().equals(path)
            || (source.isEmpty() && !sha256.isEmpty() && pattern.matches(path)));
  }

  public boolean allowsPattern() {
    return subject instanceof AcceptedFinding.File
        && check != Check.UPDATE
        && finding
            .filter(file ->
                file.role() != FileExecutionRisk.STARTUP
                    && !FileExecutionRisk.mayRunAtStart(file.member()))
            .filter(file ->
                !file.member().matches("PKG-INFO|.*-info/.*")
                    && file.rule() != FindingType.NOT_DECLARED_IN_COMMIT)
            .isPresent();
  }
}
