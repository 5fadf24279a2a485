package org.asaman.rebuild.search;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.requirements.Version;
import org.asaman.host.sdist.PyprojectBuildSystem;

/// The build backend that wrote a wheel. The version is an empty string if the wheel does not state
/// one.
record BuildBackendNameAndVersion(String name, String version) {
  private static final Pattern GENERATOR_FIELD_PATTERN =
      Pattern.compile(
          "(?im)^Generator:\\s*([a-z0-9._-]{1,60})\\s*\\(?\\s*v?([0-9][^\\s()]{0,60})?");

  /// Selects the old setuptools versions that rely on the separate `wheel` package to write wheels.
  private static final String OLD_SETUPTOOLS_REQUIREMENT = "setuptools<70.1";

  /// Parses the `Generator` field of a `WHEEL` file, such as `Generator: hatchling 1.25.0`.
  static Optional<BuildBackendNameAndVersion> parse(String wheelFileText) {
    Matcher field = GENERATOR_FIELD_PATTERN.matcher(wheelFileText);
    return field.find()
        ? Optional.of(
            new BuildBackendNameAndVersion(
                field.group(1), field.group(2) == null ? "" : field.group(2)))
        : Optional.empty();
  }

  /// Returns the requirements that install this backend version, such as `flit-core==3.9.0`.
  /// Returns an empty list for an unknown backend or version.
  List<String> toBuildRequirements(PyprojectBuildSystem buildSystem) {
    // Strip a local version or a date suffix such as `.post20200210`, because no such release
    // exists on the index.
    Optional<Version> releasedVersion =
        Version.tryParse(version.replaceFirst("\\+.*|\\.post20\\d{6}$", ""));
    if (releasedVersion.isEmpty()) {
      return List.of();
    }
    String versionSpecifier = "==" + releasedVersion.get();
    return switch (name) {
      case "bdist_wheel" -> List.of("wheel" + versionSpecifier, OLD_SETUPTOOLS_REQUIREMENT);
      case "flit" ->
          buildSystem.backend().startsWith("flit.")
              ? List.of("flit-core" + versionSpecifier, "flit" + versionSpecifier)
              : List.of("flit-core" + versionSpecifier);
      case "poetry" ->
          List.of(
              (buildSystem.backend().startsWith("poetry.masonry") ? "poetry" : "poetry-core")
                  + versionSpecifier);
      case "meson", "mesonpy" -> List.of("meson-python" + versionSpecifier);
      case "uv" -> List.of("uv-build" + versionSpecifier);
      case "setuptools",
          "hatchling",
          "poetry-core",
          "pdm-backend",
          "pdm-pep517",
          "maturin",
          "scikit-build-core" ->
          List.of(name + versionSpecifier);
      default -> List.of();
    };
  }

  /// Returns true for setuptools 71 through 75.5. These versions let the `wheel` package write
  /// `METADATA` if that package is installed.
  boolean usesInstalledWheelPackage() {
    return name.equals("setuptools")
        && Version.tryParse(version)
            .filter(setuptoolsVersion ->
                setuptoolsVersion.compareTo(Version.parse("71")) >= 0
                    && setuptoolsVersion.compareTo(Version.parse("75.6")) < 0)
            .isPresent();
  }

  @Override
  public String toString() {
    return version.isEmpty() ? name : name + " " + version;
  }
}
