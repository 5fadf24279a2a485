package org.asaman.formats.project;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.asaman.formats.snapshot.FileAccessTracker;

/// Lists folders eagerly, so that callers have no directory stream to close.
public final class DirectoryLister {
  private DirectoryLister() {}

  /// Returns a folder's direct children, sorted by name. Tracks their names, so that the next run
  /// can detect added or removed files.
  public static List<Path> list(Path folder) throws IOException {
    return listUntracked(FileAccessTracker.trackListing(folder, "*"));
  }

  /// Returns a folder's direct children, sorted by name. Use this for temporary folders: unlike
  /// with [#list], later changes to the folder do not invalidate the command's cached result.
  public static List<Path> listUntracked(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.sorted().toList();
    }
  }

  /// Returns the folder and all its descendants, parents first. Does not follow symlinks.
  public static List<Path> walk(Path folder) throws IOException {
    try (Stream<Path> paths = Files.walk(folder)) {
      return paths.toList();
    }
  }

  /// Returns a folder's direct children that match a glob, unsorted. Also reports the listing to
  /// [FileAccessTracker], so that asaman's next run can tell whether files were added or removed.
  public static List<Path> glob(Path folder, String glob) throws IOException {
    return globUntracked(FileAccessTracker.trackListing(folder, glob), glob);
  }

  /// Returns a folder's direct children that match a glob. Unlike [#glob], this does not track the
  /// listing, so changes to the folder do not invalidate cached results.
  public static List<Path> globUntracked(Path folder, String glob) throws IOException {
    List<Path> entries = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(folder, glob)) {
      stream.forEach(entries::add);
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    return entries;
  }
}
