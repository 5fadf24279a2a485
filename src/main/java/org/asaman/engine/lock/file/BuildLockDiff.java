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
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.sbom.UpstreamProject;

/// The differences between two versions of a build lock, across all targets.
///
/// @param changedPins each changed tool, library or setting, with the packages that it affects.
///   Only packages that are in both locks count
public record BuildLockDiff(
    Set<Release> removed, Set<Release> added, Map<Pin, AffectedPackages> changedPins) {
  /// A change to a build tool, a conda package or a setting. Changes are sorted by `toString()`,
  /// which includes these names.
  ///
  /// @param before the old value; empty if the pin was added
  /// @param after the new value; empty if the pin was removed
  public record Pin(Kind kind, String name, String before, String after) {}

  /// The category of a changed pin. Changes are listed in this order.
  public enum Kind {
    /// A library that the package's wheel bundles.
    LIBRARY,
    /// A setting, or the lock's Pythons or platforms.
    SETTING,
    /// A Python package in the build environment.
    TOOL,
    /// A conda package that the build uses and the wheel does not bundle.
    CONDA_TOOL
  }

  /// The packages that a changed pin affects.
  ///
  /// @param shared true if the pin belongs to the toolchain that all builds share
  public record AffectedPackages(SortedSet<ProjectName> names, boolean shared) {}

  public static BuildLockDiff between(
      Optional<MultiTargetLock> oldLock,
      MultiTargetLock newLock,
      BundledLibraries bundledLibraries) {
    Set<Release> removed = oldLock.map(BuildLockDiff::releases).orElseGet(TreeSet::new);
    Set<Release> added = releases(newLock);
    added.removeAll(removed);
    removed.removeAll(releases(newLock));
    BuildLockDiff diff =
        new BuildLockDiff(
            removed,
            added,
            new TreeMap<>(Comparator.comparing(Pin::kind).thenComparing(Pin::toString)));
    for (BuildLock target : newLock.locks()) {
      oldLock
          .flatMap(lock -> lock.find(target.target()))
          .ifPresent(oldTarget -> diff.diffTarget(oldTarget, target, bundledLibraries));
    }
    oldLock
        .map(LockOptions::of)
        .ifPresent(oldOptions -> {
          diff.diffOption("Python", oldOptions.pythons(), LockOptions.of(newLock).pythons());
          diff.diffOption("platform", oldOptions.platforms(), LockOptions.of(newLock).platforms());
        });
    return diff;
  }

  private void diffOption(String name, List<?> oldValues, List<?> newValues) {
    Function<List<?>, String> join =
        values -> values.stream().map(Object::toString).collect(Collectors.joining(", "));
    if (!oldValues.equals(newValues)) {
      changedPins.put(
          new Pin(Kind.SETTING, name, join.apply(oldValues), join.apply(newValues)),
          new AffectedPackages(new TreeSet<>(), /* shared= */ false));
    }
  }

  private static Set<Release> releases(MultiTargetLock lock) {
    return lock.locks().stream()
        .flatMap(target -> target.releases().stream())
        .filter(release -> !release.equals(SourcePackage.PLACEHOLDER_RELEASE))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void diffTarget(BuildLock oldLock, BuildLock newLock, BundledLibraries bundledLibraries) {
    List<Pin> sharedChanges = diffCondaPackages(oldLock.toolchain(), newLock.toolchain());
    for (LockedPackage entry : newLock.packages().values()) {
      LockedPackage oldEntry = oldLock.packages().get(entry.release());
      if (oldEntry == null || (sharedChanges.isEmpty() && oldEntry.equals(entry))) {
        continue;
      }
      Optional<Set<String>> bundledNames =
          bundledLibraries.find(entry.release().name(), newLock.interpreter());
      List<Pin> changes = new ArrayList<>();
      for (Pin pin :
          diffCondaPackages(
              oldLock.toolchain().map(toolchain -> toolchain.with(oldEntry.pins())),
              newLock.toolchain().map(toolchain -> toolchain.with(entry.pins())))) {
        String name = nameOnWheelPlatform(pin.name(), newLock.target().platform());
        // With no wheel to inspect, assume that it bundles every known library pinned specifically
        // for this package.
        boolean isBundled =
            bundledNames
                .map(names -> names.contains(name))
                .orElseGet(() ->
                    entry.requested()
                        && !sharedChanges.contains(pin)
                        && UpstreamProject.findByName(name).isPresent());
        changes.add(isBundled ? new Pin(Kind.LIBRARY, pin.name(), pin.before(), pin.after()) : pin);
      }
      changes.addAll(diffValues(Kind.TOOL, toolVersions(oldEntry), toolVersions(entry)));
      changes.addAll(diffValues(Kind.SETTING, settings(oldEntry), settings(entry)));
      for (Pin pin : changes) {
        AffectedPackages affectedPackages =
            changedPins.computeIfAbsent(
                pin, _ -> new AffectedPackages(new TreeSet<>(), sharedChanges.contains(pin)));
        if (entry.source().isPresent()) {
          affectedPackages.names().add(entry.release().name());
        }
      }
    }
  }

  /// Strips the platform from a conda package name in a cross-build: `openssl:linux-aarch64`
  /// becomes `openssl`. Returns an empty string for a package that runs only on the build machine.
  private static String nameOnWheelPlatform(String fullName, LinuxTargetPlatform platform) {
    return platform == LinuxTargetPlatform.BUILD_HOST
        ? fullName
        : fullName.substring(0, Math.max(0, fullName.indexOf(':')));
  }

  private static Map<String, String> toolVersions(LockedPackage entry) {
    return entry.buildRequirements().stream()
        .collect(Collectors.toMap(tool -> tool.name().value(), tool -> tool.version().toString()));
  }

  private static Map<String, String> settings(LockedPackage entry) {
    return Stream.concat(entry.settings().stream(), entry.installer().lockLines().stream())
        .distinct()
        .collect(Collectors.toMap(setting -> setting, _ -> "(a setting)"));
  }

  /// Returns the changed conda packages. The build string is included only if the version is
  /// unchanged.
  private static List<Pin> diffCondaPackages(
      Optional<PinnedToolchain> oldToolchain, Optional<PinnedToolchain> newToolchain) {
    return diffValues(Kind.CONDA_TOOL, condaBuilds(oldToolchain), condaBuilds(newToolchain))
        .stream()
        .map(pin -> {
          Pin versionChange =
              new Pin(
                  pin.kind(),
                  pin.name(),
                  pin.before().replaceFirst("-.*", ""),
                  pin.after().replaceFirst("-.*", ""));
          return versionChange.before().equals(versionChange.after()) ? pin : versionChange;
        })
        .toList();
  }

  private static Map<String, String> condaBuilds(Optional<PinnedToolchain> toolchain) {
    return toolchain.stream()
        .flatMap(pinnedToolchain -> pinnedToolchain.packages().stream())
        .collect(
            Collectors.toMap(
                CondaPackage::qualifiedName, CondaPackage::versionAndBuild, (first, _) -> first));
  }

  private static List<Pin> diffValues(
      Kind kind, Map<String, String> oldValues, Map<String, String> newValues) {
    return Stream.concat(oldValues.keySet().stream(), newValues.keySet().stream())
        .distinct()
        .map(name ->
            new Pin(kind, name, oldValues.getOrDefault(name, ""), newValues.getOrDefault(name, "")))
        .filter(pin -> !pin.before().equals(pin.after()))
        .toList();
  }
}
