/// Fetches sdists from an index, a URL or a local path, verifies their hashes, and applies the
/// user's patches and extra sources. The result is a [SourcePackage] that is ready to build.
///
/// Start at [SourceFetcher].
package org.asaman.engine.source.fetch;
