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
  static final Duration PATIENCE = Duration.ofMinutes(2);

  /// Of a wheel that is kept in the database.
  private static final long LARGEST = 256 << 20;

  private static final String COLUMNS =
      "sha256, project, version, filename, state, attempts, result, summary, changed,"
          + " priority, unexplained, repository, noted, other_instructions";

  private static final String QUEUE_AGAIN =
      "update wheel set state = 'queued', attempts = 0, due = 0, changed = :now"
          + " where sha256 = :sha256";

  private final HikariDataSource source;
  private final HikariDataSource writers;
  private final SqlStatementRunner database;
  private final SqlStatementRunner writing;
  private final boolean shared;
  private final StoredWheelResultMapper view;

  /// @param writers has one connection where only one may write at a time: SQLite would let threads
  ///   wait inside itself, and keep the one that it waits for from running
  private WheelVerificationDatabase(
      HikariDataSource source,
      HikariDataSource writers,
      boolean shared,
      StoredWheelResultMapper view) {
    this.view = view;
    this.source = source;
    this.writers = writers;
    this.database = new SqlStatementRunner(Jdbi.create(source));
    this.writing = new SqlStatementRunner(Jdbi.create(writers));
    this.shared = shared;
  }

  /// Opens a database, and makes its tables.
  ///
  /// @param place the address of a PostgreSQL database, or the path of a file, which is made
  public static WheelVerificationDatabase open(String place) {
    return open(place, false);
  }

  /// The same for a server that may prove machine code. Such a server queues the wheels that lack
  /// that try.
  public static WheelVerificationDatabase open(String place, boolean machineCode) {
    boolean shared = place.startsWith("jdbc:");
    try {
      HikariDataSource source = connections(place, 8);
      var _ =
          Flyway.configure()
              .dataSource(source)
              .locations(new String[0])
              .javaMigrations(
                  new DatabaseMigration(1, "wheels"),
                  new DatabaseMigration(2, "history"),
                  new DatabaseMigration(3, "quick"),
                  new DatabaseMigration(4, "repository"),
                  new DatabaseMigration(5, "notes"))
              .load()
              .migrate();
      WheelVerificationDatabase wheels =
          new WheelVerificationDatabase(
              source,
              shared ? source : connections(place, 1),
              shared,
              new StoredWheelResultMapper(machineCode));
      if (!shared) {
        // The file has one server, and this one has no workers yet.
        wheels.writing.update("update wheel set alive = 0", Map.of());
      }
      new VerificationHistoryStore(wheels.writing, wheels.view).retireBefore(FindingType.VERSION);
      if (machineCode) {
        wheels.queueForProof();
      }
      return wheels;
    } catch (RuntimeException e) {
      String why = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
      throw new AsamanException(
          new Problem.Usage(
              "the database cannot be opened: " + why,
              shared ? Hint.of("check --database") : Hint.of("choose another folder with --data")),
          e);
    }
  }

  private void queueForProof() {
    writing.update(
"""
update wheel set state = 'queued', attempts = 0, due = 0
where state = 'done' and report not like '%"not-proven"%'
  and (result = 'compiled' or report like '%"rule":"machine-code"%')
""",
        Map.of());
  }

  private static HikariDataSource connections(String place, int most) {
    HikariConfig config = new HikariConfig();
    if (place.startsWith("jdbc:")) {
      config.setDriverClassName("org.postgresql.Driver");
      config.setJdbcUrl(place);
    } else {
      config.setDriverClassName("org.sqlite.JDBC");
      config.setJdbcUrl("jdbc:sqlite:" + place);
      config.addDataSourceProperty("journal_mode", "WAL");
      config.addDataSourceProperty("busy_timeout", "20000");
      config.addDataSourceProperty("transaction_mode", "IMMEDIATE");
      config.addDataSourceProperty("synchronous", "NORMAL");
    }
    config.setMaximumPoolSize(most);
    config.setInitializationFailTimeout(5_000);
    return new HikariDataSource(config);
  }

  @Override
  public void close() {
    writers.close();
    source.close();
  }

  /// Asks for a wheel to be verified, unless that is done or asked for already.
  ///
  /// @param priority the highest come first; a later question may only raise it. It is 0 for a
  ///   wheel that is only verified in advance
  public void ask(String sha256, String project, String version, String filename, int priority) {
    writing.update(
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
            "now", now()));
  }

  /// Gives a worker the next wheel, and no other worker the same. One that it has already is one
  /// that it lost: it asks only when it has nothing to do.
  public Optional<WheelVerificationRow> take(String worker) {
    return writing.first(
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
            .formatted(shared ? "for update skip locked" : "", COLUMNS),
        Map.of("worker", worker, "now", now(), "gone", now() - PATIENCE.toSeconds()),
        view::wheel);
  }

  /// Says that a worker still lives.
  public void alive(String worker) {
    writing.update(
        "update wheel set alive = :now where worker = :worker",
        Map.of("now", now(), "worker", worker));
  }

  /// Ends the work on a wheel, if it is still this worker's.
  public void done(
      WheelVerificationRow wheel,
      String worker,
      WheelToSdistStageResult outcome,
      String summary,
      boolean unexplained,
      String report) {
    writing.update(
        """
        update wheel set state = 'done', result = :result, summary = :summary,
          report = :report, unexplained = :unexplained, noted = :noted, other_instructions = :weaker, rules = :rules, changed = :now, worker = ''
        where sha256 = :sha256 and worker = :worker
        """,
        Map.of(
            "result", outcome.result().toString(),
            "noted", outcome.noted(),
            "weaker", outcome.causes().contains(MismatchOrFailureCause.OTHER_INSTRUCTIONS),
            "summary", cut(summary),
            "unexplained", unexplained,
            "report", report,
            "rules", FindingType.VERSION,
            "now", now(),
            "sha256", wheel.sha256(),
            "worker", worker));
  }

  /// What every database takes.
  private static String cut(String text) {
    return text.substring(0, Math.min(text.length(), 1000)).replace('\0', ' ');
  }

  /// Puts a wheel back into the queue.
  public void later(WheelVerificationRow wheel, String worker, Duration pause, String why) {
    requeue(wheel, worker, pause, why, 0);
  }

  /// The same where the fault is not the wheel's, so that the attempt does not count.
  void postpone(WheelVerificationRow wheel, String worker, Duration pause, String why) {
    requeue(wheel, worker, pause, why, 1);
  }

  private void requeue(
      WheelVerificationRow wheel, String worker, Duration pause, String why, int uncounted) {
    long now = now();
    long due = now + pause.toSeconds();
    writing.update(
        """
        update wheel set state = 'queued', due = :due, summary = :why, changed = :now,
          worker = '', attempts = attempts - :uncounted
        where sha256 = :sha256 and worker = :worker
        """,
        Map.of(
            "uncounted", uncounted,
            "due", due,
            "why", cut(why),
            "now", now,
            "sha256", wheel.sha256(),
            "worker", worker));
  }

  /// What is kept of a wheel that was built here.
  static byte[] content(Path file) {
    try {
      if (Files.size(file) > LARGEST) {
        throw AsamanException.badWheel(String.valueOf(file.getFileName()), "is too large to keep");
      }
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw AsamanException.unreadable(file, e);
    }
  }

  /// Keeps the wheel of a source distribution.
  void built(WheelVerificationRow source, String worker, String filename, byte[] content) {
    String sha256 = source.sha256();
    writing.transaction(() -> {
      int own =
          writing.update(
              """
              update wheel set state = 'built', summary = '', rules = :rules, changed = :now, worker = ''
              where sha256 = :sha256 and worker = :worker
              """,
              Map.of(
                  "rules", FindingType.VERSION, "now", now(), "sha256", sha256, "worker", worker));
      if (own > 0) {
        writing.update(
            """
            insert into built (source, project, filename, sha256, content)
            values (:source, :project, :filename, :sha256, :content)
            on conflict (source) do update set filename = excluded.filename,
              sha256 = excluded.sha256, content = excluded.content
            """,
            Map.of(
                "source", source.sha256(),
                "project", source.project(),
                "filename", filename,
                "sha256", Digest.of(content).hash(),
                "content", content));
      }
    });
  }

  /// A wheel that was built here.
  ///
  /// @param source the hash of its source distribution
  record Built(String source, String filename, String sha256, long size) {
    /// Stands for the address of such a wheel.
    static final URI PLACE = URI.create("built:here");

    /// As the index lists its source distribution.
    DistributionFile listedLike(DistributionFile file) {
      return new DistributionFile(
          filename,
          PLACE,
          List.of(Hash.sha256(sha256)),
          file.uploadTime(),
          OptionalLong.of(size),
          file.requiresPython(),
          file.yanked(),
          /* provenance= */ Optional.empty(),
          /* metadataHash= */ Optional.empty());
    }
  }

  /// A source distribution whose wheel was built here.
  public Optional<WheelVerificationRow> builtSource(String sha256) {
    return select("sha256 = :sha256 and state = 'built'", Map.of("sha256", sha256)).stream()
        .findFirst();
  }

  List<Built> builtOf(String project) {
    return database.list(
        """
        select source, filename, sha256, length(content) as size from built
        where project = :project
        """,
        Map.of("project", project),
        (row, _) ->
            new Built(
                row.getString("source"),
                row.getString("filename"),
                row.getString("sha256"),
                row.getLong("size")));
  }

  Optional<byte[]> content(String sha256) {
    return database.first(
        "select content from built where sha256 = :sha256",
        Map.of("sha256", sha256),
        (row, _) -> row.getBytes("content"));
  }

  /// Gives back what a worker has not done.
  void release(String worker) {
    writing.update(
        """
        update wheel set state = 'queued', attempts = attempts - 1, worker = ''
        where state = 'running' and worker = :worker
        """,
        Map.of("worker", worker));
  }

  /// Puts a wheel back into the queue that was taken out of it.
  void resume(String sha256) {
    boolean _ = change(QUEUE_AGAIN + " and state = 'cancelled'", sha256);
  }

  /// Puts a wheel that is done or cancelled into the queue once more.
  boolean again(String sha256) {
    return change(QUEUE_AGAIN + " and state in ('done', 'built', 'cancelled')", sha256);
  }

  /// Takes a wheel out of the queue; a build that runs goes on, and counts for nothing.
  boolean cancel(String sha256) {
    return change(
        """
        update wheel set worker = '',
          state = case when result = '' then 'cancelled' else 'done' end
        where sha256 = :sha256 and state in ('queued', 'running')
        """,
        sha256);
  }

  private boolean change(String sql, String sha256) {
    return writing.update(sql, Map.of("now", now(), "sha256", sha256)) > 0;
  }

  /// Remembers the hash of a token, and no other.
  public void setToken(String sha256) {
    writing.transaction(() -> {
      writing.update("delete from token", Map.of());
      writing.update("insert into token (sha256) values (:sha256)", Map.of("sha256", sha256));
    });
  }

  boolean knowsToken(String sha256) {
    return database.count(
            "select count(*) from token where sha256 = :sha256", Map.of("sha256", sha256))
        > 0;
  }

  /// How many wheels were done up to each day, and how many of them match: the latest days.
  List<ServerHomePageModel.Day> days(int most) {
    List<ServerHomePageModel.Day> days =
        database.list(
            """
            select changed / 86400 as day, count(*) as wheels,
              sum(case when result = 'match' then 1 else 0 end) as matching
            from wheel where result <> '' group by changed / 86400 order by day
            """,
            Map.of(),
            (row, _) ->
                new ServerHomePageModel.Day(
                    LocalDate.ofEpochDay(row.getLong("day")),
                    row.getLong("wheels"),
                    row.getLong("matching")));
    List<ServerHomePageModel.Day> sums = new ArrayList<>();
    long all = 0;
    long matching = 0;
    for (ServerHomePageModel.Day day : days) {
      all += day.wheels();
      matching += day.matching();
      sums.add(new ServerHomePageModel.Day(day.day(), all, matching));
    }
    return sums.subList(Math.max(0, sums.size() - most), sums.size());
  }

  /// Whether a wheel is worked on, or may be at once.
  public boolean isWaiting(String sha256) {
    return database.count(
            """
            select count(*) from wheel where sha256 = :sha256
              and (state = 'running' or (state = 'queued' and due <= :now))
            """,
            Map.of("sha256", sha256, "now", now()))
        > 0;
  }

  public List<WheelVerificationRow> of(String project) {
    return select("project = :project", Map.of("project", project));
  }

  /// The latest changes first.
  public List<WheelVerificationRow> latest(int most) {
    return select(
        "state in ('done', 'built') order by changed desc, filename limit :most",
        Map.of("most", most));
  }

  /// Those with this result, the latest first.
  public List<WheelVerificationRow> with(WheelMatchLevel result, int most) {
    return select(
        view.column() + " = :result order by changed desc, filename limit :most",
        Map.of("result", result.toString(), "most", most));
  }

  /// Those that are not done, in the order of their turn.
  public List<WheelVerificationRow> queue(int most) {
    return select(
        "state in ('queued', 'running')"
            + " order by state desc, priority desc, due, changed, filename limit :most",
        Map.of("most", most));
  }

  List<WheelVerificationRow> select(String condition, Map<String, ?> values) {
    return database.list(
        "select " + COLUMNS + " from wheel where " + condition, values, view::wheel);
  }

  /// The names of known projects that contain a text.
  public List<String> projects(String part, int most) {
    return database.list(
        """
        select distinct project from wheel where project like :part escape '!'
        order by project limit :most
        """,
        Map.of("part", "%" + part.replaceAll("([!%_])", "!$1") + "%", "most", most),
        (row, _) -> row.getString("project"));
  }

  /// All that was found out about a wheel, as JSON; empty if there is nothing.
  public Optional<String> report(String sha256) {
    return database.first(
        "select result, report from wheel where sha256 = :sha256 and report <> ''",
        Map.of("sha256", sha256),
        (row, _) -> view.report(row));
  }

  ServerWheelResultQueries requested() {
    return new ServerWheelResultQueries(this, true);
  }

  ServerWheelResultQueries verifiedInAdvance() {
    return new ServerWheelResultQueries(this, false);
  }

  GitRepositoryCheckResultStore repositories() {
    return new GitRepositoryCheckResultStore(writing);
  }

  VerificationHistoryStore history() {
    return new VerificationHistoryStore(database, view);
  }

  /// How many wheels came to each result.
  public Map<WheelMatchLevel, Long> results() {
    return results("result <> ''", Map.of());
  }

  Map<WheelMatchLevel, Long> results(String condition, Map<String, ?> values) {
    Map<WheelMatchLevel, Long> counts = new EnumMap<>(WheelMatchLevel.class);
    database.list(
        "select result, count(*) as wheels from wheel where " + condition + " group by result",
        values,
        (row, _) ->
            counts.merge(view.result(row.getString("result")), row.getLong("wheels"), Long::sum));
    return counts;
  }

  /// How many wheels are not done.
  public long waiting() {
    return database.count(
        "select count(*) from wheel where state in ('queued', 'running')", Map.of());
  }

  private static long now() {
    return Instant.now().getEpochSecond();
  }
}
