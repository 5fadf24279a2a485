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
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Identity;
import org.asaman.proof.model.NotRun;
import org.asaman.proof.model.RebuildOutcome;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.RepositoryOutcome.Reason;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.Screening;
import org.asaman.proof.model.Strictness;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.WheelOutcome;
import org.asaman.proof.tree.FilePaths;

/// One reason why a wheel fails, as a user can accept it.
///
/// @param seenIn the wheel or source distribution that has it
/// @param finding empty for a cause
public record Objection(
    Check check, AcceptedFinding.Subject subject, String seenIn, Optional<Finding> finding) {

  /// These say nothing against a release's files, so a decision holds for later releases too.
  private static final Set<Reason> OF_PACKAGE =
      Set.of(Reason.NO_REPOSITORY, Reason.HOST_NOT_ALLOWED, Reason.TOO_LARGE, Reason.GENERATED);

  /// What keeps a wheel from the required result. The caller knows whether it may be accepted.
  static List<Objection> ofWheel(VerificationResult wheel, Result require, Strictness strictness) {
    String filename = wheel.artifact().filename();
    String sha256 = wheel.artifact().sha256();
    WheelOutcome outcome = wheel.outcome();
    Check check = outcome instanceof RebuildOutcome ? Check.REBUILD : Check.QUICK;
    List<Objection> all = new ArrayList<>();
    wheel.deepestCheck().findings().stream()
        .filter(Finding::differs)
        .forEach(finding -> all.add(of(check, finding, filename, sha256)));

    // With all those files accepted, the wheel may still not be good enough.
    if (wheel.has(Cause.DIRECT_REFERENCE)) {
      String address = String.join(" ", outcome.remarks());
      all.add(cause(Check.QUICK, Cause.DIRECT_REFERENCE, address, "", ""));
    } else if (wheel.has(Cause.NO_SDIST)) {
      all.add(cause(Check.QUICK, Cause.NO_SDIST, "", "", filename));
    } else if (!withoutFiles(outcome).isAsGoodAs(require)) {
      all.add(
          switch (outcome) {
            case Screening _ ->
                cause(Check.QUICK, VerificationResultLabel.TRACED, "", sha256, filename);
            case NotRun _ when !outcome.causes().isEmpty() ->
                cause(Check.REBUILD, outcome.causes().getFirst(), "", sha256, filename);
            case NotRun _, RebuildOutcome _ ->
                cause(Check.REBUILD, withoutFiles(outcome), "", sha256, filename);
          });
    }
    if (strictness.refusesProof(outcome)) {
      all.add(cause(Check.REBUILD, Cause.OTHER_INSTRUCTIONS, "", sha256, filename));
    }
    return all;
  }

  /// The rank of an outcome without the files that make it differ.
  private static Result withoutFiles(WheelOutcome outcome) {
    if (outcome instanceof Screening screening) {
      return Policy.bestWithoutRebuild(screening.hasMachineCode());
    }
    return outcome.result() != Result.DIFFERS
            || outcome.findings().stream().noneMatch(Finding::differs)
        ? outcome.result()
        : outcome.findings().stream()
            .filter(finding -> !finding.differs())
            .map(finding -> finding.concern().result())
            .reduce(Result.REPACKED, BinaryOperator.maxBy(Comparator.naturalOrder()));
  }

  /// What the release can do and the one before could not.
  static List<Objection> ofUpdate(VerificationResult wheel) {
    return wheel.publication().news().stream()
        .map(finding ->
            of(Check.UPDATE, finding, wheel.artifact().filename(), wheel.artifact().sha256()))
        .toList();
  }

  static List<Objection> ofRepository(RepositoryOutcome outcome) {
    RepositoryOutcome.Compared file = outcome.file();
    return Stream.concat(
            outcome.files().stream()
                .map(finding -> of(Check.REPOSITORY, finding, file.filename(), file.sha256())),
            outcome.obstacles().stream().map(obstacle -> ofObstacle(outcome, obstacle)))
        .toList();
  }

  static Objection ofObstacle(RepositoryOutcome outcome, RepositoryOutcome.Obstacle obstacle) {
    RepositoryOutcome.Compared file = outcome.file();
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
  private static Objection of(Check check, Finding finding, String filename, String archive) {
    AcceptedFinding.Subject subject =
        finding
            .identity()
            .map(file -> subject(finding.rule(), file, filename))
            .orElse(
                new AcceptedFinding.Cause(finding.rule().toString(), finding.member(), archive));
    return new Objection(check, subject, filename, Optional.of(finding));
  }

  /// A library is accepted by its content and name. Outside the wheel's own folder, a copy of it
  /// could replace that of another package.
  private static AcceptedFinding.Subject subject(Rule rule, Identity file, String wheel) {
    String project = ProjectName.normalize(wheel.replaceFirst("-.*", ""));
    return BundledLibrary.fromPath(file.path())
        .filter(library ->
            rule == Rule.BUNDLED_LIBRARY
                && ProjectName.normalize(library.project()).equals(project))
        .<AcceptedFinding.Subject>map(_ ->
            new AcceptedFinding.Cause(
                rule.toString(),
                BundledLibrary.originalName(FilePaths.name(file.path())),
                file.sha256()))
        .orElse(new AcceptedFinding.File(file.path(), file.sha256(), file.source()));
  }

  private static Objection cause(
      Check check, Enum<?> id, String detail, String sha256, String seenIn) {
    return new Objection(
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
            .filter(
                file -> file.role() != FileRole.STARTUP && !FileRole.mayRunAtStart(file.member()))
            .filter(file ->
                !file.member().matches("PKG-INFO|.*-info/.*")
                    && file.rule() != Rule.NOT_DECLARED_IN_COMMIT)
            .isPresent();
  }
}
