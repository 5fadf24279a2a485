package org.asaman.proof.check.installed;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.engine.host.files.UnixFileOwnership;
import org.asaman.formats.applock.DependencyFileFinder;
import org.asaman.formats.applock.DependencyFileReader;
import org.asaman.formats.applock.GroupAndExtraSelection;
import org.asaman.formats.config.SyncCommandConfig;
import org.asaman.formats.project.FirstPartyProjectDetector;
import org.asaman.formats.project.PathCanonicalizer;
import org.asaman.formats.project.ProjectDependencyFiles;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.RequirementsReader;
import org.asaman.formats.requirements.UrlOrPathRequirement;
import org.asaman.formats.requirements.Version;
import org.asaman.proof.model.DependencyToVerify;

/// The packages that the project around an environment locks, in any group or extra and for any
/// platform.
///
/// @param files one lock, or all the requirements files that stand for one
/// @param project the name of the project itself, which most locks leave out
public record ProjectLockedPackages(
    List<Path> files, List<RequirementLine> lines, Optional<ProjectName> project) {
  /// The lock of the folder that holds the environment, or else that of the current folder.
  public static Optional<ProjectLockedPackages> of(VirtualEnvironment environment) {
    return in(ProjectDependencyFiles.projectFolderOf(environment.root().normalize()))
        .or(() -> in(Path.of("")));
  }

  /// Requirements files that pin nothing are no lock.
  public static Optional<ProjectLockedPackages> in(Path project) {
    List<Path> files =
        Stream.concat(
                DependencyFileFinder.findForAllGroups(project).stream(),
                UnixFileOwnership.readConfigIn(project).syncConfigs().stream()
                    .map(SyncCommandConfig::input)
                    .filter(Files::isRegularFile))
            .distinct()
            .filter(file -> !DependencyFileReader.isWrittenByAsaman(file))
            .toList();
    List<RequirementLine> lines =
        files.stream().flatMap(file -> DependencyFileReader.readAllEntries(file).stream()).toList();
    boolean locks =
        files.stream()
                .anyMatch(file ->
                    DependencyFileReader.isLock(file)
                        || RequirementsReader.isGeneratedByResolver(file))
            || lines.stream()
                .anyMatch(
                    line -> DependencyToVerify.of(line).isPresent() || !line.hashes().isEmpty());
    return locks
        ? Optional.of(
            new ProjectLockedPackages(files, lines, FirstPartyProjectDetector.readName(project)))
        : Optional.empty();
  }

  public boolean names(ProjectName name) {
    return linesOf(name).findAny().isPresent();
  }

  /// If one line pins the package, a looser line elsewhere permits no other version.
  public boolean has(Release release) {
    boolean pinned = !pins(release.name()).isEmpty();
    return (!pinned && project.equals(Optional.of(release.name())))
        || linesOf(release.name())
            .anyMatch(line ->
                switch (line.target()) {
                  case RequirementTarget.NonIndexDependency other ->
                      other.version().map(release.version()::equals).orElse(true);
                  case RequirementTarget.Invalid odd ->
                      odd.version().equals(Optional.of(release.version()));
                  // Without hashes, `==1.0` also permits `1.0+cpu`.
                  case RequirementTarget.Named named ->
                      named.allows(release.version())
                          && DependencyToVerify.of(line)
                              .map(pin -> line.hashes().isEmpty() || pin.release().equals(release))
                              .orElse(!pinned);
                  case RequirementTarget.Url _, RequirementTarget.ArchivePath _ ->
                      new UrlOrPathRequirement(
                              line.project(),
                              line.target().fileName().orElseThrow(),
                              /* editable= */ false,
                              Optional.empty())
                          .toDependency()
                          .version()
                          .map(release.version()::equals)
                          .orElse(true);
                  case RequirementTarget.Git _, RequirementTarget.WorkspaceProject _ ->
                      line.target().allows(release.version());
                });
  }

  public List<Version> pins(ProjectName name) {
    return linesOf(name)
        .flatMap(line -> DependencyToVerify.of(line).stream())
        .map(pin -> pin.release().version())
        .distinct()
        .toList();
  }

  /// Whether it lists a folder of the user's under this name. A line such as `-e libs/tool` has no
  /// name if only `setup.py` states one.
  boolean hasOwn(ProjectName name) {
    return lines.stream()
        .map(RequirementLine::target)
        .filter(RequirementTarget.WorkspaceProject.class::isInstance)
        .anyMatch(own -> own.name().map(name::equals).orElseGet(() -> !names(name)));
  }

  /// Whether a lock takes this package from this real path, wherever that lies.
  boolean hasFolder(ProjectName name, Path folder) {
    DependencyFileReader reader =
        new DependencyFileReader(Map.of(), Map::of, GroupAndExtraSelection.BUILD_DEFAULTS);
    return names(name)
        && files.stream()
            .filter(DependencyFileReader::isLock)
            .flatMap(file -> reader.parse(file).entriesForBuild().stream())
            .anyMatch(line ->
                line.target() instanceof RequirementTarget.WorkspaceProject own
                    && own.name().equals(Optional.of(name))
                    && own.folder()
                        .filter(one -> PathCanonicalizer.of(one.path()).equals(folder))
                        .isPresent());
  }

  private Stream<RequirementLine> linesOf(ProjectName name) {
    return lines.stream().filter(line -> line.project().equals(Optional.of(name)));
  }
}
