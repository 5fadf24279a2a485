package org.asaman.check.input;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.UrlOrPathRequirement;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.requirements.VersionSpecifierSet;
import org.asaman.formats.wheel.WheelName;
import org.asaman.formats.wheel.WheelTag;
import org.asaman.host.index.DistributionFile;
import org.asaman.host.python.PythonInterpreter;

/// Decides from a wheel's file name whether a given Python can install the wheel. Accepts malformed
/// names and wheel variants too, because some installers do.
public final class InstallableWheelNameMatcher {
  private static final Pattern PADDED_NUMBER_PATTERN =
      Pattern.compile("(^[a-z]+3|_pp\\d|_)\\+?0*(?=\\d)");

  private final Map<String, List<WheelTag>> supportedTagsByPlatform;

  public InstallableWheelNameMatcher(PythonInterpreter python) {
    Set<WheelTag> tags = new HashSet<>(python.tags());
    tags.add(new WheelTag("cp3", "none", "any")); // pip before version 20 accepts this tag.
    supportedTagsByPlatform = tags.stream().collect(Collectors.groupingBy(WheelTag::platform));
  }

  /// Returns the files that belong to the release, including local versions: `==1.0` also matches
  /// `1.0+local`.
  static List<DistributionFile> filterByRelease(Release release, List<DistributionFile> files) {
    VersionSpecifierSet specifier = VersionSpecifierSet.pinnedTo(release.version());
    return files.stream()
        .filter(file -> parseVersion(file, release.name()).filter(specifier::contains).isPresent())
        .toList();
  }

  /// Parses the version from the file name of a wheel or sdist. Accepts the nonstandard wheel
  /// versions that older pip accepts, such as `1.0_1` for `1.0.post1`.
  private static Optional<Version> parseVersion(DistributionFile file, ProjectName project) {
    if (!file.isWheel()) {
      return file.version(project);
    }
    List<String> parts = splitFileName(file.filename());
    // Older pip also drops a version suffix such as `_py3.9`.
    return parts.size() > 2 && ProjectName.normalize(parts.getFirst()).equals(project.value())
        ? Version.tryParse(parts.get(1))
            .or(() ->
                Version.tryParse(parts.get(1).replace('_', '-').replaceFirst("-py3\\.\\d$", "")))
        : Optional.empty();
  }

  /// Returns true if at least one installer would accept the file as a wheel for the target Python
  /// and platform.
  boolean isInstallable(DistributionFile file) {
    return file.isWheel() && hasSupportedTag(splitFileName(file.filename()));
  }

  /// Returns true if `filename` names a wheel that no installer would pick for the target Python
  /// and platform.
  boolean isForOtherPlatform(String filename) {
    return filename.endsWith(".whl") && !hasSupportedTag(splitFileName(filename));
  }

  /// Returns true if the wheel is for the target platform, even if it needs another Python.
  boolean hasSupportedPlatform(WheelName wheel) {
    return wheel.tags().stream()
        .anyMatch(tag -> supportedTagsByPlatform.containsKey(tag.platform()));
  }

  private boolean hasSupportedTag(List<String> parts) {
    int partCount = parts.size();
    if (partCount < 5) {
      return false;
    }
    // If the name has too many dashes, installers disagree on where the tags are. So treat every
    // part after the version as a possible tag.
    boolean isWellFormed = partCount == 5 || (partCount == 6 && parts.get(2).matches("\\d.*"));
    List<Set<String>> tagSets =
        (isWellFormed
                ? parts.subList(partCount - 3, partCount)
                : Collections.nCopies(3, String.join(".", parts.subList(2, partCount))))
            .stream().map(InstallableWheelNameMatcher::expandTagSet).toList();
    return tagSets.get(2).stream()
        .flatMap(platform -> supportedTagsByPlatform.getOrDefault(platform, List.of()).stream())
        .anyMatch(tag ->
            tagSets.get(0).contains(tag.interpreter()) && tagSets.get(1).contains(tag.abi()));
  }

  /// Splits a compressed wheel tag such as `py2.py3` into single tags.
  private static Set<String> expandTagSet(String tagSet) {
    // Also add each tag without leading zeros, because uv treats `manylinux_2_017` as
    // `manylinux_2_17`.
    return Stream.of(tagSet.split("\\."))
        .flatMap(tag -> Stream.of(tag, PADDED_NUMBER_PATTERN.matcher(tag).replaceAll("$1")))
        .collect(Collectors.toSet());
  }

  /// Splits a wheel's file name at the dashes into lowercase parts, with percent escapes decoded.
  private static List<String> splitFileName(String filename) {
    // The name was already decoded once from its URL. Decode it again, because older pip does.
    return List.of(
        UrlOrPathRequirement.percentDecode(filename)
            .toLowerCase(Locale.ROOT)
            .replaceFirst("\\.whl$", "")
            .split("-", -1));
  }
}
