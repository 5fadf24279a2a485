package org.asaman.build.source.patch;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What a patch does to one file. The paths are those of the upstream repository.
///
/// @param oldPath empty if the patch creates the file
/// @param newPath empty if the patch deletes the file
/// @param isCopy whether the file at `oldPath` stays, although `newPath` differs
/// @param executable empty if the patch leaves the file's mode alone
record FileChange(
    Optional<String> oldPath,
    Optional<String> newPath,
    boolean isCopy,
    Optional<Boolean> executable,
    Content content) {
  /// How the bytes of the file change.
  sealed interface Content {}

  /// There are no hunks if the patch only renames the file or changes its mode, or if the file is
  /// empty.
  record Text(List<Hunk> hunks) implements Content {}

  record Binary(GitBinaryDiff forward, GitBinaryDiff reverse) implements Content {}

  /// A change that asaman can read but cannot apply.
  ///
  /// @param reason continues a sentence that starts with the file's name
  record Unsupported(String reason) implements Content {}

  /// The path that names this change in messages.
  String path() {
    return oldPath.or(() -> newPath).orElseThrow();
  }

  Stream<String> paths() {
    return Stream.concat(oldPath.stream(), newPath.stream());
  }

  List<Hunk> hunks() {
    return content instanceof Text text ? text.hunks() : List.of();
  }

  /// Returns true if this change adds lines to an empty or missing file, without renaming it.
  boolean fillsEmptyFile() {
    return oldPath.equals(newPath) && Hunk.fillEmptyFile(hunks());
  }

  FileChange asNewFile() {
    return new FileChange(Optional.empty(), newPath, isCopy, executable, content);
  }

  FileChange withCrlf() {
    return content instanceof Text
        ? new FileChange(
            oldPath,
            newPath,
            isCopy,
            executable,
            new Text(hunks().stream().map(hunk -> hunk.withLineEnds("\r\n")).toList()))
        : this;
  }

  /// Returns the change that undoes this one, apart from the file's mode. A copy becomes a rename.
  FileChange reversed() {
    return new FileChange(
        newPath,
        oldPath,
        /* isCopy= */ false,
        Optional.empty(),
        switch (content) {
          case Text(List<Hunk> hunks) -> new Text(hunks.stream().map(Hunk::reversed).toList());
          case Binary(GitBinaryDiff forward, GitBinaryDiff reverse) -> new Binary(reverse, forward);
          case Unsupported _ -> content;
        });
  }
}
