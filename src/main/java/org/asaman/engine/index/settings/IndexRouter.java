package org.asaman.engine.index.settings;

import org.asaman.engine.index.http.Urls;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.ProjectName;

/// Decides which indexes are asked for a package. Every source here has its address.
public record IndexRouter(List<ConfiguredIndex> sources) {
  public static final IndexRouter NONE = new IndexRouter(List.of());

  /// The indexes that a package is pinned to, if any.
  public List<IndexUrl> pinned(ProjectName name) {
    return indexes(source -> source.pins(name));
  }

  public List<IndexUrl> choose(ProjectName name, List<IndexUrl> general) {
    List<IndexUrl> pinned = pinned(name);
    List<IndexUrl> excluded = indexes(source -> source.excludes(name));
    return pinned.isEmpty()
        ? general.stream().filter(index -> !excluded.contains(index)).toList()
        : pinned;
  }

  public List<IndexUrl> indexes(Predicate<ConfiguredIndex> wanted) {
    return sources.stream()
        .filter(wanted)
        .flatMap(source -> source.index().stream())
        .distinct()
        .toList();
  }

  /// That of the nearest index above an address. Its files may lie beside its folder `simple`.
  public IndexAuthPolicy access(URI url) {
    return sources.stream()
        .filter(source -> Urls.isBelow(url, root(source)))
        .max(Comparator.comparingInt(source -> root(source).getRawPath().length()))
        .map(ConfiguredIndex::access)
        .orElse(IndexAuthPolicy.USUAL);
  }

  private static URI root(ConfiguredIndex source) {
    URI index = source.index().orElseThrow().url();
    return index.getRawPath().matches(".*/\\+?simple/") ? index.resolve("..") : index;
  }

  /// Adds the login that the settings have for the same address.
  public IndexUrl withLogin(IndexUrl index) {
    return index.url().getRawUserInfo() != null
        ? index
        : indexes(_ -> true).stream().filter(index::isSamePlace).findFirst().orElse(index);
  }

  /// Every rule, without logins, for messages and cache keys.
  public List<String> shown() {
    List<String> rules = new ArrayList<>();
    for (ConfiguredIndex source : sources) {
      if (!source.pinned().isEmpty()) {
        rules.add(source.index().orElseThrow() + " for " + shown(source.pinned()));
      }
      if (!source.excluded().isEmpty()) {
        rules.add(source.index().orElseThrow() + " not for " + shown(source.excluded()));
      }
    }
    return rules;
  }

  private static String shown(Set<String> packages) {
    String all = String.join(" ", new TreeSet<>(packages));
    return packages.size() <= 8
        ? all
        : packages.size() + " packages (list " + Digest.ofUtf8(all) + ")";
  }
}
