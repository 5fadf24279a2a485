package org.asaman.rebuild.search;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.requirements.PackageMetadataHeaders;

/// A formatting style of `METADATA` that reveals which version of setuptools or the `wheel` package
/// wrote the file.
enum SetuptoolsMetadataStyle {
  /// The style of setuptools before 57: the wheel has a licence file, but `METADATA` has no
  /// `License-File` field.
  NO_LICENSE_FIELD("setuptools<57"),
  /// The `METADATA` style of setuptools before 62.2, which writes the placeholder `UNKNOWN` for
  /// missing fields and ends the description with two blank lines.
  PLACEHOLDERS("setuptools<62.2"),
  /// The `METADATA` style of `wheel` 0.37.1, with version specifiers in parentheses:
  /// `Requires-Dist: a (>=1)`.
  PARENTHESES("wheel==0.37.1"),
  /// The `METADATA` style of `wheel` 0.44.0, with no space before a version specifier:
  /// `Requires-Dist: a>=1`.
  COMPACT("wheel==0.44.0");

  /// The build requirement that reproduces this `METADATA` style, such as `setuptools<57`.
  final String buildRequirement;

  SetuptoolsMetadataStyle(String buildRequirement) {
    this.buildRequirement = buildRequirement;
  }

  /// Detects the formatting style of a `METADATA` file. Returns empty if the formatting points to
  /// no particular version of setuptools or `wheel`.
  static Optional<SetuptoolsMetadataStyle> detect(
      BuildBackendNameAndVersion buildBackend, String metadata, Set<String> wheelPaths) {
    // A rebuild needs the versions of both setuptools and `wheel`, but the `WHEEL` file names only
    // one of them. The formatting hints at the other.
    PackageMetadataHeaders headers =
        PackageMetadataHeaders.parse(metadata.getBytes(StandardCharsets.UTF_8));
    if (buildBackend.usesInstalledWheelPackage()) {
      // The copy of `wheel` vendored in setuptools writes `a >=1`, so any other format points to a
      // separately installed `wheel`.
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
    if (!buildBackend.name().equals("bdist_wheel") || !hasPlaceholders) {
      return Optional.empty();
    }
    boolean hasUnlistedLicense =
        headers.values("License-File").isEmpty()
            && wheelPaths.stream().anyMatch(path -> path.contains(".dist-info/LICEN"));
    return Optional.of(hasUnlistedLicense ? NO_LICENSE_FIELD : PLACEHOLDERS);
  }

  boolean indicatesOldSetuptools() {
    return this == NO_LICENSE_FIELD || this == PLACEHOLDERS;
  }
}
