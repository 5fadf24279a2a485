package org.asaman.rebuild.service;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.build.lock.bundle.OfflineBundle;
import org.asaman.check.input.InstallableWheelFinder;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.DependencyToVerify;
import org.asaman.check.result.VerificationErrorClassification;
import org.asaman.check.result.WheelVerificationResult;
import org.asaman.check.result.recipe.BuildInputOrigin;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.OnlineCheck;
import org.asaman.formats.problem.SyncedProjectHints;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.gate.facts.DistributionFileId;
import org.asaman.gate.facts.VerificationResultCause;
import org.asaman.gate.facts.WheelMatchLevel;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.FileHasher;
import org.asaman.host.index.PackageIndexClient;

/// Plans the verification of a published wheel that `asaman sync` downloaded instead of building.
/// The project's lock file determines which wheel and sdist are acceptable.
///
/// @param bundle supplies the sdist of an offline run
record DownloadedWheelVerificationPlanner(
    WheelsFromAsamanSync.OnlyBinaryWheel wheel,
    Optional<OfflineBundle> bundle,
    ProgressListener listener) {

  /// Checks the wheel against the lock file's hashes, and returns a plan for the remaining
  /// verification.
  ///
  /// @param checksRepository true if the release must also be compared with its Git repository
  ReleaseVerificationPlan createPlan(InstallableWheelFinder wheelFinder, boolean checksRepository) {
    RequirementLine requirement = wheel.line();
    List<Hash> allowedHashes = requirement.hashesOf(wheel.name().fileName());
    boolean isPinnedByHash = wheel.isPinnedByHash();
    if (isPinnedByHash && !FileHasher.matchesAny(wheel.file(), allowedHashes)) {
      return createRejectionPlan("it matches none of the hashes in " + requirement.origin());
    }
    if (!isPinnedByHash
        && requirement.target() instanceof RequirementTarget.ArchivePath localArchive) {
      isPinnedByHash =
          FileHasher.matchesAny(localArchive.path(), List.of(Hash.sha256(wheel.sha256())));
    }
    boolean isFromIndex = requirement.target() instanceof RequirementTarget.Named;
    if (wheel.isNamedInSettings()
        && isPinnedByHash
        && requirement.listsOnlyWheels()
        && !(checksRepository && isFromIndex)
        && !(isFromIndex && mayHaveUnlockedSdist(wheelFinder.indexClient()))) {
      return createHashOnlyPlan();
    }
    if (!isFromIndex) {
      return isPinnedByHash
          ? ReleaseVerificationPlan.forWheel(WheelToVerify.OnDisk.of(wheel.file()))
          : createRejectionPlan("it has no locked hash in " + requirement.origin());
    }
    if (bundle.isPresent()) {
      return createOfflinePlan(bundle.get(), isPinnedByHash);
    }
    List<Hash> hashes =
        Stream.concat(
                requirement.hashes().stream(), requirement.files().stream().map(LockedFile::hash))
            .distinct()
            .toList();
    DependencyToVerify dependency =
        new DependencyToVerify(
            wheel.name().release(),
            hashes,
            requirement.files(),
            Optional.of(requirement.origin()),
            requirement.index());
    try {
      return createPlan(dependency, wheelFinder.select(dependency), checksRepository);
    } catch (AsamanException e) {
      return createPlanWithResult(
          VerificationErrorClassification.classify(e.problem())
              .toVerificationResult(dependency.release(), e.problem()));
    }
  }

  /// Returns true if the index publishes this wheel together with an sdist, or does not answer. A
  /// lock file need not list the sdist: `pip lock` leaves it out.
  private boolean mayHaveUnlockedSdist(PackageIndexClient index) {
    Release release = wheel.name().release();
    if (bundle.isPresent()) {
      listener.skippedOffline(OnlineCheck.MISSING_SDISTS, release.displayName());
      return false;
    }
    List<DistributionFile> files;
    try {
      files = index.listFilesFromAllIndexes(release.name());
    } catch (AsamanException _) {
      return true; // The search for the sdist hits the same error and reports it.
    }
    List<Hash> hashes = List.of(Hash.sha256(wheel.sha256()));
    return files.stream()
            .anyMatch(file ->
                file.filename().equals(wheel.name().fileName()) && file.mayHaveAnyHash(hashes))
        && files.stream().anyMatch(file -> !file.isWheel() && file.belongsTo(release));
  }

  private ReleaseVerificationPlan createPlan(
      DependencyToVerify dependency,
      InstallableWheelFinder.WheelSelection selection,
      boolean checksRepository) {
    Optional<WheelToVerify.Published> indexWheel =
        selection.wheels().stream()
            .filter(candidate ->
                candidate.filename().equals(wheel.name().fileName())
                    && candidate.sha256().equals(wheel.sha256()))
            .findFirst();
    if (indexWheel.isEmpty()) {
      return createRejectionPlan("it matches no wheel on your index");
    }
    Optional<String> sdistSha256 = indexWheel.get().source();
    // A locked hash that matches no file on the index may belong to an sdist that was removed from
    // the index.
    boolean isLockedSdistMissing =
        sdistSha256.filter(sha256 -> dependency.hashes().contains(Hash.sha256(sha256))).isEmpty()
            && selection.missing().stream()
                .anyMatch(file -> !ArchiveFileExtensions.isWheel(file.filename()));
    if (isLockedSdistMissing) {
      String sdist = "the source distribution locked in " + wheel.line().origin();
      // The user may accept a "withdrawn" failure, so report that kind only if the user's settings
      // chose the published wheel. Otherwise, an attacker could substitute that wheel by editing
      // the build lock, the generated file that pins each wheel's origin.
      return wheel.isNamedInSettings()
          ? createPlanWithResult(WheelVerificationResult.ofWithdrawn(wheelId(), sdist))
          : createRejectionPlan("your index is missing " + sdist);
    }
    return sdistSha256.isEmpty() && wheel.isNamedInSettings() && !checksRepository
        ? createHashOnlyPlan()
        : new ReleaseVerificationPlan(
            dependency,
            List.of(indexWheel.get()),
            Optional.empty(),
            List.of(),
            List.of(),
            selection.yanked());
  }

  /// Pairs the wheel with the bundle's sdist, which the application's lock identifies by its hash.
  private ReleaseVerificationPlan createOfflinePlan(OfflineBundle files, boolean isPinnedByHash) {
    RequirementLine requirement = wheel.line();
    String subject = wheel.name().release().displayName();
    boolean namesFiles = !requirement.files().isEmpty();
    if (!isPinnedByHash) {
      listener.skippedOffline(OnlineCheck.INDEX_FILES, subject);
    } else if (!namesFiles && requirement.hashes().size() > 1) {
      listener.skippedOffline(OnlineCheck.BEST_WHEELS, subject);
    }
    Optional<DistributionFile> sdist = files.findSdist(requirement);
    if (sdist.isPresent()) {
      return ReleaseVerificationPlan.forWheel(
          new WheelToVerify.OnDisk(wheel.file(), wheel.name(), sdist, Optional.empty()));
    }
    if (namesFiles || !wheel.isNamedInSettings()) {
      return createPlanWithResult(
          WheelVerificationResult.ofFailure(
              wheelId(),
              WheelMatchLevel.UNKNOWN,
              Message.of(
                  "its source distribution is not in " + files.file(),
                  OfflineBundle.CREATE_AGAIN_HINT),
              VerificationResultCause.NOT_IN_INDEX));
    }
    listener.skippedOffline(OnlineCheck.MISSING_SDISTS, subject);
    return createHashOnlyPlan();
  }

  private ReleaseVerificationPlan createHashOnlyPlan() {
    return createPlanWithResult(
        WheelVerificationResult.unknown(
                wheelId(), "has no source distribution, and your settings allow it by its hash")
            .withProvenance(
                BuildInputOrigin.forPublishedWheel(
                    BuildInputOrigin.LockStatus.HASH_ONLY, Optional.empty())));
  }

  private ReleaseVerificationPlan createRejectionPlan(String reason) {
    return createPlanWithResult(
        WheelVerificationResult.ofSyncOutputMismatch(
            wheelId(),
            Message.of("cannot verify " + wheel.file())
                .withCause(reason)
                .withHints(
                    Hint.of(
                        "compare the package's hashes in your lock file with those on your index"),
                    SyncedProjectHints.THEN_SYNC)));
  }

  private ReleaseVerificationPlan createPlanWithResult(WheelVerificationResult result) {
    return ReleaseVerificationPlan.forKnownResult(
        DependencyToVerify.of(wheel.name().release()), result);
  }

  private DistributionFileId wheelId() {
    return DistributionFileId.of(wheel.name(), wheel.sha256());
  }
}
