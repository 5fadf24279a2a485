package org.asaman.engine.index;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.ProjectName;

/// The files of a project, from the first index that has it.
///
/// @param location a phrase for messages that says where the project was found, such as `in URL`
public record IndexProjectListing(
    ProjectName name, String location, List<DistributionFile> files, Optional<Status> status) {

  /// A project status marker (PEP 792), such as `archived` or `quarantined`, with its reason.
  public record Status(String marker, String reason) {}
}
