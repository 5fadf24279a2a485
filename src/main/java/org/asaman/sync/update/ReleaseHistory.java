package org.asaman.sync.update;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.concurrent.Lazy;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.lock.file.BuildLock;
import org.asaman.engine.lock.file.MultiTargetBuildLock;
import org.asaman.engine.request.BuildSettings;
import org.asaman.engine.toolchain.WheelRepairSettings;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.proof.check.update.PackageHistory.Replaced;
import org.asaman.proof.check.update.PackageHistory.RepositoryEvidence;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.verifiedfile.CheckComment;
import org.asaman.sync.verifiedfile.CheckComment.Status;
import org.asaman.sync.verifiedfile.ListedRelease;
import org.asaman.sync.verifiedfile.WheelSeal;

/// Finds the sdists and wheels of the releases that a project has used, in its files and in git.
///
/// @param revisions supplies the committed files of this lock file, and then of the project's
///   others
record ReleaseHistory(
    SyncProject project, DiskCacheStore store, Supplier<List<SyncRevision>> revisions) {
  /// Returns a package's releases in a verified file.
  ///
  /// @param sdistFinder returns the sdists that a release without a check comment was built from
  static List<ListedRelease> list(
      VerifiedFileIndex listed, ProjectName name, Function<Release, Set<Hash>> sdistFinder) {
    return listed.hashes().entrySet().stream()
        .filter(entry -> entry.getKey().name().equals(name) && !entry.getValue().isEmpty())
        .sorted(Map.Entry.comparingByKey())
        .map(entry ->
            new ListedRelease(
                listed
                    .findCheckComment(entry.getKey())
                    .orElseGet(() ->
                        CheckComment.of(
                            entry.getKey(), Status.UNRECORDED, sdistFinder.apply(entry.getKey()))),
                entry.getValue()))
        .toList();
  }

  /// Returns a package's releases in the first committed verified file that has the package.
  List<ListedRelease> listCommitted(ProjectName name) {
    return revisions.get().stream()
        .map(revision ->
            list(
                revision.listed(),
                name,
                release -> findSdists(release, revision.listed(), revision::lock)))
        .filter(releases -> !releases.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  /// Whether an earlier commit had the same wheel, inputs and check comment for this release as the
  /// working tree has. That is so after a revert, and on a branch that is behind.
  boolean wasCommitted(Release release) {
    VerifiedFileIndex current = project.listed();
    return current.hashesOf(release).stream()
        .flatMap(wheel -> findAddition(Set.of(wheel)).stream())
        .map(SyncRevision::listed)
        .anyMatch(old ->
            old.inputsOf(release).equals(current.inputsOf(release))
                && old.findCheckComment(release).equals(current.findCheckComment(release)));
  }

  /// Returns the sdists that the listed wheels of a release were built from. A failed sync or
  /// `asaman lock` may have pinned another sdist since, so a pin counts only if it matches a
  /// wheel's seal.
  Set<Hash> findSdists(
      Release release, VerifiedFileIndex listed, Supplier<Optional<MultiTargetBuildLock>> lock) {
    if (!listed.wheelComments().isEmpty() && listed.wheelCommentsOf(release).isEmpty()) {
      return Set.of();
    }
    return Stream.of(lock, () -> findAddition(listed.hashesOf(release)).flatMap(SyncRevision::lock))
        .map(candidate ->
            candidate.get().stream()
                .flatMap(targets -> targets.locks().stream())
                .flatMap(target ->
                    target.requestedPackages().stream()
                        .filter(entry ->
                            entry.release().withoutLocal().equals(release)
                                && isSealed(entry.release(), target, listed)))
                .flatMap(entry -> entry.source().flatMap(DistributionFile::sha256).stream())
                .map(Hash::sha256)
                .collect(Collectors.toSet()))
        .filter(hashes -> !hashes.isEmpty())
        .findFirst()
        .orElse(Set.of());
  }

  /// Whether the wheel's seal matches the pins of `lock`. A seal also covers options that may have
  /// changed since, so this tries their defaults too. The oldest verified files have no seals.
  private boolean isSealed(Release release, BuildLock lock, VerifiedFileIndex listed) {
    Set<String> seals =
        listed.wheelCommentsOf(release).stream()
            .flatMap(comment -> comment.seal().stream())
            .map(WheelSeal::wheelAndPins)
            .collect(Collectors.toSet());
    String pins = lock.canonicalPinsText(release);
    SyncRequest request = project.request();
    return seals.isEmpty()
        || Stream.of(
                request.repair(),
                WheelRepairSettings.NONE,
                WheelRepairSettings.NONE.withLibraryBundling())
            .flatMap(repair ->
                Stream.of(request.build().settings().epoch(), BuildSettings.DEFAULT_EPOCH)
                    .flatMap(epoch ->
                        listed.hashesOf(release).stream()
                            .map(wheel -> SyncTarget.digestPins(pins, wheel, epoch, repair))))
            .anyMatch(seals::contains);
  }

  private Optional<SyncRevision> findAddition(Set<Hash> wheels) {
    return revisions.get().stream()
        .flatMap(revision -> revision.findAdditionOf(Collections.min(wheels), store).stream())
        .findFirst();
  }

  /// Describes an old release as the baseline that an update is compared with.
  Replaced describe(ListedRelease old) {
    CheckComment comment = old.comment();
    Supplier<Optional<SyncRevision>> addition = new Lazy<>(() -> findAddition(old.wheels()));
    return new Replaced(
        old.release(),
        comment.sdists().isEmpty()
            ? addition.get().map(revision -> findLockedHashes(old, revision)).orElse(List.of())
            : List.copyOf(comment.sdists()),
        List.copyOf(old.wheels()),
        Stream.<Supplier<List<Path>>>of(
                () ->
                    project.wheelsOf(old.release()).stream()
                        .filter(wheel -> old.wheels().contains(wheel.hash()))
                        .map(WheelFile::file)
                        .toList(),
                () ->
                    revisions.get().stream()
                        .flatMap(revision -> revision.extractWheels(old).stream())
                        .toList(),
                () -> addition.get().map(revision -> revision.extractWheels(old)).orElse(List.of()))
            .map(Supplier::get)
            .filter(wheels -> !wheels.isEmpty())
            .findFirst()
            .orElse(List.of()),
        comment.repository(),
        switch (comment.status()) {
          case COMPARED -> RepositoryEvidence.COMPARED;
          case NEW_REPOSITORY -> RepositoryEvidence.UNCONFIRMED;
          case UNRECORDED, UNREADABLE -> RepositoryEvidence.NONE;
          default -> RepositoryEvidence.IN_COMMENT;
        });
  }

  /// Returns all hashes that the application's lock had for a release whose published wheel was
  /// used. Only that lock names the sdist of such a wheel.
  private static List<Hash> findLockedHashes(ListedRelease old, SyncRevision revision) {
    return revision.listPins().stream()
        .filter(pin -> !Collections.disjoint(pin.wheelHashes(), old.wheels()))
        .flatMap(pin -> pin.sdistHashes().stream())
        .toList();
  }
}
