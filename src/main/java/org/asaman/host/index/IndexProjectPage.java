package org.asaman.host.index;

import java.util.List;
import java.util.Optional;
import org.asaman.formats.requirements.ProjectName;
import org.asaman.host.index.settings.IndexUrl;

/// The wheels and sdists that a package index lists for one project.
///
/// @param location where the project was found, as a phrase for messages, such as `in URL`
/// @param index the index that served the page, or empty if the page was assembled from others
public record IndexProjectPage(
    ProjectName name,
    String location,
    List<DistributionFile> files,
    Optional<Status> status,
    Optional<IndexUrl> index) {
  public IndexProjectPage(
      ProjectName name, String location, List<DistributionFile> files, Optional<Status> status) {
    this(name, location, files, status, Optional.empty());
  }

  static IndexProjectPage servedBy(
      IndexUrl index, ProjectName name, List<DistributionFile> files, Optional<Status> status) {
    return new IndexProjectPage(name, "in " + index, files, status, Optional.of(index));
  }

  /// Returns a copy with `newFiles` as its files. The copy's `index` is empty, because no index
  /// served that list.
  public IndexProjectPage withFiles(List<DistributionFile> newFiles) {
    return new IndexProjectPage(name, location, newFiles, status);
  }

  /// A project status marker (PEP 792), such as `archived` or `quarantined`, with its reason.
  public record Status(String marker, String reason) {}
}
