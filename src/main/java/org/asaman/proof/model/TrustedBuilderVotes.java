package org.asaman.proof.model;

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

/// What builders say of one wheel, and how many of them must agree.
///
/// @param require the worst result with which a builder agrees
public record TrustedBuilderVotes(int quorum, WheelMatchLevel require, List<Vote> votes) {
  /// What one builder says.
  ///
  /// @param result of the builder's own rebuild; empty if there is no evidence that counts
  /// @param what differs, or why the evidence does not count
  /// @param statement what the builder signed
  /// @param other the wheel that the builder got instead of this one
  /// @param causes what the result needs: the published timestamps, or the weaker proof of machine
  ///   code
  /// @param refused whether there is evidence that does not count
  public record Vote(
      String builder,
      Optional<WheelMatchLevel> result,
      String what,
      Optional<AttestationStoreFile> statement,
      Optional<AttestationStoreFile> other,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
          List<MismatchOrFailureCause> causes,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean refused) {}

  /// A file of an evidence folder, by its path there.
  public record AttestationStoreFile(String path, String sha256) {}

  /// A rebuild here counts like that of any builder.
  public TrustedBuilderVotes withLocalVote(WheelMatchLevel localMatchLevel, String summary) {
    Vote localVote =
        new Vote(
            TrustedBuildersConfig.LOCAL_BUILDER_NAME,
            Optional.of(localMatchLevel),
            localMatchLevel == WheelMatchLevel.MATCH ? "" : localMatchLevel + ": " + summary,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            false);
    return new TrustedBuilderVotes(
        quorum, require, Stream.concat(votes.stream(), Stream.of(localVote)).toList());
  }

  public boolean confirmsWheel(Vote vote) {
    return vote.result().filter(matchLevel -> matchLevel.compareTo(require) <= 0).isPresent();
  }

  /// Those who agree, the best results first.
  public List<Vote> confirmingVotes() {
    return votes.stream()
        .filter(this::confirmsWheel)
        .sorted(Comparator.comparing(vote -> vote.result().orElseThrow()))
        .toList();
  }

  /// Whether a rebuild on this machine is among them.
  public boolean includesLocalRebuild() {
    return votes.stream()
        .anyMatch(vote -> vote.builder().equals(TrustedBuildersConfig.LOCAL_BUILDER_NAME));
  }

  /// How many agree, and what the others say. What came of a rebuild here is shown anyway.
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    text.append("confirmed by ").append(confirmingVotes().size());
    text.append(" of ").append(quorum).append(" builders");
    if (!confirmingVotes().isEmpty()) {
      text.append(
          confirmingVotes().stream()
              .map(Vote::builder)
              .collect(Collectors.joining(", ", " (", ")")));
    }
    groupDissentersByReason()
        .forEach((reason, builders) -> text.append("; " + builders + ": " + reason));
    return text.toString();
  }

  /// What is said against the wheel, and by whom.
  public SortedMap<String, String> groupDissentersByReason() {
    return groupDissentersByReason(_ -> true);
  }

  public SortedMap<String, String> groupDissentersByReason(Predicate<Vote> voteFilter) {
    return votes.stream()
        .filter(voteFilter)
        .filter(vote ->
            !confirmsWheel(vote)
                && (vote.result().isPresent() || vote.refused())
                && !vote.builder().equals(TrustedBuildersConfig.LOCAL_BUILDER_NAME))
        .collect(
            Collectors.toMap(
                Vote::what,
                Vote::builder,
                (builderNames, builderName) -> builderNames + ", " + builderName,
                TreeMap::new));
  }

  public boolean reachesQuorum() {
    return confirmingVotes().size() >= quorum;
  }

  /// Whether enough others signed that the wheel matches its source.
  public boolean wasReproducedByOthers() {
    return !includesLocalRebuild()
        && votes.stream()
                .filter(vote ->
                    vote.result()
                        .filter(matchLevel -> matchLevel.compareTo(WheelMatchLevel.EQUIVALENT) <= 0)
                        .isPresent())
                .filter(vote -> vote.statement().isPresent())
                .count()
            >= quorum;
  }

  /// The best result that as many builders as must agree can vouch for.
  public WheelMatchLevel quorumMatchLevel() {
    return votes.stream()
        .flatMap(vote -> vote.result().stream())
        .sorted()
        .skip(quorum - 1L)
        .findFirst()
        .orElse(WheelMatchLevel.UNKNOWN);
  }

  /// What the trusted builders signed.
  public WheelToSdistStageResult toStageResult() {
    if (quorumMatchLevel() == WheelMatchLevel.MATCH
        && hasConfirmingVoteWithCause(MismatchOrFailureCause.CLOCK)) {
      return RebuildCheckResult.ofMatchExceptTimestamps(List.of(), List.of(), List.of());
    }
    return quorumMatchLevel() == WheelMatchLevel.EQUIVALENT
            && hasConfirmingVoteWithCause(MismatchOrFailureCause.OTHER_INSTRUCTIONS)
        ? WheelToSdistStageResult.of(
            quorumMatchLevel(),
            MismatchOrFailureCause.OTHER_INSTRUCTIONS.description(),
            List.of(MismatchOrFailureCause.OTHER_INSTRUCTIONS),
            List.of(),
            List.of())
        : WheelToSdistStageResult.of(quorumMatchLevel(), "");
  }

  private boolean hasConfirmingVoteWithCause(MismatchOrFailureCause cause) {
    return confirmingVotes().stream().anyMatch(vote -> vote.causes().contains(cause));
  }
}
