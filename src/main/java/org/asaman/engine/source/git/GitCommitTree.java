package org.asaman.engine.source.git;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The files of one git commit, including those of its submodules. Paths are relative to the
/// repository root, which is `""`.
///
/// Content is fetched on demand, so any method may throw an `AsamanException`. Callers must not
/// mistake such a failure for a missing or changed file.
public interface GitCommitTree {
  enum Mode {
    FILE,
    EXECUTABLE,
    /// A symlink, whose blob contains the target path.
    LINK,
    FOLDER,
    SUBMODULE
  }

  /// A file, symlink, folder or submodule in the commit.
  ///
  /// @param id the git object id of the blob, the tree or the submodule's commit
  record Entry(String path, Mode mode, String id) {
    public boolean isBlob() {
      return mode != Mode.FOLDER && mode != Mode.SUBMODULE;
    }
  }

  /// A submodule at its pinned commit.
  ///
  /// @param unavailableReason the error message if the submodule could not be fetched, in which
  ///   case it appears empty
  record Submodule(String path, String commit, Optional<String> unavailableReason) {}

  String commit();

  Instant time();

  Optional<String> tag();

  /// Returns all tags that currently point at the commit.
  List<String> tags();

  /// Returns this commit's value for a `git log --format` placeholder, such as `%an` (author name).
  /// Each character of the result stands for one byte.
  ///
  /// Returns empty if the value can change over time, as with `%d` (branch and tag names).
  Optional<String> expandPlaceholder(String placeholder);

  /// Returns the entry at `path`, descending into submodules but not following symlinks. This is
  /// cheap, because the file's content is not fetched.
  Optional<Entry> findEntry(String path);

  /// Returns the direct children of a folder or submodule.
  List<Entry> list(String folder);

  /// Visits the files and symlinks under a folder recursively. Submodules are passed to the
  /// visitor, but their contents are not.
  void walk(String folder, Consumer<Entry> visitor);

  /// Returns the innermost submodule that contains `path`. The path need not exist.
  Optional<Submodule> findSubmodule(String path);

  /// Fetches blobs in one batch. Otherwise [#readBlob] makes one request per blob.
  void prefetch(Collection<Entry> blobs);

  /// Returns the blob's content, or empty if it exceeds `maxBytes`.
  Optional<byte[]> readBlob(Entry blob, int maxBytes);

  /// Writes all files and symlinks to an empty folder, including those of the submodules that can
  /// be fetched.
  void export(Path target);

  /// Writes the commit's files and a `.git` directory to an empty folder. Creates the given tags on
  /// the commit. Returns true if every submodule could be fetched.
  boolean checkOut(Path target, List<String> tags) throws IOException;
}
