package org.asaman.gate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.AcceptedFinding;
import org.asaman.formats.config.AcceptedFinding.Check;
import org.asaman.formats.config.AcceptedFinding.LockedRelease;
import org.asaman.formats.config.GitRepositoryConfig;
import org.asaman.formats.config.PathGlob;
import org.asaman.formats.config.VerificationConfig;
import org.asaman.formats.config.VerificationConfig.AllowEntry;
import org.asaman.formats.config.VerificationResultLabel;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.Fact;
import org.asaman.gate.facts.FindingFingerprint;
import org.asaman.gate.facts.FindingType;
import org.asaman.gate.facts.Observation;
import org.asaman.gate.facts.VerificationFinding;
import org.junit.jupiter.api.Test;

final class GateTest {
  private static final String HASH = "a".repeat(64);
  private static final ProjectName NAME = ProjectName.of("demo");
  private static final LockedRelease RELEASE = new LockedRelease(Version.parse("1.1"), HASH);
  private static final JudgedWheel WHEEL =
      new JudgedWheel(
          DistributionFileId.of(WheelName.parse("demo-1.1-py3-none-any.whl"), HASH),
          /* isOwnBuild= */ false,
          /* isDirectReference= */ false,
          /* matchesSdist= */ false,
          Optional.empty(),
          Optional.empty());
  private static final AllowEntry ALLOW_RELEASE =
      new AllowEntry(
          NAME,
          Optional.of(RELEASE.version()),
          VerificationResultLabel.REPOSITORY_DIFFERS,
          Optional.empty(),
          "read",
          List.of());

  private static Observation file(String path, Fact... facts) {
    return Observation.ofFile(
        "demo.whl",
        path,
        Set.of(facts),
        VerificationFinding.of(FindingType.NOT_IN_COMMIT, path)
            .withFingerprint(new FindingFingerprint(path, HASH, "")));
  }

  private static Observation aspect(Fact... facts) {
    return Observation.of(Set.of(facts));
  }

  private static AcceptedFinding accept(AcceptedFinding.Subject subject) {
    return new AcceptedFinding(NAME, Check.REPOSITORY, subject, "", "read");
  }

  private static AllowEntry allowPaths(String pattern) {
    return new AllowEntry(
        NAME,
        Optional.empty(),
        VerificationResultLabel.GENERATED,
        Optional.empty(),
        "read",
        List.of(new PathGlob(pattern)));
  }

  /// Returns the verdicts on the files and then on the release, each as an outcome and a reason.
  private static List<String> decide(
      boolean isStrict,
      List<AcceptedFinding> accepted,
      List<AllowEntry> allowed,
      Observation... observations) {
    VerificationConfig config =
        new VerificationConfig(
            Optional.empty(),
            Set.of(),
            false,
            Optional.empty(),
            allowed,
            GitRepositoryConfig.NONE,
            accepted);
    Map<Boolean, List<Observation>> byIsFile =
        Stream.of(observations).collect(Collectors.partitioningBy(seen -> !seen.path().isEmpty()));
    return new Gate(WHEEL, isStrict, Waiver.readAll(config, "demo"))
            .decideRelease(
                byIsFile.get(true),
                byIsFile.get(false),
                seen ->
                    Optional.of(
                        new WaiverKey(
                            Check.REPOSITORY,
                            seen.path().isEmpty()
                                ? new AcceptedFinding.Cause("cause", "", "")
                                : new AcceptedFinding.File(seen.path(), HASH, ""),
                            "demo.whl",
                            seen.finding(),
                            Optional.of(RELEASE),
                            Set.of(VerificationResultLabel.REPOSITORY_DIFFERS),
                            HASH)))
            .stream()
            .map(verdict -> verdict.outcome().name() + " " + verdict.reason())
            .toList();
  }

  @Test
  void letsNoWaiverCoverAnError() {
    List<AcceptedFinding> accepted =
        List.of(accept(RELEASE), accept(new AcceptedFinding.Cause("cause", "", "")));

    assertThat(
            decide(
                false,
                accepted,
                List.of(ALLOW_RELEASE),
                aspect(Fact.HOST_DID_NOT_ANSWER),
                aspect(Fact.CHECK_FAILED),
                aspect(Fact.HAS_OLDER_COMMIT)))
        .containsExactly("ERROR unreachable", "ERROR unreadable", "PASSED accepted");
  }

  @Test
  void passesOnlyContentThatTheUserHasSeen() {
    List<AcceptedFinding> accepted =
        List.of(
            accept(new AcceptedFinding.File("a.py", HASH, "")),
            accept(new AcceptedFinding.File("b.py", "b".repeat(64), "")),
            accept(new AcceptedFinding.Paths(new PathGlob("*.js"))));

    assertThat(
            decide(
                false,
                accepted,
                List.of(),
                file("a.py", Fact.DIFFERS),
                file("b.py", Fact.DIFFERS),
                file("c.js", Fact.DIFFERS)))
        .containsExactly("PASSED accepted", "STOPPED unexplained", "UNCHECKED pattern");
  }

  @Test
  void readsThePatternsOfBothFilesAlike() {
    Observation[] files = {file("a.js", Fact.DIFFERS), file("a.pth", Fact.DIFFERS)};

    assertThat(decide(false, List.of(), List.of(allowPaths("a.*")), files))
        .isEqualTo(
            decide(
                false,
                List.of(accept(new AcceptedFinding.Paths(new PathGlob("a.*")))),
                List.of(),
                files))
        .containsExactly("UNCHECKED pattern", "STOPPED unexplained");
  }

  @Test
  void acceptsWithAReleaseOnlyWhatCanStopIt() {
    assertThat(
            decide(
                false,
                List.of(accept(RELEASE)),
                List.of(),
                file("a.py", Fact.DIFFERS),
                file("a.so", Fact.MACHINE_CODE, Fact.HAD_MACHINE_CODE)))
        .containsExactly("PASSED accepted", "UNCHECKED machine-code");
    assertThat(decide(false, List.of(accept(RELEASE)), List.of(), aspect(Fact.HAS_NO_FILE)))
        .containsExactly("UNCHECKED missing-file");
    assertThat(
            decide(
                false,
                List.of(accept(new LockedRelease(RELEASE.version(), "b".repeat(64)))),
                List.of(),
                file("a.py", Fact.DIFFERS)))
        .containsExactly("STOPPED unexplained");
  }

  @Test
  void missesTheAttestationOfAFileThatOnlyAPatternCovers() {
    Observation[] update = {file("a.js", Fact.DIFFERS), aspect(Fact.LOST_ATTESTATION)};

    assertThat(decide(false, List.of(), List.of(allowPaths("*.js")), update))
        .containsExactly("UNCHECKED pattern", "STOPPED lost-attestation");
    assertThat(
            decide(
                false,
                List.of(accept(new AcceptedFinding.File("a.js", HASH, ""))),
                List.of(),
                update))
        .containsExactly("PASSED accepted", "PASSED commit");
  }

  @Test
  void failsMoreWithStrict() {
    Observation[] update = {
      file("a.js", Fact.WAS_GENERATED, Fact.CAN_DO_NOTHING_NEW), aspect(Fact.CHECK_IS_POSTPONED)
    };

    assertThat(decide(false, List.of(), List.of(), update))
        .containsExactly("UNCHECKED generated", "UNCHECKED unreachable");
    assertThat(decide(true, List.of(), List.of(), update))
        .containsExactly("STOPPED generated", "ERROR unreachable");
  }
}
