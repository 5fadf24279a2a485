package org.asaman.sync.update;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.host.concurrent.Lazy;
import org.asaman.sync.read.ProjectGit;
import org.asaman.sync.read.SyncProject;

/// Remembers the updates that failed the update check in this git clone. Otherwise the next sync
/// could postpone the check of one while its code host is down.
///
/// A stopped sync must not change the project's files, so each release gets an empty marker file
/// under `.git`. Outside a git repository, nothing is remembered.
final class StoppedUpdates {
  private final Supplier<Optional<Path>> directory;

  StoppedUpdates(SyncProject syncProject) {
    ProjectGit project =
        new ProjectGit(syncProject.request().root(), syncProject.files().environment());
    this.directory =
        new Lazy<>(() ->
            ExceptionTranslator.tryGet(() ->
                project
                    .root()
                    .resolve(project.git().run("rev-parse", "--git-common-dir"))
                    .resolve("asaman-stopped")));
  }

  private Optional<Path> fileOf(Release release) {
    return directory.get().map(parent -> parent.resolve(Digest.ofUtf8(release.toString()).hash()));
  }

  boolean contains(Release release) {
    return fileOf(release).filter(FileAccessTracker::exists).isPresent();
  }

  /// Writes the marker file for a stopped release. Ignores errors, because the clone may be
  /// read-only. The caller still reports the stopped update.
  void add(Release release) {
    fileOf(release)
        .ifPresent(file ->
            ExceptionTranslator.runQuietly(() -> {
              Files.createDirectories(file.resolveSibling(""));
              Files.write(file, new byte[0]);
            }));
  }
}
