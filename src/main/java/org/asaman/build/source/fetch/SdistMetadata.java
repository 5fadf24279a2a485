package org.asaman.build.source.fetch;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.asaman.build.source.patch.OutdatedCythonFiles;
import org.asaman.build.source.patch.PatchReport;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;
import org.asaman.host.sdist.CargoFilePaths;
import org.asaman.host.sdist.PyprojectBuildSystem;

/// The result of parsing an sdist.
///
/// Do not rename these fields: they are the JSON keys in the cache.
///
/// @param tree the digest of the unpacked source tree
/// @param stated the name and version stated in PKG-INFO, such as `idna==3.7`
record SdistMetadata(
    Digest tree,
    Optional<String> stated,
    Optional<String> requiresPython,
    PyprojectBuildSystem buildSystem,
    CargoFilePaths cargo,
    List<PatchReport> patches,
    OutdatedCythonFiles cythonFiles) {
  /// Cached JSON may lack `patches` and `cythonFiles`, which means that the sdist is unpatched.
  SdistMetadata {
    patches = Objects.requireNonNullElse(patches, List.of());
    cythonFiles = Objects.requireNonNullElse(cythonFiles, OutdatedCythonFiles.NONE);
  }

  Optional<Release> release() {
    return stated.map(Release::parse);
  }
}
