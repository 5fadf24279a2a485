package org.asaman.engine.index.settings;

import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.asaman.engine.index.http.Urls;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;

/// Decides which indexes to query for a package.
///
/// @param configuredIndexes the indexes with their package rules. Each must have a URL
public record IndexRouter(List<ConfiguredIndex> configuredIndexes) {
  public static final IndexRouter NONE = new IndexRouter(List.of());

  /// Returns the indexes that a package is pinned to, if any.
  public List<IndexUrl> pinnedIndexes(ProjectName name) {
    return indexesMatching(source -> source.pins(name));
  }

  public List<IndexUrl> selectIndexes(ProjectName name, List<IndexUrl> generalIndexes) {
    List<IndexUrl> pinnedIndexes = pinnedIndexes(name);
    List<IndexUrl> excludedIndexes = indexesMatching(source -> source.excludes(name));
    return pinnedIndexes.isEmpty()
        ? generalIndexes.stream().filter(index -> !excludedIndexes.contains(index)).toList()
        : pinnedIndexes;
  }

  public List<IndexUrl> indexesMatching(Predicate<ConfiguredIndex> filter) {
    return configuredIndexes.stream()
        .filter(filter)
        .flatMap(source -> source.index().stream())
        .distinct()
        .toList();
  }

  /// Returns the policy of the index whose root is the longest prefix of `url`. The root omits a
  /// trailing `simple/`, because an index may serve its files from a sibling path.
  public IndexAuthPolicy authPolicyFor(URI url) {
    return configuredIndexes.stream()
        .filter(source -> Urls.isBelow(url, rootUrl(source)))
        .max(Comparator.comparingInt(source -> rootUrl(source).getRawPath().length()))
        .map(ConfiguredIndex::authPolicy)
        .orElse(IndexAuthPolicy.DEFAULT);
  }

  private static URI rootUrl(ConfiguredIndex source) {
    URI index = source.index().orElseThrow().url();
    return index.getRawPath().matches(".*/\\+?simple/") ? index.resolve("..") : index;
  }

  /// Adds the credentials of the configured index with the same URL, unless `index` has its own.
  public IndexUrl addCredentials(IndexUrl index) {
    return index.url().getRawUserInfo() != null
        ? index
        : indexesMatching(_ -> true).stream()
            .filter(index::equalsIgnoringCredentials)
            .findFirst()
            .orElse(index);
  }

  /// Describes every pin and exclusion without credentials, for messages and cache keys.
  public List<String> describeRules() {
    List<String> rules = new ArrayList<>();
    for (ConfiguredIndex source : configuredIndexes) {
      if (!source.pinnedPackages().isEmpty()) {
        rules.add(
            source.index().orElseThrow() + " for " + describePackages(source.pinnedPackages()));
      }
      if (!source.excludedPackages().isEmpty()) {
        rules.add(
            source.index().orElseThrow()
                + " not for "
                + describePackages(source.excludedPackages()));
      }
    }
    return rules;
  }

  private static String describePackages(Set<String> packages) {
    String names = String.join(" ", new TreeSet<>(packages));
    return packages.size() <= 8
        ? names
        : packages.size() + " packages (list " + Digest.ofUtf8(names) + ")";
  }
}
