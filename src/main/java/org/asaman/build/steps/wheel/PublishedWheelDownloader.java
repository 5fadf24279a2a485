package org.asaman.build.steps.wheel;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.asaman.build.plan.WheelDownloadPlan;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Hint;
import org.asaman.formats.problem.OnlineCheck;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.RequirementLine;
import org.asaman.formats.requirements.RequirementTarget;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.concurrent.ParallelTasks;
import org.asaman.host.concurrent.ValueOrProblem;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.index.BestWheelSelector;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.index.LockedDistributionVerifier;
import org.asaman.host.index.PackageIndexClient;
import org.asaman.host.python.LinuxPlatformTag;
import org.asaman.host.python.PythonInterpreter;
import org.asaman.host.python.SupportedWheelTags;

/// Downloads the published wheels of `only-binary` packages, and verifies them against the hashes
/// that the user pinned.
///
/// @param platform the `--plat` tag that the wheels must fit, if any
public record PublishedWheelDownloader(
    SourceFetcher sourceFetcher,
    LockedDistributionVerifier distributionVerifier,
    PythonInterpreter interpreter,
    Optional<LinuxPlatformTag> platform,
    ProgressListener listener) {

  /// Downloads wheels into the cache. Returns each wheel's error, or its name, URL and hash, which
  /// the caller can save in the build lock.
  public List<ValueOrProblem<DistributionFile>> fetchEach(List<WheelDownloadPlan> plans)
      throws InterruptedException {
    return ParallelTasks.mapIo(
        plans, plan -> ValueOrProblem.capture(plan.subject(), listener, () -> fetch(plan)));
  }

  public DistributionFile fetch(WheelDownloadPlan plan) {
    RequirementLine line = plan.line();
    ProjectName name = line.project().orElseThrow();
    try {
      DistributionFile file =
          selectWheel(
              line, plan.lockedWheel().map(List::of).orElseGet(() -> listAvailableFiles(line)));
      Digest digest = sourceFetcher.files().fetch(line, file, line.hashesOf(file.filename()));
      if (line.isUrlWithoutHash() && sourceFetcher.index().isOffline()) {
        listener.skippedOffline(OnlineCheck.URL_FILES, name.value());
      }
      if (plan.lockedWheel().isPresent()
          && line.hashes().isEmpty()
          && line.target() instanceof RequirementTarget.Named) {
        distributionVerifier.requireListed(
            new LockedDistributionVerifier.Pin(
                plan.lockFile().orElseThrow(),
                WheelName.parse(file.filename()).release(),
                file.filename(),
                digest,
                Optional.of(file.url())));
      }
      return DistributionFile.of(
          file.filename(), PackageIndexClient.urlForLock(file.url()), digest, file.uploadTime());
    } catch (AsamanException e) {
      throw new AsamanException(plan.toSdistRequest().addContext(e.problem()), e);
    }
  }

  private List<DistributionFile> listAvailableFiles(RequirementLine line) {
    return switch (line.target()) {
      case RequirementTarget.Named(Requirement requirement) -> {
        ProjectName name = requirement.name();
        sourceFetcher.index().requireNotQuarantined(name);
        BestWheelSelector selector = createSelector();
        Predicate<DistributionFile> fits =
            file ->
                selector.isCompatible(file)
                    && file.version(name).filter(line.target()::allows).isPresent();
        boolean isPinned = requirement.specifier().pinnedVersion().isPresent();
        Version python = Version.parse(interpreter.version());
        yield sourceFetcher.index().listFiles(name, line.hashes(), fits).stream()
            .filter(file -> isPinned || (file.yanked().isEmpty() && file.supportsPython(python)))
            .toList();
      }
      case RequirementTarget.Url url -> List.of(DistributionFile.of(url.uri()));
      case RequirementTarget.ArchivePath path -> List.of(DistributionFile.of(path.path().toUri()));
      case RequirementTarget.Git _, RequirementTarget.Unbuildable _ -> List.of();
    };
  }

  private DistributionFile selectWheel(RequirementLine line, List<DistributionFile> files) {
    ProjectName name = line.project().orElseThrow();
    BestWheelSelector selector = createSelector();
    List<DistributionFile> candidates =
        files.stream()
            .filter(selector::isCompatible)
            .filter(file -> file.isPermittedBy(line))
            .toList();
    List<Version> versions =
        candidates.stream()
            .flatMap(file -> file.version(name).stream())
            .filter(line.target()::allows)
            .toList();
    return VersionSpecifierSet.ANY
        .selectNewest(versions, sourceFetcher.prereleases().apply(name))
        .flatMap(version -> selector.select(new Release(name, version), candidates))
        .orElseThrow(() -> noWheelError(line, name));
  }

  private BestWheelSelector createSelector() {
    return BestWheelSelector.forPlatform(SupportedWheelTags.of(interpreter), platform);
  }

  private AsamanException noWheelError(RequirementLine line, ProjectName name) {
    PackageIndexClient index = sourceFetcher.index();
    Hint[] hints = {
      platform
          .map(tag -> tag.noWheelHint(interpreter.platform()))
          .orElse(Hint.of("check the version and the hashes of the requirement")),
      new Hint.Advice(
          "to build it from source, remove " + name + " from `only-binary`",
          "to build it from source, run `asaman sync --no-binary " + name + "`")
    };
    return AsamanException.notFound(
        "a wheel of "
            + line.target()
            + " for this Python"
            + platform.map(tag -> " on " + tag).orElse("")
            + (line.hashes().isEmpty() ? "" : " with a listed hash"),
        index.describeLocations(),
        line.target() instanceof RequirementTarget.Named && !index.isOffline()
            ? index.withIndexHint(name, line.hashes(), hints)
            : hints);
  }
}
