package org.asaman.engine.index.settings;

import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.asaman.formats.requirements.ProjectName;

/// An index in the settings of uv, Poetry, PDM or Pipenv, and the packages that it serves.
///
/// @param index empty for the tool's default, which pip's configuration decides
/// @param pinned names or patterns of the packages that no other index may serve
/// @param excluded names or patterns of the packages that it does not serve
public record ConfiguredIndex(
    String name,
    Optional<IndexUrl> index,
    Role role,
    Set<String> pinned,
    Set<String> excluded,
    IndexAuthPolicy access) {
  public static final ConfiguredIndex FALLBACK = new ConfiguredIndex("pypi", Optional.empty(), Role.MAIN);

  public enum Role {
    /// Replaces the public index.
    MAIN,
    /// Serves any package, beside the main index.
    EXTRA,
    /// Serves only its pinned packages.
    EXPLICIT
  }

  public ConfiguredIndex(String name, Optional<IndexUrl> index, Role role) {
    this(name, index, role, Set.of(), Set.of(), IndexAuthPolicy.USUAL);
  }

  public ConfiguredIndex with(IndexAuthPolicy other) {
    return new ConfiguredIndex(name, index, role, pinned, excluded, other);
  }

  public ConfiguredIndex at(IndexUrl address) {
    return new ConfiguredIndex(name, Optional.of(address), role, pinned, excluded, access);
  }

  /// The same with more pinned packages.
  public ConfiguredIndex pinning(Collection<String> packages) {
    Set<String> all = new HashSet<>(pinned);
    all.addAll(packages);
    return new ConfiguredIndex(name, index, role, all, excluded, access);
  }

  /// The same packages, from the index of pip's configuration.
  public ConfiguredIndex withoutAddress() {
    return new ConfiguredIndex(name, Optional.empty(), role, pinned, excluded, access);
  }

  /// Keeps the login, and serves no package.
  public ConfiguredIndex loginOnly() {
    return new ConfiguredIndex(name, index, Role.EXPLICIT).with(access);
  }

  boolean pins(ProjectName project) {
    return matches(pinned, project);
  }

  boolean excludes(ProjectName project) {
    return matches(excluded, project);
  }

  private static boolean matches(Set<String> patterns, ProjectName project) {
    return patterns.contains(project.value())
        || patterns.stream()
            .filter(text -> text.contains("*") || text.contains("?") || text.contains("["))
            .anyMatch(text -> glob(text).matches(Path.of(project.value())));
  }

  public static PathMatcher glob(String pattern) {
    return FileSystems.getDefault().getPathMatcher("glob:" + pattern);
  }
}
