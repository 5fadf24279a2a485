package org.asaman.sync.check;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.asaman.build.toolchain.SharedBuildResources;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.venv.WheelFileHashes;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.applock.PackageInstallFilter;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.FileKind;
import org.asaman.formats.wheel.TestFiles;
import org.asaman.formats.wheel.WheelContents;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.gate.facts.Fact;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.WheelFile;

/// Finds the modules that two wheels would install at one path with different bytes. No environment
/// can then equal both wheels. The package whose name sorts last wins, as in `VenvFileVerifier`.
public record SharedModuleCheck(SyncPlan plan, SharedBuildResources host) {
  /// Two wheels that have a module at the same path, in the order of their names.
  private record Pair(PlannedWheel loser, PlannedWheel winner) {
    List<Release> releases() {
      return List.of(loser.lockedRelease(), winner.lockedRelease());
    }
  }

  /// Returns a stop for each pair of packages that share a module, if one of the two is among
  /// `wheels`.
  public List<WheelVerificationResult> run(List<PlannedWheel> wheels) {
    if (wheels.isEmpty()) {
      return List.of();
    }
    Map<Path, List<String>> modules =
        PerWheelCache.read(plan, host, "modules", SharedModuleCheck::listModules);
    Set<Release> releases =
        wheels.stream().map(PlannedWheel::lockedRelease).collect(Collectors.toSet());
    Map<List<Release>, WheelVerificationResult> stops = new LinkedHashMap<>();
    for (SyncTarget target : plan.project().targets()) {
      for (Pair pair : findPairs(target, modules)) {
        if (pair.releases().stream().anyMatch(releases::contains)
            && mayBeInstalledTogether(pair.releases(), target)) {
          compare(pair).ifPresent(stop -> stops.putIfAbsent(pair.releases(), stop));
        }
      }
    }
    return List.copyOf(stops.values());
  }

  /// Reads only the wheel's list of files, as few wheels share a path.
  private static Optional<List<String>> listModules(Path wheel) {
    return WheelContents.read(wheel)
        .map(contents ->
            contents.files().keySet().stream()
                .flatMap(member -> toModule(member).stream())
                .toList());
  }

  private Collection<Pair> findPairs(SyncTarget target, Map<Path, List<String>> modules) {
    List<PlannedWheel> wheels =
        plan.wheels(target).stream()
            .filter(planned -> !planned.isMissing() && planned.chosenWheel().exists())
            .sorted(Comparator.comparing(PlannedWheel::lockedRelease))
            .toList();
    Map<String, List<PlannedWheel>> ownersByModule = new HashMap<>();
    Map<List<Release>, Pair> pairs = new LinkedHashMap<>();
    for (PlannedWheel wheel : wheels) {
      for (String module : modules.getOrDefault(wheel.chosenWheel().file(), List.of())) {
        List<PlannedWheel> owners = ownersByModule.computeIfAbsent(module, _ -> new ArrayList<>());
        owners.stream()
            .map(loser -> new Pair(loser, wheel))
            .forEach(pair -> pairs.putIfAbsent(pair.releases(), pair));
        owners.add(wheel);
      }
    }
    return pairs.values();
  }

  private static Optional<WheelVerificationResult> compare(Pair pair) {
    Map<String, String> lost = hashModules(pair.loser().chosenWheel());
    List<String> modules =
        hashModules(pair.winner().chosenWheel()).entrySet().stream()
            .filter(module ->
                !lost.getOrDefault(module.getKey(), module.getValue()).equals(module.getValue()))
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    if (modules.isEmpty()) {
      return Optional.empty();
    }
    Release loser = pair.loser().lockedRelease();
    return Optional.of(
        WheelVerificationResult.ofFault(
            pair.winner().chosenWheel().id(),
            Fact.OVERWRITES_MODULE,
            new AcceptedFinding.Cause(
                "overwrites-modules", loser.name().value(), BuiltWheelCheck.hash(modules.stream())),
            Message.of("the wheel would overwrite modules of " + loser.displayName())
                .withAbbreviatedDetails(modules)
                .withHints(Hint.of("remove one of the two packages from your dependencies"))));
  }

  /// Returns where a wheel's member goes in `site-packages`, if it is a module or a file that
  /// Python runs at startup. Returns empty for tests and all other files.
  private static Optional<String> toModule(String member) {
    return Optional.of(WheelPath.installLocationKey(member))
        .filter(key -> key.startsWith("purelib/"))
        .map(key -> key.substring("purelib/".length()))
        .filter(path ->
            ArchiveMemberPaths.toModulePath(path).isPresent() || FileKind.runsAtPythonStartup(path))
        // A package named `test` inside another one may be public API, as `django.test` is.
        .filter(path ->
            !TestFiles.hasTestSuiteName(path)
                && !TestFiles.isInTestSuiteDirectory(path.replace("/test/", "/")));
  }

  private static Map<String, String> hashModules(WheelFile wheel) {
    Map<String, String> hashes = new HashMap<>();
    WheelFileHashes.read(wheel.release(), wheel.file())
        .sha256ByPath()
        .forEach((member, sha256) -> toModule(member).ifPresent(path -> hashes.put(path, sha256)));
    return hashes;
  }

  /// In a lock with conflicting extras or groups, two optional packages may exclude each other, as
  /// the builds of a library for the CPU and the GPU do.
  private boolean mayBeInstalledTogether(List<Release> pair, SyncTarget target) {
    List<ProjectName> names = pair.stream().map(Release::name).distinct().toList();
    DependencyFileReader.ParsedFile input = plan.project().input();
    return names.size() == 2
        && (!input.hasConflicts()
            || PackageInstallFilter.ALL
                .selectRequirements(input, GroupAndExtraSelection.BUILD_DEFAULTS, target.markers())
                .stream()
                .anyMatch(line -> line.project().filter(names::contains).isPresent()));
  }
}
