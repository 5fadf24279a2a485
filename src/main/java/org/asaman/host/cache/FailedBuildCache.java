package org.asaman.host.cache;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.asaman.host.files.WindowsFileOperationRetrier;

/// Stores the working directories of failed builds in the cache's `failed` folder, for
/// `--keep-failed`.
///
/// asaman may retry a failed build, and then does not report the first failure. So a directory is
/// stored in two steps. [#stage] moves it to a temporary folder that is deleted when asaman exits.
/// If the failure is reported, [#publish] moves it on to `failed`.
public final class FailedBuildCache {
  static final String FOLDER = "failed";

  private final Path folder;
  private final PerRunTempDirectory tempDirectory;

  /// Maps each staged directory's final path to its current, temporary path.
  private final Map<Path, Path> stagedPaths = new HashMap<>();

  FailedBuildCache(Path cacheRoot, PerRunTempDirectory tempDirectory) {
    this.folder = cacheRoot.resolve(FOLDER);
    this.tempDirectory = tempDirectory;
  }

  /// Moves `directory` to a temporary folder. Returns the path that it will have after [#publish].
  public synchronized Path stage(Path directory, String name) throws IOException {
    Path target = folder.resolve(name);
    Path stagedPath = tempDirectory.newFilePath();
    WindowsFileOperationRetrier.move(directory, stagedPath);
    Path previousPath = stagedPaths.put(target, stagedPath);
    if (previousPath != null) {
      tempDirectory.delete(previousPath);
    }
    return target;
  }

  /// Moves a staged directory to `target`, replacing any directory that an earlier run left there.
  /// Does nothing if the directory is already published.
  public synchronized void publish(Path target) throws IOException {
    Path stagedPath = stagedPaths.remove(target);
    if (stagedPath == null) {
      return;
    }
    if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      WindowsFileOperationRetrier.move(target, tempDirectory.newFilePath());
    }
    WindowsFileOperationRetrier.move(stagedPath, target);
  }
}
