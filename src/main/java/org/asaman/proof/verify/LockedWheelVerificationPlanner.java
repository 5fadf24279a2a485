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
import org.asaman.proof.input.InstallableWheelFinder;
import org.asaman.proof.input.SyncedWheelsToVerify;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.model.DependencyToVerify;
import org.asaman.proof.model.DistributionFileId;
import org.asaman.proof.model.VerificationErrorClassification;
import org.asaman.proof.model.WheelVerificationResult;
import org.asaman.proof.recipe.LocalRebuildSummary;
import org.asaman.proof.recipe.UsedRebuildInputs;

/// A published wheel of a synced project. The application's lock says which wheel and which sdist
/// count.
record LockedWheelVerificationPlanner(SyncedWheelsToVerify.Published wheel) {

  /// @param withCommit whether a wheel without an sdist is compared with its repository
  ReleaseVerificationPlan plan(InstallableWheelFinder selector, boolean withCommit) {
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
          ? ReleaseVerificationPlan.of(WheelToVerify.OnDisk.of(wheel.file()))
          : refused("is not pinned by a hash in " + line.origin());
    }
    List<Hash> hashes =
        Stream.concat(line.hashes().stream(), line.files().stream().map(LockedFile::hash))
            .distinct()
            .toList();
    DependencyToVerify dependency =
        new DependencyToVerify(
            wheel.name().release(), hashes, line.files(), Optional.of(line.origin()), line.index());
    try {
      return plan(dependency, selector.select(dependency), withCommit);
    } catch (AsamanException e) {
      return settled(
          VerificationErrorClassification.of(e.problem())
              .resultOf(dependency.release(), ProblemFormatter.lines(e.problem())));
    }
  }

  private ReleaseVerificationPlan plan(
      DependencyToVerify dependency, InstallableWheelFinder.Selected selected, boolean withCommit) {
    Optional<WheelToVerify.Published> listed =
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
        : new ReleaseVerificationPlan(
            dependency,
            List.of(listed.get()),
            Optional.empty(),
            List.of(),
            List.of(),
            selected.yanked());
  }

  private ReleaseVerificationPlan byHash() {
    return settled(
        WheelVerificationResult.unknown(
                artifact(), "has no source distribution; your settings take it by its hash")
            .with(
                LocalRebuildSummary.NONE.with(
                    UsedRebuildInputs.ofPublished(
                        UsedRebuildInputs.Kind.HASH_ONLY, Optional.empty()))));
  }

  private ReleaseVerificationPlan refused(String why) {
    return settled(
        WheelVerificationResult.notInPlan(
            artifact(),
            wheel.file() + " " + why + "; check your lock and your index, and run asaman sync"));
  }

  private ReleaseVerificationPlan settled(WheelVerificationResult result) {
    return ReleaseVerificationPlan.settledBy(DependencyToVerify.of(wheel.name().release()), result);
  }

  private DistributionFileId artifact() {
    return DistributionFileId.of(wheel.name(), wheel.sha256());
  }
}
