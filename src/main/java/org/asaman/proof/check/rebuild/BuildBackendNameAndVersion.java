package org.asaman.proof.check.rebuild;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.engine.source.sdist.PyprojectBuildSystem;
import org.asaman.formats.requirements.Version;

/// The backend that wrote a wheel, and its version, which may be empty.
record BuildBackendNameAndVersion(String name, String version) {
  private static final Pattern GENERATOR_FIELD_PATTERN =
      Pattern.compile(
          "(?im)^Generator:\\s*([a-z0-9._-]{1,60})\\s*\\(?\\s*v?([0-9][^\\s()]{0,60})?");

  /// From this version on setuptools writes wheels itself, and says so.
  private static final String OLD_SETUPTOOLS_REQUIREMENT = "setuptools<70.1";

  /// What the text of a WHEEL file names.
  static Optional<BuildBackendNameAndVersion> parse(String wheelFileText) {
    Matcher field = GENERATOR_FIELD_PATTERN.matcher(wheelFileText);
    return field.find()
        ? Optional.of(
            new BuildBackendNameAndVersion(
                field.group(1), field.group(2) == null ? "" : field.group(2)))
        : Optional.empty();
  }

  /// The requirements that bring the tools which wrote the wheel.
  List<String> toBuildRequirements(PyprojectBuildSystem buildSystem) {
    // A version with a local part or a day in it was never released as such.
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

  /// Whether this is a setuptools that lets an installed `wheel` write METADATA.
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
