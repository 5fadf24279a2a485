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
import org.asaman.proof.model.Fact;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Rule;
import org.asaman.proof.recipe.Imitation;
import org.asaman.proof.recipe.Recipe;
import org.asaman.proof.rules.Ledger;

/// The wheel chooses its recipe. So one that no installer would use may only explain the form of
/// the archive.
final class InstallerBuild {
  private InstallerBuild() {}

  /// Builds with the declared backend too, and makes a note of each file that it installs
  /// differently.
  ///
  /// @param found what the wheel has against its rebuild. Machine code that only looks like the
  ///   rebuild need not equal this build
  static List<Finding> notes(
      RebuildTask task, Rebuild rebuild, List<Finding> found, PublishedWheelRebuilder builds)
      throws InterruptedException {
    Recipe recipe = rebuild.recipe();
    Imitation way = recipe.imitation();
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
                optional.addAll(WheelFacts.of(store.verifiedPath(one.digest())).machineCode()));
      }
      return TwoWheels.compare(
              WheelName.parse(made.fileName()), made.digest(), usual, task.judge().source(), store)
          .stream()
          .filter(one -> one.rule() != Rule.SHARED_DESTINATION)
          .filter(one ->
              one.rule() != Rule.OTHER_COMPILER
                  || found.stream()
                      .noneMatch(other ->
                          other.rule() == one.rule() && other.member().equals(one.member())))
          // The source offers these modules as a choice, and they decide the wheel's layout.
          .filter(one ->
              !(optional.contains(one.member()) && one.published() != one.expected())
                  && !(way.choosesModules() && one.rule() == Rule.WHEEL_TAGS))
          .map(one ->
              one.as(Rule.OTHER_RECIPE)
                  .naming(Optional.empty())
                  .identified(one.identity().filter(_ -> !one.isMachineCode()))
                  .asNote())
          .toList();
    } catch (AsamanException e) {
      if (e.problem().isTransient()) {
        throw e;
      }
      return List.of(
          Finding.of(Rule.OTHER_RECIPE, made.fileName())
              .naming(new Fact.Remark(Ledger.shown(ProblemFormatter.oneLine(e.problem()))))
              .asNote());
    }
  }
}
