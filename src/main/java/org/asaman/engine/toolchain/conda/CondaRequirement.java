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
  /// The origin of a requirement, which decides how the solver treats it. For example, the solver
  /// may drop an auto-detected library, and adds a `-devel` header package for every library.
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
    /// An extra version constraint on an already selected package. Ignored if no version fits.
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

  /// Returns what to request from the solver for `platform`. For example, a cross-build requests
  /// `cmake` only for the build machine, and `libffi` only for the target.
  Stream<CondaRequirement> forPlatform(
      LinuxTargetPlatform platform, PlatformBuildStrategy strategy) {
    return strategy.translateRequirement(platform, requirement, isTool()).map(kind::of);
  }

  /// Returns [#names] plus, for a library, the names of its `-devel` header packages.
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
