package org.asaman.apps.serve;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexProjectPage;
import org.asaman.formats.config.BooleanVerificationSetting;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.proof.model.GitRepositoryCheckResult;
import org.asaman.proof.model.WheelMatchLevel;
import org.asaman.proof.model.WheelToSdistStageResult;
import org.asaman.proof.policy.VerificationPolicy;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GitRepositoryCheckResultStoreTest {
  private static final String SHA256 = "%064x".formatted(1);
  private static final Optional<GitRepositoryCheckResult.Source> SOURCE =
      Optional.of(
          new GitRepositoryCheckResult.Source(
              "https://code.test/tool",
              GitRepositoryCheckResult.ClaimedBy.METADATA,
              Optional.of("a".repeat(40)),
              Optional.empty(),
              Optional.of("main"),
              ""));
  @TempDir Path folder;

  private static Collection<String> objections(WheelVerificationDatabase wheels, boolean required) {
    WheelVerificationRow known = wheels.of("tool").getFirst();
    DistributionFile file =
        new DistributionFile(
            "tool-1.0-py3-none-any.whl",
            known.isSource() ? WheelVerificationDatabase.Built.PLACE : URI.create("file:/tool"),
            List.of(new Hash("sha256", SHA256)));
    return new UnverifiedDistributionFinder(
            new VerificationPolicy(
                WheelMatchLevel.MATCH,
                VerificationConfig.NONE.withFlagIf(
                    BooleanVerificationSetting.REPOSITORY, required)),
            _ -> Optional.empty())
        .objections(
            new IndexProjectPage(ProjectName.of("tool"), "here", List.of(file), Optional.empty()),
            Map.of(SHA256, known))
        .values();
  }

  private static void finish(
      WheelVerificationDatabase wheels, Optional<GitRepositoryCheckResult> outcome) {
    WheelVerificationRow wheel = wheels.take("a").orElseThrow();
    wheels.repositories().keep(wheel, "a", outcome);
    wheels.done(wheel, "a", WheelToSdistStageResult.of(WheelMatchLevel.MATCH, ""), "", false, "{}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tool-1.0-py3-none-any.whl", "tool-1.0.tar.gz"})
  void aMatchIsNotEnoughOnceTheRepositoryIsRequired(String filename) {
    try (WheelVerificationDatabase wheels =
        WheelVerificationDatabase.open(folder.resolve("asaman.db").toString())) {
      wheels.ask(SHA256, "tool", "1.0", filename, 1);
      finish(wheels, Optional.empty());
      assertThat(objections(wheels, true)).singleElement().asString().contains("not verified yet");

      wheels.repositories().queueUnchecked();
      finish(
          wheels,
          Optional.of(
              new GitRepositoryCheckResult(
                  SOURCE,
                  List.of(
                      new GitRepositoryCheckResult.Obstacle(
                          GitRepositoryCheckResult.Reason.NOT_ON_BRANCH, "")),
                  List.of(),
                  List.of(),
                  Optional.empty())));
      assertThat(objections(wheels, true))
          .containsExactly("repository-differs: the commit is on no branch");
      assertThat(objections(wheels, false)).isEmpty();
      assertThat(wheels.requested().withoutMatch()).hasSize(1);
      assertThat(ProjectVerificationStatus.of("tool", wheels.of("tool")).isGood()).isFalse();

      assertThat(wheels.again(SHA256)).isTrue();
      finish(
          wheels,
          Optional.of(
              new GitRepositoryCheckResult(
                  SOURCE, List.of(), List.of(), List.of(), Optional.empty())));
      wheels.repositories().queueUnchecked();
      assertThat(wheels.waiting()).isZero();
      assertThat(objections(wheels, true)).isEmpty();
      assertThat(wheels.requested().withoutMatch()).isEmpty();

      wheels.repositories().retry(wheels.of("tool").getFirst());
      assertThat(wheels.waiting()).isOne();
      assertThat(wheels.take("a")).isEmpty();
    }
  }
}
