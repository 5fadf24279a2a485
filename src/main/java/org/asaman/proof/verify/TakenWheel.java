package org.asaman.proof.verify;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.index.FileHasher;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ProblemFormatter;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.proof.input.Original;
import org.asaman.proof.input.SyncedWheels;
import org.asaman.proof.input.WheelSelector;
import org.asaman.proof.model.Artifact;
import org.asaman.proof.model.Dependency;
import org.asaman.proof.model.Failure;
import org.asaman.proof.model.VerificationResult;
import org.asaman.proof.recipe.InputsUsed;
import org.asaman.proof.recipe.RebuildAttempt;

/// A published wheel of a synced project. The application's lock says which wheel and which sdist
/// count.
record TakenWheel(SyncedWheels.Published wheel) {

  /// @param withCommit whether a wheel without an sdist is compared with its repository
  ReleasePlan plan(WheelSelector selector, boolean withCommit) {
    RequirementLine line = wheel.line();
    List<Hash> permitted = line.hashesOf(wheel.name().fileName());
    boolean pinned = !line.hashes().isEmpty() || !line.files().isEmpty();
    if (pinned && !FileHasher.matchesAny(wheel.file(), permitted)) {
      return refused("has no hash of " + line.origin());
    }
    if (!pinned && line.target() instanceof RequirementTarget.ArchivePath own) {
      pinned = FileHasher.matchesAny(own.path(), List.of(Hash.sha256(wheel.sha256())));
    }
    boolean ofIndex = line.target() instanceof RequirementTarget.Named;
    if (wheel.stated() && pinned && line.listsOnlyWheels() && !(withCommit && ofIndex)) {
      return byHash();
    }
    if (!ofIndex) {
      return pinned
          ? ReleasePlan.of(Original.OnDisk.of(wheel.file()))
          : refused("is not pinned by a hash in " + line.origin());
    }
    List<Hash> hashes =
        Stream.concat(line.hashes().stream(), line.files().stream().map(LockedFile::hash))
            .distinct()
            .toList();
    Dependency dependency =
        new Dependency(
            wheel.name().release(), hashes, line.files(), Optional.of(line.origin()), line.index());
    try {
      return plan(dependency, selector.select(dependency), withCommit);
    } catch (AsamanException e) {
      return settled(
          Failure.of(e.problem())
              .resultOf(dependency.release(), ProblemFormatter.lines(e.problem())));
    }
  }

  private ReleasePlan plan(
      Dependency dependency, WheelSelector.Selected selected, boolean withCommit) {
    Optional<Original.Published> listed =
        selected.wheels().stream()
            .filter(one ->
                one.filename().equals(wheel.name().fileName())
                    && one.sha256().equals(wheel.sha256()))
            .findFirst();
    if (listed.isEmpty()) {
      return refused("is not a wheel of your index");
    }
    Optional<String> source = listed.get().source();
    // A hash without a name may be that of an sdist which the index has dropped.
    boolean lost =
        source.filter(sha256 -> dependency.hashes().contains(Hash.sha256(sha256))).isEmpty()
            && selected.missing().stream()
                .anyMatch(file -> !ArchiveFileExtensions.isWheel(file.filename()));
    if (lost) {
      return refused(
          "cannot be compared: your index lacks the source distribution of "
              + wheel.line().origin());
    }
    return source.isEmpty() && wheel.stated() && !withCommit
        ? byHash()
        : new ReleasePlan(
            dependency,
            List.of(listed.get()),
            Optional.empty(),
            List.of(),
            List.of(),
            selected.yanked());
  }

  private ReleasePlan byHash() {
    return settled(
        VerificationResult.unknown(
                artifact(), "has no source distribution; your settings take it by its hash")
            .with(
                RebuildAttempt.NONE.with(
                    InputsUsed.ofPublished(InputsUsed.Kind.HASH_ONLY, Optional.empty()))));
  }

  private ReleasePlan refused(String why) {
    return settled(
        VerificationResult.notInPlan(
            artifact(),
            wheel.file() + " " + why + "; check your lock and your index, and run asaman sync"));
  }

  private ReleasePlan settled(VerificationResult result) {
    return ReleasePlan.settledBy(Dependency.of(wheel.name().release()), result);
  }

  private Artifact artifact() {
    return Artifact.of(wheel.name(), wheel.sha256());
  }
}
