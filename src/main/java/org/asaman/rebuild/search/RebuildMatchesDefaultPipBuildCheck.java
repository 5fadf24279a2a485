package org.asaman.rebuild.search;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.result.recipe.PublisherBuildSettings;
import org.asaman.check.result.recipe.RebuildCompilerSettings;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.check.rules.FindingCollector;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.rebuild.recipe.RecipeBuilder;

/// Checks that a wheel rebuilt with the publisher's settings installs the same files as a plain
/// `pip wheel` build. A malicious build script could add code only under unusual settings.
final class RebuildMatchesDefaultPipBuildCheck {
  private RebuildMatchesDefaultPipBuildCheck() {}

  /// Builds the wheel with pip's default settings and the compiler of `rebuild`, and returns a
  /// minor finding for each installed file that differs from `rebuild`.
  ///
  /// @param existingFindings the published wheel's differences from `rebuild`. If a binary has an
  ///   `OTHER_COMPILER` finding there, that finding is not repeated for the default build
  static List<VerificationFinding> findDifferences(
      WheelRebuildInputs context,
      WheelRebuildAttempt rebuild,
      List<VerificationFinding> existingFindings,
      PublishedWheelRebuilder rebuilder)
      throws InterruptedException {
    RebuildRecipe recipe = rebuild.recipe();
    // These settings were inferred from the published wheel, so an attacker who uploads the wheel
    // can choose them.
    PublisherBuildSettings publisherSettings = recipe.imitation();
    PublisherBuildSettings defaults = publisherSettings.withInstallerDefaults();
    if (publisherSettings.equals(defaults)) {
      return List.of();
    }
    PublishedWheelRebuilder.RebuiltWheel rebuiltWheel = rebuild.comparison().rebuiltWheel();
    DiskCacheStore cache = rebuilder.store();
    try {
      PublishedWheelRebuilder.RebuiltWheel defaultWheel =
          buildWithDefaults(context, recipe, rebuilder, recipe.compilation());
      Set<String> optionalExtensions =
          publisherSettings.customizesExtensionModules()
              ? listMachineCode(cache, rebuiltWheel, defaultWheel)
              : Set.of();
      return compare(context, cache, rebuiltWheel, defaultWheel)
          .filter(finding ->
              finding.type() != FindingType.OTHER_COMPILER
                  || existingFindings.stream()
                      .noneMatch(existingFinding ->
                          existingFinding.type() == finding.type()
                              && existingFinding.path().equals(finding.path())))
          // Ignore the presence of the project's optional extension modules, and the wheel tags
          // that they change.
          .filter(finding ->
              !(optionalExtensions.contains(finding.path())
                      && finding.existsInPublished() != finding.existsInReference())
                  && !(publisherSettings.customizesExtensionModules()
                      && finding.type() == FindingType.WHEEL_TAGS))
          .map(RebuildMatchesDefaultPipBuildCheck::toOtherRecipeFinding)
          .toList();
    } catch (AsamanException e) {
      e.rethrowIfTransient();
      String error = ProblemFormatter.oneLine(e.problem());
      return List.of(
          FindingCollector.createRemark(FindingType.OTHER_RECIPE, rebuiltWheel.fileName(), error)
              .asMinor());
    }
  }

  /// If `rebuild` used the publisher's compiler, builds the wheel with pip's default settings and
  /// this machine's compiler. Returns a minor finding for each file that differs, other than
  /// machine code. The uploader chooses the compiler, and a build script can test its version.
  ///
  /// Returns no findings if this machine's compiler cannot build the package.
  static List<VerificationFinding> findDifferencesWithDefaultCompiler(
      WheelRebuildInputs context, WheelRebuildAttempt rebuild, PublishedWheelRebuilder rebuilder)
      throws InterruptedException {
    if (rebuild.recipe().compilation().isEmpty()) {
      return List.of();
    }
    PublishedWheelRebuilder.RebuiltWheel defaultWheel;
    try {
      defaultWheel = buildWithDefaults(context, rebuild.recipe(), rebuilder, Optional.empty());
    } catch (AsamanException e) {
      e.rethrowIfTransient();
      return List.of();
    }
    PublishedWheelRebuilder.RebuiltWheel rebuiltWheel = rebuild.comparison().rebuiltWheel();
    Set<String> machineCode = listMachineCode(rebuilder.store(), rebuiltWheel, defaultWheel);
    return compare(context, rebuilder.store(), rebuiltWheel, defaultWheel)
        .filter(finding ->
            !machineCode.contains(finding.path()) && finding.type() != FindingType.WHEEL_TAGS)
        .map(RebuildMatchesDefaultPipBuildCheck::toOtherRecipeFinding)
        .toList();
  }

  private static PublishedWheelRebuilder.RebuiltWheel buildWithDefaults(
      WheelRebuildInputs context,
      RebuildRecipe recipe,
      PublishedWheelRebuilder rebuilder,
      Optional<RebuildCompilerSettings> compiler)
      throws InterruptedException {
    PublisherBuildSettings settings = recipe.imitation();
    PublisherBuildSettings defaults = settings.withInstallerDefaults();
    boolean keepsRepair = settings.switches().isEmpty() && settings.mypyc().isEmpty();
    return context.build(
        rebuilder,
        keepsRepair ? defaults : defaults.withoutRepair(),
        new RecipeBuilder(recipe).pinBuildDependenciesByVersion(Instant.now()),
        compiler);
  }

  /// Returns the paths that hold machine code in each of the wheels that have them. A Python file
  /// never counts, even if it starts like a binary or the other wheel has a binary in its place.
  private static Set<String> listMachineCode(
      DiskCacheStore cache, PublishedWheelRebuilder.RebuiltWheel... wheels) {
    Map<String, Boolean> isMachineCode = new HashMap<>();
    for (PublishedWheelRebuilder.RebuiltWheel wheel : wheels) {
      try (WheelFileTree files =
          new WheelFileTree(wheel.fileName(), cache.verifiedPath(wheel.digest()))) {
        for (String path : files.paths()) {
          isMachineCode.merge(path, files.isMachineCode(path), Boolean::logicalAnd);
        }
      }
    }
    isMachineCode.values().removeIf(isBinary -> !isBinary);
    return isMachineCode.keySet();
  }

  private static Stream<VerificationFinding> compare(
      WheelRebuildInputs context,
      DiskCacheStore cache,
      PublishedWheelRebuilder.RebuiltWheel rebuiltWheel,
      PublishedWheelRebuilder.RebuiltWheel defaultWheel) {
    WheelName name = WheelName.parse(rebuiltWheel.fileName());
    return CachedWheelComparer.compare(
            name, rebuiltWheel.digest(), defaultWheel, context.comparer().source(), cache)
        .stream()
        .filter(finding -> finding.type() != FindingType.SHARED_DESTINATION);
  }

  private static VerificationFinding toOtherRecipeFinding(VerificationFinding finding) {
    return finding
        .withType(FindingType.OTHER_RECIPE)
        .withMessageDetail(Optional.empty())
        .withFingerprint(finding.fingerprint().filter(_ -> !finding.isUnprovenMachineCode()))
        .asMinor();
  }
}
