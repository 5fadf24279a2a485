package org.asaman.sync.read;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.lock.file.DependencySelectionOptions;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.applock.OutdatedLockCheck;
import org.asaman.formats.applock.SkippedDependencyReport;
import org.asaman.formats.config.PythonVersionName;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Release;
import org.asaman.host.event.ProgressListener;

/// Checks that the application's lock and the settings are up to date, before a sync changes
/// anything.
public record OutdatedInputCheck(SyncProject project, ProgressListener listener) {
  public void run() {
    SyncRequest request = project.request();
    checkInput(request);
    checkSettings(request);
    if (request.locked()) {
      return;
    }
    String verified = project.listed().text();
    if (!request.layout().isSynced()
        && !verified.isBlank()
        && !verified.contains(DependencyFileReader.GENERATED_HEADER)) {
      throw AsamanException.badFile(
          request.verifiedFile(),
          "refusing to overwrite a file that was not written by asaman",
          Hint.of("move or delete it, so that asaman can list the hashes of your wheels there"));
    }
    if (project.committedLock().isEmpty() && project.input().hasOverrides()) {
      listener.note(
          request.input() + " overrides the requirements of some packages",
          Hint.of(
              "to install " + request.verifiedFile() + " yourself, use `pip install --no-deps`"));
    }
    if (project.needsNewLock()) {
      checkSelection(request, project.targets().getFirst().input().omissions());
    }
  }

  private void checkInput(SyncRequest request) {
    OutdatedLockCheck drift = requireCurrentLock(project);
    if (request.locked() && drift.detectableChanges() != OutdatedLockCheck.DetectableChanges.ALL) {
      listener.note(
          "asaman cannot tell whether "
              + request.input()
              + (drift.detectableChanges() == OutdatedLockCheck.DetectableChanges.NOTHING
                  ? " is up to date"
                  : " has packages that " + drift.manifestName() + " no longer requires"),
          Hint.of("check that with the tool that wrote it"));
    }
  }

  /// Throws unless the application's lock satisfies the file that it was made from.
  public static OutdatedLockCheck requireCurrentLock(SyncProject project) {
    SyncRequest request = project.request();
    OutdatedLockCheck drift =
        project.files().checkLock(request.input(), project.targets().getFirst().markers());
    Optional<Message> problem = drift.describeProblem(oldestPython(project));
    if (problem.isEmpty()) {
      return drift;
    }
    Message message = problem.get().withHints(request.syncHint("then run", List.of()));
    throw new AsamanException(new Problem.Outdated(request.input().toString(), message, List.of()));
  }

  /// The oldest Python usually needs the most packages, such as backports.
  private static String oldestPython(SyncProject project) {
    return project.targets().stream()
        .map(SyncTarget::languageVersion)
        .min(PythonVersionName.OLDEST_FIRST)
        .orElseThrow();
  }

  private void checkSettings(SyncRequest request) {
    SettingsUpdate update = SettingsUpdate.of(project, request);
    if (update.edits().isEmpty() || request.mode() == SyncRequest.Mode.RUN_UNSAVED) {
      return;
    }
    GroupAndExtraSelection stored = request.layout().storedChoice().selection();
    GroupAndExtraSelection named = request.build().packages().selection();
    if (request.locked()
        && (request.layout().hasTable() || project.input().hasConflicts())
        && !stored.includes(named)) {
      throw AsamanException.outdated(
          update.file(),
          "a requested group or extra is not in the saved settings",
          List.of("requested: " + String.join(" ", named.toOptions())),
          request.syncHint(
              "to add it, run",
              Stream.concat(Stream.of("--no-install"), stored.union(named).toOptions().stream())
                  .toList()),
          Hint.of("then commit the changed files"));
    }
    if (request.locked()
        && (request.layout().hasTable()
            || request.layout().source() == ProjectLayout.ChoiceSource.DELETED_TABLE)) {
      throw request.wouldChange(
          update.file(),
          Stream.concat(Stream.of("these settings are missing:"), update.lines().stream())
              .toList());
    }
    if (SettingsUpdate.pending(project, request).isPresent()) {
      // Try the edit now, so that a settings file that cannot be edited fails before the builds.
      String _ = SettingsUpdate.edited(update.file(), update.edits());
    } else if (project.committedLock().isPresent()) {
      update.warn(request.lockFile(), listener);
    }
  }

  /// Tells the user which groups and extras are not built. Throws if that would silently drop
  /// packages that an older asaman version had locked.
  private void checkSelection(SyncRequest request, SkippedDependencyReport omissions) {
    DependencySelectionOptions inLock = project.lockedChoice();
    boolean sameSelection = inLock.selection().equals(request.build().packages().selection());
    List<String> dropped =
        project
            .committedTargets()
            .flatMap(lock -> lock.releases().stream())
            .distinct()
            .filter(omissions::isOmittedByGroupOrExtra)
            .map(Release::displayName)
            .toList();
    if (!request.layout().hasTable()
        && !inLock.isSynced()
        && sameSelection
        && inLock.selection().toOptions().isEmpty()
        && !dropped.isEmpty()) {
      throw AsamanException.badFile(
          request.lockFile(),
          Message.of("the build lock has packages of an unselected group or extra")
              .withDetail(ProblemFormatter.abbreviateList(dropped, 3))
              .withHints(
                  Hint.of("to keep them, pass `--group` or `--extra` with its name once"),
                  Hint.of("to drop them, run `asaman lock " + request.input() + "` once")));
    }
    if (!inLock.isSynced() || !sameSelection) {
      SkippedDependencyReport report =
          request.layout().defaultGroups().isDeclinedBy(request.build().packages().selection())
              ? omissions.withoutGroups()
              : omissions;
      report.groupAndExtraNotes(request.input()).forEach(listener::note);
    }
  }
}
