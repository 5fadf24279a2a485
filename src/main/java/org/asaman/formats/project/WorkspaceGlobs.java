package org.asaman.formats.project;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.snapshot.FileAccessTracker;
import org.asaman.formats.toml.TomlTableReader;

/// Expands the patterns that name the members of a workspace, such as `packages/*`.
public final class WorkspaceGlobs {
  private WorkspaceGlobs() {}

  /// Returns the folders that match the patterns at `key`, which are relative to `root`.
  public static List<Path> expand(Path root, TomlTableReader workspace, String key) {
    return workspace.parseEach(key, pattern -> expand(root, pattern)).stream()
        .flatMap(List::stream)
        .toList();
  }

  private static List<Path> expand(Path root, String pattern) {
    List<Path> folders = List.of(root);
    for (Path segment : Path.of(pattern).normalize()) {
      folders =
          folders.stream()
              .flatMap(folder -> expandSegment(folder, segment.toString()).stream())
              .toList();
    }
    return folders;
  }

  private static List<Path> expandSegment(Path folder, String pattern) {
    if (pattern.equals("..")) {
      return List.of(folder.resolve(pattern).normalize());
    }
    if (pattern.equals("**")) {
      return Stream.concat(
              Stream.of(folder),
              expandSegment(folder, "[!.]*").stream()
                  .filter(child -> !Files.isSymbolicLink(child))
                  .flatMap(child -> expandSegment(child, pattern).stream()))
          .toList();
    }
    PathMatcher matcher = folder.getFileSystem().getPathMatcher("glob:" + pattern);
    return ExceptionTranslator.read(folder, () -> DirectoryLister.list(folder)).stream()
        .filter(FileAccessTracker::isDirectory)
        .filter(entry -> matcher.matches(entry.getFileName()))
        .toList();
  }
}
