package org.asaman.proof.verify;

import java.util.List;
import java.util.Optional;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.plan.buildrecord.WheelWithBuildRecord;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.proof.evidence.EvidenceFolder;
import org.asaman.proof.evidence.Provenance;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Cause;
import org.asaman.proof.model.Publication;
import org.asaman.proof.model.ResultText;
import org.asaman.proof.model.Rule;
import org.asaman.proof.model.Screening;
import org.asaman.proof.model.Strictness;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.model.Votes;
import org.asaman.proof.recipe.InputsUsed;
import org.asaman.proof.recipe.RebuildAttempt;

/// Signs what came of verifying published wheels.
///
/// @param recorded those among them that asaman built, with their records
/// @param store has the statements of others
public record SignedResults(
    List<VerificationResult> wheels, List<WheelWithBuildRecord> recorded, DiskCacheStore store) {
  private static final int MAX_NOTES = 100;

  /// Of a wheel that is not the published one, or that could not be rebuilt, there is nothing to
  /// sign.
  public void writeTo(EvidenceFolder folder) {
    wheels.stream()
        .filter(wheel -> !(wheel.outcome() instanceof Screening))
        .forEach(wheel -> write(wheel, folder));
  }

  private void write(VerificationResult wheel, EvidenceFolder folder) {
    Optional<Votes> votes = wheel.votes();
    Artifact artifact = wheel.artifact();
    VerificationResult strict = Strictness.NOTES_FAIL.apply(wheel);
    RebuildAttempt attempt = wheel.attempt();
    Optional<WheelWithBuildRecord> built = built(wheel);
    votes.ifPresent(all -> copy(all, folder));
    if (attempt.rebuilt().isPresent()
        && wheel.publication().status() == Publication.Status.PUBLISHED) {
      folder.add(
          attempt.recipe().orElseThrow(),
          attempt.rebuilt().get(),
          new Provenance.Published(
              artifact.filename(),
              artifact.sha256(),
              strict.result(),
              strict.summary(),
              Optional.of(wheel.result()).filter(result -> result != strict.result()),
              wheel.notes().stream()
                  .limit(MAX_NOTES)
                  .map(note ->
                      DisplayTextSanitizer.truncate(
                          note.member() + " " + ResultText.what(note), 500))
                  .toList(),
              wheel.has(Cause.OTHER_INSTRUCTIONS),
              Rule.VERSION,
              strict.repository()),
          votes);
    } else if (built.isPresent()) {
      attempt
          .inputs()
          .flatMap(InputsUsed::rebuilt)
          .ifPresent(record -> folder.add(record, built.get().wheel()));
    } else if (!wheel.isAltered() && votes.filter(Votes::reproduced).isPresent()) {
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
  private void copy(Votes votes, EvidenceFolder folder) {
    votes.agreeing().stream()
        .flatMap(vote -> vote.statement().stream())
        .forEach(file ->
            store
                .findBySha256(file.sha256())
                .ifPresent(content -> folder.copy(file.path(), store.verifiedPath(content))));
  }

  /// Whether it is a published wheel among the user's own.
  public boolean isForeign(VerificationResult wheel) {
    return wheel.hasInputs(InputsUsed.Kind.PUBLISHED)
        || wheel.hasInputs(InputsUsed.Kind.HASH_ONLY)
        || (!recorded.isEmpty()
            && !wheel.artifact().filename().isEmpty()
            && built(wheel).isEmpty());
  }

  public Optional<WheelWithBuildRecord> built(VerificationResult wheel) {
    return recorded.stream()
        .filter(one -> one.digest().hash().equals(wheel.artifact().sha256()))
        .findFirst();
  }
}
