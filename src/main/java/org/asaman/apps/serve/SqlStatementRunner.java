package org.asaman.apps.serve;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.mapper.RowMapper;

/// Runs SQL statements, and binds their values by name.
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

  /// Returns how many rows it changed.
  int update(String sql, Map<String, ?> parameters) {
    return jdbi.withHandle(handle -> handle.createUpdate(sql).bindMap(parameters).execute());
  }

  /// Jdbi gives the statements of this thread the handle of the transaction.
  void runInTransaction(Runnable statements) {
    jdbi.useTransaction(_ -> statements.run());
  }
}
