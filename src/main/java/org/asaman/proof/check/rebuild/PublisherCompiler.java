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
import org.asaman.proof.compare.BuildTraces;
import org.asaman.proof.recipe.Compilation;
import org.asaman.proof.recipe.CompilerOptions;
import org.asaman.proof.recipe.Imitation;
import org.asaman.proof.recipe.Recipe;
import org.asaman.proof.rules.RebuiltCode;
import org.asaman.proof.tree.WheelTree;

/// Chooses the toolchains and options that come nearest to what a wheel's modules say of their
/// build.
record PublisherCompiler(WheelName wheel, List<BuildTraces> modules) {
  /// The first GCC of the manylinux images that have glibc 2.28.
  private static final Version GCC_OF_2_28 = Version.parse("11");

  private static final int MOST_MODULES = 50;

  static PublisherCompiler of(HostedWheel wheel) {
    return of(wheel.name(), wheel.file());
  }

  static PublisherCompiler of(WheelName wheel, Path file) {
    try (WheelTree files = new WheelTree(wheel.fileName(), file)) {
      return new PublisherCompiler(
          wheel,
          files.paths().stream()
              .sorted()
              .filter(path ->
                  (WheelFacts.hasLibraryName(path) || path.contains(".data/scripts/"))
                      && !path.contains(".libs/"))
              .flatMap(path ->
                  files.content(path, RebuiltCode.MOST_BYTES).flatMap(BuildTraces::of).stream())
              .toList());
    }
  }

  /// The likeliest first; none if the modules name no compiler.
  List<ToolchainSpec> toolchains(Function<ToolchainSpec.Component, List<Version>> offered) {
    Optional<Version> gcc = first(BuildTraces::gcc).map(Version::parse);
    Optional<Version> rust = first(BuildTraces::rust).map(Version::parse);
    ToolchainSpec base = ToolchainSpec.DEFAULT.with(ToolchainSpec.Component.SYSROOT, sysroot(gcc));
    List<ToolchainSpec> compilers =
        gcc.stream()
            .flatMap(
                version -> nearest(version, offered.apply(ToolchainSpec.Component.GCC)).stream())
            .map(version -> base.with(ToolchainSpec.Component.GCC, version.toString()))
            .toList();
    Optional<Version> clang = first(BuildTraces::clang).map(Version::parse);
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
  List<Compilation> with(PinnedToolchain toolchain, String pythonMinor) {
    return Stream.of(toolchain.spec().hasRust(), false)
        .distinct()
        .map(target ->
            new Compilation(
                toolchain.spec().toString(),
                toolchain.packageLines(),
                options(pythonMinor),
                folder(BuildTraces::source),
                folder(BuildTraces::headers),
                folder(BuildTraces::crates),
                checkouts(),
                List.of(),
                first(BuildTraces::python),
                List.of(),
                target ? List.of(Compilation.Adjustment.CARGO_TARGET) : List.of()))
        .map(one ->
            links(BuildTraces.Link.ALIGNED_START_UP)
                ? one.with(Compilation.Adjustment.PADDED_START_UP)
                : one)
        .map(one ->
            links(BuildTraces.Link.LONG_START_UP)
                ? one.with(Compilation.Adjustment.LONG_START_UP)
                : one)
        .map(one ->
            links(BuildTraces.Link.PLAIN_BIT_COUNT) && !toolchain.spec().hasRust()
                ? one.with(Compilation.Adjustment.PLAIN_HELPERS)
                : one)
        .toList();
  }

  /// The ways to use the compilers of an image. Only debug information names the source's folder.
  List<Compilation> inImage() {
    List<List<Compilation.Adjustment>> targets =
        first(BuildTraces::rust).isPresent()
            ? List.of(List.of(Compilation.Adjustment.CARGO_TARGET), List.of())
            : List.of(List.of());
    return folder(BuildTraces::source).map(List::of).orElse(Imitation.FOLDERS).stream()
        .flatMap(source ->
            targets.stream()
                .map(target ->
                    new Compilation(
                        Compilation.OF_IMAGE,
                        List.of(),
                        List.of(),
                        Optional.of(source),
                        Optional.empty(),
                        folder(BuildTraces::crates),
                        checkouts(),
                        List.of(),
                        Optional.empty(),
                        List.of(),
                        target)))
        .toList();
  }

  /// The family of the manylinux images that has the modules' GCC.
  Optional<String> image() {
    return first(BuildTraces::gcc)
        .filter(_ -> links(BuildTraces.Link.RED_HAT))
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
    return first(BuildTraces::unstableRust)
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
        .map(BuildTraces::files)
        .filter(files -> files.size() > 1)
        .distinct()
        .limit(MOST_MODULES)
        .toList();
  }

  /// The allowed options that all modules share. The project's build adds those of single modules
  /// again.
  List<String> options(String pythonMinor) {
    List<List<String>> stated =
        modules.stream().map(BuildTraces::options).filter(one -> !one.isEmpty()).toList();
    String overflow =
        Version.parse(pythonMinor).compareTo(Version.parse("3.12")) < 0
            ? "-fwrapv"
            : "-fno-strict-overflow";
    List<String> unstated =
        links(BuildTraces.Link.NOT_INLINED) ? List.of() : List.of("-O3", overflow);
    List<String> options = new ArrayList<>(stated.isEmpty() ? unstated : stated.getFirst());
    stated.forEach(options::retainAll);
    options.removeIf(option -> !CompilerOptions.isAllowed(option));
    // GCC does not record macros. Python's own options include NDEBUG.
    if ((!stated.isEmpty() && options.contains(overflow)) || !links(BuildTraces.Link.ASSERTIONS)) {
      options.add("-DNDEBUG");
    }
    if (links(BuildTraces.Link.THREADS)) {
      options.add("-pthread");
    }
    if (links(BuildTraces.Link.OLD_STRINGS)) {
      options.add("-D_GLIBCXX_USE_CXX11_ABI=0");
    }
    return options;
  }

  /// Those of the wheel's files that mypyc compiled. Their order decides the name of its library.
  List<String> mypyc(Set<String> paths) {
    Map<String, String> byName = new HashMap<>();
    paths.stream()
        .filter(path -> path.matches(Imitation.MODULE))
        .forEach(path ->
            byName.put(
                path.replaceFirst("(/__init__)?\\.py$", "")
                    .replace("___", "___3_")
                    .replace("/", "___"),
                path));
    return modules.stream()
        .map(BuildTraces::mypyc)
        .max(Comparator.comparingInt(List::size))
        .orElse(List.of())
        .stream()
        .flatMap(name -> Stream.ofNullable(byName.get(name)))
        .toList();
  }

  /// The tools of a recipe with the publisher's Cython, if the recipe has another one.
  Optional<List<String>> withItsCython(List<Recipe.Tool> tools) {
    return first(BuildTraces::cython)
        .filter(stated ->
            tools.stream().anyMatch(tool -> isCython(tool) && !tool.version().equals(stated)))
        .map(stated ->
            tools.stream()
                .map(tool -> tool.name() + "==" + (isCython(tool) ? stated : tool.version()))
                .toList());
  }

  private static boolean isCython(Recipe.Tool tool) {
    return tool.name().equals("cython");
  }

  private boolean links(BuildTraces.Link link) {
    return modules.stream().anyMatch(module -> module.links().contains(link));
  }

  private Optional<String> folder(Function<BuildTraces, Optional<String>> fact) {
    return first(fact).filter(folder -> folder.matches(Compilation.FOLDER));
  }

  private Optional<String> first(Function<BuildTraces, Optional<String>> fact) {
    return modules.stream().map(fact).flatMap(Optional::stream).findFirst();
  }
}
