package org.asaman.formats.wheel;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.asaman.formats.requirements.PackageMetadataHeaders;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Version;

/// Validates the METADATA, WHEEL and `entry_points.txt` files of a wheel.
///
/// Each method adds inconsistencies to `errors`, and throws [IllegalArgumentException] if the file
/// cannot be parsed.
///
/// @param wheelName the wheel's file name, which the metadata must match
record DistInfoValidator(WheelName wheelName, WheelErrorCollector errors) {
  /// Matches the line boundaries of Python's `str.splitlines`.
  private static final Pattern LINE_END_PATTERN = Pattern.compile("\\R|[\\x1c-\\x1e]");

  /// Matches the brackets around a section name in `entry_points.txt`. Repeated brackets match too,
  /// because some parsers treat `[[console_scripts]]` like `[console_scripts]`.
  private static final Pattern SECTION_BRACKETS_PATTERN = Pattern.compile("^\\[+|(?<!\\])\\]+$");

  private static final Set<String> SCRIPT_SECTIONS = Set.of("console_scripts", "gui_scripts");
  private static final Pattern UNSAFE_CHARACTER_PATTERN = Pattern.compile("[/\\\\:\\p{Cc}]");

  void checkMetadata(String path, byte[] content) {
    PackageMetadataHeaders headers = PackageMetadataHeaders.parse(content);
    String formatVersion = headers.requiredValue("Metadata-Version");
    // Accept any 1.x or 2.x, because a new minor version only adds fields.
    if (!formatVersion.matches("[12]\\.[0-9]{1,9}")) {
      throw new IllegalArgumentException(
          "Metadata-Version '" + formatVersion + "' is none that is known");
    }
    // This call throws if `Requires-Python` appears twice. An installer might use either value.
    Optional<String> _ = headers.optionalValue("Requires-Python");
    ProjectName project = ProjectName.of(headers.requiredValue("Name"));
    Version version = Version.parse(headers.requiredValue("Version"));
    checkMatchesFileName(path, "name", project, wheelName.name());
    checkMatchesFileName(path, "version", version, wheelName.version());
  }

  /// Validates the WHEEL file, and returns its `Root-Is-Purelib` value.
  boolean checkWheel(String path, byte[] content) {
    PackageMetadataHeaders headers = PackageMetadataHeaders.parse(content);
    String formatVersion = headers.requiredValue("Wheel-Version");
    // Accept any 1.x. The wheel specification lets tools install a newer minor version, but not a
    // newer major one.
    if (!formatVersion.matches("1\\.[0-9]{1,9}")) {
      throw new IllegalArgumentException(
          "Wheel-Version '" + formatVersion + "' is not 1.0 or one that is compatible with it");
    }
    String rootIsPurelib = headers.requiredValue("Root-Is-Purelib");
    if (!rootIsPurelib.matches("(?i)true|false")) {
      throw new IllegalArgumentException(
          "Root-Is-Purelib is '" + rootIsPurelib + "', neither true nor false");
    }
    SortedSet<WheelTag> tags = parseTags(headers.values("Tag"));
    Optional<WheelBuildTag> buildTag = headers.optionalValue("Build").map(WheelBuildTag::parse);
    checkMatchesFileName(path, "tags", tags, wheelName.tags());
    checkMatchesFileName(
        path, "build number", formatBuildTag(buildTag), formatBuildTag(wheelName.build()));
    return Boolean.parseBoolean(rootIsPurelib);
  }

  /// Parses the `Tag` fields of WHEEL. The specification requires one tag per line, but some
  /// backends write a set such as `py2.py3-none-any`.
  private static SortedSet<WheelTag> parseTags(List<String> lines) {
    if (lines.isEmpty()) {
      throw new IllegalArgumentException("the field Tag is missing");
    }
    SortedSet<WheelTag> tags = new TreeSet<>();
    int tagCount = 0;
    for (String line : lines) {
      SortedSet<WheelTag> lineTags = WheelTag.parseSet(line);
      tagCount += lineTags.size();
      if (tagCount > WheelTag.MAX_TAGS) {
        throw new IllegalArgumentException("it has more than " + WheelTag.MAX_TAGS + " tags");
      }
      tags.addAll(lineTags);
    }
    return tags;
  }

  private static String formatBuildTag(Optional<WheelBuildTag> buildTag) {
    return buildTag.map(WheelBuildTag::toString).orElse("none");
  }

  private void checkMatchesFileName(
      String path, String field, Object declaredValue, Object fileNameValue) {
    errors.addIf(
        !declaredValue.equals(fileNameValue),
        path,
        "gives as " + field + " " + declaredValue + ", but the file name says " + fileNameValue);
  }

  /// Checks that every console or GUI script has a safe file name.
  ///
  /// Indented lines and `;` comments are checked too, because some installers treat them as
  /// scripts.
  void checkEntryPoints(String path, byte[] content) {
    boolean inScriptSection = false;
    for (String rawLine : LINE_END_PATTERN.split(new String(content, StandardCharsets.UTF_8))) {
      String line = rawLine.strip();
      int equalsIndex = line.indexOf('=');
      if (line.startsWith("[")) {
        if (!line.endsWith("]")) {
          throw new IllegalArgumentException("'" + line + "' is not a section");
        }
        inScriptSection =
            SCRIPT_SECTIONS.contains(SECTION_BRACKETS_PATTERN.matcher(line).replaceAll("").strip());
      } else if (inScriptSection && equalsIndex >= 0 && !line.startsWith("#")) {
        String script = line.substring(0, equalsIndex).strip();
        errors.addIf(
            !isSafeFileName(script), path, "names a script '" + script + "': not a file name");
      }
    }
  }

  /// Returns true if the script name is a plain file name that cannot escape the scripts folder.
  private static boolean isSafeFileName(String script) {
    return !Set.of("", ".", "..").contains(script)
        && script.length() <= 255
        && !UNSAFE_CHARACTER_PATTERN.matcher(script).find();
  }
}
