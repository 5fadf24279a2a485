package org.asaman.sync.read;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.config.SyncCommandConfig;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.host.concurrent.Lazy;

/// The groups that a sync takes because the project's installer does, as `uv sync` takes `dev`.
///
/// A first sync saves `default-groups = true`, and not the names, so that a group that the project
/// adds later is built too. A synced project without that setting takes only the groups it names.
public final class DefaultGroups {
  static final String KEY = "default-groups";

  private final boolean isEnabled;
  private final Supplier<Set<String>> names;

  DefaultGroups(Path input, Optional<SyncCommandConfig> table) {
    boolean statesGroups =
        table.stream()
            .flatMap(config -> config.keys().stream())
            .anyMatch(Set.of(KEY, "groups", "all-groups")::contains);
    isEnabled =
        statesGroups
            ? table.orElseThrow().defaultGroups()
            : PackageManager.of(input).isProjectLock(input)
                && PackageManager.ownerOf(input).lockAdapter().hasDefaultGroups()
                && SyncTableConverter.isNeverSynced(input);
    names = new Lazy<>(() -> isEnabled ? read(input) : Set.of());
  }

  /// An unreadable lock has no groups here, as the step that reads its packages reports the error.
  private static Set<String> read(Path input) {
    DependencyFileReader reader =
        new DependencyFileReader(Map.of(), Map::of, GroupAndExtraSelection.BUILD_DEFAULTS);
    return ExceptionTranslator.tryGet(() -> reader.parse(input))
        .map(DependencyFileReader.ParsedFile::defaultGroups)
        .orElse(Set.of());
  }

  /// Whether the settings ask for the default groups, or leave the choice to a first sync.
  public boolean isEnabled() {
    return isEnabled;
  }

  /// Returns the normalized names, or none unless [#isEnabled].
  public Set<String> names() {
    return names.get();
  }

  /// Whether the user has left one of these groups out of `selection`.
  boolean isDeclinedBy(GroupAndExtraSelection selection) {
    return !names().stream().allMatch(selection::hasGroup);
  }
}
