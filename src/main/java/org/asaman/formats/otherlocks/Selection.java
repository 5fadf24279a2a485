package org.asaman.formats.otherlocks;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.asaman.formats.toml.Table;

/// Which packages of a lock file are meant.
///
/// @param installed whether what is installed counts, and not what can be built: then lines have
///   the hashes of wheels too, and may come from anywhere
/// @param groups dependency groups, beside those that are installed by default
/// @param allGroups whether every choice of groups counts, even if some exclude each other
/// @param allExtras the same for extras
public record Selection(
    boolean installed,
    Set<String> groups,
    Set<String> extras,
    boolean allGroups,
    boolean allExtras) {
  public static final Selection TO_BUILD = new Selection(false, Set.of(), Set.of());

  public Selection(boolean installed, Set<String> groups, Set<String> extras) {
    this(installed, groups, extras, false, false);
  }

  /// Adds all groups, all extras or both.
  public Selection withAll(boolean ofGroups, boolean ofExtras) {
    return new Selection(installed, groups, extras, allGroups || ofGroups, allExtras || ofExtras);
  }

  boolean hasNames() {
    return !groups.isEmpty() || !extras.isEmpty();
  }

  /// Whether it stands for many installations: any part of what is selected.
  boolean isOpen() {
    return allGroups || allExtras;
  }

  boolean isDefault() {
    return !hasNames() && !isOpen();
  }

  Set<String> groupsOf(Collection<String> known) {
    return allGroups ? new TreeSet<>(known) : groups;
  }

  Set<String> extrasOf(Collection<String> known) {
    return allExtras ? new TreeSet<>(known) : extras;
  }

  /// Refuses groups and extras that a lock does not have.
  void require(Table root, Collection<String> knownGroups, Collection<String> knownExtras) {
    require(root, "group", groups, knownGroups);
    require(root, "extra", extras, knownExtras);
  }

  private static void require(
      Table root, String kind, Set<String> wanted, Collection<String> known) {
    for (String name : wanted) {
      if (!known.contains(name)) {
        throw root.refuse(
            "",
            "has no " + kind + " '" + name + "'",
            known.isEmpty() ? "" : "it has " + String.join(", ", new TreeSet<>(known)));
      }
    }
  }
}
