package org.asaman.proof.recipe;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.engine.build.frontend.BuildVariant;
import org.asaman.engine.build.rebuild.PublishedWheelRebuilder;
import org.asaman.engine.source.crates.CrateVersionConstraints;
import org.asaman.engine.source.crates.RegistryCrate;
import org.asaman.engine.source.sdist.CargoFilePaths;
import org.asaman.engine.toolchain.conda.PinnedToolchain;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;

/// How a rebuild imitates the publisher's compiler. The values come from a published file or a
/// recipe, so each is checked.
///
/// @param toolchain as `--toolchain` takes it, or [#IMAGE_TOOLCHAIN]
/// @param packages of the toolchain, with their hashes
/// @param source the folder that the code names for its source
/// @param headers the same for Python's headers
/// @param crates the same for Rust's crates
/// @param checkouts the same for each repository with crates
/// @param crateVersions what Cargo chose for a source without `Cargo.lock`, as `NAME-VERSION`
/// @param python the version of Python's headers
/// @param linked for each module of several files, their names in the linker's order
public record RebuildCompilerSettings(
    String toolchain,
    List<String> packages,
    List<String> options,
    Optional<String> source,
    Optional<String> headers,
    Optional<String> crates,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<String> checkouts,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<String> crateVersions,
    Optional<String> python,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
        List<List<String>> linked,
    @JsonSetter(nulls = Nulls.AS_EMPTY) List<CompilerAdjustment> adjustments) {
  /// What only some rebuilds need.
  public enum CompilerAdjustment {
    /// Cargo gets an explicit target, which changes the order of functions.
    CARGO_TARGET,
    /// The start-up code keeps its data where Red Hat's GCC does.
    RED_HAT_START_UP,
    /// The compiler also finds the headers and libraries of this machine.
    SYSTEM_LIBRARIES,

    /// GCC's helper that counts bits has the form that distributions give it.
    PLAIN_HELPERS,
    /// Padding makes the start-up code end where that of a distribution's GCC does.
    PADDED_START_UP,
    /// The same for a GCC that protects the control flow, whose start-up code is longer.
    LONG_START_UP;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// A folder only becomes text, in `__FILE__` and debug information. asaman does not open it.
  public static final String DIRECTORY_REGEX = "/[\\w./+-]{1,200}";

  /// Stands for the compilers of `--root`, with the options of its Python.
  public static final String IMAGE_TOOLCHAIN = "image";

  public RebuildCompilerSettings {
    if (!toolchain.equals(IMAGE_TOOLCHAIN)
        && PinnedToolchain.parse(toolchain, packages).spec().isHermetic()) {
      throw new IllegalArgumentException("only the source's own lock may pin a Python");
    }
    checkouts = List.copyOf(checkouts);
    checkouts.forEach(directory -> RebuildRecipe.requireMatch(directory, DIRECTORY_REGEX));
    options = List.copyOf(options);
    crateVersions = List.copyOf(crateVersions);
    crateVersions.forEach(crate -> RebuildRecipe.requireMatch(crate, RegistryCrate.FOLDER_REGEX));
    adjustments = List.copyOf(adjustments);
    linked = linked.stream().map(List::copyOf).toList();
    linked.forEach(
        files -> files.forEach(file -> RebuildRecipe.requireMatch(file, "\\w[\\w.+-]{0,79}")));
    if (!options.stream().allMatch(GccOptionAllowlist::isAllowed)) {
      throw new IllegalArgumentException("a compiler option is not allowed");
    }
    Stream.of(source, headers, crates)
        .flatMap(Optional::stream)
        .forEach(directory -> RebuildRecipe.requireMatch(directory, DIRECTORY_REGEX));
    python.ifPresent(version -> RebuildRecipe.requireMatch(version, "3\\.\\d{1,2}\\.\\d{1,2}"));
  }

  public Optional<PinnedToolchain> parseToolchain() {
    return toolchain.equals(IMAGE_TOOLCHAIN)
        ? Optional.empty()
        : Optional.of(PinnedToolchain.parse(toolchain, packages));
  }

  public RebuildCompilerSettings withAdjustment(CompilerAdjustment adjustment) {
    return copyWith(
        crateVersions, linked, Stream.concat(adjustments.stream(), Stream.of(adjustment)).toList());
  }

  public RebuildCompilerSettings withLinkOrder(List<List<String>> linkOrder) {
    return copyWith(crateVersions, linkOrder, adjustments);
  }

  /// Lists the crates that a build has chosen, so that the next one takes the same.
  public RebuildCompilerSettings withCrateVersionsOf(
      PublishedWheelRebuilder.RebuiltWheel rebuiltWheel, CargoFilePaths cargoFiles) {
    return cargoFiles.lacksLock()
        ? copyWith(
            rebuiltWheel.crates().stream()
                .map(RegistryCrate::parse)
                .map(RegistryCrate::folderName)
                .filter(crateDirectory -> crateDirectory.matches(RegistryCrate.FOLDER_REGEX))
                .toList(),
            linked,
            adjustments)
        : this;
  }

  private RebuildCompilerSettings copyWith(
      List<String> newCrateVersions,
      List<List<String>> linkOrder,
      List<CompilerAdjustment> newAdjustments) {
    return new RebuildCompilerSettings(
        toolchain,
        packages,
        options,
        source,
        headers,
        crates,
        checkouts,
        newCrateVersions,
        python,
        linkOrder,
        newAdjustments);
  }

  /// Adds the compiler's settings to a build.
  ///
  /// @param publisherBuildTime the moment of the publisher's build
  public BuildVariant applyTo(
      BuildVariant baseVariant, CargoFilePaths cargoFiles, Optional<Instant> publisherBuildTime) {
    BuildVariant variant =
        cargoFiles.lacksLock()
            ? baseVariant.withCrateConstraints(
                new CrateVersionConstraints(crateVersions, publisherBuildTime))
            : baseVariant;
    Map<String, String> compilerProperties = new TreeMap<>();
    Map.of("source", source, "headers", headers, "crates", crates, "python", python)
        .forEach((name, value) -> value.ifPresent(text -> compilerProperties.put(name, text)));
    if (adjustments.contains(CompilerAdjustment.SYSTEM_LIBRARIES)) {
      compilerProperties.put("libraries", "system");
    }
    if (adjustments.contains(CompilerAdjustment.RED_HAT_START_UP)) {
      compilerProperties.put("start_up", "Red Hat");
    }
    if (adjustments.contains(CompilerAdjustment.PLAIN_HELPERS)) {
      compilerProperties.put("helpers", "plain");
    }
    if (adjustments.contains(CompilerAdjustment.PADDED_START_UP)) {
      compilerProperties.put("padding", "5");
    }
    if (adjustments.contains(CompilerAdjustment.LONG_START_UP)) {
      compilerProperties.put("padding", "9");
    }
    if (toolchain.equals(IMAGE_TOOLCHAIN)) {
      compilerProperties.put("image", "yes");
    }
    if (!checkouts.isEmpty()) {
      compilerProperties.put("checkouts", String.join(" ", checkouts));
    }
    if (!linked.isEmpty()) {
      compilerProperties.put(
          "linked",
          linked.stream().map(files -> String.join(" ", files)).collect(Collectors.joining("\n")));
    }
    return (adjustments.contains(CompilerAdjustment.CARGO_TARGET)
            ? variant.withVariable(
                "CARGO_BUILD_TARGET", LinuxTargetPlatform.BUILD_HOST.triple("unknown"))
            : variant)
        .withoutVariable("CARGO_PROFILE_RELEASE_CODEGEN_UNITS")
        .withRunnerOption(
            "compiler",
            Map.of(
                "options",
                options,
                "link_options",
                options.stream().filter("-pthread"::equals).toList(),
                "facts",
                compilerProperties));
  }
}
