package org.asaman.build.buildenv.resolver;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.formats.wheel.WheelName;
import org.asaman.host.index.DistributionFile;

/// The dependencies and extras that a build tool's wheel declares.
///
/// If uv might read the metadata differently, the methods throw [FallBackToUvException]. asaman
/// then resolves with uv instead of its own resolver.
record BuildToolMetadata(ProjectName name, List<Requirement> requirements, Set<String> extras) {
  private static final int MAX_METADATA_BYTES = 1 << 20;
  private static final Pattern REQUIRES_DIST_PATTERN =
      Pattern.compile("\nRequires-Dist", Pattern.CASE_INSENSITIVE);
  private static final Pattern SUPPORTED_COMPARISON_PATTERN =
      Pattern.compile(
          "python_version ([<>]=?|[=!]=) \"\\d+(\\.\\d+)?\""
              + "|python_full_version ([<>]=?|[=!]=) \"\\d+(\\.\\d+){0,2}\""
              + "|(os_name|sys_platform|implementation_name"
              + "|platform_(system|machine|python_implementation)) [=!]= \"\\w+\""
              + "|extra == \"\\w([\\w-]*\\w)?\"");

  private static final Pattern BOUND_WITH_WILDCARD_PATTERN =
      Pattern.compile("([<>]=?\\s*\\d++(?:\\.\\d++){0,8})\\.\\*");

  /// Rewrites an invalid bound such as `>=3.6.*` to `>=3.6`, as uv 0.13 does. Many old releases
  /// have this mistake in their metadata, and uv 0.14 would skip those releases.
  static String repairBounds(String specifiers) {
    return BOUND_WITH_WILDCARD_PATTERN.matcher(specifiers).replaceAll("$1");
  }

  /// Returns true if a `Requires-Python` or `Requires-Dist` header of the wheel is invalid.
  static boolean hasInvalidRequirement(Path wheel) {
    PackageMetadataHeaders headers =
        PackageMetadataHeaders.parse(
            WheelMetadataReader.readMetadata(wheel, MAX_METADATA_BYTES).orElse(new byte[0]));
    try {
      headers.values("Requires-Python").forEach(VersionSpecifierSet::parse);
      headers.values("Requires-Dist").forEach(Requirement::parse);
      return false;
    } catch (IllegalArgumentException _) {
      return true;
    }
  }

  /// Reads the wheel's `METADATA` file.
  ///
  /// @throws FallBackToUvException if the metadata contradicts the index entry or excludes this
  ///   Python version
  static BuildToolMetadata read(Path wheel, DistributionFile indexEntry, Version pythonVersion) {
    byte[] content =
        WheelMetadataReader.readMetadata(wheel, MAX_METADATA_BYTES)
            .orElseThrow(FallBackToUvException::new);
    PackageMetadataHeaders headers = PackageMetadataHeaders.parse(content);
    WheelName name = WheelName.parse(indexEntry.filename());
    List<String> requirements = headers.values("Requires-Dist");
    // Our parser stops at a malformed line, but uv reads on. Count the `Requires-Dist` headers in
    // the raw text to detect any that our parser missed.
    String text = new String(content, StandardCharsets.ISO_8859_1);
    long requiresDistCount = REQUIRES_DIST_PATTERN.matcher(text).results().count();
    FallBackToUvException.throwUnless(
        content.length < MAX_METADATA_BYTES
            && requiresDistCount == requirements.size()
            && indexEntry.metadataHash().stream()
                .allMatch(hash -> hash.hex().equals(Digest.of(content).hash()))
            && ProjectName.of(headers.requiredValue("Name")).equals(name.name())
            && Version.parse(headers.requiredValue("Version")).equals(name.version())
            && headers.values("Requires-Python").stream()
                .map(BuildToolMetadata::repairBounds)
                .allMatch(range -> VersionSpecifierSet.parse(range).contains(pythonVersion)));
    return new BuildToolMetadata(
        name.name(),
        requirements.stream().map(BuildToolMetadata::repairBounds).map(Requirement::parse).toList(),
        headers.values("Provides-Extra").stream()
            .map(ProjectName::normalize)
            .collect(Collectors.toSet()));
  }

  /// Returns the requirements that apply under the given marker values and extras.
  List<Requirement> dependencies(Map<String, String> markers, Set<String> requestedExtras) {
    FallBackToUvException.throwUnless(
        requestedExtras.stream().map(ProjectName::normalize).allMatch(extras::contains));
    List<Requirement> dependencies = new ArrayList<>();
    for (Requirement requirement : requirements) {
      FallBackToUvException.throwUnless(
          requirement.marker().map(BuildToolMetadata::isSupportedMarker).orElse(true));
      if (requirement.appliesTo(markers, requestedExtras)) {
        FallBackToUvException.throwUnless(!requirement.name().equals(name));
        dependencies.add(requirement);
      }
    }
    return dependencies;
  }

  /// Returns true if the marker uses only common comparisons. uv and Python's `packaging` library
  /// evaluate rarer ones differently.
  private static boolean isSupportedMarker(Marker marker) {
    return switch (marker) {
      case Marker.Compound compound ->
          compound.operands().stream().allMatch(BuildToolMetadata::isSupportedMarker);
      case Marker.Comparison comparison ->
          SUPPORTED_COMPARISON_PATTERN.matcher(comparison.toString()).matches();
    };
  }
}
