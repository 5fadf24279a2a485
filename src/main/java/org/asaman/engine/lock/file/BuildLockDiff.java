package org.asaman.engine.lock.file;

import java.util.ArrayList;
import java.util.Comparator;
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
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.sbom.UpstreamProject;

/// What a new lock changes, for all its Pythons together.
///
/// @param pins the changes to the tools and libraries of packages that stay, each with these
///   packages
public record BuildLockDiff(Set<Release> removed, Set<Release> added, Map<Pin, Users> pins) {
  /// A build tool, a package of conda-forge or a setting. A side that lacks it is empty.
  public record Pin(Kind kind, String name, String before, String after) {}

  /// What a pin is for, in the order in which changes are listed.
  public enum Kind {
    /// A library that the package's wheel bundles.
    LIBRARY,
    /// A setting, or the lock's Pythons or platforms.
    SETTING,
    /// A Python package in the build environment.
    TOOL,
    /// Any other package of conda-forge in the build environment.
    CONDA_TOOL
  }

  /// The packages that a change is in.
  ///
  /// @param shared whether it is in all builds
  public record Users(SortedSet<ProjectName> names, boolean shared) {}

  public static BuildLockDiff between(
      Optional<MultiTargetLock> old, MultiTargetLock now, BundledLibraries bundled) {
    Set<Release> before = old.map(BuildLockDiff::releases).orElseGet(TreeSet::new);
    Set<Release> added = releases(now);
    added.removeAll(before);
    before.removeAll(releases(now));
    BuildLockDiff changes =
        new BuildLockDiff(
            before,
            added,
            new TreeMap<>(Comparator.comparing(Pin::kind).thenComparing(Pin::toString)));
    for (BuildLock target : now.all()) {
      old.flatMap(lock -> lock.find(target.target()))
          .ifPresent(earlier -> changes.compare(earlier, target, bundled));
    }
    old.map(LockOptions::of)
        .ifPresent(kind -> {
          changes.compare("Python", kind.pythons(), LockOptions.of(now).pythons());
          changes.compare("platform", kind.platforms(), LockOptions.of(now).platforms());
        });
    return changes;
  }

  private void compare(String name, List<?> old, List<?> now) {
    Function<List<?>, String> text =
        all -> all.stream().map(Object::toString).collect(Collectors.joining(", "));
    if (!old.equals(now)) {
      pins.put(
          new Pin(Kind.SETTING, name, text.apply(old), text.apply(now)),
          new Users(new TreeSet<>(), /* shared= */ false));
    }
  }

  private static Set<Release> releases(MultiTargetLock lock) {
    return lock.all().stream()
        .flatMap(one -> one.releases().stream())
        .filter(one -> !one.equals(SourcePackage.FOLDER))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void compare(BuildLock old, BuildLock now, BundledLibraries bundled) {
    List<Pin> shared = libraries(old.toolchain(), now.toolchain());
    for (LockedPackage entry : now.packages().values()) {
      LockedPackage before = old.packages().get(entry.release());
      if (before == null || (shared.isEmpty() && before.equals(entry))) {
        continue;
      }
      Optional<Set<String>> inWheel = bundled.of(entry.release().name(), now.interpreter());
      List<Pin> changed = new ArrayList<>();
      for (Pin pin :
          libraries(
              old.toolchain().map(all -> all.with(before.pins())),
              now.toolchain().map(all -> all.with(entry.pins())))) {
        String name = nameOnWheelPlatform(pin.name(), now.target().platform());
        // Without the wheel, any known library that this build pins for itself may be bundled.
        boolean isBundled =
            inWheel
                .map(names -> names.contains(name))
                .orElseGet(() ->
                    entry.requested()
                        && !shared.contains(pin)
                        && UpstreamProject.named(name).isPresent());
        changed.add(isBundled ? new Pin(Kind.LIBRARY, pin.name(), pin.before(), pin.after()) : pin);
      }
      changed.addAll(differences(Kind.TOOL, tools(before), tools(entry)));
      changed.addAll(differences(Kind.SETTING, settings(before), settings(entry)));
      for (Pin pin : changed) {
        Users users =
            pins.computeIfAbsent(pin, _ -> new Users(new TreeSet<>(), shared.contains(pin)));
        if (entry.source().isPresent()) {
          users.names().add(entry.release().name());
        }
      }
    }
  }

  /// Returns `openssl` for `openssl:linux-aarch64` in a cross-build, and an empty name for a
  /// package that only the builder runs.
  private static String nameOnWheelPlatform(String fullName, Platform platform) {
    return platform == Platform.BUILD_HOST
        ? fullName
        : fullName.substring(0, Math.max(0, fullName.indexOf(':')));
  }

  private static Map<String, String> tools(LockedPackage entry) {
    return entry.buildRequirements().stream()
        .collect(Collectors.toMap(tool -> tool.name().value(), tool -> tool.version().toString()));
  }

  private static Map<String, String> settings(LockedPackage entry) {
    return Stream.concat(entry.settings().stream(), entry.installer().lockLines().stream())
        .distinct()
        .collect(Collectors.toMap(fact -> fact, _ -> "(a setting)"));
  }

  /// A new build of the same version is shown with its build string.
  private static List<Pin> libraries(Optional<PinnedToolchain> old, Optional<PinnedToolchain> now) {
    return differences(Kind.CONDA_TOOL, builds(old), builds(now)).stream()
        .map(pin -> {
          Pin plain =
              new Pin(
                  pin.kind(),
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
            Collectors.toMap(CondaPackage::qualifiedName, CondaPackage::versionAndBuild, (first, _) -> first));
  }

  private static List<Pin> differences(
      Kind kind, Map<String, String> old, Map<String, String> now) {
    return Stream.concat(old.keySet().stream(), now.keySet().stream())
        .distinct()
        .map(name -> new Pin(kind, name, old.getOrDefault(name, ""), now.getOrDefault(name, "")))
        .filter(pin -> !pin.before().equals(pin.after()))
        .toList();
  }
}
