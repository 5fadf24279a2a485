package org.asaman.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.check.result.UpdateCheckResult;
import org.asaman.check.result.UpdateDescription;
import org.asaman.check.result.VerificationScope;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.policy.VerificationPolicy;
import org.asaman.check.result.policy.VerificationRunResult;
import org.asaman.check.result.policy.WheelVerificationVerdict;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.FindingFingerprint;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.GitRepositoryCheckResult;
import org.asaman.gate.facts.GitRepositoryCheckResult.RepositoryUrlSource;
import org.asaman.gate.facts.GitRepositoryCheckResult.SourceRevision;
import org.asaman.gate.facts.Observation;
import org.asaman.gate.facts.UpdateIdentity;
import org.asaman.gate.facts.VerificationFinding;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;
import org.asaman.report.VerificationReport;
import org.junit.jupiter.api.Test;

final class AcceptFindingsPromptTest {
  private static final String HASH = "1".repeat(64);

  private static VerificationFinding finding(FindingType type, String path, String sourceHash) {
    return new VerificationFinding(type, path, true, !sourceHash.isEmpty(), List.of())
        .withFingerprint(new FindingFingerprint(path, HASH, sourceHash));
  }

  /// Returns the verdict on an update that these findings stop.
  private static WheelVerificationVerdict evaluate(
      List<AcceptedFinding> accepted, VerificationFinding... findings) {
    GitRepositoryCheckResult changes =
        new GitRepositoryCheckResult(
            Optional.of(
                new SourceRevision(
                    "https://example.org/demo",
                    RepositoryUrlSource.METADATA,
                    Optional.of("3".repeat(40)),
                    Optional.of("v1.1"),
                    Optional.of("main"),
                    "")),
            List.of(),
            List.of(),
            List.of(),
            Optional.of(new GitRepositoryCheckResult.ComparedFile("demo-1.1.tar.gz", HASH)));
    var release = new AcceptedFinding.LockedRelease(Version.parse("1.1"), HASH);
    UpdateCheckResult update =
        new UpdateCheckResult(
            Optional.of(Version.parse("1.0")),
            changes,
            Optional.empty(),
            Stream.of(findings)
                .map(finding ->
                    Observation.ofFile(
                        "demo-1.1.tar.gz", finding.path(), Set.of(Fact.DIFFERS), finding))
                .toList(),
            List.of(),
            /* sourceDiffers= */ true,
            /* coversQuickCheck= */ false,
            UpdateDescription.ofUnread(false),
            Optional.of(new UpdateIdentity(release, release, /* isSelfBuilt= */ false)));
    return VerificationPolicy.of(
            Optional.empty(), VerificationConfig.NONE.withAcceptedFindings(accepted))
        .evaluate(
            WheelVerificationResult.of(
                    DistributionFileId.of(WheelName.parse("demo-1.1-py3-none-any.whl"), HASH),
                    WheelToSdistComparisonResult.of(WheelMatchLevel.MATCH, ""))
                .withUpdateFrom(Map.of(Release.parse("demo==1.1"), update)));
  }

  @Test
  void suggestsNoPatternForAnUpdateButTakesTheUsersOwn() {
    WheelVerificationVerdict verdict =
        evaluate(List.of(), finding(FindingType.NOT_IN_COMMIT, "demo/data/a.dat", ""));
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(output, true, UTF_8);
    VerificationReport report =
        VerificationReport.of(new VerificationRunResult(List.of(verdict), VerificationScope.NONE));

    List<AcceptedFinding> accepted =
        new AcceptFindingsPrompt(
                new Console(Map.of(), stream, stream),
                new BufferedReader(new StringReader("p\n\np\ndemo/data/*\ngenerated\n")))
            .promptForPackages(
                AcceptFindingsPrompt.PackageViolations.fromReport(report).stream().toList(),
                _ -> {});

    assertThat(output.toString(UTF_8)).contains("Pattern: ").doesNotContain("*.dat");
    assertThat(accepted)
        .extracting(AcceptedFinding::subject)
        .containsExactly(new AcceptedFinding.Paths(new PathGlob("demo/data/*")));
    assertThat(
            evaluate(accepted, finding(FindingType.NOT_IN_COMMIT, "demo/data/b.bin", "")).fails())
        .isFalse();
    for (VerificationFinding finding :
        List.of(
            finding(FindingType.NEW_IN_UPDATE, "demo/data/a.py", ""),
            finding(FindingType.NEW_IN_UPDATE, "demo/index.bin", ""),
            finding(FindingType.NOT_IN_COMMIT, "demo/data/a.pth", ""),
            finding(FindingType.CHANGED_SINCE_COMMIT, "demo/data/a.dat", "2".repeat(64)))) {
      assertThat(evaluate(accepted, finding).fails()).isTrue();
    }
  }
}
