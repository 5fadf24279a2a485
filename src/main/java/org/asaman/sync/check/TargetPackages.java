package org.asaman.sync.check;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.DirectDependencies;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.WheelFile;

/// The packages that a sync installs for one target, with their requirements and requested extras.
final class TargetPackages {
  private final Map<String, String> markers;
  private final Map<ProjectName, Version> versions = new HashMap<>();
  private final Map<ProjectName, List<Requirement>> requirements = new HashMap<>();
  private final Map<ProjectName, Set<String>> extras = new HashMap<>();

  /// The packages that come from a path, a URL or git, such as the user's own projects. The lock
  /// may have no version for them.
  private final Set<ProjectName> unversioned = new HashSet<>();

  /// @param plan a plan in which every wheel has been built or downloaded
  /// @param declared the `Requires-Dist` values of each wheel that exists
  TargetPackages(SyncPlan plan, SyncTarget target, Map<Path, List<String>> declared) {
    markers = target.markers();
    DependencyFileReader.ParsedFile input = plan.project().input();
    input.allEntries().stream()
        .filter(line -> !(line.target() instanceof RequirementTarget.Named))
        .forEach(line -> line.project().ifPresent(unversioned::add));
    Deque<Requirement> requests = new ArrayDeque<>();
    for (PlannedWheel planned : plan.wheels(target)) {
      WheelFile wheel = planned.chosenWheel();
      ProjectName name = wheel.release().name();
      versions.putIfAbsent(name, wheel.release().version());
      requirements.putIfAbsent(
          name,
          declared.getOrDefault(wheel.file(), List.of()).stream()
              .flatMap(text -> Requirement.tryParse(text).stream())
              .toList());
      requests.addAll(select(name, Set.of()));
      if (planned.line().target() instanceof RequirementTarget.Named(Requirement requirement)) {
        requests.add(requirement);
      }
    }
    for (DirectDependencies.Request direct : DirectDependencies.of(input).requests()) {
      if (!direct.extras().isEmpty() && direct.condition().test(markers)) {
        requests.addAll(request(direct.name(), direct.extras(), extras));
      }
    }
    while (!requests.isEmpty()) {
      Requirement requirement = requests.remove();
      requests.addAll(request(requirement.name(), requirement.extras(), extras));
    }
  }

  /// Adds the `requested` extras of a package to `known`, and returns their requirements. Returns
  /// an empty list if `known` already had them all, which ends cycles.
  private List<Requirement> request(
      ProjectName name, Set<String> requested, Map<ProjectName, Set<String>> known) {
    return known.computeIfAbsent(name, _ -> new HashSet<>()).addAll(requested)
        ? select(name, requested).stream()
            .filter(requirement -> !isUnconditional(requirement))
            .toList()
        : List.of();
  }

  private List<Requirement> select(ProjectName name, Set<String> requestedExtras) {
    return requirementsOf(name).stream()
        .filter(requirement -> requirement.isKnownToApply(markers, requestedExtras))
        .toList();
  }

  /// Returns true if the requirement applies even when no extra is requested.
  boolean isUnconditional(Requirement requirement) {
    return requirement.isKnownToApply(markers, Set.of());
  }

  List<Requirement> requirementsOf(ProjectName name) {
    return requirements.getOrDefault(name, List.of());
  }

  Optional<Version> versionOf(ProjectName name) {
    return Optional.ofNullable(versions.get(name));
  }

  /// Returns the requirements in `declared` that the installed packages do not satisfy. If a
  /// requirement has extras, as in `requests[socks]`, the requirements of those extras are checked
  /// too.
  ///
  /// @param name the package that declares these requirements
  List<Requirement> findUnmet(ProjectName name, List<Requirement> declared) {
    Set<String> ownExtras = extras.getOrDefault(name, Set.of());
    Deque<Requirement> queue =
        declared.stream()
            .filter(requirement -> requirement.isKnownToApply(markers, ownExtras))
            .collect(Collectors.toCollection(ArrayDeque::new));
    Map<ProjectName, Set<String>> visitedExtras = new HashMap<>();
    List<Requirement> unmet = new ArrayList<>();
    while (!queue.isEmpty()) {
      Requirement requirement = queue.remove();
      if (!versionOf(requirement.name())
          .map(requirement.specifier()::contains)
          .orElseGet(() -> unversioned.contains(requirement.name()))) {
        unmet.add(requirement);
      } else if (!requirement.name().equals(name)) {
        queue.addAll(request(requirement.name(), requirement.extras(), visitedExtras));
      }
    }
    return unmet;
  }
}
