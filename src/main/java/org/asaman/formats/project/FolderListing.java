package org.asaman.formats.project;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.asaman.formats.snapshot.FileSnapshot;

/// Lists a folder, and leaves nothing open.
public final class FolderListing {
  private FolderListing() {}

  /// What lies directly in a folder, sorted by name.
  public static List<Path> entries(Path folder) throws IOException {
    return temporaryEntries(FileSnapshot.trackListing(folder, "*"));
  }

  /// Like [#entries], for a folder that this run creates and deletes. No later run depends on it.
  public static List<Path> temporaryEntries(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.sorted().toList();
    }
  }

  /// The folder and all below it, each folder before its content. Links are not followed.
  public static List<Path> tree(Path folder) throws IOException {
    try (Stream<Path> paths = Files.walk(folder)) {
      return paths.toList();
    }
  }

  /// What lies directly in a folder and matches a glob, in no certain order.
  public static List<Path> matching(Path folder, String glob) throws IOException {
    try (DirectoryStream<Path> entries =
        Files.newDirectoryStream(FileSnapshot.trackListing(folder, glob), glob)) {
      return StreamSupport.stream(entries.spliterator(), false).toList();
    }
  }

  /// Like [#matching], for a folder that no later run depends on.
  public static List<Path> untrackedMatching(Path folder, String glob) throws IOException {
    List<Path> entries = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(folder, glob)) {
      stream.forEach(entries::add);
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
    return entries;
  }
}
