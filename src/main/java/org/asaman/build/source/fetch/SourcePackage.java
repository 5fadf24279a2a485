package org.asaman.build.source.fetch;

import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.asaman.build.execution.action.MerkleTreeStore;
import org.asaman.build.source.patch.OutdatedCythonFiles;
import org.asaman.build.source.patch.PatchReport;
import org.asaman.formats.config.BuiltInPackageSettings;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.LockedDistributionVerifier;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.sdist.CargoFilePaths;
import org.asaman.host.sdist.PyprojectBuildSystem;
import org.asaman.host.sdist.SourceTextFileReader;

/// An sdist or project folder that is ready to build, with its metadata and settings.
///
/// @param tree the digest of the unpacked source, including the user's patches and extra files
/// @param config this package's options, from asaman's settings and from its requirement line
/// @param lockedUploadTime the sdist's upload time according to a lock file such as `uv.lock`
/// @param pins the pinned compilers, libraries and other inputs for a `--hermetic` build
/// @param installer the settings of the user's installer (uv or pip) for this package
public record SourcePackage(
    ProjectName name,
    Version version,
    SdistFile sdist,
    Digest tree,
    Optional<String> requiresPython,
    PyprojectBuildSystem buildSystem,
    CargoFilePaths cargo,
    List<PatchReport> patchReports,
    OutdatedCythonFiles cythonFiles,
    PackageBuildConfig config,
    Optional<Instant> lockedUploadTime,
    Kind kind,
    PackagePins pins,
    InstallerBuildSettings installer) {
  /// The origin of a package's source code.
  public enum Kind {
    /// An archive supplied by the user or downloaded from an index.
    ARCHIVE,
    /// An archive whose package version only its source code can tell, such as the `main.zip` of a
    /// code host in a requirements file.
    UNVERSIONED_ARCHIVE,
    /// An archive that asaman created from the pinned commit of a git dependency.
    COMMIT,
    /// An archive of a git commit whose package version is not yet known. It includes the git
    /// history, from which the build backend can compute the version.
    UNVERSIONED_COMMIT,
    /// A local project folder.
    FOLDER,
    /// An sdist built from a local project folder during this run.
    PROJECT_SDIST
  }

  private static final long LARGE_SDIST_BYTES = 10_000_000;

  /// Stands in for a project folder's name and version until the build backend reports them.
  public static final Release PLACEHOLDER_RELEASE = Release.parse("project==0");

  /// Creates a package that has no pins and no installer settings yet.
  static SourcePackage of(
      Kind kind,
      Release release,
      SdistFile file,
      SdistMetadata metadata,
      PackageBuildConfig config) {
    return new SourcePackage(
        release.name(),
        release.version(),
        file,
        metadata.tree(),
        metadata.requiresPython(),
        metadata.buildSystem(),
        metadata.cargo(),
        metadata.patches(),
        metadata.cythonFiles(),
        config,
        /* lockedUploadTime= */ Optional.empty(),
        kind,
        PackagePins.NONE,
        InstallerBuildSettings.NONE);
  }

  /// Returns a copy with the sdist's upload time, as listed in the application's lock file (such as
  /// `uv.lock`).
  SourcePackage withUploadTimeFrom(List<LockedFile> files) {
    Hash hash = Hash.sha256(sdist.digest().hash());
    Optional<Instant> lockedUpload =
        files.stream()
            .filter(file -> file.hash().equals(hash))
            .flatMap(file -> file.uploaded().stream())
            .findFirst();
    return copyWith(release(), config, lockedUpload, pins, installer);
  }

  public SourcePackage with(PackageBuildConfig newConfig) {
    return copyWith(release(), newConfig, lockedUploadTime, pins, installer);
  }

  public SourcePackage with(PackagePins newPins) {
    return copyWith(release(), config, lockedUploadTime, newPins, installer);
  }

  /// Returns a copy with the given name and version. For a local project, these are unknown until
  /// the build backend has run.
  public SourcePackage with(Release release) {
    return copyWith(release, config, lockedUploadTime, pins, installer);
  }

  public SourcePackage with(InstallerBuildSettings newInstaller) {
    return copyWith(release(), config, lockedUploadTime, pins, newInstaller);
  }

  private SourcePackage copyWith(
      Release release,
      PackageBuildConfig newConfig,
      Optional<Instant> newUploadTime,
      PackagePins newPins,
      InstallerBuildSettings newInstaller) {
    return new SourcePackage(
        release.name(),
        release.version(),
        sdist,
        tree,
        requiresPython,
        buildSystem,
        cargo,
        patchReports,
        cythonFiles,
        newConfig,
        newUploadTime,
        kind,
        newPins,
        newInstaller);
  }

  /// Returns a copy of this package that uses the source tree and build system in `metadata`.
  SourcePackage with(SdistMetadata metadata) {
    return of(kind, release(), sdist, metadata, config)
        .copyWith(release(), config, lockedUploadTime, pins, installer);
  }

  /// Returns true if a patch changed a Cython source, so that the build must first regenerate the C
  /// files from it. The build does so only if Cython is installed.
  public boolean regeneratesCythonFiles() {
    return !cythonFiles.outputs().isEmpty() && !config.readsPatchesLeniently();
  }

  /// Returns the details needed to check this sdist against the package index. The download URL is
  /// included only if `pinFile` is a build lock file or an offline bundle.
  public LockedDistributionVerifier.Pin toPin(
      PinnedBuildInputsFile pinFile, DistributionFile file) {
    return new LockedDistributionVerifier.Pin(
        pinFile,
        release(),
        file.filename(),
        sdist.digest(),
        Optional.of(file.url())
            .filter(_ -> pinFile.kind() != PinnedBuildInputsFile.Kind.RECORD_OR_RECIPE));
  }

  /// Returns the configured environment variables for the build. asaman's settings override those
  /// of uv or pip.
  public SortedMap<String, String> environment() {
    return PackageBuildConfig.mergeMaps(installer.variables(), config.environment());
  }

  /// Returns the PEP 517 `config_settings` for the backend. asaman's settings override those of uv
  /// or pip.
  public SortedMap<String, List<String>> configSettings() {
    return PackageBuildConfig.mergeMaps(installer.configSettings(), config.configSettings());
  }

  /// A cached sdist archive and its origin.
  ///
  /// Do not rename these fields: they are the JSON keys in the cache.
  ///
  /// @param url the download URL without credentials; empty for a local file
  public record SdistFile(
      String fileName, Digest digest, Optional<URI> url, Optional<Instant> uploadTime) {

    static SdistFile of(String fileName, Digest digest, DistributionFile indexFile) {
      return new SdistFile(
          fileName, digest, PackageIndexClient.publicUrl(indexFile.url()), indexFile.uploadTime());
    }
  }

  /// Returns a label for messages, such as `numpy 2.0.0` or `the project in src/app`.
  public String subject() {
    return isFolder() ? sdist.fileName() : name + " " + version;
  }

  public Release release() {
    return new Release(name, version);
  }

  /// Returns the build requirements from `pyproject.toml` and from settings, as unparsed strings.
  /// The build backend may request more when it runs.
  public List<String> buildRequirements() {
    return installer.withRuntimeVersions(
        Stream.of(
                config.buildRequires().orElse(buildSystem.requires()),
                config.extraBuildRequires(),
                installer.extraRequires(),
                usesBackendRequirements() && !isFolder()
                    ? PackagePins.impliedBuildTools(pins.switches(), name)
                    : List.<String>of())
            .flatMap(List::stream)
            .toList());
  }

  /// Returns true if the build will probably run one compiler process per CPU.
  public boolean compilesInParallel() {
    return sdist.digest().size() > LARGE_SDIST_BYTES
        || !cargo.manifests().isEmpty()
        || buildSystem.requires().stream()
            .anyMatch(
                requirement -> requirement.matches("(?is)(meson|ninja|cmake|scikit[-_]build).*"));
  }

  /// Returns true if asaman should install the extra requirements that the build backend asks for.
  /// Returns false if the user's settings replace all build requirements.
  public boolean usesBackendRequirements() {
    return config.buildRequires().isEmpty();
  }

  public boolean isCommit() {
    return kind == Kind.COMMIT || kind == Kind.UNVERSIONED_COMMIT;
  }

  /// Returns true for a local project folder, whose name and version are unknown until the backend
  /// runs.
  public boolean isFolder() {
    return kind == Kind.FOLDER;
  }

  /// Returns true for a local project folder, or for an sdist that this run built from such a
  /// folder.
  public boolean isLocalProject() {
    return isFolder() || kind == Kind.PROJECT_SDIST;
  }

  /// Suggests settings for this package as "PURPOSE, add to FILE:", followed by the TOML to paste.
  public Hint settingsHint(String purpose, Map<String, ?> settings) {
    return config
        .file()
        .tableHint(
            purpose,
            List.of(
                "packages",
                isFolder() && name.equals(PLACEHOLDER_RELEASE.name())
                    ? "YOUR-PROJECT"
                    : name.value()),
            settings);
  }

  /// Prepends the project's subdirectory, if any, to `path`. For a project in `python/`, `setup.py`
  /// becomes `python/setup.py`.
  public String resolveProjectPath(String path) {
    return config.directory().isEmpty() ? path : config.directory() + "/" + path;
  }

  /// Passes the project's files to `reader`, with the user's patches applied.
  public void readTextFiles(SourceTextFileReader reader, DiskCacheStore store) {
    if (isFolder() || config.changesSource()) {
      MerkleTreeStore treeStore = new MerkleTreeStore(store);
      for (String path : treeStore.listFiles(tree, config.directory())) {
        reader.readFile(
            path,
            () ->
                store.verifiedPath(
                    treeStore.findFile(tree, resolveProjectPath(path)).orElseThrow()));
      }
    } else {
      reader.readArchive(sdist.fileName(), sdist.digest(), store);
    }
  }

  /// Returns a copy with asaman's built-in settings for this package added. They never apply to the
  /// user's local project, which is returned unchanged.
  public SourcePackage withDefaults(BuiltInPackageSettings defaults) {
    return isLocalProject()
        ? this
        : with(defaults.mergeWithUserConfig(config, installer, release()));
  }
}
