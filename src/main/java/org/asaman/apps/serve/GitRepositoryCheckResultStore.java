package org.asaman.apps.serve;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.verify.GitRepositoryCheckResultJson;

/// The comparisons with repositories in the server's database.
record GitRepositoryCheckResultStore(SqlStatementRunner database) {
  private static final Duration PAUSE = Duration.ofMinutes(10);
  private static final String QUEUE =
      "update wheel set state = 'queued', attempts = 0, due = :due where state in ('done', 'built') and ";

  /// Replaces the outcome of a file, if it is still this worker's.
  void keep(WheelVerificationRow wheel, String worker, Optional<GitRepositoryCheckResult> outcome) {
    String json = outcome.map(GitRepositoryCheckResultJson::brief).orElse("");
    database.update(
        "update wheel set repository = :json where sha256 = :sha256 and worker = :worker",
        Map.of("json", json, "sha256", wheel.sha256(), "worker", worker));
  }

  /// Queues the files that were verified without their repository. Their results stay.
  void queueUnchecked() {
    database.update(QUEUE + "repository = ''", Map.of("due", 0));
  }

  /// Queues a file whose code host did not answer.
  void retry(WheelVerificationRow wheel) {
    long due = Instant.now().plus(PAUSE).getEpochSecond();
    database.update(QUEUE + "sha256 = :sha256", Map.of("due", due, "sha256", wheel.sha256()));
  }
}
