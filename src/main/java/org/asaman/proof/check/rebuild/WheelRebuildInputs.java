package org.asaman.proof.check.rebuild;

import java.util.Optional;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.engine.toolchain.hermetic.NativeDependencyScanner;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.result.recipe.PublisherBuildSettings;
import org.asaman.proof.result.recipe.RebuildCompilerSettings;

/// The inputs shared by all attempts to rebuild one published wheel.
record WheelRebuildInputs(
    PublishedDistributionFetcher.WheelAndSdist publishedFiles,
    SourcePackage source,
    SdistFileListing sdistListing,
    RustCrateVersionLimiter crateVersionLimiter,
    PublishedToRebuiltWheelComparer comparer) {

  PublishedWheelRebuilder.RebuiltWheel build(
      PublishedWheelRebuilder rebuilder,
      PublisherBuildSettings settings,
      PublishedWheelRebuilder.ToolSelection tools,
      Optional<RebuildCompilerSettings> compilerSettings)
      throws InterruptedException {
    return settings.build(
        rebuilder, source, sdistListing, tools, crateVersionLimiter.uploadTime(), compilerSettings);
  }

  NativeDependencyScanner scanSource() {
    return new NativeDependencyScanner(source, comparer.cache());
  }
}
