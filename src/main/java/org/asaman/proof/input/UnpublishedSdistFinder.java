package org.asaman.proof.input;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import org.asaman.engine.host.cache.DiskCacheStore;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.Release;

/// Pairs a wheel in a project's `dist` directory with the sdist next to it, if the release is not
/// on the index yet.
record UnpublishedSdistFinder(PackageIndexClient index, DiskCacheStore store) {
  WheelToVerify.OnDisk attachLocalSdist(WheelToVerify.OnDisk wheel) {
    Release release = wheel.release();
    Predicate<DistributionFile> belongsToRelease =
        file -> file.version(release.name()).filter(release.version()::equals).isPresent();
    Path directory = wheel.path().toAbsolutePath().resolveSibling("");
    return ProjectDependencyFiles.glob(directory, "*.tar.gz").stream()
        .filter(file -> belongsToRelease.test(DistributionFile.of(file.toUri())))
        .findFirst()
        .filter(
            _ -> index.listFilesFromAllIndexes(release.name()).stream().noneMatch(belongsToRelease))
        .map(sdist -> {
          UnixFileOwnership.requireTrusted(sdist, directory);
          return new WheelToVerify.OnDisk(
              wheel.path(), wheel.name(), Optional.of(importLocalFile(sdist, store)));
        })
        .orElse(wheel);
  }

  /// Adds a local file to the cache, and returns the file's name, URL, hash and size.
  static DistributionFile importLocalFile(Path file, DiskCacheStore store) {
    Digest digest = store.putFile(file);
    store.indexBySha256(digest);
    return DistributionFile.of(
        String.valueOf(file.getFileName()), file.toUri(), digest, Optional.empty());
  }
}
