package org.asaman.gate;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.Observation;

/// Gives the verdicts on what asaman saw about one wheel, and says whether a run passes.
///
/// `VerificationPolicy.evaluate` asks for the verdicts. `VerificationRunResult.passes` collects
/// those of a whole run, and a command takes its exit code from that.
///
/// @param waivers the user's waivers for the wheel's package
public record Gate(JudgedWheel wheel, boolean isStrict, List<Waiver> waivers) {
  /// Returns true if no verdict is an error or an unwaived stop. Nothing else lets a command exit
  /// with 0, a sync install a wheel, or the server treat one as verified.
  public static boolean passes(Stream<Verdict> verdicts) {
    return verdicts.noneMatch(Verdict::fails);
  }

  /// Looks up an observation in the table, and applies the first waiver that covers it. Without a
  /// waiver, the verdict has the outcome of the row.
  ///
  /// @param keys returns the names under which a waiver can cover the observation
  public Verdict decide(
      Table table, Observation seen, Function<Observation, Optional<WaiverKey>> keys) {
    Table.Row row = table.findRow(seen.facts());
    Outcome outcome = isStrict ? row.strictOutcome() : row.outcome();
    boolean isWaivable =
        outcome == Outcome.STOPPED || (outcome == Outcome.UNCHECKED && !seen.path().isEmpty());
    Optional<WaiverKey> key = isWaivable ? keys.apply(seen) : Optional.empty();
    return new Verdict(
        seen,
        row,
        outcome,
        key,
        key.flatMap(names ->
            waivers.stream()
                .filter(waiver -> waiver.covers(seen, names, row, outcome, wheel))
                .findFirst()));
  }

  /// Gives the verdict on an input of the whole run, which nobody can waive.
  public static Verdict decideInput(Observation seen, boolean isStrict) {
    Table.Row row = WheelTable.TABLE.findRow(seen.facts());
    return new Verdict(
        seen,
        row,
        isStrict ? row.strictOutcome() : row.outcome(),
        Optional.empty(),
        Optional.empty());
  }

  /// Returns true if the facts let a command go on that has neither waivers nor `--strict`.
  public static boolean passes(Fact... facts) {
    return !decideInput(Observation.of(Set.of(facts)), /* isStrict= */ false).fails();
  }

  /// Gives the verdicts on the files of a release, and then on the release as a whole.
  public List<Verdict> decideRelease(
      List<Observation> files,
      List<Observation> release,
      Function<Observation, Optional<WaiverKey>> keys) {
    List<Verdict> verdicts = new ArrayList<>();
    files.forEach(file -> verdicts.add(decide(FileTable.TABLE, file, keys)));

    Set<Fact> summary = EnumSet.noneOf(Fact.class);
    Fact.NO_FILE_IS_UNCHECKED.addIf(
        verdicts.stream()
            .noneMatch(file ->
                file.row().outcome() == Outcome.UNCHECKED || file.outcome() == Outcome.UNCHECKED),
        summary);
    Fact.NO_FILE_IS_UNEXPLAINED.addIf(
        verdicts.stream()
            .noneMatch(file ->
                file.row().outcome().fails()
                    && file.fails()
                    && file.observation().has(Fact.DIFFERS)),
        summary);
    Fact.HAS_PUBLISHED_MACHINE_CODE.addIf(FileTable.hasMachineCode(files), summary);

    release.forEach(
        aspect -> verdicts.add(decide(ReleaseTable.TABLE, aspect.withAddedFacts(summary), keys)));
    return List.copyOf(verdicts);
  }
}
