package org.asaman.check.result;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.config.TrustedBuildersConfig;
import org.asaman.gate.facts.RebuildCheckResult;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.gate.facts.WheelToSdistComparisonResult;

/// The results of independent rebuilds of one wheel, reported by builders that the user trusts.
///
/// @param quorum the number of builders that must confirm the wheel
/// @param require how closely a rebuild must match to confirm the wheel
/// @param votes the result of each builder
public record TrustedBuilderResults(
    int quorum, WheelMatchLevel require, List<BuilderResult> votes) {
  /// The rebuild result that one trusted builder reported for a wheel.
  ///
  /// @param result how closely the builder's rebuild matched; empty without a valid attestation
  /// @param what a description of the difference, or the reason for rejecting the attestation
  /// @param statement the attestation that the builder signed
  /// @param other the builder's wheel, if different from the wheel being verified
  /// @param causes the minor differences that the result tolerates, such as file timestamps
  /// @param refused true if the builder's attestation was rejected
  public record BuilderResult(
      String builder,
      Optional<WheelMatchLevel> result,
      String what,
      Optional<AttestationStoreFile> statement,
      Optional<AttestationStoreFile> other,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
          List<VerificationResultCause> causes,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean refused) {}

  /// A file that a trusted builder published: a signed attestation or a rebuilt wheel.
  ///
  /// @param path the path relative to the directory in which the builder publishes its results
  public record AttestationStoreFile(String path, String sha256) {}

  /// Returns a copy that includes the result of this machine's rebuild. This machine counts as one
  /// more trusted builder.
  public TrustedBuilderResults withLocalResult(WheelMatchLevel localMatchLevel, String summary) {
    BuilderResult localResult =
        new BuilderResult(
            TrustedBuildersConfig.LOCAL_BUILDER_NAME,
            Optional.of(localMatchLevel),
            localMatchLevel == WheelMatchLevel.MATCH ? "" : localMatchLevel + ": " + summary,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            false);
    return new TrustedBuilderResults(
        quorum, require, Stream.concat(votes.stream(), Stream.of(localResult)).toList());
  }

  public boolean confirmsWheel(BuilderResult builderResult) {
    return reaches(builderResult, require);
  }

  private static boolean reaches(BuilderResult builderResult, WheelMatchLevel level) {
    return builderResult.result().filter(result -> result.isAtLeastAsGoodAs(level)).isPresent();
  }

  /// Returns the results of the builders whose rebuild confirms the wheel, with the closest match
  /// first.
  public List<BuilderResult> confirmingResults() {
    return votes.stream()
        .filter(this::confirmsWheel)
        .sorted(Comparator.comparing(builderResult -> builderResult.result().orElseThrow()))
        .toList();
  }

  /// Returns true if one of the results comes from a rebuild on this machine.
  public boolean includesLocalRebuild() {
    return votes.stream()
        .anyMatch(builderResult ->
            builderResult.builder().equals(TrustedBuildersConfig.LOCAL_BUILDER_NAME));
  }

  /// Returns a summary such as `confirmed by 1 of 2 builders (alice); bob: REASON`.
  @Override
  public String toString() {
    // A mismatch on this machine is omitted, because reports show it separately.
    List<String> names = confirmingResults().stream().map(BuilderResult::builder).toList();
    StringBuilder text =
        new StringBuilder("confirmed by " + names.size() + " of " + quorum + " builders");
    if (!names.isEmpty()) {
      text.append(" (" + String.join(", ", names) + ")");
    }
    groupDisagreeingBuildersByReason()
        .forEach((reason, builders) -> text.append("; " + builders + ": " + reason));
    return text.toString();
  }

  /// Groups the remote builders that did not confirm the wheel by their reason. Builders that
  /// reported nothing are left out.
  ///
  /// @return a map from each reason to builder names, such as `alice, bob`
  public SortedMap<String, String> groupDisagreeingBuildersByReason() {
    return groupDisagreeingBuildersByReason(_ -> true);
  }

  public SortedMap<String, String> groupDisagreeingBuildersByReason(
      Predicate<BuilderResult> resultFilter) {
    return votes.stream()
        .filter(resultFilter)
        .filter(builderResult ->
            !confirmsWheel(builderResult)
                && (builderResult.result().isPresent() || builderResult.refused())
                && !builderResult.builder().equals(TrustedBuildersConfig.LOCAL_BUILDER_NAME))
        .collect(
            Collectors.toMap(
                BuilderResult::what,
                BuilderResult::builder,
                (builderNames, builderName) -> builderNames + ", " + builderName,
                TreeMap::new));
  }

  public boolean reachesQuorum() {
    return confirmingResults().size() >= quorum;
  }

  /// Returns true if the wheel was not rebuilt locally, but enough trusted builders attest that
  /// their rebuild is identical or equivalent.
  public boolean wasReproducedByOthers() {
    return !includesLocalRebuild()
        && votes.stream()
                .filter(builderResult -> reaches(builderResult, WheelMatchLevel.EQUIVALENT))
                .filter(builderResult -> builderResult.statement().isPresent())
                .count()
            >= quorum;
  }

  /// Returns the best match level that at least `quorum` builders reached, or `UNKNOWN` if too few
  /// builders reported a result.
  public WheelMatchLevel quorumMatchLevel() {
    return votes.stream()
        .flatMap(builderResult -> builderResult.result().stream())
        .sorted()
        .skip(quorum - 1L)
        .findFirst()
        .orElse(WheelMatchLevel.UNKNOWN);
  }

  /// Combines the results of all trusted builders into one result for the wheel.
  public WheelToSdistComparisonResult toComparisonResult() {
    if (quorumMatchLevel() == WheelMatchLevel.MATCH
        && hasConfirmationWithCause(VerificationResultCause.CLOCK)) {
      return RebuildCheckResult.ofMatchExceptTimestamps(List.of(), List.of(), List.of());
    }
    return quorumMatchLevel() == WheelMatchLevel.EQUIVALENT
            && hasConfirmationWithCause(VerificationResultCause.OTHER_INSTRUCTIONS)
        ? WheelToSdistComparisonResult.of(
            quorumMatchLevel(),
            VerificationResultCause.OTHER_INSTRUCTIONS.description(),
            List.of(VerificationResultCause.OTHER_INSTRUCTIONS),
            List.of(),
            List.of())
        : WheelToSdistComparisonResult.of(quorumMatchLevel(), "");
  }

  private boolean hasConfirmationWithCause(VerificationResultCause cause) {
    return confirmingResults().stream()
        .anyMatch(builderResult -> builderResult.causes().contains(cause));
  }
}
