package org.asaman.evidence;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.asaman.formats.config.AppliedPatch;
import org.asaman.formats.sbom.SbomComponent;
import org.asaman.gate.facts.GitRepositoryCheckResult;

/// A Python package that an SBOM lists: a wheel of the application, or a build dependency.
///
/// @param sha256 the hash of the package's file, or an empty string if unknown
/// @param file the local copy of the package's file, if it could be downloaded
/// @param repositoryCheck the result of comparing the package with its Git repository, if that was
///   done
/// @param patches the patches that the file was built with
public record SbomPythonPackage(
    String name,
    String version,
    String sha256,
    Optional<Path> file,
    Optional<GitRepositoryCheckResult> repositoryCheck,
    List<AppliedPatch> patches) {

  /// Returns the package URL. That of a patched wheel includes its hash, so that a VEX statement
  /// about it does not apply to the published release.
  String packageUrl() {
    return releaseUrl()
        + (patches.isEmpty() || sha256.isEmpty() ? "" : "?checksum=sha256:" + sha256);
  }

  private String releaseUrl() {
    return SbomComponent.purl("pypi", name, version);
  }

  boolean fixesAdvisories() {
    return patches.stream().anyMatch(patch -> !patch.fixes().isEmpty());
  }

  /// Returns the unique ID of this package within the SBOM. The ID includes the hash, because a
  /// release may have several wheels.
  String bomRef() {
    return releaseUrl() + "#" + sha256;
  }
}
