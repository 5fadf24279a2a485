package org.asaman.proof.verify;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.proof.evidence.ShippedWheel;
import org.asaman.proof.input.HostedWheels;
import org.asaman.proof.input.Original;
import org.asaman.proof.input.SyncedWheels;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.recipe.InputsUsed;
import org.asaman.proof.recipe.Recipe;
import org.asaman.proof.verify.CheckSequence.Depth;

/// Chooses how deeply `verify wheels` checks each published wheel that `only-binary` takes, and
/// completes its result.
final class OnlyBinaryChecks {
  private final Set<String> packages = new HashSet<>();
  private final Map<String, Depth> depthByFile = new HashMap<>();
  private final Map<String, PublishedMachineCode> machineCodeByFile = new HashMap<>();

  OnlyBinaryChecks(List<SyncedWheels.Published> wheels, VerifyOptions options) {
    for (SyncedWheels.Published wheel : wheels) {
      String fileName = wheel.name().fileName();
      Optional<PublishedMachineCode> code =
          options.compilesPublishedWheels() ? Optional.empty() : PublishedMachineCode.in(wheel);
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

  Depth depth(Original wheel) {
    return wheel instanceof Original.Published published
        ? depthByFile.getOrDefault(published.filename(), Depth.REBUILD)
        : Depth.REBUILD;
  }

  /// Turns the findings in a wheel's machine code into notes, if this run does not compile it.
  VerificationResult excuseMachineCode(VerificationResult screened) {
    return Optional.ofNullable(machineCodeByFile.get(screened.artifact().filename()))
        .map(code -> code.excuse(screened))
        .orElse(screened);
  }

  /// Marks the result of a published wheel, so that the summary counts it apart, and evidence finds
  /// its sdist.
  VerificationResult mark(VerificationResult result, List<ReleasePlan> plans, HostedWheels index) {
    if (!packages.contains(result.artifact().project()) || result.attempt().inputs().isPresent()) {
      return result;
    }
    String fileName = result.artifact().filename();
    Optional<Recipe.ListedFile> sdist =
        plans.stream()
            .flatMap(plan -> plan.wheels().stream())
            .filter(wheel ->
                wheel instanceof Original.Published published
                    && published.filename().equals(fileName))
            .findFirst()
            .flatMap(wheel -> ExceptionTranslator.tryGet(() -> index.find(wheel).sdist()))
            .flatMap(ShippedWheel::listed);
    return result.with(
        result.attempt().with(InputsUsed.ofPublished(InputsUsed.Kind.PUBLISHED, sdist)));
  }
}
