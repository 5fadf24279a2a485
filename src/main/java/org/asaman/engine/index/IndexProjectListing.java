package org.asaman.engine.index;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.ProjectName;

/// The files of a project, from the first index that has it; `from` says for messages where that
/// is.
public record IndexProjectListing(
    ProjectName name, String from, List<DistributionFile> files, Optional<Status> status) {

  /// Whether its owners or the index still look after it, such as `archived` (PEP 792).
  public record Status(String word, String reason) {}
}
