package org.asaman.engine.source.fetch;

import java.util.Optional;
import org.asaman.engine.source.sdist.BuildSystemTable;
import org.asaman.engine.source.sdist.CargoFilePaths;
import org.asaman.formats.digest.Digest;
import org.asaman.formats.requirements.Release;

/// What reading an sdist told.
///
/// @param stated the release that its PKG-INFO names, if it has one, as `NAME==VERSION`
/// @param requiresPython the interpreters that it is for, if it says so
record SdistMetadata(
    Digest tree,
    Optional<String> stated,
    Optional<String> requiresPython,
    BuildSystemTable buildSystem,
    CargoFilePaths cargo) {

  Optional<Release> release() {
    return stated.map(Release::parse);
  }
}
