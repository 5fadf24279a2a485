package org.asaman.proof.check.rebuild;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.recipe.PublisherBuildSettings;
import org.asaman.proof.recipe.RebuildRecipe;
import org.asaman.proof.rules.FindingCollector;

/// The wheel chooses its recipe. So one that no installer would use may only explain the form of
/// the archive.
final class RebuildToDefaultBuildComparer {
  private RebuildToDefaultBuildComparer() {}

  /// Builds with the declared backend too, and makes a note of each file that it installs
  /// differently.
  ///
  /// @param existingFindings what the wheel has against its rebuild. Machine code that only looks
  ///   like the rebuild need not equal this build
  static List<VerificationFinding> findDifferences(
      WheelRebuildContext context,
      RebuildRecipeWithResult rebuild,
      List<VerificationFinding> existingFindings,
      PublishedWheelRebuilder rebuilder)
      throws InterruptedException {
    RebuildRecipe recipe = rebuild.recipe();
    PublisherBuildSettings publisherSettings = recipe.imitation();
    if (publisherSettings.equals(publisherSettings.withInstallerDefaults())) {
      return List.of();
    }
    PublishedWheelRebuilder.RebuiltWheel rebuiltWheel = rebuild.comparison().rebuiltWheel();
    DiskCacheStore cache = rebuilder.store();
    try {

      PublishedWheelRebuilder.RebuiltWheel defaultWheel =
          (publisherSettings.switches().isEmpty() && publisherSettings.mypyc().isEmpty()
                  ? publisherSettings.withInstallerDefaults()
                  : publisherSettings.withInstallerDefaults().withoutRepair())
              .build(
                  rebuilder,
                  context.source(),
                  context.sdistListing(),
                  recipe.toVersionPinnedToolSelection(Instant.now()),
                  context.crateCutoffs().uploadTime(),
                  recipe.compilation());
      Set<String> optionalExtensions = new HashSet<>();
      if (publisherSettings.customizesExtensionModules()) {
        Stream.of(rebuiltWheel, defaultWheel)
            .forEach(wheel ->
                optionalExtensions.addAll(
                    WheelArchiveProperties.read(cache.verifiedPath(wheel.digest()))
                        .machineCodePaths()));
      }
      return WheelByDigestComparer.compare(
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
          // The source offers these modules as a choice, and they decide the wheel's layout.
          .filter(finding ->
              !(optionalExtensions.contains(finding.path())
                      && finding.existsInPublished() != finding.existsInReference())
                  && !(publisherSettings.customizesExtensionModules()
                      && finding.type() == FindingType.WHEEL_TAGS))
          .map(finding ->
              finding
                  .withType(FindingType.OTHER_RECIPE)
                  .withHeadlineDetail(Optional.empty())
                  .withFingerprint(
                      finding.fingerprint().filter(_ -> !finding.isUnprovenMachineCode()))
                  .asNote())
          .toList();
    } catch (AsamanException e) {
      if (e.problem().isTransient()) {
        throw e;
      }
      return List.of(
          VerificationFinding.of(FindingType.OTHER_RECIPE, rebuiltWheel.fileName())
              .withHeadlineDetail(
                  new FindingHeadlineDetail.Remark(
                      FindingCollector.sanitizeDetail(ProblemFormatter.oneLine(e.problem()))))
              .asNote());
    }
  }
}
