package org.asaman.sync.update;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.result.UpdateCheckResult;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.verifiedfile.ReleaseNote;
import org.asaman.sync.verifiedfile.ReleaseNote.Status;
import org.asaman.sync.verifiedfile.ReleaseNoteFormat;

/// Checks the updates since a revision, and confirms each note of the verified file that differs
/// from that revision's. Later runs trust the notes, so none may claim more than this run finds.
///
/// @param errors receives each release whose note is wrong, or cannot be confirmed
public record ReleaseNoteVerifier(
    ProjectUpdateCheck check, UpdateBaseline baseline, BiConsumer<Release, Message> errors) {
  /// Returns the result for each release that was checked.
  public Map<Release, UpdateCheckResult> run() throws InterruptedException {
    Map<Release, List<PlannedWheel>> releases = UpdateBaseline.groupByRelease(check.plan());
    releases.values().removeIf(wheels -> wheels.stream().allMatch(baseline::isUnchanged));
    check
        .findTrusted(releases, baseline)
        .forEach((release, note) -> {
          if (findNote(release).orElse(note).equals(note)) {
            releases.remove(release);
          }
        });
    Map<Release, UpdateCheckResult> results =
        check.run(
            releases,
            baseline,
            release ->
                findNote(release).filter(note -> note.status() != Status.FIRST_SYNC).isPresent());
    ReleaseNoteFactory factory = new ReleaseNoteFactory(check, baseline);
    releases.forEach((release, wheels) -> {
      ReleaseNote expected = factory.ofResult(wheels, Objects.requireNonNull(results.get(release)));
      if (!findNote(release)
          .map(note -> isConfirmed(note, expected, wheels))
          .orElseGet(() -> mayBeOmitted(expected) || !keepsRecord())) {
        errors.accept(release, describeMismatch(expected));
      }
    });
    return results;
  }

  private Optional<ReleaseNote> findNote(Release release) {
    return Optional.ofNullable(check.plan().project().listed().releaseNotes().get(release));
  }

  /// Whether the project's syncs write notes. They do not if only `--check-updates` asks for the
  /// check.
  private boolean keepsRecord() {
    return check
        .plan()
        .request()
        .layout()
        .rootSettings()
        .verify()
        .isEnabled(BooleanVerificationSetting.CHECK_UPDATES);
  }

  private boolean isConfirmed(ReleaseNote note, ReleaseNote expected, List<PlannedWheel> wheels) {
    if (note.isPending()) {
      return note.previous().equals(baseline.findPrevious(note.release()));
    }
    if (note.status() == Status.FIRST_SYNC) {
      // A revert can bring such a note back, and a first sync can come together with an update.
      return note.equals(new ReleaseNoteFactory(check, baseline).ofFirstSync(wheels))
          && (mayBeOmitted(expected)
              || (baseline.isEmpty() && wheels.stream().allMatch(check.files()::isOld)));
    }
    return note.equals(expected) || note.equals(expected.withScope(ReleaseNote.Scope.WHEELS));
  }

  /// Whether later runs may trust the release without this note, as when an older asaman synced it.
  private static boolean mayBeOmitted(ReleaseNote expected) {
    return !expected.isPending() && expected.status() != Status.NEW_REPOSITORY;
  }

  private Message describeMismatch(ReleaseNote expected) {
    Path file = check.plan().request().verifiedFile();
    List<String> lines = ReleaseNoteFormat.format(expected);
    return expected.isPending()
        ? Message.of("cannot confirm what " + file + " says about its update check")
            .withCause("the code host did not answer")
            .withHints(
                Hint.of("run the verification again when git can reach the host"),
                Hint.snippet(
                    "or give the release these comments in that file, and run `asaman sync`",
                    lines))
        : Message.of(file + " does not say what its update check found")
            .withHints(
                Hint.snippet(
                    "see what changed, then give the release this comment and run `asaman sync`",
                    lines));
  }
}
