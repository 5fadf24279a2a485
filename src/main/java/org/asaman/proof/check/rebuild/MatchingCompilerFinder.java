package org.asaman.proof.check.rebuild;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.engine.service.event.ProgressListener;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.proof.machine.ElfEquivalenceResult;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.MachineCodeEquivalenceReport;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.ResultAndFindingFormatter;
import org.asaman.proof.model.VerificationFinding;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.recipe.RebuildCompilerSettings;
import org.asaman.proof.recipe.RebuildRecipe;

/// Builds a wheel again with the toolchains nearest to its publisher's, until its machine code is
/// proven.
record MatchingCompilerFinder(
    PublishedToRebuiltWheelComparer judge,
    PublishedWheelRebuilder builds,
    Rebuilder rebuilder,
    RustCrateCutoffDateSelector crates,
    ProgressListener listener) {
  /// Builds as a recipe says.
  interface Rebuilder {
    PublishedWheelRebuilder.RebuiltWheel build(RebuildRecipe recipe, Optional<Instant> cratesAsOf)
        throws InterruptedException;
  }

  /// @param remark says how far the proof came
  record Outcome(RebuildRecipe recipe, RebuildComparisonResult judged, String remark) {}

  /// Gives the proven rebuild. Without a proof it gives the nearest try if only that one passes, or
  /// else `ordinary` with what that try found.
  Outcome search(RebuildRecipe recipe, RebuildComparisonResult ordinary)
      throws InterruptedException {
    PublisherCompilerGuesser publisher = PublisherCompilerGuesser.of(judge.hosted());
    if (!LinuxTargetPlatform.LINUX_X86_64.isCurrent() || publisher.modules().isEmpty()) {
      return unproven(recipe, ordinary, MachineCodeEquivalenceReport.ONLY_X86_64, false);
    }
    // An image that could not build the wheel has been replaced by a toolchain already.
    boolean inImage = recipe.root().isPresent() && recipe.compilation().isEmpty();

    List<Outcome> tried = new ArrayList<>();
    Optional<Problem> failure = Optional.empty();
    try {
      if (inImage) {
        tryEach(publisher.inImage(), publisher, recipe, tried);
      } else {
        for (ToolchainSpec spec : publisher.toolchains(builds.toolchainProvider()::listVersions)) {
          if (tried.stream().noneMatch(MatchingCompilerFinder::isFinal)) {
            tryEach(ways(spec, publisher, recipe, ordinary), publisher, recipe, tried);
          }
        }
      }
    } catch (AsamanException e) {
      failure = Optional.of(e.problem());
    }
    boolean temporary = failure.filter(Problem::isTransient).isPresent();
    if (tried.isEmpty()) {
      return unproven(
          recipe,
          ordinary,
          failure
              .map(problem -> "no rebuild with its compiler: " + ProblemFormatter.oneLine(problem))
              .orElse("its machine code does not name GCC, Clang or rustc"),
          temporary);
    }
    Outcome nearest =
        isFinal(tried.getLast())
            ? tried.getLast()
            : Collections.min(tried, Comparator.comparingInt(MatchingCompilerFinder::distance));
    Outcome outcome = conclude(recipe, ordinary, nearest, temporary);
    return new Outcome(
        outcome.recipe(),
        RustCrateCutoffDateSelector.marked(
            outcome.judged(), otherCrates(publisher, nearest), judge.hosted()),
        outcome.remark());
  }

  private List<RebuildCompilerSettings> ways(
      ToolchainSpec spec,
      PublisherCompilerGuesser publisher,
      RebuildRecipe recipe,
      RebuildComparisonResult ordinary)
      throws InterruptedException {
    phase("toolchain");
    PinnedToolchain toolchain = builds.toolchainProvider().resolve(spec);
    // Wheels that need the same toolchain share one download.
    var _ = builds.toolchainProvider().install(toolchain);
    List<RebuildCompilerSettings> ways =
        publisher.with(toolchain, recipe.pythonMinor()).stream()
            .map(way ->
                mayHoldLibrary(ordinary)
                    ? way.with(RebuildCompilerSettings.Adjustment.SYSTEM_LIBRARIES)
                    : way)
            .toList();
    // maturin's action gives Cargo a target, and setuptools-rust does not.
    return recipe.tools().stream().anyMatch(tool -> tool.name().equals("maturin"))
        ? ways
        : ways.reversed();
  }

  private void tryEach(
      List<RebuildCompilerSettings> ways,
      PublisherCompilerGuesser publisher,
      RebuildRecipe recipe,
      List<Outcome> tried)
      throws InterruptedException {
    for (RebuildCompilerSettings way : ways) {
      Outcome outcome = attempt(publisher, recipe, way);
      if (distance(outcome) > 0 && isLinkedOtherwise(publisher, outcome)) {
        Outcome other = attempt(publisher, recipe, way.linking(publisher.linked()));
        outcome = distance(other) < distance(outcome) ? other : outcome;
      }
      tried.add(outcome);
      if (isFinal(outcome)) {
        return;
      }
    }
  }

  /// Whether no other try can do better.
  private static boolean isFinal(Outcome outcome) {
    return reports(outcome.judged())
        .allMatch(code -> code.cause().isEmpty() || !code.libraries().isEmpty());
  }

  private Outcome attempt(
      PublisherCompilerGuesser publisher, RebuildRecipe recipe, RebuildCompilerSettings way)
      throws InterruptedException {
    Optional<Instant> date = crates.upload();
    Outcome outcome = build(recipe, way, date);
    if (!otherCrates(publisher, outcome).isEmpty()) {
      Outcome earlier = build(recipe, way, crates.dayBefore());
      if (otherCrates(publisher, earlier).isEmpty()) {
        outcome = earlier;
        date = crates.dayBefore();
      }
    }
    return differsOnlyInData(outcome) && way.pinned().isPresent()
        ? build(recipe, way.with(RebuildCompilerSettings.Adjustment.RED_HAT_START_UP), date)
        : outcome;
  }

  private Outcome build(
      RebuildRecipe recipe, RebuildCompilerSettings way, Optional<Instant> cratesAsOf)
      throws InterruptedException {
    PublishedWheelRebuilder.RebuiltWheel made = rebuilder.build(recipe.with(way), cratesAsOf);
    return compare(recipe.with(way.withCratesOf(made, crates.cargo())), made);
  }

  private List<String> otherCrates(PublisherCompilerGuesser publisher, Outcome outcome) {
    List<String> chosen = outcome.recipe().compilation().orElseThrow().crateVersions();
    return chosen.isEmpty()
        ? List.of()
        : RustCrateCutoffDateSelector.others(publisher.crates(), rebuilt(outcome).crates(), chosen);
  }

  private PublisherCompilerGuesser rebuilt(Outcome outcome) {
    return PublisherCompilerGuesser.of(
        judge.hosted().name(), judge.store().verifiedPath(outcome.judged().made().digest()));
  }

  /// Whether a rebuilt module names the files of a published one in another order.
  private boolean isLinkedOtherwise(PublisherCompilerGuesser publisher, Outcome outcome) {
    return rebuilt(outcome).linked().stream()
        .anyMatch(ours ->
            publisher.linked().stream()
                .anyMatch(
                    theirs -> !ours.equals(theirs) && Set.copyOf(ours).equals(Set.copyOf(theirs))));
  }

  /// The same for a wheel that a given recipe already built with its toolchain.
  Outcome check(RebuildRecipe recipe, RebuildComparisonResult built) {
    return conclude(recipe, built, compare(recipe, built.made()), false);
  }

  private Outcome compare(RebuildRecipe recipe, PublishedWheelRebuilder.RebuiltWheel made) {
    phase("prove");
    RebuildComparisonResult judged = judge.prove(made);
    List<MachineCodeEquivalenceReport> reports = reports(judged).toList();
    return new Outcome(
        recipe,
        judged,
        "with "
            + recipe
                .compilation()
                .filter(one -> one.pinned().isPresent())
                .map(RebuildCompilerSettings::toolchain)
                .orElse("the compiler of the image")
            + ", "
            + (reports.isEmpty()
                ? "no functions were compared"
                : MachineCodeEquivalenceReport.sum(reports).sentence()));
  }

  private static Outcome conclude(
      RebuildRecipe recipe, RebuildComparisonResult ordinary, Outcome nearest, boolean temporary) {
    List<VerificationFinding> found = nearest.judged().members();
    // The image's auditwheel may have bundled the very same libraries.
    if ((ordinary.result() == WheelMatchLevel.DIFFERS && VerificationFinding.isOwnCodeProven(found))
        || nearest.judged().result().compareTo(WheelMatchLevel.EQUIVALENT) <= 0) {
      return nearest;
    }
    // Imports and strings of another compiler can make the ordinary rebuild differ.
    if (nearest.judged().result().compareTo(ordinary.result()) < 0) {
      return unproven(nearest.recipe(), nearest.judged(), nearest.remark(), temporary);
    }
    Map<String, VerificationFinding> compared =
        found.stream()
            .filter(one -> one.code().isPresent())
            .collect(Collectors.toMap(VerificationFinding::member, one -> one));
    List<VerificationFinding> findings =
        ordinary.members().stream()
            .map(one ->
                Optional.ofNullable(compared.get(one.member()))
                    .map(other -> one.with(other.code().orElseThrow(), other.listings()))
                    .orElse(one))
            .toList();
    String rest =
        found.getFirst().code().isPresent()
            ? ""
            : "; "
                + found.getFirst().member()
                + " "
                + ResultAndFindingFormatter.what(found.getFirst());
    return unproven(recipe, ordinary.with(findings, List.of()), nearest.remark() + rest, temporary);
  }

  private static Outcome unproven(
      RebuildRecipe recipe, RebuildComparisonResult ordinary, String why, boolean temporary) {
    return new Outcome(
        recipe,
        ordinary.with(
            ordinary.members(),
            temporary
                ? List.of(MismatchOrFailureCause.NOT_PROVEN, MismatchOrFailureCause.NO_ANSWER)
                : List.of(MismatchOrFailureCause.NOT_PROVEN)),
        why);
  }

  private static boolean differsOnlyInData(Outcome outcome) {
    return reports(outcome.judged())
        .flatMap(code -> code.cause().stream())
        .collect(Collectors.toSet())
        .equals(Set.of(ElfEquivalenceResult.Cause.DATA));
  }

  /// The project's own code then compiles only with this machine's copy of that library.
  private static boolean mayHoldLibrary(RebuildComparisonResult ordinary) {
    return ordinary.members().stream()
        .map(VerificationFinding::rule)
        .anyMatch(Set.of(FindingType.MACHINE_CODE, FindingType.BUNDLED_LIBRARY)::contains);
  }

  private static int distance(Outcome outcome) {
    return reports(outcome.judged())
        .filter(code -> code.cause().isPresent())
        .mapToInt(code -> 1 + code.functions() - code.equal())
        .sum();
  }

  private static Stream<MachineCodeEquivalenceReport> reports(RebuildComparisonResult judged) {
    return judged.members().stream().flatMap(finding -> finding.code().stream());
  }

  private void phase(String name) {
    listener.onEvent(new ProgressEvent.Phase(judge.hosted().name().release().displayName(), name));
  }
}
