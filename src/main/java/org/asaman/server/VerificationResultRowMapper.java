package org.asaman.server;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.json.GitRepositoryCheckResultJson;
import org.asaman.check.result.json.WheelVerificationResultJson;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.jdbi.v3.core.statement.StatementContext;

/// Converts database rows to wheel verification results.
///
/// @param checksMachineCode true if the server runs with `--machine-code`, which also verifies
///   native binaries
record VerificationResultRowMapper(boolean checksMachineCode) {
  WheelMatchLevel parseMatchLevel(String storedValue) {
    return checksMachineCode
        ? WheelMatchLevel.parse(storedValue)
        : WheelMatchLevel.parse(storedValue).withoutMachineCodeProof();
  }

  /// Returns the SQL expression that reads a wheel's verification result, such as `match`, from the
  /// `result` column.
  String buildResultColumnSql() {
    // Without `--machine-code`, report `equivalent` (machine code verified) as `compiled` (machine
    // code not verified).
    return checksMachineCode ? "result" : "replace(result, 'equivalent', 'compiled')";
  }

  String readSummary(ResultSet row) throws SQLException {
    return shouldDowngradeResult(row)
        ? VerificationMessageFormatter.addMinorFindingsPrefix(
            row.getBoolean("noted"), VerificationMessageFormatter.OTHER_COMPILER_SUMMARY)
        : row.getString("summary");
  }

  String readReport(ResultSet row) throws SQLException {
    if (!shouldDowngradeResult(row)) {
      return row.getString("report");
    }
    WheelVerificationResult storedResult =
        WheelVerificationResultJson.deserialize(row.getString("report"));
    return WheelVerificationResultJson.serialize(storedResult.withoutMachineCodeProof());
  }

  private boolean shouldDowngradeResult(ResultSet row) throws SQLException {
    // Results are downgraded only when read, so that servers with and without `--machine-code` can
    // share a database.
    return !checksMachineCode
        && row.getString("result").equals(WheelMatchLevel.EQUIVALENT.toString());
  }

  StoredWheelVerification mapRow(ResultSet row, StatementContext context) throws SQLException {
    String result = row.getString("result");
    return new StoredWheelVerification(
        row.getString("sha256"),
        row.getString("project"),
        row.getString("version"),
        row.getString("filename"),
        StoredWheelVerification.JobState.valueOf(row.getString("state").toUpperCase(Locale.ROOT)),
        row.getInt("attempts"),
        result.isEmpty() ? Optional.empty() : Optional.of(parseMatchLevel(result)),
        readSummary(row),
        Instant.ofEpochSecond(row.getLong("changed")),
        row.getInt("priority") > 0,
        row.getBoolean("unexplained"),
        row.getBoolean("noted"),
        checksMachineCode && row.getBoolean("other_instructions")
            ? List.of(VerificationResultCause.OTHER_INSTRUCTIONS)
            : List.of(),
        Optional.of(row.getString("repository"))
            .filter(json -> !json.isEmpty())
            .map(GitRepositoryCheckResultJson::deserialize));
  }
}
