package org.asaman.proof.input;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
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
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.toolchain.python.PythonInterpreter;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.wheel.WheelTag;

/// Reads the names of wheels as leniently as any installer does.
public final class InstallableWheelNameMatcher {
  private static final Pattern PADDED_NUMBER_PATTERN =
      Pattern.compile("(^[a-z]+3|_pp\\d|_)\\+?0*(?=\\d)");

  private final Map<String, List<WheelTag>> supportedTagsByPlatform;

  InstallableWheelNameMatcher(PythonInterpreter python) {
    Set<WheelTag> tags = new HashSet<>(python.tags());
    tags.add(new WheelTag("cp3", "none", "any")); // pip before 20 takes it
    supportedTagsByPlatform = tags.stream().collect(Collectors.groupingBy(WheelTag::platform));
  }

  /// The version of a wheel or source distribution. Older pip reads `1.0_1` as `1.0.post1`, and
  /// drops a suffix such as `_py3.9`.
  static Optional<Version> parseVersion(DistributionFile file, ProjectName project) {
    if (!file.isWheel()) {
      return file.version(project);
    }
    List<String> parts = splitFileName(file.filename());
    return parts.size() > 2 && ProjectName.normalize(parts.getFirst()).equals(project.value())
        ? Version.tryParse(parts.get(1))
            .or(() ->
                Version.tryParse(parts.get(1).replace('_', '-').replaceFirst("-py3\\.\\d$", "")))
        : Optional.empty();
  }

  /// Whether some installer takes the file as a wheel for this Python and machine.
  boolean isInstallable(DistributionFile file) {
    return file.isWheel()
        && !isVariant(file.filename())
        && hasSupportedTag(splitFileName(file.filename()));
  }

  /// Whether a label follows the tags, as in `demo-1.0-py3-none-any-x86_64_v3.whl`. Installers take
  /// such a wheel only on request.
  boolean isVariant(String filename) {
    List<String> parts = splitFileName(filename);
    int partCount = parts.size();
    return filename.endsWith(".whl")
        && (partCount == 6 || partCount == 7)
        && parts.get(2).matches("\\d.*") == (partCount == 7)
        && parts.get(partCount - 4).matches("[a-z]+\\d[\\w.]*")
        && parts.getLast().matches("[0-9a-z_.]+")
        && !hasSupportedTag(
            Stream.concat(parts.stream().limit(2), parts.stream().skip(partCount - 3L)).toList())
        // Older pip reads the label as part of the last platform, and takes any other of several.
        && !hasSupportedTag(
            List.of(
                "",
                "",
                parts.get(partCount - 4),
                parts.get(partCount - 3),
                parts.get(partCount - 2) + "-"));
  }

  /// Whether the name is that of a wheel that no installer takes here.
  boolean isForOtherPlatform(String filename) {
    return filename.endsWith(".whl")
        && (isVariant(filename) || !hasSupportedTag(splitFileName(filename)));
  }

  private boolean hasSupportedTag(List<String> parts) {
    int partCount = parts.size();
    if (partCount < 5) {
      return false;
    }
    // With too many dashes, installers disagree on where the tags are. Then any part may be one.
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

  /// uv parses the numbers in a tag, so `manylinux_2_017` means `manylinux_2_17`.
  private static Set<String> expandTagSet(String tagSet) {
    return Stream.of(tagSet.split("\\."))
        .flatMap(tag -> Stream.of(tag, PADDED_NUMBER_PATTERN.matcher(tag).replaceAll("$1")))
        .collect(Collectors.toSet());
  }

  /// Older pip decodes the percent escapes of a name twice.
  private static List<String> splitFileName(String filename) {
    String escapedName =
        (filename.contains("%") ? filename.replaceAll("%(?!\\p{XDigit}{2})", "%25") : filename)
            .replace("+", "%2B");
    return List.of(
        URLDecoder.decode(escapedName, StandardCharsets.UTF_8)
            .toLowerCase(Locale.ROOT)
            .replaceFirst("\\.whl$", "")
            .split("-", -1));
  }
}
