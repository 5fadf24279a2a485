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
  /// @param found what the wheel has against its rebuild. Machine code that only looks like the
  ///   rebuild need not equal this build
  static List<VerificationFinding> notes(
      WheelRebuildContext task,
      RebuildRecipeWithResult rebuild,
      List<VerificationFinding> found,
      PublishedWheelRebuilder builds)
      throws InterruptedException {
    RebuildRecipe recipe = rebuild.recipe();
    PublisherBuildSettings way = recipe.imitation();
    if (way.equals(way.asInstaller())) {
      return List.of();
    }
    PublishedWheelRebuilder.RebuiltWheel made = rebuild.judged().made();
    DiskCacheStore store = builds.store();
    try {

      PublishedWheelRebuilder.RebuiltWheel usual =
          (way.switches().isEmpty() && way.mypyc().isEmpty()
                  ? way.asInstaller()
                  : way.asInstaller().withoutRepair())
              .build(
                  builds,
                  task.source(),
                  task.listing(),
                  recipe.versions(Instant.now()),
                  task.crates().upload(),
                  recipe.compilation());
      Set<String> optional = new HashSet<>();
      if (way.choosesModules()) {
        Stream.of(made, usual)
            .forEach(one ->
                optional.addAll(
                    WheelArchiveProperties.of(store.verifiedPath(one.digest())).machineCode()));
      }
      return WheelByDigestComparer.compare(
              WheelName.parse(made.fileName()), made.digest(), usual, task.judge().source(), store)
          .stream()
          .filter(one -> one.rule() != FindingType.SHARED_DESTINATION)
          .filter(one ->
              one.rule() != FindingType.OTHER_COMPILER
                  || found.stream()
                      .noneMatch(other ->
                          other.rule() == one.rule() && other.member().equals(one.member())))
          // The source offers these modules as a choice, and they decide the wheel's layout.
          .filter(one ->
              !(optional.contains(one.member()) && one.published() != one.expected())
                  && !(way.choosesModules() && one.rule() == FindingType.WHEEL_TAGS))
          .map(one ->
              one.as(FindingType.OTHER_RECIPE)
                  .naming(Optional.empty())
                  .identified(one.identity().filter(_ -> !one.isMachineCode()))
                  .asNote())
          .toList();
    } catch (AsamanException e) {
      if (e.problem().isTransient()) {
        throw e;
      }
      return List.of(
          VerificationFinding.of(FindingType.OTHER_RECIPE, made.fileName())
              .naming(
                  new FindingHeadlineDetail.Remark(
                      FindingCollector.shown(ProblemFormatter.oneLine(e.problem()))))
              .asNote());
    }
  }
}
