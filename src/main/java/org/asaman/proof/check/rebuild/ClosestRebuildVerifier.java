package org.asaman.proof.check.rebuild;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.lock.file.MultiTargetBuildLock;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.hermetic.NativeDependencyScanner;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.FindingHeadlineDetail;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelPublicationInfo;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.recipe.HermeticRebuildSettings;
import org.asaman.proof.recipe.RebuildCompilerSettings;
import org.asaman.proof.recipe.RebuildRecipe;

/// Compares the wheel with its nearest rebuild: it proves machine code, and checks that the recipe
/// changed nothing that gets installed.
record ClosestRebuildVerifier(
    WheelRebuildContext task,
    RebuildResultCollector state,
    RebuildInterpreterSelector pythons,
    boolean machineCode,
    ProgressListener listener) {
  /// What is said of the wheel that was asked about, which may be another than the hosted one.
  WheelVerificationResult of(
      Optional<InspectedPublishedWheel> hosted,
      InspectedPublishedWheel wheel,
      RebuildRecipeWithResult result)
      throws InterruptedException {
    List<String> remarks = new ArrayList<>();
    RebuildComparisonResult judged = result.judged();
    state.published = hosted.filter(one -> one.digest().equals(wheel.digest())).isPresent();
    if (!state.published) {
      remarks.add(WheelPublicationInfo.mismatch(hosted.map(one -> one.digest().hash())));
      judged = task.judge().of(wheel).judge(judged.made());
    }
    RebuildRecipe recipe = result.recipe();
    if (machineCode
        && recipe.hermetic().isEmpty()
        && judged.members().stream().anyMatch(VerificationFinding::isMachineCode)) {
      MatchingCompilerFinder.Outcome proof = prove(wheel, recipe, judged);
      recipe = proof.recipe();
      judged = proof.judged();
      if (judged.causes().contains(MismatchOrFailureCause.NOT_PROVEN) && recipe.root().isEmpty()) {
        PublisherCompilerGuesser publisher = PublisherCompilerGuesser.of(wheel);
        state.image = publisher.image();
        state.unstableRust = publisher.lacksRust();
      }
      remarks.addFirst(state.unstableRust.map(why -> why + "; ").orElse("") + proof.remark());
      recipe
          .compilation()
          .map(RebuildCompilerSettings::crateVersions)
          .filter(crates -> !crates.isEmpty())
          .ifPresent(crates ->
              remarks.add("it has no Cargo.lock, so Cargo chose " + String.join(", ", crates)));
    }
    if (task.source().kind() == SourcePackage.Kind.COMMIT) {
      judged = judged.with(judged.members(), List.of(MismatchOrFailureCause.FROM_COMMIT));
    }
    recipe.hermetic().map(HermeticRebuildSettings::remark).ifPresent(remarks::add);
    if (!recipe.imitation().mypyc().isEmpty() || recipe.hermetic().isPresent()) {
      judged = judged.withProofRequired();
    }
    if (recipe.hermetic().isEmpty()) {
      judged =
          heldToItsPins(judged, remarks)
              .plus(
                  RebuildToDefaultBuildComparer.notes(
                      task,
                      result,
                      judged.members(),
                      pythons.of(recipe.pythonMinor()).orElseThrow()));
    }
    addClosingRemarks(wheel, result, judged, remarks);
    boolean edited = !state.published && result.judged().result() == WheelMatchLevel.MATCH;
    return state.result(
        WheelToSdistStageResult.ofRebuild(
            state.original.release(),
            judged.archive(),
            judged.members(),
            edited ? List.of(MismatchOrFailureCause.EDITED) : judged.causes(),
            remarks),
        Optional.of(new RebuildRecipeWithResult(recipe, judged, result.leftOut())));
  }

  private void addClosingRemarks(
      InspectedPublishedWheel wheel,
      RebuildRecipeWithResult result,
      RebuildComparisonResult judged,
      List<String> remarks) {
    wheel
        .refusal()
        .map(problem -> "contradicts itself: " + ProblemFormatter.oneLine(problem))
        .ifPresent(remarks::add);
    if (!result.leftOut().isEmpty()) {
      String tools = String.join(", ", result.leftOut());
      remarks.add("was rebuilt without " + tools + ", which the source forbids or no index has");
    }
    if (!judged.sameName()) {
      remarks.add("the rebuilt wheel is called " + judged.made().fileName());
    }
    if (judged.grade().compareTo(RebuildSimilarityLevel.SAME_CONTENT) > 0) {
      int all = wheel.facts().files().size();
      long others =
          RebuildComparisonResult.likeness(judged.members()).stream()
              .filter(VerificationFinding::published)
              .count();
      remarks.add(all - others + " of " + all + " files are identical");
    }
    state
        .buildDate
        .filter(_ -> state.published)
        .flatMap(EstimatedWheelBuildDate::remark)
        .ifPresent(remarks::add);
  }

  /// The tags of a wheel are its uploader's choice. So the name that the source gives its wheel
  /// decides whether the pins were for it.
  private RebuildComparisonResult heldToItsPins(
      RebuildComparisonResult judged, List<String> remarks) {
    Optional<VerificationFinding> unproven =
        judged.members().stream().filter(VerificationFinding::isMachineCode).findFirst();
    Optional<MultiTargetBuildLock> lock =
        unproven
            .flatMap(_ ->
                new NativeDependencyScanner(task.source(), task.judge().store()).readProjectLock())
            .filter(all -> all.first().hermeticToolchain().isPresent());
    if (lock.isEmpty()) {
      return judged;
    }
    remarks.add("the hermetic lock of its source is for another Python or platform");
    if (!LinuxTargetPlatform.BUILD_HOST.isCurrent()) {
      return judged;
    }
    WheelName built = WheelName.parse(judged.made().fileName());
    return lock.get().locks().stream()
            .allMatch(one ->
                HermeticBuildDetector.candidates(one, built, true, Optional.empty()).isEmpty())
        ? judged.plus(
            List.of(
                VerificationFinding.of(FindingType.NOT_CHECKED, unproven.orElseThrow().member())
                    .naming(
                        new FindingHeadlineDetail.Remark(
                            "this hermetic release has no pins for its Python"))
                    .asNote()))
        : judged.withProofRequired();
  }

  private MatchingCompilerFinder.Outcome prove(
      InspectedPublishedWheel wheel, RebuildRecipe recipe, RebuildComparisonResult judged)
      throws InterruptedException {
    PublishedWheelRebuilder builds = pythons.of(recipe.pythonMinor()).orElseThrow();
    MatchingCompilerFinder proof =
        new MatchingCompilerFinder(
            task.judge().of(wheel),
            builds,
            (other, date) ->
                other
                    .imitation()
                    .build(
                        builds,
                        task.source(),
                        task.listing(),
                        other.exactTools(Path.of(wheel.name().fileName())),
                        date,
                        other.compilation()),
            task.crates(),
            listener);
    return state.original instanceof WheelToVerify.ByRecipe && recipe.compilation().isPresent()
        ? proof.check(recipe, judged)
        : proof.search(recipe, judged);
  }
}
