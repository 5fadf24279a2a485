package org.asaman.engine.fetch;

import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.source.BuildSystem;
import org.asaman.engine.source.CargoFiles;
import org.asaman.engine.toolchain.PackagePins;
import org.asaman.formats.config.PackageConfig;
import org.asaman.formats.digest.Digest;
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
public record SourcePackage(
    ProjectName name,
    Version version,
    SdistFile sdist,
    Digest tree,
    Optional<String> requiresPython,
    BuildSystem buildSystem,
    CargoFiles cargo,
    PackageConfig config,
    Optional<Instant> lockedTime,
    Kind kind,
    PackagePins pins) {
  /// What the source is.
  public enum Kind {
    /// An archive that the user or an index gave.
    ARCHIVE,
    /// A project's folder.
    FOLDER,
    /// The source distribution that this run made of a project's folder.
    PROJECT_SDIST
  }

  /// Stands for the name and version of a project's folder.
  public static final Release FOLDER = Release.parse("project==0");

  /// Takes the time from the entry with this sdist's hash.
  SourcePackage datedBy(List<LockedFile> files) {
    Hash hash = new Hash("sha256", sdist.digest().hash());
    return new SourcePackage(
        name,
        version,
        sdist,
        tree,
        requiresPython,
        buildSystem,
        cargo,
        config,
        files.stream()
            .filter(file -> file.hash().equals(hash))
            .flatMap(file -> file.uploaded().stream())
            .findFirst(),
        kind,
        pins);
  }

  public SourcePackage with(PackageConfig other) {
    return new SourcePackage(
        name,
        version,
        sdist,
        tree,
        requiresPython,
        buildSystem,
        cargo,
        other,
        lockedTime,
        kind,
        pins);
  }

  public SourcePackage with(PackagePins other) {
    return new SourcePackage(
        name,
        version,
        sdist,
        tree,
        requiresPython,
        buildSystem,
        cargo,
        config,
        lockedTime,
        kind,
        other);
  }

  /// An sdist in the store, and where it came from.
  ///
  /// @param url without credentials; of a file on disk, its name only
  public record SdistFile(
      String fileName, Digest digest, Optional<URI> url, Optional<Instant> uploadTime) {

    static SdistFile of(String fileName, Digest digest, DistributionFile listed) {
      return new SdistFile(
          fileName, digest, PackageIndex.publicUrl(listed.url()), listed.uploadTime());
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
            heedsBackend() && !isFolder()
                ? PackagePins.tools(pins.switches(), name)
                : List.<String>of())
        .flatMap(List::stream)
        .toList();
  }

  /// Whether what the backend asks for counts.
  public boolean heedsBackend() {
    return config.buildRequires().isEmpty();
  }

  /// Whether this is a project's folder, whose backend has yet to name it.
  public boolean isFolder() {
    return kind == Kind.FOLDER;
  }
}
