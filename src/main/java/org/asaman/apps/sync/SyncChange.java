package org.asaman.apps.sync;

import java.nio.file.Path;
import java.util.Set;
import org.asaman.engine.lockfile.LockChanges;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.toml.TomlEdit;

/// Something that `asaman sync` changed.
public sealed interface SyncChange {
  record Chosen(Path settings, TomlEdit edit) implements SyncChange {}

  record Locked(Path file, LockChanges changes) implements SyncChange {}

  record Listed(Path verifiedFile, Set<Release> otherHashes) implements SyncChange {}

  record Removed(Path wheel) implements SyncChange {}

  record Installed(Path environment, Set<Release> removed, Set<Release> added)
      implements SyncChange {}
}
