package org.asaman.proof.check.rebuild;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.engine.source.sdist.PyprojectBuildSystem;
import org.asaman.formats.requirements.Version;

/// The backend that wrote a wheel, and its version, which may be empty.
record BuildBackendNameAndVersion(String name, String version) {
  private static final Pattern FIELD =
      Pattern.compile(
          "(?im)^Generator:\\s*([a-z0-9._-]{1,60})\\s*\\(?\\s*v?([0-9][^\\s()]{0,60})?");

  /// From this version on setuptools writes wheels itself, and says so.
  private static final String OWN_WHEELS = "setuptools<70.1";

  /// What the text of a WHEEL file names.
  static Optional<BuildBackendNameAndVersion> of(String wheel) {
    Matcher field = FIELD.matcher(wheel);
    return field.find()
        ? Optional.of(
            new BuildBackendNameAndVersion(
                field.group(1), field.group(2) == null ? "" : field.group(2)))
        : Optional.empty();
  }

  /// The requirements that bring the tools which wrote the wheel.
  List<String> pins(PyprojectBuildSystem system) {
    // A version with a local part or a day in it was never released as such.
    Optional<Version> released =
        Version.tryParse(version.replaceFirst("\\+.*|\\.post20\\d{6}$", ""));
    if (released.isEmpty()) {
      return List.of();
    }
    String pin = "==" + released.get();
    return switch (name) {
      case "bdist_wheel" -> List.of("wheel" + pin, OWN_WHEELS);
      case "flit" ->
          system.backend().startsWith("flit.")
              ? List.of("flit-core" + pin, "flit" + pin)
              : List.of("flit-core" + pin);
      case "poetry" ->
          List.of((system.backend().startsWith("poetry.masonry") ? "poetry" : "poetry-core") + pin);
      case "meson", "mesonpy" -> List.of("meson-python" + pin);
      case "uv" -> List.of("uv-build" + pin);
      case "setuptools",
          "hatchling",
          "poetry-core",
          "pdm-backend",
          "pdm-pep517",
          "maturin",
          "scikit-build-core" ->
          List.of(name + pin);
      default -> List.of();
    };
  }

  /// Whether this is a setuptools that lets an installed `wheel` write METADATA.
  boolean usesInstalledWheel() {
    return name.equals("setuptools")
        && Version.tryParse(version)
            .filter(own ->
                own.compareTo(Version.parse("71")) >= 0 && own.compareTo(Version.parse("75.6")) < 0)
            .isPresent();
  }

  @Override
  public String toString() {
    return version.isEmpty() ? name : name + " " + version;
  }
}
