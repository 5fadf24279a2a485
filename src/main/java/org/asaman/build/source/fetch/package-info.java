/// Fetches sdists from an index, a URL or a local path, and verifies their hashes. Then applies any
/// patches and extra files from the user's settings. The result is a [SourcePackage] that is ready
/// to build.
///
/// Start at [SourceFetcher].
///
/// [DistributionFetcher] decides when a cached copy of an sdist or a wheel may be used.
/// [SdistUnpacker] adds the extra files and calls `PatchApplier`.
package org.asaman.build.source.fetch;
