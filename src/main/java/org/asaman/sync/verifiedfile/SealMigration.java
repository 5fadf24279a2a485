package org.asaman.sync.verifiedfile;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.MultiTargetBuildLock;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.wheel.WheelName;

/// Upgrades the seals that an older asaman version wrote into a [VerifiedFile]. A [WheelSeal] ties
/// a wheel's hash to its pinned build inputs, but old seals lack the digest of the build tools'
/// files.
///
/// An old seal is assumed to match the tool files in the existing build lock. So before a new lock
/// changes those files, this class adds the digest of the old files to the seal. The wheel is then
/// detected as outdated, even if a later lock returns to the old tool versions with different
/// files.
public record SealMigration(MultiTargetBuildLock oldLock, MultiTargetBuildLock newLock) {
  /// Upgrades the seals in a verified file, and returns true if the file changed. Call this before
  /// the new build lock is written, because afterwards the old tool files are no longer listed
  /// anywhere.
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

  /// Returns the text of a verified file with its seals upgraded.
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
