package org.asaman.proof.check.rebuild;

import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.check.rules.FindingCollector;
import org.asaman.proof.result.FindingType;
import org.asaman.proof.result.VerificationFinding;
import org.asaman.proof.result.recipe.PublisherBuildSettings;
import org.asaman.proof.result.recipe.RebuildRecipe;

/// Checks that a wheel rebuilt with the publisher's settings installs the same files as a plain
/// `pip wheel` build. A malicious build script could add code only under unusual settings.
final class RebuildMatchesDefaultPipBuildCheck {
  private RebuildMatchesDefaultPipBuildCheck() {}

  /// Builds the wheel with pip's default settings, and returns a minor finding for each installed
  /// file that differs from `rebuild`.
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

      boolean keepsRepair =
          publisherSettings.switches().isEmpty() && publisherSettings.mypyc().isEmpty();
      PublishedWheelRebuilder.RebuiltWheel defaultWheel =
          context.build(
              rebuilder,
              keepsRepair ? defaults : defaults.withoutRepair(),
              recipe.pinBuildDependenciesByVersion(Instant.now()),
              recipe.compilation());
      Set<String> optionalExtensions = new HashSet<>();
      if (publisherSettings.customizesExtensionModules()) {
        for (PublishedWheelRebuilder.RebuiltWheel wheel : List.of(rebuiltWheel, defaultWheel)) {
          Path file = cache.verifiedPath(wheel.digest());
          optionalExtensions.addAll(WheelArchiveProperties.read(file).machineCodePaths());
        }
      }
      return CachedWheelComparer.compare(
              WheelName.parse(rebuiltWheel.fileName()),
              rebuiltWheel.digest(),
              defaultWheel,
              context.comparer().source(),
              cache)
          .stream()
          .filter(finding -> finding.type() != FindingType.SHARED_DESTINATION)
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
          .map(finding ->
              finding
                  .withType(FindingType.OTHER_RECIPE)
                  .withMessageDetail(Optional.empty())
                  .withFingerprint(
                      finding.fingerprint().filter(_ -> !finding.isUnprovenMachineCode()))
                  .asMinor())
          .toList();
    } catch (AsamanException e) {
      e.rethrowIfTransient();
      String error = ProblemFormatter.oneLine(e.problem());
      return List.of(
          FindingCollector.createRemark(FindingType.OTHER_RECIPE, rebuiltWheel.fileName(), error)
              .asMinor());
    }
  }
}
