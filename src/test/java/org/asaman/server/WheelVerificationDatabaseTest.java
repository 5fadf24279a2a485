package org.asaman.server;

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
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.json.WheelVerificationResultJson;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.jdbi.v3.core.Jdbi;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the server's job queue and stored verification results. Subclasses run these tests against
/// SQLite and PostgreSQL.
abstract class WheelVerificationDatabaseTest {
  private WheelVerificationDatabase database;

  /// Returns the file path or JDBC URL of an empty database for the current test.
  abstract String createDatabaseLocation();

  @BeforeEach
  void setUp() {
    database = WheelVerificationDatabase.open(createDatabaseLocation(), false);
  }

  @AfterEach
  void tearDown() {
    database.close();
  }

  private static String fakeSha256(int number) {
    return "%064x".formatted(number);
  }

  private void enqueueWheel(int number, int priority) {
    database.enqueue(
        fakeSha256(number),
        "tool",
        "1." + number,
        "tool-1." + number + "-py3-none-any.whl",
        priority);
  }

  @Test
  void dequeuesEachWheelOnceInPriorityOrder() {
    enqueueWheel(1, 0);
    enqueueWheel(2, 5);
    enqueueWheel(1, 0);
    enqueueWheel(3, 1);
    enqueueWheel(3, 9);
    assertThat(database.claimNext("a")).map(StoredWheelVerification::version).contains("1.3");
    assertThat(database.claimNext("b")).map(StoredWheelVerification::version).contains("1.2");
    assertThat(database.claimNext("c")).map(StoredWheelVerification::version).contains("1.1");
    assertThat(database.claimNext("d")).isEmpty();
  }

  /// If the database connection breaks just after a worker claims a job, the worker never receives
  /// the job. Its next poll must return that job again.
  @Test
  void returnsUnfinishedJobWhenSameWorkerPollsAgain() {
    enqueueWheel(1, 0);
    assertThat(database.claimNext("a")).isPresent();
    database.saveHeartbeat("a");
    assertThat(database.claimNext("b")).isEmpty();
    assertThat(database.claimNext("a")).map(StoredWheelVerification::attempts).contains(2);
  }

  @Test
  void doesNotRequeueWheelWithStoredResult() {
    enqueueWheel(1, 0);
    StoredWheelVerification wheel = database.claimNext("a").orElseThrow();
    database.saveResult(
        wheel,
        "a",
        WheelToSdistComparisonResult.of(WheelMatchLevel.DIFFERS, ""),
        "\0" + "x".repeat(5000),
        false,
        "{}");
    enqueueWheel(1, 9);
    assertThat(database.claimNext("a")).isEmpty();
    StoredWheelVerification storedRow = database.findByProject("tool").getFirst();
    assertThat(storedRow.result()).contains(WheelMatchLevel.DIFFERS);
    assertThat(storedRow.summary()).hasSize(1000);
    assertThat(database.findReportJson(fakeSha256(1))).contains("{}");
    assertThat(database.countByResult())
        .containsExactly(java.util.Map.entry(WheelMatchLevel.DIFFERS, 1L));
  }

  @Test
  void ignoresResultOfCancelledJob() {
    enqueueWheel(1, 0);
    StoredWheelVerification wheel = database.claimNext("a").orElseThrow();
    assertThat(database.cancel(fakeSha256(1))).isTrue();
    assertThat(database.cancel(fakeSha256(1))).isFalse();
    database.saveResult(
        wheel, "a", WheelToSdistComparisonResult.of(WheelMatchLevel.MATCH, ""), "", false, "{}");
    assertThat(database.findByProject("tool").getFirst().result()).isEmpty();
    assertThat(database.requeueIfFinished(fakeSha256(1))).isTrue();
    assertThat(database.claimNext("b")).isPresent();
  }

  @Test
  void retriesFailedJobAfterDelay() {
    enqueueWheel(1, 0);
    database.postpone(database.claimNext("a").orElseThrow(), "a", Duration.ZERO, "throttled");
    StoredWheelVerification firstAttempt = database.claimNext("a").orElseThrow();
    assertThat(firstAttempt.attempts()).isEqualTo(1);
    database.retryLater(firstAttempt, "a", Duration.ofMinutes(1), "no answer");
    assertThat(database.claimNext("a")).isEmpty();
    assertThat(database.countPending()).isOne();
    enqueueWheel(2, 0);
    database.retryLater(database.claimNext("a").orElseThrow(), "a", Duration.ZERO, "no answer");
    assertThat(database.claimNext("a")).map(StoredWheelVerification::attempts).contains(2);
  }

  @Test
  void assignsEachJobExactlyOnceToConcurrentWorkers() throws Exception {
    int count = 200;
    for (int i = 0; i < count; i++) {
      enqueueWheel(i, i % 3);
    }
    List<Callable<List<String>>> workers = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      String name = "worker " + i;
      workers.add(() -> {
        List<String> claimedHashes = new ArrayList<>();
        for (Optional<StoredWheelVerification> next = database.claimNext(name);
            next.isPresent();
            next = database.claimNext(name)) {
          claimedHashes.add(next.get().sha256());
          database.saveResult(
              next.get(),
              name,
              WheelToSdistComparisonResult.of(WheelMatchLevel.MATCH, ""),
              "",
              false,
              "");
        }
        return claimedHashes;
      });
    }
    List<String> allClaimedHashes = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<List<String>> claimedHashes : threads.invokeAll(workers)) {
        allClaimedHashes.addAll(claimedHashes.get());
      }
    }
    Set<String> distinctHashes = new HashSet<>(allClaimedHashes);
    assertThat(allClaimedHashes).hasSize(count);
    assertThat(distinctHashes).hasSize(count);
    assertThat(database.countPending()).isZero();
  }

  @Test
  void invalidatesOldApiTokenWhenNewOneIsSet() {
    database.setTokenHash(fakeSha256(1));
    assertThat(database.hasTokenHash(fakeSha256(1))).isTrue();
    assertThat(database.hasTokenHash(fakeSha256(2))).isFalse();
    database.setTokenHash(fakeSha256(2));
    assertThat(database.hasTokenHash(fakeSha256(1))).isFalse();
  }

  @Test
  void requeuesJobReleasedByWorker() {
    enqueueWheel(1, 0);
    StoredWheelVerification wheel = database.claimNext("a").orElseThrow();
    assertThat(database.claimNext("b")).isEmpty();
    database.releaseClaimedWheels("a");
    assertThat(database.claimNext("b"))
        .hasValueSatisfying(reclaimedJob -> {
          assertThat(reclaimedJob.sha256()).isEqualTo(wheel.sha256());
          assertThat(reclaimedJob.attempts()).isOne();
        });
  }

  @Test
  void recordsWhichSdistEachWheelWasBuiltFrom() {
    database.enqueue(fakeSha256(1), "tool", "1.0", "tool-1.0.tar.gz", 0);
    StoredWheelVerification source = database.claimNext("a").orElseThrow();
    byte[] wheel = {1, 0, 2};
    database.saveBuiltWheel(source, "another", "tool-1.0-py3-none-any.whl", wheel);
    assertThat(database.findBuiltWheels("tool")).isEmpty();
    database.saveBuiltWheel(source, "a", "tool-1.0-py3-none-any.whl", wheel);
    WheelVerificationDatabase.LocallyBuiltWheel builtWheel =
        database.findBuiltWheels("tool").getFirst();
    assertThat(builtWheel.size()).isEqualTo(3);
    assertThat(builtWheel.sdistSha256()).isEqualTo(fakeSha256(1));
    assertThat(database.findBuiltWheelContent(builtWheel.sha256())).contains(new byte[] {1, 0, 2});
    assertThat(database.isRunningOrDue(fakeSha256(1))).isFalse();
  }

  @Test
  void treatsSqlWildcardsLiterallyInProjectSearch() {
    database.enqueue(fakeSha256(1), "a-tool", "1", "a_tool-1-py3-none-any.whl", 0);
    assertThat(database.searchProjectNames("tool", 9)).containsExactly("a-tool");
    assertThat(database.searchProjectNames("%", 9)).isEmpty();
    assertThat(database.searchProjectNames("a_tool", 9)).isEmpty();
  }

  @Test
  void aggregatesResultsPerDay() {
    enqueueWheel(1, 0);
    enqueueWheel(2, 0);
    database.saveResult(
        database.claimNext("a").orElseThrow(),
        "a",
        WheelToSdistComparisonResult.of(WheelMatchLevel.MATCH, ""),
        "",
        false,
        "");
    database.saveResult(
        database.claimNext("a").orElseThrow(),
        "a",
        WheelToSdistComparisonResult.of(WheelMatchLevel.DIFFERS, ""),
        "",
        false,
        "");
    assertThat(database.computeDailyTotals(9).getLast())
        .satisfies(day -> {
          assertThat(day.wheelCount()).isEqualTo(2);
          assertThat(day.matchingCount()).isOne();
        });
  }

  @Test
  void requeuesPassedWheelsWhenVerificationRulesChange() {
    List<WheelMatchLevel> results =
        List.of(WheelMatchLevel.MATCH, WheelMatchLevel.REPACKED, WheelMatchLevel.DIFFERS);
    for (int i = 0; i < 3; i++) {
      enqueueWheel(i, 0);
      database.saveResult(
          database.claimNext("a").orElseThrow(),
          "a",
          WheelToSdistComparisonResult.of(results.get(i), ""),
          "",
          false,
          "{}");
    }
    database.historyStore().archiveOutdatedResults(FindingType.RULES_VERSION);
    assertThat(database.countPending()).isZero();

    database.historyStore().archiveOutdatedResults(FindingType.RULES_VERSION + 1);
    database.historyStore().archiveOutdatedResults(FindingType.RULES_VERSION + 1);

    assertThat(database.findPending(9))
        .map(StoredWheelVerification::version)
        .containsExactlyInAnyOrder("1.0", "1.1");
    assertThat(database.countByResult())
        .containsOnlyKeys(WheelMatchLevel.MATCH, WheelMatchLevel.DIFFERS);
    assertThat(database.historyStore().findBySha256(fakeSha256(1)))
        .singleElement()
        .extracting(
            VerificationHistoryStore.ArchivedResult::result,
            VerificationHistoryStore.ArchivedResult::reportJson)
        .containsExactly(WheelMatchLevel.REPACKED, "{}");
  }

  @Test
  void separatesWheelsThatUsersRequestedFromOtherWheels() {
    enqueueWheel(1, 5);
    enqueueWheel(2, 0);
    database.saveResult(
        database.claimNext("a").orElseThrow(),
        "a",
        WheelToSdistComparisonResult.of(WheelMatchLevel.UNKNOWN, ""),
        "",
        true,
        "{}");
    database.saveResult(
        database.claimNext("a").orElseThrow(),
        "a",
        WheelToSdistComparisonResult.of(WheelMatchLevel.MATCH, ""),
        "",
        false,
        "{}");
    assertThat(database.countByResult(/* requested= */ true))
        .isEqualTo(Map.of(WheelMatchLevel.UNKNOWN, 1L));
    assertThat(database.findNonMatching(/* requested= */ true))
        .map(StoredWheelVerification::quickCheckFailed)
        .containsExactly(true);
    assertThat(database.findRecentlyFinished(/* requested= */ false, 9))
        .map(StoredWheelVerification::version)
        .containsExactly("1.2");
  }

  @Test
  void hidesMachineCodeComparisonResultsWhenFeatureIsDisabled() {
    database.close();
    String databaseLocation = createDatabaseLocation();
    database = WheelVerificationDatabase.open(databaseLocation, false);
    enqueueAndComplete(1, WheelMatchLevel.EQUIVALENT, VerificationResultCause.COMPILER);
    enqueueAndComplete(2, WheelMatchLevel.COMPILED, VerificationResultCause.COMPILER);
    enqueueAndComplete(3, WheelMatchLevel.COMPILED, VerificationResultCause.NOT_PROVEN);
    assertThat(database.countByResult()).isEqualTo(Map.of(WheelMatchLevel.COMPILED, 3L));
    assertThat(database.findByResult(WheelMatchLevel.COMPILED, 9))
        .map(StoredWheelVerification::statusLabel)
        .hasSize(3)
        .containsOnly("compiled");
    assertThat(database.findReportJson(fakeSha256(1)).orElseThrow()).doesNotContain("equivalent");
    database.close();

    database = WheelVerificationDatabase.open(databaseLocation, true);
    assertThat(database.findByResult(WheelMatchLevel.EQUIVALENT, 9))
        .map(StoredWheelVerification::version)
        .containsExactly("1.1");
    assertThat(database.findPending(9))
        .map(StoredWheelVerification::version)
        .containsExactly("1.2");
  }

  private void enqueueAndComplete(
      int number, WheelMatchLevel result, VerificationResultCause cause) {
    enqueueWheel(number, 0);
    StoredWheelVerification wheel = database.claimNext("a").orElseThrow();
    WheelToSdistComparisonResult outcome =
        WheelToSdistComparisonResult.of(result, "", List.of(cause), List.of(), List.of());
    database.saveResult(
        wheel,
        "a",
        outcome,
        "",
        false,
        WheelVerificationResultJson.serialize(WheelVerificationResult.of(wheel.fileId(), outcome)));
  }

  @Test
  void migratesStoredResultsFromSchemaVersion4() {
    String databaseLocation = createDatabaseLocation();
    try (WheelVerificationDatabase oldDatabase =
        WheelVerificationDatabase.open(databaseLocation, false)) {
      for (String summary :
          List.of(
              "passes with notes; otherwise the same",
              "inert files differ; the same",
              "the same")) {
        oldDatabase.enqueue(
            fakeSha256(summary.length()), "tool", "1", "tool-1-py3-none-any.whl", 0);
        oldDatabase.saveResult(
            oldDatabase.claimNext("a").orElseThrow(),
            "a",
            WheelToSdistComparisonResult.of(WheelMatchLevel.REPACKED, ""),
            summary,
            false,
            "{}");
      }
      assertThat(oldDatabase.findByProject("tool"))
          .noneMatch(StoredWheelVerification::passesWithMinorFindings);
    }
    int[] _ =
        Jdbi.create(
                databaseLocation.startsWith("jdbc:")
                    ? databaseLocation
                    : "jdbc:sqlite:" + databaseLocation)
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
    try (WheelVerificationDatabase migratedDatabase =
        WheelVerificationDatabase.open(databaseLocation, false)) {
      assertThat(migratedDatabase.findByProject("tool"))
          .hasSize(3)
          .filteredOn(wheel -> !wheel.passesWithMinorFindings())
          .map(StoredWheelVerification::summary)
          .containsExactly("the same");
    }
  }
}
