package org.asaman.build.toolchain.hermetic;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.build.conda.CondaRequirement;
import org.asaman.build.source.fetch.SourcePackage;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.host.event.ProgressListener;
import org.asaman.host.pins.CondaPackage;
import org.asaman.host.pins.HermeticBuildRules;
import org.asaman.host.pins.ToolchainSpec;
import org.asaman.host.pins.ToolchainSpec.Component;
import org.asaman.host.platform.DistroPackageLookup;
import org.asaman.host.platform.LinuxTargetPlatform;

/// Collects the conda requirements of a build from the package's source and settings.
record CondaRequirementCollector(
    SourcePackage source, NativeDependencyScanner scanner, Map<String, String> markers) {
  /// The conda packages that are installed along with the compiler, because build scripts use them
  /// without declaring them.
  private static final List<String> STANDARD_BUILD_TOOLS =
      List.of("diffutils", "gawk", "gzip", "make", "patch", "pkg-config", "which", "zlib");

  List<String> gitRequirements() {
    return source.isFolder() || source.isCommit() ? List.of("git") : List.of();
  }

  /// Returns the requirements that the `libraries` setting adds.
  List<CondaRequirement> configuredLibraries() {
    return librariesSetting()
        .filter(entry -> !entry.startsWith("!"))
        .map(CondaRequirement.Kind.NAMED::of)
        .toList();
  }

  /// Returns the names that the `libraries` setting excludes with `!NAME`.
  List<String> excludedLibraries() {
    return librariesSetting()
        .filter(entry -> entry.startsWith("!"))
        .map(PackageBuildConfig::libraryName)
        .toList();
  }

  private Stream<String> librariesSetting() {
    return source.config().libraries().stream().flatMap(List::stream);
  }

  List<String> compilerRequirements(ToolchainSpec spec) {
    List<String> requirements = new ArrayList<>(STANDARD_BUILD_TOOLS);
    requirements.add(spec.requirement(Component.GCC));
    requirements.add(spec.requirement(Component.BINUTILS));
    if (needsRust()) {
      requirements.add(spec.requirement(Component.RUST));
    }
    if (scanner.hasFortran()) {
      requirements.add(LinuxTargetPlatform.BUILD_HOST.condaPackage("gfortran_impl"));
    }
    return requirements;
  }

  boolean needsRust() {
    return scanner.hasRust()
        || scanner.readExternalRequirements(markers).orElse(List.of()).stream()
            .map(PackageBuildConfig::libraryName)
            .anyMatch("rust"::equals);
  }

  /// Guesses which native libraries the project needs.
  ///
  /// Combines a scan of the source files with the `[external]` table of `pyproject.toml` (PEP 725).
  /// If that table is missing, uses the dependencies of the project's conda-forge package instead.
  List<CondaRequirement> detectLibraries(Function<Release, List<String>> condaForgeLibraries) {
    return detectLibraries(condaForgeLibraries, /* includeAllScanned= */ false);
  }

  /// Returns every native library that the package might need. The libraries in a build lock file
  /// are validated against this list.
  ///
  /// Includes the libraries found by scanning the source files, even if conda-forge's metadata
  /// lists the package's libraries. Otherwise a change to that metadata could invalidate an
  /// existing build lock file.
  List<CondaRequirement> detectAllCandidates(Function<Release, List<String>> condaForgeLibraries) {
    return detectLibraries(condaForgeLibraries, /* includeAllScanned= */ true);
  }

  private List<CondaRequirement> detectLibraries(
      Function<Release, List<String>> condaForgeLibraries, boolean includeAllScanned) {
    Optional<Release> release = release();
    Optional<List<String>> externalRequirements = scanner.readExternalRequirements(markers);
    List<CondaRequirement> declaredLibraries =
        externalRequirements
            .or(() ->
                release
                    .map(CondaRequirementCollector::toCondaForgeRelease)
                    .map(condaForgeLibraries))
            .orElse(List.of())
            .stream()
            .map(CondaRequirement.Kind.FOUND::of)
            .flatMap(CondaRequirementCollector::applyLibraryMapping)
            .toList();
    Set<String> declaredBaseNames = CondaLibraryConsistencyCheck.baseNames(declaredLibraries);
    List<CondaRequirement> scanResults = new ArrayList<>(scanner.scan().byHeaders());
    if (externalRequirements.isEmpty() && (includeAllScanned || declaredLibraries.isEmpty())) {
      scanResults.addAll(scanner.scan().byScripts());
    }
    Stream<CondaRequirement> scannedLibraries =
        scanResults.stream()
            .flatMap(CondaRequirementCollector::applyLibraryMapping)
            .filter(requirement ->
                includeAllScanned
                    || !CondaLibraryConsistencyCheck.hasBaseNameIn(requirement, declaredBaseNames));
    return removeOverridden(
        Stream.of(declaredLibraries.stream(), impliedLibraries(), scannedLibraries)
            .flatMap(Function.identity()));
  }

  private Stream<CondaRequirement> impliedLibraries() {
    return Stream.of(
            // Add the libraries that asaman's defaults.toml lists for this package. Even a
            // build lock file written before asaman had these defaults may pin these libraries,
            // so always add them.
            release()
                .flatMap(sourceRelease ->
                    HermeticBuildRules.SECOND
                        .defaults(LinuxTargetPlatform.BUILD_HOST)
                        .forRelease(sourceRelease)
                        .libraries()),
            KnownNativeDependencies.CRATE.findPackages(scanner::hasLockedCrate),
            KnownNativeDependencies.WORD.findPackages(scanner::needsExternalProgram))
        .flatMap(Optional::stream)
        .flatMap(List::stream)
        .map(CondaRequirement.Kind.FOUND::of);
  }

  /// Prints in `--verbose` output why each conda library was added to the build. Skips libraries
  /// that are not in `packages`, the conda packages that were finally pinned.
  void reportReasons(
      List<CondaRequirement> libraries, List<CondaPackage> packages, ProgressListener listener) {
    Map<String, CondaRequirement> librariesByName = new TreeMap<>();
    for (CondaRequirement library : libraries) {
      library
          .names()
          .filter(name -> packages.stream().anyMatch(pin -> pin.name().equals(name)))
          .findFirst()
          .ifPresent(name -> librariesByName.putIfAbsent(name, library));
    }
    librariesByName.forEach((name, library) ->
        listener.verbose(
            "%s: using conda-forge's %s, because %s"
                .formatted(source.subject(), name, describeReason(library))));
  }

  private String describeReason(CondaRequirement library) {
    if (library.kind() == CondaRequirement.Kind.NAMED) {
      return "the `libraries` setting or asaman's defaults name it";
    }
    if (scanner.scan().byHeaders().stream()
        .flatMap(CondaRequirementCollector::applyLibraryMapping)
        .anyMatch(library::equals)) {
      return "the source includes one of its headers";
    }
    if (impliedLibraries().anyMatch(library::equals)) {
      return "asaman knows that this package, or a crate or program that it uses, needs it";
    }
    if (scanner.readExternalRequirements(markers).isPresent()) {
      return "the package declares it in `[external]`";
    }
    return scanner.scan().byScripts().stream()
            .flatMap(CondaRequirementCollector::applyLibraryMapping)
            .anyMatch(library::equals)
        ? "the build scripts mention that library"
        : "conda-forge's own build of the package uses it";
  }

  /// Returns requirements for the packages that provide these pkg-config modules.
  List<CondaRequirement> findPkgConfigProviders(Collection<String> pkgConfigNames) {
    return removeOverridden(
        pkgConfigNames.stream()
            .flatMap(name ->
                BuildScriptScanner.findOrGuessPackage(DistroPackageLookup.Kind.DEPENDENCY, name)
                    .stream())
            .flatMap(CondaRequirementCollector::applyLibraryMapping));
  }

  /// Returns the project's native libraries exactly as its `pyproject.toml` or conda-forge lists
  /// them.
  ///
  /// asaman normally maps some libraries to replacements, such as `jpeg` to `libjpeg-turbo`. This
  /// method skips that mapping, because old build lock files (`HermeticBuildRules.FIRST`) may still
  /// pin the original libraries.
  List<CondaRequirement> detectUnmappedLibraries(
      Function<Release, List<String>> condaForgeLibraries) {
    return removeOverridden(
        scanner
            .readExternalRequirements(markers)
            .or(() -> release().map(condaForgeLibraries))
            .orElse(List.of())
            .stream()
            .map(CondaRequirement.Kind.FOUND::of));
  }

  private Optional<Release> release() {
    return source.isFolder()
        ? scanner.declaredName().map(name -> new Release(name, Version.parse("9999")))
        : Optional.of(source.release());
  }

  private static Release toCondaForgeRelease(Release release) {
    return KnownNativeDependencies.PROJECT
        .findPackages(release.name().value()::equals)
        .map(names -> new Release(ProjectName.of(names.getFirst()), release.version()))
        .orElse(release);
  }

  private static Stream<CondaRequirement> applyLibraryMapping(CondaRequirement requirement) {
    String constraint =
        requirement.kind() == CondaRequirement.Kind.FOUND ? requirement.versionConstraint() : "";
    return KnownNativeDependencies.LIBRARY
        .findPackages(library -> requirement.names().anyMatch(library::equals))
        .map(replacements ->
            replacements.stream()
                .map(replacement ->
                    CondaRequirement.Kind.FOUND.of(replacement.replace(" BOUNDS", constraint))))
        .orElseGet(() -> Stream.of(requirement));
  }

  /// Removes an auto-detected library if the user's `libraries` setting also names it, so that the
  /// user's choice wins. The name `libxml2` also matches `libxml2-devel` and `libxml2-16`.
  ///
  /// An entry such as `ffmpeg=*=lgpl*` chooses only a variant, so the detected version bounds stay.
  ///
  /// With `libraries = []`, removes all auto-detected libraries.
  private List<CondaRequirement> removeOverridden(Stream<CondaRequirement> requirements) {
    Set<String> configuredNames =
        librariesSetting().map(PackageBuildConfig::libraryName).collect(Collectors.toSet());
    if (source.config().libraries().filter(List::isEmpty).isPresent()) {
      return List.of();
    }
    Set<String> variantNames =
        librariesSetting()
            .filter(entry -> entry.contains("=*="))
            .map(PackageBuildConfig::libraryName)
            .collect(Collectors.toSet());
    Set<CondaRequirement> kept = new LinkedHashSet<>();
    for (CondaRequirement requirement : requirements.toList()) {
      List<String> names = requirement.names().toList();
      if (!names.stream().allMatch(name -> name.matches("[a-z0-9][a-z0-9_.-]*"))) {
        continue;
      }
      if (requirement.kind() == CondaRequirement.Kind.FOUND
          && names.stream().anyMatch(variantNames::contains)) {
        kept.add(CondaRequirement.Kind.BOUND.of(requirement.requirement()));
      } else if (names.stream()
          .flatMap(name -> Stream.of(name, name.replaceFirst("-(devel|\\d+)$", "")))
          .noneMatch(configuredNames::contains)) {
        kept.add(requirement);
      }
    }
    return List.copyOf(kept);
  }
}
