package org.asaman.engine.buildenv.resolver;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.asaman.engine.index.DistributionFile;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Marker;
import org.asaman.formats.requirements.MetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Requirement;
import org.asaman.formats.requirements.SpecifierSet;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelMetadataReader;
import org.asaman.formats.wheel.WheelName;

/// The dependencies of a build tool's wheel, where uv surely reads the same ones.
record BuildToolMetadata(ProjectName name, List<Requirement> requirements, Set<String> extras) {
  private static final int MOST_BYTES = 1 << 20;
  private static final Pattern REQUIRES =
      Pattern.compile("\nRequires-Dist", Pattern.CASE_INSENSITIVE);
  private static final Pattern PLAIN_COMPARISON =
      Pattern.compile(
          "python_version ([<>]=?|[=!]=) \"\\d+(\\.\\d+)?\""
              + "|python_full_version ([<>]=?|[=!]=) \"\\d+(\\.\\d+){0,2}\""
              + "|(os_name|sys_platform|implementation_name"
              + "|platform_(system|machine|python_implementation)) [=!]= \"\\w+\""
              + "|extra == \"\\w([\\w-]*\\w)?\"");

  /// @throws NeedsUvException if the wheel disagrees with its index, or is for another Python
  static BuildToolMetadata read(Path wheel, DistributionFile listed, Version python) {
    byte[] content = WheelMetadataReader.content(wheel, MOST_BYTES).orElseThrow(UvFallbackException::new);
    MetadataHeaders headers = MetadataHeaders.parse(content);
    WheelName name = WheelName.parse(listed.filename());
    List<String> requirements = headers.all("Requires-Dist");
    // uv reads on after a malformed line.
    long mentioned =
        REQUIRES.matcher(new String(content, StandardCharsets.ISO_8859_1)).results().count();
    UvFallbackException.unless(
        content.length < MOST_BYTES
            && mentioned == requirements.size()
            && listed.metadata().stream()
                .allMatch(hash -> hash.hex().equals(Digest.of(content).hash()))
            && ProjectName.of(headers.required("Name")).equals(name.name())
            && Version.parse(headers.required("Version")).equals(name.version())
            && headers.all("Requires-Python").stream()
                .allMatch(text -> SpecifierSet.parse(text).contains(python)));
    return new BuildToolMetadata(
        name.name(),
        requirements.stream().map(Requirement::parse).toList(),
        headers.all("Provides-Extra").stream()
            .map(ProjectName::normalise)
            .collect(Collectors.toSet()));
  }

  /// The requirements that apply to an interpreter with these extras.
  List<Requirement> dependencies(Map<String, String> markers, Set<String> wanted) {
    UvFallbackException.unless(wanted.stream().map(ProjectName::normalise).allMatch(extras::contains));
    List<Requirement> applying = new ArrayList<>();
    for (Requirement requirement : requirements) {
      UvFallbackException.unless(requirement.marker().map(BuildToolMetadata::isPlain).orElse(true));
      if (requirement.appliesTo(markers, wanted)) {
        UvFallbackException.unless(!requirement.name().equals(name));
        applying.add(requirement);
      }
    }
    return applying;
  }

  /// uv and `packaging` disagree on rarer comparisons.
  private static boolean isPlain(Marker marker) {
    return switch (marker) {
      case Marker.Sequence sequence -> sequence.parts().stream().allMatch(BuildToolMetadata::isPlain);
      case Marker.Comparison comparison ->
          PLAIN_COMPARISON.matcher(comparison.toString()).matches();
    };
  }
}
