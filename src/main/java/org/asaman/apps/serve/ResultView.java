package org.asaman.apps.serve;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Result;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.verify.RepositoryJson;
import org.asaman.proof.verify.ResultJson;
import org.jdbi.v3.core.statement.StatementContext;

/// How a server reads stored results. Without `--machine-code`, `equivalent` reads as `compiled`.
/// What is stored does not change, so servers with and without the option can share a database.
record ResultView(boolean machineCode) {
  Result result(String word) {
    return machineCode ? Result.of(word) : Result.of(word).withoutProof();
  }

  /// The result of a row, in SQL.
  String column() {
    return machineCode ? "result" : "replace(result, 'equivalent', 'compiled')";
  }

  String summary(ResultSet row) throws SQLException {
    return hides(row)
        ? ResultText.noted(row.getBoolean("noted"), ResultText.OTHER_COMPILER)
        : row.getString("summary");
  }

  String report(ResultSet row) throws SQLException {
    if (!hides(row)) {
      return row.getString("report");
    }
    VerificationResult stored = ResultJson.read(row.getString("report"));
    return ResultJson.write(stored.withoutProof());
  }

  private boolean hides(ResultSet row) throws SQLException {
    return !machineCode && row.getString("result").equals(Result.EQUIVALENT.toString());
  }

  Wheel wheel(ResultSet row, StatementContext context) throws SQLException {
    String result = row.getString("result");
    return new Wheel(
        row.getString("sha256"),
        row.getString("project"),
        row.getString("version"),
        row.getString("filename"),
        Wheel.State.valueOf(row.getString("state").toUpperCase(Locale.ROOT)),
        row.getInt("attempts"),
        result.isEmpty() ? Optional.empty() : Optional.of(result(result)),
        summary(row),
        Instant.ofEpochSecond(row.getLong("changed")),
        row.getInt("priority") > 0,
        row.getBoolean("unexplained"),
        row.getBoolean("noted"),
        machineCode && row.getBoolean("other_instructions")
            ? List.of(Cause.OTHER_INSTRUCTIONS)
            : List.of(),
        Optional.of(row.getString("repository"))
            .filter(json -> !json.isEmpty())
            .map(RepositoryJson::read));
  }
}
