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
  private static final Pattern NUMBER = Pattern.compile("(^[a-z]+3|_pp\\d|_)\\+?0*(?=\\d)");

  private final Map<String, List<WheelTag>> byPlatform;

  InstallableWheelNameMatcher(PythonInterpreter python) {
    Set<WheelTag> tags = new HashSet<>(python.tags());
    tags.add(new WheelTag("cp3", "none", "any")); // pip before 20 takes it
    byPlatform = tags.stream().collect(Collectors.groupingBy(WheelTag::platform));
  }

  /// The version of a wheel or source distribution. Older pip reads `1.0_1` as `1.0.post1`, and
  /// drops a suffix such as `_py3.9`.
  static Optional<Version> version(DistributionFile file, ProjectName project) {
    if (!file.isWheel()) {
      return file.version(project);
    }
    List<String> parts = parts(file.filename());
    return parts.size() > 2 && ProjectName.normalize(parts.getFirst()).equals(project.value())
        ? Version.tryParse(parts.get(1))
            .or(() ->
                Version.tryParse(parts.get(1).replace('_', '-').replaceFirst("-py3\\.\\d$", "")))
        : Optional.empty();
  }

  /// Whether some installer takes the file as a wheel for this Python and machine.
  boolean isInstallable(DistributionFile file) {
    return file.isWheel() && !isVariant(file.filename()) && fits(parts(file.filename()));
  }

  /// Whether a label follows the tags, as in `demo-1.0-py3-none-any-x86_64_v3.whl`. Installers take
  /// such a wheel only on request.
  boolean isVariant(String filename) {
    List<String> parts = parts(filename);
    int size = parts.size();
    return filename.endsWith(".whl")
        && (size == 6 || size == 7)
        && parts.get(2).matches("\\d.*") == (size == 7)
        && parts.get(size - 4).matches("[a-z]+\\d[\\w.]*")
        && parts.getLast().matches("[0-9a-z_.]+")
        && !fits(Stream.concat(parts.stream().limit(2), parts.stream().skip(size - 3L)).toList())
        // Older pip reads the label as part of the last platform, and takes any other of several.
        && !fits(
            List.of("", "", parts.get(size - 4), parts.get(size - 3), parts.get(size - 2) + "-"));
  }

  /// Whether the name is that of a wheel that no installer takes here.
  boolean isForOtherPlatform(String filename) {
    return filename.endsWith(".whl") && (isVariant(filename) || !fits(parts(filename)));
  }

  private boolean fits(List<String> parts) {
    int size = parts.size();
    if (size < 5) {
      return false;
    }
    // With too many dashes, installers disagree on where the tags are. Then any part may be one.
    boolean regular = size == 5 || (size == 6 && parts.get(2).matches("\\d.*"));
    List<Set<String>> sets =
        (regular
                ? parts.subList(size - 3, size)
                : Collections.nCopies(3, String.join(".", parts.subList(2, size))))
            .stream().map(InstallableWheelNameMatcher::readings).toList();
    return sets.get(2).stream()
        .flatMap(platform -> byPlatform.getOrDefault(platform, List.of()).stream())
        .anyMatch(
            tag -> sets.get(0).contains(tag.interpreter()) && sets.get(1).contains(tag.abi()));
  }

  /// uv parses the numbers in a tag, so `manylinux_2_017` means `manylinux_2_17`.
  private static Set<String> readings(String tagSet) {
    return Stream.of(tagSet.split("\\."))
        .flatMap(tag -> Stream.of(tag, NUMBER.matcher(tag).replaceAll("$1")))
        .collect(Collectors.toSet());
  }

  /// Older pip decodes the percent escapes of a name twice.
  private static List<String> parts(String filename) {
    String escaped =
        (filename.contains("%") ? filename.replaceAll("%(?!\\p{XDigit}{2})", "%25") : filename)
            .replace("+", "%2B");
    return List.of(
        URLDecoder.decode(escaped, StandardCharsets.UTF_8)
            .toLowerCase(Locale.ROOT)
            .replaceFirst("\\.whl$", "")
            .split("-", -1));
  }
}
