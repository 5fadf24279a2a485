package org.asaman.apps.serve;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.cache.ScratchFolder;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.verify.WheelVerificationResultJson;

/// Verifies what is in the queue. A wheel whose worker ends in the middle is taken again.
final class VerificationWorkerPool implements AutoCloseable {
  private static final Duration NAP = Duration.ofMillis(500);
  private static final Duration LAST_STEPS = Duration.ofSeconds(15);
  private static final Duration SLOWLY = Duration.ofSeconds(5);
  private static final int MOST_WRITES = 60;
  private static final int MOST_ATTEMPTS = 5;

  private final WheelVerificationDatabase wheels;
  private final ServerJobExecutor verifier;
  private final DiskCacheStore store;
  private final ServerEventLogger log;
  private final List<Thread> threads = new ArrayList<>();
  private final List<String> names = new ArrayList<>();

  /// An interruption alone may get lost in a library.
  private volatile boolean ended;

  VerificationWorkerPool(
      WheelVerificationDatabase wheels,
      ServerJobExecutor verifier,
      DiskCacheStore store,
      ServerEventLogger log,
      int count) {
    this.wheels = wheels;
    this.verifier = verifier;
    this.store = store;
    this.log = log;
    for (int i = 0; i < count; i++) {
      String name = UUID.randomUUID().toString();
      names.add(name);
      // Not virtual: builds wait in system calls, and would hold up those who ask.
      threads.add(Thread.ofPlatform().daemon().name("worker " + i).start(() -> work(name)));
    }
    threads.add(Thread.ofPlatform().daemon().name("pulse").start(this::live));
  }

  private void live() {
    try {
      while (!ended) {
        Thread.sleep(WheelVerificationDatabase.PATIENCE.dividedBy(4));
        tried(() -> names.forEach(wheels::alive));
      }
    } catch (InterruptedException _) {
      // The server ends.
    }
  }

  private void work(String name) {
    try {
      while (!ended) {
        Optional<WheelVerificationRow> next = next(name);
        if (next.isPresent()) {
          verify(next.get(), name);
        } else {
          Thread.sleep(NAP);
        }
      }
    } catch (InterruptedException | CancellationException _) {
      // The server ends.
    }
  }

  /// Nothing while the database does not answer.
  private Optional<WheelVerificationRow> next(String name) {
    List<WheelVerificationRow> taken = new ArrayList<>();
    boolean _ = tried(() -> wheels.take(name).ifPresent(taken::add));
    return taken.stream().findFirst();
  }

  /// Whether the database did what it was asked to.
  private boolean tried(Runnable change) {
    try {
      change.run();
      return true;
    } catch (RuntimeException | OutOfMemoryError e) {
      log.failed("the database does not answer", e);
      return false;
    }
  }

  /// Tries for some minutes: a result may have taken an hour.
  private void write(Runnable change) throws InterruptedException {
    for (int i = 0; i < MOST_WRITES && !tried(change); i++) {
      Thread.sleep(SLOWLY);
    }
  }

  private void verify(WheelVerificationRow wheel, String name) throws InterruptedException {
    String why;
    boolean mayPass;
    try {
      if (wheel.attempts() > MOST_ATTEMPTS) {
        done(wheel, name, failed(wheel, "ended the server each time"));
        return;
      }
      if (wheel.isSource()) {
        build(wheel, name);
        return;
      }
      WheelVerificationResult report = verifier.verify(wheel);
      why = report.summary();
      mayPass = report.has(MismatchOrFailureCause.NO_ANSWER);
      if (!mayPass || wheel.attempts() >= MOST_ATTEMPTS) {
        done(wheel, name, report);
        return;
      }
    } catch (AsamanException e) {
      why = ProblemFormatter.oneLine(e.problem());
      // What it says of the wheel itself is no exception but a report.
      mayPass = !wheel.isSource() || e.problem().isTransient();
    } catch (MachineSetupException e) {
      // It says nothing about the wheel, which waits until the machine is repaired.
      String reason = ProblemFormatter.oneLine(e.error().problem());
      write(() -> wheels.postpone(wheel, name, Duration.ofMinutes(10), reason));
      return;
    } catch (CancellationException e) {
      throw e;
    } catch (RuntimeException | Error e) {
      log.failed(wheel.filename(), e);
      why = "an error of asaman: " + e;
      mayPass = true;
    }
    if (mayPass && wheel.attempts() < MOST_ATTEMPTS) {
      String reason = why;
      write(() -> wheels.later(wheel, name, Duration.ofMinutes(1L << wheel.attempts()), reason));
    } else {
      done(wheel, name, failed(wheel, why));
    }
  }

  /// An index may list files whose names are not those of wheels.
  private static WheelVerificationResult failed(WheelVerificationRow wheel, String why) {
    return WheelVerificationResult.unknown(
        wheel.artifact().wheel().isPresent()
            ? wheel.artifact()
            : new DistributionFileId(wheel.project(), wheel.version(), "", ""),
        why);
  }

  private void build(WheelVerificationRow source, String name) throws InterruptedException {
    try (ScratchFolder folder = store.createScratchFolder("serve")) {
      Path wheel = verifier.build(source, folder.path());
      byte[] content = WheelVerificationDatabase.content(wheel);
      finish(
          source,
          name,
          verifier.compare(source),
          () -> wheels.built(source, name, String.valueOf(wheel.getFileName()), content));
      log.result(source, WheelVerificationRow.State.BUILT.toString(), "");
    }
  }

  private void done(WheelVerificationRow wheel, String name, WheelVerificationResult report)
      throws InterruptedException {
    WheelMatchLevel result = report.result();
    Optional<QuickCheckResult> quick =
        report.screening().filter(_ -> result == WheelMatchLevel.UNKNOWN);
    String summary =
        report.outcome().summary() + quick.map(VerificationWorkerPool::describe).orElse("");
    boolean unexplained = quick.filter(found -> !found.isTraced()).isPresent();
    finish(
        wheel,
        name,
        report.repository(),
        () ->
            wheels.done(
                wheel,
                name,
                report.outcome(),
                summary,
                unexplained,
                WheelVerificationResultJson.write(report)));
    log.result(wheel, result.toString(), summary);
  }

  private void finish(
      WheelVerificationRow wheel,
      String name,
      Optional<GitRepositoryCheckResult> repository,
      Runnable result)
      throws InterruptedException {
    write(() -> wheels.repositories().keep(wheel, name, repository));
    write(result);
    if (repository.filter(GitRepositoryCheckResult::isTemporary).isPresent()) {
      write(() -> wheels.repositories().retry(wheel));
    }
  }

  /// Ends the builds that run, and gives their wheels back to the queue.
  @Override
  public void close() {
    ended = true;
    threads.forEach(Thread::interrupt);
    try {
      for (Thread thread : threads) {
        boolean _ = thread.join(LAST_STEPS);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    boolean _ = tried(() -> names.forEach(wheels::release));
  }

  private static String describe(QuickCheckResult quick) {
    String result = "; quick check: " + quick.word();
    if (!quick.isTraced()) {
      return result + ": " + quick.summary();
    }
    return quick.hasMachineCode() ? result + ", machine code not checked" : result;
  }
}
