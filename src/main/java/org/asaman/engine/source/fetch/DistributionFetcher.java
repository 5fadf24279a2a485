package org.asaman.engine.source.fetch;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.cache.FileDependentResultCache;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.FileHasher;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;

/// Fetches one known sdist or wheel into the cache, and decides when a cached copy may be used.
public record DistributionFetcher(DiskCacheStore store, PackageIndexClient index) {
  /// Fetches the file that was chosen for a requirement, usually by the build lock.
  ///
  /// Nobody reviews the build lock, and a tampered lock could name the hash of any cached file. So
  /// if the requirement is a URL or path without a hash, the file must come from that URL or path.
  /// An offline run cannot check a URL, which the caller reports.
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

  /// Returns the cached file with this hash, wherever it came from, or else downloads the file.
  ///
  /// @param hashes the requirement's hashes, which are checked in addition to the file's own hash
  /// @param project the project whose index page is searched for a copy if the file's URL fails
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
