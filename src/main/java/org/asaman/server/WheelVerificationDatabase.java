package org.asaman.server;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.asaman.host.index.DistributionFile;
import org.flywaydb.core.Flyway;
import org.jdbi.v3.core.Jdbi;

/// Stores the server's verification queue and results in SQLite or PostgreSQL. Several servers may
/// share one PostgreSQL database.
public final class WheelVerificationDatabase implements AutoCloseable {
  /// A worker that sends no heartbeat for this long is considered dead, and another worker may
  /// claim its wheel.
  static final Duration HEARTBEAT_TIMEOUT = Duration.ofMinutes(2);

  private static final long MAX_STORED_WHEEL_BYTES = 256 << 20;

  private static final String COLUMNS =
      "sha256, project, version, filename, state, attempts, result, summary, changed,"
          + " priority, unexplained, repository, noted, other_instructions";

  private static final String REQUEUE_SQL =
      "update wheel set state = 'queued', attempts = 0, due = 0, changed = :now"
          + " where sha256 = :sha256";

  /// Selects the wheels that users asked for, or those that the server queued automatically.
  private static final String REQUESTED_FILTER_SQL = "(priority > 0) = :requested and ";

  private final HikariDataSource readPool;
  private final HikariDataSource writePool;
  private final SqlStatementRunner reader;
  private final SqlStatementRunner writer;
  private final boolean isPostgres;
  private final VerificationResultRowMapper resultMapper;

  /// Creates a database that uses the given connection pools.
  ///
  /// For SQLite, `writePool` must have only one connection. SQLite allows one writer at a time, and
  /// connections that compete for its lock can starve.
  private WheelVerificationDatabase(
      HikariDataSource readPool,
      HikariDataSource writePool,
      boolean isPostgres,
      VerificationResultRowMapper resultMapper) {
    this.resultMapper = resultMapper;
    this.readPool = readPool;
    this.writePool = writePool;
    this.reader = new SqlStatementRunner(Jdbi.create(readPool));
    this.writer = new SqlStatementRunner(Jdbi.create(writePool));
    this.isPostgres = isPostgres;
  }

  /// Opens a database, and creates or migrates its tables.
  ///
  /// @param location a PostgreSQL JDBC URL, or the path of a SQLite file, which is created if
  ///   missing
  /// @param checksMachineCode true if the server runs with `--machine-code`, which also verifies
  ///   native binaries
  public static WheelVerificationDatabase open(String location, boolean checksMachineCode) {
    boolean isPostgres = location.startsWith("jdbc:");
    try {
      HikariDataSource readPool = createConnectionPool(location, 8);
      var _ =
          Flyway.configure()
              .dataSource(readPool)
              .locations(new String[0])
              .javaMigrations(
                  new DatabaseMigration(1, "wheels"),
                  new DatabaseMigration(2, "history"),
                  new DatabaseMigration(3, "quick"),
                  new DatabaseMigration(4, "repository"),
                  new DatabaseMigration(5, "notes"))
              .load()
              .migrate();
      WheelVerificationDatabase database =
          new WheelVerificationDatabase(
              readPool,
              isPostgres ? readPool : createConnectionPool(location, 1),
              isPostgres,
              new VerificationResultRowMapper(checksMachineCode));
      if (!isPostgres) {
        // Only one server uses a SQLite file, so all stored heartbeats are left over from a
        // previous run.
        database.writer.update("update wheel set alive = 0", Map.of());
      }
      new VerificationHistoryStore(database.writer, database.resultMapper)
          .archiveOutdatedResults(FindingType.RULES_VERSION);
      if (checksMachineCode) {
        // An earlier run without `--machine-code` may have left native binaries unchecked.
        database.requeueForMachineCodeCheck();
      }
      return database;
    } catch (RuntimeException e) {
      String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
      throw AsamanException.usage(
          Message.of("failed to open the server's database")
              .withCause(reason)
              // A JDBC URL may contain a password.
              .withDetails(isPostgres ? List.of() : List.of("SQLite file: " + location))
              .withHints(
                  isPostgres
                      ? Hint.of("check the `--database` URL, and that PostgreSQL is running")
                      : Hint.of("check its permissions, or pass another `--data` directory")),
          e);
    }
  }

  private void requeueForMachineCodeCheck() {
    writer.update(
"""
update wheel set state = 'queued', attempts = 0, due = 0
where state = 'done' and report not like '%"not-proven"%'
  and (result = 'compiled' or report like '%"rule":"machine-code"%')
""",
        Map.of());
  }

  private static HikariDataSource createConnectionPool(String location, int maxConnections) {
    HikariConfig config = new HikariConfig();
    if (location.startsWith("jdbc:")) {
      config.setDriverClassName("org.postgresql.Driver");
      config.setJdbcUrl(location);
    } else {
      config.setDriverClassName("org.sqlite.JDBC");
      config.setJdbcUrl("jdbc:sqlite:" + location);
      config.addDataSourceProperty("journal_mode", "WAL");
      config.addDataSourceProperty("busy_timeout", "20000");
      config.addDataSourceProperty("transaction_mode", "IMMEDIATE");
      config.addDataSourceProperty("synchronous", "NORMAL");
    }
    config.setMaximumPoolSize(maxConnections);
    config.setInitializationFailTimeout(5_000);
    return new HikariDataSource(config);
  }

  @Override
  public void close() {
    writePool.close();
    readPool.close();
  }

  /// Adds a wheel to the verification queue. A wheel that is added twice keeps the higher priority.
  ///
  /// @param priority higher values are verified first; use 0 for background work that no user
  ///   requested
  public void enqueue(
      String sha256, String project, String version, String filename, int priority) {
    writer.update(
        """
        insert into wheel (sha256, project, version, filename, state, priority, attempts,
          due, worker, alive, result, summary, changed, report)
        values (:sha256, :project, :version, :filename, 'queued', :priority, 0,
          0, '', 0, '', '', :now, '')
        on conflict (project, sha256) do update set priority = excluded.priority
          where wheel.priority < excluded.priority
        """,
        Map.of(
            "sha256", sha256,
            "project", project,
            "version", version,
            "filename", filename,
            "priority", priority,
            "now", nowEpochSeconds()));
  }

  /// Atomically assigns the next queued wheel to the worker and returns that wheel, or empty if no
  /// wheel is ready.
  public Optional<StoredWheelVerification> claimNext(String workerId) {
    long now = nowEpochSeconds();
    // Only idle workers call this method. A wheel that is still assigned to the caller was
    // therefore abandoned, and can be claimed again.
    return writer.queryFirst(
        """
        update wheel set state = 'running', worker = :worker, alive = :now, changed = :now,
          attempts = attempts + 1
        where (project, sha256) = (
          select project, sha256 from wheel
          where (state = 'queued' and due <= :now)
            or (state = 'running' and (alive < :gone or worker = :worker))
          order by priority desc, due, changed, filename limit 1 %s)
        returning %s
        """
            .formatted(isPostgres ? "for update skip locked" : "", COLUMNS),
        Map.of("worker", workerId, "now", now, "gone", now - HEARTBEAT_TIMEOUT.toSeconds()),
        resultMapper::mapRow);
  }

  /// Marks a worker as still alive, so that no other worker takes over the wheel it is verifying.
  public void saveHeartbeat(String workerId) {
    writer.update(
        "update wheel set alive = :now where worker = :worker",
        Map.of("now", nowEpochSeconds(), "worker", workerId));
  }

  /// Saves a wheel's verification result and marks the job as done, unless the job was cancelled or
  /// another worker took it over.
  public void saveResult(
      StoredWheelVerification wheel,
      String workerId,
      WheelToSdistComparisonResult outcome,
      String summary,
      boolean quickCheckFailed,
      String reportJson) {
    endAttempt(
        wheel,
        workerId,
        """
        state = 'done', result = :result, summary = :summary, report = :report,
          unexplained = :unexplained, noted = :noted, other_instructions = :weaker, rules = :rules
        """,
        Map.of(
            "result", outcome.matchLevel().toString(),
            "noted", outcome.passesWithMinorFindings(),
            "weaker", outcome.causes().contains(VerificationResultCause.OTHER_INSTRUCTIONS),
            "summary", sanitizeSummary(summary),
            "unexplained", quickCheckFailed,
            "report", reportJson,
            "rules", FindingType.RULES_VERSION));
  }

  /// Updates a wheel's row and releases its worker. Changes nothing and returns false if the job
  /// was cancelled or another worker took it over.
  private boolean endAttempt(
      StoredWheelVerification wheel, String workerId, String assignments, Map<String, ?> values) {
    Map<String, Object> parameters = new HashMap<>(values);
    parameters.putAll(
        Map.of("now", nowEpochSeconds(), "sha256", wheel.sha256(), "worker", workerId));
    String sql = "update wheel set changed = :now, worker = '', " + assignments;
    return writer.update(sql + " where sha256 = :sha256 and worker = :worker", parameters) > 0;
  }

  /// Truncates text to 1000 characters and replaces NUL characters, so that every supported
  /// database accepts the text.
  private static String sanitizeSummary(String text) {
    return text.substring(0, Math.min(text.length(), 1000)).replace('\0', ' ');
  }

  /// Requeues a wheel after a failed attempt, to be retried once `delay` has passed.
  public void retryLater(
      StoredWheelVerification wheel, String workerId, Duration delay, String reason) {
    requeue(wheel, workerId, delay, reason, 0);
  }

  /// Puts a wheel back in the queue without using up one of its retries. This is meant for failures
  /// of the server itself, such as a missing sandbox.
  void postpone(StoredWheelVerification wheel, String workerId, Duration delay, String reason) {
    requeue(wheel, workerId, delay, reason, 1);
  }

  private void requeue(
      StoredWheelVerification wheel,
      String workerId,
      Duration delay,
      String reason,
      int attemptsToSubtract) {
    long dueEpochSeconds = nowEpochSeconds() + delay.toSeconds();
    endAttempt(
        wheel,
        workerId,
        "state = 'queued', due = :due, summary = :why, attempts = attempts - :uncounted",
        Map.of(
            "uncounted",
            attemptsToSubtract,
            "due",
            dueEpochSeconds,
            "why",
            sanitizeSummary(reason)));
  }

  /// Reads a locally built wheel for storage in the database.
  ///
  /// @throws AsamanException if the file is unreadable or exceeds [#MAX_STORED_WHEEL_BYTES]
  static byte[] readWheelFile(Path file) {
    try {
      if (Files.size(file) > MAX_STORED_WHEEL_BYTES) {
        String name = String.valueOf(file.getFileName());
        Message explanation =
            Message.of("cannot serve the built wheel " + name)
                .withCause("it is larger than " + (MAX_STORED_WHEEL_BYTES >> 20) + " MiB")
                .withHints(Hint.of("build it with `asaman build`, and install it separately"));
        throw new AsamanException(
            new Problem.BadWheel(name, "", "is too large to keep", Optional.of(explanation)));
      }
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// Stores the wheel that a worker built from an sdist, unless the job was cancelled or another
  /// worker took it over.
  void saveBuiltWheel(
      StoredWheelVerification sdist, String workerId, String filename, byte[] content) {
    String assignments = "state = 'built', summary = '', rules = :rules";
    writer.runInTransaction(() -> {
      if (endAttempt(sdist, workerId, assignments, Map.of("rules", FindingType.RULES_VERSION))) {
        writer.update(
            """
            insert into built (source, project, filename, sha256, content)
            values (:source, :project, :filename, :sha256, :content)
            on conflict (source) do update set filename = excluded.filename,
              sha256 = excluded.sha256, content = excluded.content
            """,
            Map.of(
                "source", sdist.sha256(),
                "project", sdist.project(),
                "filename", filename,
                "sha256", Digest.of(content).hash(),
                "content", content));
      }
    });
  }

  /// A wheel that this server built from an sdist.
  record LocallyBuiltWheel(String sdistSha256, String filename, String sha256, long size) {
    /// A dummy download URL for wheels that this server built itself.
    static final URI PLACEHOLDER_URL = URI.create("built:here");

    /// Returns the entry that lists this wheel in the server's package index.
    ///
    /// @param sdist the sdist that the wheel was built from; supplies the upload time,
    ///   `Requires-Python` and yank status
    DistributionFile toDistributionFile(DistributionFile sdist) {
      return new DistributionFile(
          filename,
          PLACEHOLDER_URL,
          List.of(Hash.sha256(sha256)),
          sdist.uploadTime(),
          OptionalLong.of(size),
          sdist.requiresPython(),
          sdist.yanked(),
          /* provenance= */ Optional.empty(),
          /* metadataHash= */ Optional.empty());
    }
  }

  /// Looks up an sdist by its hash. Returns empty unless the server has built a wheel from that
  /// sdist.
  public Optional<StoredWheelVerification> findBuiltSdist(String sha256) {
    return select("sha256 = :sha256 and state = 'built'", Map.of("sha256", sha256)).stream()
        .findFirst();
  }

  List<LocallyBuiltWheel> findBuiltWheels(String project) {
    return reader.queryList(
        """
        select source, filename, sha256, length(content) as size from built
        where project = :project
        """,
        Map.of("project", project),
        (row, _) ->
            new LocallyBuiltWheel(
                row.getString("source"),
                row.getString("filename"),
                row.getString("sha256"),
                row.getLong("size")));
  }

  Optional<byte[]> findBuiltWheelContent(String sha256) {
    return reader.queryFirst(
        "select content from built where sha256 = :sha256",
        Map.of("sha256", sha256),
        (row, _) -> row.getBytes("content"));
  }

  /// Puts a worker's unfinished wheels back in the queue. The interrupted attempt does not count
  /// toward the retry limit.
  void releaseClaimedWheels(String workerId) {
    writer.update(
        """
        update wheel set state = 'queued', attempts = attempts - 1, worker = ''
        where state = 'running' and worker = :worker
        """,
        Map.of("worker", workerId));
  }

  void requeueIfCancelled(String sha256) {
    boolean _ = updateWheel(REQUEUE_SQL + " and state = 'cancelled'", sha256);
  }

  /// Puts a finished or cancelled wheel back in the verification queue.
  ///
  /// @return true if the wheel was requeued
  boolean requeueIfFinished(String sha256) {
    return updateWheel(REQUEUE_SQL + " and state in ('done', 'built', 'cancelled')", sha256);
  }

  /// Cancels a wheel's queued or running verification.
  ///
  /// @return true if there was a verification to cancel
  boolean cancel(String sha256) {
    // A running build is not interrupted. Clearing `worker` ensures that its result is discarded.
    return updateWheel(
        """
        update wheel set worker = '',
          state = case when result = '' then 'cancelled' else 'done' end
        where sha256 = :sha256 and state in ('queued', 'running')
        """,
        sha256);
  }

  private boolean updateWheel(String sql, String sha256) {
    return writer.update(sql, Map.of("now", nowEpochSeconds(), "sha256", sha256)) > 0;
  }

  /// Stores the hash of the API token, replacing any previous token.
  public void setTokenHash(String sha256) {
    writer.runInTransaction(() -> {
      writer.update("delete from token", Map.of());
      writer.update("insert into token (sha256) values (:sha256)", Map.of("sha256", sha256));
    });
  }

  boolean hasTokenHash(String sha256) {
    return reader.queryCount(
            "select count(*) from token where sha256 = :sha256", Map.of("sha256", sha256))
        > 0;
  }

  /// Returns day-by-day running totals of how many wheels were checked and how many matched their
  /// source.
  ///
  /// @param maxDays the maximum length of the list; the most recent days are kept
  List<ServerHomePageModel.DailyTotal> computeDailyTotals(int maxDays) {
    List<ServerHomePageModel.DailyTotal> totals =
        reader.queryList(
            """
            select changed / 86400 as day, sum(count(*)) over days as wheels,
              sum(sum(case when result = 'match' then 1 else 0 end)) over days as matching
            from wheel where result <> '' group by changed / 86400
            window days as (order by changed / 86400) order by day desc limit :most
            """,
            Map.of("most", maxDays),
            (row, _) ->
                new ServerHomePageModel.DailyTotal(
                    LocalDate.ofEpochDay(row.getLong("day")),
                    row.getLong("wheels"),
                    row.getLong("matching")));
    return totals.reversed();
  }

  /// Returns true if the wheel is being verified, or is queued with no retry delay remaining.
  public boolean isRunningOrDue(String sha256) {
    return reader.queryCount(
            """
            select count(*) from wheel where sha256 = :sha256
              and (state = 'running' or (state = 'queued' and due <= :now))
            """,
            Map.of("sha256", sha256, "now", nowEpochSeconds()))
        > 0;
  }

  public List<StoredWheelVerification> findByProject(String project) {
    return select("project = :project", Map.of("project", project));
  }

  /// Returns the files whose verification or build has finished, most recent first.
  public List<StoredWheelVerification> findRecentlyFinished(int limit) {
    return select(
        "state in ('done', 'built') order by changed desc, filename limit :most",
        Map.of("most", limit));
  }

  List<StoredWheelVerification> findRecentlyFinished(boolean requested, int limit) {
    return select(
        REQUESTED_FILTER_SQL
            + "state in ('done', 'built') order by changed desc, filename limit :most",
        Map.of("requested", requested, "most", limit));
  }

  /// Returns the wheels whose verification or Git repository check found a difference or was
  /// inconclusive, most severe first.
  List<StoredWheelVerification> findNonMatching(boolean requested) {
    return select(
        REQUESTED_FILTER_SQL
            + "result <> '' and (result <> 'match' or repository <> '' and repository not like '%\"result\":\"verified\"%')"
            + " order by result = 'differs' desc, unexplained desc, changed desc, filename",
        Map.of("requested", requested));
  }

  /// Returns the wheels with the given verification result, most recently changed first.
  public List<StoredWheelVerification> findByResult(WheelMatchLevel result, int limit) {
    return select(
        resultMapper.buildResultColumnSql()
            + " = :result order by changed desc, filename limit :most",
        Map.of("result", result.toString(), "most", limit));
  }

  /// Returns the running wheels, followed by the queued wheels in processing order.
  public List<StoredWheelVerification> findPending(int limit) {
    return select(
        "state in ('queued', 'running')"
            + " order by state desc, priority desc, due, changed, filename limit :most",
        Map.of("most", limit));
  }

  private List<StoredWheelVerification> select(String condition, Map<String, ?> parameters) {
    return reader.queryList(
        "select " + COLUMNS + " from wheel where " + condition, parameters, resultMapper::mapRow);
  }

  /// Returns the stored project names that contain `substring`, in alphabetical order.
  public List<String> searchProjectNames(String substring, int limit) {
    return reader.queryList(
        """
        select distinct project from wheel where project like :part escape '!'
        order by project limit :most
        """,
        Map.of("part", "%" + substring.replaceAll("([!%_])", "!$1") + "%", "most", limit),
        (row, _) -> row.getString("project"));
  }

  /// Returns a wheel's full verification report as JSON, or empty if the wheel has no report.
  public Optional<String> findReportJson(String sha256) {
    return reader.queryFirst(
        "select result, report from wheel where sha256 = :sha256 and report <> ''",
        Map.of("sha256", sha256),
        (row, _) -> resultMapper.readReport(row));
  }

  GitRepositoryCheckResultStore repositoryResultStore() {
    return new GitRepositoryCheckResultStore(writer);
  }

  VerificationHistoryStore historyStore() {
    return new VerificationHistoryStore(reader, resultMapper);
  }

  /// Returns the number of wheels for each verification result.
  public Map<WheelMatchLevel, Long> countByResult() {
    return countByResult("result <> ''", Map.of());
  }

  Map<WheelMatchLevel, Long> countByResult(boolean requested) {
    return countByResult(REQUESTED_FILTER_SQL + "result <> ''", Map.of("requested", requested));
  }

  private Map<WheelMatchLevel, Long> countByResult(String condition, Map<String, ?> parameters) {
    Map<WheelMatchLevel, Long> counts = new EnumMap<>(WheelMatchLevel.class);
    reader.queryList(
        "select result, count(*) as wheels from wheel where " + condition + " group by result",
        parameters,
        (row, _) ->
            counts.merge(
                resultMapper.parseMatchLevel(row.getString("result")),
                row.getLong("wheels"),
                Long::sum));
    return counts;
  }

  /// Returns the number of wheels that are queued or running.
  public long countPending() {
    return reader.queryCount(
        "select count(*) from wheel where state in ('queued', 'running')", Map.of());
  }

  private static long nowEpochSeconds() {
    return Instant.now().getEpochSecond();
  }
}
