package org.asaman.host.index.settings;

import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.index.http.Urls;

/// Decides which indexes to query for a package.
///
/// @param configuredIndexes the indexes from the settings of uv, Poetry, PDM or Pipenv. Each must
///   have a URL
/// @param publicIndexes PyPI, or the indexes that take its place; empty if that is unknown
public record PackageIndexSelector(
    List<ConfiguredPackageIndex> configuredIndexes, List<IndexUrl> publicIndexes) {
  public static final PackageIndexSelector NONE = new PackageIndexSelector(List.of());

  public PackageIndexSelector(List<ConfiguredPackageIndex> configuredIndexes) {
    this(configuredIndexes, List.of());
  }

  /// Whether the project uses this index beside the public one, as for its own packages.
  public boolean isPrivate(IndexUrl index) {
    return !publicIndexes.isEmpty()
        && publicIndexes.stream().noneMatch(index::equalsIgnoringCredentials);
  }

  /// Returns the indexes that the user explicitly chose for this package, for example in
  /// `[tool.uv.sources]`.
  public List<IndexUrl> pinnedIndexes(ProjectName name) {
    return indexesMatching(configuredIndex -> configuredIndex.pins(name));
  }

  public List<IndexUrl> selectIndexes(ProjectName name, List<IndexUrl> generalIndexes) {
    List<IndexUrl> pinnedIndexes = pinnedIndexes(name);
    List<IndexUrl> excludedIndexes =
        indexesMatching(configuredIndex -> configuredIndex.excludes(name));
    return pinnedIndexes.isEmpty()
        ? generalIndexes.stream().filter(index -> !excludedIndexes.contains(index)).toList()
        : pinnedIndexes;
  }

  public List<IndexUrl> indexesMatching(Predicate<ConfiguredPackageIndex> filter) {
    return configuredIndexes.stream()
        .filter(filter)
        .flatMap(configuredIndex -> configuredIndex.index().stream())
        .distinct()
        .toList();
  }

  /// Returns the authentication settings of the index that `url` belongs to. If several indexes
  /// match, the one with the longest path wins.
  ///
  /// An index at `/repo/simple/` covers all of `/repo/`, because its files may be in a sibling
  /// folder such as `/repo/files/`.
  public IndexAuthPolicy authPolicyFor(URI url) {
    return configuredIndexes.stream()
        .filter(configuredIndex -> Urls.isBelow(url, rootUrl(configuredIndex)))
        .max(
            Comparator.comparingInt(
                configuredIndex -> rootUrl(configuredIndex).getRawPath().length()))
        .map(ConfiguredPackageIndex::authPolicy)
        .orElse(IndexAuthPolicy.DEFAULT);
  }

  private static URI rootUrl(ConfiguredPackageIndex configuredIndex) {
    URI index = configuredIndex.index().orElseThrow().url();
    return index.getRawPath().matches(".*/\\+?simple/") ? index.resolve("..") : index;
  }

  /// Returns `index` with the user name and password that the settings give for the same URL. A URL
  /// that already has credentials is returned unchanged.
  public IndexUrl addCredentials(IndexUrl index) {
    return index.url().getRawUserInfo() != null
        ? index
        : indexesMatching(_ -> true).stream()
            .filter(index::equalsIgnoringCredentials)
            .findFirst()
            .orElse(index);
  }

  /// Returns one line per rule, such as "https://example.org/simple for torch" if torch must come
  /// from that index. The lines appear in messages and cache keys, so they contain no credentials.
  public List<String> describeRules() {
    List<String> rules = new ArrayList<>();
    for (ConfiguredPackageIndex configuredIndex : configuredIndexes) {
      addRule(rules, configuredIndex, " for ", configuredIndex.pinnedPackages());
      addRule(rules, configuredIndex, " not for ", configuredIndex.excludedPackages());
    }
    return rules;
  }

  private static void addRule(
      List<String> rules, ConfiguredPackageIndex index, String relation, Set<String> packages) {
    if (!packages.isEmpty()) {
      rules.add(index.index().orElseThrow() + relation + describePackages(packages));
    }
  }

  private static String describePackages(Set<String> packages) {
    String names = String.join(" ", new TreeSet<>(packages));
    return packages.size() <= 8
        ? names
        : packages.size() + " packages (list " + Digest.ofUtf8(names) + ")";
  }
}
