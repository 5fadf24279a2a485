package org.asaman.proof.check.repository;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.engine.source.git.GitRefs.Ref;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;

/// Recognises the tags that may stand for a release, such as `v1.2`, `rel_1_2_0` or `pool-1.2`.
record ReleaseGitTagMatcher(Release release) {
  /// In a monorepo, hundreds of projects can have a tag with the same version.
  private static final int MAX_MATCHING_TAGS = 6;

  private static final Pattern VERSION_START_PATTERN = Pattern.compile("(?<!\\d)(?<!\\d\\.)\\d");
  private static final Pattern PREFIX_FILLER_PATTERN =
      Pattern.compile(
          "(?<![a-z])(v|r|ver|version|rel|releases?|tags?|python|py)(?![a-z])|[^a-z0-9]");

  /// What stands before the version, the best first.
  enum TagPrefixKind {
    PROJECT,
    NONE,
    PART_OF_NAME,
    OTHER
  }

  List<Ref> findMatchingTags(List<Ref> tags) {
    return tags.stream()
        .filter(tag -> classifyPrefix(tag.name()).isPresent())
        .sorted(Comparator.comparing(tag -> classifyPrefix(tag.name()).orElseThrow()))
        .limit(MAX_MATCHING_TAGS)
        .toList();
  }

  /// The project's tag with the highest version below the release's.
  ///
  /// @param isRootProject whether the project is at the top, so that a tag needs no name
  Optional<Ref> findPreviousReleaseTag(List<Ref> tags, boolean isRootProject) {
    NavigableMap<Version, Ref> tagsByVersion = new TreeMap<>();
    String projectName = normalizePrefix(release.name().value());
    for (Ref tag : tags) {
      Matcher versionStart = VERSION_START_PATTERN.matcher(printableAsciiOrEmpty(tag.name()));
      while (versionStart.find()) {
        String prefix = normalizePrefix(tag.name().substring(0, versionStart.start()));
        if (prefix.isEmpty() ? isRootProject : prefix.equals(projectName)) {
          Version.tryParse(tag.name().substring(versionStart.start()).replace('_', '.'))
              .ifPresent(version -> tagsByVersion.put(version, tag));
        }
      }
    }
    return Optional.ofNullable(tagsByVersion.lowerEntry(release.version()))
        .map(Map.Entry::getValue);
  }

  /// Empty for a name that can look like another one, such as with an invisible character.
  private static String printableAsciiOrEmpty(String tag) {
    return tag.matches("[!-~]{1,200}") ? tag : "";
  }

  /// Empty if the tag does not have the release's version.
  Optional<TagPrefixKind> classifyPrefix(String tag) {
    Matcher versionStart = VERSION_START_PATTERN.matcher(printableAsciiOrEmpty(tag));
    boolean isFirstNumber = true;
    while (versionStart.find()) {
      String versionText = tag.substring(versionStart.start()).replace('_', '.');
      if (isReleaseVersion(versionText)
          || (versionText.contains("-")
              && isReleaseVersion(
                  versionText.replaceFirst("-(final|release|py|python)$", "").replace('-', '.')))) {
        String prefix = normalizePrefix(tag.substring(0, versionStart.start()));
        String projectName = normalizePrefix(release.name().value());
        if (prefix.isEmpty()) {
          return Optional.of(TagPrefixKind.NONE);
        }
        if (prefix.endsWith(projectName)) {
          return Optional.of(TagPrefixKind.PROJECT);
        }
        // In rel_1_2_3, "2_3" is no version of its own.
        return projectName.contains(prefix)
            ? Optional.of(TagPrefixKind.PART_OF_NAME)
            : isFirstNumber ? Optional.of(TagPrefixKind.OTHER) : Optional.empty();
      }
      isFirstNumber = false;
    }
    return Optional.empty();
  }

  private boolean isReleaseVersion(String text) {
    return Version.tryParse(text)
        .filter(version ->
            version.equals(release.version()) || version.equals(release.version().withoutLocal()))
        .isPresent();
  }

  private static String normalizePrefix(String text) {
    return PREFIX_FILLER_PATTERN.matcher(text.toLowerCase(Locale.ROOT)).replaceAll("");
  }
}
