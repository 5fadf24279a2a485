package org.asaman.build.lock.file;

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
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.sbom.KnownNativeLibrary;
import org.asaman.host.pins.BuildLockOptions;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.platform.LinuxTargetPlatform;

/// The differences between two versions of a build lock.
///
/// @param changedPins maps each change, such as a setuptools upgrade, to the affected packages.
///   Covers only packages that are in both versions
public record BuildLockDiff(
    Set<Release> removed, Set<Release> added, Map<Pin, AffectedPackages> changedPins) {
  /// The old and new value of one pin in the build lock, such as setuptools 69.0 and 70.0.
  ///
  /// @param before empty if the pin was added
  /// @param after empty if the pin was removed
  public record Pin(Kind kind, String name, String before, String after) {}

  /// What kind of build input changed. The printed diff lists changes in the order of these
  /// constants.
  public enum Kind {
    /// A shared library that is copied into the wheel, such as OpenSSL.
    LIBRARY,
    /// A build setting, or the list of Python versions or platforms to build for.
    SETTING,
    /// A Python build requirement, such as setuptools.
    TOOL,
    /// A conda package that is used only during the build, such as a compiler.
    CONDA_TOOL
  }

  /// The packages whose builds use a changed tool, library or setting.
  ///
  /// @param shared true if all builds share the changed item, such as the Python interpreter
  public record AffectedPackages(SortedSet<ProjectName> names, boolean shared) {}

  public static BuildLockDiff between(
      Optional<MultiTargetBuildLock> oldLock,
      MultiTargetBuildLock newLock,
      BundledLibraryFinder bundledLibraries) {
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
    for (BuildLock builder : newLock.buildPythons()) {
      oldLock.stream()
          .flatMap(lock -> lock.buildPythons().stream())
          .filter(oldBuilder -> oldBuilder.python().equals(builder.python()))
          .forEach(oldBuilder -> diff.diffTarget(oldBuilder, builder, bundledLibraries));
    }
    for (OwnProjectPins pins : newLock.projects()) {
      oldLock
          .flatMap(lock -> lock.findProject(pins.path(), pins.lock().target()))
          .ifPresent(oldPins -> diff.diffTarget(oldPins.lock(), pins.lock(), bundledLibraries));
    }
    if (oldLock.isPresent()) {
      BuildLockOptions oldOptions = oldLock.get().options();
      BuildLockOptions newOptions = newLock.options();
      diff.diffOption("Python", oldOptions.pythons(), newOptions.pythons());
      diff.diffOption("platform", oldOptions.platforms(), newOptions.platforms());
    }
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

  private static Set<Release> releases(MultiTargetBuildLock lock) {
    return lock.locks().stream()
        .flatMap(target -> target.releases().stream())
        .filter(release -> !release.equals(SourcePackage.PLACEHOLDER_RELEASE))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void diffTarget(
      BuildLock oldLock, BuildLock newLock, BundledLibraryFinder bundledLibraries) {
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
        // If the wheel has not been built yet, its bundled libraries are unknown. Then assume that
        // it bundles each well-known library, except those in the toolchain that all builds share.
        boolean isBundled =
            bundledNames
                .map(names -> names.contains(name))
                .orElseGet(() ->
                    entry.requested()
                        && !sharedChanges.contains(pin)
                        && KnownNativeLibrary.findByName(name).isPresent());
        changes.add(isBundled ? new Pin(Kind.LIBRARY, pin.name(), pin.before(), pin.after()) : pin);
      }
      changes.addAll(diffValues(Kind.TOOL, toolVersions(oldEntry), toolVersions(entry)));
      for (Pin pin : diffValues(Kind.SETTING, settings(oldEntry), settings(entry))) {
        String name =
            pin.after().isEmpty() ? LockedSettingsTamperCheck.hideValue(pin.name()) : pin.name();
        changes.add(new Pin(Kind.SETTING, name, pin.before(), pin.after()));
      }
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

  /// Strips the platform suffix from a conda package name: `openssl:linux-aarch64` becomes
  /// `openssl`.
  ///
  /// When cross-compiling, returns an empty string for a name without a suffix. Such a package is
  /// for the build machine, and cannot end up in the wheel.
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

  /// Returns the conda packages that differ between two toolchains. A change normally shows only
  /// versions, as in `3.5.1 -> 3.5.2`. A rebuild of the same version also shows conda's build
  /// string, as in `3.5.1-h1_0 -> 3.5.1-h1_1`.
  private static List<Pin> diffCondaPackages(
      Optional<PinnedToolchain> oldToolchain, Optional<PinnedToolchain> newToolchain) {
    return diffValues(Kind.CONDA_TOOL, condaBuilds(oldToolchain), condaBuilds(newToolchain))
        .stream()
        .map(pin -> {
          String before = pin.before().replaceFirst("-.*", "");
          String after = pin.after().replaceFirst("-.*", "");
          return before.equals(after) ? pin : new Pin(pin.kind(), pin.name(), before, after);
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
