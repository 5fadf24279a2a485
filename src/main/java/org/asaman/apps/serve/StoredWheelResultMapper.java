package org.asaman.apps.serve;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.ResultAndFindingFormatter;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.verify.GitRepositoryCheckResultJson;
import org.asaman.proof.verify.WheelVerificationResultJson;
import org.jdbi.v3.core.statement.StatementContext;

/// How a server reads stored results. Without `--machine-code`, `equivalent` reads as `compiled`.
/// What is stored does not change, so servers with and without the option can share a database.
record StoredWheelResultMapper(boolean machineCode) {
  WheelMatchLevel result(String word) {
    return machineCode ? WheelMatchLevel.of(word) : WheelMatchLevel.of(word).withoutProof();
  }

  /// The result of a row, in SQL.
  String column() {
    return machineCode ? "result" : "replace(result, 'equivalent', 'compiled')";
  }

  String summary(ResultSet row) throws SQLException {
    return hides(row)
        ? ResultAndFindingFormatter.noted(
            row.getBoolean("noted"), ResultAndFindingFormatter.OTHER_COMPILER)
        : row.getString("summary");
  }

  String report(ResultSet row) throws SQLException {
    if (!hides(row)) {
      return row.getString("report");
    }
    WheelVerificationResult stored = WheelVerificationResultJson.read(row.getString("report"));
    return WheelVerificationResultJson.write(stored.withoutProof());
  }

  private boolean hides(ResultSet row) throws SQLException {
    return !machineCode && row.getString("result").equals(WheelMatchLevel.EQUIVALENT.toString());
  }

  WheelVerificationRow wheel(ResultSet row, StatementContext context) throws SQLException {
    String result = row.getString("result");
    return new WheelVerificationRow(
        row.getString("sha256"),
        row.getString("project"),
        row.getString("version"),
        row.getString("filename"),
        WheelVerificationRow.State.valueOf(row.getString("state").toUpperCase(Locale.ROOT)),
        row.getInt("attempts"),
        result.isEmpty() ? Optional.empty() : Optional.of(result(result)),
        summary(row),
        Instant.ofEpochSecond(row.getLong("changed")),
        row.getInt("priority") > 0,
        row.getBoolean("unexplained"),
        row.getBoolean("noted"),
        machineCode && row.getBoolean("other_instructions")
            ? List.of(MismatchOrFailureCause.OTHER_INSTRUCTIONS)
            : List.of(),
        Optional.of(row.getString("repository"))
            .filter(json -> !json.isEmpty())
            .map(GitRepositoryCheckResultJson::read));
  }
}
