package org.asaman.proof.check.source;

import java.util.Set;
import org.asaman.proof.model.Finding;
import org.asaman.proof.model.Identity;
import org.asaman.proof.project.Plan;
import org.asaman.proof.tree.FilePaths;

/// What the screen said of a release's files. A build mostly copies files, so their differences
/// show again between the wheels.
///
/// @param reported those that are findings or notes already
/// @param explained those that it lets pass, by name and content
public record ScreenedFiles(Set<Identity> reported, Set<Identity> explained) {
  static Identity key(Identity file) {
    return new Identity(FilePaths.name(file.path()), file.sha256(), file.source());
  }

  /// Whether the wheels differ just as the file's source and the commit do, and that has its
  /// finding.
  boolean reports(Finding inWheel, Plan plan) {
    return inWheel
        .identity()
        .filter(file ->
            reported.contains(file)
                || plan.source(file.path())
                    .map(path -> new Identity(path, file.sha256(), file.source()))
                    .filter(reported::contains)
                    .isPresent())
        .isPresent();
  }

  boolean explains(Finding inWheel) {
    return inWheel.identity().map(ScreenedFiles::key).filter(explained::contains).isPresent();
  }
}
