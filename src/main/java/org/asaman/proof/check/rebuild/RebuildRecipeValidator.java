package org.asaman.proof.check.rebuild;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.host.cache.CachePolicy;
import org.asaman.engine.source.fetch.SourcePackage;
import org.asaman.engine.source.sdist.SdistFileListing;
import org.asaman.engine.toolchain.conda.CondaPackage;
import org.asaman.engine.toolchain.conda.PackagePins;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.hermetic.NativeDependencyScanner;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.proof.input.WheelToVerify;
import org.asaman.proof.recipe.HermeticRebuildSettings;
import org.asaman.proof.recipe.PublisherBuildSettings;
import org.asaman.proof.recipe.RebuildRecipe;

/// A recipe may be a stranger's. So it may only choose what the search for a recipe could have
/// chosen for that source.
record RebuildRecipeValidator(
    SourcePackage source, SdistFileListing listing, InspectedPublishedWheel wheel) {
  void require(WheelToVerify.ByRecipe stated, PublishedWheelRebuilder builds)
      throws InterruptedException {
    RebuildRecipe recipe = stated.recipe();
    PinnedBuildInputsFile file =
        new PinnedBuildInputsFile(stated.file(), PinnedBuildInputsFile.Kind.RECORD_OR_RECIPE);
    NativeDependencyScanner needs = new NativeDependencyScanner(source, builds.store());
    Optional<HermeticRebuildSettings> own =
        needs
            .readProjectLock()
            .flatMap(lock ->
                HermeticBuildDetector.candidates(
                        HermeticBuildDetector.target(lock, wheel.name()),
                        wheel.name(),
                        wheel.facts().hasMachineCode(),
                        Optional.empty())
                    .stream()
                    .findFirst());
    if (!own.map(HermeticRebuildSettings::pinned)
            .equals(recipe.hermetic().map(HermeticRebuildSettings::pinned))
        || !own.map(HermeticRebuildSettings::switches)
            .equals(recipe.hermetic().map(HermeticRebuildSettings::switches))) {
      throw file.invalidPin("has other hermetic pins than the source");
    }
    if (own.isPresent()) {
      builds
          .withHermeticToolchain(own.get().pinned(), own.get().epoch())
          .checkUntrustedTools(
              source.with(new PackagePins(List.of(), own.get().switches())),
              recipe.exactTools(stated.file()),
              Set.of(),
              BuildVariant.NONE);
      return;
    }
    PublisherBuildSettings imitation = recipe.imitation();
    for (String name : imitation.switches()) {
      if (!needs.findExtensionFlags().contains(name)) {
        throw file.invalidPin("the source has no switch " + name);
      }
    }
    if (imitation.frontEnd() == PublisherBuildSettings.FrontEnd.BDIST_WHEEL
        && !source.buildSystem().backend().startsWith("setuptools")) {
      throw file.invalidPin(
          "runs setup.py, and the source's build backend is " + source.buildSystem().backend());
    }
    if (!imitation.mypyc().isEmpty() && !wheel.facts().hasMachineCode()) {
      throw file.invalidPin("runs mypyc for a wheel without machine code");
    }
    for (PinnedToolchain compilers : recipe.toolchain().stream().toList()) {
      List<CondaPackage> extra =
          builds.toolchainProvider().findUnneeded(compilers, List.of(), CachePolicy.USE);
      if (!extra.isEmpty()) {
        throw file.invalidPin(
            "its compilers do not need conda-forge's " + extra.getFirst().displayName());
      }
    }
    imitation.check(
        recipe.toolchain().map(builds::withToolchain).orElse(builds),
        source,
        listing,
        recipe.exactTools(stated.file()));
  }
}
