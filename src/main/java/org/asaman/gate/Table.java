package org.asaman.gate;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.gate.facts.Fact;

/// Turns the facts of an observation into an outcome and a reason. The first row that fits decides,
/// and the last row stops whatever is left.
public record Table(List<Row> rows) {
  /// The entries with which the user can waive the stop of a row.
  public enum WaivedBy {
    ANY_ENTRY,
    ACCEPTED_FINDING,
    ALLOW_ENTRY
  }

  /// A row fits an observation that has all `required` facts, and none of the `excluded` ones.
  ///
  /// @param strictOutcome the outcome with `--strict`
  public record Row(
      Outcome outcome,
      Outcome strictOutcome,
      Reason reason,
      Set<Fact> required,
      Set<Fact> excluded,
      WaivedBy waivedBy) {
    Row unless(Fact... facts) {
      return new Row(outcome, strictOutcome, reason, required, Set.of(facts), waivedBy);
    }

    Row ifStrict(Outcome newOutcome) {
      return new Row(outcome, newOutcome, reason, required, excluded, waivedBy);
    }

    Row onlyWaivedBy(WaivedBy entries) {
      return new Row(outcome, strictOutcome, reason, required, excluded, entries);
    }

    boolean fits(Set<Fact> facts) {
      return facts.containsAll(required) && Collections.disjoint(facts, excluded);
    }
  }

  static Table of(Row... rows) {
    return new Table(Stream.concat(Stream.of(rows), Stream.of(stop(Reason.UNEXPLAINED))).toList());
  }

  static Row error(Reason reason, Fact... required) {
    return row(Outcome.ERROR, reason, required);
  }

  static Row stop(Reason reason, Fact... required) {
    return row(Outcome.STOPPED, reason, required);
  }

  static Row unchecked(Reason reason, Fact... required) {
    return row(Outcome.UNCHECKED, reason, required);
  }

  static Row pass(Reason reason, Fact... required) {
    return row(Outcome.PASSED, reason, required);
  }

  private static Row row(Outcome outcome, Reason reason, Fact... required) {
    return new Row(outcome, outcome, reason, Set.of(required), Set.of(), WaivedBy.ANY_ENTRY);
  }

  public Row findRow(Set<Fact> facts) {
    return rows.stream().filter(row -> row.fits(facts)).findFirst().orElseThrow();
  }
}
