package org.asaman.sync.verify;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.project.WheelWithBuildRecord;
import org.asaman.sync.read.WheelFile;

/// Collects the errors that `asaman verify wheels` finds in the files that a sync generated. The
/// user cannot waive these errors with `--accept`, except those from [#addUnlisted] and the stops
/// among those from [#addAll].
final class GeneratedFileErrors {

  private final List<WheelVerificationResult> results = new ArrayList<>();

  void add(Path file, Message problem) {
    results.add(
        WheelVerificationResult.ofSyncOutputMismatch(
            DistributionFileId.ofName(DisplayTextSanitizer.escape(file.toString())), problem));
  }

  void add(Path file, Problem problem) {
    add(file, describe(problem));
  }

  /// Describes a problem for a report line that already names the outdated file.
  static Message describe(Problem problem) {
    return problem instanceof Problem.Outdated(_, Message message, List<String> differences)
        ? differences.isEmpty()
            ? message
            : message.withCause(ProblemFormatter.abbreviateList(differences, 3))
        : ProblemFormatter.message(problem);
  }

  void add(Release release, Problem problem) {
    add(release, ProblemFormatter.message(problem));
  }

  void add(Release release, Message problem) {
    results.add(
        WheelVerificationResult.ofSyncOutputMismatch(DistributionFileId.of(release), problem));
  }

  void addAll(List<WheelVerificationResult> failures) {
    results.addAll(failures);
  }

  /// Adds an error for a wheel whose sdist or published file is no longer on the index. The user
  /// can accept the error only for this exact wheel hash, because there may be no source left to
  /// verify another wheel against.
  void addUnlisted(WheelFile wheel, DistributionFile lockedFile) {
    results.add(WheelVerificationResult.ofWithdrawn(wheel.id(), lockedFile.filename()));
  }

  /// Adds an error for an outdated, git-ignored wheel that an earlier sync left behind. Its content
  /// is not suspect, but the wheel directory needs another sync before an installer can use it.
  void addOutdated(Path wheel) {
    results.add(
        WheelVerificationResult.ofFailure(
            DistributionFileId.ofName(DisplayTextSanitizer.escape(wheel.toString())),
            WheelMatchLevel.UNKNOWN,
            Message.of("the wheel is outdated")
                .withCause("git ignores it, and it is left over from an earlier sync")
                .withHints(Hint.command("to update your wheels, run", "asaman", "sync")),
            VerificationResultCause.NOT_IN_PLAN));
  }

  /// Adds an error for a rebuilt wheel whose hash differs from the one in the verified file.
  void addWrongHash(WheelWithBuildRecord rebuilt, Path verifiedFile) {
    results.add(
        WheelVerificationResult.ofFailure(
            DistributionFileId.of(rebuilt.name(), rebuilt.digest().hash()),
            WheelMatchLevel.DIFFERS,
            Message.of("hash mismatch in " + verifiedFile)
                .withCause("a rebuild from source has a different hash than that file lists")
                .withHints(
                    Hint.of("before you install anything, find out who changed that file"),
                    Hint.of("delete the lines of " + rebuilt.name().name() + " in " + verifiedFile),
                    SyncedProjectHints.THEN_SYNC),
            VerificationResultCause.NOT_IN_PLAN));
  }

  boolean has(Release release) {
    return results.stream()
        .anyMatch(result -> result.artifact().release().equals(Optional.of(release)));
  }

  List<WheelVerificationResult> results() {
    return List.copyOf(results);
  }
}
