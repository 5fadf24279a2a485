package org.asaman.engine.source.fetch;

import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndexClient;
import org.asaman.engine.index.LockedDistributionVerifier;
import org.asaman.engine.source.sdist.BuildSystemTable;
import org.asaman.engine.source.sdist.CargoFilePaths;
import org.asaman.engine.source.sdist.SourceTextReader;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.config.BuiltInPackageSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// A fetched and verified sdist or project folder, with the metadata and settings needed to build
/// it.
///
/// @param tree the cached source directory, without the archive's top-level folder and with the
///   user's patches and extra sources applied
/// @param requiresPython the `Requires-Python` value from PKG-INFO, if any
/// @param config the overrides from the user's settings and from the requirement
/// @param lockedUploadTime the sdist's upload time according to the application's lock
/// @param pins the toolchain pins specific to this package's hermetic build
/// @param installer the build settings that uv or pip would apply to this package
public record SourcePackage(
    ProjectName name,
    Version version,
    SdistFile sdist,
    Digest tree,
    Optional<String> requiresPython,
    BuildSystemTable buildSystem,
    CargoFilePaths cargo,
    PackageBuildConfig config,
    Optional<Instant> lockedUploadTime,
    Kind kind,
    PackagePins pins,
    InstallerBuildSettings installer) {
  /// The origin of a package's source code.
  public enum Kind {
    /// An archive supplied by the user or downloaded from an index.
    ARCHIVE,
    /// An archive that asaman created from a locked git commit.
    COMMIT,
    /// Like [#COMMIT], but includes the git history so that the backend can determine the version.
    UNVERSIONED_COMMIT,
    /// A local project folder.
    FOLDER,
    /// An sdist built from a local project folder during this run.
    PROJECT_SDIST
  }

  private static final long LARGE_SDIST_BYTES = 10_000_000;

  /// The name and version used for a project folder until its backend reports the real ones.
  public static final Release PLACEHOLDER_RELEASE = Release.parse("project==0");

  /// Returns a copy with the upload time of the locked file that matches this sdist's hash.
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

  /// Returns a copy with the name and version that the backend reported for a project folder.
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
        newConfig,
        newUploadTime,
        kind,
        newPins,
        newInstaller);
  }

  /// Describes how `pinFile` pins this sdist, for validation by [LockedDistributionVerifier]. The URL is
  /// included for a lock, but not for a build record or recipe.
  public LockedDistributionVerifier.Pin toPin(PinnedBuildInputsFile pinFile, DistributionFile file) {
    return new LockedDistributionVerifier.Pin(
        pinFile,
        release(),
        file.filename(),
        sdist.digest(),
        Optional.of(file.url()).filter(_ -> pinFile.kind() != PinnedBuildInputsFile.Kind.RECORD_OR_RECIPE));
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

  /// A cached sdist archive and its origin. The component names are stored as JSON.
  ///
  /// @param url the download URL without credentials, or only the file name for a local file
  public record SdistFile(
      String fileName, Digest digest, Optional<URI> url, Optional<Instant> uploadTime) {

    static SdistFile of(String fileName, Digest digest, DistributionFile indexFile) {
      return new SdistFile(
          fileName, digest, PackageIndexClient.publicUrl(indexFile.url()), indexFile.uploadTime());
    }
  }

  /// Returns the label used in messages and in the build path: the name and version, or a
  /// description of the project folder.
  public String subject() {
    return isFolder() ? sdist.fileName() : name + " " + version;
  }

  public Release release() {
    return new Release(name, version);
  }

  /// Returns the static build requirements as unparsed strings. The backend may request more when
  /// it runs.
  public List<String> buildRequirements() {
    return Stream.of(
            config.buildRequires().orElse(buildSystem.requires()),
            config.extraBuildRequires(),
            installer.extraRequires(),
            usesBackendRequirements() && !isFolder()
                ? PackagePins.impliedBuildTools(pins.switches(), name)
                : List.<String>of())
        .flatMap(List::stream)
        .toList();
  }

  /// Returns true if compiling will probably take minutes, because the package uses Rust or is a
  /// large sdist with native code.
  public boolean isLikelySlowToBuild() {
    return pins.packages().stream()
        .anyMatch(condaPackage ->
            condaPackage.name().equals("rust") || sdist.digest().size() > LARGE_SDIST_BYTES);
  }

  /// Returns true if the build will probably run one compiler process per CPU.
  public boolean compilesInParallel() {
    return sdist.digest().size() > LARGE_SDIST_BYTES
        || !cargo.manifests().isEmpty()
        || buildSystem.requires().stream()
            .anyMatch(
                requirement -> requirement.matches("(?is)(meson|ninja|cmake|scikit[-_]build).*"));
  }

  /// Returns true if the build requirements that the backend requests apply, which they do unless
  /// the user's settings replace them.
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

  /// Returns true for the user's own project, either as a folder or as the sdist built from it.
  public boolean isOwnProject() {
    return isFolder() || kind == Kind.PROJECT_SDIST;
  }

  /// Returns a TOML snippet to print after a hint, showing `setting` in this package's table of the
  /// settings file.
  public String settingSnippet(String setting) {
    return config.file().formatHint(isFolder() ? "YOUR-PROJECT" : name.value(), setting);
  }

  /// Returns the location of this package's settings as `[TABLE] of FILE`, for use in a message.
  public String settingsLocation() {
    return "[" + config.file().tableName(name.value()) + "] of " + config.file().path();
  }

  /// Converts a path relative to the project directory into a path relative to the source root.
  public String resolveProjectPath(String path) {
    return config.directory().isEmpty() ? path : config.directory() + "/" + path;
  }

  /// Passes the project's files to `reader`, with the user's patches applied.
  public void readTextFiles(SourceTextReader reader, CacheStore store) {
    if (isFolder() || config.changesSource()) {
      MerkleTreeStore treeStore = new MerkleTreeStore(store);
      treeStore
          .listFiles(tree, config.directory())
          .forEach(path ->
              reader.readFile(
                  path,
                  () ->
                      store.verifiedPath(
                          treeStore.findFile(tree, resolveProjectPath(path)).orElseThrow())));
    } else {
      reader.readArchive(sdist.fileName(), sdist.digest(), store);
    }
  }

  /// Returns a copy with asaman's default package settings added. The user's own project is
  /// returned unchanged.
  public SourcePackage withDefaults(BuiltInPackageSettings defaults) {
    return isOwnProject() ? this : with(defaults.mergeWithUserConfig(config, installer, release()));
  }
}
