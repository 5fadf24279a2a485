package org.asaman.engine.source.fetch;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.config.Config;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.Hash;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;

/// One thing that a wheel is wanted of.
public sealed interface SdistRequest {

  /// How it is shown before anything is known of it.
  String subject();

  /// The problem that fetching this led to, with the place that names it.
  Problem located(Problem problem);

  /// Its project, if a line names one.
  default Optional<ProjectName> project() {
    return this instanceof Line one ? one.line().project() : Optional.empty();
  }

  /// A line of a requirements file.
  ///
  /// @param known its sdist, where a lock says which it is
  record Line(RequirementLine line, Config config, Optional<DistributionFile> known)
      implements SdistRequest {
    @Override
    public String subject() {
      return line.target() instanceof RequirementTarget.Named(Requirement named)
          ? named
              .specifier()
              .pinnedVersion()
              .map(version -> named.name() + " " + version)
              .orElse(named.toString())
          : line.target().toString();
    }

    @Override
    public Problem located(Problem problem) {
      return new Problem.AtLine(line.origin().file(), line.origin().line(), problem);
    }
  }

  /// An sdist on this machine: named on the command line, or made of a project's folder.
  record File(Path path, Config config, SourcePackage.Kind kind) implements SdistRequest {
    public File(Path path, Config config) {
      this(path, config, SourcePackage.Kind.ARCHIVE);
    }

    @Override
    public String subject() {
      return String.valueOf(path.getFileName());
    }

    @Override
    public Problem located(Problem problem) {
      return problem;
    }
  }

  /// A build requirement that is built from its own sdist.
  ///
  /// @param hashes of the files that may stand for it; the sdist's among them
  /// @param known as in [Line]
  record ForBuild(
      Release release, List<Hash> hashes, Config config, Optional<DistributionFile> known)
      implements SdistRequest {
    @Override
    public String subject() {
      return release.displayName();
    }

    @Override
    public Problem located(Problem problem) {
      return new Problem.BuildDependencyFailed(release.displayName(), problem);
    }
  }
}
