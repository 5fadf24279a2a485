package org.asaman.build.lock.file;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import org.asaman.build.buildenv.resolver.ExcludeNewerCutoff;
import org.asaman.build.source.crates.LockedCrates;
import org.asaman.formats.config.InstallerBuildSettings;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.pins.PackagePins;

/// An entry in the build lock. It lists all inputs for building one package from source.
///
/// @param source the sdist; empty for a local project folder
/// @param requested true if the user's requirements list the package; false if it is only needed to
///   build other packages
/// @param cutoff the `--exclude-newer` date that the build tools were resolved with; empty if no
///   tools had to be resolved
/// @param undatedTools the build tools whose upload times are unknown
/// @param requires the requirement strings from `build-system.requires` and from the user's
///   settings
/// @param dynamicRequires the requirement strings from the backend's `get_requires_for_build_*`
///   hooks
/// @param buildRequirements the exact versions of all build tools
/// @param settings the package's asaman settings as lines of text, such as `environment CC=gcc`
/// @param pins the compilers, libraries and other native inputs pinned for this package; empty
///   without `--hermetic`
/// @param installer the user's uv or pip settings at the time of locking. Builds use these instead
///   of the current settings. In a synced project, an `exclude-newer` limit can remain here after
///   the user has removed it
public record LockedPackage(
    Release release,
    Optional<DistributionFile> source,
    boolean requested,
    Optional<ExcludeNewerCutoff> cutoff,
    SortedSet<ProjectName> undatedTools,
    String backend,
    List<String> backendPath,
    List<String> requires,
    List<String> dynamicRequires,
    List<Release> buildRequirements,
    List<String> settings,
    LockedCrates crates,
    PackagePins pins,
    InstallerBuildSettings installer) {

  public LockedPackage {
    dynamicRequires = dynamicRequires.stream().sorted().toList();
    buildRequirements = buildRequirements.stream().sorted().toList();
  }

  public LockedPackage withRequested(boolean isRequested) {
    return with(isRequested, pins);
  }

  public LockedPackage withPins(PackagePins newPins) {
    return with(requested, newPins);
  }

  private LockedPackage with(boolean isRequested, PackagePins newPins) {
    return new LockedPackage(
        release,
        source,
        isRequested,
        cutoff,
        undatedTools,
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

  public boolean isOrNeedsAnyOf(Collection<ProjectName> names) {
    return names.contains(release.name())
        || buildRequirements.stream().map(Release::name).anyMatch(names::contains);
  }

  /// Returns the cutoff date for the build tools, if the user set it with asaman's
  /// `--exclude-newer`.
  public Optional<ExcludeNewerCutoff> explicitCutoff() {
    return cutoff.filter(ExcludeNewerCutoff::isExplicit);
  }

  /// Returns the latest upload time allowed for a build tool that has an `exclude-newer-package`
  /// limit. asaman's `--exclude-newer` overrides that limit. Returns empty if the tool has no
  /// limit, or if the limit is a duration rather than a date.
  Optional<Instant> findFixedToolCutoff(ProjectName tool) {
    return Optional.ofNullable(installer.excludeNewerByTool().get(tool))
        .filter(_ -> !undatedTools.contains(tool))
        .map(limit -> explicitCutoff().map(ExcludeNewerCutoff::instant).orElse(limit.fixedCutoff()))
        .filter(Instant.MAX::isAfter);
  }

  public DistributionFile sdist() {
    return source.orElseThrow();
  }

  /// Returns true if the requirement refers to this package, in any version.
  public boolean matchesName(RequirementLine requirement) {
    Optional<ProjectName> name = requirement.target().name();
    return name.isPresent()
        ? name.get().equals(release.name())
        : requirement.target().fileName().equals(Optional.of(sdist().filename()));
  }

  /// Returns true if the locked version and sdist satisfy the requirement.
  public boolean satisfies(RequirementLine requirement) {
    return matchesName(requirement)
        && requirement.target().allows(release.version())
        && (requirement.hashes().isEmpty()
            ? matchesTarget(sdist(), requirement.target())
            : requirement.hashes().stream().anyMatch(sdist().hashes()::contains));
  }

  /// Returns true if the sdist comes from the requirement's git commit, URL or local file. A plain
  /// `name==version` requirement specifies no location, so it always matches.
  private static boolean matchesTarget(DistributionFile sdist, RequirementTarget target) {
    return switch (target) {
      case RequirementTarget.Named _ -> true;
      case RequirementTarget.Unbuildable _ -> false;
      case RequirementTarget.Git git -> sdist.filename().endsWith(git.source().archiveSuffix());
      case RequirementTarget.Url url ->
          PackageIndexClient.urlForLock(url.uri())
              .equals(PackageIndexClient.urlForLock(sdist.url()));
      case RequirementTarget.ArchivePath path -> {
        try {
          Digest digest = Digest.of(Files.readAllBytes(path.path()));
          yield sdist.hashes().contains(Hash.sha256(digest.hash()));
        } catch (IOException _) {
          // The archive is unreadable, so its hash cannot be checked here. Treat it as a match, and
          // let the build report the read error.
          yield true;
        }
      }
    };
  }
}
