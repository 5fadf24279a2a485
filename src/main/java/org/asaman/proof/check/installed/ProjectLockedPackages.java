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
/// @param lockFiles one lock, or all the requirements files that stand for one
/// @param projectName the name of the project itself, which most locks leave out
public record ProjectLockedPackages(
    List<Path> lockFiles, List<RequirementLine> requirements, Optional<ProjectName> projectName) {
  /// The lock of the folder that holds the environment, or else that of the current folder.
  public static Optional<ProjectLockedPackages> findForEnvironment(VirtualEnvironment environment) {
    return findInDirectory(ProjectDependencyFiles.projectFolderOf(environment.root().normalize()))
        .or(() -> findInDirectory(Path.of("")));
  }

  /// Requirements files that pin nothing are no lock.
  public static Optional<ProjectLockedPackages> findInDirectory(Path projectDirectory) {
    List<Path> lockFiles =
        Stream.concat(
                DependencyFileFinder.findForAllGroups(projectDirectory).stream(),
                UnixFileOwnership.readConfigIn(projectDirectory).syncConfigs().stream()
                    .map(SyncCommandConfig::input)
                    .filter(Files::isRegularFile))
            .distinct()
            .filter(file -> !DependencyFileReader.isWrittenByAsaman(file))
            .toList();
    List<RequirementLine> requirements =
        lockFiles.stream()
            .flatMap(file -> DependencyFileReader.readAllEntries(file).stream())
            .toList();
    boolean hasLockedRequirements =
        lockFiles.stream()
                .anyMatch(file ->
                    DependencyFileReader.isLock(file)
                        || RequirementsReader.isGeneratedByResolver(file))
            || requirements.stream()
                .anyMatch(
                    line -> DependencyToVerify.of(line).isPresent() || !line.hashes().isEmpty());
    return hasLockedRequirements
        ? Optional.of(
            new ProjectLockedPackages(
                lockFiles, requirements, FirstPartyProjectDetector.readName(projectDirectory)))
        : Optional.empty();
  }

  public boolean containsPackage(ProjectName name) {
    return findRequirements(name).findAny().isPresent();
  }

  /// If one line pins the package, a looser line elsewhere permits no other version.
  public boolean allowsRelease(Release release) {
    boolean isPinned = !lockedVersions(release.name()).isEmpty();
    return (!isPinned && projectName.equals(Optional.of(release.name())))
        || findRequirements(release.name())
            .anyMatch(line ->
                switch (line.target()) {
                  case RequirementTarget.NonIndexDependency nonIndexTarget ->
                      nonIndexTarget.version().map(release.version()::equals).orElse(true);
                  case RequirementTarget.Invalid invalidTarget ->
                      invalidTarget.version().equals(Optional.of(release.version()));
                  // Without hashes, `==1.0` also permits `1.0+cpu`.
                  case RequirementTarget.Named namedTarget ->
                      namedTarget.allows(release.version())
                          && DependencyToVerify.of(line)
                              .map(lockedRequirement ->
                                  line.hashes().isEmpty()
                                      || lockedRequirement.release().equals(release))
                              .orElse(!isPinned);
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

  public List<Version> lockedVersions(ProjectName name) {
    return findRequirements(name)
        .flatMap(line -> DependencyToVerify.of(line).stream())
        .map(lockedRequirement -> lockedRequirement.release().version())
        .distinct()
        .toList();
  }

  /// Whether it lists a folder of the user's under this name. A line such as `-e libs/tool` has no
  /// name if only `setup.py` states one.
  boolean hasLocalProject(ProjectName name) {
    return requirements.stream()
        .map(RequirementLine::target)
        .filter(RequirementTarget.WorkspaceProject.class::isInstance)
        .anyMatch(localProject ->
            localProject.name().map(name::equals).orElseGet(() -> !containsPackage(name)));
  }

  /// Whether a lock takes this package from this real path, wherever that lies.
  boolean hasLocalProjectAt(ProjectName name, Path directory) {
    DependencyFileReader reader =
        new DependencyFileReader(Map.of(), Map::of, GroupAndExtraSelection.BUILD_DEFAULTS);
    return containsPackage(name)
        && lockFiles.stream()
            .filter(DependencyFileReader::isLock)
            .flatMap(file -> reader.parse(file).entriesForBuild().stream())
            .anyMatch(line ->
                line.target() instanceof RequirementTarget.WorkspaceProject localProject
                    && localProject.name().equals(Optional.of(name))
                    && localProject
                        .folder()
                        .filter(lockedDirectory ->
                            PathCanonicalizer.of(lockedDirectory.path()).equals(directory))
                        .isPresent());
  }

  private Stream<RequirementLine> findRequirements(ProjectName name) {
    return requirements.stream().filter(line -> line.project().equals(Optional.of(name)));
  }
}
