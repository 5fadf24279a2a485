package org.asaman.check.result.recipe;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.host.pins.PinnedToolchain;
import org.asaman.host.pins.RegistryCrate;
import org.asaman.host.sdist.CargoFilePaths;

/// The settings with which a rebuild emulates the publisher's compiler. The directories are paths
/// on the publisher's machine, which the rebuilt binary must embed just as the published binary
/// does.
///
/// @param toolchain the compilers, as a `--toolchain` value, or `image` for those of the container
///   image
/// @param packages the toolchain's conda-forge packages, with hashes
/// @param options the GCC options, such as `-O2`
/// @param source the source directory
/// @param headers the directory of the Python headers
/// @param crates the directory of the Rust crates
/// @param checkouts the directories of Cargo's Git checkouts
/// @param crateVersions the crates to use if the source has no `Cargo.lock`, as `NAME-VERSION`
/// @param python the version of the Python headers
/// @param linked the file names in link order, for each module built from several files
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
  /// An optional compiler or linker tweak that some rebuilds need in order to match the published
  /// binary.
  public enum CompilerAdjustment {
    /// Sets `CARGO_BUILD_TARGET` explicitly, which changes the order of functions in the binary.
    CARGO_TARGET,
    /// Moves the C runtime's `__dso_handle` variable to read-only data, as Red Hat's GCC does. This
    /// reproduces the data layout of binaries built on Red Hat systems.
    RED_HAT_START_UP,
    /// Lets the compiler also use the headers and libraries installed on this machine.
    SYSTEM_LIBRARIES,

    /// Uses the Linux distributions' version of libgcc's popcount helper function, to match
    /// binaries built with a distribution's GCC.
    PLAIN_HELPERS,
    /// Inserts 5 bytes after the C runtime's startup code, so that the next functions are aligned
    /// as in binaries built with a Linux distribution's GCC.
    PADDED_START_UP,
    /// Inserts 9 bytes after the C runtime's startup code, to match binaries whose startup code is
    /// longer because of `-fcf-protection`.
    LONG_START_UP;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /// Matches an absolute directory path on the publisher's machine, such as `/project/src`.
  public static final String DIRECTORY_REGEX = "/[\\w./+-]{1,200}";

  /// The toolchain name that selects the compilers preinstalled in the build's container image.
  public static final String IMAGE_TOOLCHAIN = "image";

  public RebuildCompilerSettings {
    // Validate the values, because they come from an untrusted binary or `.recipe.json` file. The
    // directories are only embedded in `__FILE__` and debug information; asaman never opens them.
    if (!toolchain.equals(IMAGE_TOOLCHAIN)
        && PinnedToolchain.parse(toolchain, packages).spec().isHermetic()) {
      throw new IllegalArgumentException("only the sdist's own build lock may select a Python");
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

  /// Returns a copy of these settings that pins the Rust crate versions that a rebuild has used,
  /// unless a `Cargo.lock` already pins them.
  public RebuildCompilerSettings withCrateVersions(
      List<String> usedCrates, CargoFilePaths cargoFiles) {
    return cargoFiles.lacksLock()
        ? copyWith(
            usedCrates.stream()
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
}
