package org.asaman.formats.config;

import java.util.List;
import java.util.Map;
import org.asaman.formats.requirements.ProjectName;

/// The settings for comparing releases with their source repositories.
///
/// @param repositories the configured repository of each project, as a URL or an absolute path
/// @param hosts the git hosts that packages may refer to in addition to the built-in ones, in lower
///   case
public record RepositoryConfig(Map<ProjectName, String> repositories, List<String> hosts) {
  public static final RepositoryConfig NONE = new RepositoryConfig(Map.of(), List.of());
}
