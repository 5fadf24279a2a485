package org.asaman.host.index.settings;

import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.requirements.ProjectName;

/// A package index that is configured in uv, Poetry, PDM or Pipenv.
///
/// @param index the index URL. If empty, pip's configured index is used
/// @param pinnedPackages names or glob patterns of the packages that must come from this index
/// @param excludedPackages names or glob patterns of the packages that must not come from this
///   index
public record ConfiguredPackageIndex(
    String name,
    Optional<IndexUrl> index,
    Role role,
    Set<String> pinnedPackages,
    Set<String> excludedPackages,
    IndexAuthPolicy authPolicy) {
  public static final ConfiguredPackageIndex FALLBACK =
      new ConfiguredPackageIndex("pypi", Optional.empty(), Role.MAIN);

  public enum Role {
    /// The index replaces PyPI as the default index.
    MAIN,
    /// An additional index that may serve any package, like pip's `--extra-index-url`.
    EXTRA,
    /// The index serves only the packages that are assigned to it, as with uv's `explicit = true`.
    EXPLICIT
  }

  public ConfiguredPackageIndex(String name, Optional<IndexUrl> index, Role role) {
    this(name, index, role, Set.of(), Set.of(), IndexAuthPolicy.DEFAULT);
  }

  public ConfiguredPackageIndex withAuthPolicy(IndexAuthPolicy policy) {
    return new ConfiguredPackageIndex(name, index, role, pinnedPackages, excludedPackages, policy);
  }

  public ConfiguredPackageIndex withUrl(IndexUrl url) {
    return new ConfiguredPackageIndex(
        name, Optional.of(url), role, pinnedPackages, excludedPackages, authPolicy);
  }

  /// Returns a copy with more pinned packages. A pinned package must be downloaded from this index.
  public ConfiguredPackageIndex withPinnedPackages(Collection<String> packages) {
    Set<String> mergedPackages = new HashSet<>(pinnedPackages);
    mergedPackages.addAll(packages);
    return new ConfiguredPackageIndex(
        name, index, role, mergedPackages, excludedPackages, authPolicy);
  }

  /// Returns a copy without a URL, which means "use the index in pip's configuration".
  public ConfiguredPackageIndex withoutUrl() {
    return new ConfiguredPackageIndex(
        name, Optional.empty(), role, pinnedPackages, excludedPackages, authPolicy);
  }

  /// Returns a copy of this index that is never searched for packages. It is kept only so that
  /// requests to its URL still get its credentials.
  public ConfiguredPackageIndex credentialsOnly() {
    return new ConfiguredPackageIndex(name, index, Role.EXPLICIT).withAuthPolicy(authPolicy);
  }

  boolean pins(ProjectName project) {
    return matches(pinnedPackages, project);
  }

  boolean excludes(ProjectName project) {
    return matches(excludedPackages, project);
  }

  private static boolean matches(Set<String> patterns, ProjectName project) {
    return patterns.contains(project.value())
        || patterns.stream()
            .filter(
                pattern -> pattern.contains("*") || pattern.contains("?") || pattern.contains("["))
            .anyMatch(pattern -> compileGlob(pattern).matches(Path.of(project.value())));
  }

  public static PathMatcher compileGlob(String pattern) {
    return FileSystems.getDefault().getPathMatcher("glob:" + pattern);
  }
}
