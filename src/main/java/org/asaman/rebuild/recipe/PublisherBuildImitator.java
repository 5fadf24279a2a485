package org.asaman.rebuild.recipe;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.asaman.build.buildenv.BuildVariant;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.build.steps.rebuild.PublishedWheelRebuilder;
import org.asaman.check.result.recipe.PublisherBuildSettings;
import org.asaman.check.result.recipe.RebuildCompilerSettings;
import org.asaman.host.pins.PackagePins;
import org.asaman.host.sdist.SdistFileListing;

/// Builds a wheel the way its publisher did.
public record PublisherBuildImitator(PublisherBuildSettings settings) {
  /// The permission bits that Python reports for most files on Windows.
  private static final int WINDOWS_FILE_MODE = 0666;

  /// Builds a wheel from the source with the settings.
  ///
  /// @param sdistListing supplies the permissions and timestamps of the source files
  /// @param publisherBuildTime the time at which the published wheel was built
  public PublishedWheelRebuilder.RebuiltWheel build(
      PublishedWheelRebuilder rebuilder,
      SourcePackage source,
      SdistFileListing sdistListing,
      PublishedWheelRebuilder.ToolSelection buildDependencies,
      Optional<Instant> publisherBuildTime,
      Optional<RebuildCompilerSettings> compilerSettings)
      throws InterruptedException {
    BuildVariant variant = createBuildVariant(source, sdistListing);
    PublishedWheelRebuilder.RebuiltWheel rebuiltWheel =
        compilerSettings
            .flatMap(RebuildCompilerSettings::parseToolchain)
            .map(rebuilder::withToolchain)
            .orElse(rebuilder)
            .build(
                BuildDependencyConstraints.addBuildConstraints(source, buildDependencies),
                BuildDependencyConstraints.selectExtraDependencies(
                    source, buildDependencies, listImpliedBuildDependencies(source)),
                compilerSettings
                    .map(compiler ->
                        new CompilerImitator(compiler)
                            .applyTo(variant, source.cargo(), publisherBuildTime))
                    .orElse(variant));
    return settings
        .canonicalTime()
        .map(time -> rebuilder.canonicalize(source, rebuiltWheel, time))
        .orElse(rebuiltWheel);
  }

  /// Throws if `buildDependencies` includes a package that the build does not need. The list is
  /// untrusted, and an extra package could inject code into the build.
  public void validateBuildDependencies(
      PublishedWheelRebuilder rebuilder,
      SourcePackage source,
      SdistFileListing sdistListing,
      PublishedWheelRebuilder.ToolSelection.Exact buildDependencies)
      throws InterruptedException {
    rebuilder.checkUntrustedTools(
        source,
        buildDependencies,
        listImpliedBuildDependencies(source),
        createBuildVariant(source, sdistListing));
  }

  /// Returns the build dependencies that these settings need even if the source does not declare
  /// them, such as `mypy` for mypyc.
  private Set<String> listImpliedBuildDependencies(SourcePackage source) {
    Set<String> buildDependencies =
        new HashSet<>(PackagePins.impliedBuildTools(settings.switches(), source.name()));
    if (!settings.mypyc().isEmpty()) {
      buildDependencies.add("mypy");
    }
    if (!settings.mypyc().isEmpty() || source.buildSystem().backend().startsWith("setuptools")) {
      buildDependencies.addAll(List.of("setuptools", "wheel"));
    }
    return buildDependencies;
  }

  private BuildVariant createBuildVariant(SourcePackage source, SdistFileListing sdistListing) {
    BuildVariant variant =
        BuildVariant.NONE
            .withFreshProcesses()
            .withUmask(settings.umask())
            .withRunnerOption("members", collectModesAndTimestamps(sdistListing))
            .withRunnerOption("zip_system", settings.zipSystem())
            .withRunnerOption("extensions", settings.extensions())
            .withoutVariable("SOURCE_DATE_EPOCH");
    if (settings.frontEnd() == PublisherBuildSettings.FrontEnd.BDIST_WHEEL) {
      variant = variant.withRunnerOption("bdist_wheel", settings.options());
    }
    if (settings.options().contains(PublisherBuildSettings.STABLE_ABI_OPTION)) {
      variant =
          variant
              .withVariable("EXTENSION_HELPERS_PY_LIMITED_API", settings.options().getLast())
              .withVariable("SKBUILD_WHEEL_PY_API", settings.options().getLast());
    }
    if (settings.sourceDateEpoch().isPresent()) {
      variant =
          variant.withVariable("SOURCE_DATE_EPOCH", settings.sourceDateEpoch().get().toString());
    }
    if (!settings.extensions()) {
      // Many build scripts skip their extension modules if `PURE` or `<NAME>_NO_EXTENSIONS` is set.
      String variablePrefix = source.name().value().toUpperCase(Locale.ROOT).replace('-', '_');
      variant =
          variant.withVariable("PURE", "1").withVariable(variablePrefix + "_NO_EXTENSIONS", "1");
    }
    for (String name : settings.switches()) {
      variant = variant.withVariable(name, "1");
    }
    if (!settings.mypyc().isEmpty()) {
      variant = variant.withRunnerOption("with_mypyc", settings.mypyc());
    }
    if (settings.platform().isPresent()) {
      String publisherFolder =
          settings.folder().orElse(PublisherBuildSettings.COMMON_SOURCE_DIRECTORIES.getFirst());
      String prefixMap = PublishedWheelRebuilder.sourceFolder(source) + "=" + publisherFolder;
      variant =
          variant
              .withRunnerOption("platform", settings.platform().get())
              .withVariable("CPPFLAGS", "-ffile-prefix-map=" + prefixMap);
    }
    return variant;
  }

  /// Returns the `[permission bits, timestamp]` to set on the source files before the build, keyed
  /// by path.
  private SortedMap<String, List<Long>> collectModesAndTimestamps(SdistFileListing sdistListing) {
    // `PLAIN` ignores the sdist's file attributes, so the map then stays empty.
    SortedMap<String, List<Long>> attributesByPath = new TreeMap<>();
    sdistListing
        .files()
        .forEach((path, member) -> {
          if (settings.sourceFiles() != PublisherBuildSettings.SourceFileAttributes.PLAIN
              && member.mode().isPresent()) {
            long mode = toExtractedMode(member.mode().get());
            attributesByPath.put(path, List.of(mode, member.time().orElse(0L)));
          }
        });
    return attributesByPath;
  }

  private int toExtractedMode(int sdistMode) {
    // Keep the sdist's executable bits, so that a wheel cannot drop them by claiming a Windows
    // build.
    return settings.zipSystem() == 0
        ? WINDOWS_FILE_MODE | (sdistMode & 0111)
        : settings.sourceFiles() == PublisherBuildSettings.SourceFileAttributes.FILTERED
            ? sdistMode & ~022
            : sdistMode;
  }
}
