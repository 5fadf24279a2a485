package org.asaman.formats.wheel;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.regex.Pattern;
import org.asaman.formats.problem.ExceptionTranslator;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.formats.text.ParseMemo;

/// A wheel's file name (PEP 427), parsed as Python's `packaging` does.
///
/// Parsing is stricter in two ways, so that the result is always safe to use as a file name: the
/// project name must be valid under PEP 508, and path separators and control characters are
/// rejected.
public record WheelName(
    ProjectName name,
    Version version,
    Optional<WheelBuildTag> build,
    SortedSet<WheelTag> tags,
    String fileName) {

  private static final String SUFFIX = ".whl";

  private static final Pattern UNSAFE_CHARACTER_PATTERN = Pattern.compile("[/\\\\\\p{Cc}]");

  private static final ParseMemo<WheelName> PARSED = new ParseMemo<>(WheelName::read);

  public static WheelName parse(String fileName) {
    return PARSED.parse(fileName);
  }

  private static WheelName read(String fileName) {
    if (!fileName.endsWith(SUFFIX)) {
      throw new IllegalArgumentException("'" + fileName + "' does not end in .whl");
    }
    if (UNSAFE_CHARACTER_PATTERN.matcher(fileName).find()) {
      throw new IllegalArgumentException(
          "'" + fileName + "' holds a path separator or a control character");
    }
    String stem = fileName.substring(0, fileName.length() - SUFFIX.length());
    List<String> parts = List.of(stem.split("-", -1));
    if (parts.size() != 5 && parts.size() != 6) {
      throw new IllegalArgumentException(
          "'" + fileName + "' is not NAME-VERSION[-BUILD]-PYTHON-ABI-PLATFORM.whl");
    }
    if (parts.getFirst().contains("__")) {
      throw new IllegalArgumentException(
          "'%s' in '%s' is not a project name escaped for a wheel"
              .formatted(parts.getFirst(), fileName));
    }
    int tagsStart = parts.size() - 3;
    return new WheelName(
        ProjectName.of(parts.getFirst()),
        Version.parse(parts.get(1)),
        parts.size() == 6 ? Optional.of(WheelBuildTag.parse(parts.get(2))) : Optional.empty(),
        WheelTag.parseSet(String.join("-", parts.subList(tagsStart, parts.size()))),
        fileName);
  }

  public static WheelName of(Path wheel) {
    return parse(String.valueOf(wheel.getFileName()));
  }

  /// Returns the normalized file name that package indexes expect. For example, `My.Pkg-1.0RC1-...`
  /// becomes `my_pkg-1.0rc1-...`.
  public WheelName normalized() {
    return parse(name.value().replace('-', '_') + "-" + version + "-" + fileName.split("-", 3)[2]);
  }

  /// Returns true if the build tag ends in a hash, as in `0X3f9a1c2b7d4e`. The setting `build-tag =
  /// "auto"` generates such tags.
  public boolean hasAutoBuildTag() {
    return build.filter(WheelBuildTag::isAutomatic).isPresent();
  }

  public WheelName withBuildTag(WheelBuildTag buildTag) {
    List<String> parts = new ArrayList<>(List.of(fileName.split("-", -1)));
    parts.subList(2, parts.size() - 3).clear();
    parts.add(2, buildTag.toString());
    return parse(String.join("-", parts));
  }

  public Release release() {
    return new Release(name, version);
  }

  public boolean isFreeThreaded() {
    return tags.stream().allMatch(WheelTag::isFreeThreaded);
  }

  public boolean isForAnyPlatform() {
    return tags().stream().allMatch(WheelTag::isAnyPlatform);
  }

  /// Like [#isForAnyPlatform], but also true for mixed tags such as `py3-none-any.linux_x86_64`.
  public boolean hasAnyPlatformTag() {
    return tags.stream().anyMatch(WheelTag::isAnyPlatform);
  }

  @Override
  public String toString() {
    return fileName;
  }

  public static Optional<WheelName> tryParse(String fileName) {
    return ExceptionTranslator.tryParse(() -> parse(fileName));
  }
}
