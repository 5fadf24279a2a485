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
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;

/// How an environment differs from the wheels that it should have. It may have other packages too,
/// which stay unchecked.
///
/// @param changed the findings of each installed wheel and own project that has any
/// @param stray the files of no package
/// @param data those of them that Python would not run, such as a cache that a package wrote
/// @param bytecode the cached bytecode that has no source, or differs from it. uv leaves that of a
///   top-level module behind
/// @param obstacle why Python may import code from elsewhere
public record VenvDifferences(
    Map<Release, List<VerificationFinding>> changed,
    List<VerificationFinding> stray,
    Set<VerificationFinding> data,
    List<Path> bytecode,
    Optional<String> obstacle,
    boolean knownPython,
    List<String> uncheckedAtStart) {
  public static VenvDifferences of(
      VirtualEnvironment environment,
      Map<Release, WheelFileHashes> wheels,
      Path folder,
      PythonInterpreter python)
      throws InterruptedException {
    Map<Release, InstalledWheelComparer> installed = new TreeMap<>();
    ParallelTasks.map(
            Runtime.getRuntime().availableProcessors(),
            environment.releases().stream().filter(wheels::containsKey).toList(),
            release ->
                Map.entry(
                    release,
                    new InstalledWheelComparer(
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
    VenvBaseInterpreter base = new VenvBaseInterpreter(environment, List.of(python));
    VenvFileVerifier comparison =
        new VenvFileVerifier(
            environment,
            new VenvFileVerifier.Expected(installed, Optional.of(folder), true),
            base,
            python);
    List<VerificationFinding> stray = new ArrayList<>(comparison.findings(Optional.empty()));
    Map<Release, List<VerificationFinding>> changed = new TreeMap<>();
    for (Release release : environment.releases()) {
      List<VerificationFinding> findings =
          new ArrayList<>(comparison.findings(Optional.of(release)));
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
            .filter(VenvDifferences::isBytecode)
            .map(one -> environment.sitePackages().resolve(one.member()))
            .toList();
    stray.removeIf(VenvDifferences::isBytecode);
    return new VenvDifferences(
        changed,
        stray,
        stray.stream().filter(comparison::isData).collect(Collectors.toSet()),
        bytecode,
        base.obstacle(),
        base.interpreter().isPresent(),
        comparison.uncomparedAtStart());
  }

  private static boolean isBytecode(VerificationFinding finding) {
    return finding.rule() != FindingType.INSTALLED_REMOVED
        && finding.member().matches("(.*/)?__pycache__/[^/]+\\.pyc");
  }
}
