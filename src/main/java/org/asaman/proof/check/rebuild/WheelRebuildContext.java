package org.asaman.proof.check.rebuild;

import java.util.Optional;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.proof.check.rebuild.RebuildRecipeGuesser.Guess;
import org.asaman.proof.input.PublishedDistributionFetcher;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.recipe.RebuildCompilerSettings;

/// What is known of a wheel before it is built.
record WheelRebuildContext(
    PublishedDistributionFetcher.Files files,
    SourcePackage source,
    SdistFileListing listing,
    RustCrateCutoffDateSelector crates,
    PublishedToRebuiltWheelComparer judge) {

  PublishedWheelRebuilder.RebuiltWheel build(
      PublishedWheelRebuilder builds, Guess guess, Optional<RebuildCompilerSettings> compilation)
      throws InterruptedException {
    return guess
        .imitation()
        .build(builds, source, listing, guess.tools(), crates.upload(), compilation);
  }

  PublishedWheelRebuilder.RebuiltWheel build(
      PublishedWheelRebuilder builds, WheelToVerify.ByRecipe stated) throws InterruptedException {
    new RebuildRecipeValidator(source, listing, judge.hosted()).require(stated, builds);
    return stated
        .recipe()
        .build(builds, source, listing, stated.recipe().exactTools(stated.file()));
  }
}
