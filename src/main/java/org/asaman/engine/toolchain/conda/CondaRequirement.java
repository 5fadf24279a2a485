package org.asaman.engine.toolchain.conda;

import java.util.Locale;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.cross.PlatformBuildStrategy;
import org.asaman.engine.toolchain.platform.LinuxTargetPlatform;
import org.asaman.formats.config.PackageConfig;

/// A requirement for the conda solver. The names of the components and of the kinds are stored in
/// the cache.
///
/// @param requirement a conda match spec, such as `libsqlite >=3.50`
public record CondaRequirement(Kind kind, String requirement) {
  /// Where a requirement comes from, which decides whether the solver may relax it. For a library,
  /// the solver also adds the `-devel` package with its headers.
  public enum Kind {
    /// A base package that every build in the build lock gets, such as Python.
    SHARED,
    /// A compiler or another program.
    TOOL,
    /// A library listed in the `libraries` setting.
    NAMED,
    /// A library that asaman detected. If it is unsatisfiable, the solver drops its version
    /// constraint or the whole requirement.
    FOUND,
    /// A version constraint on an already selected package. The solver drops it if it is
    /// unsatisfiable.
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
        .map(PackageConfig::libraryName);
  }

  /// Translates this requirement into those to solve on `platform`. A cross-build solves the build
  /// platform and the target platform separately.
  Stream<CondaRequirement> forPlatform(LinuxTargetPlatform platform, PlatformBuildStrategy strategy) {
    return strategy.translateRequirement(platform, requirement, isTool()).map(kind::of);
  }

  /// Returns [#names] plus, for a library, the names of its `-devel` header packages.
  public Stream<String> namesWithHeaders() {
    return names().flatMap(name -> isTool() ? Stream.of(name) : Stream.of(name, name + "-devel"));
  }

  /// Returns the text after the package name, such as `>=3.50`; empty if any version is allowed.
  public String versionConstraint() {
    return requirement.substring(PackageConfig.libraryName(requirement).length());
  }

  boolean isTool() {
    return kind == Kind.SHARED || kind == Kind.TOOL;
  }

  @Override
  public String toString() {
    return kind.name().toLowerCase(Locale.ROOT) + " " + requirement;
  }
}
