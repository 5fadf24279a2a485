package org.asaman.sync.log;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.asaman.check.input.ProjectDifference;
import org.asaman.formats.requirements.Release;

/// The difference between two sets of releases. An update such as `six 1.16` to `six 1.17` is
/// stored as a pair in `replaced`.
///
/// @param added all new releases, including the new versions of updated packages
/// @param replaced maps the new release of each updated package to its old release
/// @param removed the old releases, except those in `replaced`
public record ReleaseChanges(
    Set<Release> added, Map<Release, Release> replaced, Set<Release> removed) {
  public static ReleaseChanges between(Set<Release> before, Set<Release> after) {
    Set<Release> added = new TreeSet<>(after);
    added.removeAll(before);
    Set<Release> removed = new TreeSet<>(before);
    removed.removeAll(after);
    Map<Release, Release> replaced = new TreeMap<>();
    for (Release release : added) {
      ProjectDifference.selectReplaced(removed.stream(), old -> old, release)
          .ifPresent(old -> replaced.put(release, old));
    }
    removed.removeAll(replaced.values());
    return new ReleaseChanges(added, replaced, removed);
  }
}
