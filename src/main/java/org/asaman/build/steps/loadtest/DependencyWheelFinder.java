package org.asaman.build.steps.loadtest;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import org.asaman.build.steps.wheel.BuiltWheel;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.concurrent.ComputeOnceMap;

/// The wheels that the current command has built or downloaded so far. When a new wheel is
/// test-imported, its dependencies are installed only from these. So are the packages that it
/// imports without declaring them.
public final class DependencyWheelFinder {
  /// Maps a plug-in to the package that it extends. For example, `psycopg-c` can only be imported
  /// after `psycopg`, but does not declare that dependency.
  private static final Map<String, String> PLUGIN_HOSTS =
      Map.of("psycopg-c", "psycopg", "psycopg-binary", "psycopg");

  private final Map<Release, Digest> wheels = new ConcurrentSkipListMap<>();
  private final ComputeOnceMap<Digest, WheelContents> contents = new ComputeOnceMap<>();
  private final DiskCacheStore store;
  private final Map<String, String> markers;

  public DependencyWheelFinder(DiskCacheStore store, Map<String, String> markers) {
    this.store = store;
    this.markers = markers;
  }

  /// The transitive dependencies of a wheel. A dependency is `available` if asaman has built or
  /// downloaded it, and `missing` otherwise.
  public record Dependencies(
      SortedMap<ProjectName, Digest> available, SortedSet<ProjectName> missing) {
    long totalBytes() {
      return available.values().stream().mapToLong(Digest::size).sum();
    }
  }

  /// Returns the package that a known plug-in extends, such as `psycopg` for `psycopg-c`. That
  /// package must be imported before the plug-in. The result works as both a package name and an
  /// import name.
  static Optional<String> pluginHost(Release release) {
    return Optional.ofNullable(PLUGIN_HOSTS.get(release.name().value()));
  }

  public void add(Release release, Digest wheel) {
    wheels.put(release, wheel);
  }

  public void addAll(Map<Release, Path> files) {
    files.forEach((release, file) -> add(release, cache(file)));
  }

  /// Copies a wheel into the cache, so that an import test can install it.
  Digest cache(Path wheel) {
    return FileDependentResultCache.put(PathCanonicalizer.of(wheel), store);
  }

  /// Returns a mismatch if `dependencies` contains a different version of the build tool `tool`.
  Optional<BuildToolMismatch> findMismatch(
      Release tool, Optional<Digest> workingWheel, Dependencies dependencies) {
    return wheels.entrySet().stream()
        .filter(entry -> entry.getValue().equals(dependencies.available().get(tool.name())))
        .map(entry -> entry.getKey().version())
        .filter(version -> !version.equals(tool.version()))
        .findFirst()
        .map(version -> new BuildToolMismatch(tool.name(), tool.version(), version, workingWheel));
  }

  public Dependencies resolveDependencies(BuiltWheel wheel) {
    return resolveDependencies(wheel.release(), wheel.digest());
  }

  public Dependencies resolveDependencies(Release release, Digest wheel) {
    return resolveDependencies(release, wheel, Set.of());
  }

  /// Returns a wheel's dependencies, including the packages that provide `undeclaredModules`.
  Dependencies resolveDependencies(Release release, Digest wheel, Set<String> undeclaredModules) {
    Dependencies dependencies = new Dependencies(new TreeMap<>(), new TreeSet<>());
    Set<Requirement> visited = new HashSet<>();
    Deque<Requirement> queue = new ArrayDeque<>(readRequirements(wheel, Set.of()));
    pluginHost(release).map(Requirement::parse).ifPresent(queue::add);
    wheels.forEach((other, file) -> {
      if (!other.equals(release)
          && undeclaredModules.stream().anyMatch(module -> provides(other, file, module))) {
        queue.add(Requirement.parse(other.toString()));
      }
    });
    while (!queue.isEmpty()) {
      Requirement requirement = queue.remove();
      if (visited.add(requirement)) {
        wheels.entrySet().stream()
            .filter(entry ->
                entry.getKey().name().equals(requirement.name())
                    && requirement.specifier().contains(entry.getKey().version()))
            .findFirst()
            .ifPresentOrElse(
                entry -> {
                  dependencies.available().putIfAbsent(requirement.name(), entry.getValue());
                  queue.addAll(readRequirements(entry.getValue(), requirement.extras()));
                },
                () -> dependencies.missing().add(requirement.name()));
      }
    }
    dependencies.available().remove(release.name());
    return dependencies;
  }

  /// Returns true if a wheel has the module, or a part of that namespace package. The name of the
  /// wheel's project counts too, as `importlib.metadata` reports that as a missing module.
  private boolean provides(Release release, Digest wheel, String module) {
    return ProjectName.normalize(module).equals(release.name().value())
        || contents
            .get(
                wheel,
                () -> WheelContents.read(store.verifiedPath(wheel)).orElse(WheelContents.UNKNOWN))
            .hasModuleOrNamespace(module);
  }

  private List<Requirement> readRequirements(Digest wheel, Set<String> extras) {
    return WheelMetadataReader.readRequirements(store.verifiedPath(wheel)).stream()
        .filter(requirement -> requirement.isKnownToApply(markers, extras))
        .toList();
  }
}
