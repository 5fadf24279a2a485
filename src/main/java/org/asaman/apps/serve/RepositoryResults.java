package org.asaman.apps.serve;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.asaman.proof.model.RepositoryOutcome;
import org.asaman.proof.verify.RepositoryJson;
import org.jdbi.v3.core.Jdbi;

/// The comparisons with repositories in the server's database.
record RepositoryResults(Jdbi database) {
  private static final Duration PAUSE = Duration.ofMinutes(10);
  private static final String QUEUE =
      "update wheel set state = 'queued', attempts = 0, due = ? where state in ('done', 'built') and ";

  /// Replaces the outcome of a file, if it is still this worker's.
  void keep(Wheel wheel, String worker, Optional<RepositoryOutcome> outcome) {
    execute(
        "update wheel set repository = ? where sha256 = ? and worker = ?",
        outcome.map(RepositoryJson::brief).orElse(""),
        wheel.sha256(),
        worker);
  }

  /// Queues the files that were verified without their repository. Their results stay.
  void queueUnchecked() {
    execute(QUEUE + "repository = ''", 0);
  }

  /// Queues a file whose code host did not answer.
  void retry(Wheel wheel) {
    execute(QUEUE + "sha256 = ?", Instant.now().plus(PAUSE).getEpochSecond(), wheel.sha256());
  }

  private void execute(String sql, Object... values) {
    database.useHandle(handle -> {
      int _ = handle.execute(sql, values);
    });
  }
}
