package org.asaman.engine.source.fetch;

import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.asaman.engine.execution.action.MerkleTreeStore;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.index.PinnedFileCheck;
import org.asaman.engine.source.sdist.BuildSystemTable;
import org.asaman.engine.source.sdist.CargoFilePaths;
import org.asaman.engine.source.sdist.SourceTextReader;
import org.asaman.engine.host.cache.CacheStore;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.config.PackageDefaults;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.PinFile;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.LockedFile;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// An sdist that was fetched, checked and read: all that a build needs to know of it.
///
/// @param tree the source as a directory of the store, without its top folder, as the settings have
///   it
/// @param requiresPython the interpreters that it is for, if it says so
/// @param config what the user's settings and the requirements line change
/// @param lockedTime the sdist's upload time in the lock file of another program
/// @param pins what a hermetic build of it gets for itself
/// @param installer what the project's installer would apply to its build
public record SourcePackage(
    ProjectName name,
    Version version,
    SdistFile sdist,
    Digest tree,
    Optional<String> requiresPython,
    BuildSystemTable buildSystem,
    CargoFilePaths cargo,
    PackageConfig config,
    Optional<Instant> lockedTime,
    Kind kind,
    PackagePins pins,
    InstallerSettings installer) {
  /// What the source is.
  public enum Kind {
    /// An archive that the user or an index gave.
    ARCHIVE,
    /// The archive that asaman made of a locked git commit.
    COMMIT,
    /// The same with its history, for a build that finds out its version.
    UNVERSIONED_COMMIT,
    /// A project's folder.
    FOLDER,
    /// The source distribution that this run made of a project's folder.
    PROJECT_SDIST
  }

  private static final long LARGE = 10_000_000;

  /// Stands for the name and version of a project's folder.
  public static final Release FOLDER = Release.parse("project==0");

  /// Takes the time from the entry with this sdist's hash.
  SourcePackage datedBy(List<LockedFile> files) {
    Hash hash = Hash.sha256(sdist.digest().hash());
    Optional<Instant> time =
        files.stream()
            .filter(file -> file.hash().equals(hash))
            .flatMap(file -> file.uploaded().stream())
            .findFirst();
    return with(release(), config, time, pins, installer);
  }

  public SourcePackage with(PackageConfig other) {
    return with(release(), other, lockedTime, pins, installer);
  }

  public SourcePackage with(PackagePins other) {
    return with(release(), config, lockedTime, other, installer);
  }

  /// A folder under the name that its backend gave it.
  public SourcePackage with(Release named) {
    return with(named, config, lockedTime, pins, installer);
  }

  public SourcePackage with(InstallerSettings other) {
    return with(release(), config, lockedTime, pins, other);
  }

  private SourcePackage with(
      Release as,
      PackageConfig own,
      Optional<Instant> time,
      PackagePins conda,
      InstallerSettings settings) {
    return new SourcePackage(
        as.name(),
        as.version(),
        sdist,
        tree,
        requiresPython,
        buildSystem,
        cargo,
        own,
        time,
        kind,
        conda,
        settings);
  }

  /// Its sdist, as a lock or a record describes it. Only a lock's address counts.
  public PinnedFileCheck.Pin pinnedAs(PinFile from, DistributionFile file) {
    return new PinnedFileCheck.Pin(
        from,
        release(),
        file.filename(),
        sdist.digest(),
        Optional.of(file.url()).filter(_ -> from.kind() != PinFile.Kind.RECORD_OR_RECIPE));
  }

  /// The variables that settings give to its build. Those for asaman win over the installer's.
  public SortedMap<String, String> environment() {
    return PackageConfig.mergeMaps(installer.variables(), config.environment());
  }

  /// The same for the settings of its backend.
  public SortedMap<String, List<String>> configSettings() {
    return PackageConfig.mergeMaps(installer.configSettings(), config.configSettings());
  }

  /// An sdist in the store, and where it came from.
  ///
  /// @param url without credentials; of a file on disk, its name only
  public record SdistFile(
      String fileName, Digest digest, Optional<URI> url, Optional<Instant> uploadTime) {

    static SdistFile of(String fileName, Digest digest, DistributionFile listed) {
      return new SdistFile(
          fileName, digest, IndexClient.publicUrl(listed.url()), listed.uploadTime());
    }
  }

  /// The name and version as they are shown, and as the build path has them.
  public String subject() {
    return isFolder() ? sdist.fileName() : name + " " + version;
  }

  public Release release() {
    return new Release(name, version);
  }

  /// The build requirements that are known before the backend is asked, as they are written.
  public List<String> requires() {
    return Stream.of(
            config.buildRequires().orElse(buildSystem.requires()),
            config.extraBuildRequires(),
            installer.extraRequires(),
            heedsBackend() && !isFolder()
                ? PackagePins.impliedBuildTools(pins.switches(), name)
                : List.<String>of())
        .flatMap(List::stream)
        .toList();
  }

  /// Whether its pins and its size suggest minutes of compiling: Rust, or machine code from a large
  /// sdist.
  public boolean looksLong() {
    return pins.packages().stream()
        .anyMatch(one -> one.name().equals("rust") || sdist.digest().size() > LARGE);
  }

  /// Whether its build probably starts a compiler for each processor.
  public boolean compilesInParallel() {
    return sdist.digest().size() > LARGE
        || !cargo.manifests().isEmpty()
        || buildSystem.requires().stream()
            .anyMatch(text -> text.matches("(?is)(meson|ninja|cmake|scikit[-_]build).*"));
  }

  /// Whether what the backend asks for counts.
  public boolean heedsBackend() {
    return config.buildRequires().isEmpty();
  }

  public boolean isCommit() {
    return kind == Kind.COMMIT || kind == Kind.UNVERSIONED_COMMIT;
  }

  /// Whether this is a project's folder, whose backend has yet to name it.
  public boolean isFolder() {
    return kind == Kind.FOLDER;
  }

  /// Whether it is the user's own project, as a folder or as the sdist made of that.
  public boolean isOwnProject() {
    return isFolder() || kind == Kind.PROJECT_SDIST;
  }

  /// The lines that follow a hint, and show a setting for this package in the user's file.
  public String advice(String setting) {
    return config.file().formatHint(isFolder() ? "YOUR-PROJECT" : name.value(), setting);
  }

  /// The same place, within a sentence.
  public String settingsTable() {
    return "[" + config.file().tableName(name.value()) + "] of " + config.file().path();
  }

  /// The path of one of the project's files in the whole source.
  public String inProject(String path) {
    return config.directory().isEmpty() ? path : config.directory() + "/" + path;
  }

  /// Reads files of the project, with the user's patches.
  public void read(SourceTextReader texts, CacheStore store) {
    if (isFolder() || config.changesSource()) {
      MerkleTreeStore folders = new MerkleTreeStore(store);
      folders
          .listFiles(tree, config.directory())
          .forEach(path ->
              texts.readFile(
                  path, () -> store.verifiedPath(folders.findFile(tree, inProject(path)).orElseThrow())));
    } else {
      texts.readArchive(sdist.fileName(), sdist.digest(), store);
    }
  }

  /// Adds asaman's default settings, which never apply to the user's own project.
  public SourcePackage withDefaults(PackageDefaults defaults) {
    return isOwnProject() ? this : with(defaults.mergeWithUserConfig(config, installer, release()));
  }
}
