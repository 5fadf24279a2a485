package org.asaman.proof.evidence;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.asaman.engine.index.IndexConfiguration;
import org.asaman.engine.index.IndexOptionsFixture;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.plan.buildrecord.ExpectedBuildInputs;
import org.asaman.engine.plan.packagemanager.PackageManagerBuildConfig;
import org.asaman.engine.service.event.ProgressEvent;
import org.asaman.formats.config.TrustedBuildersConfig;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.evidence.SlsaProvenance.Kind;
import org.asaman.proof.model.TrustedBuilderVotes;
import org.asaman.proof.model.TrustedBuilderVotes.Vote;
import org.asaman.proof.model.VerificationStrictness;
import org.asaman.proof.model.WheelMatchLevel;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// What trusted builders say of a wheel, and all that does not count. `BadBundles` made the
/// fixtures.
final class TrustedBuilderVoteCollectorTest {
  private static final Path FIXTURES = fixtures();

  @TempDir Path folder;

  private VerifyingKey key;
  private VerifyingKey other;
  private final List<ProgressEvent> events = new java.util.ArrayList<>();

  private static Path fixtures() {
    try {
      return Path.of(
              Objects.requireNonNull(
                      TrustedBuilderVoteCollectorTest.class.getResource("builder.pem"))
                  .toURI())
          .resolveSibling("");
    } catch (java.net.URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  @BeforeEach
  void read() {
    key = SigningKey.readVerifyingKey(FIXTURES.resolve("builder.pem"), () -> new char[0]);
    other = SigningKey.readVerifyingKey(FIXTURES.resolve("other.pem"), () -> new char[0]);
  }

  /// Their paths: `KIND/CODE/WHAT.json`.
  static List<String> refused() throws IOException {
    try (Stream<Path> files = Files.walk(FIXTURES)) {
      return files
          .map(file -> FIXTURES.relativize(file).toString())
          .filter(name -> name.matches("[a-z]+/(?!good/).*\\.json"))
          .sorted()
          .toList();
    }
  }

  @Test
  void thereAreEnoughBadOnes() throws IOException {
    assertThat(refused()).hasSizeGreaterThanOrEqualTo(80);
  }

  @ParameterizedTest
  @MethodSource("refused")
  void aBadStatementIsRefusedWithItsOwnCode(String name) throws IOException {
    String[] parts = name.split("/");
    Kind kind = parts[0].equals("build") ? Kind.BUILD : Kind.REBUILD;
    Vote vote = vote(kind, Files.readAllBytes(FIXTURES.resolve(name)));
    assertThat(vote.what()).endsWith("(" + parts[1] + ")");
    assertThat(vote.result()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void aGoodStatementCounts(Kind kind) throws IOException {
    Vote vote = vote(kind, good(kind));
    assertThat(vote.what()).isEmpty();
    assertThat(vote.result()).contains(WheelMatchLevel.MATCH);
  }

  static List<Kind> kinds() {
    return List.of(Kind.values());
  }

  @Test
  void aStrictReaderRefusesOlderRulesUnlessTheWheelMatches() throws IOException {
    for (WheelMatchLevel result : List.of(WheelMatchLevel.MATCH, WheelMatchLevel.REPACKED)) {
      InvalidAttestationGenerator old = new InvalidAttestationGenerator(folder);
      write(folder, old.key.verifyingKey(), Kind.REBUILD, old.withoutRules(result));
      TrustedBuilderVoteCollector reader =
          witnesses(1, builder("lab", List.of(old.key.verifyingKey()), folder));
      TrustedBuilderVoteCollector.Question question =
          question(Kind.REBUILD, InvalidAttestationGenerator.SHA256);
      assertThat(reader.with(false, VerificationStrictness.DEFAULT).ask(question).suffice())
          .isTrue();
      assertThat(reader.with(false, VerificationStrictness.NOTES_FAIL).ask(question).suffice())
          .isEqualTo(result == WheelMatchLevel.MATCH);
    }
  }

  @Test
  void aProofOfMachineCodeByOlderRulesCountsAsCompiled() throws IOException {
    InvalidAttestationGenerator old = new InvalidAttestationGenerator(folder);
    write(
        folder, old.key.verifyingKey(), Kind.REBUILD, old.withoutRules(WheelMatchLevel.EQUIVALENT));
    TrustedBuilderVoteCollector reader =
        witnesses(1, builder("lab", List.of(old.key.verifyingKey()), folder))
            .with(true, VerificationStrictness.DEFAULT);
    assertThat(reader.ask(question(Kind.REBUILD, InvalidAttestationGenerator.SHA256)).result())
        .isEqualTo(WheelMatchLevel.COMPILED);
  }

  @Test
  void aHugeFileIsNotRead() throws IOException {
    byte[] huge = Arrays.copyOf(good(Kind.BUILD), InTotoStatement.MAX_FILE_BYTES + 100);
    assertThat(vote(Kind.BUILD, huge).what()).endsWith("(too-large)");
  }

  @Test
  void whoBuiltOtherBytesDisagrees() throws IOException {
    write(folder, key, Kind.BUILD, good(Kind.BUILD));
    TrustedBuilderVotes votes =
        ask(Kind.BUILD, "9".repeat(64), 1, builder("lab", List.of(key), folder));
    assertThat(votes.suffice()).isFalse();
    Vote vote = votes.votes().getFirst();
    assertThat(vote.result()).contains(WheelMatchLevel.DIFFERS);
    assertThat(vote.other().orElseThrow().sha256()).isEqualTo(InvalidAttestationGenerator.SHA256);
  }

  @Test
  void severalKeysOfOneBuilderCountOnce() throws IOException {
    write(folder, key, Kind.BUILD, good(Kind.BUILD));
    write(folder, other, Kind.BUILD, good(Kind.BUILD));
    TrustedBuilderVotes votes =
        ask(
            Kind.BUILD,
            InvalidAttestationGenerator.SHA256,
            2,
            builder("lab", List.of(other, key), folder));
    assertThat(votes.agreeing()).hasSize(1);
    assertThat(votes.suffice()).isFalse();
  }

  /// A statement does not count under the name of another builder.
  @Test
  void aCopiedStatementIsNoSecondVote() throws IOException {
    Path copied = folder.resolve("copied");
    write(folder, key, Kind.BUILD, good(Kind.BUILD));
    write(copied, other, Kind.BUILD, good(Kind.BUILD));
    TrustedBuilderVotes votes =
        ask(
            Kind.BUILD,
            InvalidAttestationGenerator.SHA256,
            2,
            builder("lab", List.of(key), folder),
            builder("thief", List.of(other), copied));
    assertThat(votes.agreeing()).extracting(Vote::builder).containsExactly("lab");
  }

  @Test
  void aBuilderCountsForItsOwnProjectsOnly() throws IOException {
    write(folder, key, Kind.BUILD, good(Kind.BUILD));
    TrustedBuildersConfig.TrustedBuilder builder =
        new TrustedBuildersConfig.TrustedBuilder(
            "lab",
            List.of(key),
            folder.toString(),
            /* ossRebuild= */ false,
            Optional.empty(),
            Optional.empty(),
            Set.of(ProjectName.of("other")));
    assertThat(ask(Kind.BUILD, InvalidAttestationGenerator.SHA256, 1, builder).votes()).isEmpty();
  }

  @Test
  void aBuilderThatCannotBeReachedIsNamedOnce() {
    TrustedBuildersConfig.TrustedBuilder gone =
        new TrustedBuildersConfig.TrustedBuilder(
            "gone",
            List.of(key),
            "http://127.0.0.1:99999/",
            /* ossRebuild= */ false,
            Optional.empty(),
            Optional.empty(),
            Set.of());
    TrustedBuilderVoteCollector witnesses = witnesses(1, gone);
    for (int i = 0; i < 3; i++) {
      assertThat(witnesses.ask(question(Kind.BUILD, InvalidAttestationGenerator.SHA256)).suffice())
          .isFalse();
    }
    assertThat(events).hasSize(1);
    assertThat(events.getFirst().toString()).contains("no evidence of gone");
  }

  private static byte[] good(Kind kind) throws IOException {
    return Files.readAllBytes(FIXTURES.resolve(kind.word + "/good/" + kind.word + ".json"));
  }

  private static void write(Path folder, VerifyingKey key, Kind kind, byte[] content)
      throws IOException {
    Path file =
        folder.resolve(
            AttestationFolder.path(
                WheelName.parse(InvalidAttestationGenerator.WHEEL),
                kind.word,
                key.shortId(),
                InTotoStatement.SUFFIX));
    Files.createDirectories(file.resolveSibling(""));
    Files.write(file, content);
  }

  private Vote vote(Kind kind, byte[] content) throws IOException {
    write(folder, key, kind, content);
    return ask(kind, InvalidAttestationGenerator.SHA256, 1, builder("lab", List.of(key), folder))
        .votes()
        .getFirst();
  }

  private static TrustedBuildersConfig.TrustedBuilder builder(
      String name, List<VerifyingKey> keys, Path evidence) {
    return new TrustedBuildersConfig.TrustedBuilder(
        name,
        keys,
        evidence.toString(),
        /* ossRebuild= */ false,
        Optional.of(Instant.parse("2026-01-01T00:00:00Z")),
        Optional.of(Instant.parse("2027-01-01T00:00:00Z")),
        Set.of());
  }

  private static TrustedBuilderVoteCollector.Question question(Kind kind, String sha256) {
    return new TrustedBuilderVoteCollector.Question(
        kind,
        WheelName.parse(InvalidAttestationGenerator.WHEEL),
        sha256,
        InvalidAttestationGenerator.SOURCE,
        Optional.of(
            new ExpectedBuildInputs(
                WheelName.parse(InvalidAttestationGenerator.WHEEL),
                Path.of("pyproject.toml"),
                Optional.empty(),
                Optional.empty(),
                PackageManagerBuildConfig.NONE)));
  }

  private TrustedBuilderVoteCollector witnesses(
      int quorum, TrustedBuildersConfig.TrustedBuilder... builders) {
    PackageIndexClient index =
        new PackageIndexClient(IndexOptionsFixture.DEFAULT, IndexConfiguration::of, Map.of());
    return new TrustedBuilderVoteCollector(
        new TrustedBuildersConfig(quorum, List.of(builders)),
        WheelMatchLevel.COMPILED,
        index,
        _ -> {},
        events::add);
  }

  private TrustedBuilderVotes ask(
      Kind kind, String sha256, int quorum, TrustedBuildersConfig.TrustedBuilder... builders) {
    return witnesses(quorum, builders).ask(question(kind, sha256));
  }
}
