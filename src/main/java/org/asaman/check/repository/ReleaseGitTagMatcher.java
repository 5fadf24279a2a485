package org.asaman.check.repository;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.asaman.formats.requirements.Release;
import org.asaman.formats.requirements.Version;
import org.asaman.host.git.GitRefs.Ref;

/// Recognises the Git tags that may mark a release, such as `v1.2`, `rel_1_2_0` or `mypackage-1.2`.
public record ReleaseGitTagMatcher(Release release) {
  /// Limits the tags to examine, because hundreds of projects in a monorepo can have a tag with the
  /// same version.
  private static final int MAX_MATCHING_TAGS = 6;

  private static final Pattern VERSION_START_PATTERN = Pattern.compile("(?<!\\d)(?<!\\d\\.)\\d");
  private static final Pattern PREFIX_FILLER_PATTERN =
      Pattern.compile(
          "(?<![a-z])(v|r|ver|version|rel|releases?|tags?|python|py)(?![a-z])|[^a-z0-9]");

  /// How well a Git tag's prefix, such as `mypackage-` in `mypackage-1.2`, matches the project's
  /// name. The best match comes first.
  enum TagPrefixKind {
    PROJECT,
    NONE,
    PART_OF_NAME,
    OTHER,

    /// The tag has no prefix, and lacks the version's first number. A repository with many
    /// languages may tag `v37.0` for all of them, and call its Python release 7.37.0.
    SHARED
  }

  public List<Ref> findMatchingTags(List<Ref> tags) {
    Predicate<Ref> isShared =
        tag -> classifyPrefix(tag.name()).equals(Optional.of(TagPrefixKind.SHARED));
    List<Ref> matches =
        tags.stream().filter(tag -> classifyPrefix(tag.name()).isPresent()).toList();
    boolean hasOwnTag =
        matches.stream().anyMatch(isShared.negate().and(tag -> mayBeOwnTag(tag.name())));
    return matches.stream()
        .filter(tag -> !hasOwnTag || !isShared.test(tag))
        .sorted(Comparator.comparing(tag -> classifyPrefix(tag.name()).orElseThrow()))
        .limit(MAX_MATCHING_TAGS)
        .toList();
  }

  /// Like [#findMatchingTags], without the shared tags, which only the release's files can confirm.
  public List<Ref> findTagsOfVersion(List<Ref> tags) {
    return findMatchingTags(tags).stream()
        .filter(tag -> classifyPrefix(tag.name()).orElseThrow() != TagPrefixKind.SHARED)
        .toList();
  }

  /// Whether the tag marks this release, and not the same version of another project in the
  /// repository.
  ///
  /// @param isRootProject true if the project is at the repository root, in which case plain tags
  ///   such as `v1.2` belong to it
  public boolean isOwnTag(String tag, boolean isRootProject) {
    return classifyPrefix(tag)
        .filter(
            kind -> kind == TagPrefixKind.PROJECT || (isRootProject && kind == TagPrefixKind.NONE))
        .isPresent();
  }

  /// Whether the tag shows that this release comes after `old`. A shared tag lacks the version's
  /// first number, which an uploader could raise. So `old` must have a lower shared tag.
  public boolean isTagAfter(String tag, Release old, List<Ref> tags) {
    if (!classifyPrefix(tag).equals(Optional.of(TagPrefixKind.SHARED))) {
      return mayBeOwnTag(tag);
    }
    ReleaseGitTagMatcher before = new ReleaseGitTagMatcher(old);
    return before.findTagsOfVersion(tags).stream().noneMatch(ref -> before.mayBeOwnTag(ref.name()))
        && before.findMatchingTags(tags).stream().anyMatch(ref -> before.mayBeOwnTag(ref.name()))
        && Version.parse(before.sharedVersion()).compareTo(Version.parse(sharedVersion())) < 0;
  }

  private String sharedVersion() {
    return release.version().toString().replaceFirst("^\\d+\\.", "");
  }

  /// Whether the tag names this release's version, and no other project.
  public boolean mayBeOwnTag(String tag) {
    return classifyPrefix(tag).filter(kind -> kind != TagPrefixKind.OTHER).isPresent();
  }

  /// Returns the Git tag of the project's previous version.
  ///
  /// @param isRootProject true if the project is at the repository root, in which case plain tags
  ///   such as `v1.2` belong to it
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

  /// Returns the tag unchanged if it consists of 1 to 200 visible ASCII characters, or else an
  /// empty string. Other characters could make a fake tag look like the real one.
  private static String printableAsciiOrEmpty(String tag) {
    return tag.matches("[!-~]{1,200}") ? tag : "";
  }

  /// Classifies the text before the version in a tag, such as `mypackage-` in `mypackage-1.2`.
  /// Returns empty if the tag does not name the release's version.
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
        // After an unrelated prefix, the version must start at the first number, so that rel_1_2_3
        // does not match version 2.3.
        return projectName.contains(prefix)
            ? Optional.of(TagPrefixKind.PART_OF_NAME)
            : isFirstNumber ? Optional.of(TagPrefixKind.OTHER) : Optional.empty();
      }
      isFirstNumber = false;
    }
    String shared = sharedVersion();
    return Optional.of(TagPrefixKind.SHARED)
        .filter(_ ->
            shared.matches("[1-9]\\d*\\..+")
                && tag.replaceFirst("^v", "").replace("-", "").equals(shared));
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
