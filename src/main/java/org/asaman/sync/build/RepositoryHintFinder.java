package org.asaman.sync.build;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.asaman.check.repository.ReleaseRepositoryFinder;
import org.asaman.check.repository.ReleaseRepositoryFinder.Repository;
import org.asaman.formats.applock.PackageManager;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.MachineSetupException;
import org.asaman.formats.problem.Problem;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.DiskCacheStore;
import org.asaman.host.git.GitHostAllowlist;
import org.asaman.host.index.DistributionFile;
import org.asaman.sync.plan.PlannedWheel;
import org.asaman.sync.plan.SyncPlan;

/// Suggests where to get the source of a release that has no usable sdist: from a new lock, or from
/// its git repository.
record RepositoryHintFinder(
    SyncPlan plan, PublishedWheelFinder publishedWheels, DiskCacheStore store) {

  /// Returns the hint for a package that failed, if its own sdist is missing or broken.
  Optional<Hint> forFailure(ProjectName name, Problem problem) {
    Optional<RequirementLine> line =
        plan.wheels(PlannedWheel.Action.BUILD).stream()
            .map(PlannedWheel::line)
            .filter(candidate -> candidate.project().equals(Optional.of(name)))
            .findFirst();
    return switch (problem) {
      case Problem.AtLine atLine -> forFailure(name, atLine.problem());
      case Problem.NotFound missing when missing.sdist().isPresent() ->
          line.flatMap(this::forMissingSdist);
      case Problem.BuildFailed build when build.sourceIncomplete() -> line.flatMap(this::hint);
      // Such wheels prove nothing, because psycopg2 too publishes only wheels for Windows.
      case Problem.BuildFailed _ ->
          line.filter(publishedWheels::isOnlyForOtherSystems)
              .map(_ ->
                  Hint.of(
                      "its published wheels are for other systems; if it is only for those, give its requirement a marker such as `; sys_platform == \"win32\"`"));
      case Problem.BadArchive _ -> line.flatMap(this::hint);
      default -> Optional.empty();
    };
  }

  private Optional<Hint> forMissingSdist(RequirementLine line) {
    List<DistributionFile> files = releaseFiles(line);
    Optional<DistributionFile> sdist = files.stream().filter(file -> !file.isWheel()).findFirst();
    if (sdist.isPresent()) {
      return sdist.filter(file -> !file.isPermittedBy(line)).map(file -> lockSdistHint(line, file));
    }
    return publishedWheels.isOnlyForOtherSystems(line)
        ? Optional.of(PublishedWheelFinder.MARKER_HINT)
        : hint(line);
  }

  private Hint lockSdistHint(RequirementLine line, DistributionFile sdist) {
    ProjectName name = line.project().orElseThrow();
    Path lock = plan.request().input();
    String purpose = "to build " + name + " from " + sdist.filename() + ", which the index has";
    return PackageManager.UV.isProjectLock(lock)
        ? PackageManager.UV
            .lockAdapter()
            .pinHint(purpose, lock, List.of(new Release(name, sdist.version(name).orElseThrow())))
        : Hint.of(purpose + ", lock it again so that " + lock + " lists that file");
  }

  private Optional<Hint> hint(RequirementLine line) {
    if (!(line.target() instanceof RequirementTarget.Named(Requirement requirement))) {
      return Optional.empty(); // The user has already chosen a repository or a file.
    }
    PackageManager tool = plan.request().installer();
    Optional<Repository> repository = findRepository(requirement.name(), releaseFiles(line));
    Optional<String> commit = repository.flatMap(Repository::commit);
    // The other tools resolve a tag, but a requirements file must have the whole commit.
    String placeholder = tool == PackageManager.PIP ? "COMMIT" : "TAG";
    String steps =
        repository.isEmpty()
            ? "fill in URL and " + placeholder
            : "check the URL" + (commit.isPresent() ? "" : ", fill in " + placeholder);
    String purpose = "to build " + requirement.name() + " from git (" + steps + ")";
    String url =
        "git+" + repository.map(Repository::url).orElse("URL") + "@" + commit.orElse(placeholder);
    return Optional.of(
        tool.lockAdapter().lockFromGitHint(purpose, plan.request().input(), line, url));
  }

  private Optional<Repository> findRepository(ProjectName name, List<DistributionFile> files) {
    GitHostAllowlist hosts =
        new GitHostAllowlist(plan.request().layout().settings().verify().repository().hosts());
    try {
      return new ReleaseRepositoryFinder(publishedWheels.index(), store, hosts).find(name, files);
    } catch (MachineSetupException _) {
      return Optional.empty();
    }
  }

  /// Lists the files of the newest release that the line allows; empty if the index fails.
  private List<DistributionFile> releaseFiles(RequirementLine line) {
    if (!(line.target() instanceof RequirementTarget.Named(Requirement requirement))) {
      return List.of();
    }
    ProjectName name = requirement.name();
    List<DistributionFile> files = publishedWheels.listFiles(name);
    Optional<Version> newest =
        files.stream()
            .flatMap(file -> file.version(name).stream())
            .filter(line.target()::allows)
            .max(Comparator.naturalOrder());
    return files.stream()
        .filter(file -> newest.isPresent() && file.version(name).equals(newest))
        .toList();
  }
}
