package org.asaman.sync.verifiedfile;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.check.input.AvailableWheelInventory;
import org.asaman.formats.requirements.ArchiveFileExtensions;
import org.asaman.formats.requirements.PrereleaseMode;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.SdistCandidate;

/// The package name and version that a requirement resolves to among the wheels of a folder.
///
/// @param version empty if no wheel in the folder satisfies the requirement
/// @param label how messages name the requirement if its wheel is missing
record ResolvedRequirement(ProjectName name, Optional<Version> version, String label) {

  /// Resolves a pin to its exact version, or else to a local version of it. A range resolves to the
  /// version that pip would pick. A URL or archive resolves to its locked version, to the one in
  /// its file name, or else to the only version in the folder.
  ///
  /// @throws IllegalArgumentException if the package or its version cannot be determined
  static ResolvedRequirement of(
      RequirementLine line, AvailableWheelInventory wheels, PrereleaseMode prereleases) {
    if (line.target() instanceof RequirementTarget.Git git) {
      return ofCommit(git, wheels);
    }
    Optional<Release> wheel =
        line.target()
            .fileName()
            .filter(ArchiveFileExtensions::isWheel)
            .map(name -> WheelName.parse(name).release());
    if (wheel.isPresent()) {
      ProjectName name = wheel.get().name();
      return new ResolvedRequirement(
          name,
          wheel.map(Release::version).filter(wheels.versions(name)::contains),
          wheel.get().toString());
    }
    if (line.target() instanceof RequirementTarget.Archive archive
        && archive.version().isPresent()) {
      ProjectName name = archive.name().orElseThrow();
      List<Version> versions = wheels.versions(name).stream().filter(archive::allows).toList();
      return new ResolvedRequirement(
          name,
          versions.stream()
              .filter(archive.version().get()::equals)
              .findFirst()
              .or(() -> versions.stream().max(Comparator.naturalOrder())),
          name + "==" + archive.version().get());
    }
    if (!(line.target() instanceof RequirementTarget.Named(Requirement requirement))) {
      return ofArchive(line.target().name(), line.target().fileName().orElseThrow(), wheels);
    }
    List<Version> versions = wheels.versions(requirement.name());
    Optional<Version> pin = requirement.specifier().pinnedVersion();
    return new ResolvedRequirement(
        requirement.name(),
        pin.filter(versions::contains)
            .or(() -> requirement.specifier().selectNewest(versions, prereleases)),
        requirement.name().value() + requirement.specifier());
  }

  /// Picks the wheel of a git requirement by its commit, as several commits can share a version.
  private static ResolvedRequirement ofCommit(
      RequirementTarget.Git git, AvailableWheelInventory wheels) {
    Optional<Version> built =
        wheels.versions(git.project()).stream()
            .filter(git::allows)
            .filter(version ->
                wheels.wheelsOf(new Release(git.project(), version)).stream()
                    .flatMap(wheel -> wheel.buildRecord().stream())
                    .allMatch(record ->
                        record.inputs().sdist().filename().endsWith(git.source().archiveSuffix())))
            .findFirst();
    return new ResolvedRequirement(
        git.project(), built, git.project() + " at commit " + git.source().commit());
  }

  private static ResolvedRequirement ofArchive(
      Optional<ProjectName> declaredName, String fileName, AvailableWheelInventory wheels) {
    Optional<Release> sdist =
        declaredName
            .map(Stream::of)
            .orElseGet(() -> possibleNames(fileName))
            .flatMap(name ->
                SdistCandidate.parseVersion(fileName, name)
                    .map(version -> new Release(name, version))
                    .stream())
            .findFirst();
    ProjectName name =
        declaredName
            .or(() -> sdist.map(Release::name))
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "'" + fileName + "' does not say which project it is (expected `NAME @ URL`)"));
    List<Version> versions = wheels.versions(name);
    if (sdist.isPresent()) {
      Version version = sdist.get().version();
      return new ResolvedRequirement(
          name,
          Optional.of(version)
              .filter(versions::contains)
              .or(() ->
                  VersionSpecifierSet.pinnedTo(version)
                      .selectNewest(versions, PrereleaseMode.ALLOW)),
          name + "==" + version);
    }
    if (versions.size() > 1) {
      String contents = wheels.location() + " has several: " + versions;
      throw new IllegalArgumentException(
          "'" + fileName + "' does not say which version it is, and " + contents);
    }
    return new ResolvedRequirement(name, versions.stream().findFirst(), name.value());
  }

  /// Returns the possible package names in an archive's file name, shortest first.
  private static Stream<ProjectName> possibleNames(String fileName) {
    return IntStream.range(1, fileName.length())
        .filter(i -> fileName.charAt(i) == '-')
        .mapToObj(dash -> ProjectName.of(fileName.substring(0, dash)));
  }
}
