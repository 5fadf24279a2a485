package org.asaman.server;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.asaman.check.result.json.GitRepositoryCheckResultJson;
import org.asaman.gate.facts.GitRepositoryCheckResult;

/// Stores the results of comparing releases with their Git repositories in the server's database.
record GitRepositoryCheckResultStore(SqlStatementRunner database) {
  private static final Duration RETRY_DELAY = Duration.ofMinutes(10);
  private static final String REQUEUE_SQL_PREFIX =
      "update wheel set state = 'queued', attempts = 0, due = :due where state in ('done', 'built') and ";

  /// Saves the result of the Git repository check for a wheel.
  ///
  /// @param workerId the worker that ran the check; the result is discarded if another worker has
  ///   since taken over the job
  void saveResult(
      StoredWheelVerification wheel,
      String workerId,
      Optional<GitRepositoryCheckResult> checkResult) {
    String json = checkResult.map(GitRepositoryCheckResultJson::serializeWithoutDiffs).orElse("");
    database.update(
        "update wheel set repository = :json where sha256 = :sha256 and worker = :worker",
        Map.of("json", json, "sha256", wheel.sha256(), "worker", workerId));
  }

  /// Queues a Git repository check for every processed wheel or sdist that has not had one yet.
  void queueUnchecked() {
    // The files keep their existing results while they wait in the queue.
    database.update(REQUEUE_SQL_PREFIX + "repository = ''", Map.of("due", 0));
  }

  /// Schedules another attempt at a wheel's Git repository check, for example after a network
  /// error.
  void scheduleRetry(StoredWheelVerification wheel) {
    long dueEpochSeconds = Instant.now().plus(RETRY_DELAY).getEpochSecond();
    database.update(
        REQUEUE_SQL_PREFIX + "sha256 = :sha256",
        Map.of("due", dueEpochSeconds, "sha256", wheel.sha256()));
  }
}
