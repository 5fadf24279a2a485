package org.asaman.check.input;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.check.input.venv.LockedProjectDependencies;
import org.asaman.check.result.LocalSdist;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.snapshot.FileDigests;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.files.UnixFileOwnership;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.SdistCandidate;
import org.asaman.host.project.BuildOutputFolders;

/// A wheel from the command line, and a local sdist of the same release.
///
/// An sdist that the user names is always the wheel's source. One that only lies beside the wheel
/// may come from whoever forged the wheel, so it is used only if the index answers that it does not
/// have the release.
public record LocalSdistPair(WheelToVerify.OnDisk wheel, Path sdist, boolean isNamed) {
  /// Returns true if the file names are those of a wheel and an sdist of the same release.
  static boolean fits(Path wheel, Path sdist) {
    return WheelName.tryParse(String.valueOf(wheel.getFileName()))
        .filter(name ->
            SdistCandidate.parseVersion(String.valueOf(sdist.getFileName()), name.name())
                .equals(Optional.of(name.version())))
        .isPresent();
  }

  /// Pairs a wheel with the sdist in its directory. Among wheels that asaman built, the lock and
  /// the build records name the sources, so an sdist there is ignored.
  static Optional<LocalSdistPair> findBeside(WheelToVerify.OnDisk wheel) {
    Path directory = wheel.path().resolveSibling("");
    return ProjectDependencyFiles.glob(directory, "*.tar.gz").stream()
        .filter(file -> fits(wheel.path(), file))
        .findFirst()
        .filter(_ -> !BuildOutputFolders.containsBuiltWheels(directory))
        .filter(_ -> !isDependency(wheel.release(), directory.toAbsolutePath().normalize()))
        .map(sdist -> new LocalSdistPair(wheel, sdist, /* isNamed= */ false));
  }

  /// Whether the project around the directory locks this package. Only the index can vouch for a
  /// dependency, or else a made-up version of it would pass.
  private static boolean isDependency(Release release, Path directory) {
    return Stream.of(directory, directory.resolveSibling(""))
        .flatMap(folder ->
            ExceptionTranslator.tryFind(() -> LockedProjectDependencies.findInDirectory(folder))
                .stream())
        .anyMatch(locked -> !locked.findLockedVersions(release.name()).isEmpty());
  }

  /// Returns the wheel with the local sdist as its source, or the wheel as it is if it must be
  /// compared with the published sdist.
  WheelToVerify.OnDisk resolve(
      PackageIndexClient index, DiskCacheStore store, ProgressListener listener) {
    if (!isNamed) {
      if (!isMissingFrom(index, listener)) {
        return wheel;
      }
      UnixFileOwnership.requireTrusted(sdist, sdist.toAbsolutePath().resolveSibling(""));
    }
    DistributionFile file = importLocalFile(sdist, store);
    return new WheelToVerify.OnDisk(
        wheel.path(),
        wheel.name(),
        Optional.of(file),
        Optional.of(new LocalSdist(sdist.toString(), file.sha256().orElseThrow(), isNamed)));
  }

  /// Returns true if the index answers that it does not have the release. Otherwise tells the user
  /// how to use the local sdist, unless the index lists that same file.
  private boolean isMissingFrom(PackageIndexClient index, ProgressListener listener) {
    if (index.isIndexDisabled()) {
      noteIgnored("no index can say whether this release is published", listener);
      return false;
    }
    // An installer takes `1.0+local` for `==1.0`, so a local version makes no new release.
    Release release = wheel.release().withoutLocal();
    List<DistributionFile> published;
    try {
      index.requireNotQuarantined(release.name());
      published =
          index.listFilesFromAllIndexes(release.name()).stream()
              .filter(file ->
                  file.version(release.name())
                      .filter(version -> version.withoutLocal().equals(release.version()))
                      .isPresent())
              .toList();
    } catch (AsamanException _) {
      // The check of the wheel asks the index again, and reports the error as the wheel's result.
      noteIgnored("the index may have this release", listener);
      return false;
    }
    if (!published.isEmpty() && published.stream().noneMatch(this::mayBeSameSdist)) {
      noteIgnored("the index has this release", listener);
    }
    return published.isEmpty();
  }

  private boolean mayBeSameSdist(DistributionFile file) {
    return sdist.endsWith(file.filename())
        && file.sha256().stream()
            .allMatch(sha256 ->
                sha256.equals(ExceptionTranslator.read(sdist, () -> FileDigests.of(sdist)).hash()));
  }

  private void noteIgnored(String reason, ProgressListener listener) {
    listener.note(
        "ignoring " + sdist + ", as " + reason,
        Hint.command("to compare the wheel with it, run", "asaman", "verify", wheel.path(), sdist));
  }

  /// Adds a local file to the cache, and returns the file's name, URL, hash and size.
  static DistributionFile importLocalFile(Path file, DiskCacheStore store) {
    // The store would report a missing or unreadable file as a fault of the cache.
    Digest _ = ExceptionTranslator.read(file, () -> FileDigests.of(file));
    Digest digest = store.putFile(file);
    store.indexBySha256(digest);
    return DistributionFile.of(
        String.valueOf(file.getFileName()), file.toUri(), digest, Optional.empty());
  }
}
