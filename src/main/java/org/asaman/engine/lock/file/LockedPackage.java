package org.asaman.engine.lock.file;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import org.asaman.engine.source.crates.LockedCrates;
import org.asaman.engine.buildenv.resolver.ResolutionCutoff;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.IndexClient;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.formats.config.InstallerSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;

/// A package that is built from its sdist, with all that its build needs.
///
/// @param source its sdist; a project's folder has none
/// @param requested whether the requirements name it; otherwise it is needed to build others
/// @param asOf the moment its build requirements were resolved as of; empty if there was nothing to
///   resolve
/// @param undated projects that no upload times are known of
/// @param requires the build requirements that its source and its settings state, as written
/// @param dynamicRequires what its backend asked for beside these, as it worded it
/// @param buildRequirements all that its environment holds, each among the lock's requirements
/// @param settings the lines of its settings ([org.asaman.formats.config.PackageConfig#lockLines])
/// @param pins what it gets for itself in a hermetic lock
/// @param installer the settings of uv or pip that its build gets, whatever the project says now
public record LockedPackage(
    Release release,
    Optional<DistributionFile> source,
    boolean requested,
    Optional<ResolutionCutoff> asOf,
    SortedSet<ProjectName> undated,
    String backend,
    List<String> backendPath,
    List<String> requires,
    List<String> dynamicRequires,
    List<Release> buildRequirements,
    List<String> settings,
    LockedCrates crates,
    PackagePins pins,
    InstallerSettings installer) {

  public LockedPackage {
    dynamicRequires = dynamicRequires.stream().sorted().toList();
    buildRequirements = buildRequirements.stream().sorted().toList();
  }

  public LockedPackage withRequested(boolean now) {
    return with(now, pins);
  }

  public LockedPackage withPins(PackagePins now) {
    return with(requested, now);
  }

  private LockedPackage with(boolean isRequested, PackagePins newPins) {
    return new LockedPackage(
        release,
        source,
        isRequested,
        asOf,
        undated,
        backend,
        backendPath,
        requires,
        dynamicRequires,
        buildRequirements,
        settings,
        crates,
        newPins,
        installer);
  }

  public boolean needsAnyOf(Collection<ProjectName> names) {
    return names.contains(release.name())
        || buildRequirements.stream().map(Release::name).anyMatch(names::contains);
  }

  /// Returns the date of its build tools, if asaman's `--exclude-newer` chose it.
  public Optional<ResolutionCutoff> namedDate() {
    return asOf.filter(date -> date.reason() == ResolutionCutoff.Reason.ASKED);
  }

  public DistributionFile sdist() {
    return source.orElseThrow();
  }

  /// Whether a line names this package, in any version.
  public boolean isAbout(RequirementLine line) {
    Optional<ProjectName> name = line.target().name();
    return name.isPresent()
        ? name.get().equals(release.name())
        : line.target().fileName().equals(Optional.of(sdist().filename()));
  }

  /// Whether it has the version and the sdist that a line asks for.
  public boolean meets(RequirementLine line) {
    return isAbout(line)
        && line.target().allows(release.version())
        && (line.hashes().isEmpty()
            ? isSame(sdist(), line.target())
            : line.hashes().stream().anyMatch(sdist().hashes()::contains));
  }

  /// Whether a target without a hash is what was locked.
  private static boolean isSame(DistributionFile sdist, RequirementTarget target) {
    return switch (target) {
      case RequirementTarget.Named _ -> true;
      case RequirementTarget.NoArchive _ -> false;
      case RequirementTarget.Git git -> sdist.filename().endsWith(git.source().archiveSuffix());
      case RequirementTarget.Url url -> IndexClient.urlForLock(url.uri()).equals(sdist.url());
      case RequirementTarget.ArchivePath path -> {
        try {
          Digest digest = Digest.of(Files.readAllBytes(path.path()));
          yield sdist.hashes().contains(Hash.sha256(digest.hash()));
        } catch (IOException _) {
          yield true; // that it cannot be read is told when it is built
        }
      }
    };
  }
}
