package org.asaman.formats.requirements;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.asaman.formats.problem.Problem;

/// What a line of a requirements file asks for.
public sealed interface RequirementTarget {
  /// The project, if the line states it.
  Optional<ProjectName> name();

  default SortedSet<String> extras() {
    return new TreeSet<>();
  }

  Optional<Marker> marker();

  /// Whether it can be this version, as far as the line says.
  default boolean allows(Version version) {
    return true;
  }

  /// The name of the archive, if one is asked for.
  default Optional<String> fileName() {
    return Optional.empty();
  }

  /// A project by its name, to be found at an index.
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

  /// An archive at a URL, which is kept without its fragment.
  record Url(Optional<ProjectName> name, SortedSet<String> extras, URI uri, Optional<Marker> marker)
      implements RequirementTarget {

    @Override
    public Optional<String> fileName() {
      return Optional.of(toString());
    }

    /// The last element of the path only: a URL may hold a password.
    @Override
    public String toString() {
      return uri.getPath().substring(uri.getPath().lastIndexOf('/') + 1);
    }
  }

  /// An archive on this machine.
  record ArchivePath(
      Optional<ProjectName> name, SortedSet<String> extras, Path path, Optional<Marker> marker)
      implements RequirementTarget {
    @Override
    public Optional<String> fileName() {
      return Optional.of(String.valueOf(path.getFileName()));
    }

    @Override
    public String toString() {
      return path.toString();
    }
  }

  /// A commit to build. In a verification it is [Elsewhere].
  record Git(
      ProjectName project, Optional<Version> version, Optional<Marker> marker, GitSource source)
      implements RequirementTarget {
    @Override
    public Optional<ProjectName> name() {
      return Optional.of(project);
    }

    @Override
    public boolean allows(Version other) {
      return version.map(other::equals).orElse(true);
    }

    @Override
    public String toString() {
      return project + version.map(known -> " " + known).orElse("");
    }
  }

  /// An entry that leads to no archive that asaman can fetch.
  sealed interface NoArchive extends RequirementTarget {

    /// Why it cannot be built.
    default Problem refusal(LineLocation origin) {
      return origin.problem(
          "'" + this + "' is not from an index, a source archive or a pinned git commit",
          "lock one of these instead, or build its folder with asaman build FOLDER");
    }
  }

  /// A dependency from a repository, a URL or a path.
  record Elsewhere(
      ProjectName project, Optional<Version> version, Optional<Marker> marker, DirectSource whence)
      implements NoArchive {
    @Override
    public Optional<ProjectName> name() {
      return Optional.of(project);
    }

    @Override
    public String toString() {
      return project + version.map(known -> " " + known).orElse("");
    }
  }

  /// The user's own project, or a member of its workspace. Only `asaman sync` installs it.
  ///
  /// @param folder empty if its installer takes only its dependencies
  record OwnProject(
      Optional<ProjectName> name, Optional<Marker> marker, Optional<LocalFolder> folder)
      implements NoArchive {
    @Override
    public String toString() {
      return name.map(ProjectName::value).orElse(".");
    }
  }

  /// An entry that cannot be read. It gets its own result, and the run goes on.
  record Odd(Optional<ProjectName> name, Optional<Version> version, Problem problem)
      implements NoArchive {
    @Override
    public Optional<Marker> marker() {
      return Optional.empty();
    }

    @Override
    public Problem refusal(LineLocation origin) {
      return problem;
    }

    @Override
    public String toString() {
      return name.map(ProjectName::value).orElse("unnamed entry")
          + version.map(known -> " " + known).orElse("");
    }
  }
}
