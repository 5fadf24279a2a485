package org.asaman.engine.toolchain.conda;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;

/// What the hermetic build of one package gets beside what all builds get.
///
/// @param packages its compilers and libraries
/// @param switches variables that are 1, by which its build script is asked for speed-ups
/// @param wraps what Meson would download for it
public record PackagePins(
    List<CondaPackage> packages, List<String> switches, List<WrapFile> wraps) {
  /// How build scripts name a variable that asks for extension modules.
  public static final String SWITCH =
      "(?!(?:[A-Z0-9_]*_)?(?:NO|DISABLE|SKIP|WITHOUT|PURE)_)[A-Z][A-Z0-9_]*(?:MYPYC|CYTHON|EXTENSION|SPEEDUP)[A-Z0-9_]*"
          + "|HATCH_BUILD_HOOKS_ENABLE";

  public static final PackagePins NONE = new PackagePins(List.of(), List.of());

  /// @throws IllegalArgumentException if a switch is any other variable
  public PackagePins {
    packages = packages.stream().sorted(Comparator.comparing(CondaPackage::path)).toList();
    switches = switches.stream().map(PackagePins::checked).sorted().toList();
  }

  public PackagePins(List<CondaPackage> packages, List<String> switches) {
    this(packages, switches, List.of());
  }

  public List<String> wrapLines() {
    return wraps.stream().map(WrapFile::toString).toList();
  }

  public static String checked(String name) {
    if (name.length() > 100 || !name.matches(SWITCH)) {
      throw new IllegalArgumentException("it is not a switch for extension modules");
    }
    return name;
  }

  /// The build tools that a project's script needs if these switches are on.
  public static List<String> tools(List<String> switches, ProjectName project) {
    return Stream.of("cython", "mypy")
        .filter(tool -> !tool.equals(project.value())) // which has itself at hand
        .filter(tool ->
            switches.stream().anyMatch(name -> name.contains(tool.toUpperCase(Locale.ROOT))))
        .toList();
  }
}
