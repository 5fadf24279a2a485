package org.asaman.build.source.crates;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.asaman.host.pins.RegistryCrate;

/// A Rust crate that a build does not take from a registry. The build lock lists it only so that
/// `asaman sbom` and `asaman affected` can name it.
public record OtherCrate(String name, String version, Origin origin)
    implements Comparable<OtherCrate> {
  /// Where the crate's code is.
  public enum Origin {
    /// The sdist has a copy of it.
    VENDORED,
    GIT;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Returns empty if the name or the version is malformed.
  static Optional<OtherCrate> of(String name, String version, Origin origin) {
    return RegistryCrate.NAME_PATTERN.matcher(name).matches()
            && RegistryCrate.VERSION_PATTERN.matcher(version).matches()
        ? Optional.of(new OtherCrate(name, version, origin))
        : Optional.empty();
  }

  /// Parses `NAME VERSION ORIGIN`, the format of [#toString].
  public static OtherCrate parse(String text) {
    String[] parts = text.split(" ", -1);
    return Stream.of(Origin.values())
        .filter(origin -> parts.length == 3 && parts[2].equals(origin.toString()))
        .findFirst()
        .flatMap(origin -> of(parts[0], parts[1], origin))
        .orElseThrow(() ->
            new IllegalArgumentException(
                "invalid crate '"
                    + text
                    + "', expected its name, its version, and `git` or `vendored`"));
  }

  @Override
  public int compareTo(OtherCrate other) {
    return toString().compareTo(other.toString());
  }

  @Override
  public String toString() {
    return name + " " + version + " " + origin;
  }
}
