package org.asaman.apps.report;

import static org.asaman.formats.problem.ProblemFormatter.pluralize;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFindingsFile;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.FindingCategory;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.LoosenedVerificationSetting;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.RebuildCheckResult;
import org.asaman.proof.model.SettingsLoosenedSinceBaseline;
import org.asaman.proof.model.TrustedBuilderVotes;
import org.asaman.proof.model.VerificationCoverage;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelPublicationInfo;
import org.asaman.proof.model.WheelPublisherIdentity;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.policy.PolicyDecisionStatus;
import org.asaman.proof.policy.VerificationRunResult;
import org.asaman.proof.policy.WheelWithPolicyDecisions;
import org.asaman.proof.recipe.RebuildRecipe;
import org.asaman.proof.recipe.UsedRebuildInputs;

/// Writes the lines that say how a verification went as a whole.
record VerificationSummaryFormatter(
    VerificationRunResult run, VerificationResultCounts counts, List<String> lines) {
  private static final int MAX_NEWS = 12;

  static List<String> of(
      VerificationRunResult run,
      VerificationResultCounts counts,
      List<WheelsWithSameFindings> repositories) {
    VerificationSummaryFormatter summary =
        new VerificationSummaryFormatter(run, counts, new ArrayList<>());
    run.coverage()
        .wheelFolder()
        .ifPresentOrElse(summary::ofOwnWheels, () -> summary.ofSources(repositories));
    return List.copyOf(summary.lines);
  }

  private void ofOwnWheels(Path folder) {
    lines.add(
        "%s of %s equal to the wheels in %s, file by file; no source was compared%s"
            .formatted(
                with(PolicyDecisionStatus.PASSES).count(),
                pluralize(counts.wheels(), "installed package"),
                folder,
                strays()));
    name(
        "not built by asaman: ",
        all().filter(wheel -> wheel.has(MismatchOrFailureCause.NO_RECORD)));
    coverage();
  }

  private void ofSources(List<WheelsWithSameFindings> repositories) {
    List<WheelVerificationResult> unproven =
        passing().filter(VerificationSummaryFormatter::lacksProof).toList();
    totals();
    lines.addAll(RebuildInputsFormatter.lines(run.results()));
    add(
        unproven.size(),
        "the machine code of %s is not proven; to fail then, add --require equivalent");
    name(
        "source distribution not in the index: ",
        all().filter(wheel -> DistributionFileId.isSdist(wheel.artifact().filename())));
    notes();
    accepted();
    uncheckedCode();
    name(
        "passes by a rebuild in this machine's cache, and may fail elsewhere: ",
        passing()
            .filter(wheel ->
                run.coverage().quick()
                    && wheel.outcome() instanceof RebuildCheckResult
                    && wheel.votes().map(TrustedBuilderVotes::fromHere).orElse(true)));
    name(
        "rebuilt with the packages of conda-forge that its source pins (-v lists them): ",
        all()
            .filter(
                wheel -> wheel.attempt().recipe().flatMap(RebuildRecipe::hermetic).isPresent()));
    add(
        screened(one -> one.isTraced() && one.openPlan()).count(),
        "not checked in %s: whether the build's own code would choose the same files; a rebuild checks that");
    repositories(repositories);
    builders();
    coverage();
    notCounted();
    name(
        "not published yet, so compared with the source distribution beside it: ",
        all().filter(wheel -> wheel.publication().status() == WheelPublicationInfo.Status.NOT_YET));
    name(
        "compared with a build of its commit, as its source distribution does not build: ",
        all().filter(wheel -> wheel.has(MismatchOrFailureCause.FROM_COMMIT)));
    name(
        "compiled, which is no proof: ",
        passing().filter(one -> one.result() == WheelMatchLevel.COMPILED));
    for (WheelVerificationResult wheel : unproven) {
      String why = wheel.outcome().remarks().stream().findFirst().orElse(wheel.summary());
      once("  " + wheel.subject() + ": " + why + "; -v shows more");
    }
    waysToAProof();
    all().forEach(this::publisher);
    all()
        .filter(wheel -> wheel.isAltered() && !VerificationResultCounts.isStray(wheel))
        .forEach(wheel -> lines.add("not the published file: " + wheel.subject()));
    for (WheelWithPolicyDecisions entry : run.entries()) {
      VerificationResultLabel word = entry.result().outcome().word();
      entry.wheel().exceptions().forEach(one -> allowed(entry.result(), word, one));
    }
    all().forEach(this::yanked);
    WheelsWithSameFindings.alike(all(), WheelVerificationResult::subject).forEach(this::news);
  }

  /// Without an sdist, only the tag shows that a wheel has machine code.
  private void uncheckedCode() {
    List<WheelVerificationResult> unchecked =
        all()
            .filter(wheel ->
                wheel.deepestCheck() instanceof QuickCheckResult screening
                    && screening.hasMachineCode())
            .toList();
    Predicate<WheelVerificationResult> isOnlyBinary =
        wheel -> wheel.hasInputs(UsedRebuildInputs.Kind.PUBLISHED);
    name(
        "machine code and bundled libraries are not proved, only checked by hash: ",
        unchecked.stream().filter(isOnlyBinary));
    List<WheelVerificationResult> withSource =
        unchecked.stream().filter(isOnlyBinary.negate()).toList();
    if (!withSource.isEmpty()) {
      lines.add(
          "%s hold%s machine code, which was not checked: %s"
              .formatted(
                  pluralize(withSource.size(), "wheel"),
                  withSource.size() == 1 ? "s" : "",
                  packages(withSource.stream())));
      lines.add(
          "  check it with asaman verify --machine-code, or build your own wheels with asaman sync");
    }
    String without =
        packages(
            all()
                .filter(wheel ->
                    wheel.has(MismatchOrFailureCause.NO_SDIST)
                        && wheel.artifact().isForOnePlatform()));
    if (!without.isEmpty()) {
      lines.add(
          "machine code without a source distribution was not checked: "
              + without
              + "; trust the publisher, or build it from its repository");
    }
  }

  private static String packages(Stream<WheelVerificationResult> wheels) {
    return wheels
        .map(wheel -> wheel.artifact().name())
        .distinct()
        .sorted()
        .collect(Collectors.joining(", "));
  }

  private void waysToAProof() {
    all()
        .forEach(wheel ->
            wheel
                .attempt()
                .image()
                .ifPresent(image ->
                    once(
                        "%s names the compiler of %s; choose such an image, and run asaman verify %s --machine-code --root oci://REGISTRY/pypa/%2$s_x86_64@sha256:DIGEST"
                            .formatted(
                                wheel.subject(), image, wheel.subject().replace(" ", "==")))));
    if (all().anyMatch(wheel -> wheel.has(MismatchOrFailureCause.NOT_PROVEN))) {
      lines.add(
          "to do without unproven machine code, build those wheels yourself with asaman sync");
    }
  }

  /// Published wheels among the user's own are counted apart.
  private void totals() {
    Map<Boolean, List<WheelWithPolicyDecisions>> published =
        run.entries().stream()
            .collect(
                Collectors.partitioningBy(
                    one -> one.result().hasInputs(UsedRebuildInputs.Kind.PUBLISHED)));
    published.forEach((taken, entries) -> {
      VerificationRunResult part = new VerificationRunResult(entries, run.coverage());
      VerificationSummaryFormatter summary =
          new VerificationSummaryFormatter(part, VerificationResultCounts.of(part), lines);
      if (summary.counts.wheels() > 0 || !summary.strays().isEmpty()) {
        lines.add(
            (taken ? "as published: " : "")
                + (summary.counts.wheels() == 0
                        && summary
                            .all()
                            .anyMatch(one -> one.has(MismatchOrFailureCause.NOT_IN_PLAN))
                    ? "no wheel was rebuilt" + summary.strays()
                    : summary.total()));
      }
    });
    if (lines.isEmpty()) {
      lines.add(nothing());
    }
  }

  private String nothing() {
    return run.coverage().noDependencies()
        ? "nothing to verify: the project has no dependencies"
        : run.coverage()
            .since()
            .map(since -> "no new wheel since " + since.reference())
            .orElse("no wheel was verified");
  }

  private String total() {
    boolean one = counts.wheels() == 1;
    VerificationResultLabel best =
        counts.screened() > 0 || run.coverage().quick()
            ? VerificationResultLabel.TRACED
            : VerificationResultLabel.MATCH;
    long good = counts.with(best);
    long copied = all().filter(wheel -> wheel.outcome().timesCopied()).count();
    String times = copied == 0 ? "" : " (" + copied + " except for timestamps)";
    String ofAll = " of " + pluralize(counts.wheels(), "wheel");
    String others =
        counts.results().keySet().stream()
            .filter(word -> word != best)
            .sorted(Comparator.comparing(word -> word != VerificationResultLabel.UNEXPLAINED))
            .map(word -> counted(word, counts.with(word)))
            .collect(Collectors.joining(", "));
    String rest = (others.isEmpty() ? "" : "; " + others) + strays();
    if (best == VerificationResultLabel.TRACED) {
      return "%s%s traced to %s source distribution, without a build%s"
          .formatted(good, ofAll, one ? "its" : "their", rest);
    }
    if (good < counts.wheels()
        && with(PolicyDecisionStatus.PASSES).count() == counts.wheels()
        && strays().isEmpty()) {
      String matching = good == 0 ? "" : good + (good == 1 ? " matches" : " match") + times + ", ";
      return "%s%s %s the comparison with a rebuild: %s%s"
          .formatted(counts.wheels(), ofAll, one ? "passes" : "pass", matching, others);
    }
    String except = copied > 0 && copied == good ? ", except for timestamps" : times;
    return good
        + ofAll
        + (one ? " matches its" : " match their")
        + (all().anyMatch(wheel -> wheel.has(MismatchOrFailureCause.FROM_COMMIT))
            ? " source"
            : " source distribution")
        + except
        + rest;
  }

  private static String counted(VerificationResultLabel word, long count) {
    return switch (word) {
      case DIFFERS -> count + (count == 1 ? " differs" : " differ");
      case MATCH -> count + (count == 1 ? " matches a rebuild" : " match a rebuild");
      default -> count + " " + word;
    };
  }

  private String strays() {
    return all()
        .filter(VerificationResultCounts::isStray)
        .map(one ->
            one.has(MismatchOrFailureCause.NOT_IN_PLAN)
                ? "; some generated files do not fit your lock and settings"
                : one.result() == WheelMatchLevel.DIFFERS
                    ? "; some files belong to no package"
                    : "; pyvenv.cfg leads to code that was not checked")
        .distinct()
        .collect(Collectors.joining());
  }

  /// Whether `--machine-code` left a part of it unproven.
  private static boolean lacksProof(WheelVerificationResult wheel) {
    return wheel.has(MismatchOrFailureCause.NOT_PROVEN)
        && (wheel.result() == WheelMatchLevel.COMPILED
            || wheel.outcome().findings().stream()
                .anyMatch(one -> one.concern() == FindingCategory.COMPILED));
  }

  private void notes() {
    Set<List<String>> files = new HashSet<>();
    all()
        .forEach(
            one -> one.notes().forEach(note -> files.add(List.of(one.subject(), note.member()))));
    add(
        all().filter(wheel -> !wheel.notes().isEmpty()).count(),
        pluralize(files.size(), "note")
            + " on %s: differences that look harmless, or a commit that was not built; -v lists them, --strict fails them");
  }

  private void accepted() {
    Set<List<?>> findings = new HashSet<>();
    Set<AcceptedFinding> used = new HashSet<>();
    for (var one : run.entries().stream().flatMap(WheelWithPolicyDecisions::accepted).toList()) {
      findings.add(List.of(one.getValue().name(), one.getKey().subject()));
      used.add(one.getValue());
    }
    long patterns =
        used.stream().filter(one -> one.subject() instanceof AcceptedFinding.Paths).count();
    long packages = used.stream().map(AcceptedFinding::name).distinct().count();
    if (packages > 0) {
      String what = pluralize(findings.size(), "finding") + " of " + pluralize(packages, "package");
      String any =
          patterns == 0 ? "" : ", with " + pluralize(patterns, "pattern") + " for any content";
      lines.add("accepted in " + AcceptedFindingsFile.FILE_NAME + ": " + what + any);
    }
  }

  private void repositories(List<WheelsWithSameFindings> groups) {
    Map<String, GitRepositoryCheckResult.Status> releases = new HashMap<>();
    for (WheelsWithSameFindings group : groups) {
      GitRepositoryCheckResult.Status status = group.first().repository().orElseThrow().status();
      releases.merge(group.subject(), status, BinaryOperator.maxBy(Comparator.naturalOrder()));
    }
    int differing =
        Collections.frequency(releases.values(), GitRepositoryCheckResult.Status.DIFFERS);
    int unknown = Collections.frequency(releases.values(), GitRepositoryCheckResult.Status.UNKNOWN);
    if (!groups.isEmpty()) {
      lines.add(
          "%s of %s verified against %s repository%s%s"
              .formatted(
                  releases.size() - differing - unknown,
                  pluralize(releases.size(), "release"),
                  releases.size() == 1 ? "its" : "their",
                  differing == 0 ? "" : "; " + counted(VerificationResultLabel.DIFFERS, differing),
                  unknown == 0 ? "" : "; " + counted(VerificationResultLabel.UNKNOWN, unknown)));
    }
    for (WheelsWithSameFindings group : groups) {
      if (group.first().isComparedWithCommit()
          && group.decision().ruling() == PolicyDecisionStatus.PASSES) {
        once("no source distribution, but the commit explains the wheel: " + group.subject());
      }
      group.decision().exceptions().forEach(one -> allowed(group.first(), one.result(), one));
    }
  }

  private void allowed(
      WheelVerificationResult wheel,
      VerificationResultLabel word,
      VerificationConfig.AllowEntry exception) {
    once("allowed: %s: %s (%s)".formatted(wheel.subject(), word, exception.reason()));
  }

  /// Says which results come from others alone, and who disagrees with a good one.
  private void builders() {
    Set<String> trusted = new TreeSet<>();
    int signed = 0;
    Map<String, String> objections = new TreeMap<>();
    for (var wheel :
        with(PolicyDecisionStatus.PASSES).filter(one -> one.votes().isPresent()).toList()) {
      TrustedBuilderVotes votes = wheel.votes().orElseThrow();
      if (!votes.fromHere()) {
        signed++;
        votes.agreeing().forEach(vote -> trusted.add(vote.builder()));
      }
      for (boolean refused : List.of(true, false)) {
        String start = refused ? "not counted: " : "outvoted: ";
        votes
            .objections(vote -> vote.refused() == refused)
            .forEach((what, who) ->
                objections.merge(
                    start + who + " (" + what + ")", wheel.subject(), "%s, %s"::formatted));
      }
    }
    if (signed > 0) {
      lines.add(
          signed
              + " of them not rebuilt here: "
              + String.join(", ", trusted)
              + " signed the result");
    }
    long unconfirmed = with(PolicyDecisionStatus.UNCONFIRMED).count();
    if (unconfirmed > 0) {
      lines.add("too few of the builders that you trust confirm " + unconfirmed + " of them");
    }
    objections.forEach((who, wheels) -> lines.add(who + " on " + wheels));
  }

  private void coverage() {
    String leftOut =
        String.join(", ", VerificationCoverageFormatter.leftOut(run.coverage()).values());
    String rest = leftOut.isEmpty() ? "" : "; left out: " + leftOut;
    run.coverage().python().ifPresent(python -> lines.add("for Python " + python + rest));
    for (LoosenedVerificationSetting change :
        run.coverage().since().map(SettingsLoosenedSinceBaseline::settings).orElse(List.of())) {
      lines.add("review " + change.file() + ": " + change.sentence());
    }
  }

  private void notCounted() {
    Set<String> noBinary =
        run.coverage().leftOut().stream()
            .filter(one -> one.reason() == VerificationCoverage.Reason.NO_BINARY)
            .map(VerificationCoverage.LeftOut::project)
            .collect(Collectors.toSet());
    Predicate<WheelVerificationResult> built = wheel -> noBinary.contains(wheel.artifact().name());
    name(
        "not counted, as no such wheel is published: ",
        with(PolicyDecisionStatus.NOT_COUNTED)
            .filter(wheel -> wheel.has(MismatchOrFailureCause.NO_WHEEL))
            .filter(built.negate()));
    name(
        "not counted, as your installer builds the sdist: ",
        with(PolicyDecisionStatus.NOT_COUNTED).filter(built));
  }

  private void publisher(WheelVerificationResult wheel) {
    wheel
        .publication()
        .publisher()
        .filter(WheelPublisherIdentity::changed)
        .ifPresent(now ->
            once(
                "publisher changed: %s was published by %s, the release before by %s"
                    .formatted(wheel.subject(), now, now.before())));
  }

  private void yanked(WheelVerificationResult wheel) {
    wheel
        .publication()
        .yanked()
        .map(reason -> reason.isEmpty() ? "the index gives no reason" : reason)
        .ifPresent(reason -> once("yanked: " + wheel.artifact().filename() + " (" + reason + ")"));
  }

  /// What an updated package can newly do.
  private void news(List<WheelVerificationResult> release) {
    Set<String> news = new LinkedHashSet<>();
    release.forEach(one ->
        one.publication().news().stream()
            .map(FindingExcerptFormatter::headline)
            .forEach(news::add));
    if (!news.isEmpty()) {
      lines.add(
          "new in " + release.getFirst().subject() + ", worth a look and no proof of anything:");
      news.stream().limit(MAX_NEWS).forEach(line -> lines.add("  " + line));
    }
    if (news.size() > MAX_NEWS) {
      lines.add("  and " + (news.size() - MAX_NEWS) + " more; --json FILE has all");
    }
  }

  private Stream<WheelVerificationResult> all() {
    return run.results().stream();
  }

  private Stream<WheelVerificationResult> passing() {
    return run.entries().stream()
        .filter(one -> !one.wheel().fails())
        .map(WheelWithPolicyDecisions::result);
  }

  private Stream<WheelVerificationResult> with(PolicyDecisionStatus ruling) {
    return run.entries().stream()
        .filter(one -> one.wheel().ruling() == ruling)
        .map(WheelWithPolicyDecisions::result);
  }

  private Stream<WheelVerificationResult> screened(Predicate<QuickCheckResult> test) {
    return all().filter(wheel -> wheel.outcome() instanceof QuickCheckResult one && test.test(one));
  }

  /// Adds a line with the number of wheels in place of `%s`, unless there are none.
  private void add(long wheels, String line) {
    if (wheels > 0) {
      lines.add(line.replace("%s", pluralize(wheels, "wheel")));
    }
  }

  private void name(String label, Stream<WheelVerificationResult> wheels) {
    List<String> names = wheels.map(WheelVerificationResult::subject).distinct().toList();
    if (!names.isEmpty()) {
      lines.add(label + String.join(", ", names));
    }
  }

  private void once(String line) {
    if (!lines.contains(line)) {
      lines.add(line);
    }
  }
}
