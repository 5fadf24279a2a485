package org.asaman.proof.evidence;

import static org.asaman.formats.evidence.AttestationRejectionReason.rejectUnless;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.index.settings.PackageIndexOptions;
import org.asaman.engine.plan.buildrecord.ExpectedBuildInputs;
import org.asaman.engine.service.event.ProgressListener;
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
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.ResultAndFindingFormatter;
import org.asaman.proof.model.TrustedBuilderVotes;
import org.asaman.proof.model.TrustedBuilderVotes.Vote;
import org.asaman.proof.model.VerificationStrictness;
import org.asaman.proof.model.WheelMatchLevel;

/// Asks the builders that a project trusts what they say of a wheel.
///
/// @param requiredLevel the worst result with which a builder agrees
/// @param checksMachineCode whether `equivalent` counts as such, and not as `compiled`
/// @param index fetches their evidence
/// @param attestationSink takes the statements that count, for those who pass them on
/// @param unreachableBuilders builders whose evidence cannot be fetched: they are not asked again
/// @param buildersWithAttestations builders who had something on a wheel
public record TrustedBuilderVoteCollector(
    TrustedBuildersConfig trustConfig,
    WheelMatchLevel requiredLevel,
    boolean checksMachineCode,
    VerificationStrictness strictness,
    PackageIndexClient index,
    Consumer<byte[]> attestationSink,
    Set<String> unreachableBuilders,
    Set<String> buildersWithAttestations,
    ProgressListener listener) {
  public TrustedBuilderVoteCollector(
      TrustedBuildersConfig trustConfig,
      WheelMatchLevel requiredLevel,
      PackageIndexClient index,
      Consumer<byte[]> attestationSink,
      ProgressListener listener) {
    this(
        trustConfig,
        requiredLevel,
        false,
        VerificationStrictness.NOTES_FAIL,
        index,
        attestationSink,
        ConcurrentHashMap.newKeySet(),
        ConcurrentHashMap.newKeySet(),
        listener);
  }

  public TrustedBuilderVoteCollector withCheckOptions(
      boolean checksMachineCode, VerificationStrictness newStrictness) {
    return new TrustedBuilderVoteCollector(
        trustConfig,
        requiredLevel,
        checksMachineCode,
        newStrictness,
        index,
        attestationSink,
        unreachableBuilders,
        buildersWithAttestations,
        listener);
  }

  /// Names the builders who had nothing on any wheel: their address or key may be wrong.
  public void warnOfBuildersWithoutAttestations() {
    trustConfig.builders().stream()
        .filter(builder ->
            !unreachableBuilders.contains(builder.name())
                && !buildersWithAttestations.contains(builder.name()))
        .map(builder -> "no evidence of " + builder.name() + " on any of these wheels in ")
        .forEach(
            messagePrefix -> listener.warn(messagePrefix + "the place that your settings name"));
  }

  /// Earlier rules called some machine code `equivalent` that is not.
  private static final int MIN_RULES_FOR_MACHINE_CODE = 9;

  /// Before this version, a builder could sign a rebuild with any tools that a record named.
  private static final int MIN_RULES_FOR_UNLOCKED_BUILD = 10;

  /// A wheel, and what it must have been built from.
  ///
  /// @param sdistSha256 the SHA-256 of its source distribution
  /// @param expectedInputs what the user's files say of its build; a published wheel has none
  public record WheelQuery(
      SlsaProvenance.BuildType buildType,
      WheelName wheel,
      String sha256,
      String sdistSha256,
      Optional<ExpectedBuildInputs> expectedInputs) {
    /// A wheel that asaman built.
    public static WheelQuery of(BuildRecord record, ExpectedBuildInputs expectedInputs) {
      return new WheelQuery(
          SlsaProvenance.BuildType.BUILD,
          expectedInputs.wheel(),
          record.wheel().sha256(),
          record.inputs().sdist().sha256(),
          Optional.of(expectedInputs));
    }
  }

  /// What they say of a published wheel; nothing of one that the index does not fully list.
  public TrustedBuilderVotes collectForPublishedWheel(
      Optional<WheelToVerify.Published> publishedWheel) {
    return publishedWheel
        .filter(wheel -> wheel.source().isPresent())
        .map(wheel ->
            collectVotes(
                new WheelQuery(
                    SlsaProvenance.BuildType.REBUILD,
                    wheel.name(),
                    wheel.sha256(),
                    wheel.source().orElseThrow(),
                    Optional.empty())))
        .orElse(new TrustedBuilderVotes(trustConfig.quorum(), requiredLevel, List.of()));
  }

  public TrustedBuilderVotes collectVotes(WheelQuery query) {
    return new TrustedBuilderVotes(
        trustConfig.quorum(),
        requiredLevel,
        trustConfig.builders().stream()
            .filter(builder -> builder.isTrustedFor(query.wheel().name()))
            .filter(builder ->
                !builder.ossRebuild() || query.buildType() == SlsaProvenance.BuildType.REBUILD)
            .map(builder -> fetchVote(builder, query))
            .toList());
  }

  /// The latest statement that counts, of any key of the builder; else what is wrong with the last.
  private Vote fetchVote(TrustedBuildersConfig.TrustedBuilder builder, WheelQuery query) {
    String builderName = builder.name();
    Optional<AttestationRejectedException> lastRejection = Optional.empty();
    Optional<Vote> latestVote = Optional.empty();
    Instant latestTime = Instant.MIN;
    for (VerifyingKey key : builder.keys()) {
      if (unreachableBuilders.contains(builderName)) {
        break;
      }
      String path =
          builder.ossRebuild()
              ? AttestationFolder.wheelDirectory(query.wheel())
                  + "/"
                  + OssRebuildAttestation.FILE_NAME
              : AttestationFolder.attestationPath(
                  query.wheel(), query.buildType().label, key.shortId(), InTotoStatement.SUFFIX);
      try {
        Optional<byte[]> content =
            index.fetchBytes(
                PackageIndexOptions.resolveUrl(builder.evidenceLocation(), path),
                InTotoStatement.MAX_FILE_BYTES);
        if (content.isPresent()) {
          buildersWithAttestations.add(builderName);
          TrustedBuilderVotes.AttestationStoreFile statement =
              new TrustedBuilderVotes.AttestationStoreFile(path, Digest.of(content.get()).hash());
          SlsaProvenance provenance =
              builder.ossRebuild()
                  ? SlsaProvenance.readVerifiedOssRebuild(content.get(), key)
                  : SlsaProvenance.readVerified(content.get(), key, query.buildType());
          Vote vote = evaluateAttestation(builder, provenance, query, statement);
          if (provenance.finishTime().isAfter(latestTime)) {
            latestTime = provenance.finishTime();
            attestationSink.accept(content.get());
            latestVote = Optional.of(vote);
          }
        }
      } catch (AttestationRejectedException e) {
        lastRejection = Optional.of(e);
      } catch (AsamanException e) {
        if (unreachableBuilders.add(builderName)) {
          listener.warn("no evidence of " + builderName + ": " + describeFetchError(e.problem()));
        }
      }
    }
    return latestVote.orElse(
        new Vote(
            builderName,
            Optional.empty(),
            lastRejection
                .map(e -> "its evidence " + e.getMessage() + " (" + e.reason() + ")")
                .orElse(""),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            lastRejection.isPresent()));
  }

  /// Without the hint, which is about the package index.
  private static String describeFetchError(Problem problem) {
    return problem instanceof Problem.IndexFailed(String url, Message message)
        ? url + " " + message.withoutHints().oneLine()
        : ProblemFormatter.oneLine(problem);
  }

  /// Downloads the different wheel that a builder made; empty if that fails.
  public Optional<Digest> downloadDifferingWheel(Vote vote, DiskCacheStore store) {
    return vote.other()
        .flatMap(wheel ->
            trustConfig.builders().stream()
                .filter(builder -> builder.name().equals(vote.builder()))
                .findFirst()
                .flatMap(builder -> downloadWheel(builder, wheel, store)));
  }

  private Optional<Digest> downloadWheel(
      TrustedBuildersConfig.TrustedBuilder builder,
      TrustedBuilderVotes.AttestationStoreFile wheel,
      DiskCacheStore store) {
    Hash hash = Hash.sha256(wheel.sha256());
    DistributionFile file =
        new DistributionFile(
            wheel.sha256() + ".whl",
            PackageIndexOptions.resolveUrl(builder.evidenceLocation(), wheel.path()),
            List.of(hash));
    return ExceptionTranslator.tryGet(() -> index.download(file, List.of(hash), store));
  }

  /// What a statement says of the wheel, once every field is found to be about it.
  private Vote evaluateAttestation(
      TrustedBuildersConfig.TrustedBuilder builder,
      SlsaProvenance provenance,
      WheelQuery query,
      TrustedBuilderVotes.AttestationStoreFile statement)
      throws AttestationRejectedException {
    requireTrustedAndRelevant(builder, provenance, query);
    WheelMatchLevel result = WheelMatchLevel.MATCH;
    String description = "";
    boolean mayHaveNotes = false;
    List<MismatchOrFailureCause> causes = new ArrayList<>();
    Optional<TrustedBuilderVotes.AttestationStoreFile> differingWheel = Optional.empty();
    if (provenance.comparison().isPresent()) {
      SlsaProvenance.PublishedWheelComparison comparison = provenance.comparison().get();
      rejectUnless(
          comparison.sha256().equals(query.sha256()), AttestationRejectionReason.OTHER_CONTENT);
      WheelMatchLevel attestedLevel =
          strictness.effectiveMatchLevel(
              comparison.resultIgnoringNotes().orElse(comparison.result()),
              comparison.resultIgnoringNotes().isPresent());
      // Equal bytes from a plain build depend on no rule.
      boolean dependsOnRules =
          attestedLevel.isAtLeastAsGoodAs(WheelMatchLevel.COMPILED)
              && (attestedLevel != WheelMatchLevel.MATCH
                  || (strictness == VerificationStrictness.STRICT && !provenance.isPlainRebuild()));
      rejectUnless(
          !dependsOnRules || strictness.trustsRulesVersion(comparison.rulesVersion()),
          AttestationRejectionReason.OLD_RULES);
      mayHaveNotes =
          attestedLevel != comparison.result()
              || (dependsOnRules
                  && !VerificationStrictness.NOTES_FAIL.trustsRulesVersion(
                      comparison.rulesVersion()));
      result =
          checksMachineCode && comparison.rulesVersion() >= MIN_RULES_FOR_MACHINE_CODE
              ? attestedLevel
              : attestedLevel.withoutMachineCodeProof();
      String summary =
          result == attestedLevel
              ? comparison.summary()
              : ResultAndFindingFormatter.OTHER_COMPILER_SUMMARY;
      description = result == WheelMatchLevel.MATCH ? summary : result + ": " + summary;
      if (result == WheelMatchLevel.MATCH && !provenance.sha256().equals(comparison.sha256())) {
        causes.add(MismatchOrFailureCause.CLOCK);
      }
      if (result == WheelMatchLevel.EQUIVALENT && comparison.hasDifferentInstructions()) {
        causes.add(MismatchOrFailureCause.OTHER_INSTRUCTIONS);
      }
    } else if (!provenance.sha256().equals(query.sha256())) {
      result = WheelMatchLevel.DIFFERS;
      description = "built other bytes from the same source";
      String path =
          statement.path().replace(InTotoStatement.SUFFIX, AttestationFolder.WHEEL_SUFFIX);
      differingWheel =
          Optional.of(new TrustedBuilderVotes.AttestationStoreFile(path, provenance.sha256()));
    } else if (query.expectedInputs().isPresent()) {
      requireExpectedInputs(provenance, query.expectedInputs().get());
    }
    // A build from the repository, or one with notes, proves too little to be passed on.
    return new Vote(
        builder.name(),
        Optional.of(result),
        description,
        provenance.sdistSha256().isPresent() && !mayHaveNotes
            ? Optional.of(statement)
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
        provenance.rulesVersion() >= MIN_RULES_FOR_UNLOCKED_BUILD
            || expectedInputs.lockedPins().isPresent(),
        AttestationRejectionReason.RECORD_ALONE);
  }
}
