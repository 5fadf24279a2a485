package org.asaman.build.steps.wheel;

import java.util.Optional;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.plan.PackageBuildPlan;
import org.asaman.build.source.fetch.SourceFetcher;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.frontend.BuildFrontend;
import org.asaman.build.steps.frontend.BuildRequirementProvider;
import org.asaman.build.toolchain.TargetSystem;
import org.asaman.build.toolchain.hermetic.NativeDependencyScanner;
import org.asaman.formats.problem.OnlineCheck;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.host.cache.CachePolicy;

/// Finds the version of a git commit or of a code host's archive, if the user's files give none.
public record SourceVersionFinder(
    SourceFetcher sourceFetcher,
    TargetSystem system,
    BuildToolSelector toolSelector,
    BuildFrontend frontend) {

  /// Returns the static version in `pyproject.toml`, or else builds a wheel to find out.
  Version find(SourcePackage unversionedSource, PackageBuildPlan plan) throws InterruptedException {
    Optional<Version> staticVersion =
        new NativeDependencyScanner(unversionedSource, sourceFetcher.store())
            .readPyproject()
            .tableAt("project")
            .parseOptional("version", Version::parse);
    if (staticVersion.isPresent()) {
      return staticVersion.get();
    }
    if (sourceFetcher.index().isOffline() && plan.lockedPins().isPresent()) {
      // The build below needs tools that the lock does not pin, and the tags of a commit.
      Release locked = plan.lockedPins().get().entry().release();
      frontend.listener().skippedOffline(OnlineCheck.VERSIONS, locked.displayName());
      return locked.version();
    }
    SourcePackage source =
        system.withPinnedCondaPackages(
            unversionedSource.with(plan.installer().forPackage(unversionedSource.name())),
            Optional.empty(),
            sourceFetcher.index(),
            CachePolicy.USE,
            _ -> {});
    BuildRequirementProvider provider = toolSelector.selectIgnoringPins(plan, source);
    BuildFrontend.Attempt attempt = frontend.build(source, provider, BuildVariant.NONE);
    return frontend.logs().requireWheel(source, attempt.result()).release().version();
  }
}
