package org.asaman.formats.requirements;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.Problem;

/// The package that a requirement refers to, such as a project on an index, an archive or a Git
/// commit.
public sealed interface RequirementTarget {
  /// Returns the project name, if the requirement states one.
  Optional<ProjectName> name();

  default SortedSet<String> extras() {
    return new TreeSet<>();
  }

  Optional<Marker> marker();

  /// Returns true if the requirement accepts this version. By default, any version is accepted.
  default boolean allows(Version version) {
    return true;
  }

  /// Returns the version of a requirement of the form `name==version`.
  default Optional<Version> pinnedVersion() {
    return this instanceof Named(Requirement requirement)
        ? requirement.specifier().pinnedVersion()
        : Optional.empty();
  }

  /// Returns the file name if the requirement points directly to an archive.
  default Optional<String> fileName() {
    return Optional.empty();
  }

  /// A project to look up by name on an index.
  record Named(Requirement requirement) implements RequirementTarget {
    @Override
    public Optional<ProjectName> name() {
      return Optional.of(requirement.name());
    }

    @Override
    public boolean allows(Version version) {
      return requirement.specifier().contains(version);
    }

    @Override
    public SortedSet<String> extras() {
      return requirement.extras();
    }

    @Override
    public Optional<Marker> marker() {
      return requirement.marker();
    }

    @Override
    public String toString() {
      return requirement.toString();
    }
  }

  /// A wheel or a source archive that the requirement points to directly.
  sealed interface Archive extends RequirementTarget {
    /// Returns the version in the application's lock. A requirements file has none.
    Optional<Version> version();

    /// Returns the project's directory inside a source archive, or an empty string for the top one.
    String subdirectory();

    /// Ignores a local label such as `+cpu` that only one side has, as a build may add it. A
    /// wheel's own file name says which version it is.
    @Override
    default boolean allows(Version candidate) {
      return version()
          .filter(_ -> fileName().filter(ArchiveFileExtensions::isWheel).isEmpty())
          .map(locked ->
              locked.equals(candidate)
                  || locked.equals(candidate.withoutLocal())
                  || locked.withoutLocal().equals(candidate))
          .orElse(true);
    }
  }

  /// An archive at a URL. `uri` excludes the fragment.
  record Url(
      Optional<ProjectName> name,
      Optional<Version> version,
      SortedSet<String> extras,
      URI uri,
      String subdirectory,
      Optional<Marker> marker)
      implements Archive {

    @Override
    public Optional<String> fileName() {
      return Optional.of(toString());
    }

    /// Returns only the last path segment, because the full URL may contain credentials.
    @Override
    public String toString() {
      return uri.getPath().substring(uri.getPath().lastIndexOf('/') + 1);
    }
  }

  /// An archive on the local file system.
  record ArchivePath(
      Optional<ProjectName> name,
      Optional<Version> version,
      SortedSet<String> extras,
      Path path,
      String subdirectory,
      Optional<Marker> marker)
      implements Archive {
    @Override
    public Optional<String> fileName() {
      return Optional.of(String.valueOf(path.getFileName()));
    }

    @Override
    public String toString() {
      return path.toString();
    }
  }

  /// A Git dependency that asaman will build from a pinned commit. Verification reads the same
  /// dependency as a [NonIndexDependency].
  record Git(
      ProjectName project, Optional<Version> version, Optional<Marker> marker, GitSource source)
      implements RequirementTarget {
    @Override
    public Optional<ProjectName> name() {
      return Optional.of(project);
    }

    @Override
    public boolean allows(Version candidate) {
      return version.map(candidate::equals).orElse(true);
    }

    @Override
    public String toString() {
      return project + version.map(value -> " " + value).orElse("");
    }
  }

  /// A requirement for which asaman cannot fetch a source archive.
  sealed interface Unbuildable extends RequirementTarget {

    /// Returns the error that explains why this requirement cannot be built.
    default Problem toProblem(LineLocation origin) {
      return origin.problem(
          "'" + this + "' is not from an index, a source archive or a pinned git commit",
          Hint.of("require it from one of these sources, and update the lock file"));
    }
  }

  /// A dependency that comes from a repository, a URL or a path instead of an index.
  record NonIndexDependency(
      ProjectName project,
      Optional<Version> version,
      Optional<Marker> marker,
      DependencyUrlOrPath source)
      implements Unbuildable {
    @Override
    public Optional<ProjectName> name() {
      return Optional.of(project);
    }

    @Override
    public String toString() {
      return project + version.map(value -> " " + value).orElse("");
    }
  }

  /// The user's own project, or a member of its workspace. `asaman sync` is the only command that
  /// installs it.
  ///
  /// @param folder the project's folder; empty if the project itself should not be installed, only
  ///   its dependencies
  record WorkspaceProject(
      Optional<ProjectName> name, Optional<Marker> marker, Optional<LocalProjectFolder> folder)
      implements Unbuildable {
    @Override
    public String toString() {
      return name.map(ProjectName::value).orElse(".");
    }
  }

  /// A requirement that could not be parsed or evaluated. It carries its error, so that the other
  /// requirements can still be processed.
  record Invalid(Optional<ProjectName> name, Optional<Version> version, Problem problem)
      implements Unbuildable {
    @Override
    public Optional<Marker> marker() {
      return Optional.empty();
    }

    @Override
    public Problem toProblem(LineLocation origin) {
      return problem;
    }

    @Override
    public String toString() {
      return name.map(ProjectName::value).orElse("unnamed entry")
          + version.map(value -> " " + value).orElse("");
    }
  }
}
