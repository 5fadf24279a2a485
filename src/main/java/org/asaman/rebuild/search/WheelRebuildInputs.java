package org.asaman.rebuild.search;

import java.time.Instant;
import java.util.Optional;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.build.toolchain.hermetic.NativeDependencyScanner;
import org.asaman.check.input.PublishedDistributionFetcher;
import org.asaman.check.result.recipe.PublisherBuildSettings;
import org.asaman.check.result.recipe.RebuildCompilerSettings;
import org.asaman.host.sdist.SdistFileListing;
import org.asaman.rebuild.recipe.PublisherBuildImitator;

/// The inputs shared by all attempts to rebuild one published wheel.
///
/// @param crateCutoff limits the Rust crates of an sdist without a `Cargo.lock` to the versions
///   that existed at this time: the user's cutoff, or else the upload time from the index or the
///   lock file. Empty to allow all versions
record WheelRebuildInputs(
    PublishedDistributionFetcher.WheelAndSdist publishedFiles,
    SourcePackage source,
    SdistFileListing sdistListing,
    Optional<Instant> crateCutoff,
    PublishedToRebuiltWheelComparer comparer) {

  PublishedWheelRebuilder.RebuiltWheel build(
      PublishedWheelRebuilder rebuilder,
      PublisherBuildSettings settings,
      PublishedWheelRebuilder.ToolSelection tools,
      Optional<RebuildCompilerSettings> compilerSettings)
      throws InterruptedException {
    return new PublisherBuildImitator(settings)
        .build(rebuilder, source, sdistListing, tools, crateCutoff, compilerSettings);
  }

  NativeDependencyScanner scanSource() {
    return new NativeDependencyScanner(source, comparer.cache());
  }
}
