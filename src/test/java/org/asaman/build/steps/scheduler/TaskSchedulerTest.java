package org.asaman.build.steps.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToLongFunction;
import org.asaman.testing.RandomSeed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TaskSchedulerTest {

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 8})
  void runsEachTaskOnceAfterItsPrerequisites(int jobs) throws InterruptedException {
    Random random = new Random(RandomSeed.VALUE + jobs);
    List<Set<Integer>> prerequisites = new ArrayList<>();
    for (int task = 0; task < 200; task++) {
      Set<Integer> taskPrerequisites = new HashSet<>();
      for (int i = 0; task > 0 && i < random.nextInt(4); i++) {
        taskPrerequisites.add(random.nextInt(task));
      }
      prerequisites.add(taskPrerequisites);
    }
    List<Integer> finishedTasks = new CopyOnWriteArrayList<>();

    readyScheduler(prerequisites, _ -> 0)
        .run(
            jobs,
            task -> {
              assertThat(finishedTasks).containsAll(prerequisites.get(task));
              finishedTasks.add(task);
            });

    assertThat(finishedTasks).hasSize(200).doesNotHaveDuplicates();
  }

  @Test
  void startsLongestDependencyChainFirst() throws InterruptedException {
    List<Integer> order = Collections.synchronizedList(new ArrayList<>());

    readyScheduler(List.of(Set.of(), Set.of(), Set.of(1), Set.of(2), Set.of()), _ -> 0)
        .run(1, order::add);

    assertThat(order).containsExactly(1, 2, 0, 3, 4);
  }

  @Test
  void abortsRunWhenTaskThrows() {
    assertThatThrownBy(() ->
            readyScheduler(List.of(Set.of(), Set.of(0), Set.of()), _ -> 0)
                .run(
                    2,
                    task -> {
                      throw new IllegalStateException("task " + task);
                    }))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void interruptStopsRunningAndWaitingWorkers() throws Exception {
    CountDownLatch started = new CountDownLatch(1);
    AtomicBoolean interrupted = new AtomicBoolean();
    Thread runner =
        Thread.ofPlatform()
            .start(() -> {
              try {
                readyScheduler(List.of(Set.of(), Set.of(0)), _ -> 0)
                    .run(
                        2,
                        task -> {
                          started.countDown();
                          Thread.sleep(60_000);
                        });
              } catch (InterruptedException _) {
                interrupted.set(true);
              }
            });
    assertThat(started.await(30, TimeUnit.SECONDS)).isTrue();
    runner.interrupt();
    runner.join(30_000);

    assertThat(interrupted).isTrue();
  }

  @Test
  void returnsImmediatelyIfThereAreNoTasks() throws InterruptedException {
    readyScheduler(List.of(), _ -> 0).run(4, task -> fail("runs " + task));
  }

  @Test
  void startsCostliestTaskFirstAtEqualPriority() throws InterruptedException {
    List<Integer> order = new CopyOnWriteArrayList<>();
    List<Long> costs = List.of(1L, 5L, 0L, 3L, 5L);

    readyScheduler(List.of(Set.of(), Set.of(), Set.of(), Set.of(2), Set.of()), costs::get)
        .run(1, order::add);

    assertThat(order).containsExactly(2, 1, 4, 3, 0);
  }

  private static TaskScheduler readyScheduler(
      List<Set<Integer>> prerequisites, ToLongFunction<Integer> cost) {
    TaskScheduler scheduler = new TaskScheduler(prerequisites, 1);
    for (int task = 0; task < prerequisites.size(); task++) {
      scheduler.markReady(
          task, new TaskEstimate(Duration.ZERO, cost.applyAsLong(task), /* isMultiCore= */ false));
    }
    return scheduler;
  }

  @Test
  void runsLaterTaskWhileEarlierTaskIsNotReady() throws InterruptedException {
    List<Integer> order = new CopyOnWriteArrayList<>();
    TaskScheduler scheduler = new TaskScheduler(List.of(Set.of(), Set.of(2), Set.of()), 1);
    scheduler.markReady(1, new TaskEstimate(Duration.ZERO, 0, /* isMultiCore= */ false));
    scheduler.skip(2);

    scheduler.run(
        1,
        task -> {
          order.add(task);
          scheduler.markReady(0, new TaskEstimate(Duration.ZERO, 9, /* isMultiCore= */ false));
        });

    assertThat(order).containsExactly(1, 0);
  }

  @Test
  void runsSingleCoreTaskWhileMultiCoreTaskWaits() throws InterruptedException {
    TaskScheduler scheduler = new TaskScheduler(Collections.nCopies(3, Set.of()), 1);
    scheduler.markReady(0, new TaskEstimate(Duration.ZERO, 9, /* isMultiCore= */ true));
    scheduler.markReady(1, new TaskEstimate(Duration.ZERO, 8, /* isMultiCore= */ true));
    scheduler.markReady(2, new TaskEstimate(Duration.ZERO, 0, /* isMultiCore= */ false));
    CountDownLatch singleCoreTaskFinished = new CountDownLatch(1);
    List<Integer> order = new CopyOnWriteArrayList<>();

    scheduler.run(
        3,
        task -> {
          if (task == 0) {
            singleCoreTaskFinished.await();
          }
          order.add(task);
          singleCoreTaskFinished.countDown();
        });

    assertThat(order).containsExactly(2, 0, 1);
  }

  private static TaskEstimate compilation(int seconds) {
    return new TaskEstimate(Duration.ofSeconds(seconds), 0, /* isMultiCore= */ false);
  }

  @Test
  void keepsLastJobForLongestBuildButLendsItToPureBuilds() throws InterruptedException {
    TaskScheduler scheduler = new TaskScheduler(Collections.nCopies(4, Set.of()), 1);
    scheduler.markReady(0, compilation(2));
    scheduler.markReady(1, compilation(20));
    scheduler.markReady(2, compilation(0));
    scheduler.setEstimate(3, compilation(30));
    CountDownLatch longestStarted = new CountDownLatch(1);
    List<Integer> secondJob = new CopyOnWriteArrayList<>();
    scheduler.run(
        2,
        task -> {
          if (task == 1) {
            // This build needs none of the missing tools, so it starts at once.
            longestStarted.await();
            return;
          }
          secondJob.add(task);
          if (task == 2) {
            scheduler.markReady(3, compilation(30));
          } else {
            longestStarted.countDown();
          }
        });
    assertThat(secondJob).containsExactly(2, 3, 0);
  }

  @Test
  void keepsNoJobForBuildThatIsShorterOrHasFailed() throws InterruptedException {
    TaskScheduler scheduler = new TaskScheduler(Collections.nCopies(4, Set.of()), 2);
    scheduler.markReady(0, compilation(20));
    scheduler.markReady(1, compilation(2));
    scheduler.setEstimate(2, compilation(5));
    scheduler.skip(3);
    CountDownLatch shortestStarted = new CountDownLatch(1);
    List<Integer> order = new CopyOnWriteArrayList<>();
    scheduler.run(
        2,
        task -> {
          if (task == 0) {
            shortestStarted.await();
            return;
          }
          order.add(task);
          if (task == 1) {
            shortestStarted.countDown();
            scheduler.markReady(2, compilation(5));
          }
        });
    assertThat(order).containsExactly(1, 2);
  }

  @Test
  void neverLeavesSingleJobIdleForLongerBuild() throws InterruptedException {
    TaskScheduler scheduler = new TaskScheduler(Collections.nCopies(2, Set.of()), 1);
    scheduler.markReady(0, compilation(2));
    scheduler.setEstimate(1, compilation(30));
    List<Integer> order = new CopyOnWriteArrayList<>();
    scheduler.run(
        1,
        task -> {
          order.add(task);
          if (task == 0) {
            scheduler.markReady(1, compilation(30));
          }
        });
    assertThat(order).containsExactly(0, 1);
  }
}
