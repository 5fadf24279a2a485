package org.asaman.rebuild.recipe;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.source.crates.CrateVersionConstraints;
import org.asaman.check.result.recipe.RebuildCompilerSettings;
import org.asaman.check.result.recipe.RebuildCompilerSettings.CompilerAdjustment;
import org.asaman.host.platform.LinuxTargetPlatform;
import org.asaman.host.sdist.CargoFilePaths;

/// Makes a build compile the way its publisher did.
record CompilerImitator(RebuildCompilerSettings settings) {
  /// Returns a copy of `buildConfiguration` with the compiler settings added.
  ///
  /// @param publisherBuildTime the time at which the published wheel was built; used to resolve
  ///   Rust crates if there is no `Cargo.lock`
  BuildVariant applyTo(
      BuildVariant buildConfiguration,
      CargoFilePaths cargoFiles,
      Optional<Instant> publisherBuildTime) {
    BuildVariant variant =
        cargoFiles.lacksLock()
            ? buildConfiguration.withCrateConstraints(
                new CrateVersionConstraints(settings.crateVersions(), publisherBuildTime))
            : buildConfiguration;
    Map<String, String> compilerProperties = new TreeMap<>();
    Map.of(
            "source",
            settings.source(),
            "headers",
            settings.headers(),
            "crates",
            settings.crates(),
            "python",
            settings.python())
        .forEach((name, value) -> value.ifPresent(text -> compilerProperties.put(name, text)));
    if (settings.adjustments().contains(CompilerAdjustment.SYSTEM_LIBRARIES)) {
      compilerProperties.put("libraries", "system");
    }
    if (settings.adjustments().contains(CompilerAdjustment.RED_HAT_START_UP)) {
      compilerProperties.put("start_up", "Red Hat");
    }
    if (settings.adjustments().contains(CompilerAdjustment.PLAIN_HELPERS)) {
      compilerProperties.put("helpers", "plain");
    }
    if (settings.adjustments().contains(CompilerAdjustment.PADDED_START_UP)) {
      compilerProperties.put("padding", "5");
    }
    if (settings.adjustments().contains(CompilerAdjustment.LONG_START_UP)) {
      compilerProperties.put("padding", "9");
    }
    if (settings.toolchain().equals(RebuildCompilerSettings.IMAGE_TOOLCHAIN)) {
      // The build then also uses the compiler flags of the image's Python.
      compilerProperties.put("image", "yes");
    }
    if (!settings.checkouts().isEmpty()) {
      compilerProperties.put("checkouts", String.join(" ", settings.checkouts()));
    }
    if (!settings.linked().isEmpty()) {
      compilerProperties.put(
          "linked",
          settings.linked().stream()
              .map(files -> String.join(" ", files))
              .collect(Collectors.joining("\n")));
    }
    return (settings.adjustments().contains(CompilerAdjustment.CARGO_TARGET)
            ? variant.withVariable(
                "CARGO_BUILD_TARGET", LinuxTargetPlatform.BUILD_HOST.triple("unknown"))
            : variant)
        .withoutVariable("CARGO_PROFILE_RELEASE_CODEGEN_UNITS")
        .withRunnerOption(
            "compiler",
            Map.of(
                "options",
                settings.options(),
                "link_options",
                settings.options().stream().filter("-pthread"::equals).toList(),
                "facts",
                compilerProperties));
  }
}
