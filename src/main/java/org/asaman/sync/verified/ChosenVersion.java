package org.asaman.sync.verified;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.asaman.engine.index.Sdist;
import org.asaman.engine.output.WheelFolder;
import org.asaman.formats.requirements.ArchiveName;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.Target;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;

/// The one project and version that a line stands for among the wheels of a folder.
///
/// @param version absent if no wheel there meets the line
/// @param wanted what to call it when it is missing
record ChosenVersion(ProjectName name, Optional<Version> version, String wanted) {

  /// A pinned line means its version, or else a local version of it; any other line what pip would
  /// pick.
  ///
  /// A URL or archive means the version in its file name; if there is none, the only one in the
  /// folder.
  ///
  /// @throws IllegalArgumentException if the line does not say which project it means
  static ChosenVersion of(RequirementLine line, WheelFolder wheels, boolean prereleases) {
    if (line.target() instanceof Target.Git git) {
      return ofCommit(git, wheels);
    }
    Optional<Release> wheel =
        line.target()
            .fileName()
            .filter(ArchiveName::isWheel)
            .map(name -> WheelName.parse(name).release());
    if (wheel.isPresent()) {
      ProjectName name = wheel.get().name();
      return new ChosenVersion(
          name,
          wheel.map(Release::version).filter(wheels.versions(name)::contains),
          wheel.get().toString());
    }
    if (!(line.target() instanceof Target.Named(Requirement requirement))) {
      return ofArchive(line.target().name(), line.target().fileName().orElseThrow(), wheels);
    }
    List<Version> versions = wheels.versions(requirement.name());
    Optional<Version> pin = requirement.specifier().pin();
    return new ChosenVersion(
        requirement.name(),
        pin.filter(versions::contains)
            .or(() -> requirement.specifier().pick(versions, prereleases)),
        requirement.name().value() + requirement.specifier());
  }

  /// Two commits often have one version, so the build record must name this one.
  private static ChosenVersion ofCommit(Target.Git git, WheelFolder wheels) {
    Optional<Version> built =
        wheels.versions(git.project()).stream()
            .filter(git::allows)
            .filter(version ->
                wheels.of(new Release(git.project(), version)).stream()
                    .flatMap(wheel -> wheel.buildRecord().stream())
                    .allMatch(record ->
                        record.inputs().sdist().filename().endsWith(git.source().archiveSuffix())))
            .findFirst();
    return new ChosenVersion(
        git.project(), built, git.project() + " at commit " + git.source().commit());
  }

  private static ChosenVersion ofArchive(
      Optional<ProjectName> stated, String fileName, WheelFolder wheels) {
    Optional<Release> sdist =
        stated
            .map(Stream::of)
            .orElseGet(() -> names(fileName))
            .flatMap(name -> Sdist.version(fileName, name).map(v -> new Release(name, v)).stream())
            .findFirst();
    ProjectName name =
        stated
            .or(() -> sdist.map(Release::name))
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "'" + fileName + "' does not say which project it is: write NAME @ URL"));
    List<Version> versions = wheels.versions(name);
    if (sdist.isPresent()) {
      Version version = sdist.get().version();
      return new ChosenVersion(
          name,
          Optional.of(version)
              .filter(versions::contains)
              .or(() -> SpecifierSet.pinnedTo(version).pick(versions, true)),
          name + "==" + version);
    }
    if (versions.size() > 1) {
      String which = wheels.place() + " holds " + versions;
      throw new IllegalArgumentException(
          "'" + fileName + "' does not say which version it is, and " + which);
    }
    return new ChosenVersion(name, versions.stream().findFirst(), name.value());
  }

  /// What may be the project's name, the shortest first.
  private static Stream<ProjectName> names(String fileName) {
    return IntStream.range(1, fileName.length())
        .filter(i -> fileName.charAt(i) == '-')
        .mapToObj(dash -> ProjectName.of(fileName.substring(0, dash)));
  }
}
