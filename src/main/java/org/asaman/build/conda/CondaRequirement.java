package org.asaman.build.conda;

import java.util.Locale;
import java.util.stream.Stream;
import org.asaman.build.conda.cross.NativeOrCrossBuildStrategy;
import org.asaman.formats.config.PackageBuildConfig;
import org.asaman.host.platform.LinuxTargetPlatform;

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
    /// A library that asaman found by scanning the package's source. It is optional: if the
    /// requested version cannot be installed, the conda solver picks another version or skips the
    /// library.
    FOUND,
    /// Limits the version of a package that is installed anyway, because something else requires
    /// it. The conda solver ignores a limit that cannot be met.
    BOUND,
    /// Guessed conda package names for an unknown native library, such as `libfoo|foo`. The solver
    /// picks the first package that is available and does not depend on Python.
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

  /// Returns the conda requirements to install for `platform`, which may be none. For example, a
  /// cross-build installs `cmake` only for the build machine, and `libffi` only for the target.
  Stream<CondaRequirement> forPlatform(
      LinuxTargetPlatform platform, NativeOrCrossBuildStrategy strategy) {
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
