package org.asaman.sync.install;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.asaman.check.input.venv.InstalledDistInfo;
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.host.project.InterpreterFilteredRequirements;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.WheelFile;

/// Tells the guard that the installed packages are the project's wheels.
record WheelClaim(Guard guard, GuardState state, Set<String> distInfos) {
  /// @param input the requirements that the sync builds or downloads for the environment's Python
  static WheelClaim of(
      VirtualEnvironment environment,
      SyncProject project,
      InterpreterFilteredRequirements input,
      WheelsToInstall wanted,
      WheelHasher hasher) {
    Map<String, String> wheels = new TreeMap<>();
    for (WheelFile wheel : wanted.files()) {
      hasher.findDistInfo(wheel).ifPresent(distInfo -> wheels.put(distInfo, wheel.digest().hash()));
    }
    Path site = environment.sitePackages();
    Guard guard = new Guard(site, project.request());
    Set<ProjectName> synced =
        input.lines().stream().flatMap(line -> line.project().stream()).collect(Collectors.toSet());
    Map<String, String> guarded = new TreeMap<>(wheels);
    wanted
        .byName()
        .forEach((name, entry) -> {
          if (entry.line().project().isPresent() && !synced.contains(name)) {
            hasher.findDistInfo(entry.wheel()).ifPresent(guarded::remove);
          }
        });
    return new WheelClaim(guard, guard.describe(project.input(), input, guarded), wheels.keySet());
  }

  /// Tests whether an earlier sync has stopped a release. Call this before [#write] lifts the
  /// stops.
  Predicate<Release> findStopped() {
    Set<String> stopped = Set.copyOf(guard.readState().get(GuardState.Field.STOPPED));
    return release -> stopped.contains(release.name() + "==" + release.withoutLocal().version());
  }

  /// Returns the packages of which the guard refuses another installer's copy.
  Set<String> listCovered() {
    return Set.copyOf(state.get(GuardState.Field.SYNCED));
  }

  boolean isCurrent(VirtualEnvironment environment) {
    return listUnmarked(environment).isEmpty() && !guard.needsUpdate(state);
  }

  private Set<String> listUnmarked(VirtualEnvironment environment) {
    Set<String> unmarked = new TreeSet<>(distInfos);
    environment.packages().stream()
        .filter(InstalledDistInfo::isInstalledByAsaman)
        .forEach(info ->
            unmarked.remove(
                String.valueOf(environment.distInfoDirectory(info.release()).getFileName())));
    return unmarked;
  }

  /// Returns the `.dist-info` directories that will lack asaman's mark once `incoming` is
  /// installed. Call this before the environment changes.
  Set<String> listUnmarkedAfter(VirtualEnvironment environment, Collection<Release> incoming) {
    Set<String> unmarked = listUnmarked(environment);
    environment.releases().stream()
        .filter(incoming::contains)
        .map(release -> String.valueOf(environment.distInfoDirectory(release).getFileName()))
        .filter(distInfos::contains)
        .forEach(unmarked::add);
    return unmarked;
  }

  /// Call this only while every wheel is installed.
  ///
  /// @param onWrite gets each `.dist-info` directory that this changes
  void write(Set<String> unmarked, Consumer<Path> onWrite) {
    unmarked.stream()
        .map(guard.site()::resolve)
        .forEach(distInfo -> {
          onWrite.accept(distInfo);
          new InstallerMark(distInfo).write();
        });
    guard.update(state);
  }
}
