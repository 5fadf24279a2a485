package org.asaman.sync.verifiedfile;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.MultiTargetBuildLock;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.wheel.WheelName;

/// Completes the seals of older asaman versions, which do not cover the files of build tools.
///
/// An old seal is assumed to cover the tool files in the current build lock. Just before the lock
/// gets other tool files, the seal gains the digest of the old ones. Its wheel then counts as
/// outdated, even if a later lock returns to the old versions with new files.
public record SealMigration(MultiTargetBuildLock oldLock, MultiTargetBuildLock newLock) {
  /// Updates a verified file, and returns true if it has changed. Call this before the new lock is
  /// written, because only the old lock knows the old files.
  public boolean updateFile(Path file) {
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      return false;
    }
    String text = ProjectDependencyFiles.readText(file);
    String updated = update(text);
    if (updated.equals(text)) {
      return false;
    }
    OutputFormat.write(file, updated);
    return true;
  }

  /// Returns the text of a verified file with the completed seals.
  public String update(String text) {
    return VerifiedComments.addToolFiles(text, this::findReplacedToolFiles);
  }

  private Optional<String> findReplacedToolFiles(WheelName wheel) {
    return oldLock.locks().stream()
        .filter(target -> target.interpreter().canInstall(wheel))
        .flatMap(target -> findReplacedToolFiles(wheel, target).stream())
        .findFirst();
  }

  private Optional<String> findReplacedToolFiles(WheelName wheel, BuildLock before) {
    return newLock
        .find(before.target())
        .flatMap(after ->
            before.releases().stream()
                .filter(release ->
                    wheel.release().isBuildOf(release)
                        && !before.toolFilesDigest(release).equals(after.toolFilesDigest(release)))
                .findFirst()
                .map(before::toolFilesDigest));
  }
}
