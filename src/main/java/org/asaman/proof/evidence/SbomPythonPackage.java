package org.asaman.proof.evidence;

import java.nio.file.Path;
import java.util.Optional;
import org.asaman.formats.sbom.SbomComponent;
import org.asaman.proof.model.GitRepositoryCheckResult;

/// A wheel, or a build tool.
///
/// @param sha256 empty for what comes from no index
/// @param file its content, if it could be downloaded
public record SbomPythonPackage(
    String name,
    String version,
    String sha256,
    Optional<Path> file,
    Optional<GitRepositoryCheckResult> repositoryCheck) {
  String packageUrl() {
    return SbomComponent.purl("pypi", name, version);
  }

  /// As another part of the same document names it: a release may have several wheels.
  String bomRef() {
    return packageUrl() + "#" + sha256;
  }
}
