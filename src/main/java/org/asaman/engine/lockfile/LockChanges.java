package org.asaman.engine.lockfile;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.fetch.SourcePackage;
import org.asaman.engine.toolchain.CondaPackage;
import org.asaman.engine.toolchain.PinnedToolchain;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;

/// What a new lock changes, for all its Pythons together.
///
/// @param pins the changes to the tools and libraries of packages that stay, each with these
///   packages
public record LockChanges(Set<Release> removed, Set<Release> added, Map<Pin, Users> pins) {
  /// A build tool, a package of conda-forge or a setting. A side that lacks it is empty.
  public record Pin(String name, String before, String after) {}

  /// The packages that a change is in.
  ///
  /// @param shared whether it is in all builds. Then only those with compilers or libraries are
  ///   named
  public record Users(SortedSet<ProjectName> names, boolean shared) {}

  public static LockChanges between(Optional<LockTargets> old, LockTargets now) {
    Set<Release> before = old.map(LockChanges::releases).orElseGet(TreeSet::new);
    Set<Release> added = releases(now);
    added.removeAll(before);
    before.removeAll(releases(now));
    LockChanges changes =
        new LockChanges(before, added, new TreeMap<>(Comparator.comparing(Pin::toString)));
    for (BuildLock target : now.all()) {
      old.flatMap(lock -> lock.find(target.target()))
          .ifPresent(earlier -> changes.compare(earlier, target));
    }
    old.map(LockKind::of)
        .ifPresent(kind -> {
          changes.compare("Python", kind.pythons(), LockKind.of(now).pythons());
          changes.compare("platform", kind.platforms(), LockKind.of(now).platforms());
        });
    return changes;
  }

  private void compare(String name, List<?> old, List<?> now) {
    Function<List<?>, String> text =
        all -> all.stream().map(Object::toString).collect(Collectors.joining(", "));
    if (!old.equals(now)) {
      pins.put(new Pin(name, text.apply(old), text.apply(now)), new Users(new TreeSet<>(), false));
    }
  }

  private static Set<Release> releases(LockTargets lock) {
    return lock.all().stream()
        .flatMap(one -> one.releases().stream())
        .filter(one -> !one.equals(SourcePackage.FOLDER))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void compare(BuildLock old, BuildLock now) {
    List<Pin> shared = libraries(old.toolchain(), now.toolchain());
    for (LockedPackage entry : now.packages().values()) {
      LockedPackage before = old.packages().get(entry.release());
      if (before == null || (shared.isEmpty() && before.equals(entry))) {
        continue;
      }
      List<Pin> changed =
          new ArrayList<>(
              libraries(
                  old.toolchain().map(all -> all.with(before.pins())),
                  now.toolchain().map(all -> all.with(entry.pins()))));
      changed.addAll(differences(toolsAndSettings(before), toolsAndSettings(entry)));
      for (Pin pin : changed) {
        Users users =
            pins.computeIfAbsent(pin, _ -> new Users(new TreeSet<>(), shared.contains(pin)));
        if (entry.source().isPresent() && (!users.shared() || !entry.pins().packages().isEmpty())) {
          users.names().add(entry.release().name());
        }
      }
    }
  }

  private static Map<String, String> toolsAndSettings(LockedPackage entry) {
    Map<String, String> all = new HashMap<>();
    entry
        .buildRequirements()
        .forEach(tool -> all.put(tool.name().value(), tool.version().toString()));
    Stream.concat(entry.settings().stream(), entry.installer().facts().stream())
        .forEach(fact -> all.put(fact, "(a setting)"));
    return all;
  }

  /// A new build of the same version is shown with its build string.
  private static List<Pin> libraries(Optional<PinnedToolchain> old, Optional<PinnedToolchain> now) {
    return differences(builds(old), builds(now)).stream()
        .map(pin -> {
          Pin plain =
              new Pin(
                  pin.name(),
                  pin.before().replaceFirst("-.*", ""),
                  pin.after().replaceFirst("-.*", ""));
          return plain.before().equals(plain.after()) ? pin : plain;
        })
        .toList();
  }

  private static Map<String, String> builds(Optional<PinnedToolchain> toolchain) {
    return toolchain.stream()
        .flatMap(all -> all.packages().stream())
        .collect(
            Collectors.toMap(CondaPackage::fullName, CondaPackage::build, (first, _) -> first));
  }

  private static List<Pin> differences(Map<String, String> old, Map<String, String> now) {
    return Stream.concat(old.keySet().stream(), now.keySet().stream())
        .distinct()
        .map(name -> new Pin(name, old.getOrDefault(name, ""), now.getOrDefault(name, "")))
        .filter(pin -> !pin.before().equals(pin.after()))
        .toList();
  }
}
