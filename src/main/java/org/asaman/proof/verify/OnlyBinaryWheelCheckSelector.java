package org.asaman.proof.verify;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.proof.evidence.SbomWheelWithBuildInputs;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.SyncedWheelsToVerify;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.recipe.RebuildRecipe;
import org.asaman.proof.recipe.UsedRebuildInputs;
import org.asaman.proof.verify.WheelVerificationPipeline.Depth;

/// Chooses how deeply `verify wheels` checks each published wheel that `only-binary` takes, and
/// completes its result.
final class OnlyBinaryWheelCheckSelector {
  private final Set<String> packages = new HashSet<>();
  private final Map<String, Depth> depthByFile = new HashMap<>();
  private final Map<String, OnlyBinaryMachineCodeExemption> machineCodeByFile = new HashMap<>();

  OnlyBinaryWheelCheckSelector(List<SyncedWheelsToVerify.Published> wheels, VerifyOptions options) {
    for (SyncedWheelsToVerify.Published wheel : wheels) {
      String fileName = wheel.name().fileName();
      Optional<OnlyBinaryMachineCodeExemption> code =
          options.compilesPublishedWheels()
              ? Optional.empty()
              : OnlyBinaryMachineCodeExemption.in(wheel);
      code.ifPresent(files -> machineCodeByFile.put(fileName, files));
      depthByFile.put(
          fileName,
          code.isPresent() ? Depth.SCREEN_ONLY : wheel.rebuilds() ? Depth.REBUILD : Depth.SCREEN);
      packages.add(wheel.name().name().value());
    }
  }

  boolean rebuildsAny() {
    return depthByFile.containsValue(Depth.REBUILD);
  }

  Depth depth(WheelToVerify wheel) {
    return wheel instanceof WheelToVerify.Published published
        ? depthByFile.getOrDefault(published.filename(), Depth.REBUILD)
        : Depth.REBUILD;
  }

  /// Turns the findings in a wheel's machine code into notes, if this run does not compile it.
  WheelVerificationResult excuseMachineCode(WheelVerificationResult screened) {
    return Optional.ofNullable(machineCodeByFile.get(screened.artifact().filename()))
        .map(code -> code.excuse(screened))
        .orElse(screened);
  }

  /// Marks the result of a published wheel, so that the summary counts it apart, and evidence finds
  /// its sdist.
  WheelVerificationResult mark(
      WheelVerificationResult result,
      List<ReleaseVerificationPlan> plans,
      PublishedDistributionFetcher index) {
    if (!packages.contains(result.artifact().project()) || result.attempt().inputs().isPresent()) {
      return result;
    }
    String fileName = result.artifact().filename();
    Optional<RebuildRecipe.ListedFile> sdist =
        plans.stream()
            .flatMap(plan -> plan.wheels().stream())
            .filter(wheel ->
                wheel instanceof WheelToVerify.Published published
                    && published.filename().equals(fileName))
            .findFirst()
            .flatMap(wheel -> ExceptionTranslator.tryGet(() -> index.find(wheel).sdist()))
            .flatMap(SbomWheelWithBuildInputs::listed);
    return result.with(
        result
            .attempt()
            .with(UsedRebuildInputs.ofPublished(UsedRebuildInputs.Kind.PUBLISHED, sdist)));
  }
}
