package org.asaman.build.source.fetch;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.config.ProjectConfig;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.host.index.DistributionFile;

/// A request to fetch an sdist. It comes from a line in a requirements file, a local path or a
/// build requirement.
public sealed interface SdistFetchRequest {

  /// Returns the name to display before the sdist has been fetched.
  String subject();

  /// Wraps a fetch error with the origin of this request, such as a line in a requirements file.
  Problem addContext(Problem problem);

  /// Returns the project name for a named requirement such as `numpy==2.0`, and empty for any other
  /// request.
  default Optional<ProjectName> project() {
    return this instanceof FromRequirement request ? request.line().project() : Optional.empty();
  }

  /// Returns a copy of this request that applies its patches the way the build lock specifies. For
  /// example, a lock from an older asaman version requires lenient patch rules.
  ///
  /// @param lockLines the `settings` lines of the package's entry in the build lock
  default SdistFetchRequest withPatchesAsLockedIn(List<String> lockLines) {
    return switch (this) {
      case FromRequirement(RequirementLine line, ProjectConfig config, var lockedSdist) ->
          new FromRequirement(line, config.withPatchesAsLockedIn(lockLines), lockedSdist);
      case BuildTool(Release release, List<Hash> hashes, ProjectConfig config, var lockedSdist) ->
          new BuildTool(release, hashes, config.withPatchesAsLockedIn(lockLines), lockedSdist);
      case LocalFile _ -> this;
    };
  }

  /// Requests the sdist for an entry in a requirements file.
  ///
  /// @param lockedSdist the exact sdist to download, if a lock file names one
  record FromRequirement(
      RequirementLine line, ProjectConfig config, Optional<DistributionFile> lockedSdist)
      implements SdistFetchRequest {
    @Override
    public String subject() {
      return line.target() instanceof RequirementTarget.Named(Requirement requirement)
          ? requirement
              .specifier()
              .pinnedVersion()
              .map(version -> requirement.name() + " " + version)
              .orElse(requirement.toString())
          : line.target().toString();
    }

    @Override
    public Problem addContext(Problem problem) {
      return new Problem.AtLine(line.origin().file(), line.origin().line(), problem);
    }
  }

  /// Requests a local sdist, either given on the command line or built from a project folder.
  record LocalFile(Path path, ProjectConfig config, SourcePackage.Kind kind)
      implements SdistFetchRequest {
    public LocalFile(Path path, ProjectConfig config) {
      this(path, config, SourcePackage.Kind.ARCHIVE);
    }

    @Override
    public String subject() {
      return String.valueOf(path.getFileName());
    }

    @Override
    public Problem addContext(Problem problem) {
      return problem;
    }
  }

  /// Requests the sdist of a build requirement, such as setuptools, in order to build that tool
  /// from source too.
  ///
  /// @param hashes the sdist must match one of these hashes
  /// @param lockedSdist the exact sdist to download, if a lock file names one
  record BuildTool(
      Release release,
      List<Hash> hashes,
      ProjectConfig config,
      Optional<DistributionFile> lockedSdist)
      implements SdistFetchRequest {
    @Override
    public String subject() {
      return release.displayName();
    }

    @Override
    public Problem addContext(Problem problem) {
      return new Problem.BuildDependencyFailed(release.displayName(), problem);
    }
  }
}
