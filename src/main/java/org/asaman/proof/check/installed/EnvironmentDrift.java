package org.asaman.proof.check.installed;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.concurrent.ParallelTasks;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;

/// How an environment differs from the wheels that it should have. It may have other packages too,
/// which stay unchecked.
///
/// @param changed the findings of each installed wheel and own project that has any
/// @param stray the files of no package
/// @param data those of them that Python would not run, such as a cache that a package wrote
/// @param bytecode the cached bytecode that has no source, or differs from it. uv leaves that of a
///   top-level module behind
/// @param obstacle why Python may import code from elsewhere
public record EnvironmentDrift(
    Map<Release, List<Finding>> changed,
    List<Finding> stray,
    Set<Finding> data,
    List<Path> bytecode,
    Optional<String> obstacle,
    boolean knownPython,
    List<String> uncheckedAtStart) {
  public static EnvironmentDrift of(
      VirtualEnvironment environment,
      Map<Release, HashedWheel> wheels,
      Path folder,
      PythonInterpreter python)
      throws InterruptedException {
    Map<Release, InstalledWheel> installed = new TreeMap<>();
    ParallelTasks.map(
            Runtime.getRuntime().availableProcessors(),
            environment.releases().stream().filter(wheels::containsKey).toList(),
            release ->
                Map.entry(
                    release,
                    new InstalledWheel(
                        environment, release, Objects.requireNonNull(wheels.get(release)))))
        .forEach(one -> installed.put(one.getKey(), one.getValue()));
    // Of several wheels with one path, such as tests/__init__.py, the last to be installed wins.
    installed
        .values()
        .forEach(wheel ->
            wheel
                .changes()
                .keySet()
                .removeIf(path ->
                    installed.values().stream()
                        .anyMatch(other ->
                            other.paths().contains(path) && !other.changes().containsKey(path))));
    BasePython base = new BasePython(environment, List.of(python));
    EnvironmentComparison comparison =
        new EnvironmentComparison(
            environment,
            new EnvironmentComparison.Expected(installed, Optional.of(folder), true),
            base,
            python);
    List<Finding> stray = new ArrayList<>(comparison.findings(Optional.empty()));
    Map<Release, List<Finding>> changed = new TreeMap<>();
    for (Release release : environment.releases()) {
      List<Finding> findings = new ArrayList<>(comparison.findings(Optional.of(release)));
      if (!stray.isEmpty() && installed.containsKey(release)) {
        // Another wheel of this release may have more files.
        Set<String> recorded = Set.copyOf(environment.recorded(release));
        stray.stream().filter(one -> recorded.contains(one.member())).forEach(findings::add);
      }
      if (!findings.isEmpty()) {
        changed.put(release, findings);
      }
    }
    List<Path> bytecode =
        Stream.concat(stray.stream(), changed.values().stream().flatMap(List::stream))
            .filter(EnvironmentDrift::isBytecode)
            .map(one -> environment.sitePackages().resolve(one.member()))
            .toList();
    stray.removeIf(EnvironmentDrift::isBytecode);
    return new EnvironmentDrift(
        changed,
        stray,
        stray.stream().filter(comparison::isData).collect(Collectors.toSet()),
        bytecode,
        base.obstacle(),
        base.interpreter().isPresent(),
        comparison.uncomparedAtStart());
  }

  private static boolean isBytecode(Finding finding) {
    return finding.rule() != Rule.INSTALLED_REMOVED
        && finding.member().matches("(.*/)?__pycache__/[^/]+\\.pyc");
  }
}
