package org.asaman.formats.config;

import java.util.List;
import java.util.Map;
import org.asaman.formats.requirements.ProjectName;

/// The settings for comparing releases with their repositories.
///
/// @param repositories the URL or absolute folder that the user gives for a project
/// @param hosts code hosts that packages may name, besides the known ones; in lower case
public record RepositoryConfig(Map<ProjectName, String> repositories, List<String> hosts) {
  public static final RepositoryConfig NONE = new RepositoryConfig(Map.of(), List.of());
}
