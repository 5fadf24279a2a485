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
import org.asaman.proof.input.Original;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Fact;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Publication;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.WheelOutcome;
import org.asaman.proof.recipe.Compilation;
import org.asaman.proof.recipe.HermeticBuild;
import org.asaman.proof.recipe.Recipe;

/// Compares the wheel with its nearest rebuild: it proves machine code, and checks that the recipe
/// changed nothing that gets installed.
record FinalComparison(
    RebuildTask task,
    RebuildState state,
    Pythons pythons,
    boolean machineCode,
    ProgressListener listener) {
  /// What is said of the wheel that was asked about, which may be another than the hosted one.
  VerificationResult of(Optional<HostedWheel> hosted, HostedWheel wheel, Rebuild result)
      throws InterruptedException {
    List<String> remarks = new ArrayList<>();
    Judged judged = result.judged();
    state.published = hosted.filter(one -> one.digest().equals(wheel.digest())).isPresent();
    if (!state.published) {
      remarks.add(Publication.mismatch(hosted.map(one -> one.digest().hash())));
      judged = task.judge().of(wheel).judge(judged.made());
    }
    Recipe recipe = result.recipe();
    if (machineCode
        && recipe.hermetic().isEmpty()
        && judged.members().stream().anyMatch(Finding::isMachineCode)) {
      ProofSearch.Outcome proof = prove(wheel, recipe, judged);
      recipe = proof.recipe();
      judged = proof.judged();
      if (judged.causes().contains(Cause.NOT_PROVEN) && recipe.root().isEmpty()) {
        PublisherCompiler publisher = PublisherCompiler.of(wheel);
        state.image = publisher.image();
        state.unstableRust = publisher.lacksRust();
      }
      remarks.addFirst(state.unstableRust.map(why -> why + "; ").orElse("") + proof.remark());
      recipe
          .compilation()
          .map(Compilation::crateVersions)
          .filter(crates -> !crates.isEmpty())
          .ifPresent(crates ->
              remarks.add("it has no Cargo.lock, so Cargo chose " + String.join(", ", crates)));
    }
    if (task.source().kind() == SourcePackage.Kind.COMMIT) {
      judged = judged.with(judged.members(), List.of(Cause.FROM_COMMIT));
    }
    recipe.hermetic().map(HermeticBuild::remark).ifPresent(remarks::add);
    if (!recipe.imitation().mypyc().isEmpty() || recipe.hermetic().isPresent()) {
      judged = judged.withProofRequired();
    }
    if (recipe.hermetic().isEmpty()) {
      judged =
          heldToItsPins(judged, remarks)
              .plus(
                  InstallerBuild.notes(
                      task,
                      result,
                      judged.members(),
                      pythons.of(recipe.pythonMinor()).orElseThrow()));
    }
    addClosingRemarks(wheel, result, judged, remarks);
    boolean edited = !state.published && result.judged().result() == Result.MATCH;
    return state.result(
        WheelOutcome.ofRebuild(
            state.original.release(),
            judged.archive(),
            judged.members(),
            edited ? List.of(Cause.EDITED) : judged.causes(),
            remarks),
        Optional.of(new Rebuild(recipe, judged, result.leftOut())));
  }

  private void addClosingRemarks(
      HostedWheel wheel, Rebuild result, Judged judged, List<String> remarks) {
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
    if (judged.grade().compareTo(Grade.SAME_CONTENT) > 0) {
      int all = wheel.facts().files().size();
      long others = Judged.likeness(judged.members()).stream().filter(Finding::published).count();
      remarks.add(all - others + " of " + all + " files are identical");
    }
    state.buildDate.filter(_ -> state.published).flatMap(BuildDate::remark).ifPresent(remarks::add);
  }

  /// The tags of a wheel are its uploader's choice. So the name that the source gives its wheel
  /// decides whether the pins were for it.
  private Judged heldToItsPins(Judged judged, List<String> remarks) {
    Optional<Finding> unproven =
        judged.members().stream().filter(Finding::isMachineCode).findFirst();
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
            .allMatch(
                one -> HermeticRelease.candidates(one, built, true, Optional.empty()).isEmpty())
        ? judged.plus(
            List.of(
                Finding.of(Rule.NOT_CHECKED, unproven.orElseThrow().member())
                    .naming(new Fact.Remark("this hermetic release has no pins for its Python"))
                    .asNote()))
        : judged.withProofRequired();
  }

  private ProofSearch.Outcome prove(HostedWheel wheel, Recipe recipe, Judged judged)
      throws InterruptedException {
    PublishedWheelRebuilder builds = pythons.of(recipe.pythonMinor()).orElseThrow();
    ProofSearch proof =
        new ProofSearch(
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
    return state.original instanceof Original.ByRecipe && recipe.compilation().isPresent()
        ? proof.check(recipe, judged)
        : proof.search(recipe, judged);
  }
}
