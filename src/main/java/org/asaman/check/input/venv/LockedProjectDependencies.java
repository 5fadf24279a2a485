package org.asaman.check.input.venv;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.check.result.DependencyToVerify;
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
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.files.SettingsFiles;
import org.asaman.host.files.UnixFileOwnership;
import org.asaman.host.index.SdistCandidate;

/// All packages that a project locks, across all groups, extras and platforms.
///
/// @param lockFiles the lock file, or the requirements files that serve as the lock
/// @param projectName the name of the project itself, which most lock files omit
public record LockedProjectDependencies(
    List<Path> lockFiles, List<RequirementLine> requirements, Optional<ProjectName> projectName) {
  /// Reads the locked packages of the project that contains the virtual environment. If that
  /// project has no lock file, looks in the current directory.
  public static Optional<LockedProjectDependencies> findForEnvironment(
      VirtualEnvironment environment) {
    return findInDirectory(ProjectDependencyFiles.projectFolderOf(environment.root().normalize()))
        .or(() -> findInDirectory(Path.of("")));
  }

  /// Reads the locked packages of the project in a directory. Returns empty if the project has
  /// neither a lock file nor pinned requirements.
  public static Optional<LockedProjectDependencies> findInDirectory(Path projectDirectory) {
    List<Path> lockFiles =
        Stream.concat(
                DependencyFileFinder.findForAllGroups(projectDirectory).stream(),
                SettingsFiles.in(projectDirectory).syncConfigs().stream()
                    .map(SyncCommandConfig::input)
                    .filter(Files::isRegularFile))
            .distinct()
            .filter(file -> !DependencyFileReader.isWrittenByAsaman(file))
            .toList();
    List<RequirementLine> requirements =
        UnixFileOwnership.requireAllTrusted(lockFiles, projectDirectory).stream()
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
            new LockedProjectDependencies(
                lockFiles, requirements, FirstPartyProjectDetector.readName(projectDirectory)))
        : Optional.empty();
  }

  public boolean containsPackage(ProjectName name) {
    return findRequirements(name).findAny().isPresent();
  }

  /// Returns true if the project's lock files allow this version of the package.
  public boolean allowsRelease(Release release) {
    // An exact pin such as `a==1.0` takes precedence over a range such as `a>=1` elsewhere.
    boolean isPinned = !findLockedVersions(release.name()).isEmpty();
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
                  case RequirementTarget.Archive archive -> mayHold(archive, release);
                  case RequirementTarget.Git _, RequirementTarget.WorkspaceProject _ ->
                      line.target().allows(release.version());
                });
  }

  /// Returns true if the lock gives the archive this version. Without one, the file name decides if
  /// it is that of a wheel or sdist of this package.
  private static boolean mayHold(RequirementTarget.Archive archive, Release release) {
    String fileName = archive.fileName().orElseThrow();
    return archive.allows(release.version())
        && WheelName.tryParse(fileName)
            .map(WheelName::version)
            .or(() ->
                SdistCandidate.parseVersion(fileName, release.name())
                    .filter(_ -> archive.version().isEmpty()))
            .map(release.version()::equals)
            .orElse(true);
  }

  public List<Version> findLockedVersions(ProjectName name) {
    return findRequirements(name)
        .flatMap(line -> DependencyToVerify.of(line).stream())
        .map(lockedRequirement -> lockedRequirement.release().version())
        .distinct()
        .toList();
  }

  /// Returns true if the lock files allow the package to come from a local directory, as with `-e
  /// libs/tool`.
  boolean mayInstallFromDirectory(ProjectName name) {
    // An entry such as `-e libs/tool` has no package name if only `setup.py` states one. Assume
    // that it can provide any package that is not listed by name.
    return requirements.stream()
        .map(RequirementLine::target)
        .filter(RequirementTarget.WorkspaceProject.class::isInstance)
        .anyMatch(localProject ->
            localProject.name().map(name::equals).orElseGet(() -> !containsPackage(name)));
  }

  /// Returns true if a lock file names `directory` as the package's source.
  ///
  /// @param directory a path with all symlinks resolved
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
