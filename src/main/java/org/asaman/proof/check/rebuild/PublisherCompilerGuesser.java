package org.asaman.proof.check.rebuild;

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
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.conda.ToolchainSpec;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelName;
import org.asaman.proof.compare.ElfCompilerInfo;
import org.asaman.proof.recipe.GccOptionAllowlist;
import org.asaman.proof.recipe.PublisherBuildSettings;
import org.asaman.proof.recipe.RebuildCompilerSettings;
import org.asaman.proof.recipe.RebuildRecipe;
import org.asaman.proof.rules.RebuiltMachineCodeRules;
import org.asaman.proof.tree.WheelFileTree;

/// Chooses the toolchains and options that come nearest to what a wheel's modules say of their
/// build.
record PublisherCompilerGuesser(WheelName wheelName, List<ElfCompilerInfo> modules) {
  /// The first GCC of the manylinux images that have glibc 2.28.
  private static final Version MIN_GCC_IN_MANYLINUX_2_28 = Version.parse("11");

  private static final int MAX_LIST_ENTRIES = 50;

  static PublisherCompilerGuesser of(InspectedPublishedWheel wheel) {
    return of(wheel.name(), wheel.file());
  }

  static PublisherCompilerGuesser of(WheelName wheel, Path file) {
    try (WheelFileTree files = new WheelFileTree(wheel.fileName(), file)) {
      return new PublisherCompilerGuesser(
          wheel,
          files.paths().stream()
              .sorted()
              .filter(path ->
                  (WheelArchiveProperties.hasLibraryName(path) || path.contains(".data/scripts/"))
                      && !path.contains(".libs/"))
              .flatMap(path ->
                  files
                      .readBytes(path, RebuiltMachineCodeRules.MAX_BINARY_BYTES)
                      .flatMap(ElfCompilerInfo::of)
                      .stream())
              .toList());
    }
  }

  /// The likeliest first; none if the modules name no compiler.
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
    // GCC then only brings libraries, so one version of it is enough.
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

  /// The version itself, or its neighbours: a distribution's GCC 14.2.1 lies between 14.2.0 and
  /// 14.3.0.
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

  /// Tags name the oldest glibc that the code runs on, so the compiler says more about the image.
  private String guessGlibcVersion(Optional<Version> gcc) {
    if (wheelName.tags().stream()
        .anyMatch(tag -> tag.platform().matches("manylinux_2_(3[4-9]|4\\d)_.*"))) {
      return "2.34";
    }
    return gcc.filter(version -> version.compareTo(MIN_GCC_IN_MANYLINUX_2_28) < 0).isPresent()
        ? "2.17"
        : "2.28";
  }

  /// The ways to use a toolchain, the likeliest first. A module does not say whether Cargo had an
  /// explicit target.
  List<RebuildCompilerSettings> guessSettingsForToolchain(
      PinnedToolchain toolchain, String pythonMinor) {
    return Stream.of(toolchain.spec().hasRust(), false)
        .distinct()
        .map(hasCargoTarget ->
            new RebuildCompilerSettings(
                toolchain.spec().toString(),
                toolchain.packageLines(),
                guessCompilerOptions(pythonMinor),
                findBuildDirectory(ElfCompilerInfo::compilationDirectory),
                findBuildDirectory(ElfCompilerInfo::pythonIncludeDirectory),
                findBuildDirectory(ElfCompilerInfo::cargoRegistryDirectory),
                cargoGitCheckouts(),
                List.of(),
                findFirstValue(ElfCompilerInfo::pythonVersion),
                List.of(),
                hasCargoTarget
                    ? List.of(RebuildCompilerSettings.CompilerAdjustment.CARGO_TARGET)
                    : List.of()))
        .map(settings ->
            anyModuleHas(ElfCompilerInfo.BuildMarker.ALIGNED_START_UP)
                ? settings.withAdjustment(
                    RebuildCompilerSettings.CompilerAdjustment.PADDED_START_UP)
                : settings)
        .map(settings ->
            anyModuleHas(ElfCompilerInfo.BuildMarker.LONG_START_UP)
                ? settings.withAdjustment(RebuildCompilerSettings.CompilerAdjustment.LONG_START_UP)
                : settings)
        .map(settings ->
            anyModuleHas(ElfCompilerInfo.BuildMarker.PLAIN_BIT_COUNT) && !toolchain.spec().hasRust()
                ? settings.withAdjustment(RebuildCompilerSettings.CompilerAdjustment.PLAIN_HELPERS)
                : settings)
        .toList();
  }

  /// The ways to use the compilers of an image. Only debug information names the source's folder.
  List<RebuildCompilerSettings> guessSettingsForImage() {
    List<List<RebuildCompilerSettings.CompilerAdjustment>> adjustmentChoices =
        findFirstValue(ElfCompilerInfo::rustVersion).isPresent()
            ? List.of(List.of(RebuildCompilerSettings.CompilerAdjustment.CARGO_TARGET), List.of())
            : List.of(List.of());
    return findBuildDirectory(ElfCompilerInfo::compilationDirectory)
        .map(List::of)
        .orElse(PublisherBuildSettings.COMMON_SOURCE_DIRECTORIES)
        .stream()
        .flatMap(sourceDirectory ->
            adjustmentChoices.stream()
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

  /// The family of the manylinux images that has the modules' GCC.
  Optional<String> guessManylinuxImage() {
    return findFirstValue(ElfCompilerInfo::gccVersion)
        .filter(_ -> anyModuleHas(ElfCompilerInfo.BuildMarker.RED_HAT))
        .map(Version::parse)
        .map(gcc ->
            switch (majorVersion(gcc)) {
              case "4" -> "manylinux1";
              case "8" -> "manylinux2010";
              case "9", "10" -> "manylinux2014";
              default -> "manylinux_" + guessGlibcVersion(Optional.of(gcc)).replace('.', '_');
            });
  }

  /// Says so if the modules name a Rust that is no release.
  Optional<String> describeUnstableRust() {
    return findFirstValue(ElfCompilerInfo::unstableRustVersion)
        .map(version ->
            "its publisher used Rust " + version + ", and conda-forge has only stable releases");
  }

  /// The crates that the modules name, as `NAME-VERSION`.
  List<String> crateVersions() {
    return modules.stream()
        .flatMap(module -> module.crateVersions().stream())
        .distinct()
        .sorted()
        .toList();
  }

  private List<String> cargoGitCheckouts() {
    return modules.stream()
        .flatMap(module -> module.cargoGitCheckouts().stream())
        .distinct()
        .limit(MAX_LIST_ENTRIES)
        .toList();
  }

  /// For each module of several files, their order among its symbols. That is often the order in
  /// which they were linked, but some linkers name files with rarely run code first.
  List<List<String>> linkOrders() {
    return modules.stream()
        .map(ElfCompilerInfo::sourceFileStems)
        .filter(files -> files.size() > 1)
        .distinct()
        .limit(MAX_LIST_ENTRIES)
        .toList();
  }

  /// The allowed options that all modules share. The project's build adds those of single modules
  /// again.
  List<String> guessCompilerOptions(String pythonMinor) {
    List<List<String>> recordedOptions =
        modules.stream()
            .map(ElfCompilerInfo::gccOptions)
            .filter(moduleOptions -> !moduleOptions.isEmpty())
            .toList();
    String overflowOption =
        Version.parse(pythonMinor).compareTo(Version.parse("3.12")) < 0
            ? "-fwrapv"
            : "-fno-strict-overflow";
    List<String> defaultOptions =
        anyModuleHas(ElfCompilerInfo.BuildMarker.NOT_INLINED)
            ? List.of()
            : List.of("-O3", overflowOption);
    List<String> options =
        new ArrayList<>(recordedOptions.isEmpty() ? defaultOptions : recordedOptions.getFirst());
    recordedOptions.forEach(options::retainAll);
    options.removeIf(option -> !GccOptionAllowlist.isAllowed(option));
    // GCC does not record macros. Python's own options include NDEBUG.
    if ((!recordedOptions.isEmpty() && options.contains(overflowOption))
        || !anyModuleHas(ElfCompilerInfo.BuildMarker.ASSERTIONS)) {
      options.add("-DNDEBUG");
    }
    if (anyModuleHas(ElfCompilerInfo.BuildMarker.THREADS)) {
      options.add("-pthread");
    }
    if (anyModuleHas(ElfCompilerInfo.BuildMarker.OLD_STRINGS)) {
      options.add("-D_GLIBCXX_USE_CXX11_ABI=0");
    }
    return options;
  }

  /// Those of the wheel's files that mypyc compiled. Their order decides the name of its library.
  List<String> findMypycSources(Set<String> paths) {
    Map<String, String> pathsByMangledName = new HashMap<>();
    paths.stream()
        .filter(path -> path.matches(PublisherBuildSettings.MODULE_PATH_REGEX))
        .forEach(path ->
            pathsByMangledName.put(
                path.replaceFirst("(/__init__)?\\.py$", "")
                    .replace("___", "___3_")
                    .replace("/", "___"),
                path));
    return modules.stream()
        .map(ElfCompilerInfo::mypycModules)
        .max(Comparator.comparingInt(List::size))
        .orElse(List.of())
        .stream()
        .flatMap(name -> Stream.ofNullable(pathsByMangledName.get(name)))
        .toList();
  }

  /// The tools of a recipe with the publisher's Cython, if the recipe has another one.
  Optional<List<String>> pinPublisherCython(List<RebuildRecipe.BuildTool> tools) {
    return findFirstValue(ElfCompilerInfo::cythonVersion)
        .filter(cythonVersion ->
            tools.stream()
                .anyMatch(tool -> isCython(tool) && !tool.version().equals(cythonVersion)))
        .map(cythonVersion ->
            tools.stream()
                .map(tool -> tool.name() + "==" + (isCython(tool) ? cythonVersion : tool.version()))
                .toList());
  }

  private static boolean isCython(RebuildRecipe.BuildTool tool) {
    return tool.name().equals("cython");
  }

  private boolean anyModuleHas(ElfCompilerInfo.BuildMarker trait) {
    return modules.stream().anyMatch(module -> module.buildMarkers().contains(trait));
  }

  private Optional<String> findBuildDirectory(
      Function<ElfCompilerInfo, Optional<String>> property) {
    return findFirstValue(property)
        .filter(directory -> directory.matches(RebuildCompilerSettings.DIRECTORY_REGEX));
  }

  private Optional<String> findFirstValue(Function<ElfCompilerInfo, Optional<String>> property) {
    return modules.stream().map(property).flatMap(Optional::stream).findFirst();
  }
}
