package org.asaman.server;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.mapper.RowMapper;

/// Runs SQL statements with named parameters.
record SqlStatementRunner(Jdbi jdbi) {
  <T> List<T> queryList(String sql, Map<String, ?> parameters, RowMapper<T> mapper) {
    return jdbi.withHandle(
        handle -> handle.createQuery(sql).bindMap(parameters).map(mapper).list());
  }

  <T> Optional<T> queryFirst(String sql, Map<String, ?> parameters, RowMapper<T> mapper) {
    return queryList(sql, parameters, mapper).stream().findFirst();
  }

  long queryCount(String sql, Map<String, ?> parameters) {
    return queryList(sql, parameters, (row, _) -> row.getLong(1)).getFirst();
  }

  /// Runs an insert, update or delete statement, and returns the number of affected rows.
  int update(String sql, Map<String, ?> parameters) {
    return jdbi.withHandle(handle -> handle.createUpdate(sql).bindMap(parameters).execute());
  }

  /// Runs the callback in a single database transaction.
  void runInTransaction(Runnable statements) {
    // Jdbi binds the transaction to the current thread, so the callback's calls to this runner join
    // it automatically.
    jdbi.useTransaction(_ -> statements.run());
  }
}
