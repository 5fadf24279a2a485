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
public record IndexSource(
    String name,
    Optional<Index> index,
    Role role,
    Set<String> pinned,
    Set<String> excluded,
    IndexAccess access) {
  public static final IndexSource FALLBACK = new IndexSource("pypi", Optional.empty(), Role.MAIN);

  public enum Role {
    /// Replaces the public index.
    MAIN,
    /// Serves any package, beside the main index.
    EXTRA,
    /// Serves only its pinned packages.
    EXPLICIT
  }

  public IndexSource(String name, Optional<Index> index, Role role) {
    this(name, index, role, Set.of(), Set.of(), IndexAccess.USUAL);
  }

  public IndexSource with(IndexAccess other) {
    return new IndexSource(name, index, role, pinned, excluded, other);
  }

  public IndexSource at(Index address) {
    return new IndexSource(name, Optional.of(address), role, pinned, excluded, access);
  }

  /// The same with more pinned packages.
  public IndexSource pinning(Collection<String> packages) {
    Set<String> all = new HashSet<>(pinned);
    all.addAll(packages);
    return new IndexSource(name, index, role, all, excluded, access);
  }

  /// The same packages, from the index of pip's configuration.
  public IndexSource withoutAddress() {
    return new IndexSource(name, Optional.empty(), role, pinned, excluded, access);
  }

  /// Keeps the login, and serves no package.
  public IndexSource loginOnly() {
    return new IndexSource(name, index, Role.EXPLICIT).with(access);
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
