package org.asaman.sync.install;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.project.GitHeadReader;
import org.asaman.formats.requirements.PortablePath;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.snapshot.InputFile;
import org.asaman.formats.snapshot.UnixFileStat;
import org.asaman.host.index.settings.ConfiguredPackageIndex;
import org.asaman.host.index.settings.PackageManagerConfigReader;

/// The inputs that uv checks to decide whether to rebuild a local project: the `cache-keys` of its
/// `pyproject.toml`, or uv's defaults.
///
/// This class may find more inputs than uv does. That is harmless: a change to an extra input only
/// makes asaman run uv, which then skips the rebuild.
final class UvCacheKeys {
  private static final List<?> DEFAULT_KEYS =
      List.of("pyproject.toml", "setup.py", "setup.cfg", Map.of("dir", "src"));

  /// The maximum number of files and directories to visit while expanding one project's globs.
  private static final int MAX_VISITED_PATHS = 50_000;

  private static final Pattern GLOB_CHARACTER = Pattern.compile("[*?\\[{]");

  /// Matches a glob whose last path segment, such as `*.{c,h}`, is interpreted alike by uv and by
  /// Java's `PathMatcher`. Group 1 is that segment.
  private static final Pattern PORTABLE_NAME_GLOB =
      Pattern.compile("(?:[^{]*/)?([\\w.*?-]*+(?:\\{[\\w.*?,-]*+}[\\w.*?-]*+)?)");

  private final Path project;
  private final Map<Path, Instant> times = new HashMap<>();
  private final List<String> variables = new ArrayList<>();
  private boolean usesGit;
  private boolean usesTags;
  private boolean isComplete = true;
  private int visitedPaths;

  /// Finds the files and directories that match the project's `cache-keys`, and registers them with
  /// [FileAccessTracker] as inputs of this command.
  UvCacheKeys(Path project) {
    this.project = project;
    Object setting =
        PackageManagerConfigReader.readToolTable(project, "uv").toMap().get("cache-keys");
    for (Object key : setting instanceof List<?> keys ? keys : DEFAULT_KEYS) {
      if (key instanceof Map<?, ?> table) {
        table.forEach(this::addKey);
      } else {
        addKey("file", key);
      }
    }
  }

  /// Returns the last change time of each `file` key's files, and the creation time of each `dir`
  /// key's directory.
  Map<Path, Instant> times() {
    return times;
  }

  /// Returns false if some of uv's inputs could not be tracked, for example because `cache-keys`
  /// has a type of entry that asaman does not support.
  boolean isComplete() {
    return isComplete;
  }

  /// Returns true if `cache-keys` has a `git` or `env` entry. [#times] does not reflect changes to
  /// those.
  boolean usesGitOrVariables() {
    return usesGit || usesTags || !variables.isEmpty();
  }

  /// Returns the project's git commit, if `cache-keys` refers to it.
  Optional<String> findCommit() {
    return usesGit ? GitHeadReader.findCommit(project) : Optional.empty();
  }

  /// Reads the git commit, tags and environment variables that `cache-keys` refers to. Reading them
  /// is enough to register them as inputs of this command.
  void trackGitAndVariables(Map<String, String> environment) {
    Optional<String> _ = findCommit();
    if (usesTags) {
      GitHeadReader.trackTags(project);
    }
    for (String name : variables) {
      boolean _ = environment.containsKey(name);
    }
  }

  private void addKey(Object kind, Object value) {
    switch (value) {
      case String glob when kind.equals("file") && GLOB_CHARACTER.matcher(glob).find() ->
          addGlob(glob);
      case String path when kind.equals("file") || kind.equals("dir") ->
          PortablePath.parse(path).map(project::resolve).ifPresent(this::addPath);
      case String name when kind.equals("env") -> variables.add(name);
      case Boolean commit when kind.equals("git") -> usesGit |= commit;
      case Map<?, ?> git when kind.equals("git") -> {
        usesGit |= Boolean.TRUE.equals(git.get("commit"));
        usesTags |= Boolean.TRUE.equals(git.get("tags"));
      }
      default -> isComplete = false;
    }
  }

  private void addPath(Path path) {
    InputFile file = InputFile.peek(path);
    // uv takes the time at which a directory was made, so its entries do not matter.
    Path _ =
        file.isDirectory()
            ? FileAccessTracker.trackType(path)
            : FileAccessTracker.trackChangeTime(path);
    if (!file.exists()) {
      return;
    }
    try {
      UnixFileStat stat = file.stat().orElseThrow();
      isComplete &= stat.hasReliableCtime();
      times.put(
          path,
          stat.isDirectory()
              ? Files.readAttributes(path, BasicFileAttributes.class).creationTime().toInstant()
              : changeTime(path));
    } catch (IOException _) {
      isComplete = false;
    }
  }

  /// Adds the files that may match a glob. For `src/*.c`, that is every `*.c` file at any depth
  /// below `src`, because uv matches such a glob in subdirectories too.
  private void addGlob(String glob) {
    String prefix = GLOB_CHARACTER.split(glob, 2)[0];
    Optional<Path> base =
        PortablePath.parse(prefix.substring(0, prefix.lastIndexOf('/') + 1) + ".")
            .map(project::resolve)
            .filter(FileAccessTracker::isDirectory);
    if (base.isEmpty()) {
      return;
    }
    PathMatcher names =
        ConfiguredPackageIndex.compileGlob(
            PORTABLE_NAME_GLOB.matcher(glob).matches() && !glob.endsWith("/")
                ? glob.substring(glob.lastIndexOf('/') + 1)
                : "*");
    try {
      Path _ = Files.walkFileTree(base.get().toRealPath(), new GlobVisitor(names));
    } catch (IOException _) {
      isComplete = false;
    }
  }

  private final class GlobVisitor extends SimpleFileVisitor<Path> {
    private final PathMatcher names;

    GlobVisitor(PathMatcher names) {
      this.names = names;
    }

    @Override
    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
      // These folders change all the time, and hold no source of the project.
      if (folder.endsWith(".git")
          || folder.endsWith("__pycache__")
          || VirtualEnvironment.isEnvironment(folder)) {
        return FileVisitResult.SKIP_SUBTREE;
      }
      FileAccessTracker.trackListing(folder, "*");
      return countVisit();
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
      if (names.matches(file.getFileName())) {
        addPath(file);
      }
      return countVisit();
    }

    private FileVisitResult countVisit() {
      isComplete &= ++visitedPaths <= MAX_VISITED_PATHS;
      return visitedPaths <= MAX_VISITED_PATHS
          ? FileVisitResult.CONTINUE
          : FileVisitResult.TERMINATE;
    }
  }

  /// Returns a file's ctime. Unlike the modification time, it advances even if the file is replaced
  /// by an older copy. On Windows, which has no ctime, returns the modification time.
  static Instant changeTime(Path file) {
    return Instant.EPOCH.plusNanos(
        InputFile.peek(file)
            .stat()
            .map(stat -> stat.ctime() != 0 ? stat.ctime() : stat.mtime())
            .orElse(0L));
  }
}
