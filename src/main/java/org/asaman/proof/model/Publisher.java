package org.asaman.proof.model;

import java.time.Instant;
import java.util.Comparator;
import org.asaman.engine.index.DistributionFile;
import org.asaman.engine.index.PackageIndex;
import org.asaman.engine.index.Project;

/// Who published a wheel, as the index says (PEP 740). Nothing of it is verified here.
///
/// @param name such as `GitHub psf/requests`; empty if the index names nobody
/// @param before who published the release before, if that was somebody else
public record Publisher(String name, String before) {
  public static Publisher of(PackageIndex index, Project project, DistributionFile file) {
    String name = index.publisher(file).orElse("");
    Instant uploaded = file.uploadTime().orElse(Instant.MAX);
    String before =
        project.files().stream()
            .filter(one -> one.uploadTime().filter(uploaded::isAfter).isPresent())
            .filter(one -> !one.version(project.name()).equals(file.version(project.name())))
            .max(Comparator.comparing(one -> one.uploadTime().orElseThrow()))
            .flatMap(index::publisher)
            .filter(other -> !other.equals(name))
            .orElse("");
    return new Publisher(name, before);
  }

  public boolean changed() {
    return !before.isEmpty();
  }

  @Override
  public String toString() {
    return name.isEmpty() ? "nobody that the index names" : name;
  }
}
