package org.asaman.server;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.asaman.gate.facts.WheelMatchLevel;

/// Stores the wheel verification results that became outdated when an asaman upgrade made
/// verification stricter.
record VerificationHistoryStore(
    SqlStatementRunner database, VerificationResultRowMapper resultMapper) {
  private static final String WHERE_OUTDATED_SQL =
      " where rules < :rules and result not in ('', 'differs', 'unknown')";

  /// A past verification result of a wheel, stored by an older version of asaman.
  record ArchivedResult(
      int rulesVersion,
      WheelMatchLevel result,
      String summary,
      Instant changedAt,
      String reportJson) {}

  /// Archives the passing results that were reached under older, less strict verification rules,
  /// and queues those wheels to be verified again.
  void archiveOutdatedResults(int currentRulesVersion) {
    Map<String, Integer> parameters = Map.of("rules", currentRulesVersion);
    database.runInTransaction(() -> {
      // Clear outdated repository results, so that a server started with `--repository` checks
      // these wheels again.
      database.update(
          "update wheel set repository = '' where rules < :rules and repository like '%\"result\":\"verified\"%'",
          parameters);
      database.update(
          "insert into history select sha256, rules, result, summary, changed, report, noted from wheel"
              + WHERE_OUTDATED_SQL
              + " on conflict (sha256, rules) do nothing",
          parameters);
      database.update(
          "update wheel set state = 'queued', attempts = 0, due = 0"
              + WHERE_OUTDATED_SQL
              + " and state = 'done'",
          parameters);
      // A byte-for-byte match is not cleared, because it holds under any version of the rules.
      database.update(
          "update wheel set result = '', summary = '', report = ''"
              + WHERE_OUTDATED_SQL
              + " and result <> 'match'",
          parameters);
    });
  }

  /// Returns the archived results of a wheel, oldest first.
  List<ArchivedResult> findBySha256(String sha256) {
    return database.queryList(
        "select * from history where sha256 = :sha256 order by rules",
        Map.of("sha256", sha256),
        (row, _) ->
            new ArchivedResult(
                row.getInt("rules"),
                resultMapper.parseMatchLevel(row.getString("result")),
                resultMapper.readSummary(row),
                Instant.ofEpochSecond(row.getLong("changed")),
                resultMapper.readReport(row)));
  }
}
