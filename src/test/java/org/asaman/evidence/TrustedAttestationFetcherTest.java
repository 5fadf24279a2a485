package org.asaman.evidence;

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
import org.asaman.build.plan.buildrecord.ExpectedBuildInputs;
import org.asaman.check.result.TrustedBuilderResults;
import org.asaman.check.result.TrustedBuilderResults.BuilderResult;
import org.asaman.evidence.SlsaProvenance.BuildType;
import org.asaman.formats.config.TrustedBuildersConfig;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.evidence.SigningKey;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.VerificationStrictness;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.event.ProgressEvent;
import org.asaman.host.index.IndexConfiguration;
import org.asaman.host.index.IndexOptionsFixture;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.packagemanager.PackageManagerBuildConfig;
import org.asaman.rebuild.service.TrustedBuilders;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests which signed attestations are accepted as a trusted builder's confirmation of a wheel.
/// [InvalidAttestationGenerator] generates the fixtures.
final class TrustedAttestationFetcherTest {
  private static final Path FIXTURE_DIRECTORY = findFixtureDirectory();

  @TempDir Path tempDir;

  private VerifyingKey builderKey;
  private VerifyingKey otherKey;
  private final List<ProgressEvent> events = new java.util.ArrayList<>();

  private static Path findFixtureDirectory() {
    try {
      return Path.of(
              Objects.requireNonNull(TrustedAttestationFetcherTest.class.getResource("builder.pem"))
                  .toURI())
          .resolveSibling("");
    } catch (java.net.URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  @BeforeEach
  void loadKeys() {
    builderKey =
        SigningKey.readVerifyingKey(FIXTURE_DIRECTORY.resolve("builder.pem"), () -> new char[0]);
    otherKey =
        SigningKey.readVerifyingKey(FIXTURE_DIRECTORY.resolve("other.pem"), () -> new char[0]);
  }

  /// Returns the relative paths of all invalid attestation fixtures, such as
  /// `build/bad-signature/cut-off.json`. The two directories name the build type and the expected
  /// error code.
  static List<String> invalidFixturePaths() throws IOException {
    try (Stream<Path> files = Files.walk(FIXTURE_DIRECTORY)) {
      return files
          .map(file -> FIXTURE_DIRECTORY.relativize(file).toString())
          .filter(name -> name.matches("[a-z]+/(?!good/).*\\.json"))
          .sorted()
          .toList();
    }
  }

  @Test
  void hasAtLeast80InvalidAttestationFixtures() throws IOException {
    assertThat(invalidFixturePaths()).hasSizeGreaterThanOrEqualTo(80);
  }

  @ParameterizedTest
  @MethodSource("invalidFixturePaths")
  void rejectsInvalidAttestationWithSpecificErrorCode(String fixturePath) throws IOException {
    String[] parts = fixturePath.split("/");
    BuildType buildType = parts[0].equals("build") ? BuildType.BUILD : BuildType.REBUILD;
    BuilderResult builderResult =
        fetchSingleBuilderResult(
            buildType, Files.readAllBytes(FIXTURE_DIRECTORY.resolve(fixturePath)));
    assertThat(builderResult.what()).endsWith("(" + parts[1] + ")");
    assertThat(builderResult.result()).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void acceptsValidAttestationFromTrustedBuilder(BuildType buildType) throws IOException {
    BuilderResult builderResult =
        fetchSingleBuilderResult(buildType, readValidAttestation(buildType));
    assertThat(builderResult.what()).isEmpty();
    assertThat(builderResult.result()).contains(WheelMatchLevel.MATCH);
  }

  static List<BuildType> kinds() {
    return List.of(BuildType.values());
  }

  @Test
  void requiresOldFormatAttestationToShowExactMatchInStrictMode() throws IOException {
    for (WheelMatchLevel result : List.of(WheelMatchLevel.MATCH, WheelMatchLevel.REPACKED)) {
      InvalidAttestationGenerator generator = new InvalidAttestationGenerator(tempDir);
      writeAttestation(
          tempDir,
          generator.builderKey.verifyingKey(),
          BuildType.REBUILD,
          generator.createLegacyAttestation(result));
      TrustedAttestationFetcher fetcher =
          createFetcher(
              1, createBuilder("lab", List.of(generator.builderKey.verifyingKey()), tempDir));
      TrustedAttestationFetcher.WheelQuery query =
          createQuery(BuildType.REBUILD, InvalidAttestationGenerator.WHEEL_SHA256);
      assertThat(
              demanding(fetcher, false, VerificationStrictness.DEFAULT)
                  .collectBuilderResults(query)
                  .reachesQuorum())
          .isTrue();
      assertThat(
              demanding(fetcher, false, VerificationStrictness.MINOR_FINDINGS_FAIL)
                  .collectBuilderResults(query)
                  .reachesQuorum())
          .isEqualTo(result == WheelMatchLevel.MATCH);
    }
  }

  @Test
  void ignoresMachineCodeEquivalenceClaimInOutdatedAttestation() throws IOException {
    InvalidAttestationGenerator generator = new InvalidAttestationGenerator(tempDir);
    writeAttestation(
        tempDir,
        generator.builderKey.verifyingKey(),
        BuildType.REBUILD,
        generator.createLegacyAttestation(WheelMatchLevel.EQUIVALENT));
    TrustedAttestationFetcher fetcher =
        demanding(
            createFetcher(
                1, createBuilder("lab", List.of(generator.builderKey.verifyingKey()), tempDir)),
            true,
            VerificationStrictness.DEFAULT);
    assertThat(
            fetcher
                .collectBuilderResults(
                    createQuery(BuildType.REBUILD, InvalidAttestationGenerator.WHEEL_SHA256))
                .quorumMatchLevel())
        .isEqualTo(WheelMatchLevel.COMPILED);
  }

  @Test
  void rejectsOversizedAttestationFile() throws IOException {
    byte[] oversizedAttestation =
        Arrays.copyOf(readValidAttestation(BuildType.BUILD), InTotoStatement.MAX_FILE_BYTES + 100);
    assertThat(fetchSingleBuilderResult(BuildType.BUILD, oversizedAttestation).what())
        .endsWith("(too-large)");
  }

  @Test
  void reportsMismatchWhenBuilderAttestsDifferentWheelHash() throws IOException {
    writeAttestation(tempDir, builderKey, BuildType.BUILD, readValidAttestation(BuildType.BUILD));
    TrustedBuilderResults builderResults =
        fetchBuilderResults(
            BuildType.BUILD, "9".repeat(64), 1, createBuilder("lab", List.of(builderKey), tempDir));
    assertThat(builderResults.reachesQuorum()).isFalse();
    BuilderResult builderResult = builderResults.votes().getFirst();
    assertThat(builderResult.result()).contains(WheelMatchLevel.DIFFERS);
    assertThat(builderResult.other().orElseThrow().sha256())
        .isEqualTo(InvalidAttestationGenerator.WHEEL_SHA256);
  }

  @Test
  void countsBuilderWithTwoSigningKeysOnlyOnce() throws IOException {
    writeAttestation(tempDir, builderKey, BuildType.BUILD, readValidAttestation(BuildType.BUILD));
    writeAttestation(tempDir, otherKey, BuildType.BUILD, readValidAttestation(BuildType.BUILD));
    TrustedBuilderResults builderResults =
        fetchBuilderResults(
            BuildType.BUILD,
            InvalidAttestationGenerator.WHEEL_SHA256,
            2,
            createBuilder("lab", List.of(otherKey, builderKey), tempDir));
    assertThat(builderResults.confirmingResults()).hasSize(1);
    assertThat(builderResults.reachesQuorum()).isFalse();
  }

  @Test
  void ignoresAttestationCopiedFromAnotherBuilder() throws IOException {
    Path copyDirectory = tempDir.resolve("copied");
    writeAttestation(tempDir, builderKey, BuildType.BUILD, readValidAttestation(BuildType.BUILD));
    writeAttestation(
        copyDirectory, otherKey, BuildType.BUILD, readValidAttestation(BuildType.BUILD));
    TrustedBuilderResults builderResults =
        fetchBuilderResults(
            BuildType.BUILD,
            InvalidAttestationGenerator.WHEEL_SHA256,
            2,
            createBuilder("lab", List.of(builderKey), tempDir),
            createBuilder("thief", List.of(otherKey), copyDirectory));
    assertThat(builderResults.confirmingResults())
        .extracting(BuilderResult::builder)
        .containsExactly("lab");
  }

  @Test
  void ignoresBuilderTrustedOnlyForOtherProjects() throws IOException {
    writeAttestation(tempDir, builderKey, BuildType.BUILD, readValidAttestation(BuildType.BUILD));
    TrustedBuildersConfig.TrustedBuilder builder =
        new TrustedBuildersConfig.TrustedBuilder(
            "lab",
            List.of(builderKey),
            tempDir.toString(),
            /* ossRebuild= */ false,
            Optional.empty(),
            Optional.empty(),
            Set.of(ProjectName.of("other")));
    assertThat(
            fetchBuilderResults(
                    BuildType.BUILD, InvalidAttestationGenerator.WHEEL_SHA256, 1, builder)
                .votes())
        .isEmpty();
  }

  @Test
  void reportsUnreachableBuilderOnlyOnce() {
    TrustedBuildersConfig.TrustedBuilder unreachableBuilder =
        new TrustedBuildersConfig.TrustedBuilder(
            "gone",
            List.of(builderKey),
            "http://127.0.0.1:99999/",
            /* ossRebuild= */ false,
            Optional.empty(),
            Optional.empty(),
            Set.of());
    TrustedAttestationFetcher fetcher = createFetcher(1, unreachableBuilder);
    for (int i = 0; i < 3; i++) {
      assertThat(
              fetcher
                  .collectBuilderResults(
                      createQuery(BuildType.BUILD, InvalidAttestationGenerator.WHEEL_SHA256))
                  .reachesQuorum())
          .isFalse();
    }
    assertThat(events).hasSize(1);
    assertThat(events.getFirst().toString())
        .contains("failed to download the signed results of trusted builder gone");
  }

  private static byte[] readValidAttestation(BuildType buildType) throws IOException {
    return Files.readAllBytes(
        FIXTURE_DIRECTORY.resolve(buildType.label + "/good/" + buildType.label + ".json"));
  }

  private static void writeAttestation(
      Path directory, VerifyingKey key, BuildType buildType, byte[] content) throws IOException {
    Path file =
        directory.resolve(
            AttestationDirectory.attestationPath(
                WheelName.parse(InvalidAttestationGenerator.WHEEL_FILE_NAME),
                buildType.label,
                key.shortId(),
                InTotoStatement.SUFFIX));
    Files.createDirectories(file.resolveSibling(""));
    Files.write(file, content);
  }

  private BuilderResult fetchSingleBuilderResult(BuildType buildType, byte[] content)
      throws IOException {
    writeAttestation(tempDir, builderKey, buildType, content);
    return fetchBuilderResults(
            buildType,
            InvalidAttestationGenerator.WHEEL_SHA256,
            1,
            createBuilder("lab", List.of(builderKey), tempDir))
        .votes()
        .getFirst();
  }

  private static TrustedBuildersConfig.TrustedBuilder createBuilder(
      String name, List<VerifyingKey> keys, Path attestationDirectory) {
    return new TrustedBuildersConfig.TrustedBuilder(
        name,
        keys,
        attestationDirectory.toString(),
        /* ossRebuild= */ false,
        Optional.of(Instant.parse("2026-01-01T00:00:00Z")),
        Optional.of(Instant.parse("2027-01-01T00:00:00Z")),
        Set.of());
  }

  private static TrustedAttestationFetcher.WheelQuery createQuery(
      BuildType buildType, String sha256) {
    return new TrustedAttestationFetcher.WheelQuery(
        buildType,
        WheelName.parse(InvalidAttestationGenerator.WHEEL_FILE_NAME),
        sha256,
        InvalidAttestationGenerator.SDIST_SHA256,
        Optional.of(
            new ExpectedBuildInputs(
                WheelName.parse(InvalidAttestationGenerator.WHEEL_FILE_NAME),
                Path.of("pyproject.toml"),
                Optional.empty(),
                Optional.empty(),
                PackageManagerBuildConfig.NONE)));
  }

  private TrustedAttestationFetcher demanding(
      TrustedAttestationFetcher fetcher,
      boolean acceptsEquivalentMachineCode,
      VerificationStrictness strictness) {
    return new TrustedAttestationFetcher(
        fetcher.trustConfig(),
        new TrustedBuilders.Demands(
            WheelMatchLevel.COMPILED, acceptsEquivalentMachineCode, strictness),
        fetcher.indexClient(),
        _ -> {},
        events::add);
  }

  private TrustedAttestationFetcher createFetcher(
      int quorum, TrustedBuildersConfig.TrustedBuilder... builders) {
    PackageIndexClient index =
        new PackageIndexClient(IndexOptionsFixture.DEFAULT, IndexConfiguration::of, Map.of());
    return new TrustedAttestationFetcher(
        new TrustedBuildersConfig(quorum, List.of(builders)),
        new TrustedBuilders.Demands(WheelMatchLevel.COMPILED),
        index,
        _ -> {},
        events::add);
  }

  private TrustedBuilderResults fetchBuilderResults(
      BuildType buildType,
      String sha256,
      int quorum,
      TrustedBuildersConfig.TrustedBuilder... builders) {
    return createFetcher(quorum, builders).collectBuilderResults(createQuery(buildType, sha256));
  }
}
