package org.asaman.engine.build.wheel;

import java.util.Optional;
import org.asaman.engine.build.frontend.BuildFrontend;
import org.asaman.engine.build.frontend.BuildRequirementProvider;
import org.asaman.engine.buildenv.BuildVariant;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.plan.PackageBuildPlan;
import org.asaman.engine.source.fetch.SourceFetcher;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.toolchain.TargetSystem;
import org.asaman.engine.toolchain.hermetic.NativeDependencyScanner;
import org.asaman.formats.problem.OnlineCheck;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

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
