package org.asaman.apps.serve;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jdbi.v3.core.Jdbi;
import org.jdbi.v3.core.mapper.RowMapper;

/// Runs SQL statements, and binds their values by name.
record SqlStatementRunner(Jdbi jdbi) {
  <T> List<T> list(String sql, Map<String, ?> values, RowMapper<T> mapper) {
    return jdbi.withHandle(handle -> handle.createQuery(sql).bindMap(values).map(mapper).list());
  }

  <T> Optional<T> first(String sql, Map<String, ?> values, RowMapper<T> mapper) {
    return list(sql, values, mapper).stream().findFirst();
  }

  long count(String sql, Map<String, ?> values) {
    return list(sql, values, (row, _) -> row.getLong(1)).getFirst();
  }

  /// Returns how many rows it changed.
  int update(String sql, Map<String, ?> values) {
    return jdbi.withHandle(handle -> handle.createUpdate(sql).bindMap(values).execute());
  }

  /// Jdbi gives the statements of this thread the handle of the transaction.
  void transaction(Runnable statements) {
    jdbi.useTransaction(_ -> statements.run());
  }
}
