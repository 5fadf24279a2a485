package org.asaman.build.steps.wheel;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.source.fetch.SdistFetchRequest;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.source.fetch.SourcePackage.Kind;
import org.asaman.build.source.fetch.SourcePackage.SdistFile;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelTimes;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.JsonCache;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.git.CachedGitClone;
import org.asaman.host.git.GitCheckoutWriter;
import org.asaman.host.git.GitCloneCache;
import org.asaman.host.git.GitHostAllowlist;
import org.asaman.host.git.GitObjectImporter;
import org.asaman.host.git.GitRemote;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.FileHasher;
import org.asaman.host.sdist.GitCommitArchiver;

/// Packs the pinned commit of a git dependency into an archive. The rest of asaman then treats that
/// archive as the dependency's sdist.
///
/// @param request the sdist request of `plan`
/// @param target the repository and commit that `request` names
record GitDependencyArchiver(
    SourceFetcher sourceFetcher,
    Map<String, String> environment,
    Optional<String> offlineSource,
    SourceVersionFinder versionFinder,
    PackageBuildPlan plan,
    SdistFetchRequest.FromRequirement request,
    RequirementTarget.Git target) {
  /// The maximum number of recent git tags that asaman hides from a build.
  ///
  /// setuptools-scm computes a package's version from git tags. A tag that was pushed after locking
  /// can therefore change the version of the same commit. Hiding that tag restores the locked
  /// version.
  private static final int MAX_LATER_TAGS = 2;

  /// The cache entry for an archived commit. Do not rename these fields: they are the JSON keys in
  /// the cache.
  ///
  /// @param time the commit's timestamp
  private record ArchivedCommit(String version, Digest archive, Instant time) {}

  /// Packs a git dependency's commit into a source archive, or reuses the cached archive.
  ///
  /// @param cachePolicy whether the package's version number may come from the cache. A version
  ///   number can be derived from git tags, so a new tag can make the cached number stale
  SourcePackage fetch(CachePolicy cachePolicy) throws InterruptedException {
    DiskCacheStore store = sourceFetcher.store();
    Optional<Version> version =
        target.version().or(() -> request.lockedSdist().flatMap(this::parseVersion));
    if (offlineSource.isPresent()) {
      ArchivedCommit bundled = readFromBundle(version);
      if (plan.lockedPins()
          .filter(pins -> pins.pinFile().kind() == PinnedBuildInputsFile.Kind.BUNDLE)
          .isPresent()) {
        return readArchive(Kind.COMMIT, bundled);
      }
    }
    if (target.version().isEmpty() && version.isPresent() && plan.verifiesLock()) {
      requireLockedVersion(version.get());
    }
    Digest key = cacheKey(version);
    ArchivedCommit archivedCommit =
        JsonCache.find(store, key, ArchivedCommit.class)
            .filter(entry ->
                store.has(entry.archive())
                    && (version.isPresent() || cachePolicy == CachePolicy.USE))
            .orElse(null);
    if (archivedCommit == null) {
      Version resolvedVersion = version.isPresent() ? version.get() : determineVersion(0);
      archivedCommit = JsonCache.put(store, key, archiveCommit(Optional.of(resolvedVersion), 0));
    }
    Digest archive = archivedCommit.archive();
    request
        .lockedSdist()
        .ifPresent(
            file -> FileHasher.verify(file.filename(), store.verifiedPath(archive), file.hashes()));
    return readArchive(Kind.COMMIT, archivedCommit);
  }

  private Optional<Version> parseVersion(DistributionFile archive) {
    String stem = archive.filename().replace(target.source().archiveSuffix(), "");
    return Version.tryParse(stem.replaceFirst(".*-", ""));
  }

  private Digest cacheKey(Optional<Version> version) {
    return Digest.ofLines(
        "commit 1", target.source().commit(), target.source().subdirectory(), version.toString());
  }

  /// Checks that a git dependency really has the locked version, and throws otherwise. The version
  /// matters because it determines which settings and patches asaman applies.
  ///
  /// There is one exception, because a git tag added after locking can change a commit's version.
  /// Another version is accepted if both conditions hold:
  /// - Without its newest tags, the repository yields the locked version.
  /// - The same settings apply to both versions.
  private void requireLockedVersion(Version lockedVersion) throws InterruptedException {
    // Compare strings: 1.0 and 1.0.0 are equal versions, but produce different wheels.
    String expectedVersion = lockedVersion.toString();
    if (JsonCache.find(sourceFetcher.store(), cacheKey(Optional.empty()), ArchivedCommit.class)
        .filter(entry -> entry.version().equals(expectedVersion))
        .isPresent()) {
      return;
    }
    Version actualVersion = determineVersion(0);
    if (actualVersion.toString().equals(expectedVersion)) {
      return;
    }
    ProjectConfig config = request.config();
    if (config
        .forPackage(target.project(), actualVersion)
        .lockLines()
        .equals(config.forPackage(target.project(), lockedVersion).lockLines())) {
      for (int hiddenTags = 1; hiddenTags <= MAX_LATER_TAGS; hiddenTags++) {
        int count = hiddenTags;
        // A git tag added after locking may have changed the package's version. Hide the newest
        // `count` tags, and check whether the version now equals `lockedVersion`. Treat a build
        // error as a mismatch, because some build backends fail if no tag is left.
        if (ValueOrProblem.capture(
                request.subject(), _ -> {}, () -> determineVersion(count).toString())
            .value()
            .equals(Optional.of(expectedVersion))) {
          return;
        }
      }
    }
    throw AsamanException.staleLock(
        plan.lockedPins().orElseThrow().pinFile(),
        "git commit %.12s of %s has version %s, not %s as locked"
            .formatted(target.source().commit(), target.project(), actualVersion, lockedVersion),
        target.project().value());
  }

  /// Looks up a git dependency's source archive in the cache, using the hash in the build lock
  /// file.
  ///
  /// This method does not verify that the archive matches the commit, so a tampered lock file could
  /// select any cached file. Build from it only if the lock is a bundle's own, which the user
  /// trusts.
  private ArchivedCommit readFromBundle(Optional<Version> version) {
    DistributionFile file = request.lockedSdist().orElseThrow();
    Optional<Digest> archive = file.digest().filter(sourceFetcher.store()::has);
    if (archive.isEmpty() || version.isEmpty()) {
      throw AsamanException.notFound(
          target.toString(),
          offlineSource.orElseThrow(),
          Hint.of("create the offline bundle again with `asaman bundle`"));
    }
    return new ArchivedCommit(
        version.get().toString(), archive.get(), file.uploadTime().orElse(Instant.EPOCH));
  }

  /// Returns the package version of a git dependency.
  ///
  /// @param hiddenTagCount how many of the newest git tags to hide from the build. Tools such as
  ///   setuptools-scm then compute the version as if those tags did not exist
  private Version determineVersion(int hiddenTagCount) throws InterruptedException {
    SourcePackage unversionedSource =
        readArchive(Kind.UNVERSIONED_COMMIT, archiveCommit(Optional.empty(), hiddenTagCount));
    return versionFinder.find(unversionedSource, plan);
  }

  /// Packs a commit. An offline run checks it out from the git objects in the locked archive, so it
  /// relies on the commit's id alone.
  private ArchivedCommit archiveCommit(Optional<Version> version, int hiddenTags) {
    DiskCacheStore store = sourceFetcher.store();
    GitCloneCache clones =
        new GitCloneCache(store, environment, GitHostAllowlist.includingParentServer());
    if (offlineSource.isPresent()) {
      clones =
          GitObjectImporter.importArchive(
              clones,
              target.project().value(),
              request.lockedSdist().flatMap(DistributionFile::digest).orElseThrow());
    }
    try (CachedGitClone repository =
        clones.open(GitRemote.fromUser(target.source().repositoryUrl()))) {
      GitCommitArchiver.PackedCommit<Instant> packedCommit =
          GitCommitArchiver.packCommit(
              store,
              WheelTimes.DEFAULT_EPOCH,
              GitCommitArchiver.GitDirectory.INCLUDE,
              tree -> {
                GitCheckoutWriter checkout =
                    GitCheckoutWriter.fetch(repository, target.source().commit(), tree);
                if (version.isPresent()) {
                  checkout.write(List.of(version.get().toString(), "v" + version.get()));
                } else if (offlineSource.isPresent()) {
                  checkout.write(List.of());
                } else {
                  checkout.writeWithHistory(hiddenTags);
                }
                return checkout.commitTime();
              });
      return new ArchivedCommit(
          version.orElse(SourcePackage.PLACEHOLDER_RELEASE.version()).toString(),
          packedCommit.archive(),
          packedCommit.result());
    }
  }

  private SourcePackage readArchive(Kind kind, ArchivedCommit archivedCommit) {
    Release release = new Release(target.project(), Version.parse(archivedCommit.version()));
    String fileName = release.name() + "-" + release.version() + target.source().archiveSuffix();
    SdistFile file =
        new SdistFile(
            fileName,
            archivedCommit.archive(),
            Optional.empty(),
            Optional.of(archivedCommit.time()));
    PackageBuildConfig config =
        request.config().forDependency(release, Optional.of(request.line()));
    return sourceFetcher.readArchive(kind, file, release, config);
  }
}
