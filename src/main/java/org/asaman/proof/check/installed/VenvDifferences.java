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
/// @param findingsByRelease the findings of each installed wheel and own project that has any
/// @param strayFiles the files of no package
/// @param strayDataFiles those of them that Python would not run, such as a cache that a package
///   wrote
/// @param staleBytecode the cached bytecode that has no source, or differs from it. uv leaves that
///   of a top-level module behind
/// @param configProblem why Python may import code from elsewhere
public record VenvDifferences(
    Map<Release, List<VerificationFinding>> findingsByRelease,
    List<VerificationFinding> strayFiles,
    Set<VerificationFinding> strayDataFiles,
    List<Path> staleBytecode,
    Optional<String> configProblem,
    boolean hasKnownInterpreter,
    List<String> uncheckedStartupFiles) {
  public static VenvDifferences compute(
      VirtualEnvironment environment,
      Map<Release, WheelFileHashes> wheels,
      Path wheelhouse,
      PythonInterpreter python)
      throws InterruptedException {
    Map<Release, InstalledWheelComparer> wheelComparers = new TreeMap<>();
    ParallelTasks.map(
            Runtime.getRuntime().availableProcessors(),
            environment.releases().stream().filter(wheels::containsKey).toList(),
            release ->
                Map.entry(
                    release,
                    new InstalledWheelComparer(
                        environment, release, Objects.requireNonNull(wheels.get(release)))))
        .forEach(entry -> wheelComparers.put(entry.getKey(), entry.getValue()));
    // Of several wheels with one path, such as tests/__init__.py, the last to be installed wins.
    wheelComparers
        .values()
        .forEach(wheel ->
            wheel
                .findingsByPath()
                .keySet()
                .removeIf(path ->
                    wheelComparers.values().stream()
                        .anyMatch(otherWheel ->
                            otherWheel.installPaths().contains(path)
                                && !otherWheel.findingsByPath().containsKey(path))));
    VenvBaseInterpreter baseInterpreter = new VenvBaseInterpreter(environment, List.of(python));
    VenvFileVerifier verifier =
        new VenvFileVerifier(
            environment,
            new VenvFileVerifier.ExpectedPackages(wheelComparers, Optional.of(wheelhouse), true),
            baseInterpreter,
            python);
    List<VerificationFinding> strayFiles = new ArrayList<>(verifier.findings(Optional.empty()));
    Map<Release, List<VerificationFinding>> findingsByRelease = new TreeMap<>();
    for (Release release : environment.releases()) {
      List<VerificationFinding> findings = new ArrayList<>(verifier.findings(Optional.of(release)));
      if (!strayFiles.isEmpty() && wheelComparers.containsKey(release)) {
        // Another wheel of this release may have more files.
        Set<String> recordedFiles = Set.copyOf(environment.listRecordedFiles(release));
        strayFiles.stream()
            .filter(finding -> recordedFiles.contains(finding.path()))
            .forEach(findings::add);
      }
      if (!findings.isEmpty()) {
        findingsByRelease.put(release, findings);
      }
    }
    List<Path> staleBytecode =
        Stream.concat(
                strayFiles.stream(), findingsByRelease.values().stream().flatMap(List::stream))
            .filter(VenvDifferences::isBytecode)
            .map(finding -> environment.sitePackages().resolve(finding.path()))
            .toList();
    strayFiles.removeIf(VenvDifferences::isBytecode);
    return new VenvDifferences(
        findingsByRelease,
        strayFiles,
        strayFiles.stream().filter(verifier::isStrayDataFile).collect(Collectors.toSet()),
        staleBytecode,
        baseInterpreter.findConfigProblem(),
        baseInterpreter.interpreter().isPresent(),
        verifier.listUncheckedStartupFiles());
  }

  private static boolean isBytecode(VerificationFinding finding) {
    return finding.type() != FindingType.INSTALLED_REMOVED
        && finding.path().matches("(.*/)?__pycache__/[^/]+\\.pyc");
  }
}
