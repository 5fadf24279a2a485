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
record PublisherCompilerGuesser(WheelName wheel, List<ElfCompilerInfo> modules) {
  /// The first GCC of the manylinux images that have glibc 2.28.
  private static final Version GCC_OF_2_28 = Version.parse("11");

  private static final int MOST_MODULES = 50;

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
                      .content(path, RebuiltMachineCodeRules.MOST_BYTES)
                      .flatMap(ElfCompilerInfo::of)
                      .stream())
              .toList());
    }
  }

  /// The likeliest first; none if the modules name no compiler.
  List<ToolchainSpec> toolchains(Function<ToolchainSpec.Component, List<Version>> offered) {
    Optional<Version> gcc = first(ElfCompilerInfo::gcc).map(Version::parse);
    Optional<Version> rust = first(ElfCompilerInfo::rust).map(Version::parse);
    ToolchainSpec base = ToolchainSpec.DEFAULT.with(ToolchainSpec.Component.SYSROOT, sysroot(gcc));
    List<ToolchainSpec> compilers =
        gcc.stream()
            .flatMap(
                version -> nearest(version, offered.apply(ToolchainSpec.Component.GCC)).stream())
            .map(version -> base.with(ToolchainSpec.Component.GCC, version.toString()))
            .toList();
    Optional<Version> clang = first(ElfCompilerInfo::clang).map(Version::parse);
    if (rust.isEmpty() && clang.isEmpty()) {
      return compilers;
    }
    // GCC then only brings libraries, so one version of it is enough.
    ToolchainSpec spec = compilers.isEmpty() ? base : compilers.getFirst();
    for (var named :
        Map.of(ToolchainSpec.Component.RUST, rust, ToolchainSpec.Component.CLANG, clang)
            .entrySet()) {
      if (named.getValue().isPresent()) {
        List<Version> near = nearest(named.getValue().get(), offered.apply(named.getKey()));
        if (near.isEmpty()) {
          return List.of();
        }
        spec = spec.with(named.getKey(), near.getFirst().toString());
      }
    }
    return List.of(spec);
  }

  /// The version itself, or its neighbours: a distribution's GCC 14.2.1 lies between 14.2.0 and
  /// 14.3.0.
  static List<Version> nearest(Version wanted, List<Version> offered) {
    if (offered.contains(wanted)) {
      return List.of(wanted);
    }
    TreeSet<Version> all = new TreeSet<>(offered);
    List<Version> neighbours =
        Stream.concat(Stream.ofNullable(all.lower(wanted)), Stream.ofNullable(all.higher(wanted)))
            .toList();
    List<Version> sameSeries =
        neighbours.stream().filter(one -> major(one).equals(major(wanted))).toList();
    return sameSeries.isEmpty() ? neighbours.stream().limit(1).toList() : sameSeries;
  }

  private static String major(Version version) {
    return version.toString().replaceFirst("\\..*", "");
  }

  /// Tags name the oldest glibc that the code runs on, so the compiler says more about the image.
  private String sysroot(Optional<Version> gcc) {
    if (wheel.tags().stream()
        .anyMatch(tag -> tag.platform().matches("manylinux_2_(3[4-9]|4\\d)_.*"))) {
      return "2.34";
    }
    return gcc.filter(version -> version.compareTo(GCC_OF_2_28) < 0).isPresent() ? "2.17" : "2.28";
  }

  /// The ways to use a toolchain, the likeliest first. A module does not say whether Cargo had an
  /// explicit target.
  List<RebuildCompilerSettings> with(PinnedToolchain toolchain, String pythonMinor) {
    return Stream.of(toolchain.spec().hasRust(), false)
        .distinct()
        .map(target ->
            new RebuildCompilerSettings(
                toolchain.spec().toString(),
                toolchain.packageLines(),
                options(pythonMinor),
                folder(ElfCompilerInfo::source),
                folder(ElfCompilerInfo::headers),
                folder(ElfCompilerInfo::crates),
                checkouts(),
                List.of(),
                first(ElfCompilerInfo::python),
                List.of(),
                target ? List.of(RebuildCompilerSettings.Adjustment.CARGO_TARGET) : List.of()))
        .map(one ->
            links(ElfCompilerInfo.Link.ALIGNED_START_UP)
                ? one.with(RebuildCompilerSettings.Adjustment.PADDED_START_UP)
                : one)
        .map(one ->
            links(ElfCompilerInfo.Link.LONG_START_UP)
                ? one.with(RebuildCompilerSettings.Adjustment.LONG_START_UP)
                : one)
        .map(one ->
            links(ElfCompilerInfo.Link.PLAIN_BIT_COUNT) && !toolchain.spec().hasRust()
                ? one.with(RebuildCompilerSettings.Adjustment.PLAIN_HELPERS)
                : one)
        .toList();
  }

  /// The ways to use the compilers of an image. Only debug information names the source's folder.
  List<RebuildCompilerSettings> inImage() {
    List<List<RebuildCompilerSettings.Adjustment>> targets =
        first(ElfCompilerInfo::rust).isPresent()
            ? List.of(List.of(RebuildCompilerSettings.Adjustment.CARGO_TARGET), List.of())
            : List.of(List.of());
    return folder(ElfCompilerInfo::source)
        .map(List::of)
        .orElse(PublisherBuildSettings.FOLDERS)
        .stream()
        .flatMap(source ->
            targets.stream()
                .map(target ->
                    new RebuildCompilerSettings(
                        RebuildCompilerSettings.OF_IMAGE,
                        List.of(),
                        List.of(),
                        Optional.of(source),
                        Optional.empty(),
                        folder(ElfCompilerInfo::crates),
                        checkouts(),
                        List.of(),
                        Optional.empty(),
                        List.of(),
                        target)))
        .toList();
  }

  /// The family of the manylinux images that has the modules' GCC.
  Optional<String> image() {
    return first(ElfCompilerInfo::gcc)
        .filter(_ -> links(ElfCompilerInfo.Link.RED_HAT))
        .map(Version::parse)
        .map(gcc ->
            switch (major(gcc)) {
              case "4" -> "manylinux1";
              case "8" -> "manylinux2010";
              case "9", "10" -> "manylinux2014";
              default -> "manylinux_" + sysroot(Optional.of(gcc)).replace('.', '_');
            });
  }

  /// Says so if the modules name a Rust that is no release.
  Optional<String> lacksRust() {
    return first(ElfCompilerInfo::unstableRust)
        .map(version ->
            "its publisher used Rust " + version + ", and conda-forge has only stable releases");
  }

  /// The crates that the modules name, as `NAME-VERSION`.
  List<String> crates() {
    return modules.stream()
        .flatMap(module -> module.crateVersions().stream())
        .distinct()
        .sorted()
        .toList();
  }

  private List<String> checkouts() {
    return modules.stream()
        .flatMap(module -> module.checkouts().stream())
        .distinct()
        .limit(MOST_MODULES)
        .toList();
  }

  /// For each module of several files, their order among its symbols. That is often the order in
  /// which they were linked, but some linkers name files with rarely run code first.
  List<List<String>> linked() {
    return modules.stream()
        .map(ElfCompilerInfo::files)
        .filter(files -> files.size() > 1)
        .distinct()
        .limit(MOST_MODULES)
        .toList();
  }

  /// The allowed options that all modules share. The project's build adds those of single modules
  /// again.
  List<String> options(String pythonMinor) {
    List<List<String>> stated =
        modules.stream().map(ElfCompilerInfo::options).filter(one -> !one.isEmpty()).toList();
    String overflow =
        Version.parse(pythonMinor).compareTo(Version.parse("3.12")) < 0
            ? "-fwrapv"
            : "-fno-strict-overflow";
    List<String> unstated =
        links(ElfCompilerInfo.Link.NOT_INLINED) ? List.of() : List.of("-O3", overflow);
    List<String> options = new ArrayList<>(stated.isEmpty() ? unstated : stated.getFirst());
    stated.forEach(options::retainAll);
    options.removeIf(option -> !GccOptionAllowlist.isAllowed(option));
    // GCC does not record macros. Python's own options include NDEBUG.
    if ((!stated.isEmpty() && options.contains(overflow))
        || !links(ElfCompilerInfo.Link.ASSERTIONS)) {
      options.add("-DNDEBUG");
    }
    if (links(ElfCompilerInfo.Link.THREADS)) {
      options.add("-pthread");
    }
    if (links(ElfCompilerInfo.Link.OLD_STRINGS)) {
      options.add("-D_GLIBCXX_USE_CXX11_ABI=0");
    }
    return options;
  }

  /// Those of the wheel's files that mypyc compiled. Their order decides the name of its library.
  List<String> mypyc(Set<String> paths) {
    Map<String, String> byName = new HashMap<>();
    paths.stream()
        .filter(path -> path.matches(PublisherBuildSettings.MODULE))
        .forEach(path ->
            byName.put(
                path.replaceFirst("(/__init__)?\\.py$", "")
                    .replace("___", "___3_")
                    .replace("/", "___"),
                path));
    return modules.stream()
        .map(ElfCompilerInfo::mypyc)
        .max(Comparator.comparingInt(List::size))
        .orElse(List.of())
        .stream()
        .flatMap(name -> Stream.ofNullable(byName.get(name)))
        .toList();
  }

  /// The tools of a recipe with the publisher's Cython, if the recipe has another one.
  Optional<List<String>> withItsCython(List<RebuildRecipe.Tool> tools) {
    return first(ElfCompilerInfo::cython)
        .filter(stated ->
            tools.stream().anyMatch(tool -> isCython(tool) && !tool.version().equals(stated)))
        .map(stated ->
            tools.stream()
                .map(tool -> tool.name() + "==" + (isCython(tool) ? stated : tool.version()))
                .toList());
  }

  private static boolean isCython(RebuildRecipe.Tool tool) {
    return tool.name().equals("cython");
  }

  private boolean links(ElfCompilerInfo.Link link) {
    return modules.stream().anyMatch(module -> module.links().contains(link));
  }

  private Optional<String> folder(Function<ElfCompilerInfo, Optional<String>> fact) {
    return first(fact).filter(folder -> folder.matches(RebuildCompilerSettings.FOLDER));
  }

  private Optional<String> first(Function<ElfCompilerInfo, Optional<String>> fact) {
    return modules.stream().map(fact).flatMap(Optional::stream).findFirst();
  }
}
