package org.asaman.formats.config;

import java.util.List;
import java.util.Map;
import org.asaman.formats.requirements.ProjectName;

/// The settings for comparing published releases with their git repositories.
///
/// @param repositories the repository of each package, as a URL or an absolute path
/// @param hosts lower-case host names to add to the allowlist. A repository URL from package
///   metadata is fetched only if its host is allowed
public record GitRepositoryConfig(Map<ProjectName, String> repositories, List<String> hosts) {
  public static final GitRepositoryConfig NONE = new GitRepositoryConfig(Map.of(), List.of());
}
