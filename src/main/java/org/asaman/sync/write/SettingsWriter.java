package org.asaman.sync.write;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.asaman.formats.config.ConfigReader;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.toml.TomlEdit;
import org.asaman.host.files.AtomicFile;
import org.asaman.sync.log.CratePatch;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.read.SettingsUpdate;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;

/// Edits the user's settings file, and keeps all its comments.
public final class SettingsWriter {
  private SettingsWriter() {}

  /// Saves the new options of a sync before its builds start, so that a failed run keeps them.
  public static void savePending(SyncProject project, SyncRequest request, SyncLog log) {
    SettingsUpdate.pending(project, request)
        .ifPresent(update -> save(update.file(), update.edits(), log));
  }

  /// Saves the options of a request, and returns the new settings. Their Pythons build in the
  /// request's order, even if the build lock has another.
  public static ProjectConfig saveAndRead(SyncProject project, SyncRequest request, SyncLog log) {
    SettingsUpdate update = SettingsUpdate.of(project, request);
    save(update.file(), update.edits(), log);
    return ConfigReader.parse(update.file(), SettingsUpdate.edited(update.file(), List.of()))
        .withBuildOrder(request.input(), request.kind().minorVersions());
  }

  /// Writes patches, adds them to the one settings file that they all name, and returns the new
  /// settings.
  public static ProjectConfig saveAndRead(List<CratePatch> patches, SyncLog log) {
    Path settings = patches.getFirst().settings();
    List<TomlEdit> edits = patches.stream().map(CratePatch::settingsEdit).toList();
    String text = SettingsUpdate.edited(settings, edits);
    for (CratePatch patch : patches) {
      ExceptionTranslator.write(
          patch.file(),
          Hint.of("check the permissions of its directory"),
          () -> {
            Files.createDirectories(patch.file().resolveSibling(""));
            AtomicFile.write(
                patch.file(), out -> out.write(patch.update().patch().getBytes(UTF_8)));
          });
      log.wrote(patch.file(), new SyncChange.Patched(patch));
    }
    save(settings, edits, log);
    return ConfigReader.parse(settings, text);
  }

  static void save(SyncChange.Blocked block, SyncLog log) {
    AtomicFile.writeFollowingSymlink(block.file(), block.text());
    log.wrote(block.file(), block);
  }

  public static void save(Path file, List<TomlEdit> edits, SyncLog log) {
    log.wrote(file, save(file, edits));
  }

  public static SyncChange save(Path file, List<TomlEdit> edits) {
    AtomicFile.writeFollowingSymlink(file, SettingsUpdate.edited(file, edits));
    return new SyncChange.Chosen(file, edits);
  }
}
