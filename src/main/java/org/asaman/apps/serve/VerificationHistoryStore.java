package org.asaman.apps.serve;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.asaman.proof.model.WheelMatchLevel;

/// Results that passed under older rules. They are kept here, and their wheels are verified again.
record VerificationHistoryStore(SqlStatementRunner database, StoredWheelResultMapper view) {
  private static final String OUTDATED =
      " where rules < :rules and result not in ('', 'differs', 'unknown')";

  /// One earlier result, with its report as JSON.
  record Entry(int rules, WheelMatchLevel result, String summary, Instant changed, String report) {}

  /// Queues the outdated results. Equal bytes depend on no rule, so a match counts in the meantime.
  void retireBefore(int rules) {
    Map<String, Integer> values = Map.of("rules", rules);
    database.transaction(() -> {
      // A server with `--repository` queues whatever lacks that outcome.
      database.update(
          "update wheel set repository = '' where rules < :rules and repository like '%\"result\":\"verified\"%'",
          values);
      database.update(
          "insert into history select sha256, rules, result, summary, changed, report, noted from wheel"
              + OUTDATED
              + " on conflict (sha256, rules) do nothing",
          values);
      database.update(
          "update wheel set state = 'queued', attempts = 0, due = 0"
              + OUTDATED
              + " and state = 'done'",
          values);
      database.update(
          "update wheel set result = '', summary = '', report = ''"
              + OUTDATED
              + " and result <> 'match'",
          values);
    });
  }

  /// The oldest first.
  List<Entry> of(String sha256) {
    return database.list(
        "select * from history where sha256 = :sha256 order by rules",
        Map.of("sha256", sha256),
        (row, _) ->
            new Entry(
                row.getInt("rules"),
                view.result(row.getString("result")),
                view.summary(row),
                Instant.ofEpochSecond(row.getLong("changed")),
                view.report(row)));
  }
}
