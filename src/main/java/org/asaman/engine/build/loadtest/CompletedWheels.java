package org.asaman.engine.build.loadtest;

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
import org.asaman.engine.build.wheel.BuiltWheel;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.wheel.WheelMetadataReader;

/// The wheels that a run has so far. A load test installs no others.
public final class CompletedWheels {
  /// These plug-ins load only after their host, though they do not require it.
  private static final Map<String, String> HOSTS =
      Map.of("psycopg-c", "psycopg", "psycopg-binary", "psycopg");

  private final Map<Release, Digest> wheels = new ConcurrentSkipListMap<>();
  private final CacheStore store;
  private final Map<String, String> markers;

  public CompletedWheels(CacheStore store, Map<String, String> markers) {
    this.store = store;
    this.markers = markers;
  }

  /// All that a wheel requires, directly or not.
  public record Dependencies(
      SortedMap<ProjectName, Digest> present, SortedSet<ProjectName> absent) {}

  /// The package that must be imported first. Its module has its name.
  static Optional<String> host(Release release) {
    return Optional.ofNullable(HOSTS.get(release.name().value()));
  }

  public void add(Release release, Digest wheel) {
    wheels.put(release, wheel);
  }

  public Dependencies of(BuiltWheel wheel) {
    return of(wheel.release(), wheel.digest());
  }

  public Dependencies of(Release release, Digest wheel) {
    Dependencies found = new Dependencies(new TreeMap<>(), new TreeSet<>());
    Set<Requirement> seen = new HashSet<>();
    Deque<Requirement> open = new ArrayDeque<>(requirements(wheel, Set.of()));
    host(release).map(Requirement::parse).ifPresent(open::add);
    while (!open.isEmpty()) {
      Requirement one = open.remove();
      if (seen.add(one)) {
        wheels.entrySet().stream()
            .filter(other ->
                other.getKey().name().equals(one.name())
                    && one.specifier().contains(other.getKey().version()))
            .findFirst()
            .ifPresentOrElse(
                other -> {
                  found.present().putIfAbsent(one.name(), other.getValue());
                  open.addAll(requirements(other.getValue(), one.extras()));
                },
                () -> found.absent().add(one.name()));
      }
    }
    found.present().remove(release.name());
    return found;
  }

  private List<Requirement> requirements(Digest wheel, Set<String> extras) {
    return WheelMetadataReader.requirements(store.verifiedPath(wheel)).stream()
        .filter(one -> one.appliesTo(markers, extras))
        .toList();
  }
}
