package org.asaman.engine.build.scheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TaskSchedulerTest {

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 8})
  void everyTaskRunsOnceAfterThoseBeforeIt(int jobs) throws InterruptedException {
    Random random = new Random(jobs);
    List<Set<Integer>> before = new ArrayList<>();
    for (int task = 0; task < 200; task++) {
      Set<Integer> earlier = new HashSet<>();
      for (int i = 0; task > 0 && i < random.nextInt(4); i++) {
        earlier.add(random.nextInt(task));
      }
      before.add(earlier);
    }
    List<Integer> done = new CopyOnWriteArrayList<>();

    released(before, _ -> 0)
        .run(
            jobs,
            task -> {
              assertThat(done).containsAll(before.get(task));
              done.add(task);
            });

    assertThat(done).hasSize(200).doesNotHaveDuplicates();
  }

  @Test
  void theLongestChainStartsFirst() throws InterruptedException {
    List<Integer> order = Collections.synchronizedList(new ArrayList<>());

    released(List.of(Set.of(), Set.of(), Set.of(1), Set.of(2), Set.of()), _ -> 0)
        .run(1, order::add);

    assertThat(order).containsExactly(1, 2, 0, 3, 4);
  }

  @Test
  void aBugInOneTaskEndsTheRun() {
    assertThatThrownBy(() ->
            released(List.of(Set.of(), Set.of(0), Set.of()), _ -> 0)
                .run(
                    2,
                    task -> {
                      throw new IllegalStateException("task " + task);
                    }))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void anInterruptionReachesEveryTaskAndAllThatWait() throws Exception {
    CountDownLatch started = new CountDownLatch(1);
    AtomicBoolean interrupted = new AtomicBoolean();
    Thread runner =
        Thread.ofPlatform()
            .start(() -> {
              try {
                released(List.of(Set.of(), Set.of(0)), _ -> 0)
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
  void nothingToDoIsDoneAtOnce() throws InterruptedException {
    released(List.of(), _ -> 0).run(4, task -> fail("runs " + task));
  }

  @Test
  void effortDecidesBetweenChainsOfOneLength() throws InterruptedException {
    List<Integer> order = new CopyOnWriteArrayList<>();
    List<Long> efforts = List.of(1L, 5L, 0L, 3L, 5L);

    released(List.of(Set.of(), Set.of(), Set.of(), Set.of(2), Set.of()), efforts::get)
        .run(1, order::add);

    assertThat(order).containsExactly(2, 1, 4, 3, 0);
  }

  private static TaskScheduler released(List<Set<Integer>> before, ToLongFunction<Integer> effort) {
    TaskScheduler schedule = new TaskScheduler(before, 1);
    for (int task = 0; task < before.size(); task++) {
      schedule.release(task, effort.applyAsLong(task), /* isWide= */ false);
    }
    return schedule;
  }

  @Test
  void aTaskThatIsNotReadyKeepsNoOtherWaiting() throws InterruptedException {
    List<Integer> order = new CopyOnWriteArrayList<>();
    TaskScheduler schedule = new TaskScheduler(List.of(Set.of(), Set.of(2), Set.of()), 1);
    schedule.release(1, 0, /* isWide= */ false);
    schedule.skip(2);

    schedule.run(
        1,
        task -> {
          order.add(task);
          schedule.release(0, 9, /* isWide= */ false);
        });

    assertThat(order).containsExactly(1, 0);
  }

  @Test
  void tasksThatUseAllProcessorsTakeTurnsWhileOthersRun() throws InterruptedException {
    TaskScheduler schedule = new TaskScheduler(Collections.nCopies(3, Set.of()), 1);
    schedule.release(0, 9, /* isWide= */ true);
    schedule.release(1, 8, /* isWide= */ true);
    schedule.release(2, 0, /* isWide= */ false);
    CountDownLatch narrowEnded = new CountDownLatch(1);
    List<Integer> order = new CopyOnWriteArrayList<>();

    schedule.run(
        3,
        task -> {
          if (task == 0) {
            narrowEnded.await();
          }
          order.add(task);
          narrowEnded.countDown();
        });

    assertThat(order).containsExactly(2, 0, 1);
  }
}
