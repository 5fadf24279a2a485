package org.asaman.engine.source.git;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The files of one commit, with those of its submodules at their pinned commits.
///
/// Paths start at the repository's root, which is `""`. Folders, submodules and content are loaded
/// on demand. So every method may throw an `AsamanException`, which says nothing about the files.
public interface CommitTree {
  enum Mode {
    FILE,
    EXECUTABLE,
    /// Its content is the link's target.
    LINK,
    FOLDER,
    SUBMODULE
  }

  /// One entry of the tree.
  ///
  /// @param id git's SHA-1 of the blob, of the folder, or of the submodule's commit
  record Entry(String path, Mode mode, String id) {
    public boolean isBlob() {
      return mode != Mode.FOLDER && mode != Mode.SUBMODULE;
    }
  }

  /// A submodule at its pinned commit.
  ///
  /// @param unavailable why its files cannot be read; it then looks empty
  record Submodule(String path, String commit, Optional<String> unavailable) {}

  String commit();

  Instant time();

  Optional<String> tag();

  /// All tags that point at the commit now.
  List<String> tags();

  /// What `git log` writes for one placeholder, such as `%an`, with one character for each byte.
  /// Empty for those that do not follow from the commit alone.
  Optional<String> formatted(String placeholder);

  /// Looks into submodules, but follows no link. This is cheap, and fetches no content.
  Optional<Entry> entry(String path);

  /// What lies directly in a folder or submodule.
  List<Entry> list(String folder);

  /// Visits the files and links below a folder. Submodules below it are visited, but not entered.
  void walk(String folder, Consumer<Entry> visitor);

  /// The innermost submodule that a path lies in, whether or not the path exists.
  Optional<Submodule> submodule(String path);

  /// Fetches blobs in one request. Otherwise [#content] makes a request for each.
  void prefetch(Collection<Entry> blobs);

  /// Empty if the blob is larger than `mostBytes`.
  Optional<byte[]> content(Entry blob, int mostBytes);

  /// Writes all files and links into an empty folder, with those of the available submodules.
  void export(Path target);

  /// The same with a `.git` folder that has these tags. Returns whether every submodule was
  /// available.
  boolean checkOut(Path target, List<String> tags) throws IOException;
}
