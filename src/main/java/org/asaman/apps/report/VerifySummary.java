package org.asaman.apps.report;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.Accepted;
import org.asaman.formats.config.AcceptedFile;
import org.asaman.formats.config.VerifyConfig;
import org.asaman.formats.problem.Wording;
import org.asaman.proof.evidence.Witnesses;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Concern;
import org.asaman.proof.model.ContentOutcome;
import org.asaman.proof.model.Coverage;
import org.asaman.proof.model.Publication;
import org.asaman.proof.model.Publisher;
import org.asaman.proof.model.Recipe;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.Votes;
import org.asaman.proof.verify.Decision;
import org.asaman.proof.verify.Verification;

/// The lines that say how a verification went as a whole.
record VerifySummary(Verification verification, Consumer<String> out) {
  private static final int MOST_NEWS = 12;

  void print() {
    verification.coverage().wheelFolder().ifPresentOrElse(this::ofOwnWheels, this::ofSources);
  }

  private void ofOwnWheels(Path folder) {
    List<VerificationResult> packages =
        verification.results().stream().filter(wheel -> !isStray(wheel)).toList();
    out.accept(
        verification.with(Decision.Passes.class).size()
            + " of "
            + Wording.count(packages.size(), "installed package")
            + " equal to the wheels in "
            + folder
            + ", file by file; no source was compared"
            + (packages.size() < verification.entries().size()
                ? "; some files belong to no package"
                : ""));
    name(
        "not built by asaman: ",
        packages.stream().filter(wheel -> wheel.rebuild().causes().contains(Cause.NO_RECORD)));
    new CoverageText(verification.coverage(), out).summarize();
  }

  private void ofSources() {
    List<VerificationResult> wheels =
        verification.entries().stream()
            .filter(entry -> !(entry.decision() instanceof Decision.NotCounted))
            .map(Verification.Entry::wheel)
            .filter(wheel -> !Artifact.isSdist(wheel.artifact().filename()))
            .toList();
    out.accept(wheels.isEmpty() ? nothing() : total(wheels));
    unproven();
    name(
        "source distribution not in the index: ",
        verification.results().stream()
            .filter(wheel -> Artifact.isSdist(wheel.artifact().filename())));
    notes();
    accepted();
    machineCode(wheels);
    name(
        "rebuilt with the packages of conda-forge that its source pins (-v lists them): ",
        wheels.stream()
            .filter(wheel -> wheel.attempt().recipe().flatMap(Recipe::hermetic).isPresent()));
    openPlans(wheels);
    RepositoryText.summary(verification).forEach(out);
    builders();
    new CoverageText(verification.coverage(), out).summarize();
    Set<String> noBinary =
        verification.coverage().leftOut().stream()
            .filter(one -> one.reason() == Coverage.Reason.NO_BINARY)
            .map(Coverage.LeftOut::project)
            .collect(Collectors.toSet());
    verification.with(Decision.NotCounted.class).stream()
        .collect(Collectors.partitioningBy(wheel -> noBinary.contains(wheel.artifact().name())))
        .forEach((built, some) ->
            name(
                built
                    ? "not counted, as your installer builds the sdist: "
                    : "not counted, as no such wheel is published: ",
                some.stream()));
    name(
        "not published yet, so compared with the source distribution beside it: ",
        verification.entries().stream()
            .map(Verification.Entry::wheel)
            .filter(wheel -> wheel.publication().status() == Publication.Status.NOT_YET));
    name(
        "compiled, which is no proof: ",
        verification.entries().stream()
            .filter(entry -> !entry.decision().isFailure())
            .map(Verification.Entry::wheel)
            .filter(wheel -> wheel.result() == Result.COMPILED));
    notProven().stream()
        .map(wheel ->
            "  "
                + wheel.artifact().subject()
                + ": "
                + wheel.rebuild().remarks().stream().findFirst().orElse(wheel.summary())
                + "; -v shows more")
        .distinct()
        .forEach(out);
    wheels.stream()
        .flatMap(wheel ->
            wheel
                .publication()
                .publisher()
                .filter(Publisher::changed)
                .map(publisher ->
                    "publisher changed: %s was published by %s, the release before by %s"
                        .formatted(wheel.artifact().subject(), publisher, publisher.before()))
                .stream())
        .distinct()
        .forEach(out);
    wheels.stream()
        .filter(VerificationResult::isAltered)
        .forEach(wheel -> out.accept("not the published file: " + wheel.artifact().subject()));
    verification.entries().stream()
        .flatMap(entry ->
            entry.decision() instanceof Decision.Allowed(VerifyConfig.Allowed exception)
                ? Stream.of(
                    "allowed: %s: %s (%s)"
                        .formatted(
                            entry.wheel().artifact().subject(),
                            entry.wheel().word(),
                            exception.reason()))
                : Stream.empty())
        .distinct()
        .forEach(out);
    wheels.stream()
        .flatMap(wheel ->
            wheel.publication().yanked().stream()
                .map(reason ->
                    "yanked: "
                        + wheel.artifact().filename()
                        + " ("
                        + (reason.isEmpty() ? "the index gives no reason" : reason)
                        + ")"))
        .distinct()
        .forEach(out);
    news(wheels);
  }

  /// With `--machine-code`, the wheels that pass without the proof.
  private List<VerificationResult> notProven() {
    return verification.entries().stream()
        .filter(entry -> !entry.decision().isFailure())
        .map(Verification.Entry::wheel)
        .filter(wheel ->
            wheel.result() == Result.COMPILED
                || wheel.findings().stream().anyMatch(one -> one.concern() == Concern.COMPILED))
        .filter(wheel -> wheel.rebuild().causes().contains(Cause.NOT_PROVEN))
        .toList();
  }

  private void unproven() {
    int count = notProven().size();
    if (count > 0) {
      out.accept(
          "the machine code of %s is not proven; to fail then, add --require equivalent"
              .formatted(Wording.count(count, "wheel")));
    }
  }

  private void accepted() {
    List<Accepted> used = verification.accepted();
    long findings =
        verification.entries().stream()
            .flatMap(entry ->
                entry
                    .reviews()
                    .flatMap(review -> review.accepted().keySet().stream())
                    .map(one -> List.of(entry.wheel().artifact().name(), one.subject())))
            .distinct()
            .count();
    long patterns = used.stream().filter(one -> one.subject() instanceof Accepted.Paths).count();
    if (!used.isEmpty()) {
      out.accept(
          "accepted in "
              + AcceptedFile.NAME
              + ": "
              + Wording.count(findings, "finding")
              + " of "
              + Wording.count(used.stream().map(Accepted::name).distinct().count(), "package")
              + (patterns == 0
                  ? ""
                  : ", with " + Wording.count(patterns, "pattern") + " for any content"));
    }
  }

  /// What the updated packages can newly do.
  private void news(List<VerificationResult> wheels) {
    Map<String, Set<String>> byRelease = new LinkedHashMap<>();
    wheels.forEach(wheel ->
        wheel
            .publication()
            .news()
            .forEach(one ->
                byRelease
                    .computeIfAbsent(wheel.artifact().subject(), _ -> new LinkedHashSet<>())
                    .add(CodeText.headline(one))));
    byRelease.forEach((release, lines) -> {
      out.accept("new in " + release + ", worth a look and no proof of anything:");
      lines.stream().limit(MOST_NEWS).forEach(line -> out.accept("  " + line));
      if (lines.size() > MOST_NEWS) {
        out.accept("  and " + (lines.size() - MOST_NEWS) + " more; --json FILE has all");
      }
    });
  }

  private String nothing() {
    return verification.coverage().noDependencies()
        ? "nothing to verify: the project has no dependencies"
        : verification
            .coverage()
            .since()
            .map(since -> "no new wheel since " + since.reference())
            .orElse("no wheel was verified");
  }

  private void name(String label, Stream<VerificationResult> wheels) {
    String names =
        wheels
            .map(wheel -> wheel.artifact().subject())
            .distinct()
            .collect(Collectors.joining(", "));
    if (!names.isEmpty()) {
      out.accept(label + names);
    }
  }

  /// Says which results come from others alone, and who disagrees with a good one.
  private void builders() {
    Set<String> trusted = new TreeSet<>();
    int signed = 0;
    Map<String, List<String>> objections = new TreeMap<>();
    for (VerificationResult wheel : verification.with(Decision.Passes.class)) {
      if (wheel.votes().isPresent()) {
        Votes votes = wheel.votes().get();
        if (!votes.fromHere()) {
          signed++;
          votes.agreeing().forEach(vote -> trusted.add(vote.builder()));
        }
        votes
            .objections()
            .forEach((what, who) ->
                objections
                    .computeIfAbsent(who + " (" + what + ")", _ -> new ArrayList<>())
                    .add(wheel.artifact().subject()));
      }
    }
    if (signed > 0) {
      out.accept(
          signed
              + " of them not rebuilt here: "
              + String.join(", ", trusted)
              + " signed the result");
    }
    int unconfirmed = verification.with(Decision.Unconfirmed.class).size();
    if (unconfirmed > 0) {
      out.accept("too few of the builders that you trust confirm " + unconfirmed + " of them");
    }
    objections.forEach((who, subjects) ->
        out.accept(
            (who.contains(Witnesses.REFUSED) ? "not counted: " : "outvoted: ")
                + who
                + " on "
                + String.join(", ", subjects)));
  }

  /// Files of a virtual environment that belong to none of its packages.
  private static boolean isStray(VerificationResult wheel) {
    return wheel.result() == Result.DIFFERS && wheel.artifact().version().isEmpty();
  }

  private void notes() {
    List<VerificationResult> noted =
        verification.results().stream().filter(wheel -> !wheel.notes().isEmpty()).toList();
    long files =
        noted.stream()
            .flatMap(wheel ->
                wheel.notes().stream()
                    .map(note -> List.of(wheel.artifact().subject(), note.member())))
            .distinct()
            .count();
    if (files > 0) {
      out.accept(
          Wording.count(files, "note")
              + " on "
              + Wording.count(noted.size(), "wheel")
              + ": inert files that the source does not explain; -v lists them, --strict fails them");
    }
  }

  private void machineCode(List<VerificationResult> wheels) {
    long count =
        wheels.stream()
            .filter(wheel -> wheel.quick().filter(ContentOutcome::hasMachineCode).isPresent())
            .count();
    if (count > 0) {
      out.accept(
          count
              + (count == 1 ? " wheel holds" : " wheels hold")
              + " machine code, which was not checked");
    }
  }

  private void openPlans(List<VerificationResult> wheels) {
    long count =
        wheels.stream()
            .filter(wheel ->
                wheel
                    .quick()
                    .filter(contents -> contents.isTraced() && contents.openPlan())
                    .isPresent())
            .count();
    if (count > 0) {
      out.accept(
          Wording.count(count, "wheel") + " traced by an open plan: build code selects the files");
    }
  }

  private String total(List<VerificationResult> all) {
    List<VerificationResult> wheels = all.stream().filter(wheel -> !isStray(wheel)).toList();
    Map<String, Long> counts =
        wheels.stream()
            .collect(Collectors.groupingBy(VerificationResult::word, Collectors.counting()));
    boolean quick = wheels.stream().anyMatch(wheel -> wheel.quick().isPresent());
    String best = quick ? "traced" : "match";
    long good = counts.getOrDefault(best, 0L);
    long copied = wheels.stream().filter(wheel -> wheel.rebuild().timesCopied()).count();
    String text =
        quick
            ? (wheels.size() == 1 ? " wheel traced to its" : " wheels traced to their")
                + " source distribution, without a build"
            : (wheels.size() == 1 ? " wheel matches its" : " wheels match their")
                + " source distribution"
                + (copied == 0
                    ? ""
                    : copied == good
                        ? ", except for timestamps"
                        : " (" + copied + " except for timestamps)");
    String others =
        Stream.concat(
                Stream.of("unexplained"), Arrays.stream(Result.values()).map(Result::toString))
            .filter(word -> !word.equals(best) && counts.containsKey(word))
            .map(word -> counted(word, counts.getOrDefault(word, 0L)))
            .collect(Collectors.joining(", "));
    if (!quick
        && good < wheels.size()
        && verification.with(Decision.Passes.class).size() == all.size()) {
      String matching =
          good
              + (good == 1 ? " matches" : " match")
              + (copied == 0 ? "" : " (" + copied + " except for timestamps)");
      return all.size()
          + " of "
          + Wording.count(all.size(), "wheel")
          + (all.size() == 1 ? " passes" : " pass")
          + " the comparison with a rebuild: "
          + (good == 0 ? "" : matching + ", ")
          + others;
    }
    return good
        + " of "
        + wheels.size()
        + text
        + (others.isEmpty() ? "" : "; " + others)
        + (wheels.size() < all.size() ? "; some files belong to no package" : "");
  }

  private static String counted(String word, long count) {
    return count
        + " "
        + switch (word) {
          case "differs" -> count == 1 ? word : "differ";
          case "match" -> count == 1 ? "matches a rebuild" : "match a rebuild";
          default -> word;
        };
  }
}
