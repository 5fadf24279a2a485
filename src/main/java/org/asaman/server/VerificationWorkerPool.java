package org.asaman.server;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.json.WheelVerificationResultJson;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.QuickVerificationResult;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.ScratchFolder;

/// Runs the worker threads that verify queued wheels. If a worker dies during a job, another worker
/// picks up the wheel.
final class VerificationWorkerPool implements AutoCloseable {
  private static final Duration QUEUE_POLL_INTERVAL = Duration.ofMillis(500);
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration WRITE_RETRY_DELAY = Duration.ofSeconds(5);
  private static final int MAX_WRITE_ATTEMPTS = 60;
  private static final int MAX_VERIFY_ATTEMPTS = 5;

  private final WheelVerificationDatabase database;
  private final BuildAndVerifyJobExecutor jobExecutor;
  private final DiskCacheStore cache;
  private final ServerEventLogger log;
  private final List<Thread> threads = new ArrayList<>();
  private final List<String> workerIds = new ArrayList<>();

  /// Tells the workers to stop. An interrupt alone is not enough, because a library may swallow it.
  private volatile boolean isClosed;

  VerificationWorkerPool(
      WheelVerificationDatabase database,
      BuildAndVerifyJobExecutor jobExecutor,
      DiskCacheStore cache,
      ServerEventLogger log,
      int workerCount) {
    this.database = database;
    this.jobExecutor = jobExecutor;
    this.cache = cache;
    this.log = log;
    for (int i = 0; i < workerCount; i++) {
      String workerId = UUID.randomUUID().toString();
      workerIds.add(workerId);

      threads.add(
          Thread.ofPlatform().daemon().name("worker " + i).start(() -> runWorker(workerId)));
    }
    threads.add(Thread.ofPlatform().daemon().name("pulse").start(this::sendHeartbeats));
  }

  private void sendHeartbeats() {
    try {
      while (!isClosed) {
        Thread.sleep(WheelVerificationDatabase.HEARTBEAT_TIMEOUT.dividedBy(4));
        tryDatabaseUpdate(() -> workerIds.forEach(database::saveHeartbeat));
      }
    } catch (InterruptedException _) {
      // The server is shutting down.
    }
  }

  private void runWorker(String workerId) {
    try {
      while (!isClosed) {
        Optional<StoredWheelVerification> nextWheel = claimNextWheel(workerId);
        if (nextWheel.isPresent()) {
          verify(nextWheel.get(), workerId);
        } else {
          Thread.sleep(QUEUE_POLL_INTERVAL);
        }
      }
    } catch (InterruptedException | CancellationException _) {
      // The server is shutting down.
    }
  }

  /// Assigns the next queued wheel to the worker and returns that wheel. Returns empty if no wheel
  /// is ready or the database is unavailable.
  private Optional<StoredWheelVerification> claimNextWheel(String workerId) {
    List<StoredWheelVerification> claimedWheels = new ArrayList<>();
    boolean _ = tryDatabaseUpdate(() -> database.claimNext(workerId).ifPresent(claimedWheels::add));
    return claimedWheels.stream().findFirst();
  }

  /// Runs a database update and returns true on success. Logs a failure instead of throwing.
  private boolean tryDatabaseUpdate(Runnable update) {
    try {
      update.run();
      return true;
    } catch (RuntimeException | OutOfMemoryError e) {
      log.logError("failed to update the database", e);
      return false;
    }
  }

  /// Runs a database update, retrying for several minutes so that a short outage does not lose the
  /// result of a long build.
  private void writeWithRetry(Runnable update) throws InterruptedException {
    for (int i = 0; i < MAX_WRITE_ATTEMPTS && !tryDatabaseUpdate(update); i++) {
      Thread.sleep(WRITE_RETRY_DELAY);
    }
  }

  private void verify(StoredWheelVerification wheel, String workerId) throws InterruptedException {
    String failureReason;
    boolean isTransient;
    try {
      if (wheel.attempts() > MAX_VERIFY_ATTEMPTS) {
        saveFailure(
            wheel, workerId, "the server stopped during each attempt to verify it, see its log");
        return;
      }
      if (wheel.isSdist()) {
        build(wheel, workerId);
        return;
      }
      WheelVerificationResult report = jobExecutor.verify(wheel);
      failureReason = report.summary();
      isTransient = report.hasCause(VerificationResultCause.NO_ANSWER);
      if (!isTransient || wheel.attempts() >= MAX_VERIFY_ATTEMPTS) {
        saveVerificationResult(wheel, workerId, report);
        return;
      }
    } catch (AsamanException e) {
      failureReason = ProblemFormatter.oneLine(e.problem());
      // Always retry a wheel: defects of the wheel itself arrive in the report, never as an
      // exception.
      isTransient = !wheel.isSdist() || e.problem().isTransient();
    } catch (MachineSetupException e) {
      // The machine is at fault, so retry later without counting this attempt against the wheel.
      String reason = ProblemFormatter.oneLine(e.error().problem());
      writeWithRetry(() -> database.postpone(wheel, workerId, Duration.ofMinutes(10), reason));
      return;
    } catch (CancellationException e) {
      throw e;
    } catch (RuntimeException | Error e) {
      log.logError(wheel.filename(), e);
      failureReason = "internal error in asaman, please report it: " + e;
      isTransient = true;
    }
    if (isTransient && wheel.attempts() < MAX_VERIFY_ATTEMPTS) {
      String reason = failureReason;
      writeWithRetry(() ->
          database.retryLater(wheel, workerId, Duration.ofMinutes(1L << wheel.attempts()), reason));
    } else {
      saveFailure(wheel, workerId, failureReason);
    }
  }

  /// Saves the result `unknown` for a file that could not be verified.
  private void saveFailure(StoredWheelVerification wheel, String workerId, String reason)
      throws InterruptedException {
    // Omit the file name and hash if the name is not a valid wheel name. An index may list such
    // files.
    DistributionFileId file =
        wheel.fileId().wheelName().isPresent()
            ? wheel.fileId()
            : new DistributionFileId(wheel.project(), wheel.version(), "", "");
    saveVerificationResult(wheel, workerId, WheelVerificationResult.unknown(file, reason));
  }

  private void build(StoredWheelVerification sdist, String workerId) throws InterruptedException {
    try (ScratchFolder scratchDirectory = cache.createScratchFolder("serve")) {
      Path wheel = jobExecutor.build(sdist, scratchDirectory.path());
      byte[] content = WheelVerificationDatabase.readWheelFile(wheel);
      finishJob(
          sdist,
          workerId,
          jobExecutor.compareWithRepository(sdist),
          () ->
              database.saveBuiltWheel(
                  sdist, workerId, String.valueOf(wheel.getFileName()), content));
      log.logResult(sdist, StoredWheelVerification.JobState.BUILT.toString(), "");
    }
  }

  private void saveVerificationResult(
      StoredWheelVerification wheel, String workerId, WheelVerificationResult report)
      throws InterruptedException {
    WheelMatchLevel result = report.matchLevel();
    Optional<QuickVerificationResult> quickCheck =
        report.quickCheck().filter(_ -> result == WheelMatchLevel.UNKNOWN);
    String summary =
        report.wheelComparison().summary()
            + quickCheck.map(VerificationWorkerPool::formatQuickCheck).orElse("");
    boolean quickCheckFailed =
        quickCheck.filter(checkResult -> !checkResult.isExplainedBySdist()).isPresent();
    Runnable save =
        () ->
            database.saveResult(
                wheel,
                workerId,
                report.wheelComparison(),
                summary,
                quickCheckFailed,
                WheelVerificationResultJson.serialize(report));
    finishJob(wheel, workerId, report.repositoryCheck(), save);
    log.logResult(wheel, result.toString(), summary);
  }

  private void finishJob(
      StoredWheelVerification wheel,
      String workerId,
      Optional<GitRepositoryCheckResult> repositoryResult,
      Runnable saveResult)
      throws InterruptedException {
    writeWithRetry(
        () -> database.repositoryResultStore().saveResult(wheel, workerId, repositoryResult));
    writeWithRetry(saveResult);
    if (repositoryResult.filter(GitRepositoryCheckResult::isTransientFailure).isPresent()) {
      writeWithRetry(() -> database.repositoryResultStore().scheduleRetry(wheel));
    }
  }

  /// Stops the running builds, and returns their wheels to the queue.
  @Override
  public void close() {
    isClosed = true;
    threads.forEach(Thread::interrupt);
    try {
      for (Thread thread : threads) {
        boolean _ = thread.join(SHUTDOWN_TIMEOUT);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    boolean _ = tryDatabaseUpdate(() -> workerIds.forEach(database::releaseClaimedWheels));
  }

  private static String formatQuickCheck(QuickVerificationResult quickCheck) {
    String text = "; quick check: " + quickCheck.label();
    if (!quickCheck.isExplainedBySdist()) {
      return text + ": " + quickCheck.summary();
    }
    return quickCheck.hasMachineCode() ? text + ", machine code not checked" : text;
  }
}
