package org.asaman.rebuild.search;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.check.compare.diff.MachineCodeProver;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.WheelPublicationInfo;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.recipe.HermeticRebuildSettings;
import org.asaman.check.result.recipe.RebuildCompilerSettings;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.check.rules.FindingCollector;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.RebuildSimilarityLevel;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.platform.LinuxTargetPlatform;

/// Creates a published wheel's verification result from the rebuild that matches the wheel best.
record RebuildVerificationResultFactory(
    WheelRebuildInputs context,
    WheelRebuildResultBuilder resultCollector,
    RebuildInterpreterSelector interpreters,
    Optional<MachineCodeProver> prover,
    ProgressListener listener) {
  /// Returns the verification result for `wheelToVerify`, based on the rebuild that matches it
  /// best.
  ///
  /// @param wheelFromIndex the package index's copy of the wheel, used to detect whether
  ///   `wheelToVerify` was modified after download
  WheelVerificationResult verify(
      Optional<PublishedWheelFile> wheelFromIndex,
      PublishedWheelFile wheelToVerify,
      WheelRebuildAttempt closestRebuild)
      throws InterruptedException {
    List<String> remarks = new ArrayList<>();
    RebuildComparisonResult comparison = closestRebuild.comparison();
    resultCollector.matchesIndex =
        wheelFromIndex
            .filter(indexWheel -> indexWheel.digest().equals(wheelToVerify.digest()))
            .isPresent();
    if (!resultCollector.matchesIndex) {
      remarks.add(
          WheelPublicationInfo.formatMismatchMessage(
              wheelFromIndex.map(indexWheel -> indexWheel.digest().hash())));
      comparison =
          context.comparer().withPublishedWheel(wheelToVerify).compare(comparison.rebuiltWheel());
    }
    RebuildRecipe recipe = closestRebuild.recipe();
    if (prover.isPresent()
        && recipe.hermetic().isEmpty()
        && comparison.findings().stream().anyMatch(VerificationFinding::isUnprovenMachineCode)) {
      MachineCodeReproducer.CompilerAttempt compilerAttempt =
          verifyMachineCode(wheelToVerify, recipe, comparison);
      recipe = compilerAttempt.recipe();
      comparison = compilerAttempt.comparison();
      if (comparison.causes().contains(VerificationResultCause.NOT_PROVEN)
          && recipe.root().isEmpty()) {
        PublisherCompilerGuesser compilerGuesser = PublisherCompilerGuesser.of(wheelToVerify);
        resultCollector.suggestedImage = compilerGuesser.guessManylinuxImage();
        resultCollector.unstableRustRemark = compilerGuesser.describeUnstableRust();
      }
      remarks.addFirst(
          resultCollector.unstableRustRemark.map(reason -> reason + "; ").orElse("")
              + compilerAttempt.remark());
      List<String> crates =
          recipe.compilation().map(RebuildCompilerSettings::crateVersions).orElse(List.of());
      if (!crates.isEmpty()) {
        remarks.add("the source has no Cargo.lock, so Cargo chose " + String.join(", ", crates));
      }
    }
    if (context.source().kind() == SourcePackage.Kind.COMMIT) {
      comparison = comparison.withCause(VerificationResultCause.FROM_COMMIT);
    }
    recipe.hermetic().map(HermeticRebuildSettings::describeToolchain).ifPresent(remarks::add);
    if (!recipe.imitation().mypyc().isEmpty() || recipe.hermetic().isPresent()) {
      comparison = comparison.withStrictMachineCodeCheck();
    }
    if (recipe.hermetic().isEmpty()) {
      PublishedWheelRebuilder rebuilder = interpreters.rebuilder(recipe.pythonMinorVersion());
      List<VerificationFinding> bySettings =
          RebuildMatchesDefaultPipBuildCheck.findDifferences(
              context, closestRebuild, comparison.findings(), rebuilder);
      List<VerificationFinding> byCompiler =
          RebuildMatchesDefaultPipBuildCheck.findDifferencesWithDefaultCompiler(
                  context, new WheelRebuildAttempt(recipe, comparison, List.of()), rebuilder)
              .stream()
              .filter(finding ->
                  bySettings.stream().noneMatch(other -> other.path().equals(finding.path())))
              .toList();
      comparison =
          enforcePinnedCompilers(comparison, remarks)
              .withMinorFindings(bySettings)
              .withMinorFindings(byCompiler);
    }
    addClosingRemarks(wheelToVerify, closestRebuild, comparison, remarks);
    boolean isEditedLocally =
        !resultCollector.matchesIndex
            && closestRebuild.comparison().matchLevel() == WheelMatchLevel.MATCH;
    return resultCollector.createResult(
        WheelToSdistComparisonResult.ofRebuild(
            comparison.similarity(),
            comparison.findings(),
            isEditedLocally ? List.of(VerificationResultCause.EDITED) : comparison.causes(),
            remarks),
        Optional.of(
            new WheelRebuildAttempt(recipe, comparison, closestRebuild.omittedRequirements())));
  }

  private void addClosingRemarks(
      PublishedWheelFile wheel,
      WheelRebuildAttempt closestRebuild,
      RebuildComparisonResult comparison,
      List<String> remarks) {
    wheel
        .validationProblem()
        .map(problem -> "the wheel is invalid: " + ProblemFormatter.oneLine(problem))
        .ifPresent(remarks::add);
    if (!closestRebuild.omittedRequirements().isEmpty()) {
      String omittedRequirements = String.join(", ", closestRebuild.omittedRequirements());
      remarks.add(
          "rebuilt without "
              + omittedRequirements
              + ", which the build requirements exclude or no index has");
    }
    if (!comparison.hasSameFileName()) {
      remarks.add("the rebuilt wheel is called " + comparison.rebuiltWheel().fileName());
    }
    if (comparison.similarity().compareTo(RebuildSimilarityLevel.SAME_CONTENT) > 0) {
      int fileCount = wheel.properties().files().size();
      long differingCount =
          RebuildComparisonResult.selectFindingsForRanking(comparison.findings()).stream()
              .filter(VerificationFinding::existsInPublished)
              .count();
      remarks.add(fileCount - differingCount + " of " + fileCount + " files are identical");
    }
    resultCollector
        .buildDate
        .filter(_ -> resultCollector.matchesIndex)
        .flatMap(EstimatedWheelBuildDate::describeUncertainty)
        .ifPresent(remarks::add);
  }

  /// Treats differing machine code as a failure if the project pins its compilers for this wheel's
  /// Python and platform. With the same compilers, the rebuild should have produced the same code.
  private RebuildComparisonResult enforcePinnedCompilers(
      RebuildComparisonResult comparison, List<String> remarks) {
    Optional<VerificationFinding> machineCodeFinding =
        comparison.findings().stream()
            .filter(VerificationFinding::isUnprovenMachineCode)
            .findFirst();
    Optional<MultiTargetBuildLock> lock =
        machineCodeFinding
            .flatMap(_ -> context.scanSource().readProjectLock())
            .filter(projectLock -> projectLock.first().hermeticToolchain().isPresent());
    if (lock.isEmpty()) {
      return comparison;
    }
    remarks.add("the source locks its compilers only for another Python or platform");
    if (!LinuxTargetPlatform.BUILD_HOST.isCurrent()) {
      return comparison;
    }
    // Use the rebuilt wheel's tags, because an uploader could retag the published wheel to evade
    // this check.
    WheelName rebuiltName = WheelName.parse(comparison.rebuiltWheel().fileName());
    for (BuildLock targetLock : lock.get().locks()) {
      if (!HermeticBuildDetector.findCandidateSettings(
              targetLock, rebuiltName, true, Optional.empty())
          .isEmpty()) {
        return comparison.withStrictMachineCodeCheck();
      }
    }
    String path = machineCodeFinding.orElseThrow().path();
    String reason = "this hermetic release has no pins for its Python";
    return comparison.withMinorFindings(
        List.of(FindingCollector.createRemark(FindingType.NOT_CHECKED, path, reason).asMinor()));
  }

  private MachineCodeReproducer.CompilerAttempt verifyMachineCode(
      PublishedWheelFile wheel, RebuildRecipe recipe, RebuildComparisonResult comparison)
      throws InterruptedException {
    MachineCodeReproducer reproducer =
        new MachineCodeReproducer(
            context,
            context.comparer().withPublishedWheel(wheel),
            prover.orElseThrow(),
            interpreters.rebuilder(recipe.pythonMinorVersion()),
            new Lazy<>(() -> PublisherCompilerGuesser.of(wheel)),
            listener);
    return resultCollector.wheelToVerify instanceof WheelToVerify.ByRecipe
            && recipe.compilation().isPresent()
        ? reproducer.checkExistingRebuild(recipe, comparison)
        : reproducer.search(recipe, comparison);
  }
}
