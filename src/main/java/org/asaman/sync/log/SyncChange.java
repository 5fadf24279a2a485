package org.asaman.sync.log;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.build.lock.file.BuildLockDiff;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlEdit;

/// A change that `asaman sync` made to the project's files or environment.
public sealed interface SyncChange {
  record Chosen(Path settings, List<TomlEdit> edits) implements SyncChange {}

  /// An edit of uv's settings that changes which packages uv refuses to install.
  ///
  /// @param text the new content of the file
  /// @param packages all packages that the file blocks after the edit
  /// @param standIn the one of `packages` that is blocked in place of a patched package
  record Blocked(Path file, String text, Set<ProjectName> packages, Optional<ProjectName> standIn)
      implements SyncChange {}

  record Locked(Path file, BuildLockDiff changes) implements SyncChange {}

  record Listed(Path verifiedFile, Set<Release> otherHashes) implements SyncChange {}

  /// The files and directories that the user should commit.
  ///
  /// @param added the paths that need `git add`, because `git commit -a` would miss them. Empty
  ///   after a project's first sync, where all paths are new
  /// @param deleted the files that no longer exist
  record ToCommit(List<Path> paths, List<Path> added, List<Path> deleted, Optional<Ignored> ignored)
      implements SyncChange {}

  /// The new files that git ignores.
  ///
  /// @param rules the file and line of each ignore rule, such as `.gitignore:17`
  /// @param packagingHints the build settings that the project needs once it commits its wheels
  record Ignored(List<Path> paths, List<String> rules, List<Hint> packagingHints) {}

  /// The package updates that this sync checked and that did not stop it.
  record Checked(VerificationRunResult updates) implements SyncChange {}

  record Patched(CratePatch patch) implements SyncChange {}

  record Removed(Path wheel) implements SyncChange {}

  /// A generated file that the project does not need.
  record Deleted(Path file) implements SyncChange {}

  /// The virtual environment was deleted, to create it again with another Python.
  record Replaced(Path environment, String oldPython) implements SyncChange {}

  record Installed(Path environment, Set<Release> removed, Set<Release> added)
      implements SyncChange {}
}
