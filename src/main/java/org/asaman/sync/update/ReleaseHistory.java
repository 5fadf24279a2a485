package org.asaman.sync.update;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.lock.file.BuildLock;
import org.asaman.build.lock.file.MultiTargetBuildLock;
import org.asaman.check.update.PackageHistory.Replaced;
import org.asaman.check.update.PackageHistory.RepositoryEvidence;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.wheel.WheelTimes;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.pins.WheelRepairSettings;
import org.asaman.sync.read.SyncProject;
import org.asaman.sync.read.SyncRequest;
import org.asaman.sync.read.SyncTarget;
import org.asaman.sync.read.VerifiedFileIndex;
import org.asaman.sync.read.WheelFile;
import org.asaman.sync.verifiedfile.CheckComment;
import org.asaman.sync.verifiedfile.CheckComment.Status;
import org.asaman.sync.verifiedfile.ListedRelease;
import org.asaman.sync.verifiedfile.WheelSeal;

/// Finds the sdists and wheels of the releases that a project has used before, in the working tree
/// and in git history.
///
/// @param revisions supplies the committed state of this lock file, followed by that of the
///   project's other lock files
record ReleaseHistory(
    SyncProject project, DiskCacheStore store, Supplier<List<SyncRevision>> revisions) {
  /// Returns the releases of one package that a verified file (`verified-*.txt`) lists.
  ///
  /// @param sdistFinder finds the sdist hashes of a release that has no [CheckComment], which
  ///   normally lists them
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

  /// Returns the committed releases of a package, from the first of `revisions` whose verified file
  /// lists the package.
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

  /// Returns true if an earlier commit listed this release with the same wheel, build inputs and
  /// check comment as the working tree does. This happens after a revert, or on a branch that is
  /// behind its base.
  boolean wasCommitted(Release release) {
    VerifiedFileIndex current = project.listed();
    return current.hashesOf(release).stream()
        .flatMap(wheel -> findAddition(Set.of(wheel)).stream())
        .map(SyncRevision::listed)
        .anyMatch(old ->
            old.inputsOf(release).equals(current.inputsOf(release))
                && old.findCheckComment(release).equals(current.findCheckComment(release)));
  }

  /// Returns the hashes of the sdists that a release's wheels in the verified file were built from.
  /// A failed sync or `asaman lock` may have changed the build lock since. So an sdist is taken
  /// from a build lock only if that lock matches the digest in the wheel's `# wheel:` comment.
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

  /// Returns true if the digest in the release's `# wheel:` comment matches the pins of `lock`, or
  /// if the verified file is too old to have one. The digest also includes the repair and timestamp
  /// options. Those may have changed since, so their defaults are tried too.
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
                Stream.of(request.build().settings().epoch(), WheelTimes.DEFAULT_EPOCH)
                    .flatMap(epoch ->
                        listed.hashesOf(release).stream()
                            .map(wheel -> SyncTarget.digestPins(pins, wheel, epoch, repair))))
            .anyMatch(seals::contains);
  }

  /// Returns a commit whose lock pins an old release with one of its files.
  Optional<SyncRevision> findPinning(Replaced old) {
    Predicate<SyncRevision> hasPin = revision -> revision.findLine(old).isPresent();
    return revisions.get().stream()
        .filter(hasPin)
        .findFirst()
        .or(() ->
            Optional.of(Set.copyOf(old.wheelHashes()))
                .filter(wheels -> !wheels.isEmpty())
                .flatMap(this::findAddition)
                .filter(hasPin));
  }

  private Optional<SyncRevision> findAddition(Set<Hash> wheels) {
    return revisions.get().stream()
        .flatMap(revision -> revision.findAdditionOf(Collections.min(wheels), store).stream())
        .findFirst();
  }

  /// Collects the hashes, wheel files and repository of an old release, so that its update can be
  /// compared with it.
  Replaced describe(ListedRelease old) {
    CheckComment comment = old.comment();
    Supplier<Optional<SyncRevision>> addition = new Lazy<>(() -> findAddition(old.wheels()));
    return new Replaced(
        old.release(),
        comment.sdists().isEmpty()
            ? addition.get().map(revision -> findLockedHashes(old, revision)).orElse(List.of())
            : List.copyOf(comment.sdists()),
        List.copyOf(old.wheels()),
        findWheels(old, addition),
        comment.repository(),
        switch (comment.status()) {
          case COMPARED -> RepositoryEvidence.COMPARED;
          case NEW_REPOSITORY -> RepositoryEvidence.UNCONFIRMED;
          case REPOSITORY_NOT_FOUND -> RepositoryEvidence.NOT_FOUND;
          case STOPPED -> RepositoryEvidence.STOPPED;
          case UNRECORDED, UNREADABLE -> RepositoryEvidence.NONE;
          default -> RepositoryEvidence.IN_COMMENT;
        });
  }

  /// Returns the wheel files of an old release. Looks in the output folder, then in `revisions`,
  /// then in the commit that added the release.
  private List<Path> findWheels(ListedRelease old, Supplier<Optional<SyncRevision>> addition) {
    List<Path> wheels =
        project.wheelsOf(old.release()).stream()
            .filter(wheel -> old.wheels().contains(wheel.hash()) && Files.exists(wheel.file()))
            .map(WheelFile::file)
            .toList();
    if (wheels.isEmpty()) {
      wheels =
          revisions.get().stream()
              .flatMap(revision -> revision.extractWheels(old).stream())
              .toList();
    }
    return wheels.isEmpty()
        ? addition.get().map(revision -> revision.extractWheels(old)).orElse(List.of())
        : wheels;
  }

  /// Returns the sdist hashes that the application's lock had for an `only-binary` release. The
  /// build lock and the verified file list only the wheel of such a release.
  private static List<Hash> findLockedHashes(ListedRelease old, SyncRevision revision) {
    return revision.listPins().stream()
        .filter(pin -> !Collections.disjoint(pin.wheelHashes(), old.wheels()))
        .flatMap(pin -> pin.sdistHashes().stream())
        .toList();
  }
}
