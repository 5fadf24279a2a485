package org.asaman.proof.verify;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.Accepted;
import org.asaman.formats.config.Accepted.Check;
import org.asaman.formats.config.PathPattern;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.BundledLibrary;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.FileRole;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Identity;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.model.RepositoryOutcome.Reason;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.tree.FilePaths;

/// One reason why a wheel fails, as a user can accept it.
///
/// @param seenIn the wheel or source distribution that has it
/// @param finding empty for a cause
public record Objection(
    Check check, Accepted.Subject subject, String seenIn, Optional<Finding> finding) {
  private static final String BUNDLED = "bundled-library";

  /// These say nothing against a release's files, so a decision holds for later releases too.
  private static final Set<Reason> OF_PACKAGE =
      Set.of(Reason.NO_REPOSITORY, Reason.HOST_NOT_ALLOWED, Reason.TOO_LARGE, Reason.GENERATED);

  /// What keeps a wheel from the required result. The caller knows whether it may be accepted.
  static List<Objection> ofWheel(VerificationResult wheel, Result require) {
    Artifact artifact = wheel.artifact();
    Check check = wheel.result() == Result.UNKNOWN ? Check.QUICK : Check.REBUILD;
    Map<Boolean, List<Finding>> grave =
        wheel.findings().stream()
            .collect(
                Collectors.partitioningBy(finding -> finding.concern().result() == Result.DIFFERS));
    List<Objection> all = new ArrayList<>();
    grave
        .getOrDefault(true, List.of())
        .forEach(finding -> all.add(of(check, finding, artifact.filename(), artifact.sha256())));
    List<Cause> causes = wheel.rebuild().causes();
    Result rest =
        wheel
            .quick()
            .map(contents -> contents.hasMachineCode() ? Result.COMPILED : Result.REPACKED)
            .orElse(
                wheel.result() != Result.DIFFERS || all.isEmpty()
                    ? wheel.result()
                    : grave.getOrDefault(false, List.of()).stream()
                        .map(finding -> finding.concern().result())
                        .reduce(Result.REPACKED, BinaryOperator.maxBy(Comparator.naturalOrder())));
    if (causes.contains(Cause.DIRECT_REFERENCE)) {
      all.add(
          cause(
              Check.QUICK,
              Cause.DIRECT_REFERENCE,
              String.join(" ", wheel.rebuild().remarks()),
              "",
              ""));
    } else if (causes.contains(Cause.NO_SDIST)) {
      all.add(cause(Check.QUICK, Cause.NO_SDIST, "", "", artifact.filename()));
    } else if (rest.compareTo(require) > 0) {
      Object id =
          rest == Result.UNKNOWN && !causes.isEmpty()
              ? causes.getFirst()
              : wheel.quick().isPresent() ? "traced" : rest;
      all.add(
          cause(
              wheel.quick().isPresent() ? Check.QUICK : Check.REBUILD,
              id,
              "",
              artifact.sha256(),
              artifact.filename()));
    }
    return all;
  }

  /// What the release can do and the one before could not.
  static List<Objection> ofUpdate(VerificationResult wheel) {
    return wheel.publication().news().stream()
        .map(finding ->
            of(Check.UPDATE, finding, wheel.artifact().filename(), wheel.artifact().sha256()))
        .toList();
  }

  static List<Objection> ofRepository(RepositoryOutcome outcome) {
    RepositoryOutcome.Compared file =
        outcome.compared().orElse(new RepositoryOutcome.Compared("", ""));
    return Stream.concat(
            outcome.files().stream()
                .map(finding -> of(Check.REPOSITORY, finding, file.filename(), file.sha256())),
            outcome.obstacles().stream().map(obstacle -> ofObstacle(outcome, obstacle)))
        .toList();
  }

  static Objection ofObstacle(RepositoryOutcome outcome, RepositoryOutcome.Obstacle obstacle) {
    RepositoryOutcome.Compared file =
        outcome.compared().orElse(new RepositoryOutcome.Compared("", ""));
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
    Accepted.Subject subject =
        finding
            .identity()
            .map(file -> subject(finding.rule(), file, filename))
            .orElse(new Accepted.Cause(finding.rule().toString(), finding.member(), archive));
    return new Objection(check, subject, filename, Optional.of(finding));
  }

  /// A library is accepted by its content and name. Outside the wheel's own folder, a copy of it
  /// could replace that of another package.
  private static Accepted.Subject subject(Rule rule, Identity file, String wheel) {
    String project = ProjectName.normalise(wheel.replaceFirst("-.*", ""));
    return BundledLibrary.at(file.path())
        .filter(library ->
            rule == Rule.BUNDLED_LIBRARY
                && ProjectName.normalise(library.project()).equals(project))
        .<Accepted.Subject>map(_ ->
            new Accepted.Cause(
                BUNDLED, BundledLibrary.originalName(FilePaths.name(file.path())), file.sha256()))
        .orElse(new Accepted.File(file.path(), file.sha256(), file.source()));
  }

  private static Objection cause(
      Check check, Object id, String detail, String sha256, String seenIn) {
    return new Objection(
        check, new Accepted.Cause(id.toString(), detail, sha256), seenIn, Optional.empty());
  }

  public Accepted accept(ProjectName name, String reason) {
    return new Accepted(name, check, subject, seenIn, reason);
  }

  /// Whether a pattern covers it. A wildcard takes only what the source lacks, and nothing that
  /// starts with Python.
  public boolean matches(PathPattern pattern) {
    return subject instanceof Accepted.File(String path, String sha256, String source)
        && allowsPattern()
        && (pattern.text().equals(path)
            || (source.isEmpty() && !sha256.isEmpty() && pattern.matches(path)));
  }

  public boolean allowsPattern() {
    return subject instanceof Accepted.File
        && check != Check.UPDATE
        && finding
            .filter(file ->
                file.role() != FileRole.STARTUP
                    && !file.member().matches("(?s).*\\.pth|(.*/)?(site|user)customize[./].*"))
            .filter(file ->
                !file.member().matches("PKG-INFO|.*-info/.*")
                    && file.rule() != Rule.NOT_DECLARED_IN_COMMIT)
            .isPresent();
  }
}
