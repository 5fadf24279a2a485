package org.asaman.engine.index;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.ProjectName;

/// The wheels and sdists that a package index lists for one project.
///
/// @param location where the project was found, as a phrase for messages, such as `in URL`
public record IndexProjectPage(
    ProjectName name, String location, List<DistributionFile> files, Optional<Status> status) {

  /// A project status marker (PEP 792), such as `archived` or `quarantined`, with its reason.
  public record Status(String marker, String reason) {}
}
