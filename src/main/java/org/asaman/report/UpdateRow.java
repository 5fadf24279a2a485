package org.asaman.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.check.result.PackageChange;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.UpdateDescription;
import org.asaman.check.result.UpdateRemark;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.AcceptedFindingsUpdatePlanner;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.gate.Outcome;
import org.asaman.gate.Reason;
import org.asaman.gate.Verdict;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryProblem;
import org.asaman.gate.facts.GitRepositoryCheckResult.SourceRevision;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationFindingDetail.Wait;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.gate.facts.VerificationResultCause;

/// One row in the table of package updates that `asaman review`, `asaman sync` and `asaman verify`
/// print.
///
/// @param wheels the results for the new release's files, or for a requirement that pins no release
/// @param stops the failures that stopped the update, which are printed below the row
/// @param change how the lock's entry has changed; empty if the old lock is unknown
public record UpdateRow(
    WheelVerificationResult firstResult,
    Outcome outcome,
    List<WheelVerificationVerdict> wheels,
    List<WheelsWithSameFindings> stops,
    Optional<PackageChange> change) {
  private static final int SHORT_COMMIT_CHARS = 7;
  private static final int MAX_TAG_CHARS = 20;

  /// Returns a row for each package update: first the stopped ones, then unchecked, then passed.
  static List<UpdateRow> listAll(VerificationRunResult run, List<WheelsWithSameFindings> failures) {
    List<UpdateRow> rows = new ArrayList<>();
    WheelsWithSameFindings.groupBy(
            run.evaluatedWheels().stream().filter(wheel -> wheel.result().update().isPresent()),
            wheel -> wheel.result().displayName())
        .forEach(wheels -> rows.add(of(wheels, failures, run.coverage().changes())));

    rows.sort(
        Comparator.comparing(UpdateRow::outcome)
            .thenComparing(row -> row.listRemarks().isEmpty())
            .thenComparing(UpdateRow::name));
    return List.copyOf(rows);
  }

  private static UpdateRow of(
      List<WheelVerificationVerdict> wheels,
      List<WheelsWithSameFindings> failures,
      List<PackageChange> changes) {
    WheelVerificationResult result = wheels.getFirst().result();
    return new UpdateRow(
        result,
        wheels.stream().anyMatch(WheelVerificationVerdict::fails)
            ? Outcome.STOPPED
            : wheels.getFirst().updateOutcome().orElseThrow(),
        wheels,
        WheelsWithSameFindings.mergeByRelease(
            failures.stream()
                .filter(group -> group.subject().equals(result.displayName()) && isInRow(group))
                .toList()),
        changes.stream().filter(change -> describes(change, result.artifact())).findFirst());
  }

  private static boolean describes(PackageChange change, DistributionFileId file) {
    return change.kind() != PackageChange.Kind.REMOVED
        && change.name().value().equals(file.normalizedName())
        && file.release()
            .map(release -> release.version().withoutLocal())
            .equals(change.after().map(Version::withoutLocal));
  }

  /// Returns true if `failure` is printed in the table of updates, below its package's row.
  /// Failures of a rebuild or of `--repository` are printed after the table instead.
  static boolean isInRow(WheelsWithSameFindings failure) {
    WheelVerificationResult result = failure.firstResult();
    return result
        .update()
        .filter(update ->
            failure.repositoryResult().isPresent()
                ? result.repositoryCheck().isEmpty()
                : update.coversQuickCheck() || update.comparison().comparedFile().isEmpty())
        .isPresent();
  }

  /// Returns a line such as `4 updates: 2 passed, 1 unchecked, 1 stopped`.
  static String formatTotals(List<UpdateRow> rows) {
    return ProblemFormatter.pluralize(rows.size(), "update")
        + ": "
        + Stream.of(Outcome.PASSED, Outcome.UNCHECKED, Outcome.STOPPED)
            .filter(outcome -> count(rows, outcome) > 0)
            .map(outcome -> count(rows, outcome) + " " + outcome)
            .collect(Collectors.joining(", "));
  }

  static long count(List<UpdateRow> rows, Outcome outcome) {
    return rows.stream().filter(row -> row.outcome == outcome).count();
  }

  String name() {
    return firstResult.artifact().name();
  }

  String displayName() {
    return firstResult.displayName();
  }

  /// Returns the check of the update. [#listAll] creates rows only for results that have one.
  private UpdateCheckResult update() {
    return firstResult.update().orElseThrow();
  }

  UpdateDescription description() {
    return update().description();
  }

  /// Returns the package's version before the update, or empty if the package is new.
  Optional<Version> previous() {
    return update()
        .previous()
        .filter(_ -> !description().isNewPackage())
        .or(() -> change.flatMap(PackageChange::before));
  }

  /// Returns the kind of change. The versions that were compared come before those of the locks.
  PackageChange.Kind kind() {
    Optional<Version> version = firstResult.artifact().release().map(Release::version);
    if (previous().isPresent() && version.isPresent()) {
      return PackageChange.Kind.between(previous().get(), version.get());
    }
    PackageChange.Kind locked = change.map(PackageChange::kind).orElse(PackageChange.Kind.CHANGED);
    return description().isNewPackage() && locked != PackageChange.Kind.MOVED
        ? PackageChange.Kind.ADDED
        : locked;
  }

  /// Returns why and until when this update waits, if its age is the only reason that it stops.
  Optional<Wait> findWait() {
    List<Optional<Wait>> waits =
        wheels.stream()
            .filter(WheelVerificationVerdict::fails)
            .map(WheelVerificationVerdict::findWait)
            .toList();
    return waits.stream()
        .filter(_ -> !waits.contains(Optional.empty()))
        .flatMap(Optional::stream)
        .max(Comparator.comparing(Wait::end));
  }

  /// Returns the rows that share one line, because they would all say only `machine code`.
  static List<UpdateRow> listFolded(List<UpdateRow> rows) {
    List<UpdateRow> folded = rows.stream().filter(UpdateRow::hasOnlyMachineCode).toList();
    return folded.size() > 1 ? folded : List.of();
  }

  String formatRelease() {
    return DisplayTextSanitizer.escape(displayName());
  }

  boolean hasOnlyMachineCode() {
    return outcome == Outcome.UNCHECKED
        && update().obstacle().isEmpty()
        && files().stream()
            .filter(file -> file.outcome() == Outcome.UNCHECKED)
            .allMatch(file -> file.reason().isAboutMachineCode())
        && kind() == PackageChange.Kind.UPGRADED
        && !isAccepted()
        && listRemarks().isEmpty()
        && listChangeDetails().isEmpty();
  }

  boolean isForDevelopment() {
    return change.filter(PackageChange::isForDevelopment).isPresent();
  }

  /// Returns a sentence for each change that the row's cells do not show, such as another source.
  List<String> listChangeDetails() {
    // A remark already names a lost sdist if the index has none.
    boolean hasRemark =
        description().remarks().stream()
            .anyMatch(remark -> remark.kind() == UpdateRemark.Kind.LOST_SDIST);
    return change
        .map(found -> PackageChangeFormatter.listDetails(found, /* namesSdist= */ !hasRemark))
        .orElse(List.of());
  }

  Optional<SourceRevision> source() {
    return update().comparison().source();
  }

  /// Returns the texts of the columns: result, name, versions, size, and the commit or the reason.
  List<String> cells() {
    return Stream.of(
            outcome.toString(),
            name(),
            formatVersions(),
            description()
                .size()
                .filter(size -> size.addedLines() + size.removedLines() > 0)
                .map(size -> "+" + size.addedLines() + " -" + size.removedLines())
                .orElse(""),
            formatCommit() + (isForDevelopment() ? ", dev only" : ""))
        .map(DisplayTextSanitizer::escape)
        .toList();
  }

  private String formatVersions() {
    String version = firstResult.artifact().version();
    Optional<String> arrow =
        previous().filter(_ -> !version.isEmpty()).map(old -> old + " -> " + version);
    Stream<String> parts =
        switch (kind()) {
          case ADDED -> Stream.of("new", version);
          case MOVED -> Stream.of("moved", version);
          case DOWNGRADED -> Stream.of(arrow.orElse(version), "downgrade");
          case UPGRADED, REMOVED -> Stream.of(arrow.orElse(version));
          case CHANGED -> Stream.of(version, isSameRelease() ? "other files" : "");
        };
    return parts.filter(part -> !part.isEmpty()).collect(Collectors.joining(", "));
  }

  private boolean isSameRelease() {
    return previous().isPresent()
        && previous().equals(firstResult.artifact().release().map(Release::version));
  }

  private String formatCommit() {
    if (firstResult.hasCause(VerificationResultCause.DIRECT_REFERENCE)) {
      return "not from an index";
    }
    if (firstResult.artifact().release().isEmpty()) {
      return "not pinned";
    }
    if (firstResult.hasCause(VerificationResultCause.NO_ANSWER)) {
      return "index unreachable";
    }
    Optional<RepositoryProblem> obstacle = update().obstacle();
    List<String> reasons =
        Stream.concat(
                obstacle.map(UpdateRow::formatObstacle).stream(),
                UpdatedFilesFormatter.listGaps(files()).stream()
                    .filter(_ ->
                        obstacle.isEmpty()
                            && (outcome == Outcome.UNCHECKED || findWait().isPresent())))
            .toList();
    return (isAccepted() ? "accepted, " : "")
        + (reasons.isEmpty() ? formatRevision(source().orElseThrow()) : String.join(", ", reasons));
  }

  private boolean isAccepted() {
    return outcome != Outcome.STOPPED
        && (!listAcceptanceReasons().isEmpty()
            || files().stream().anyMatch(file -> file.reason() == Reason.ACCEPTED));
  }

  /// Returns the result for each file inside the new release's archives, most serious first.
  List<Verdict> files() {
    return wheels.getFirst().updatedFiles();
  }

  /// Returns why the update could not be fully checked, as an ID for the JSON report. A problem
  /// with the git repository takes precedence over the reason of the first unchecked file.
  Optional<String> findUncheckedReason() {
    return update()
        .obstacle()
        .map(problem -> problem.reason().toString())
        .or(() ->
            files().stream()
                .filter(file -> file.outcome() == Outcome.UNCHECKED)
                .findFirst()
                .map(file -> file.reason().toString()));
  }

  private static String formatRevision(SourceRevision source) {
    return source
        .tag()
        .filter(tag -> tag.length() <= MAX_TAG_CHARS)
        .map("tag "::concat)
        .orElseGet(
            () -> "commit " + source.commit().orElseThrow().substring(0, SHORT_COMMIT_CHARS));
  }

  private static String formatObstacle(RepositoryProblem problem) {
    return switch (problem.reason()) {
      case NO_REPOSITORY -> "names no repository";
      case NEW_REPOSITORY, OTHER_REPOSITORY -> "unconfirmed repository";
      case HOST_NOT_ALLOWED -> "unknown code host";
      case UNREACHABLE, SUBMODULE ->
          problem.repositoryNotFound() ? "repository not found" : "repository unreachable";
      case TOO_LARGE -> "repository too large";
      case UNREADABLE -> "could not be read";
      case NO_COMMIT, GENERATED, NOT_ON_BRANCH, TAG_MOVED, OLDER_COMMIT -> "no matching commit";
    };
  }

  /// Returns the remarks for the `new:` lines, which inform the reviewer but do not stop the
  /// update.
  List<String> listRemarks() {
    return Stream.concat(
            wheels.stream()
                .filter(wheel ->
                    wheel.verdicts().noneMatch(verdict -> verdict.reason() == Reason.YANKED))
                .flatMap(wheel -> wheel.result().publication().yankReason().stream())
                .map("yanked: "::concat),
            WheelsWithSameFindings.groupBy(
                    description().remarks().stream()
                        .filter(remark ->
                            remark.kind() != UpdateRemark.Kind.RECENT || findWait().isEmpty())
                        .sorted(Comparator.comparing(UpdateRemark::kind)),
                    remark ->
                        remark.kind() == UpdateRemark.Kind.UNREADABLE_MODULE
                            ? remark.kind()
                            : remark)
                .map(group ->
                    group.getFirst().describe()
                        + VerificationMessageFormatter.formatMoreFilesSuffix(group.size() - 1)))
        .distinct()
        .toList();
  }

  /// Returns the `reason` texts that the user gave when accepting or allowing this update's
  /// findings.
  List<String> listAcceptanceReasons() {
    return wheels.stream()
        .flatMap(wheel -> wheel.repositoryDecision().stream())
        .flatMap(decision ->
            Stream.concat(
                decision.accepted().values().stream().map(AcceptedFinding::reason),
                decision.allowEntries().stream().map(VerificationConfig.AllowEntry::reason)))
        .distinct()
        .toList();
  }

  /// Returns a new finding that shows how `finding`'s file changed since the previous release.
  /// Returns empty if there is no such diff, or if `finding` is about new behavior of the code.
  Optional<VerificationFinding> compareWithPrevious(VerificationFinding finding) {
    return Optional.ofNullable(description().diffs().get(finding.path()))
        .filter(_ -> finding.newBehavior().isEmpty())
        .map(diff ->
            new VerificationFinding(FindingType.CHANGED_FILE, finding.path(), true, true, diff));
  }

  /// Returns the labels for the diff from [#compareWithPrevious]: the new and the old version
  /// number, or `new` and `old` if the version is unchanged.
  DiffSideLabels versionLabels() {
    return isSameRelease()
        ? new DiffSideLabels("new", "old")
        : new DiffSideLabels(
            firstResult.artifact().version(),
            update().previous().map(Version::toString).orElse("old"));
  }

  /// Returns a hint with the `asaman diff` command that compares the old and the new version.
  ///
  /// @param options the options that make that command read the same lock file and indexes
  Optional<Hint> diffHint(List<String> options) {
    if (previous().isEmpty() || isSameRelease() || description().size().isEmpty()) {
      return Optional.empty();
    }
    String oldRelease = name() + "==" + previous().orElseThrow();
    String newRelease = name() + "==" + firstResult.artifact().version();
    List<String> command = new ArrayList<>(List.of("asaman", "diff", oldRelease, newRelease));
    command.addAll(options);
    return Optional.of(Hint.command("to read an update, run", command));
  }

  /// Returns the URL at which a code host such as GitHub compares the old and the new release's
  /// commit.
  Optional<String> compareUrl() {
    Optional<String> oldCommit = description().previousCommit();
    Optional<String> newCommit = source().flatMap(SourceRevision::commit);
    return oldCommit.isEmpty() || newCommit.isEmpty()
        ? Optional.empty()
        : CommitComparisonUrl.of(
            source().orElseThrow().repositoryUrl(), oldCommit.get(), newCommit.get());
  }

  /// Returns the entries to add to `asaman-accepted.toml` so that this update passes.
  List<AcceptedFinding> suggestEntries(String reason) {
    if (stops.stream().noneMatch(WheelsWithSameFindings::canBeAccepted)) {
      // Return before parsing `name()`, which may be a whole requirement such as `demo>=1`.
      return List.of();
    }
    return AcceptedFindingsUpdatePlanner.acceptAll(
        ProjectName.of(name()),
        AcceptedFindingsUpdatePlanner.findAcceptable(
            stops.stream().flatMap(stop -> stop.wheels().stream()).toList()),
        reason);
  }
}
