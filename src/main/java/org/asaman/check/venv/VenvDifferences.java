package org.asaman.check.venv;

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
import org.asaman.check.input.venv.VirtualEnvironment;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.Release;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.python.PythonInterpreter;

/// The differences between a virtual environment and the wheels that are expected in it.
///
/// @param strayFiles the files that belong to no package
/// @param strayDataFiles the subset of `strayFiles` that is data rather than code, such as caches
/// @param staleBytecode the `.pyc` files that have no `.py` source, or do not match it
/// @param configProblem an error message if `pyvenv.cfg` is invalid or unsafe
/// @param hasKnownInterpreter true if `pyvenv.cfg` points to the expected Python installation
/// @param uncheckedStartupFiles the startup files, such as `.pth` files, of packages that have no
///   wheel to compare with
public record VenvDifferences(
    Map<Release, List<VerificationFinding>> findingsByRelease,
    List<VerificationFinding> strayFiles,
    Set<VerificationFinding> strayDataFiles,
    List<Path> staleBytecode,
    Optional<Message> configProblem,
    boolean hasKnownInterpreter,
    List<String> uncheckedStartupFiles,
    List<OverwrittenFile> overwrittenFiles) {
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
    VenvBaseInterpreter baseInterpreter = new VenvBaseInterpreter(environment, List.of(python));
    VenvFileVerifier verifier =
        new VenvFileVerifier(
            environment,
            new VenvFileVerifier.ExpectedPackages(wheelComparers, Optional.of(wheelhouse), true),
            baseInterpreter,
            python);
    List<VerificationFinding> strayFiles = new ArrayList<>(verifier.listFindings(Optional.empty()));
    Map<Release, List<VerificationFinding>> findingsByRelease = new TreeMap<>();
    for (Release release : environment.releases()) {
      List<VerificationFinding> findings =
          new ArrayList<>(verifier.listFindings(Optional.of(release)));
      if (!strayFiles.isEmpty() && wheelComparers.containsKey(release)) {
        // Attribute stray files in this release's RECORD to the release: a different wheel with
        // more files may be installed.
        Set<String> listedFiles = Set.copyOf(environment.listInstalledFiles(release));
        strayFiles.stream()
            .filter(finding -> listedFiles.contains(finding.path()))
            .forEach(findings::add);
      }
      if (!findings.isEmpty()) {
        findingsByRelease.put(release, findings);
      }
    }
    // uv leaves such bytecode behind when it uninstalls a top-level module.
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
        verifier.listUncheckedStartupFiles(),
        verifier.overwrittenFiles());
  }

  /// Returns a copy that counts these releases as intact.
  public VenvDifferences without(Set<Release> releases) {
    Map<Release, List<VerificationFinding>> others = new TreeMap<>(findingsByRelease);
    others.keySet().removeAll(releases);
    return new VenvDifferences(
        others,
        strayFiles,
        strayDataFiles,
        staleBytecode,
        configProblem,
        hasKnownInterpreter,
        uncheckedStartupFiles,
        overwrittenFiles);
  }

  public static boolean isBytecode(VerificationFinding finding) {
    return finding.type() != FindingType.INSTALLED_REMOVED
        && finding.path().matches("(.*/)?__pycache__/[^/]+\\.pyc");
  }
}
