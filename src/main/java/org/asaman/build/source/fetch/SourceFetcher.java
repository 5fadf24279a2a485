package org.asaman.build.source.fetch;

import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.asaman.build.execution.action.LazyBuildInputDirectory;
import org.asaman.build.execution.action.MerkleTreeBuilder;
import org.asaman.build.source.fetch.SourcePackage.Kind;
import org.asaman.build.source.fetch.SourcePackage.SdistFile;
import org.asaman.build.source.patch.OutdatedCythonFiles;
import org.asaman.formats.archive.ArchiveMemberPaths;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.PackageBuildConfig.ExtraSource;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.DisplayTextSanitizer;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.problem.UrlVariables;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.cache.JsonCache;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.index.SdistCandidate;
import org.asaman.host.index.SdistFinder;
import org.asaman.host.sdist.CargoFilePaths;
import org.asaman.host.sdist.PyprojectBuildSystem;
import org.asaman.host.sdist.SourceFileTimes;
import org.asaman.host.sdist.SourceTree;
import org.asaman.host.sdist.SourceTree.Entry;

/// Fetches sdists from an index, a URL or a local path into the cache, verifies their hashes and
/// reads their metadata.
public record SourceFetcher(
    DiskCacheStore store,
    PackageIndexClient index,
    Function<ProjectName, PrereleaseMode> prereleases,
    Version pythonVersion) {
  /// The cache entry for an sdist found on an index. Do not rename these fields: they are the JSON
  /// keys in the cache.
  private record CachedSdist(String release, SdistFile file) {}

  public SourcePackage fetch(SdistFetchRequest request) {
    return request
        .project()
        .map(name -> store.withFetchLock(name, () -> fetchAndRead(request)))
        .orElseGet(() -> fetchAndRead(request));
  }

  private SourcePackage fetchAndRead(SdistFetchRequest request) {
    return switch (request) {
      case SdistFetchRequest.LocalFile(Path path, ProjectConfig config, Kind kind) -> {
        SdistFile file = importLocalFile(path, List.of());
        yield readPackage(kind, file, Optional.empty(), Optional.empty(), config, Optional.empty());
      }
      case SdistFetchRequest.FromRequirement(
              RequirementLine line,
              ProjectConfig config,
              Optional<DistributionFile> lockedSdist) -> {
        Optional<Version> pinnedVersion = line.target().pinnedVersion();
        SdistFile file =
            lockedSdist.isPresent() ? fetchLocked(line, lockedSdist.get()) : fetchRequirement(line);
        yield readPackage(
                Kind.ARCHIVE, file, line.target().name(), pinnedVersion, config, Optional.of(line))
            .withUploadTimeFrom(line.files());
      }
      case SdistFetchRequest.BuildTool(
              Release release,
              List<Hash> hashes,
              ProjectConfig config,
              Optional<DistributionFile> lockedSdist) -> {
        Optional<ProjectName> name = Optional.of(release.name());
        SdistFile file =
            lockedSdist.isPresent()
                ? SdistFile.of(
                    lockedSdist.get().filename(),
                    files().fetchByHash(lockedSdist.get(), hashes, name),
                    lockedSdist.get())
                : fetchFromIndex(
                    release.name(), VersionSpecifierSet.pinnedTo(release.version()), hashes);
        yield readPackage(
            Kind.ARCHIVE, file, name, Optional.of(release.version()), config, Optional.empty());
      }
    };
  }

  /// Reads a local archive of a git repository as a source package. The Python project may be in a
  /// subdirectory.
  public SourcePackage readArchive(Path archive, Release release, PackageBuildConfig config) {
    return readArchive(Kind.ARCHIVE, importLocalFile(archive, List.of()), release, config);
  }

  public SourcePackage readArchive(
      Kind kind, SdistFile file, Release release, PackageBuildConfig config) {
    return SourcePackage.of(kind, release, file, unpacker().loadMetadata(file, config, ""), config);
  }

  /// Creates a source package from the files of a local checkout. The project may be in a
  /// subdirectory, given by `packageConfig.directory()`.
  ///
  /// @param folder the project's path as shown in messages
  public SourcePackage readFolder(SourceTree files, Path folder, PackageBuildConfig packageConfig) {
    return readFolder(
        files,
        folder,
        packageConfig,
        PyprojectBuildSystem.readFromCheckout(files, packageConfig.directory(), store, folder),
        CargoFilePaths.find(files, packageConfig.directory()));
  }

  public SourcePackage readFolder(
      SourceTree files,
      Path folder,
      PackageBuildConfig packageConfig,
      PyprojectBuildSystem buildSystem,
      CargoFilePaths cargo) {
    Digest tree = storeTree(files, store);
    String displayName =
        folder.normalize().toString().isEmpty()
            ? "the project"
            : "the project in " + folder.normalize();
    return SourcePackage.of(
        Kind.FOLDER,
        SourcePackage.PLACEHOLDER_RELEASE,
        new SdistFile(displayName, tree, Optional.empty(), Optional.empty()),
        new SdistMetadata(
            tree,
            Optional.empty(),
            Optional.empty(),
            buildSystem,
            cargo,
            List.of(),
            OutdatedCythonFiles.NONE),
        packageConfig);
  }

  /// Downloads an extra source file into the cache, unless it is already there, and returns its
  /// digest. The user's settings give the file's URL and expected hashes.
  public Digest fetchExtraSource(ExtraSource source) {
    return source.hashes().stream()
        .flatMap(hash -> store.findBySha256(hash.hex()).stream())
        .findFirst()
        .orElseGet(() -> index.download(DistributionFile.of(source.url()), source.hashes(), store));
  }

  /// Returns the URL's last path segment with unsafe characters replaced, to prevent path
  /// traversal. The extension is preserved because it identifies the archive format.
  public static String safeFileName(URI url) {
    String path = String.valueOf(url.getPath());
    return ArchiveMemberPaths.fileName(path).replaceAll("[^A-Za-z0-9._+!-]", "_");
  }

  /// Writes a source tree to the cache, and returns the digest of its root directory.
  public static Digest storeTree(SourceTree source, DiskCacheStore store) {
    return toMerkleTree(source).store(store);
  }

  static MerkleTreeBuilder toMerkleTree(SourceTree source) {
    MerkleTreeBuilder tree = new MerkleTreeBuilder();
    source
        .entries()
        .forEach((path, entry) -> {
          switch (entry) {
            case Entry.File(var content, boolean executable) ->
                tree.addFile(path, content, executable);
            case Entry.Symlink(String target) -> tree.addSymlink(path, target);
            case Entry.Folder() -> tree.addDirectory(path);
          }
        });
    return tree;
  }

  /// Returns the package's source tree as a directory that can be passed to a sandboxed build.
  public LazyBuildInputDirectory inputDirectory(SourcePackage source) {
    return unpacker().inputDirectory(source);
  }

  /// Returns the order of the modification times of the files in a package's sdist. Patched files
  /// are treated as the newest.
  public SourceFileTimes fileTimes(SourcePackage source) {
    return unpacker().loadFileTimes(source);
  }

  /// Unpacks a package's sdist, and returns its files before and after each patch.
  public PatchedSource readPatched(SourcePackage source) {
    return unpacker().applyPatches(source.sdist(), source.config(), source.subject());
  }

  /// Returns a copy of `source` that builds from `tree`, a changed version of its files.
  public SourcePackage withTree(SourcePackage source, PatchedSource patched, SourceTree tree) {
    return source.with(unpacker().store(source.sdist(), source.config(), patched, tree).metadata());
  }

  private SdistUnpacker unpacker() {
    return new SdistUnpacker(store, this::fetchExtraSource);
  }

  /// Returns the time at which the sdist was uploaded to the package index. Queries the index only
  /// if neither `source` nor the cache has the time.
  public Optional<Instant> findUploadTime(SourcePackage source) {
    return source
        .sdist()
        .uploadTime()
        .or(() ->
            findCachedSdist(source.sdist().digest().hash())
                .flatMap(entry -> entry.file().uploadTime()))
        .or(() -> queryUploadTime(source));
  }

  /// Asks the package index for an sdist's upload time, and caches the answer. The sdist is matched
  /// by hash, so this also works for a local file.
  private Optional<Instant> queryUploadTime(SourcePackage source) {
    SdistFile sdist = source.sdist();
    Hash hash = Hash.sha256(sdist.digest().hash());
    Optional<DistributionFile> indexFile =
        index.listFiles(source.name()).stream()
            .filter(file -> file.hashes().contains(hash) && file.uploadTime().isPresent())
            .findFirst();
    indexFile.ifPresent(
        file -> cacheSdist(source.release(), SdistFile.of(sdist.fileName(), sdist.digest(), file)));
    return indexFile.flatMap(DistributionFile::uploadTime);
  }

  private void cacheSdist(Release release, SdistFile file) {
    JsonCache.put(store, cacheKey(file.digest().hash()), new CachedSdist(release.toString(), file));
  }

  private Optional<CachedSdist> findCachedSdist(String sha256) {
    return JsonCache.find(store, cacheKey(sha256), CachedSdist.class);
  }

  /// Returns the cache key for what the index reports about an sdist, such as its upload time. The
  /// key includes the index URLs, so switching to another index does not reuse the old index's
  /// data. They have their variables unexpanded, as the cached URL of the sdist has.
  private Digest cacheKey(String sha256) {
    return Digest.ofUtf8(
        "sdist 3\n" + UrlVariables.conceal(index.describeLocations()) + "\n" + sha256);
  }

  private SdistFile fetchRequirement(RequirementLine line) {
    if (line.listsOnlyWheels()) {
      List<Hint> hints = new ArrayList<>();
      line.project().ifPresent(name -> hints.add(SdistFinder.onlyBinaryHint(name.value())));
      // `pip lock` leaves out the sdist of a package that has a wheel.
      if (line.origin().file().endsWith(".toml")) {
        hints.add(
            Hint.of("if the package has an sdist, lock it (`pip lock` needs `--no-binary :all:`)"));
      }
      throw new AsamanException(
          Problem.NotFound.unlistedSdist(line.target().toString(), hints.toArray(Hint[]::new)));
    }
    return switch (line.target()) {
      case RequirementTarget.Git _ -> throw new IllegalArgumentException("a commit is no sdist");
      case RequirementTarget.Named(Requirement requirement) ->
          fetchFromIndex(requirement.name(), requirement.specifier(), line.hashes());
      case RequirementTarget.Unbuildable target -> throw unbuildableError(target);
      case RequirementTarget.ArchivePath path -> importLocalFile(path.path(), line.hashes());
      case RequirementTarget.Url url ->
          SdistFile.of(
              safeFileName(url.uri()),
              files().download(url.uri(), line.hashes()),
              DistributionFile.of(url.uri()));
    };
  }

  public DistributionFetcher files() {
    return new DistributionFetcher(store, index);
  }

  private SdistFile fetchLocked(RequirementLine line, DistributionFile file) {
    Digest digest = files().fetch(line, file, line.hashes());
    return SdistFile.of(file.filename(), digest, DistributionFetcher.atUrlOf(line, file));
  }

  private SdistFile fetchFromIndex(
      ProjectName name, VersionSpecifierSet versions, List<Hash> hashes) {
    Optional<Version> pinnedVersion = versions.pinnedVersion();
    if (pinnedVersion.isPresent()) {
      String release = new Release(name, pinnedVersion.get()).toString();
      for (Hash hash : hashes) {
        Optional<CachedSdist> cached =
            findCachedSdist(hash.hex())
                .filter(
                    entry -> entry.release().equals(release) && store.has(entry.file().digest()));
        if (cached.isPresent()) {
          return cached.get().file();
        }
      }
    }
    SdistFinder finder = new SdistFinder(index);
    List<SdistCandidate> candidates =
        pinnedVersion.isPresent()
            ? finder.findPinned(name, pinnedVersion.get(), hashes)
            : List.of(
                finder.selectBest(name, versions, prereleases.apply(name), pythonVersion, hashes));
    SdistFinder.FetchedSdist download = finder.fetch(candidates, hashes, store);
    SdistCandidate sdist = download.sdist();
    SdistFile file = SdistFile.of(sdist.normalizedFileName(), download.digest(), sdist.file());
    cacheSdist(new Release(name, sdist.version()), file);
    return file;
  }

  private SdistFile importLocalFile(Path path, List<Hash> hashes) {
    Digest digest = files().importFile(path, hashes);
    return new SdistFile(
        String.valueOf(path.getFileName()), digest, Optional.empty(), Optional.empty());
  }

  private SourcePackage readPackage(
      Kind kind,
      SdistFile file,
      Optional<ProjectName> name,
      Optional<Version> version,
      ProjectConfig config,
      Optional<RequirementLine> line) {
    SdistMetadata metadata = loadUnpatchedMetadata(file, line);
    // If the sdist has no PKG-INFO, its version is parsed from its file name. An attacker could
    // forge that name in the build lock file. So prefer the name from the URL or path in the user's
    // requirement.
    String requestedName = line.flatMap(SourceFetcher::archiveName).orElse(file.fileName());
    if (name.isPresent()
        && line.isPresent()
        && line.get().target() instanceof RequirementTarget.Archive archive) {
      // The top directory's PKG-INFO says nothing about a project in a subdirectory.
      Optional<Release> pkgInfo = metadata.release().filter(_ -> archive.subdirectory().isEmpty());
      Optional<Release> release =
          new ArchiveReleaseIdentifier(file, requestedName, pkgInfo).identify(name.get(), archive);
      return configurePackage(
          release.isPresent() ? kind : Kind.UNVERSIONED_ARCHIVE,
          release.orElse(new Release(name.get(), SourcePackage.PLACEHOLDER_RELEASE.version())),
          file,
          metadata,
          config,
          line);
    }
    String fileName = metadata.release().isEmpty() ? requestedName : file.fileName();
    Release release =
        new ArchiveReleaseIdentifier(file, fileName, metadata.release()).identify(name, version);
    return configurePackage(kind, release, file, metadata, config, line);
  }

  /// Gives a source of the kind [Kind#UNVERSIONED_ARCHIVE] its version, and the settings for it.
  public SourcePackage withVersion(
      SourcePackage source, Version version, SdistFetchRequest.FromRequirement request) {
    return configurePackage(
        Kind.ARCHIVE,
        new Release(source.name(), version),
        source.sdist(),
        loadUnpatchedMetadata(source.sdist(), Optional.of(request.line())),
        request.config(),
        Optional.of(request.line()));
  }

  /// Reads an archive before its settings are known. Only the requirement's `subdirectory` applies.
  private SdistMetadata loadUnpatchedMetadata(SdistFile file, Optional<RequirementLine> line) {
    return unpacker()
        .loadMetadata(
            file, ProjectConfig.NONE.forDependency(SourcePackage.PLACEHOLDER_RELEASE, line), "");
  }

  /// Applies the user's settings for a release, such as patches, to its archive.
  ///
  /// @param metadata the metadata of the unchanged archive
  private SourcePackage configurePackage(
      Kind kind,
      Release release,
      SdistFile file,
      SdistMetadata metadata,
      ProjectConfig config,
      Optional<RequirementLine> line) {
    PackageBuildConfig packageConfig = config.forDependency(release, line);
    SdistMetadata patchedMetadata =
        packageConfig.changesSource()
            ? unpacker().loadMetadata(file, packageConfig, config.file())
            : metadata;
    return SourcePackage.of(kind, release, file, patchedMetadata, packageConfig);
  }

  private static Optional<String> archiveName(RequirementLine line) {
    return line.target() instanceof RequirementTarget.Url url
        ? Optional.of(safeFileName(url.uri()))
        : line.target().fileName();
  }

  private static AsamanException unbuildableError(RequirementTarget.Unbuildable target) {
    String currentSource =
        target instanceof RequirementTarget.NonIndexDependency dependency
                && !dependency.source().text().isEmpty()
            ? "'" + DisplayTextSanitizer.truncate(dependency.source().text(), 200) + "'"
            : "its source";
    return AsamanException.notFound(
        "an sdist or a pinned git commit of " + target,
        "in this file",
        Hint.of(
            "where you declare it (such as pyproject.toml), replace "
                + currentSource
                + " with an index version, an sdist or a git URL with a commit hash"),
        Hint.of("then update your lock file, for example with `uv lock`"));
  }
}
