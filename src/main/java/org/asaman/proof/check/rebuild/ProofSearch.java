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
import org.asaman.proof.machine.CodeComparison;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.CodeReport;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.Rule;
import org.asaman.proof.recipe.Compilation;
import org.asaman.proof.recipe.Recipe;

/// Builds a wheel again with the toolchains nearest to its publisher's, until its machine code is
/// proven.
record ProofSearch(
    Judge judge,
    PublishedWheelRebuilder builds,
    Rebuilder rebuilder,
    CrateChoice crates,
    ProgressListener listener) {
  /// Builds as a recipe says.
  interface Rebuilder {
    PublishedWheelRebuilder.RebuiltWheel build(Recipe recipe, Optional<Instant> cratesAsOf)
        throws InterruptedException;
  }

  /// @param remark says how far the proof came
  record Outcome(Recipe recipe, Judged judged, String remark) {}

  /// Gives the proven rebuild. Without a proof it gives the nearest try if only that one passes, or
  /// else `ordinary` with what that try found.
  Outcome search(Recipe recipe, Judged ordinary) throws InterruptedException {
    PublisherCompiler publisher = PublisherCompiler.of(judge.hosted());
    if (!LinuxTargetPlatform.LINUX_X86_64.isCurrent() || publisher.modules().isEmpty()) {
      return unproven(recipe, ordinary, CodeReport.ONLY_X86_64, false);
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
          if (tried.stream().noneMatch(ProofSearch::isFinal)) {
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
            : Collections.min(tried, Comparator.comparingInt(ProofSearch::distance));
    Outcome outcome = conclude(recipe, ordinary, nearest, temporary);
    return new Outcome(
        outcome.recipe(),
        CrateChoice.marked(outcome.judged(), otherCrates(publisher, nearest), judge.hosted()),
        outcome.remark());
  }

  private List<Compilation> ways(
      ToolchainSpec spec, PublisherCompiler publisher, Recipe recipe, Judged ordinary)
      throws InterruptedException {
    phase("toolchain");
    PinnedToolchain toolchain = builds.toolchainProvider().resolve(spec);
    // Wheels that need the same toolchain share one download.
    var _ = builds.toolchainProvider().install(toolchain);
    List<Compilation> ways =
        publisher.with(toolchain, recipe.pythonMinor()).stream()
            .map(way ->
                mayHoldLibrary(ordinary) ? way.with(Compilation.Adjustment.SYSTEM_LIBRARIES) : way)
            .toList();
    // maturin's action gives Cargo a target, and setuptools-rust does not.
    return recipe.tools().stream().anyMatch(tool -> tool.name().equals("maturin"))
        ? ways
        : ways.reversed();
  }

  private void tryEach(
      List<Compilation> ways, PublisherCompiler publisher, Recipe recipe, List<Outcome> tried)
      throws InterruptedException {
    for (Compilation way : ways) {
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

  private Outcome attempt(PublisherCompiler publisher, Recipe recipe, Compilation way)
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
        ? build(recipe, way.with(Compilation.Adjustment.RED_HAT_START_UP), date)
        : outcome;
  }

  private Outcome build(Recipe recipe, Compilation way, Optional<Instant> cratesAsOf)
      throws InterruptedException {
    PublishedWheelRebuilder.RebuiltWheel made = rebuilder.build(recipe.with(way), cratesAsOf);
    return compare(recipe.with(way.withCratesOf(made, crates.cargo())), made);
  }

  private List<String> otherCrates(PublisherCompiler publisher, Outcome outcome) {
    List<String> chosen = outcome.recipe().compilation().orElseThrow().crateVersions();
    return chosen.isEmpty()
        ? List.of()
        : CrateChoice.others(publisher.crates(), rebuilt(outcome).crates(), chosen);
  }

  private PublisherCompiler rebuilt(Outcome outcome) {
    return PublisherCompiler.of(
        judge.hosted().name(), judge.store().verifiedPath(outcome.judged().made().digest()));
  }

  /// Whether a rebuilt module names the files of a published one in another order.
  private boolean isLinkedOtherwise(PublisherCompiler publisher, Outcome outcome) {
    return rebuilt(outcome).linked().stream()
        .anyMatch(ours ->
            publisher.linked().stream()
                .anyMatch(
                    theirs -> !ours.equals(theirs) && Set.copyOf(ours).equals(Set.copyOf(theirs))));
  }

  /// The same for a wheel that a given recipe already built with its toolchain.
  Outcome check(Recipe recipe, Judged built) {
    return conclude(recipe, built, compare(recipe, built.made()), false);
  }

  private Outcome compare(Recipe recipe, PublishedWheelRebuilder.RebuiltWheel made) {
    phase("prove");
    Judged judged = judge.prove(made);
    List<CodeReport> reports = reports(judged).toList();
    return new Outcome(
        recipe,
        judged,
        "with "
            + recipe
                .compilation()
                .filter(one -> one.pinned().isPresent())
                .map(Compilation::toolchain)
                .orElse("the compiler of the image")
            + ", "
            + (reports.isEmpty()
                ? "no functions were compared"
                : CodeReport.sum(reports).sentence()));
  }

  private static Outcome conclude(
      Recipe recipe, Judged ordinary, Outcome nearest, boolean temporary) {
    List<Finding> found = nearest.judged().members();
    // The image's auditwheel may have bundled the very same libraries.
    if ((ordinary.result() == Result.DIFFERS && Finding.isOwnCodeProven(found))
        || nearest.judged().result().compareTo(Result.EQUIVALENT) <= 0) {
      return nearest;
    }
    // Imports and strings of another compiler can make the ordinary rebuild differ.
    if (nearest.judged().result().compareTo(ordinary.result()) < 0) {
      return unproven(nearest.recipe(), nearest.judged(), nearest.remark(), temporary);
    }
    Map<String, Finding> compared =
        found.stream()
            .filter(one -> one.code().isPresent())
            .collect(Collectors.toMap(Finding::member, one -> one));
    List<Finding> findings =
        ordinary.members().stream()
            .map(one ->
                Optional.ofNullable(compared.get(one.member()))
                    .map(other -> one.with(other.code().orElseThrow(), other.listings()))
                    .orElse(one))
            .toList();
    String rest =
        found.getFirst().code().isPresent()
            ? ""
            : "; " + found.getFirst().member() + " " + ResultText.what(found.getFirst());
    return unproven(recipe, ordinary.with(findings, List.of()), nearest.remark() + rest, temporary);
  }

  private static Outcome unproven(Recipe recipe, Judged ordinary, String why, boolean temporary) {
    return new Outcome(
        recipe,
        ordinary.with(
            ordinary.members(),
            temporary ? List.of(Cause.NOT_PROVEN, Cause.NO_ANSWER) : List.of(Cause.NOT_PROVEN)),
        why);
  }

  private static boolean differsOnlyInData(Outcome outcome) {
    return reports(outcome.judged())
        .flatMap(code -> code.cause().stream())
        .collect(Collectors.toSet())
        .equals(Set.of(CodeComparison.Cause.DATA));
  }

  /// The project's own code then compiles only with this machine's copy of that library.
  private static boolean mayHoldLibrary(Judged ordinary) {
    return ordinary.members().stream()
        .map(Finding::rule)
        .anyMatch(Set.of(Rule.MACHINE_CODE, Rule.BUNDLED_LIBRARY)::contains);
  }

  private static int distance(Outcome outcome) {
    return reports(outcome.judged())
        .filter(code -> code.cause().isPresent())
        .mapToInt(code -> 1 + code.functions() - code.equal())
        .sum();
  }

  private static Stream<CodeReport> reports(Judged judged) {
    return judged.members().stream().flatMap(finding -> finding.code().stream());
  }

  private void phase(String name) {
    listener.onEvent(new ProgressEvent.Phase(judge.hosted().name().release().displayName(), name));
  }
}
