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
  private static final int MOST = 6;

  private static final Pattern NUMBER = Pattern.compile("(?<!\\d)(?<!\\d\\.)\\d");
  private static final Pattern FILLER =
      Pattern.compile(
          "(?<![a-z])(v|r|ver|version|rel|releases?|tags?|python|py)(?![a-z])|[^a-z0-9]");

  /// What stands before the version, the best first.
  enum Prefix {
    PROJECT,
    NONE,
    PART_OF_NAME,
    OTHER
  }

  List<Ref> among(List<Ref> tags) {
    return tags.stream()
        .filter(tag -> prefix(tag.name()).isPresent())
        .sorted(Comparator.comparing(tag -> prefix(tag.name()).orElseThrow()))
        .limit(MOST)
        .toList();
  }

  /// The project's tag with the highest version below the release's.
  ///
  /// @param alone whether the project is at the top, so that a tag needs no name
  Optional<Ref> previous(List<Ref> tags, boolean alone) {
    NavigableMap<Version, Ref> own = new TreeMap<>();
    String name = plain(release.name().value());
    for (Ref tag : tags) {
      Matcher number = NUMBER.matcher(readable(tag.name()));
      while (number.find()) {
        String prefix = plain(tag.name().substring(0, number.start()));
        if (prefix.isEmpty() ? alone : prefix.equals(name)) {
          Version.tryParse(tag.name().substring(number.start()).replace('_', '.'))
              .ifPresent(version -> own.put(version, tag));
        }
      }
    }
    return Optional.ofNullable(own.lowerEntry(release.version())).map(Map.Entry::getValue);
  }

  /// Empty for a name that can look like another one, such as with an invisible character.
  private static String readable(String tag) {
    return tag.matches("[!-~]{1,200}") ? tag : "";
  }

  /// Empty if the tag does not have the release's version.
  Optional<Prefix> prefix(String tag) {
    Matcher number = NUMBER.matcher(readable(tag));
    boolean first = true;
    while (number.find()) {
      String spelled = tag.substring(number.start()).replace('_', '.');
      if (isVersion(spelled)
          || (spelled.contains("-")
              && isVersion(
                  spelled.replaceFirst("-(final|release|py|python)$", "").replace('-', '.')))) {
        String prefix = plain(tag.substring(0, number.start()));
        String name = plain(release.name().value());
        if (prefix.isEmpty()) {
          return Optional.of(Prefix.NONE);
        }
        if (prefix.endsWith(name)) {
          return Optional.of(Prefix.PROJECT);
        }
        // In rel_1_2_3, "2_3" is no version of its own.
        return name.contains(prefix)
            ? Optional.of(Prefix.PART_OF_NAME)
            : first ? Optional.of(Prefix.OTHER) : Optional.empty();
      }
      first = false;
    }
    return Optional.empty();
  }

  private boolean isVersion(String text) {
    return Version.tryParse(text)
        .filter(version ->
            version.equals(release.version()) || version.equals(release.version().withoutLocal()))
        .isPresent();
  }

  private static String plain(String words) {
    return FILLER.matcher(words.toLowerCase(Locale.ROOT)).replaceAll("");
  }
}
