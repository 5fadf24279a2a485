package org.asaman.check.update;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.asaman.check.commit.ReleaseToCommitComparer.ComparisonResult;
import org.asaman.check.compare.filetree.SdistOrWheelWithGitBlobIds;
import org.asaman.formats.requirements.Release;
import org.asaman.host.concurrent.Lazy;
import org.asaman.host.index.DistributionFile;

/// The commit and the sdist of one release: the sources that [FileTracer] compares its files with.
/// The sdist is opened only on demand.
final class ReleaseSource {
  private final Release release;
  private final Optional<CommitComparison> commit;
  private final Optional<DistributionFile> sdistFile;
  private final VersionStamps stamps;
  private final ReleaseArchives archives;
  private final Supplier<Optional<FileTracer>> sdist = new Lazy<>(this::openSdist);
  private final Supplier<Optional<SourcePaths>> paths = new Lazy<>(this::findPaths);
  private final Map<List<Object>, FileTracer> tracers = new HashMap<>();

  /// @param comparison the comparison of the commit with the sdist, or with a wheel if there is no
  ///   sdist
  /// @param replacedVersions a regular expression for the version numbers that a release job may
  ///   overwrite, in addition to the version that the commit declares
  ReleaseSource(
      Release release,
      Optional<CommitComparison> comparison,
      Optional<DistributionFile> sdistFile,
      String replacedVersions,
      ReleaseArchives archives) {
    this.release = release;
    this.commit = comparison.filter(found -> found.differences().isPresent());
    this.sdistFile = sdistFile;
    this.stamps =
        new VersionStamps(
            release,
            commit.flatMap(CommitComparison::commitId),
            differences().flatMap(ComparisonResult::declaredVersion),
            replacedVersions
                + differences()
                    .flatMap(ComparisonResult::declaredVersion)
                    .map(version -> "|" + Pattern.quote(version))
                    .orElse(""));
    this.archives = archives;
  }

  Release release() {
    return release;
  }

  Optional<CommitComparison> commit() {
    return commit;
  }

  boolean hasCommit() {
    return commit.isPresent();
  }

  /// Returns how the sdist differs from the commit, without a build.
  Optional<ComparisonResult> differences() {
    return commit.flatMap(CommitComparison::differences);
  }

  VersionStamps stamps() {
    return stamps;
  }

  UpdateCheck.Resources resources() {
    return archives.resources();
  }

  Optional<FileTracer> sdist() {
    return sdist.get();
  }

  private Optional<FileTracer> openSdist() {
    return sdistFile
        .flatMap(archives::openIfReadable)
        .map(archive -> trace(archive, /* isBuilt= */ false));
  }

  /// Returns the tracer for an archive. Tracers are cached, so that each archive is compared only
  /// once.
  FileTracer trace(SdistOrWheelWithGitBlobIds archive, boolean isBuilt) {
    return tracers.computeIfAbsent(
        List.of(archive, isBuilt), _ -> new FileTracer(archive, isBuilt, this));
  }

  /// Returns the mapping from installed paths to sdist paths, or empty if the release has no sdist.
  /// It follows the commit's build settings, or the sdist's if there is no commit.
  Optional<SourcePaths> paths() {
    return paths.get();
  }

  private Optional<SourcePaths> findPaths() {
    return sdist()
        .map(tracer -> tracer.archive.files())
        .map(files ->
            hasCommit()
                ? new SourcePaths(files, differences().map(ComparisonResult::layout))
                : SourcePaths.of(files, release));
  }

  /// Builds the sdist. Returns empty if there is none, or it does not build.
  Optional<SdistOrWheelWithGitBlobIds> buildWheel() throws InterruptedException {
    return sdistFile.isEmpty() ? Optional.empty() : archives.build(release, sdistFile.get());
  }
}
