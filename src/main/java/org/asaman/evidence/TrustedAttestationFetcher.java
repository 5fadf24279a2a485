package org.asaman.evidence;

import static org.asaman.formats.evidence.AttestationRejectionReason.rejectUnless;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.asaman.build.plan.buildrecord.ExpectedBuildInputs;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.TrustedBuilderResults;
import org.asaman.check.result.TrustedBuilderResults.BuilderResult;
import org.asaman.formats.buildrecord.BuildRecord;
import org.asaman.formats.config.TrustedBuildersConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.evidence.AttestationRejectedException;
import org.asaman.formats.evidence.AttestationRejectionReason;
import org.asaman.formats.evidence.InTotoStatement;
import org.asaman.formats.evidence.OssRebuildAttestation;
import org.asaman.formats.evidence.VerifyingKey;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.wheel.WheelName;
import org.asaman.gate.VerificationStrictness;
import org.asaman.gate.facts.VerificationMessageFormatter;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.settings.PackageIndexOptions;
import org.asaman.rebuild.service.TrustedBuilders;

/// Downloads and validates attestations: signed build results from third-party builders that the
/// user trusts.
///
/// @param attestationSink receives the bytes of valid attestations, so that they can be republished
/// @param unreachableBuilders collects the names of builders to skip after a failed download
public record TrustedAttestationFetcher(
    TrustedBuildersConfig trustConfig,
    Demands demands,
    PackageIndexClient indexClient,
    Consumer<byte[]> attestationSink,
    Set<String> unreachableBuilders,
    Set<String> buildersWithAttestations,
    ProgressListener listener)
    implements TrustedBuilders {
  public TrustedAttestationFetcher(
      TrustedBuildersConfig trustConfig,
      Demands demands,
      PackageIndexClient indexClient,
      Consumer<byte[]> attestationSink,
      ProgressListener listener) {
    this(
        trustConfig,
        demands,
        indexClient,
        attestationSink,
        ConcurrentHashMap.newKeySet(),
        ConcurrentHashMap.newKeySet(),
        listener);
  }

  @Override
  public void warnOfBuildersWithoutAttestations() {
    List<String> builderNames =
        trustConfig.builders().stream()
            .map(TrustedBuildersConfig.TrustedBuilder::name)
            .filter(name ->
                !unreachableBuilders.contains(name) && !buildersWithAttestations.contains(name))
            .toList();
    if (!builderNames.isEmpty()) {
      String subject =
          (builderNames.size() == 1 ? "trusted builder %s has" : "trusted builders %s have")
              .formatted(String.join(", ", builderNames));
      listener.warn(
          subject + " no signed results for these wheels",
          Hint.of("check each builder's `evidence` URL and `key` in your settings"));
    }
  }

  /// The oldest version of asaman's verification rules whose machine code comparisons are trusted.
  /// Earlier versions sometimes reported different machine code as equivalent.
  private static final int MIN_RULES_VERSION_FOR_MACHINE_CODE = 9;

  /// The oldest version of asaman's verification rules that is trusted when the build dependencies
  /// are not locked. Earlier versions let whoever supplied the wheel choose malicious build
  /// dependencies.
  private static final int MIN_RULES_VERSION_WITHOUT_LOCK = 10;

  /// Identifies the wheel to fetch attestations for.
  ///
  /// @param expectedInputs for a locally built wheel, the build inputs that the user's lock file
  ///   and settings require
  record WheelQuery(
      SlsaProvenance.BuildType buildType,
      WheelName wheel,
      String sha256,
      String sdistSha256,
      Optional<ExpectedBuildInputs> expectedInputs) {}

  @Override
  public TrustedBuilderResults collectForBuiltWheel(
      String sha256, String sdistSha256, ExpectedBuildInputs expected) {
    return collectBuilderResults(
        new WheelQuery(
            SlsaProvenance.BuildType.BUILD,
            expected.wheel(),
            sha256,
            sdistSha256,
            Optional.of(expected)));
  }

  @Override
  public TrustedBuilderResults collectForPublishedWheel(
      Optional<WheelToVerify.Published> publishedWheel) {
    // Attestations are matched by the hashes of the wheel and its sdist, so there are no results
    // unless both are known.
    WheelToVerify.Published wheel = publishedWheel.orElse(null);
    if (wheel == null || wheel.source().isEmpty()) {
      return new TrustedBuilderResults(trustConfig.quorum(), demands.level(), List.of());
    }
    return collectBuilderResults(
        new WheelQuery(
            SlsaProvenance.BuildType.REBUILD,
            wheel.name(),
            wheel.sha256(),
            wheel.source().get(),
            Optional.empty()));
  }

  TrustedBuilderResults collectBuilderResults(WheelQuery query) {
    return new TrustedBuilderResults(
        trustConfig.quorum(),
        demands.level(),
        trustConfig.builders().stream()
            .filter(builder -> builder.isTrustedFor(query.wheel().name()))
            .filter(builder ->
                !builder.ossRebuild() || query.buildType() == SlsaProvenance.BuildType.REBUILD)
            .map(builder -> fetchBuilderResult(builder, query))
            .toList());
  }

  /// Downloads a trusted builder's attestations for a wheel, and returns the build result from the
  /// newest valid attestation.
  private BuilderResult fetchBuilderResult(
      TrustedBuildersConfig.TrustedBuilder builder, WheelQuery query) {
    String builderName = builder.name();
    // If every attestation is rejected, the returned result gives the reason for the last
    // rejection.
    String lastRejection = "";
    Optional<BuilderResult> latestResult = Optional.empty();
    Instant latestTime = Instant.MIN;
    for (VerifyingKey key : builder.keys()) {
      if (unreachableBuilders.contains(builderName)) {
        break;
      }
      String path =
          builder.ossRebuild()
              ? AttestationDirectory.wheelDirectory(query.wheel())
                  + "/"
                  + OssRebuildAttestation.FILE_NAME
              : AttestationDirectory.attestationPath(
                  query.wheel(), query.buildType().label, key.shortId(), InTotoStatement.SUFFIX);
      try {
        Optional<byte[]> content =
            indexClient.fetchBytes(
                PackageIndexOptions.resolveUrl(builder.evidenceLocation(), path),
                InTotoStatement.MAX_FILE_BYTES);
        if (content.isPresent()) {
          buildersWithAttestations.add(builderName);
          TrustedBuilderResults.AttestationStoreFile attestationFile =
              new TrustedBuilderResults.AttestationStoreFile(path, Digest.of(content.get()).hash());
          SlsaProvenance provenance =
              builder.ossRebuild()
                  ? SlsaProvenance.readVerifiedOssRebuild(content.get(), key)
                  : SlsaProvenance.readVerified(content.get(), key, query.buildType());
          BuilderResult builderResult =
              evaluateAttestation(builder, provenance, query, attestationFile);
          if (provenance.finishTime().isAfter(latestTime)) {
            latestTime = provenance.finishTime();
            attestationSink.accept(content.get());
            latestResult = Optional.of(builderResult);
          }
        }
      } catch (AttestationRejectedException e) {
        lastRejection = "its signed result " + e.getMessage() + " (" + e.reason() + ")";
      } catch (AsamanException e) {
        if (unreachableBuilders.add(builderName)) {
          listener.warn(
              Message.of("failed to download the signed results of trusted builder " + builderName)
                  .withCause(describeFetchError(e.problem()))
                  .withHints(Hint.of("check the builder's `evidence` URL, or try again later")));
        }
      }
    }
    return latestResult.orElse(
        new BuilderResult(
            builderName,
            Optional.empty(),
            lastRejection,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            !lastRejection.isEmpty()));
  }

  /// Returns the error message for a failed attestation download.
  private static Message describeFetchError(Problem problem) {
    // The download uses the package index client, whose hints do not apply to attestations.
    Message message = ProblemFormatter.message(problem);
    return problem instanceof Problem.IndexFailed ? message.withoutHints() : message;
  }

  @Override
  public Optional<Digest> downloadDifferingWheel(
      BuilderResult builderResult, DiskCacheStore store) {
    TrustedBuilderResults.AttestationStoreFile wheel = builderResult.other().orElse(null);
    Optional<TrustedBuildersConfig.TrustedBuilder> builder =
        trustConfig.builders().stream()
            .filter(trusted -> trusted.name().equals(builderResult.builder()))
            .findFirst();
    if (wheel == null || builder.isEmpty()) {
      return Optional.empty();
    }
    Hash hash = Hash.sha256(wheel.sha256());
    DistributionFile file =
        new DistributionFile(
            wheel.sha256() + ".whl",
            PackageIndexOptions.resolveUrl(builder.get().evidenceLocation(), wheel.path()),
            List.of(hash));
    return ExceptionTranslator.tryGet(() -> indexClient.download(file, List.of(hash), store));
  }

  /// Validates a trusted builder's attestation, and returns how closely the builder's wheel matched
  /// the wheel in `query`.
  ///
  /// @throws AttestationRejectedException if the attestation is not trusted, or is about another
  ///   wheel or other build inputs
  private BuilderResult evaluateAttestation(
      TrustedBuildersConfig.TrustedBuilder builder,
      SlsaProvenance attestation,
      WheelQuery query,
      TrustedBuilderResults.AttestationStoreFile attestationFile)
      throws AttestationRejectedException {
    requireTrustedAndRelevant(builder, attestation, query);
    WheelMatchLevel result = WheelMatchLevel.MATCH;
    String description = "";
    boolean mayHaveMinorFindings = false;
    List<VerificationResultCause> causes = new ArrayList<>();
    Optional<TrustedBuilderResults.AttestationStoreFile> differingWheel = Optional.empty();
    if (attestation.comparison().isPresent()) {
      SlsaProvenance.PublishedWheelComparison comparison = attestation.comparison().get();
      rejectUnless(
          comparison.sha256().equals(query.sha256()), AttestationRejectionReason.OTHER_CONTENT);
      WheelMatchLevel attestedLevel =
          demands
              .strictness()
              .computeEffectiveMatchLevel(
                  comparison.lenientResult().orElse(comparison.result()),
                  comparison.lenientResult().isPresent());
      // A byte-for-byte match from a build with default options is valid whichever version of the
      // verification rules the builder used.
      boolean dependsOnRules =
          attestedLevel.isAtLeastAsGoodAs(WheelMatchLevel.COMPILED)
              && (attestedLevel != WheelMatchLevel.MATCH
                  || (demands.strictness() == VerificationStrictness.STRICT
                      && !attestation.isPlainRebuild()));
      rejectUnless(
          !dependsOnRules || demands.strictness().trustsRulesVersion(comparison.rulesVersion()),
          AttestationRejectionReason.OLD_RULES);
      mayHaveMinorFindings =
          attestedLevel != comparison.result()
              || (dependsOnRules
                  && !VerificationStrictness.MINOR_FINDINGS_FAIL.trustsRulesVersion(
                      comparison.rulesVersion()));
      result =
          demands.acceptsEquivalentMachineCode()
                  && comparison.rulesVersion() >= MIN_RULES_VERSION_FOR_MACHINE_CODE
              ? attestedLevel
              : attestedLevel.withoutMachineCodeProof();
      String summary =
          result == attestedLevel
              ? comparison.summary()
              : VerificationMessageFormatter.OTHER_COMPILER_SUMMARY;
      description = result == WheelMatchLevel.MATCH ? summary : result + ": " + summary;
      if (result == WheelMatchLevel.MATCH && !attestation.sha256().equals(comparison.sha256())) {
        causes.add(VerificationResultCause.CLOCK);
      }
      if (result == WheelMatchLevel.EQUIVALENT && comparison.hasDifferentInstructions()) {
        causes.add(VerificationResultCause.OTHER_INSTRUCTIONS);
      }
    } else if (!attestation.sha256().equals(query.sha256())) {
      result = WheelMatchLevel.DIFFERS;
      description = "built a different wheel from the same source";
      String path =
          attestationFile.path().replace(InTotoStatement.SUFFIX, AttestationDirectory.WHEEL_SUFFIX);
      differingWheel =
          Optional.of(new TrustedBuilderResults.AttestationStoreFile(path, attestation.sha256()));
    } else if (query.expectedInputs().isPresent()) {
      requireExpectedInputs(attestation, query.expectedInputs().get());
    }
    // Attach the attestation for republishing only if the build used the sdist and no differences
    // were tolerated. Other attestations prove too little.
    return new BuilderResult(
        builder.name(),
        Optional.of(result),
        description,
        attestation.sdistSha256().isPresent() && !mayHaveMinorFindings
            ? Optional.of(attestationFile)
            : Optional.empty(),
        differingWheel,
        causes,
        false);
  }

  private static void requireTrustedAndRelevant(
      TrustedBuildersConfig.TrustedBuilder builder, SlsaProvenance provenance, WheelQuery query)
      throws AttestationRejectedException {
    rejectUnless(
        builder.isTrustedAt(provenance.finishTime()), AttestationRejectionReason.NOT_VALID_THEN);
    rejectUnless(
        provenance.sdistSha256().orElse(query.sdistSha256()).equals(query.sdistSha256()),
        AttestationRejectionReason.SOURCE);
    String fileName =
        provenance
            .comparison()
            .map(SlsaProvenance.PublishedWheelComparison::fileName)
            .orElse(provenance.fileName());
    rejectUnless(fileName.equals(query.wheel().fileName()), AttestationRejectionReason.OTHER_FILE);
  }

  private static void requireExpectedInputs(
      SlsaProvenance provenance, ExpectedBuildInputs expectedInputs)
      throws AttestationRejectedException {
    rejectUnless(
        BuildRecord.parseInputs(provenance.buildParameters())
            .filter(inputs ->
                expectedInputs.findMismatches(inputs).isEmpty()
                    && expectedInputs.findOverriddenSettings(inputs).isEmpty())
            .isPresent(),
        AttestationRejectionReason.SETTINGS);
    rejectUnless(
        provenance.rulesVersion() >= MIN_RULES_VERSION_WITHOUT_LOCK
            || expectedInputs.lockedPins().isPresent(),
        AttestationRejectionReason.RECORD_ALONE);
  }
}
