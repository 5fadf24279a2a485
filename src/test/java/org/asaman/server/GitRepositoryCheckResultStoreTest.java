package org.asaman.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.IndexProjectPage;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GitRepositoryCheckResultStoreTest {
  private static final String SHA256 = "%064x".formatted(1);
  private static final Optional<GitRepositoryCheckResult.SourceRevision> SOURCE =
      Optional.of(
          new GitRepositoryCheckResult.SourceRevision(
              "https://code.test/tool",
              GitRepositoryCheckResult.RepositoryUrlSource.METADATA,
              Optional.of("a".repeat(40)),
              Optional.empty(),
              Optional.of("main"),
              ""));
  @TempDir Path tempDir;

  private static Collection<String> findRejectionReasons(
      WheelVerificationDatabase database, boolean isRepositoryRequired) {
    StoredWheelVerification row = database.findByProject("tool").getFirst();
    DistributionFile file =
        new DistributionFile(
            "tool-1.0-py3-none-any.whl",
            row.isSdist()
                ? WheelVerificationDatabase.LocallyBuiltWheel.PLACEHOLDER_URL
                : URI.create("file:/tool"),
            List.of(new Hash("sha256", SHA256)));
    return new UnverifiedWheelAndSdistFinder(
            new VerificationPolicy(
                WheelMatchLevel.MATCH,
                VerificationConfig.NONE.withFlagIf(
                    BooleanVerificationSetting.REPOSITORY, isRepositoryRequired)),
            _ -> Optional.empty())
            .findFailures(
                new IndexProjectPage(
                    ProjectName.of("tool"), "here", List.of(file), Optional.empty()),
                Map.of(SHA256, row))
            .values()
            .stream()
            .map(UnverifiedWheelAndSdistFinder.Failure::reason)
            .toList();
  }

  private static void completeNextJob(
      WheelVerificationDatabase database, Optional<GitRepositoryCheckResult> outcome) {
    StoredWheelVerification wheel = database.claimNext("a").orElseThrow();
    database.repositoryResultStore().saveResult(wheel, "a", outcome);
    database.saveResult(
        wheel, "a", WheelToSdistComparisonResult.of(WheelMatchLevel.MATCH, ""), "", false, "{}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tool-1.0-py3-none-any.whl", "tool-1.0.tar.gz"})
  void treatsWheelAsUnverifiedUntilGitCheckPasses(String filename) {
    try (WheelVerificationDatabase database =
        WheelVerificationDatabase.open(tempDir.resolve("asaman.db").toString(), false)) {
      database.enqueue(SHA256, "tool", "1.0", filename, 1);
      completeNextJob(database, Optional.empty());
      assertThat(findRejectionReasons(database, true))
          .singleElement()
          .asString()
          .contains("not verified yet");

      database.repositoryResultStore().queueUnchecked();
      completeNextJob(
          database,
          Optional.of(
              new GitRepositoryCheckResult(
                  SOURCE,
                  List.of(
                      new GitRepositoryCheckResult.RepositoryProblem(
                          GitRepositoryCheckResult.ProblemReason.NOT_ON_BRANCH, "")),
                  List.of(),
                  List.of(),
                  Optional.empty())));
      assertThat(findRejectionReasons(database, true))
          .containsExactly("repository-differs: the commit is on no branch of the repository");
      assertThat(findRejectionReasons(database, false)).isEmpty();
      assertThat(database.findNonMatching(/* requested= */ true)).hasSize(1);
      assertThat(
              ProjectVerificationStatus.of("tool", database.findByProject("tool"))
                  .newestReleaseMatches())
          .isFalse();

      assertThat(database.requeueIfFinished(SHA256)).isTrue();
      completeNextJob(
          database,
          Optional.of(
              new GitRepositoryCheckResult(
                  SOURCE, List.of(), List.of(), List.of(), Optional.empty())));
      database.repositoryResultStore().queueUnchecked();
      assertThat(database.countPending()).isZero();
      assertThat(findRejectionReasons(database, true)).isEmpty();
      assertThat(database.findNonMatching(/* requested= */ true)).isEmpty();

      database.repositoryResultStore().scheduleRetry(database.findByProject("tool").getFirst());
      assertThat(database.countPending()).isOne();
      assertThat(database.claimNext("a")).isEmpty();
    }
  }
}
