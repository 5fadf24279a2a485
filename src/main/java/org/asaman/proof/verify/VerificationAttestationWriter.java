package org.asaman.proof.verify;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.plan.buildrecord.WheelWithBuildRecord;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.proof.evidence.AttestationFolder;
import org.asaman.proof.evidence.SlsaProvenance;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.FindingType;
import org.asaman.proof.model.MismatchOrFailureCause;
import org.asaman.proof.model.QuickCheckResult;
import org.asaman.proof.model.ResultAndFindingFormatter;
import org.asaman.proof.model.TrustedBuilderVotes;
import org.asaman.proof.model.VerificationStrictness;
import org.asaman.proof.model.WheelPublicationInfo;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.recipe.LocalRebuildSummary;
import org.asaman.proof.recipe.UsedRebuildInputs;

/// Signs what came of verifying published wheels.
///
/// @param recorded those among them that asaman built, with their records
/// @param store has the statements of others
public record VerificationAttestationWriter(
    List<WheelVerificationResult> wheels,
    List<WheelWithBuildRecord> recorded,
    DiskCacheStore store) {
  private static final int MAX_NOTES = 100;

  /// Of a wheel that is not the published one, or that could not be rebuilt, there is nothing to
  /// sign.
  public void writeTo(AttestationFolder folder) {
    wheels.stream()
        .filter(wheel -> !(wheel.outcome() instanceof QuickCheckResult))
        .forEach(wheel -> write(wheel, folder));
  }

  private void write(WheelVerificationResult wheel, AttestationFolder folder) {
    Optional<TrustedBuilderVotes> votes = wheel.votes();
    DistributionFileId artifact = wheel.artifact();
    WheelVerificationResult strict = VerificationStrictness.NOTES_FAIL.apply(wheel);
    LocalRebuildSummary attempt = wheel.attempt();
    Optional<WheelWithBuildRecord> built = built(wheel);
    votes.ifPresent(all -> copy(all, folder));
    if (attempt.rebuilt().isPresent()
        && wheel.publication().status() == WheelPublicationInfo.Status.PUBLISHED) {
      folder.add(
          attempt.recipe().orElseThrow(),
          attempt.rebuilt().get(),
          new SlsaProvenance.Published(
              artifact.filename(),
              artifact.sha256(),
              strict.result(),
              strict.summary(),
              Optional.of(wheel.result()).filter(result -> result != strict.result()),
              wheel.notes().stream()
                  .limit(MAX_NOTES)
                  .map(note ->
                      DisplayTextSanitizer.truncate(
                          note.member() + " " + ResultAndFindingFormatter.what(note), 500))
                  .toList(),
              wheel.has(MismatchOrFailureCause.OTHER_INSTRUCTIONS),
              FindingType.VERSION,
              strict.repository()),
          votes);
    } else if (built.isPresent()) {
      attempt
          .inputs()
          .flatMap(UsedRebuildInputs::rebuilt)
          .ifPresent(record -> folder.add(record, built.get().wheel()));
    } else if (!wheel.isAltered() && votes.filter(TrustedBuilderVotes::reproduced).isPresent()) {
      folder.add(
          artifact.wheel().orElseThrow(),
          artifact.sha256(),
          Optional.empty(),
          Optional.empty(),
          votes,
          strict.repository());
    } else {
      artifact.wheel().ifPresent(folder::withdraw);
    }
  }

  /// Whoever reads a summary can then read what it is based on.
  private void copy(TrustedBuilderVotes votes, AttestationFolder folder) {
    votes.agreeing().stream()
        .flatMap(vote -> vote.statement().stream())
        .forEach(file ->
            store
                .findBySha256(file.sha256())
                .ifPresent(content -> folder.copy(file.path(), store.verifiedPath(content))));
  }

  /// Whether it is a published wheel among the user's own.
  public boolean isForeign(WheelVerificationResult wheel) {
    return wheel.hasInputs(UsedRebuildInputs.Kind.PUBLISHED)
        || wheel.hasInputs(UsedRebuildInputs.Kind.HASH_ONLY)
        || (!recorded.isEmpty()
            && !wheel.artifact().filename().isEmpty()
            && built(wheel).isEmpty());
  }

  public Optional<WheelWithBuildRecord> built(WheelVerificationResult wheel) {
    return recorded.stream()
        .filter(one -> one.digest().hash().equals(wheel.artifact().sha256()))
        .findFirst();
  }
}
