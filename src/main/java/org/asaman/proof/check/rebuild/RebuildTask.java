package org.asaman.proof.check.rebuild;

import java.util.Optional;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.proof.check.rebuild.Guesses.Guess;
import org.asaman.proof.input.HostedWheels;
import org.asaman.proof.input.Original;
import org.asaman.proof.recipe.Compilation;

/// What is known of a wheel before it is built.
record RebuildTask(
    HostedWheels.Files files,
    SourcePackage source,
    SdistFileListing listing,
    CrateChoice crates,
    Judge judge) {

  PublishedWheelRebuilder.RebuiltWheel build(
      PublishedWheelRebuilder builds, Guess guess, Optional<Compilation> compilation)
      throws InterruptedException {
    return guess
        .imitation()
        .build(builds, source, listing, guess.tools(), crates.upload(), compilation);
  }

  PublishedWheelRebuilder.RebuiltWheel build(
      PublishedWheelRebuilder builds, Original.ByRecipe stated) throws InterruptedException {
    new RecipeLimits(source, listing, judge.hosted()).require(stated, builds);
    return stated
        .recipe()
        .build(builds, source, listing, stated.recipe().exactTools(stated.file()));
  }
}
