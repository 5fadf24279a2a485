package org.asaman.rebuild.search;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.check.compare.diff.MachineCodeProver;
import org.asaman.check.result.recipe.RebuildCompilerSettings;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.gate.facts.ElfEquivalenceResult;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.MachineCodeEquivalenceReport;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.rebuild.recipe.PublisherBuildImitator;
import org.asaman.rebuild.recipe.RecipeBuilder;

/// Rebuilds a wheel with compilers similar to the publisher's, until the rebuilt machine code is
/// equivalent to the published code or no candidates remain.
record MachineCodeReproducer(
    WheelRebuildInputs context,
    PublishedToRebuiltWheelComparer comparer,
    MachineCodeProver prover,
    PublishedWheelRebuilder wheelRebuilder,
    Supplier<PublisherCompilerGuesser> compilerGuesser,
    ProgressListener listener) {
  /// The result of rebuilding a wheel with one compiler configuration.
  ///
  /// @param remark a sentence for the report on how much of the machine code matched
  record CompilerAttempt(RebuildRecipe recipe, RebuildComparisonResult comparison, String remark) {}

  /// Rebuilds the wheel with different compilers until one reproduces the published machine code.
  /// If none does, the result reports the machine code as unverified.
  ///
  /// @param initialRecipe the build settings to start from
  /// @param initialComparison how the wheel built with those settings differs from the published
  ///   wheel
  CompilerAttempt search(RebuildRecipe initialRecipe, RebuildComparisonResult initialComparison)
      throws InterruptedException {
    PublisherCompilerGuesser guesser = compilerGuesser.get();
    if (!LinuxTargetPlatform.LINUX_X86_64.isCurrent() || guesser.binaries().isEmpty()) {
      return markUnproven(
          initialRecipe,
          initialComparison,
          MachineCodeEquivalenceReport.ONLY_X86_64_MESSAGE,
          false);
    }
    // Use the container image's compiler, unless it produced no machine code, so that the search
    // has already fallen back to a downloaded compiler.
    boolean usesImageCompiler =
        initialRecipe.root().isPresent() && initialRecipe.compilation().isEmpty();

    List<CompilerAttempt> attempts = new ArrayList<>();
    String failure = "unknown compiler: its machine code does not name GCC, Clang or rustc";
    boolean isTransient = false;
    try {
      if (usesImageCompiler) {
        tryCandidates(guesser.guessSettingsForContainerImage(), initialRecipe, attempts);
      } else {
        for (ToolchainSpec spec :
            guesser.guessToolchains(wheelRebuilder.toolchainProvider()::listVersions)) {
          if (attempts.stream().noneMatch(MachineCodeReproducer::cannotBeImproved)) {
            tryCandidates(
                prepareCandidateSettings(spec, initialRecipe, initialComparison),
                initialRecipe,
                attempts);
          }
        }
      }
    } catch (AsamanException e) {
      failure =
          "failed to rebuild with the publisher's compiler: "
              + ProblemFormatter.oneLine(e.problem());
      isTransient = e.problem().isTransient();
    }
    if (attempts.isEmpty()) {
      return markUnproven(initialRecipe, initialComparison, failure, isTransient);
    }
    CompilerAttempt closestAttempt =
        cannotBeImproved(attempts.getLast())
            ? attempts.getLast()
            : Collections.min(
                attempts, Comparator.comparingInt(MachineCodeReproducer::countMismatches));
    CompilerAttempt attempt =
        selectFinalResult(initialRecipe, initialComparison, closestAttempt, isTransient);
    return new CompilerAttempt(
        attempt.recipe(),
        RustCrateMismatchFinder.reportMismatchedCrates(
            attempt.comparison(), findMismatchedCrates(closestAttempt), comparer.publishedWheel()),
        attempt.remark());
  }

  private List<RebuildCompilerSettings> prepareCandidateSettings(
      ToolchainSpec spec, RebuildRecipe recipe, RebuildComparisonResult baseline)
      throws InterruptedException {
    reportPhase("toolchain");
    PinnedToolchain toolchain = wheelRebuilder.toolchainProvider().resolve(spec);
    // Wheels that need the same toolchain share one download.
    var _ = wheelRebuilder.toolchainProvider().install(toolchain);
    // A project that bundles a library needs this machine's copy of that library to compile.
    List<RebuildCompilerSettings> candidateSettings =
        new ArrayList<>(
            compilerGuesser
                .get()
                .guessSettingsForToolchain(toolchain, recipe.pythonMinorVersion()));
    if (mayBundleLibrary(baseline)) {
      candidateSettings.replaceAll(settings ->
          settings.withAdjustment(RebuildCompilerSettings.CompilerAdjustment.SYSTEM_LIBRARIES));
    }
    // Try an explicit Cargo target first only for maturin: its GitHub Action passes one, and
    // setuptools-rust does not.
    return recipe.tools().stream().anyMatch(tool -> tool.name().equals("maturin"))
        ? candidateSettings
        : candidateSettings.reversed();
  }

  private void tryCandidates(
      List<RebuildCompilerSettings> candidateSettings,
      RebuildRecipe recipe,
      List<CompilerAttempt> attempts)
      throws InterruptedException {
    for (RebuildCompilerSettings settings : candidateSettings) {
      CompilerAttempt attempt = trySettings(recipe, settings);
      if (countMismatches(attempt) > 0 && hasDifferentLinkOrder(attempt)) {
        CompilerAttempt relinkedAttempt =
            trySettings(recipe, settings.withLinkOrder(compilerGuesser.get().linkOrders()));
        attempt =
            countMismatches(relinkedAttempt) < countMismatches(attempt) ? relinkedAttempt : attempt;
      }
      attempts.add(attempt);
      if (cannotBeImproved(attempt)) {
        return;
      }
    }
  }

  /// Returns true if trying another compiler cannot bring the rebuild closer to the published
  /// wheel.
  private static boolean cannotBeImproved(CompilerAttempt attempt) {
    // Each binary must either match already, or involve an external library that was not rebuilt.
    return machineCodeReports(attempt.comparison())
        .allMatch(report -> report.cause().isEmpty() || !report.libraries().isEmpty());
  }

  private CompilerAttempt trySettings(RebuildRecipe recipe, RebuildCompilerSettings settings)
      throws InterruptedException {
    Optional<Instant> crateCutoff = context.crateCutoff();
    CompilerAttempt attempt = build(recipe, settings, crateCutoff);
    if (!findMismatchedCrates(attempt).isEmpty()) {
      // Estimate that the publisher resolved the crates a day before the upload. That skips the
      // versions released between the publisher's build and the upload.
      Optional<Instant> dayBefore = crateCutoff.map(time -> time.minus(Duration.ofDays(1)));
      CompilerAttempt olderCratesAttempt = build(recipe, settings, dayBefore);
      if (findMismatchedCrates(olderCratesAttempt).isEmpty()) {
        attempt = olderCratesAttempt;
        crateCutoff = dayBefore;
      }
    }
    return differsOnlyInData(attempt) && settings.parseToolchain().isPresent()
        ? build(
            recipe,
            settings.withAdjustment(RebuildCompilerSettings.CompilerAdjustment.RED_HAT_START_UP),
            crateCutoff)
        : attempt;
  }

  private CompilerAttempt build(
      RebuildRecipe recipe, RebuildCompilerSettings settings, Optional<Instant> crateCutoff)
      throws InterruptedException {
    RebuildRecipe candidate = recipe.withCompilerSettings(settings);
    Path wheelName = Path.of(comparer.publishedWheel().name().fileName());
    PublishedWheelRebuilder.RebuiltWheel rebuiltWheel =
        new PublisherBuildImitator(candidate.imitation())
            .build(
                wheelRebuilder,
                context.source(),
                context.sdistListing(),
                new RecipeBuilder(candidate).pinBuildDependenciesByHash(wheelName),
                crateCutoff,
                candidate.compilation());
    return compare(
        recipe.withCompilerSettings(
            settings.withCrateVersions(rebuiltWheel.crates(), context.source().cargo())),
        rebuiltWheel);
  }

  private List<String> findMismatchedCrates(CompilerAttempt attempt) {
    List<String> resolvedCrates = attempt.recipe().compilation().orElseThrow().crateVersions();
    return resolvedCrates.isEmpty()
        ? List.of()
        : RustCrateMismatchFinder.findMismatchedCrates(
            compilerGuesser.get().crateVersions(),
            inspectRebuiltWheel(attempt).crateVersions(),
            resolvedCrates);
  }

  private PublisherCompilerGuesser inspectRebuiltWheel(CompilerAttempt attempt) {
    return PublisherCompilerGuesser.of(
        comparer.publishedWheel().name(),
        comparer.cache().verifiedPath(attempt.comparison().rebuiltWheel().digest()));
  }

  /// Returns true if the rebuild appears to link the same object files as the published wheel, but
  /// in a different order.
  private boolean hasDifferentLinkOrder(CompilerAttempt attempt) {
    return inspectRebuiltWheel(attempt).linkOrders().stream()
        .anyMatch(rebuiltOrder ->
            compilerGuesser.get().linkOrders().stream()
                .anyMatch(publishedOrder ->
                    !rebuiltOrder.equals(publishedOrder)
                        && Set.copyOf(rebuiltOrder).equals(Set.copyOf(publishedOrder))));
  }

  /// Compares the machine code of an existing rebuild with the published wheel, without trying
  /// other compilers.
  CompilerAttempt checkExistingRebuild(RebuildRecipe recipe, RebuildComparisonResult comparison) {
    return selectFinalResult(recipe, comparison, compare(recipe, comparison.rebuiltWheel()), false);
  }

  private CompilerAttempt compare(
      RebuildRecipe recipe, PublishedWheelRebuilder.RebuiltWheel rebuiltWheel) {
    reportPhase("prove");
    RebuildComparisonResult comparison = comparer.compareIncludingMachineCode(rebuiltWheel, prover);
    List<MachineCodeEquivalenceReport> reports = machineCodeReports(comparison).toList();
    String compiler =
        recipe
            .compilation()
            .filter(settings -> settings.parseToolchain().isPresent())
            .map(RebuildCompilerSettings::toolchain)
            .orElse("the compiler of the image");
    String outcome =
        reports.isEmpty()
            ? "no functions were compared"
            : MachineCodeEquivalenceReport.merge(reports).describe();
    return new CompilerAttempt(recipe, comparison, "with " + compiler + ", " + outcome);
  }

  private static CompilerAttempt selectFinalResult(
      RebuildRecipe recipe,
      RebuildComparisonResult baseline,
      CompilerAttempt closestAttempt,
      boolean isTransient) {
    List<VerificationFinding> closestFindings = closestAttempt.comparison().findings();
    // The whole wheel can pass if auditwheel in the container image bundled the same libraries as
    // the publisher.
    if ((baseline.matchLevel() == WheelMatchLevel.DIFFERS
            && VerificationFinding.isProvenExceptBundledLibraries(closestFindings))
        || closestAttempt.comparison().matchLevel().compareTo(WheelMatchLevel.EQUIVALENT) <= 0) {
      return closestAttempt;
    }
    // Prefer the closest attempt if its result is better. The baseline may differ only because its
    // compiler emits other imports and strings.
    if (closestAttempt.comparison().matchLevel().compareTo(baseline.matchLevel()) < 0) {
      return markUnproven(
          closestAttempt.recipe(),
          closestAttempt.comparison(),
          closestAttempt.remark(),
          isTransient);
    }
    Map<String, VerificationFinding> codeFindingsByMember =
        closestFindings.stream()
            .filter(finding -> finding.machineCodeReport().isPresent())
            .collect(Collectors.toMap(VerificationFinding::path, finding -> finding));
    List<VerificationFinding> findings = new ArrayList<>(baseline.findings());
    findings.replaceAll(finding -> {
      VerificationFinding detailed = codeFindingsByMember.get(finding.path());
      return detailed == null
          ? finding
          : finding.withMachineCodeReport(
              detailed.machineCodeReport().orElseThrow(), detailed.disassemblyDiffs());
    });
    String remarkSuffix =
        closestFindings.getFirst().machineCodeReport().isPresent()
            ? ""
            : "; " + VerificationMessageFormatter.describeWithPath(closestFindings.getFirst());
    return markUnproven(
        recipe,
        baseline.withFindings(List.copyOf(findings), List.of()),
        closestAttempt.remark() + remarkSuffix,
        isTransient);
  }

  private static CompilerAttempt markUnproven(
      RebuildRecipe recipe, RebuildComparisonResult baseline, String reason, boolean isTransient) {
    RebuildComparisonResult result = baseline.withCause(VerificationResultCause.NOT_PROVEN);
    return new CompilerAttempt(
        recipe, isTransient ? result.withCause(VerificationResultCause.NO_ANSWER) : result, reason);
  }

  private static boolean differsOnlyInData(CompilerAttempt attempt) {
    return machineCodeReports(attempt.comparison())
        .flatMap(report -> report.cause().stream())
        .collect(Collectors.toSet())
        .equals(Set.of(ElfEquivalenceResult.Cause.DATA));
  }

  /// Returns true if the comparison with a rebuild suggests that the published wheel bundles a
  /// third-party native library.
  private static boolean mayBundleLibrary(RebuildComparisonResult comparison) {
    return comparison.findings().stream()
        .map(VerificationFinding::type)
        .anyMatch(Set.of(FindingType.MACHINE_CODE, FindingType.BUNDLED_LIBRARY)::contains);
  }

  private static int countMismatches(CompilerAttempt attempt) {
    return machineCodeReports(attempt.comparison())
        .filter(report -> report.cause().isPresent())
        .mapToInt(report -> 1 + report.functions() - report.equal())
        .sum();
  }

  private static Stream<MachineCodeEquivalenceReport> machineCodeReports(
      RebuildComparisonResult comparison) {
    return comparison.findings().stream().flatMap(finding -> finding.machineCodeReport().stream());
  }

  private void reportPhase(String name) {
    listener.onEvent(
        new ProgressEvent.Phase(comparer.publishedWheel().name().release().displayName(), name));
  }
}
