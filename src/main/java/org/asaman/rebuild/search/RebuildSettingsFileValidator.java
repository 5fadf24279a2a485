package org.asaman.rebuild.search;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.build.toolchain.hermetic.NativeDependencyScanner;
import org.asaman.check.input.WheelToVerify;
import org.asaman.check.result.recipe.HermeticRebuildSettings;
import org.asaman.check.result.recipe.PublisherBuildSettings;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.formats.problem.AsamanException;
import org.asaman.formats.problem.Message;
import org.asaman.formats.problem.PinnedBuildInputsFile;
import org.asaman.formats.problem.Problem;
import org.asaman.host.cache.CachePolicy;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.sdist.SdistFileListing;
import org.asaman.rebuild.recipe.PublisherBuildImitator;
import org.asaman.rebuild.recipe.RecipeBuilder;

/// Checks that an untrusted file of rebuild settings (`.recipe.json`) does not smuggle extra
/// dependencies or options into a build.
record RebuildSettingsFileValidator(
    SourcePackage source,
    SdistFileListing sdistListing,
    PublishedWheelFile wheel,
    WheelToVerify.ByRecipe request) {
  void validate(PublishedWheelRebuilder rebuilder) throws InterruptedException {
    // The file may list only the build dependencies and options that asaman could choose by itself.
    RebuildRecipe recipe = request.recipe();
    NativeDependencyScanner sourceScanner = new NativeDependencyScanner(source, rebuilder.store());
    Optional<HermeticRebuildSettings> lockedSettings =
        sourceScanner
            .readProjectLock()
            .flatMap(lock ->
                HermeticBuildDetector.findCandidateSettings(
                        HermeticBuildDetector.selectTargetLock(lock, wheel.name()),
                        wheel.name(),
                        wheel.properties().hasMachineCode(),
                        Optional.empty())
                    .stream()
                    .findFirst());
    if (!lockedSettings
            .map(HermeticRebuildSettings::parseToolchain)
            .equals(recipe.hermetic().map(HermeticRebuildSettings::parseToolchain))
        || !lockedSettings
            .map(HermeticRebuildSettings::switches)
            .equals(recipe.hermetic().map(HermeticRebuildSettings::switches))) {
      throw mismatchError(
          "the file's compilers or build options differ from those locked in the sdist");
    }
    if (lockedSettings.isPresent()) {
      rebuilder
          .withHermeticToolchain(
              lockedSettings.get().parseToolchain(), lockedSettings.get().epoch())
          .checkUntrustedTools(
              source.with(new PackagePins(List.of(), lockedSettings.get().switches())),
              new RecipeBuilder(recipe).pinBuildDependenciesByHash(request.file()),
              Set.of(),
              BuildVariant.NONE);
      return;
    }
    PublisherBuildSettings publisherSettings = recipe.imitation();
    for (String flag : publisherSettings.switches()) {
      if (!sourceScanner.findExtensionFlags().contains(flag)) {
        throw mismatchError("the file sets " + flag + ", which is not a build option of the sdist");
      }
    }
    if (publisherSettings.frontEnd() == PublisherBuildSettings.FrontEnd.BDIST_WHEEL
        && !source.buildSystem().backend().startsWith("setuptools")) {
      throw mismatchError(
          "the file builds with setup.py, but the sdist's build backend is "
              + source.buildSystem().backend());
    }
    if (!publisherSettings.mypyc().isEmpty() && !wheel.properties().hasMachineCode()) {
      throw mismatchError("the file builds with mypyc, but the wheel has no machine code");
    }
    for (PinnedToolchain toolchain : recipe.toolchain().stream().toList()) {
      List<CondaPackage> unneededPackages =
          rebuilder.toolchainProvider().findUnneeded(toolchain, List.of(), CachePolicy.USE);
      if (!unneededPackages.isEmpty()) {
        throw mismatchError(
            "the file lists a conda-forge package that its compilers do not need: "
                + unneededPackages.getFirst().displayName());
      }
    }
    new PublisherBuildImitator(publisherSettings)
        .validateBuildDependencies(
            recipe.toolchain().map(rebuilder::withToolchain).orElse(rebuilder),
            source,
            sdistListing,
            new RecipeBuilder(recipe).pinBuildDependenciesByHash(request.file()));
  }

  private AsamanException mismatchError(String summary) {
    return new AsamanException(
        new Problem.InvalidPin(
            new PinnedBuildInputsFile(request.file(), PinnedBuildInputsFile.Kind.RECORD_OR_RECIPE),
            Message.of(summary)
                .withDetail("this file describes how to rebuild " + wheel.name().fileName())
                .withDetail(
                    "it may have been altered to make a tampered wheel pass verification")));
  }
}
