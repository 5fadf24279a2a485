package org.asaman.sync.update;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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
  ///
  /// @param retried the unchanged pending releases that this run has already checked
  public Map<Release, UpdateCheckResult> run(Set<Release> retried) throws InterruptedException {
    Map<Release, List<PlannedWheel>> releases = UpdateBaseline.groupByRelease(check.plan());
    releases.keySet().removeAll(retried);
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
            release -> hasResultNote(release) || baseline.history().wasCommitted(release));
    releases.values().removeIf(wheels -> wheels.stream().noneMatch(baseline::needsConfirmation));
    releases.forEach((release, wheels) -> {
      ReleaseNote expected = notes().ofResult(wheels, Objects.requireNonNull(results.get(release)));
      if (!(hasResultNote(release)
          ? isConfirmed(findNote(release).orElseThrow(), expected)
          : mayLackResult(expected, wheels))) {
        errors.accept(release, describeMismatch(expected));
      }
    });
    return results;
  }

  private ReleaseNoteFactory notes() {
    return new ReleaseNoteFactory(check, baseline);
  }

  private Optional<ReleaseNote> findNote(Release release) {
    return check.plan().project().listed().findReleaseNote(release);
  }

  private boolean hasResultNote(Release release) {
    return findNote(release).filter(note -> note.status() != Status.FIRST_SYNC).isPresent();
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

  private boolean isConfirmed(ReleaseNote note, ReleaseNote expected) {
    if (note.isPending()) {
      return note.previous().equals(baseline.findPrevious(note.release()))
          && (note.previous().isPresent() || note.repository().equals(expected.repository()));
    }
    // The user may have named the repository after the sync. The setting then overrules the note.
    boolean isOverruled =
        note.status() != Status.COMPARED
            && !expected.isPending()
            && check.settings().repository().repositories().containsKey(note.release().name());
    return (note.scope() == expected.scope() || note.scope() == ReleaseNote.Scope.WHEELS)
        && (isOverruled
            ? note.sdists().equals(expected.sdists())
            : note.equals(expected.withScope(note.scope())));
  }

  /// Whether the release may have no note, or only that of a first sync. Later runs trust such a
  /// release, with every wheel that its sdist gives.
  private boolean mayLackResult(ReleaseNote expected, List<PlannedWheel> wheels) {
    Optional<ReleaseNote> note = findNote(expected.release());
    List<SyncRevision> base = baseline.history().revisions().get();
    if (!expected.isPending() && baseline.history().wasCommitted(expected.release())) {
      return true;
    }
    if (note.isPresent()) {
      // The project's first sync has come in one change with an update of its lock file.
      return base.isEmpty()
          && wheels.stream().allMatch(check.files()::isOld)
          && note.get().equals(notes().ofFirstSync(wheels));
    }
    // An asaman that keeps no record has synced the project.
    return base.stream().allMatch(revision -> revision.listed().releaseNotes().isEmpty())
        && (!expected.isPending() || !keepsRecord());
  }

  private Message describeMismatch(ReleaseNote expected) {
    Path file = check.plan().request().verifiedFile();
    Optional<ReleaseNote> note = findNote(expected.release());
    Hint replacement =
        Hint.snippet(
            "to correct the record, give the release this text in that file, and run `asaman sync`",
            ReleaseNoteFormat.format(expected));
    Message unconfirmed =
        Message.of("cannot confirm what " + file + " says about its update check");
    if (note.filter(ReleaseNote::isPending).isPresent()) {
      return unconfirmed
          .withCause("its unfinished check does not start from the base revision")
          .withHints(
              Hint.of("to finish the check, run `asaman sync` when git can reach the code host"),
              replacement);
    }
    return expected.isPending()
        ? unconfirmed
            .withCause("the code host did not answer")
            .withHints(
                Hint.of("run the verification again when git can reach the host"), replacement)
        : Message.of(file + " does not say what its update check found")
            .withCause(
                note.map(ReleaseNoteFormat::format)
                    .map(lines -> "it has " + lines.getFirst())
                    .orElse("it has no comment on that check"))
            .withHints(replacement);
  }
}
