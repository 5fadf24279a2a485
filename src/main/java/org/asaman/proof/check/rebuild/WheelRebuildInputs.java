package org.asaman.proof.check.rebuild;

import java.util.Optional;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.proof.check.rebuild.WheelBuildSettingsGuesser.BuildSettingsGuess;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.WheelToVerify;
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
      BuildSettingsGuess guess,
      Optional<RebuildCompilerSettings> compilerSettings)
      throws InterruptedException {
    return guess
        .publisherSettings()
        .build(
            rebuilder,
            source,
            sdistListing,
            guess.buildDependencies(),
            crateVersionLimiter.uploadTime(),
            compilerSettings);
  }

  PublishedWheelRebuilder.RebuiltWheel build(
      PublishedWheelRebuilder rebuilder, WheelToVerify.ByRecipe request)
      throws InterruptedException {
    new RebuildSettingsFileValidator(source, sdistListing, comparer.publishedWheel(), request)
        .validate(rebuilder);
    return request
        .recipe()
        .build(
            rebuilder,
            source,
            sdistListing,
            request.recipe().pinBuildDependenciesByHash(request.file()));
  }
}
