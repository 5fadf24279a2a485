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

/// Puts one known sdist or wheel into the cache, and decides whether the cache may answer for it.
public record DistributionFetcher(DiskCacheStore store, PackageIndexClient index) {
  /// Fetches the file that was chosen for a requirement, usually by the build lock.
  ///
  /// Nobody reviews that lock, and the cache may hold any file that it names. So if the requirement
  /// is a URL or path without a hash, the file must be the one at that URL or path. An offline run
  /// cannot check a URL, and its caller reports that.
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

  /// Downloads a URL, unless this URL has already served a file with one of the hashes.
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

  /// Takes any file with the right hash from the cache, or downloads it.
  ///
  /// @param hashes the requirement's hashes, which are checked in addition to the file's own hash
  /// @param project whose files on the index are searched for a copy, if the file's URL is dead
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
