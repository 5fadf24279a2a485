package org.asaman.apps.serve;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.flywaydb.core.Flyway;
import org.jdbi.v3.core.Jdbi;

/// What is known of wheels, and which are to be verified: a database that several servers may
/// share.
public final class WheelVerificationDatabase implements AutoCloseable {
  /// A worker that says nothing for so long is gone, and its wheel is free again.
  static final Duration HEARTBEAT_TIMEOUT = Duration.ofMinutes(2);

  /// Of a wheel that is kept in the database.
  private static final long MAX_STORED_WHEEL_BYTES = 256 << 20;

  private static final String COLUMNS =
      "sha256, project, version, filename, state, attempts, result, summary, changed,"
          + " priority, unexplained, repository, noted, other_instructions";

  private static final String REQUEUE_SQL =
      "update wheel set state = 'queued', attempts = 0, due = 0, changed = :now"
          + " where sha256 = :sha256";

  private final HikariDataSource readPool;
  private final HikariDataSource writePool;
  private final SqlStatementRunner reader;
  private final SqlStatementRunner writer;
  private final boolean isPostgres;
  private final StoredWheelResultMapper resultMapper;

  /// @param writePool has one connection where only one may write at a time: SQLite would let
  ///   threads wait inside itself, and keep the one that it waits for from running
  private WheelVerificationDatabase(
      HikariDataSource readPool,
      HikariDataSource writePool,
      boolean isPostgres,
      StoredWheelResultMapper resultMapper) {
    this.resultMapper = resultMapper;
    this.readPool = readPool;
    this.writePool = writePool;
    this.reader = new SqlStatementRunner(Jdbi.create(readPool));
    this.writer = new SqlStatementRunner(Jdbi.create(writePool));
    this.isPostgres = isPostgres;
  }

  /// Opens a database, and makes its tables.
  ///
  /// @param location the address of a PostgreSQL database, or the path of a file, which is made
  public static WheelVerificationDatabase open(String location) {
    return open(location, false);
  }

  /// The same for a server that may prove machine code. Such a server queues the wheels that lack
  /// that try.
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
              new StoredWheelResultMapper(checksMachineCode));
      if (!isPostgres) {
        // The file has one server, and this one has no workers yet.
        database.writer.update("update wheel set alive = 0", Map.of());
      }
      new VerificationHistoryStore(database.writer, database.resultMapper)
          .archiveResultsOlderThan(FindingType.RULES_VERSION);
      if (checksMachineCode) {
        database.requeueForMachineCodeCheck();
      }
      return database;
    } catch (RuntimeException e) {
      String reason = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
      throw new AsamanException(
          new Problem.Usage(
              "the database cannot be opened: " + reason,
              isPostgres
                  ? Hint.of("check --database")
                  : Hint.of("choose another folder with --data")),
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

  /// Asks for a wheel to be verified, unless that is done or asked for already.
  ///
  /// @param priority the highest come first; a later question may only raise it. It is 0 for a
  ///   wheel that is only verified in advance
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

  /// Gives a worker the next wheel, and no other worker the same. One that it has already is one
  /// that it lost: it asks only when it has nothing to do.
  public Optional<WheelVerificationRow> claimNext(String workerId) {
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
        Map.of(
            "worker",
            workerId,
            "now",
            nowEpochSeconds(),
            "gone",
            nowEpochSeconds() - HEARTBEAT_TIMEOUT.toSeconds()),
        resultMapper::mapRow);
  }

  /// Says that a worker still lives.
  public void recordHeartbeat(String workerId) {
    writer.update(
        "update wheel set alive = :now where worker = :worker",
        Map.of("now", nowEpochSeconds(), "worker", workerId));
  }

  /// Ends the work on a wheel, if it is still this worker's.
  public void saveResult(
      WheelVerificationRow wheel,
      String workerId,
      WheelToSdistStageResult outcome,
      String summary,
      boolean quickCheckFailed,
      String reportJson) {
    writer.update(
        """
        update wheel set state = 'done', result = :result, summary = :summary,
          report = :report, unexplained = :unexplained, noted = :noted, other_instructions = :weaker, rules = :rules, changed = :now, worker = ''
        where sha256 = :sha256 and worker = :worker
        """,
        Map.of(
            "result", outcome.matchLevel().toString(),
            "noted", outcome.passesWithNotes(),
            "weaker", outcome.causes().contains(MismatchOrFailureCause.OTHER_INSTRUCTIONS),
            "summary", sanitizeSummary(summary),
            "unexplained", quickCheckFailed,
            "report", reportJson,
            "rules", FindingType.RULES_VERSION,
            "now", nowEpochSeconds(),
            "sha256", wheel.sha256(),
            "worker", workerId));
  }

  /// What every database takes.
  private static String sanitizeSummary(String text) {
    return text.substring(0, Math.min(text.length(), 1000)).replace('\0', ' ');
  }

  /// Puts a wheel back into the queue.
  public void retryLater(
      WheelVerificationRow wheel, String workerId, Duration delay, String reason) {
    requeue(wheel, workerId, delay, reason, 0);
  }

  /// The same where the fault is not the wheel's, so that the attempt does not count.
  void postpone(WheelVerificationRow wheel, String workerId, Duration delay, String reason) {
    requeue(wheel, workerId, delay, reason, 1);
  }

  private void requeue(
      WheelVerificationRow wheel,
      String workerId,
      Duration delay,
      String reason,
      int attemptsToSubtract) {
    long now = nowEpochSeconds();
    long dueEpochSeconds = now + delay.toSeconds();
    writer.update(
        """
        update wheel set state = 'queued', due = :due, summary = :why, changed = :now,
          worker = '', attempts = attempts - :uncounted
        where sha256 = :sha256 and worker = :worker
        """,
        Map.of(
            "uncounted", attemptsToSubtract,
            "due", dueEpochSeconds,
            "why", sanitizeSummary(reason),
            "now", now,
            "sha256", wheel.sha256(),
            "worker", workerId));
  }

  /// What is kept of a wheel that was built here.
  static byte[] readWheelFile(Path file) {
    try {
      if (Files.size(file) > MAX_STORED_WHEEL_BYTES) {
        throw AsamanException.badWheel(String.valueOf(file.getFileName()), "is too large to keep");
      }
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// Keeps the wheel of a source distribution.
  void saveBuiltWheel(
      WheelVerificationRow sdist, String workerId, String filename, byte[] content) {
    String sha256 = sdist.sha256();
    writer.runInTransaction(() -> {
      int updatedRows =
          writer.update(
              """
              update wheel set state = 'built', summary = '', rules = :rules, changed = :now, worker = ''
              where sha256 = :sha256 and worker = :worker
              """,
              Map.of(
                  "rules",
                  FindingType.RULES_VERSION,
                  "now",
                  nowEpochSeconds(),
                  "sha256",
                  sha256,
                  "worker",
                  workerId));
      if (updatedRows > 0) {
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

  /// A wheel that was built here.
  ///
  /// @param sdistSha256 the hash of its source distribution
  record LocallyBuiltWheel(String sdistSha256, String filename, String sha256, long size) {
    /// Stands for the address of such a wheel.
    static final URI PLACEHOLDER_URL = URI.create("built:here");

    /// As the index lists its source distribution.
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

  /// A source distribution whose wheel was built here.
  public Optional<WheelVerificationRow> findBuiltSdist(String sha256) {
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

  /// Gives back what a worker has not done.
  void releaseClaimedWheels(String workerId) {
    writer.update(
        """
        update wheel set state = 'queued', attempts = attempts - 1, worker = ''
        where state = 'running' and worker = :worker
        """,
        Map.of("worker", workerId));
  }

  /// Puts a wheel back into the queue that was taken out of it.
  void requeueIfCancelled(String sha256) {
    boolean _ = updateWheel(REQUEUE_SQL + " and state = 'cancelled'", sha256);
  }

  /// Puts a wheel that is done or cancelled into the queue once more.
  boolean requeueIfFinished(String sha256) {
    return updateWheel(REQUEUE_SQL + " and state in ('done', 'built', 'cancelled')", sha256);
  }

  /// Takes a wheel out of the queue; a build that runs goes on, and counts for nothing.
  boolean cancel(String sha256) {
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

  /// Remembers the hash of a token, and no other.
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

  /// How many wheels were done up to each day, and how many of them match: the latest days.
  List<ServerHomePageModel.DailyTotal> computeDailyTotals(int maxDays) {
    List<ServerHomePageModel.DailyTotal> dailyCounts =
        reader.queryList(
            """
            select changed / 86400 as day, count(*) as wheels,
              sum(case when result = 'match' then 1 else 0 end) as matching
            from wheel where result <> '' group by changed / 86400 order by day
            """,
            Map.of(),
            (row, _) ->
                new ServerHomePageModel.DailyTotal(
                    LocalDate.ofEpochDay(row.getLong("day")),
                    row.getLong("wheels"),
                    row.getLong("matching")));
    List<ServerHomePageModel.DailyTotal> runningTotals = new ArrayList<>();
    long wheelCount = 0;
    long matchingCount = 0;
    for (ServerHomePageModel.DailyTotal day : dailyCounts) {
      wheelCount += day.wheelCount();
      matchingCount += day.matchingCount();
      runningTotals.add(new ServerHomePageModel.DailyTotal(day.date(), wheelCount, matchingCount));
    }
    return runningTotals.subList(Math.max(0, runningTotals.size() - maxDays), runningTotals.size());
  }

  /// Whether a wheel is worked on, or may be at once.
  public boolean isRunningOrDue(String sha256) {
    return reader.queryCount(
            """
            select count(*) from wheel where sha256 = :sha256
              and (state = 'running' or (state = 'queued' and due <= :now))
            """,
            Map.of("sha256", sha256, "now", nowEpochSeconds()))
        > 0;
  }

  public List<WheelVerificationRow> findByProject(String project) {
    return select("project = :project", Map.of("project", project));
  }

  /// The latest changes first.
  public List<WheelVerificationRow> findRecentlyFinished(int limit) {
    return select(
        "state in ('done', 'built') order by changed desc, filename limit :most",
        Map.of("most", limit));
  }

  /// Those with this result, the latest first.
  public List<WheelVerificationRow> findByResult(WheelMatchLevel result, int limit) {
    return select(
        resultMapper.resultColumnSql() + " = :result order by changed desc, filename limit :most",
        Map.of("result", result.toString(), "most", limit));
  }

  /// Those that are not done, in the order of their turn.
  public List<WheelVerificationRow> findPending(int limit) {
    return select(
        "state in ('queued', 'running')"
            + " order by state desc, priority desc, due, changed, filename limit :most",
        Map.of("most", limit));
  }

  List<WheelVerificationRow> select(String condition, Map<String, ?> parameters) {
    return reader.queryList(
        "select " + COLUMNS + " from wheel where " + condition, parameters, resultMapper::mapRow);
  }

  /// The names of known projects that contain a text.
  public List<String> searchProjectNames(String substring, int limit) {
    return reader.queryList(
        """
        select distinct project from wheel where project like :part escape '!'
        order by project limit :most
        """,
        Map.of("part", "%" + substring.replaceAll("([!%_])", "!$1") + "%", "most", limit),
        (row, _) -> row.getString("project"));
  }

  /// All that was found out about a wheel, as JSON; empty if there is nothing.
  public Optional<String> findReportJson(String sha256) {
    return reader.queryFirst(
        "select result, report from wheel where sha256 = :sha256 and report <> ''",
        Map.of("sha256", sha256),
        (row, _) -> resultMapper.readReport(row));
  }

  ServerWheelResultQueries requestedWheelQueries() {
    return new ServerWheelResultQueries(this, true);
  }

  ServerWheelResultQueries unrequestedWheelQueries() {
    return new ServerWheelResultQueries(this, false);
  }

  GitRepositoryCheckResultStore repositoryResultStore() {
    return new GitRepositoryCheckResultStore(writer);
  }

  VerificationHistoryStore historyStore() {
    return new VerificationHistoryStore(reader, resultMapper);
  }

  /// How many wheels came to each result.
  public Map<WheelMatchLevel, Long> countByResult() {
    return countByResult("result <> ''", Map.of());
  }

  Map<WheelMatchLevel, Long> countByResult(String condition, Map<String, ?> parameters) {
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

  /// How many wheels are not done.
  public long countPending() {
    return reader.queryCount(
        "select count(*) from wheel where state in ('queued', 'running')", Map.of());
  }

  private static long nowEpochSeconds() {
    return Instant.now().getEpochSecond();
  }
}
