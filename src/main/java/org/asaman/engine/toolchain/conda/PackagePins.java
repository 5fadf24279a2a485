package org.asaman.engine.toolchain.conda;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;

/// The locked native build inputs of one Python package, on top of the base system that every build
/// gets.
///
/// Do not rename this record or its fields: its `toString()` is part of the Cargo cache key.
///
/// @param packages the conda packages with the build's compilers and libraries
/// @param switches environment variables that are set to 1 to enable optional extension modules,
///   such as `WITH_CYTHON`
/// @param wraps the subproject archives that Meson would otherwise download
public record PackagePins(
    List<CondaPackage> packages, List<String> switches, List<MesonWrapArchive> wraps) {
  /// Matches the names of environment variables that enable extension modules, such as
  /// `FOO_USE_MYPYC`, but not `FOO_NO_EXTENSIONS`.
  public static final String SWITCH_REGEX =
      "(?!(?:[A-Z0-9_]*_)?(?:NO|DISABLE|SKIP|WITHOUT|PURE)_)[A-Z][A-Z0-9_]*(?:MYPYC|CYTHON|EXTENSION|SPEEDUP)[A-Z0-9_]*"
          + "|HATCH_BUILD_HOOKS_ENABLE";

  public static final PackagePins NONE = new PackagePins(List.of(), List.of());

  /// @throws IllegalArgumentException if a name in `switches` does not match [#SWITCH_REGEX]
  public PackagePins {
    packages = packages.stream().sorted(Comparator.comparing(CondaPackage::path)).toList();
    switches = switches.stream().map(PackagePins::requireValidSwitch).sorted().toList();
  }

  public PackagePins(List<CondaPackage> packages, List<String> switches) {
    this(packages, switches, List.of());
  }

  public List<String> wrapLines() {
    return wraps.stream().map(MesonWrapArchive::toString).toList();
  }

  public static String requireValidSwitch(String name) {
    if (name.length() > 100 || !name.matches(SWITCH_REGEX)) {
      throw new IllegalArgumentException("it is not a switch for extension modules");
    }
    return name;
  }

  /// Returns the build requirements that the environment variables in `switches` imply, such as
  /// `cython` for `WITH_CYTHON`.
  public static List<String> impliedBuildTools(List<String> switches, ProjectName project) {
    return Stream.of("cython", "mypy")
        // Building Cython or mypy needs no installed copy: each compiles itself.
        .filter(tool -> !tool.equals(project.value()))
        .filter(tool ->
            switches.stream().anyMatch(name -> name.contains(tool.toUpperCase(Locale.ROOT))))
        .toList();
  }
}
