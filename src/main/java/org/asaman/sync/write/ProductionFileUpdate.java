package org.asaman.sync.write;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.sync.log.SyncChange;
import org.asaman.sync.log.SyncLog;
import org.asaman.sync.render.GeneratedFile;
import org.asaman.sync.render.ProductionFile;
import org.asaman.sync.verifiedfile.OutputFormat;

/// Writes or removes the [ProductionFile].
public record ProductionFileUpdate(ProductionFile file) {
  /// Whether the file must change. With `--locked`, this instead throws if it is out of date.
  public boolean isNeeded() {
    if (file.plan().request().locked()) {
      file.requireSameMeaning();
      return false;
    }
    if (file.isCurrent()) {
      return false;
    }
    String text = file.exists() ? ProjectDependencyFiles.readText(file.path()) : "";
    if (!text.isBlank() && !text.contains(DependencyFileReader.GENERATED_HEADER)) {
      throw AsamanException.badFile(
          file.path(),
          "refusing to replace a file that was not written by asaman",
          Hint.of("move or delete it, as a sync keeps this name for your wheels without groups"));
    }
    return true;
  }

  void write(SyncLog log) {
    Path path = file.path();
    Optional<GeneratedFile> expected = file.render();
    if (expected.isPresent()) {
      OutputFormat.write(path, expected.get().text());
      log.wrote(path, new SyncChange.Listed(path, Set.of()));
    } else {
      ExceptionTranslator.write(path, Hint.of("delete it yourself"), () -> Files.delete(path));
      FileAccessTracker.forget(path);
      log.wrote(path, new SyncChange.Deleted(path));
    }
  }

  /// Warns if the sync has groups, but cannot list the project's wheels without them.
  void warnIfMissing(SyncLog log) {
    if (file.hasGroups() && !file.exists()) {
      log.warn(
          Message.of(
                  "cannot write " + file.path() + ", the verified file without dependency groups")
              .withCause(
                  "without them, "
                      + file.plan().request().input()
                      + " selects a version that was not built")
              .withHints(Hint.of("constrain that package to one version, and lock again")));
    }
  }
}
