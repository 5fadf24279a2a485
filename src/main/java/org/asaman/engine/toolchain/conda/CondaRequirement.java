package org.asaman.engine.toolchain.conda;

import java.util.Locale;
import java.util.stream.Stream;
import org.asaman.engine.toolchain.cross.PlatformBuildStrategy;
import org.asaman.engine.toolchain.platform.Platform;
import org.asaman.formats.config.PackageConfig;

/// A requirement for conda's solver, and how firm it is.
public record CondaRequirement(Kind kind, String requirement) {
  /// Every kind of library also gets its package of headers.
  public enum Kind {
    /// What all builds of a lock have.
    SHARED,
    /// A compiler or another program.
    TOOL,
    /// A library that the settings name.
    NAMED,
    /// A library that asaman found. If nothing fits, the solver drops its bounds, or all of it.
    FOUND,
    /// A bound for a package that is already chosen. The solver drops it if nothing fits.
    BOUND,
    /// Names with `|` between them. The first that the channel has counts, unless it is a Python
    /// package.
    GUESSED;

    public CondaRequirement of(String requirement) {
      return new CondaRequirement(this, requirement);
    }
  }

  /// The names of the packages that can meet it.
  public Stream<String> names() {
    return (kind == Kind.GUESSED ? Stream.of(requirement.split("\\|")) : Stream.of(requirement))
        .map(PackageConfig::libraryName);
  }

  /// What stands for it among the packages of one platform of a root.
  Stream<CondaRequirement> on(Platform side, PlatformBuildStrategy method) {
    return method.requirements(side, requirement, isTool()).map(kind::of);
  }

  /// The packages that it can bring: a library comes with that of its headers.
  public Stream<String> namesWithHeaders() {
    return names().flatMap(name -> isTool() ? Stream.of(name) : Stream.of(name, name + "-devel"));
  }

  /// Returns what follows the package's name, such as `>=3.50`; empty if any version will do.
  public String bound() {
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
