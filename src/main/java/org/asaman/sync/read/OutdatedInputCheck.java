package org.asaman.sync.read;

import java.util.List;
import java.util.stream.Stream;
import org.asaman.engine.event.Listener;
import org.asaman.engine.installer.Installer;
import org.asaman.engine.lockfile.PackageChoice;
import org.asaman.formats.otherlocks.InputReader;
import org.asaman.formats.otherlocks.LockDrift;
import org.asaman.formats.otherlocks.Omissions;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Wording;
import org.asaman.formats.requirements.Release;

/// Checks that the application's lock and the settings are up to date, before a sync changes
/// anything. With `--locked` a mismatch is an error, and otherwise a warning.
record OutdatedInputCheck(SyncProject project, Listener listener) {
  void run() {
    SyncRequest request = project.request();
    checkInput(request);
    checkSettings(request);
    if (request.locked()) {
      return;
    }
    String verified = project.listed().text();
    if (!request.layout().isSynced()
        && !verified.isBlank()
        && !verified.contains(InputReader.GENERATED)) {
      throw AsamanException.badFile(
          request.verifiedFile(), "was not written by asaman", "move or delete it");
    }
    if (project.committedLock().isEmpty() && project.input().hasOverrides()) {
      listener.note(
          request.input()
              + " overrides requirements, so pip needs --no-deps to install "
              + request.verifiedFile());
    }
    if (project.needsNewLock()) {
      checkSelection(request, project.targets().getFirst().input().omissions());
    }
  }

  /// Checks that the application's lock satisfies its `pyproject.toml` or `Pipfile`.
  private void checkInput(SyncRequest request) {
    LockDrift drift = new LockDrift(project.input(), project.targets().getFirst().markers());
    if (drift.unmet().isEmpty() && drift.unneeded().isEmpty()) {
      return;
    }
    String manifest = request.installer() == Installer.PIPENV ? "Pipfile" : "pyproject.toml";
    String problem =
        drift.unmet().isEmpty()
            ? "has "
                + Wording.some(drift.unneeded(), 3)
                + ", which "
                + manifest
                + " no longer requires"
            : "lacks what " + manifest + " requires of " + Wording.some(drift.unmet(), 3);
    String hint = "run " + request.installer().program() + " lock";
    if (request.locked()) {
      throw AsamanException.outdated(
          request.input(), problem, List.of(), hint + ", and then asaman sync");
    }
    listener.warn(request.input() + " " + problem + "; " + hint);
  }

  private void checkSettings(SyncRequest request) {
    SettingsUpdate update = SettingsUpdate.of(project, request);
    if (update.edits().isEmpty()) {
      return;
    }
    if (request.locked()
        && (request.layout().hasTable()
            || request.layout().source() == ProjectLayout.ChoiceSource.DELETED_TABLE)) {
      throw SyncRequest.wouldChange(
          update.file(), Stream.concat(Stream.of("it lacks"), update.lines().stream()).toList());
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
  private void checkSelection(SyncRequest request, Omissions omissions) {
    PackageChoice recorded = project.recordedChoice();
    boolean sameSelection = recorded.selection().equals(request.build().packages().selection());
    List<String> dropped =
        project.committedLock().stream()
            .flatMap(lock -> lock.all().stream())
            .flatMap(lock -> lock.releases().stream())
            .distinct()
            .filter(omissions::has)
            .map(Release::subject)
            .toList();
    if (!request.layout().hasTable()
        && !recorded.synced()
        && sameSelection
        && recorded.selection().options().isEmpty()
        && !dropped.isEmpty()) {
      throw AsamanException.badFile(
          request.lockFile(),
          "pins " + Wording.some(dropped, 3) + " for a group or an extra that it does not name",
          "name it once with --group or --extra, or drop these pins with asaman lock "
              + request.input());
    }
    if (!recorded.synced() || !sameSelection) {
      omissions.groupsAndExtras(request.input()).forEach(listener::note);
    }
  }
}
