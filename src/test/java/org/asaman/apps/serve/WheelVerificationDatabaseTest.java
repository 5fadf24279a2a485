package org.asaman.apps.serve;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.verify.WheelVerificationResultJson;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The queue and the results, in SQLite and in PostgreSQL.
abstract class WheelVerificationDatabaseTest {
  private WheelVerificationDatabase wheels;

  /// A place without any wheels.
  abstract String place();

  @BeforeEach
  void open() {
    wheels = WheelVerificationDatabase.open(place());
  }

  @AfterEach
  void close() {
    wheels.close();
  }

  private static String sha256(int number) {
    return "%064x".formatted(number);
  }

  private void ask(int number, int priority) {
    wheels.ask(
        sha256(number), "tool", "1." + number, "tool-1." + number + "-py3-none-any.whl", priority);
  }

  @Test
  void theMostUrgentComesFirstAndEachOnce() {
    ask(1, 0);
    ask(2, 5);
    ask(1, 0);
    ask(3, 1);
    ask(3, 9);
    assertThat(wheels.take("a")).map(WheelVerificationRow::version).contains("1.3");
    assertThat(wheels.take("b")).map(WheelVerificationRow::version).contains("1.2");
    assertThat(wheels.take("c")).map(WheelVerificationRow::version).contains("1.1");
    assertThat(wheels.take("d")).isEmpty();
  }

  /// As when the connection breaks before the answer is there.
  @Test
  void aWorkerThatHasNothingToDoGetsWhatItLost() {
    ask(1, 0);
    assertThat(wheels.take("a")).isPresent();
    wheels.alive("a");
    assertThat(wheels.take("b")).isEmpty();
    assertThat(wheels.take("a")).map(WheelVerificationRow::attempts).contains(2);
  }

  @Test
  void aResultIsKeptAndNotAskedForAgain() {
    ask(1, 0);
    WheelVerificationRow wheel = wheels.take("a").orElseThrow();
    wheels.done(
        wheel,
        "a",
        WheelToSdistStageResult.of(WheelMatchLevel.DIFFERS, ""),
        "\0" + "x".repeat(5000),
        false,
        "{}");
    ask(1, 9);
    assertThat(wheels.take("a")).isEmpty();
    WheelVerificationRow known = wheels.of("tool").getFirst();
    assertThat(known.result()).contains(WheelMatchLevel.DIFFERS);
    assertThat(known.summary()).hasSize(1000);
    assertThat(wheels.report(sha256(1))).contains("{}");
    assertThat(wheels.results()).containsExactly(java.util.Map.entry(WheelMatchLevel.DIFFERS, 1L));
  }

  @Test
  void aWorkerWhoseWheelWasCancelledChangesNothing() {
    ask(1, 0);
    WheelVerificationRow wheel = wheels.take("a").orElseThrow();
    assertThat(wheels.cancel(sha256(1))).isTrue();
    assertThat(wheels.cancel(sha256(1))).isFalse();
    wheels.done(wheel, "a", WheelToSdistStageResult.of(WheelMatchLevel.MATCH, ""), "", false, "{}");
    assertThat(wheels.of("tool").getFirst().result()).isEmpty();
    assertThat(wheels.again(sha256(1))).isTrue();
    assertThat(wheels.take("b")).isPresent();
  }

  @Test
  void whatFailedIsTriedAgainLater() {
    ask(1, 0);
    wheels.postpone(wheels.take("a").orElseThrow(), "a", Duration.ZERO, "throttled");
    WheelVerificationRow first = wheels.take("a").orElseThrow();
    assertThat(first.attempts()).isEqualTo(1);
    wheels.later(first, "a", Duration.ofMinutes(1), "no answer");
    assertThat(wheels.take("a")).isEmpty();
    assertThat(wheels.waiting()).isOne();
    ask(2, 0);
    wheels.later(wheels.take("a").orElseThrow(), "a", Duration.ZERO, "no answer");
    assertThat(wheels.take("a")).map(WheelVerificationRow::attempts).contains(2);
  }

  /// Many workers at once: none gets the wheel of another, and none is left.
  @Test
  void noWheelIsLostOrDoubled() throws Exception {
    int count = 200;
    for (int i = 0; i < count; i++) {
      ask(i, i % 3);
    }
    List<Callable<List<String>>> workers = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      String name = "worker " + i;
      workers.add(() -> {
        List<String> taken = new ArrayList<>();
        for (Optional<WheelVerificationRow> next = wheels.take(name);
            next.isPresent();
            next = wheels.take(name)) {
          taken.add(next.get().sha256());
          wheels.done(
              next.get(),
              name,
              WheelToSdistStageResult.of(WheelMatchLevel.MATCH, ""),
              "",
              false,
              "");
        }
        return taken;
      });
    }
    List<String> all = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<List<String>> taken : threads.invokeAll(workers)) {
        all.addAll(taken.get());
      }
    }
    Set<String> different = new HashSet<>(all);
    assertThat(all).hasSize(count);
    assertThat(different).hasSize(count);
    assertThat(wheels.waiting()).isZero();
  }

  @Test
  void aTokenIsKnownByItsHash() {
    wheels.setToken(sha256(1));
    assertThat(wheels.knowsToken(sha256(1))).isTrue();
    assertThat(wheels.knowsToken(sha256(2))).isFalse();
    wheels.setToken(sha256(2));
    assertThat(wheels.knowsToken(sha256(1))).isFalse();
  }

  @Test
  void aServerThatEndsGivesBackItsWheel() {
    ask(1, 0);
    WheelVerificationRow wheel = wheels.take("a").orElseThrow();
    assertThat(wheels.take("b")).isEmpty();
    wheels.release("a");
    assertThat(wheels.take("b"))
        .hasValueSatisfying(again -> {
          assertThat(again.sha256()).isEqualTo(wheel.sha256());
          assertThat(again.attempts()).isOne();
        });
  }

  @Test
  void whatWasBuiltIsKeptWithItsSource() {
    wheels.ask(sha256(1), "tool", "1.0", "tool-1.0.tar.gz", 0);
    WheelVerificationRow source = wheels.take("a").orElseThrow();
    byte[] wheel = {1, 0, 2};
    wheels.built(source, "another", "tool-1.0-py3-none-any.whl", wheel);
    assertThat(wheels.builtOf("tool")).isEmpty();
    wheels.built(source, "a", "tool-1.0-py3-none-any.whl", wheel);
    WheelVerificationDatabase.Built built = wheels.builtOf("tool").getFirst();
    assertThat(built.size()).isEqualTo(3);
    assertThat(built.source()).isEqualTo(sha256(1));
    assertThat(wheels.content(built.sha256())).contains(new byte[] {1, 0, 2});
    assertThat(wheels.isWaiting(sha256(1))).isFalse();
  }

  @Test
  void aSearchTakesNoWildcards() {
    wheels.ask(sha256(1), "a-tool", "1", "a_tool-1-py3-none-any.whl", 0);
    assertThat(wheels.projects("tool", 9)).containsExactly("a-tool");
    assertThat(wheels.projects("%", 9)).isEmpty();
    assertThat(wheels.projects("a_tool", 9)).isEmpty();
  }

  @Test
  void daysSumUp() {
    ask(1, 0);
    ask(2, 0);
    wheels.done(
        wheels.take("a").orElseThrow(),
        "a",
        WheelToSdistStageResult.of(WheelMatchLevel.MATCH, ""),
        "",
        false,
        "");
    wheels.done(
        wheels.take("a").orElseThrow(),
        "a",
        WheelToSdistStageResult.of(WheelMatchLevel.DIFFERS, ""),
        "",
        false,
        "");
    assertThat(wheels.days(9).getLast())
        .satisfies(day -> {
          assertThat(day.wheels()).isEqualTo(2);
          assertThat(day.matching()).isOne();
        });
  }

  @Test
  void whatPassedUnderOlderRulesIsKeptAndVerifiedAgain() {
    List<WheelMatchLevel> results =
        List.of(WheelMatchLevel.MATCH, WheelMatchLevel.REPACKED, WheelMatchLevel.DIFFERS);
    for (int i = 0; i < 3; i++) {
      ask(i, 0);
      wheels.done(
          wheels.take("a").orElseThrow(),
          "a",
          WheelToSdistStageResult.of(results.get(i), ""),
          "",
          false,
          "{}");
    }
    wheels.history().retireBefore(FindingType.VERSION);
    assertThat(wheels.waiting()).isZero();

    wheels.history().retireBefore(FindingType.VERSION + 1);
    wheels.history().retireBefore(FindingType.VERSION + 1);

    assertThat(wheels.queue(9))
        .map(WheelVerificationRow::version)
        .containsExactlyInAnyOrder("1.0", "1.1");
    assertThat(wheels.results()).containsOnlyKeys(WheelMatchLevel.MATCH, WheelMatchLevel.DIFFERS);
    assertThat(wheels.history().of(sha256(1)))
        .singleElement()
        .extracting(VerificationHistoryStore.Entry::result, VerificationHistoryStore.Entry::report)
        .containsExactly(WheelMatchLevel.REPACKED, "{}");
  }

  @Test
  void requestedWheelsAreCountedApart() {
    ask(1, 5);
    ask(2, 0);
    wheels.done(
        wheels.take("a").orElseThrow(),
        "a",
        WheelToSdistStageResult.of(WheelMatchLevel.UNKNOWN, ""),
        "",
        true,
        "{}");
    wheels.done(
        wheels.take("a").orElseThrow(),
        "a",
        WheelToSdistStageResult.of(WheelMatchLevel.MATCH, ""),
        "",
        false,
        "{}");
    assertThat(wheels.requested().results()).isEqualTo(Map.of(WheelMatchLevel.UNKNOWN, 1L));
    assertThat(wheels.requested().withoutMatch())
        .map(WheelVerificationRow::unexplained)
        .containsExactly(true);
    assertThat(wheels.verifiedInAdvance().latest(9))
        .map(WheelVerificationRow::version)
        .containsExactly("1.2");
  }

  @Test
  void equivalentCountsOnlyOnAServerThatProvesMachineCode() {
    wheels.close();
    String place = place();
    wheels = WheelVerificationDatabase.open(place);
    finish(1, WheelMatchLevel.EQUIVALENT, MismatchOrFailureCause.COMPILER);
    finish(2, WheelMatchLevel.COMPILED, MismatchOrFailureCause.COMPILER);
    finish(3, WheelMatchLevel.COMPILED, MismatchOrFailureCause.NOT_PROVEN);
    assertThat(wheels.results()).isEqualTo(Map.of(WheelMatchLevel.COMPILED, 3L));
    assertThat(wheels.with(WheelMatchLevel.COMPILED, 9))
        .map(WheelVerificationRow::word)
        .hasSize(3)
        .containsOnly("compiled");
    assertThat(wheels.report(sha256(1)).orElseThrow()).doesNotContain("equivalent");
    wheels.close();

    wheels = WheelVerificationDatabase.open(place, true);
    assertThat(wheels.with(WheelMatchLevel.EQUIVALENT, 9))
        .map(WheelVerificationRow::version)
        .containsExactly("1.1");
    assertThat(wheels.queue(9)).map(WheelVerificationRow::version).containsExactly("1.2");
  }

  private void finish(int number, WheelMatchLevel result, MismatchOrFailureCause cause) {
    ask(number, 0);
    WheelVerificationRow wheel = wheels.take("a").orElseThrow();
    WheelToSdistStageResult outcome =
        WheelToSdistStageResult.of(result, "", List.of(cause), List.of(), List.of());
    wheels.done(
        wheel,
        "a",
        outcome,
        "",
        false,
        WheelVerificationResultJson.write(WheelVerificationResult.of(wheel.artifact(), outcome)));
  }

  @Test
  void aDatabaseOfVersionFourKeepsItsNotes() {
    String place = place();
    try (WheelVerificationDatabase earlier = WheelVerificationDatabase.open(place)) {
      for (String summary :
          List.of(
              "passes with notes; otherwise the same",
              "inert files differ; the same",
              "the same")) {
        earlier.ask(sha256(summary.length()), "tool", "1", "tool-1-py3-none-any.whl", 0);
        earlier.done(
            earlier.take("a").orElseThrow(),
            "a",
            WheelToSdistStageResult.of(WheelMatchLevel.REPACKED, ""),
            summary,
            false,
            "{}");
      }
      assertThat(earlier.of("tool")).noneMatch(WheelVerificationRow::noted);
    }
    int[] _ =
        Jdbi.create(place.startsWith("jdbc:") ? place : "jdbc:sqlite:" + place)
            .withHandle(handle ->
                handle
                    .createScript(
                        """
                        alter table wheel drop column noted;
                        alter table wheel drop column other_instructions;
                        alter table history drop column noted;
                        delete from flyway_schema_history where version = '5';
                        """)
                    .execute());
    try (WheelVerificationDatabase migrated = WheelVerificationDatabase.open(place)) {
      assertThat(migrated.of("tool"))
          .hasSize(3)
          .filteredOn(wheel -> !wheel.noted())
          .map(WheelVerificationRow::summary)
          .containsExactly("the same");
    }
  }
}
