package org.asaman.host.pins;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;

/// The pinned inputs for compiling the native code of one Python package. Inputs that all builds
/// share, such as Python itself, are not included.
///
/// Do not rename this record or its fields: its `toString()` is part of a cache key.
///
/// @param packages the conda packages that provide the compilers and libraries
/// @param switches environment variable names such as `WITH_CYTHON`. Each variable is set to 1 to
///   enable optional extension modules
/// @param wraps the source archives of Meson subprojects, as declared in `.wrap` files
public record PackagePins(
    List<CondaPackage> packages, List<String> switches, List<MesonWrapArchive> wraps) {
  /// Matches the environment variables that tell a build to compile optional extension modules,
  /// such as `FOO_USE_MYPYC`. Excludes variables that turn them off, such as `FOO_NO_EXTENSIONS`.
  public static final String SWITCH_REGEX =
      "(?!(?:[A-Z0-9_]*_)?(?:NO|DISABLE|SKIP|WITHOUT|PURE)_)[A-Z][A-Z0-9_]*(?:MYPYC|CYTHON|EXTENSION|SPEEDUP)[A-Z0-9_]*"
          + "|HATCH_BUILD_HOOKS_ENABLE";

  public static final PackagePins NONE = new PackagePins(List.of(), List.of());

  /// Sorts `packages` and `switches`.
  ///
  /// @throws IllegalArgumentException if a name in `switches` does not match [#SWITCH_REGEX]
  public PackagePins {
    packages = packages.stream().sorted(Comparator.comparing(CondaPackage::path)).toList();
    switches = switches.stream().map(PackagePins::requireValidSwitch).sorted().toList();
  }

  public PackagePins(List<CondaPackage> packages, List<String> switches) {
    this(packages, switches, List.of());
  }

  /// Whether the build gets a compiler. A pure package may have other pins, such as git.
  public boolean hasCompiler() {
    return packages.stream().anyMatch(pinned -> pinned.name().startsWith("gcc"));
  }

  public boolean hasRust() {
    return packages.stream().anyMatch(pinned -> pinned.name().equals("rust"));
  }

  public List<String> wrapLines() {
    return wraps.stream().map(MesonWrapArchive::toString).toList();
  }

  public static String requireValidSwitch(String name) {
    if (name.length() > 100 || !name.matches(SWITCH_REGEX)) {
      throw new IllegalArgumentException(
          "expected the name of an environment variable that enables extension modules");
    }
    return name;
  }

  /// Infers extra build requirements from the names of environment variables. For example, a build
  /// that sets `WITH_CYTHON` needs `cython`.
  public static List<String> impliedBuildTools(List<String> variableNames, ProjectName project) {
    return Stream.of("cython", "mypy")
        // Building Cython or mypy needs no installed copy: each compiles itself.
        .filter(tool -> !tool.equals(project.value()))
        .filter(tool ->
            variableNames.stream().anyMatch(name -> name.contains(tool.toUpperCase(Locale.ROOT))))
        .toList();
  }
}
