package org.asaman.formats.project;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.asaman.formats.snapshot.FileAccessTracker;

/// Locates build lock files. A build lock is stored next to its input: `requirements.build.toml`
/// for `requirements.txt`, and `uv.lock.build.toml` for `uv.lock`.
public final class BuildLockPaths {
  private static final String SUFFIX = ".build.toml";

  /// The name of the file that pins a local project's build tools.
  public static final String PROJECT_LOCK_NAME = "pyproject" + SUFFIX;

  private BuildLockPaths() {}

  public static Path pathForProject(Path folder) {
    return folder.resolve(PROJECT_LOCK_NAME).normalize();
  }

  public static Path pathFor(Path requirements) {
    String name = String.valueOf(requirements.getFileName());
    return requirements.resolveSibling(name.replaceFirst("(?<=.)\\.txt$", "") + SUFFIX);
  }

  /// Returns the files, such as `requirements.txt` or `uv.lock`, that have a `*.build.toml` lock
  /// next to them. Searches `folder` and `folder/requirements`.
  public static List<Path> findLockedInputs(Path folder) {
    return Stream.of(folder, folder.resolve("requirements"))
        .flatMap(directory -> ProjectDependencyFiles.glob(directory, "*" + SUFFIX).stream())
        .map(lock -> lock.toString().replaceFirst(Pattern.quote(SUFFIX) + "$", ""))
        .flatMap(stem ->
            Stream.of(
                    stem.matches(".*\\.(lock|toml|in|pip)") ? stem : stem + ".txt",
                    stem,
                    stem + ".txt")
                .map(Path::of)
                .filter(FileAccessTracker::isRegularFile)
                .limit(1))
        .toList();
  }
}
