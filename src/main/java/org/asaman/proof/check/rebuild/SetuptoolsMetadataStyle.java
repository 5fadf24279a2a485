package org.asaman.proof.check.rebuild;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.requirements.PackageMetadataHeaders;

/// What the layout of METADATA says about the tool that WHEEL does not name. Old wheels name
/// `wheel` but not setuptools, and newer ones name only setuptools.
enum SetuptoolsMetadataStyle {
  /// A licence file without a `License-File` field, in the layout of [#PLACEHOLDERS].
  NO_LICENSE_FIELD("setuptools<57"),
  /// `UNKNOWN` for a missing field, or two empty lines after the description.
  PLACEHOLDERS("setuptools<62.2"),
  /// `Requires-Dist: a (>=1)`
  PARENTHESES("wheel==0.37.1"),
  /// `Requires-Dist: a>=1`, where the `wheel` inside setuptools writes a space.
  COMPACT("wheel==0.44.0");

  /// A requirement for a tool that writes this style.
  final String toolRequirement;

  SetuptoolsMetadataStyle(String toolRequirement) {
    this.toolRequirement = toolRequirement;
  }

  /// Empty if nothing points to other tools than the default ones.
  static Optional<SetuptoolsMetadataStyle> detect(
      BuildBackendNameAndVersion generator, String metadata, Set<String> paths) {
    PackageMetadataHeaders headers =
        PackageMetadataHeaders.parse(metadata.getBytes(StandardCharsets.UTF_8));
    if (generator.usesInstalledWheelPackage()) {
      List<String> requirements = headers.values("Requires-Dist");
      if (requirements.stream().anyMatch(text -> text.matches("[^ ;]++ \\(.*"))) {
        return Optional.of(PARENTHESES);
      }
      return Optional.of(COMPACT)
          .filter(
              _ -> requirements.stream().anyMatch(text -> text.matches("[^ ;<>=!~]++[;<>=!~].*")));
    }
    boolean hasPlaceholders =
        metadata.endsWith("\n\n\n")
            || headers.fields().stream().anyMatch(field -> field.value().equals(" UNKNOWN"));
    if (!generator.name().equals("bdist_wheel") || !hasPlaceholders) {
      return Optional.empty();
    }
    boolean hasUnlistedLicense =
        headers.values("License-File").isEmpty()
            && paths.stream().anyMatch(path -> path.contains(".dist-info/LICEN"));
    return Optional.of(hasUnlistedLicense ? NO_LICENSE_FIELD : PLACEHOLDERS);
  }

  boolean indicatesOldSetuptools() {
    return this == NO_LICENSE_FIELD || this == PLACEHOLDERS;
  }
}
