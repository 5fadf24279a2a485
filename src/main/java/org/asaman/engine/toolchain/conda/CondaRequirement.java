package org.asaman.engine.toolchain.conda;

import java.util.Locale;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.cross.PlatformBuildStrategy;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.formats.config.PackageBuildConfig;

/// A requirement for the conda solver.
///
/// Do not rename the fields or the [Kind] constants: they are stored as JSON in the cache.
///
/// @param requirement a conda match spec, such as `libsqlite >=3.50`
public record CondaRequirement(Kind kind, String requirement) {
  /// Says why a conda package is required. The dependency solver treats each kind differently.
  public enum Kind {
    /// A base package that every build gets, such as Python.
    SHARED,
    /// A compiler or another program.
    TOOL,
    /// A library listed in the `libraries` setting.
    NAMED,
    /// An auto-detected library. If no version fits, the solver drops the version constraint or the
    /// whole requirement.
    FOUND,
    /// A preferred version range for a package that is installed anyway. The solver ignores the
    /// range if it cannot be satisfied.
    BOUND,
    /// Guessed package names, such as `libfoo|foo`. The solver takes the first one that is
    /// available and is not a Python package.
    GUESSED;

    public CondaRequirement of(String requirement) {
      return new CondaRequirement(this, requirement);
    }
  }

  /// Returns the names of the packages that can satisfy this requirement.
  public Stream<String> names() {
    return (kind == Kind.GUESSED ? Stream.of(requirement.split("\\|")) : Stream.of(requirement))
        .map(PackageBuildConfig::libraryName);
  }

  /// Adapts this requirement to a platform, or returns nothing if it is not needed there. For
  /// example, a cross-build needs `cmake` only on the build platform, and `libffi` only on the
  /// target platform.
  Stream<CondaRequirement> forPlatform(
      LinuxTargetPlatform platform, PlatformBuildStrategy strategy) {
    return strategy.translateRequirement(platform, requirement, isTool()).map(kind::of);
  }

  /// Returns the conda package names for this requirement. For a library such as `libxml2`, also
  /// returns its header package, `libxml2-devel`.
  public Stream<String> namesWithHeaders() {
    return names().flatMap(name -> isTool() ? Stream.of(name) : Stream.of(name, name + "-devel"));
  }

  /// Returns the text after the package name, such as `>=3.50`; empty if any version is allowed.
  public String versionConstraint() {
    return requirement.substring(PackageBuildConfig.libraryName(requirement).length());
  }

  boolean isTool() {
    return kind == Kind.SHARED || kind == Kind.TOOL;
  }

  @Override
  public String toString() {
    return kind.name().toLowerCase(Locale.ROOT) + " " + requirement;
  }
}
