package org.asaman.rebuild.search;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.asaman.check.compare.diff.ElfCompilerInfo;
import org.asaman.check.compare.filetree.WheelFileTree;
import org.asaman.check.result.recipe.GccOptionAllowlist;
import org.asaman.check.result.recipe.PublisherBuildSettings;
import org.asaman.check.result.recipe.RebuildCompilerSettings;
import org.asaman.check.result.recipe.RebuildCompilerSettings.CompilerAdjustment;
import org.asaman.check.result.recipe.RebuildRecipe;
import org.asaman.check.rules.AllowRebuiltBinaryDifferenceRules;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.MachineCode;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelPath;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.ToolchainSpec;

/// Guesses the compilers and options that a wheel's publisher used, from the traces left in the
/// wheel's ELF binaries.
record PublisherCompilerGuesser(WheelName wheelName, List<ElfCompilerInfo> binaries) {
  /// The oldest GCC version that the `manylinux_2_28` images shipped.
  private static final Version MIN_GCC_IN_MANYLINUX_2_28 = Version.parse("11");

  private static final int MAX_LIST_ENTRIES = 50;

  static PublisherCompilerGuesser of(PublishedWheelFile wheel) {
    return of(wheel.name(), wheel.file());
  }

  static PublisherCompilerGuesser of(WheelName wheel, Path file) {
    try (WheelFileTree files = new WheelFileTree(wheel.fileName(), file)) {
      return new PublisherCompilerGuesser(
          wheel,
          files.paths().stream()
              .sorted()
              .filter(path ->
                  (MachineCode.hasLibraryName(path) || WheelPath.mayBeScript(path))
                      && !path.contains(".libs/"))
              .flatMap(path -> readCompilerInfo(files, path).stream())
              .toList());
    }
  }

  static Optional<ElfCompilerInfo> readCompilerInfo(WheelFileTree files, String path) {
    return files
        .readBytes(path, AllowRebuiltBinaryDifferenceRules.MAX_BINARY_BYTES)
        .flatMap(ElfCompilerInfo::of);
  }

  /// Returns the installable compiler toolchains that are most like the one that built the wheel,
  /// best match first.
  List<ToolchainSpec> guessToolchains(
      Function<ToolchainSpec.Component, List<Version>> availableVersions) {
    Optional<Version> gcc = findFirstValue(ElfCompilerInfo::gccVersion).map(Version::parse);
    Optional<Version> rust = findFirstValue(ElfCompilerInfo::rustVersion).map(Version::parse);
    ToolchainSpec base =
        ToolchainSpec.DEFAULT.with(ToolchainSpec.Component.SYSROOT, guessGlibcVersion(gcc));
    List<ToolchainSpec> compilers =
        gcc.stream()
            .flatMap(version ->
                findClosestVersions(version, availableVersions.apply(ToolchainSpec.Component.GCC))
                    .stream())
            .map(version -> base.with(ToolchainSpec.Component.GCC, version.toString()))
            .toList();
    Optional<Version> clang = findFirstValue(ElfCompilerInfo::clangVersion).map(Version::parse);
    if (rust.isEmpty() && clang.isEmpty()) {
      return compilers;
    }
    // With Rust or Clang, GCC only supplies runtime libraries, so one GCC version is enough.
    ToolchainSpec spec = compilers.isEmpty() ? base : compilers.getFirst();
    for (var componentVersion :
        Map.of(ToolchainSpec.Component.RUST, rust, ToolchainSpec.Component.CLANG, clang)
            .entrySet()) {
      if (componentVersion.getValue().isPresent()) {
        List<Version> closestVersions =
            findClosestVersions(
                componentVersion.getValue().get(),
                availableVersions.apply(componentVersion.getKey()));
        if (closestVersions.isEmpty()) {
          return List.of();
        }
        spec = spec.with(componentVersion.getKey(), closestVersions.getFirst().toString());
      }
    }
    return List.of(spec);
  }

  /// Returns `targetVersion` if available, or else its closest neighbours, preferring the same
  /// major version. For example, the closest to 14.2 among 13.1, 14.1 and 14.3 are 14.1 and 14.3.
  static List<Version> findClosestVersions(Version targetVersion, List<Version> availableVersions) {
    if (availableVersions.contains(targetVersion)) {
      return List.of(targetVersion);
    }
    TreeSet<Version> sortedVersions = new TreeSet<>(availableVersions);
    List<Version> neighbours =
        Stream.concat(
                Stream.ofNullable(sortedVersions.lower(targetVersion)),
                Stream.ofNullable(sortedVersions.higher(targetVersion)))
            .toList();
    List<Version> sameMajorVersions =
        neighbours.stream()
            .filter(version -> majorVersion(version).equals(majorVersion(targetVersion)))
            .toList();
    return sameMajorVersions.isEmpty() ? neighbours.stream().limit(1).toList() : sameMajorVersions;
  }

  private static String majorVersion(Version version) {
    return version.toString().replaceFirst("\\..*", "");
  }

  /// Guesses the glibc version of the container image in which the publisher built the wheel.
  private String guessGlibcVersion(Optional<Version> gcc) {
    if (wheelName.tags().stream()
        .anyMatch(tag -> tag.platform().matches("manylinux_2_(3[4-9]|4\\d)_.*"))) {
      return "2.34";
    }
    // The GCC version identifies the image better than the wheel tag, which only gives the oldest
    // glibc that the wheel runs on.
    return gcc.filter(version -> version.compareTo(MIN_GCC_IN_MANYLINUX_2_28) < 0).isPresent()
        ? "2.17"
        : "2.28";
  }

  /// Returns the compiler settings to try with `toolchain`, most likely first.
  List<RebuildCompilerSettings> guessSettingsForToolchain(
      PinnedToolchain toolchain, String pythonVersion) {
    List<CompilerAdjustment> commonAdjustments = new ArrayList<>();
    if (anyBinaryHas(ElfCompilerInfo.BuildMarker.ALIGNED_START_UP)) {
      commonAdjustments.add(CompilerAdjustment.PADDED_START_UP);
    }
    if (anyBinaryHas(ElfCompilerInfo.BuildMarker.LONG_START_UP)) {
      commonAdjustments.add(CompilerAdjustment.LONG_START_UP);
    }
    if (anyBinaryHas(ElfCompilerInfo.BuildMarker.PLAIN_BIT_COUNT) && !toolchain.spec().hasRust()) {
      commonAdjustments.add(CompilerAdjustment.PLAIN_HELPERS);
    }
    return listCargoTargetChoices(toolchain.spec().hasRust())
        .map(choice ->
            new RebuildCompilerSettings(
                toolchain.spec().toString(),
                toolchain.packageLines(),
                guessCompilerOptions(pythonVersion),
                findBuildDirectory(ElfCompilerInfo::compilationDirectory),
                findBuildDirectory(ElfCompilerInfo::pythonIncludeDirectory),
                findBuildDirectory(ElfCompilerInfo::cargoRegistryDirectory),
                cargoGitCheckouts(),
                List.of(),
                findFirstValue(ElfCompilerInfo::pythonVersion),
                List.of(),
                Stream.concat(choice.stream(), commonAdjustments.stream()).toList()))
        .toList();
  }

  private static Stream<List<CompilerAdjustment>> listCargoTargetChoices(boolean usesRust) {
    // Try Rust with and without Cargo's `--target`, because a binary does not reveal which was
    // used.
    return usesRust
        ? Stream.of(List.of(CompilerAdjustment.CARGO_TARGET), List.of())
        : Stream.of(List.of());
  }

  /// Returns the compiler settings to try when rebuilding inside a container image, such as
  /// manylinux, that has its own compilers.
  List<RebuildCompilerSettings> guessSettingsForContainerImage() {
    boolean usesRust = findFirstValue(ElfCompilerInfo::rustVersion).isPresent();
    // Only debug information contains the source directory. Without it, try the common ones.
    return findBuildDirectory(ElfCompilerInfo::compilationDirectory)
        .map(List::of)
        .orElse(PublisherBuildSettings.COMMON_SOURCE_DIRECTORIES)
        .stream()
        .flatMap(sourceDirectory ->
            listCargoTargetChoices(usesRust)
                .map(adjustments ->
                    new RebuildCompilerSettings(
                        RebuildCompilerSettings.IMAGE_TOOLCHAIN,
                        List.of(),
                        List.of(),
                        Optional.of(sourceDirectory),
                        Optional.empty(),
                        findBuildDirectory(ElfCompilerInfo::cargoRegistryDirectory),
                        cargoGitCheckouts(),
                        List.of(),
                        Optional.empty(),
                        List.of(),
                        adjustments)))
        .toList();
  }

  /// Guesses the manylinux image that built the wheel, such as `manylinux2014`, from the GCC
  /// version in the wheel's binaries. The guess is only for a hint. The user must choose the image,
  /// because a malicious one could falsify the rebuild.
  Optional<String> guessManylinuxImage() {
    return findFirstValue(ElfCompilerInfo::gccVersion)
        .filter(_ -> anyBinaryHas(ElfCompilerInfo.BuildMarker.RED_HAT))
        .map(Version::parse)
        .map(gcc ->
            switch (majorVersion(gcc)) {
              case "4" -> "manylinux1";
              case "8" -> "manylinux2010";
              case "9", "10" -> "manylinux2014";
              default -> "manylinux_" + guessGlibcVersion(Optional.of(gcc)).replace('.', '_');
            });
  }

  /// Returns a remark for the report if the publisher used a nightly or beta Rust compiler, which
  /// asaman cannot install.
  Optional<String> describeUnstableRust() {
    return findFirstValue(ElfCompilerInfo::unstableRustVersion)
        .map(version ->
            "its publisher used Rust " + version + ", and conda-forge has only stable releases");
  }

  /// Returns the Rust crates that the wheel's binaries mention, such as `serde-1.0.200`.
  List<String> crateVersions() {
    return binaries.stream()
        .flatMap(binary -> binary.crateVersions().stream())
        .distinct()
        .sorted()
        .toList();
  }

  private List<String> cargoGitCheckouts() {
    return binaries.stream()
        .flatMap(binary -> binary.cargoGitCheckouts().stream())
        .distinct()
        .limit(MAX_LIST_ENTRIES)
        .toList();
  }

  /// Returns the source file names of each binary, in the order in which they were probably linked.
  /// Omits binaries with fewer than two source files.
  List<List<String>> linkOrders() {
    // The names are in symbol table order. That is usually the link order, but some linkers list
    // files with rarely executed code first.
    return binaries.stream()
        .map(ElfCompilerInfo::sourceFileStems)
        .filter(files -> files.size() > 1)
        .distinct()
        .limit(MAX_LIST_ENTRIES)
        .toList();
  }

  /// Guesses the GCC options, such as `-O3`, that the publisher used for every binary in the wheel.
  /// Uses an option found in a binary only if [GccOptionAllowlist] allows it.
  ///
  /// @param pythonVersion the wheel's Python version, such as `3.12`, which determines the default
  ///   options
  List<String> guessCompilerOptions(String pythonVersion) {
    List<List<String>> embeddedOptions =
        binaries.stream()
            .map(ElfCompilerInfo::gccOptions)
            .filter(binaryOptions -> !binaryOptions.isEmpty())
            .toList();
    String overflowOption =
        Version.parse(pythonVersion).compareTo(Version.parse("3.12")) < 0
            ? "-fwrapv"
            : "-fno-strict-overflow";
    List<String> defaultOptions =
        anyBinaryHas(ElfCompilerInfo.BuildMarker.NOT_INLINED)
            ? List.of()
            : List.of("-O3", overflowOption);
    // Keep only the options common to all binaries. The project's build script adds the others
    // itself.
    List<String> options =
        new ArrayList<>(embeddedOptions.isEmpty() ? defaultOptions : embeddedOptions.getFirst());
    embeddedOptions.forEach(options::retainAll);
    options.removeIf(option -> !GccOptionAllowlist.isAllowed(option));
    // GCC does not embed -D options, so infer -DNDEBUG if Python's default flags were used or the
    // binaries have no assertions.
    if ((!embeddedOptions.isEmpty() && options.contains(overflowOption))
        || !anyBinaryHas(ElfCompilerInfo.BuildMarker.ASSERTIONS)) {
      options.add("-DNDEBUG");
    }
    if (anyBinaryHas(ElfCompilerInfo.BuildMarker.THREADS)) {
      options.add("-pthread");
    }
    if (anyBinaryHas(ElfCompilerInfo.BuildMarker.OLD_STRINGS)) {
      options.add("-D_GLIBCXX_USE_CXX11_ABI=0");
    }
    return options;
  }

  /// Returns the wheel's `.py` files that mypyc compiled, in compilation order. A rebuild needs the
  /// same order, because mypyc derives its shared library's name from the list.
  List<String> findMypycSources(Set<String> wheelPaths) {
    Map<String, String> pathsByMangledName = new HashMap<>();
    wheelPaths.stream()
        .filter(path -> path.matches(PublisherBuildSettings.MODULE_PATH_REGEX))
        .forEach(path ->
            pathsByMangledName.put(
                path.replaceFirst("(/__init__)?\\.py$", "")
                    .replace("___", "___3_")
                    .replace("/", "___"),
                path));
    return binaries.stream()
        .map(ElfCompilerInfo::mypycModules)
        .max(Comparator.comparingInt(List::size))
        .orElse(List.of())
        .stream()
        .flatMap(name -> Stream.ofNullable(pathsByMangledName.get(name)))
        .toList();
  }

  /// Returns the build dependencies as `name==version` requirements, with Cython changed to the
  /// version that built the published wheel. Returns empty if there is nothing to change.
  Optional<List<String>> pinPublisherCython(
      List<RebuildRecipe.BuildDependencyWheel> buildDependencies) {
    String cythonVersion = findFirstValue(ElfCompilerInfo::cythonVersion).orElse(null);
    List<String> requirements = new ArrayList<>();
    boolean isChanged = false;
    for (RebuildRecipe.BuildDependencyWheel dependency : buildDependencies) {
      boolean isCython = cythonVersion != null && dependency.name().equals("cython");
      isChanged |= isCython && !dependency.version().equals(cythonVersion);
      requirements.add(isCython ? "cython==" + cythonVersion : dependency.toRequirementString());
    }
    return isChanged ? Optional.of(List.copyOf(requirements)) : Optional.empty();
  }

  private boolean anyBinaryHas(ElfCompilerInfo.BuildMarker marker) {
    return binaries.stream().anyMatch(binary -> binary.buildMarkers().contains(marker));
  }

  private Optional<String> findBuildDirectory(
      Function<ElfCompilerInfo, Optional<String>> property) {
    return findFirstValue(property)
        .filter(directory -> directory.matches(RebuildCompilerSettings.DIRECTORY_REGEX));
  }

  private Optional<String> findFirstValue(Function<ElfCompilerInfo, Optional<String>> property) {
    return binaries.stream().map(property).flatMap(Optional::stream).findFirst();
  }
}
