package org.asaman.build.source.fetch;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.FileDependentResultCache;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.FileHasher;
import org.asaman.host.index.PackageIndexClient;

/// Fetches one sdist or wheel into the cache, given its URL or path. Decides when a cached copy may
/// be used instead of a download.
public record DistributionFetcher(DiskCacheStore store, PackageIndexClient index) {
  /// Fetches the sdist or wheel that was chosen for a requirement, usually by the build lock.
  ///
  /// Nobody reviews the build lock, so an attacker could put the hash of any cached file there. For
  /// a URL or path requirement without a hash, this therefore fetches from that URL or path,
  /// instead of looking the hash up in the cache. An offline run cannot fetch a URL, so it uses the
  /// cache, and the caller reports the skipped check.
  ///
  /// @param hashes the requirement's hashes that apply to this file
  public Digest fetch(RequirementLine line, DistributionFile chosenFile, List<Hash> hashes) {
    DistributionFile file = atUrlOf(line, chosenFile);
    List<Hash> lockedHashes = file.sha256().map(Hash::sha256).map(List::of).orElse(file.hashes());
    if (line.hashes().isEmpty() && line.target() instanceof RequirementTarget.ArchivePath archive) {
      return importFile(archive.path(), lockedHashes);
    }
    return line.isUrlWithoutHash() && !index.isOffline()
        ? download(file.url(), lockedHashes)
        : fetchByHash(file, hashes, file.isWheel() ? line.project() : line.target().name());
  }

  static DistributionFile atUrlOf(RequirementLine line, DistributionFile file) {
    return line.target() instanceof RequirementTarget.Url url ? file.withUrl(url.uri()) : file;
  }

  Digest importFile(Path path, List<Hash> hashes) {
    if (!Files.isRegularFile(path)) {
      String kind = ArchiveFileExtensions.isWheel(path.toString()) ? "wheel" : "sdist";
      throw AsamanException.badFile(
          path, "the " + kind + " is missing or is not a file", Hint.of("check the path"));
    }
    Digest digest = FileDependentResultCache.put(path, store);
    if (!hashes.isEmpty()) {
      FileHasher.verify(path.toString(), store.verifiedPath(digest), hashes);
    }
    return digest;
  }

  /// Downloads a file, unless the cache has one that came from this URL and matches one of
  /// `hashes`.
  Digest download(URI url, List<Hash> hashes) {
    Digest key = Digest.ofLines("file at URL 1", url.toString());
    return store
        .findDigest(key)
        .filter(cached -> hashes.contains(Hash.sha256(cached.hash())) && store.has(cached))
        .orElseGet(() -> {
          Digest digest = index.download(DistributionFile.of(url), hashes, store);
          store.putValue(key, digest);
          return digest;
        });
  }

  /// Returns a cached file with the hash of `file`, whichever URL it came from. Downloads `file` on
  /// a cache miss.
  ///
  /// @param hashes the requirement's hashes, which are checked in addition to the hash in `file`
  /// @param project if the file's URL fails, this project's index page is searched for another URL
  Digest fetchByHash(DistributionFile file, List<Hash> hashes, Optional<ProjectName> project) {
    Digest digest =
        file.digest()
            .filter(store::has)
            .orElseGet(() ->
                project.isPresent()
                    ? index.downloadPinned(project.get(), file, store)
                    : index.download(file, file.hashes(), store));
    FileHasher.verify(file.filename(), store.verifiedPath(digest), hashes);
    return digest;
  }
}
